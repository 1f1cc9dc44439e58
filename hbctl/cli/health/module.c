// SPDX-License-Identifier: GPL-2.0
/* Is the installed module the one that runs, and will the next kernel have one?
 */
#include <ctype.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <glob.h>
#include <limits.h>
#include <string.h>
#include <unistd.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/utsname.h>

#include "base/dkms.h"
#include "base/remedy.h"
#include "cli/health/symptom.h"

#define IMAGE		"/boot/vmlinuz-"
#define GRUB		"/boot/grub/grub.cfg"

/* The section .modinfo of a module that is not compressed */
static void version_in_file(const char *file, char version[HB_VERSION_SIZE])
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
	if (at && end - at > (long)sizeof(key) + 2 * HB_VERSION_SIZE) {
		at += sizeof(key) - 1;
		snprintf(version, HB_VERSION_SIZE, "%.*s", HB_VERSION_SIZE - 1,
			 at);
	}
	munmap(map, st.st_size);
}

bool hb_installed_version(char version[HB_VERSION_SIZE])
{
	struct utsname name;
	char file[1024];

	uname(&name);
	if (!hb_dkms_version(name.release, version) &&
	    hb_module_find(name.release, file, sizeof(file)))
		version_in_file(file, version);
	return *version;
}

static void version_examine(struct hb_health *health)
{
	char installed[HB_VERSION_SIZE];
	struct hb_module loaded;

	if (!hb_installed_version(installed) ||
	    hb_module_read(health->conn, &loaded) ||
	    strverscmp(loaded.version, installed) >= 0)
		return;
	hb_symptom_add(health, HB_WARNING, HB_PROBLEM_OLD_MODULE, "",
		       "Load it with 'hbctl module reload'.",
		       "the module %s is loaded, but %s is installed",
		       HB_TEXT(loaded.version), HB_TEXT(installed));
}

/* As for RPM, a number comes after a word: 5.14.0-427.13.el9 is newer than
 * 5.14.0-427.el9. And 6.12.74+deb13+1-amd64 is newer than 6.12.74+deb13-amd64.
 * strverscmp() has both the other way round.
 */
static bool is_newer(const char *release, const char *other)
{
	size_t i = 0;

	while (release[i] && release[i] == other[i])
		i++;
	if (i && release[i - 1] == '.' && release[i] && other[i] &&
	    !isdigit(release[i]) != !isdigit(other[i]))
		return isdigit(release[i]);
	if (release[i] == '+' && other[i] == '-')
		return true;
	if (release[i] == '-' && other[i] == '+')
		return false;
	return strverscmp(release, other) > 0;
}

/* Copies, signatures and debug kernels do not boot by default. */
static bool can_boot_next(const char *release)
{
	return fnmatch("*@(.old|.bak|.sig|.signed|.efi|+debug)", release,
		       FNM_EXTMATCH);
}

/**
 * struct kernels - the newest releases, or empty strings
 * @own: of the running kernel's flavour
 * @any: of all flavours
 */
struct kernels {
	char own[NAME_MAX + 1], any[NAME_MAX + 1];
};

static void kernel_offer(struct kernels *newest, const char *release,
			 const char *running)
{
	if (!can_boot_next(release))
		return;
	if (is_newer(release, newest->any))
		snprintf(newest->any, sizeof(newest->any), "%s", release);
	if (!strcmp(hb_kernel_flavour(release), hb_kernel_flavour(running)) &&
	    is_newer(release, newest->own))
		snprintf(newest->own, sizeof(newest->own), "%s", release);
}

/* The paths are @prefix, a release, and @suffix. */
static void kernels_offer(struct kernels *newest, const char *prefix,
			  const char *suffix, const char *running)
{
	char pattern[64], release[NAME_MAX + 1];
	glob_t found = { };
	const char *name;

	snprintf(pattern, sizeof(pattern), "%s[0-9]*%s", prefix, suffix);
	glob(pattern, 0, NULL, &found);
	for (size_t i = 0; i < found.gl_pathc; i++) {
		name = found.gl_pathv[i] + strlen(prefix);
		snprintf(release, sizeof(release), "%.*s",
			 (int)strcspn(name, "/"), name);
		kernel_offer(newest, release, running);
	}
	globfree(&found);
}

/* Some machines keep their images elsewhere, and a container has none. There,
 * DKMS shows that the kernels need a file.
 */
static void kernels_find(struct kernels *newest)
{
	struct utsname name;

	uname(&name);
	kernels_offer(newest, IMAGE, "", name.release);
	if (*newest->any || access(HB_DKMS_FOLDER, F_OK))
		return;
	kernel_offer(newest, name.release, name.release);
	kernels_offer(newest, "/lib/modules/", "/kernel", name.release);
}

static bool differ_in_flavour_alone(const char *a, const char *b)
{
	long len = hb_kernel_flavour(a) - a;

	return len == hb_kernel_flavour(b) - b && !strncmp(a, b, len);
}

static bool lacks_module(const char *release)
{
	char file[1024];

	return *release && !hb_module_find(release, file, sizeof(file));
}

/* GRUB boots the name that sorts last, such as a kernel with -rt next to the
 * plain one. A firmware, as on a Raspberry Pi, stays with its flavour.
 */
static bool can_change_flavour(const struct kernels *newest)
{
	return !access(GRUB, F_OK) ||
	       !differ_in_flavour_alone(newest->any, newest->own);
}

void hb_next_kernel_examine(struct hb_health *health)
{
	struct kernels newest = { };
	char command[600], how[960];
	const char *next = newest.own;

	kernels_find(&newest);
	if (can_change_flavour(&newest) && lacks_module(newest.any))
		next = newest.any;
	if (!lacks_module(next))
		return;
	if (!hb_dkms_remedy(next, how, sizeof(how)))
		snprintf(how, sizeof(how),
			 "%s '%s', then 'dkms autoinstall -k %s'.",
			 access(HB_DKMS_FOLDER, F_OK) ?
			 "Install hb-dkms, run" : "Run",
			 hb_headers_command(next, command, sizeof(command)),
			 next);
	hb_symptom_add(health, HB_WARNING, HB_PROBLEM_NEXT_KERNEL, "", how,
		       "Kernel %s has no module hb, and probably boots next",
		       HB_TEXT(next));
}

static bool is_installed(void)
{
	struct utsname name;

	uname(&name);
	return !lacks_module(name.release);
}

/* A missing module matters if something is meant to configure hb again at the
 * next boot. doctor also tells anybody else who has installed the module.
 */
void hb_module_examine(struct hb_health *health, bool managed)
{
	version_examine(health);
	if (managed || health->has_frr ||
	    (health->flags & HB_HEALTH_THOROUGH && is_installed()))
		hb_next_kernel_examine(health);
}
