/* SPDX-License-Identifier: GPL-2.0 */
/* What DKMS has installed, and with which key it signs */
#ifndef HB_BASE_DKMS_H
#define HB_BASE_DKMS_H

#include <stddef.h>

/* It exists while hb-dkms is installed. */
#define HB_DKMS_FOLDER	"/var/lib/dkms/hb"
#define HB_VERSION_SIZE	32

/* Whether DKMS has installed hb for a kernel, and which version */
bool hb_dkms_version(const char *release, char version[HB_VERSION_SIZE]);
/* The certificate that DKMS has made, or NULL if it signs with no such key */
const char *hb_dkms_key(void);

#endif
