// SPDX-License-Identifier: GPL-2.0
/* Find what delays heartbeats, hides failures or loses the configuration on
 * this machine, and name a remedy.
 */
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>
#include <sys/utsname.h>

#include "base/file.h"
#include "cli/doctor/doctor.h"

static int node_examine(struct hb_doctor *doc)
{
	struct hb *hb = doc->hb;
	struct hb_health health;
	int code = hb_read(hb, HB_NODE | HB_PEERS, "doctor", NULL) ?:
		   hb_health_read(hb, "doctor", HB_HEALTH_THOROUGH, 0, &health);

	hb_doctor_machine(doc, code ? NULL : &health);
	if (code)
		return code;
	hb_doctor_node(doc, &health);
	code = hb_health_result(&health, "doctor");
	hb_health_free(&health);
	return code;
}

/* Programs count the entries, so notes are only in the text. */
static void json_print(struct hb_out *out, const struct hb_symptoms *found)
{
	char *sentence;

	hb_out_array(out, NULL);
	hb_for_each_symptom(symptom, found) {
		if (symptom->level < HB_WARNING)
			continue;
		sentence = hb_printed("%s%s", symptom->what,
				      hb_full_stop(symptom->what));
		hb_out_obj(out, NULL);
		hb_out_str(out, "check", NULL,
			   hb_problem_checks[symptom->problem]);
		hb_out_str(out, "problem", NULL, sentence);
		hb_out_str(out, "remedy", NULL, symptom->how);
		if (symptom->cause)
			hb_out_str(out, "cause", NULL,
				   hb_cause_words[symptom->cause]);
		hb_out_obj_end(out);
		free(sentence);
	}
	hb_out_array_end(out);
}

static int examine(struct hb *hb)
{
	struct hb_doctor doc = { hb };
	int code = 0;
	bool wrong;

	/* The kernel loads the module now if it can. */
	hb_request(hb->conn, HB_CMD_NODE_GET);
	if (!access("/sys/module/hb", F_OK))
		code = node_examine(&doc);
	else
		hb_doctor_machine(&doc, NULL);
	if (hb->out.json)
		json_print(&hb->out, &doc.found);
	else
		hb_remedies_print(&doc.found);
	wrong = hb_symptoms_level(&doc.found) >= HB_WARNING;
	hb_symptoms_free(&doc.found);
	if (!wrong && !code && !hb->out.json)
		puts(geteuid() ? "No problem found, but root can check more." :
				 "No problem found on this machine.");
	return code ?: wrong ? HB_EXIT_FOUND : 0;
}

static void report_module(struct hb *hb)
{
	struct hb_module module;
	char features[512];

	if (hb_module_read(hb->conn, &module))
		return;
	hb_features_text(module.features, features, sizeof(features));
	printf("module %s, features: %s\n", module.version, features);
}

/* The rest of the kernel's command line can contain a password, and
 * /proc/version names who has built the kernel.
 */
static void report_kernel(void)
{
	static const char *const options[] = {
		"clocksource", "fips", "highres", "irqaffinity", "isolcpus",
		"lockdown", "nohz", "nohz_full", "preempt", "rcu_nocbs",
		"threadirqs", "tsc",
	};
	char line[4096], *rest = line, *word;
	struct utsname is;

	uname(&is);
	printf("Linux %s %s %s\nboot options that concern hb:", is.release,
	       is.version, is.machine);
	hb_file_line("/proc/cmdline", line, sizeof(line));
	while ((word = strsep(&rest, " ")))
		for (size_t i = 0; i < ARRAY_SIZE(options); i++)
			if (strcspn(word, "=") == strlen(options[i]) &&
			    !strncmp(word, options[i], strlen(options[i])))
				printf(" %s", word);
	puts("\n");
}

/* The file is for a public issue, so it has no key and no password. */
static int report(struct hb *hb)
{
	time_t now = time(NULL);
	char name[64];
	int fd;

	strftime(name, sizeof(name), "hb-report-%Y%m%d-%H%M%S.txt",
		 localtime(&now));
	fd = open(name, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	if (fd < 0 || dup2(fd, STDOUT_FILENO) < 0)
		return hb_fail(HB_EXIT_KERNEL, "%s: %s", name, strerror(errno));
	close(fd);
	printf("hbctl %s\n", HB_VERSION);
	report_module(hb);
	report_kernel();
	examine(hb);
	hb->opts.given |= HB_OPT_DETAILS | HB_OPT_STATS;
	putchar('\n');
	hb_forget(hb);
	hb_overview(hb, 0, NULL);
	putchar('\n');
	hb_stats(hb, 0, NULL);
	putchar('\n');
	hb_events(hb, 0, NULL);
	fprintf(stderr, "The report is in %s.\n", name);
	return 0;
}

int hb_doctor(struct hb *hb, int, char **)
{
	return hb->opts.given & HB_OPT_REPORT ? report(hb) : examine(hb);
}
