/* SPDX-License-Identifier: GPL-2.0 */
/* What the files of systemd say about a unit */
#ifndef HB_STATE_UNIT_H
#define HB_STATE_UNIT_H

enum hb_unit_file { HB_UNIT_MISSING, HB_UNIT_MASKED, HB_UNIT_PRESENT };
/* What is below /run does not outlast a reboot. */
enum hb_unit_time { HB_UNIT_NOW, HB_UNIT_AT_BOOT };

/* The file of the unit, or else of its template */
enum hb_unit_file hb_unit_file(const char *unit, enum hb_unit_time when);
/* A masked unit counts too. */
bool hb_unit_is_installed(const char *unit);
/* Whether it is present, and another unit wants it */
bool hb_unit_is_enabled(const char *unit, enum hb_unit_time when);
/* Whether a drop-in has the setting @key */
bool hb_unit_is_changed(const char *unit, const char *key);
/* Whether a path below the folders of units fits this pattern of glob(3) */
bool hb_unit_path_exists(const char *pattern, enum hb_unit_time when);
/* Call @take, which may change @path, for each such path. */
void hb_unit_paths(const char *pattern, void (*take)(char *path, void *arg),
		   void *arg);

#endif
