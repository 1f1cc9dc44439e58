// SPDX-License-Identifier: GPL-2.0
/* Begin and end the maintenance of a peer, or of the node itself. */
#include <ctype.h>
#include <strings.h>

#include "base/text.h"
#include "cli/losses.h"

#define NO_END	(~0ULL)

static int read_for(const struct hb_param *param, char *text, void *ns)
{
	return hb_param_ns(param, text, ns) ?:
	       hb_param_check(param, text, *(__u64 *)ns >= 1000 ? NULL :
			      "is less than a microsecond");
}

/* [for DUR]|end, as microseconds from now on. People also write "on", "off",
 * and the duration alone.
 */
static int window_parse(int argc, char **argv, __u64 *us)
{
	static const struct hb_param words[] = {
		{ "for", read_for },
		{ "end", .flags = HB_PARAM_LAST },
		{ "off", .flags = HB_PARAM_LAST | HB_PARAM_ALIAS },
		{ }
	};
	__u64 ns = 0;
	int code;

	*us = NO_END;
	if (!argc || (argc == 1 && !strcasecmp(argv[0], "on")))
		return 0;
	if (argc == 1 && isdigit((unsigned char)*argv[0]))
		code = hb_param_read(words, argv[0], &ns);
	else
		code = hb_params_parse(words, argc, argv, &ns, NULL);
	*us = ns / 1000;
	return code;
}

/* Other objects only show something without further words, so somebody may have
 * meant to look.
 */
static int window_set(struct hb *hb, const char *peer, int argc, char **argv)
{
	const char *verb = peer ? "peer maintenance" : "node maintenance";
	struct hb_symptoms losses = { };
	__u64 us;
	int code = window_parse(argc, argv, &us);

	if (code)
		return code;
	if (!peer && us)
		losses = hb_losses_foresee(hb, HB_STEP_MAINTENANCE, NULL);
	hb_request(hb->conn, peer ? HB_CMD_PEER_SET : HB_CMD_NODE_SET);
	if (peer)
		hb_put_str(hb->conn, HB_A_PEER_NAME, peer);
	hb_put_uint(hb->conn, peer ? HB_A_PEER_MAINTENANCE_US :
				     HB_A_NODE_MAINTENANCE_US, us);
	code = hb_losses_warn(&losses, hb_ask(hb, NULL, verb, peer));
	if (!code && us == NO_END)
		hb_warn("%s is now in maintenance without an end, so its death raises no alarm; 'hbctl %s%s%s end' ends this, and 'for 1h' in the place of 'end' limits it",
			peer ? HB_TEXT(peer) : "this node", verb,
			peer ? " " : "", HB_TEXT(peer ?: ""));
	if (!code && us && !peer)
		hb_warn("a reboot ends this maintenance, so begin it again afterwards if the work goes on");
	return code;
}

int hb_peer_maintenance(struct hb *hb, int argc, char **argv)
{
	return window_set(hb, argv[0], argc - 1, argv + 1);
}

int hb_node_maintenance(struct hb *hb, int argc, char **argv)
{
	return window_set(hb, NULL, argc, argv);
}
