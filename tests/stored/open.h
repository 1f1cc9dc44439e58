/* SPDX-License-Identifier: GPL-2.0 */
/* Each function opens a file with the product's own reader, prints all that the
 * reader has found, and returns an exit code.
 */
#ifndef HB_TESTS_STORED_OPEN_H
#define HB_TESTS_STORED_OPEN_H

/* disk.c */
int key_open(const char *file);
int secret_open(const char *file);
/* The files in ./var/lib/hb, for the node "monitor" of this cluster file */
int records_open(const char *file);
/* The records of the witness "monitor" */
int witness_open(const char *folder);
int workers_open(const char *file);
/* The same for another service, in which the stored numbers of changes would
 * look like a restart of each worker
 */
int other_service_open(const char *file);

/* act.c: the deaths in ./var/lib/hb, for this cluster file */
int deaths_open_file(const char *file);

/* etcd.c. Each line of the file has a key and its value, the oldest first. */
int ring_keys_open(const char *file);
int patroni_keys_open(const char *file);

/* kube.c */
int object_open(const char *file);

#endif
