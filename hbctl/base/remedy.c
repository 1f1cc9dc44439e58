// SPDX-License-Identifier: GPL-2.0
/* What to do if the module is missing, or refuses without an explanation */
#include <ctype.h>
#include <errno.h>
#include <string.h>
#include <unistd.h>
#include <sys/utsname.h>

#include "base/file.h"
#include "base/message.h"
#include "base/remedy.h"
#include "base/text.h"

#define LOCKDOWN	"/sys/kernel/security/lockdown"
#define SIG_ENFORCE	"/sys/module/module/parameters/sig_enforce"
/* DKMS signs modules with one of these keys. */
#define DKMS_KEY	"/var/lib/dkms/mok.pub"
#define UBUNTU_KEY	"/var/lib/shim-signed/mok/MOK.der"

#define INSMOD \
	"In a checkout, run 'insmod kmod/hb.ko'. Otherwise install hb-dkms, then run"
#define NEEDS_SIGN	"Secure Boot or lockdown needs a signed module. "
#define SIGN		NEEDS_SIGN "Install hb-dkms, which signs it"
#define NOT_BUILT	"DKMS has not built it for this kernel. Run"
#define OWN_KEY \
	NEEDS_SIGN \
	"Enrol the key with which DKMS signs, with 'mokutil --import FILE'; /etc/dkms/framework.conf names it as mok_certificate."

/* Find the file of the module hb for a kernel. */
bool hb_module_find(const char *release, char *file, size_t size)
{
	char path[512], line[512];
	bool found = false;
	FILE *fp;

	snprintf(path, sizeof(path), "/lib/modules/%s/modules.dep", release);
	fp = fopen(path, "re");
	if (!fp)
		return false;
	while (!found && fgets(line, sizeof(line), fp)) {
		line[strcspn(line, ":")] = 0;
		found = strstr(line, "/hb.ko");
	}
	fclose(fp);
	if (found)
		snprintf(file, size, "/lib/modules/%s/%s", release, line);
	return found;
}

/* What follows the version and the number of the ABI, or nothing: cloud-amd64
 * in 6.1.0-18-cloud-amd64 and in 6.12.38+deb13-cloud-amd64
 */
const char *hb_kernel_flavour(const char *release)
{
	const char *at = strchrnul(release, '-');

	if (*at && isdigit(at[1]))
		at = strchrnul(at + 1, '-');
	return at + !!*at;
}

/* The command that installs the headers of a kernel on this distribution. With
 * apt, only the flavour's metapackage brings those of the next kernel.
 */
const char *hb_headers_command(const char *release, char *buf, size_t size)
{
	const char *flavour = hb_kernel_flavour(release);

	if (!access("/usr/bin/dnf", F_OK))
		/* Variants such as +rt have packages with other names. */
		snprintf(buf, size, "dnf install \"kernel-devel-uname-r = %s\"",
			 release);
	else if (!access("/usr/bin/zypper", F_OK))
		snprintf(buf, size, "zypper install kernel-%s-devel",
			 *flavour ? flavour : "default");
	else if (!strcmp(flavour, "pve"))
		snprintf(buf, size,
			 "apt install proxmox-headers-%s proxmox-default-headers",
			 release);
	else
		snprintf(buf, size, "apt install linux-headers-%s%s%s", release,
			 *flavour ? " linux-headers-" : "", flavour);
	return buf;
}

/* Secure Boot sets the lockdown. */
static bool needs_signature(void)
{
	char buf[64];

	return !strcmp(hb_file_line(SIG_ENFORCE, buf, sizeof(buf)), "Y") ||
	       (*hb_file_line(LOCKDOWN, buf, sizeof(buf)) &&
		!strstr(buf, "[none]"));
}

/* What to do if the kernel could not load the module */
const char *hb_module_remedy(char *buf, size_t size)
{
	const char *key = access(UBUNTU_KEY, F_OK) ? DKMS_KEY : UBUNTU_KEY;
	bool has_dkms = !access(HB_DKMS_FOLDER, F_OK);
	const char *first = needs_signature() ? SIGN ", then run" : INSMOD;
	struct utsname name;
	char file[1024];

	uname(&name);
	if (!hb_module_find(name.release, file, sizeof(file)))
		snprintf(buf, size, "%s '%s' and 'dkms autoinstall'.",
			 has_dkms ? NOT_BUILT : first,
			 hb_headers_command(name.release, file, sizeof(file)));
	else if (!needs_signature())
		snprintf(buf, size, "Run 'modprobe hb'.");
	else if (access(key, F_OK))
		snprintf(buf, size, "%s", has_dkms ? OWN_KEY : SIGN ".");
	else
		snprintf(buf, size,
			 "Secure Boot does not trust the key of this module. Run 'mokutil --import %s', reboot, and choose 'Enroll MOK'.",
			 key);
	return buf;
}

void hb_error_remedy(int code, char *buf, size_t size)
{
	char remedy[HB_FMT_SIZE];

	if (code == ENOPKG)
		snprintf(buf, size, "module hb is not loaded. %s",
			 hb_module_remedy(remedy, sizeof(remedy)));
	else if (code == EOPNOTSUPP)
		snprintf(buf, size,
			 "the loaded module is too old for this; load the new module with 'hbctl ok-to-stop --claim && modprobe -r hb && hbctl apply' (in a checkout, use rmmod and insmod)");
	else if (code == EPERM)
		snprintf(buf, size, "not permitted, needs CAP_NET_ADMIN");
	else
		snprintf(buf, size, "%s", strerror(code));
}

int hb_error_exit(int code)
{
	switch (code) {
	case ENOPKG:
		return HB_EXIT_ABSENT;
	case EPERM:
	case EACCES:
		return HB_EXIT_PERM;
	case ENOENT:
	case ENODEV:
		return HB_EXIT_NOSUCH;
	}
	return HB_EXIT_KERNEL;
}
