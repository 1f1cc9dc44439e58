// SPDX-License-Identifier: GPL-2.0
/* For LD_PRELOAD: a program talks to the module that twin.py has renamed. */
#include <dlfcn.h>
#include <string.h>

int genl_ctrl_resolve(void *sk, const char *family);
int genl_ctrl_resolve_grp(void *sk, const char *family, const char *group);

static void *libnl(const char *function)
{
	return dlsym(dlopen("libnl-genl-3.so.200", RTLD_LAZY), function);
}

static const char *twin(const char *family)
{
	return strcmp(family, "hb") != 0 ? family : "ho";
}

int genl_ctrl_resolve(void *sk, const char *family)
{
	int (*real)(void *sk, const char *family) = libnl(__func__);

	return real(sk, twin(family));
}

int genl_ctrl_resolve_grp(void *sk, const char *family, const char *group)
{
	int (*real)(void *sk, const char *family, const char *group);

	real = libnl(__func__);
	return real(sk, twin(family), group);
}
