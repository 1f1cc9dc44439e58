// SPDX-License-Identifier: GPL-2.0
/* The keys and sections come from hbctl's own table, so no test can miss a new
 * setting. A program links this file instead of cluster/settings.c.
 */
#include "cluster/settings.c" /* NOLINT(bugprone-suspicious-include) */
#include "setting_words.h"

#define VALUES(...) \
	(const char *const[]){ __VA_ARGS__ }, \
	ARRAY_SIZE(((const char *const[]){ __VA_ARGS__ }))

/* For hb_type_value, the kind of the attribute chooses the row. */
static const struct example {
	const struct hb_type *type;
	const char *const *values;
	unsigned int n;
	enum hb_kind kind;
} examples[] = {
	{ &hb_type_value, VALUES("2", "3", "255"), HB_KIND_UINT },
	{ &hb_type_value, VALUES("1s", "1s 500ms", "20ms"), HB_KIND_US },
	{ &hb_type_value, VALUES("yes", "no"), HB_KIND_BOOL },
	{ &hb_type_yes, VALUES("yes", "no") },
	{ &hb_type_delay, VALUES("30s", "1min", "no") },
	{ &hb_type_text, VALUES("s", "daemon") },
	{ &hb_type_command, VALUES("true", "curl -f http://localhost/") },
	{ &hb_type_site, VALUES("north", "south") },
	{ &hb_type_machine, VALUES("0123456789abcdef0123456789abcdef",
				   "fedcba9876543210fedcba9876543210") },
	{ &hb_type_unit, VALUES("patroni", "kubelet.service") },
	{ &hb_type_plain, VALUES("10.0.0.1:2379", "https://[fd00::1]:2379") },
	{ &hb_type_labels, VALUES("hb/ignore a.b/c=d", "a.b/c=") },
	{ &hb_type_leader_key, VALUES("/service/a/leader", "/b/c/leader") },
	{ &hb_type_fence, VALUES("cgroup db.slice", "watchdog", "event") },
	{ &hb_type_ring, VALUES("ring 4", "ring 12") },
	{ &hb_type_members, VALUES("serf 127.0.0.1:1", "etcd", "file",
				   "kubernetes /no/kubeconfig") },
	{ &hb_type_nodes, VALUES("a", "b c", "d", "e,f", "r") },
	{ &hb_type_addresses, VALUES("10.1.0.1", "fd00::1 10.2.0.1/24",
				     "fe80::1%eth0", "[fd00::2]:7700",
				     "10.3.0.1") },
	{ &hb_type_floating, VALUES("10.0.0.100/24", "fd00::100/64",
				    "10.0.0.101%eth0 10.0.0.102",
				    "10.0.0.103", "10.0.0.104/24") },
	{ &hb_type_keys, VALUES("/no/key", "/no/other key", "third") },
	{ &hb_type_bfd_keys, VALUES("/no/key", "2:/no/other key", "3:/no/c") },
	{ &hb_type_actions, VALUES("haproxy /run/admin.sock", "tcp-abort",
				   "nftables inet filter dead", "nexthop 10",
				   "track-file /run/%n", "bird /run/b p%n") },
};

static void values_find(struct setting setting, struct setting_words *words)
{
	bool is_value = setting.type == &hb_type_value;

	if (is_value && setting.attr->names) {
		words->values = setting.attr->names->v;
		words->n_values = setting.attr->names->n;
		return;
	}
	for (size_t i = 0; i < ARRAY_SIZE(examples); i++) {
		if (examples[i].type != setting.type ||
		    (is_value && examples[i].kind != setting.attr->kind))
			continue;
		words->values = examples[i].values;
		words->n_values = examples[i].n;
		return;
	}
	fprintf(stderr, "%s needs values for %s\n", __FILE__, setting.key);
	abort();
}

bool setting_words(size_t i, struct setting_words *words)
{
	struct setting setting;

	for (size_t row = 0; row < SETTINGS; row++) {
		setting = setting_get(row);
		for (unsigned int kind = 0; kind < HB_SECTION_KINDS; kind++) {
			if (!is_of(setting, kind) || i--)
				continue;
			words->section = hb_section_kinds.v[kind];
			words->key = setting.key;
			words->is_list = setting.type->is_list;
			values_find(setting, words);
			return true;
		}
	}
	return false;
}
