// SPDX-License-Identifier: GPL-2.0
/* Show peers, as a table or in full. */
#include <string.h>

#include "cli/health/show.h"

static const struct hb_field peer_columns[] = {
	{ HB_A_PEER_NAME, "PEER" },
	{ HB_A_PEER_STATE, "STATE" },
	{ HB_A_PEER_INTERVAL_US, "INTERVAL", .spare = 3 },
	{ HB_A_PEER_DETECT_US, "DETECT", .spare = 6 },
	{ HB_A_PEER_SILENCE_NS, "SILENCE", .spare = 5 },
	{ HB_A_PATH_RTT_NS, "RTT", HB_FIELD_PATH, .spare = 4 },
	{ HB_A_PEER_SINCE_NS, "FOR" },
	{ HB_A_PEER_UPS, "UPS", .spare = 1 },
	{ HB_A_PEER_DOWNS, "DOWNS", .spare = 2 },
	{ HB_A_PEER_MISTAKES, "MISTAKES", .spare = 1 },
	{ HB_A_PEER_PATH, "ADDRESS" },
	{ HB_A_PEER_PROTOCOL, "PROTOCOL", HB_FIELD_RARE },
	{ HB_A_PEER_SERVICE, "SERVICE", HB_FIELD_RARE },
	{ HB_A_PEER_OWNER, "OWNER", HB_FIELD_RARE },
	{ HB_A_PEER_REASON, "", HB_FIELD_NOTE },
	{ }
};

/* Print an empty line, and a sentence for each problem. With @hint, also say
 * who can explain more.
 */
void hb_advice_print(struct hb *hb, const struct hb_exam *exam, bool hint)
{
	char subject[HB_ADVICE_SIZE];
	const char *before = "\n";

	hb_for_each_symptom(advice, &exam->found) {
		if (advice->level == HB_REMARK)
			continue;
		hb_advice_subject(advice, subject, sizeof(subject));
		fprintf(hb->out.fp, "%s%s: %s\n", before, subject,
			HB_ADVICE_TEXT(advice));
		before = "";
	}
	if (hint && hb_exam_is_open(exam, HB_REMARK))
		fprintf(hb->out.fp, "%s%s\n", before, HB_ADVICE_DEEPER);
}

void hb_paths_explain(struct hb *hb)
{
	struct hb_exam exam;

	if (hb->out.json)
		return;
	hb_examine(hb->conn, hb->peers.v, hb->peers.n, false, &exam);
	hb_advice_print(hb, &exam, false);
	hb_exam_free(&exam);
}

void hb_peers_print(struct hb *hb, const char *key)
{
	hb->out.style = HB_STYLE_TABLE;
	if (hb->opts.given & (HB_OPT_DETAILS | HB_OPT_STATS))
		hb->out.style = HB_STYLE_BLOCK;
	hb_out_list(&hb->out, key, &hb->peers, peer_columns);
}

/* [NAME] [state STATE] */
int hb_peer_show(struct hb *hb, int argc, char **argv)
{
	const struct hb_set *set = hb_operations[HB_CMD_PEER_GET].set;
	const struct hb_param words[] = {
		{ "state", hb_param_enum,
		  .arg = set->attrs[HB_A_PEER_STATE].names },
		{ }
	};
	/* A peer can be called "state". */
	bool named = argc && (argc != 2 || strcasecmp(argv[0], "state") != 0);
	__u64 state = 0;
	int code;

	if (named && argc == 2 && strcasecmp(argv[1], "state") != 0)
		return hb_extra_word(argv[1]);
	code = hb_params_parse(words, argc - named, argv + named, &state,
			       NULL) ?:
	       hb_read(hb, HB_PEERS, "peer show", named ? argv[0] : NULL);
	if (!code && argc > 1)
		hb_list_keep(&hb->peers, HB_A_PEER_STATE, state);
	if (code)
		return code;
	hb_peers_print(hb, NULL);
	hb_paths_explain(hb);
	return 0;
}
