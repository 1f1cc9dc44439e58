/* SPDX-License-Identifier: GPL-2.0 */
/* What to do if the module is missing, or refuses without an explanation */
#ifndef HB_BASE_REMEDY_H
#define HB_BASE_REMEDY_H

#include <stddef.h>

bool hb_module_find(const char *release, char *file, size_t size);
const char *hb_kernel_flavour(const char *release);
const char *hb_headers_command(const char *release, char *buf, size_t size);
/* Returns false unless DKMS has tried to install the module for this kernel. */
bool hb_dkms_remedy(const char *release, char *buf, size_t size);
const char *hb_module_remedy(char *buf, size_t size);
/* The text and the exit code for an errno of libhb */
void hb_error_remedy(int code, char *buf, size_t size);
int hb_error_exit(int code);

#endif
