// SPDX-License-Identifier: GPL-2.0
/* Is the installed module the one that runs, and will the next kernel have one?
 */
#include <dirent.h>
#include <fcntl.h>
#include <glob.h>
#include <limits.h>
#include <string.h>
#include <unistd.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/utsname.h>

#include "base/remedy.h"
#include "health/symptom.h"

#define VERSION_SIZE	32
/* Each version from 0.3 on begins like this, see kmod/main.c. */
#define DISGUISE	"0.2.99+"

/* The section .modinfo of a module that is not compressed */
static void version_in_file(const char *file, char version[VERSION_SIZE])
{
	static const char key[] = "\0version=";
	int fd = open(file, O_RDONLY | O_CLOEXEC);
	const char *at, *end;
	char *map = MAP_FAILED;
	struct stat st;

	if (fd < 0)
		return;
	if (!fstat(fd, &st))
		map = mmap(NULL, st.st_size, PROT_READ, MAP_PRIVATE, fd, 0);
	close(fd);
	if (map == MAP_FAILED)
		return;
	end = map + st.st_size;
	at = memmem(map, st.st_size, key, sizeof(key) - 1);
	if (at && end - at > (long)sizeof(key) + 2 * VERSION_SIZE) {
		at += sizeof(key) - 1;
		if (!strncmp(at, DISGUISE, strlen(DISGUISE)))
			at += strlen(DISGUISE);
		snprintf(version, VERSION_SIZE, "%.*s", VERSION_SIZE - 1, at);
	}
	munmap(map, st.st_size);
}

/* DKMS has a link to VERSION/RELEASE/ARCH for the module that it installed. */
static void version_in_dkms(const char *release, char version[VERSION_SIZE])
{
	char pattern[PATH_MAX];
	glob_t found = { };

	snprintf(pattern, sizeof(pattern), "/var/lib/dkms/hb/kernel-%s-*",
		 release);
	glob(pattern, 0, NULL, &found);
	for (size_t i = 0; i < found.gl_pathc && !*version; i++) {
		char target[PATH_MAX] = "", *rest = target;

		/* The pattern also fits the kernel RELEASE-rt. */
		if (readlink(found.gl_pathv[i], target, PATH_MAX - 1) > 0 &&
		    strsep(&rest, "/") && rest &&
		    !strcmp(strsep(&rest, "/"), release))
			snprintf(version, VERSION_SIZE, "%.*s",
				 VERSION_SIZE - 1, target);
	}
	globfree(&found);
}

static void version_examine(struct hb_health *health)
{
	char installed[VERSION_SIZE] = "", file[1024];
	struct hb_module loaded;
	struct utsname name;

	uname(&name);
	version_in_dkms(name.release, installed);
	if (!*installed && hb_module_find(name.release, file, sizeof(file)))
		version_in_file(file, installed);
	if (!*installed || hb_module_read(health->conn, &loaded) ||
	    strverscmp(loaded.version, installed) >= 0)
		return;
	hb_symptom_add(health, HB_WARNING, HB_PROBLEM_OLD_MODULE, "",
		       "Move leases away, then load it with 'modprobe -r hb && hbctl apply'.",
		       "the module %s is loaded, but %s is installed",
		       HB_TEXT(loaded.version), HB_TEXT(installed));
}

static bool next_kernel_lacks(char *newest, size_t size)
{
	const char *prefix = "vmlinuz-", *release;
	DIR *boot = opendir("/boot");
	const struct dirent *entry;
	char file[1024];

	*newest = 0;
	if (!boot)
		return false;
	while ((entry = readdir(boot))) {
		if (strncmp(entry->d_name, prefix, strlen(prefix)) != 0)
			continue;
		release = entry->d_name + strlen(prefix);
		if (strverscmp(release, newest) > 0)
			snprintf(newest, size, "%s", release);
	}
	closedir(boot);
	return *newest && !hb_module_find(newest, file, sizeof(file));
}

/* The newest kernel boots next. */
void hb_next_kernel_examine(struct hb_health *health)
{
	char newest[256], command[300], how[640];

	if (!next_kernel_lacks(newest, sizeof(newest)))
		return;
	snprintf(how, sizeof(how), "Run '%s', then 'dkms autoinstall -k %s'.",
		 hb_headers_command(newest, command, sizeof(command)), newest);
	hb_symptom_add(health, HB_WARNING, HB_PROBLEM_NEXT_KERNEL, "", how,
		       "Kernel %s has no module hb, and probably boots next",
		       HB_TEXT(newest));
}

static bool is_installed(void)
{
	struct utsname name;
	char file[1024];

	uname(&name);
	return hb_module_find(name.release, file, sizeof(file));
}

/* Somebody who uses insmod has no module for any kernel. That matters only if
 * something is meant to configure hb again at the next boot.
 */
void hb_module_examine(struct hb_health *health, bool managed)
{
	version_examine(health);
	if (health->flags & HB_HEALTH_THOROUGH ?
	    managed || health->has_frr || is_installed() :
	    managed && is_installed())
		hb_next_kernel_examine(health);
}
