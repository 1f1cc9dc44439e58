/* SPDX-License-Identifier: GPL-2.0 */
/* The numbers that say how a node watches a peer. The cluster file, commands,
 * comparisons and requests all go through the table hb_tunables[].
 */
#ifndef HB_CLUSTER_TUNING_H
#define HB_CLUSTER_TUNING_H

#include "base/guess.h"
#include "libhb/request.h"

/* @set: the file or the command has given it. Otherwise, @val is a default. */
struct hb_value {
	__u64 val;
	bool set;
};

/* Times are in microseconds. */
struct hb_tuning {
	struct hb_value interval;
	struct hb_value multiplier;
	struct hb_value detect;
	struct hb_value floor;
	struct hb_value ceiling;
	struct hb_value hold_up;
	struct hb_value return_within;
	struct hb_value device_return;
	struct hb_value auth;
	struct hb_value enabled;
	struct hb_value protocol;
	struct hb_value rx_interval;
	struct hb_value multihop;
	struct hb_value min_ttl;
	struct hb_value passive;
	struct hb_value c_bit;
	struct hb_value withdraw;
	struct hb_value bfd_auth;
	struct hb_value bfd_key_send;
};

/* Which sections of the cluster file decide a setting */
enum hb_scope {
	HB_OF_NODE = 0x1,
	HB_OF_ROUTER = 0x2,
	HB_OF_BOTH = HB_OF_NODE | HB_OF_ROUTER,
};

/**
 * struct hb_tunable - a field of struct hb_tuning
 * @offset: where it is
 * @attr: its attribute, HB_A_PEER_..., which has the type and the limits
 * @scope: HB_OF_..., or 0 if the file leaves it alone
 * @word: its name in commands, or NULL
 * @key: its name in the cluster file, or NULL
 * @fallback: its value if the file has none, but see hb_router_fallback()
 * @of_pair: both nodes of a pair must have the same value
 * @optional: it has no fallback, so the file leaves it alone unless it names it
 */
struct hb_tunable {
	size_t offset;
	unsigned int attr;
	unsigned int scope;
	const char *word;
	const char *key;
	__u64 fallback;
	bool of_pair;
	bool optional;
};

#define HB_TUNABLES	(sizeof(struct hb_tuning) / sizeof(struct hb_value))
extern const struct hb_tunable hb_tunables[HB_TUNABLES];

#define hb_for_each_tunable(t) \
	for (auto t = hb_tunables; (t) < hb_tunables + HB_TUNABLES; (t)++)

static inline struct hb_value *hb_tuned(const struct hb_tuning *tuning,
					const struct hb_tunable *t)
{
	return (struct hb_value *)((const char *)tuning + t->offset);
}

static inline const struct hb_attr *hb_tunable_attr(const struct hb_tunable *t)
{
	return &hb_operations[HB_CMD_PEER_SET].set->attrs[t->attr];
}

/* The value of a router if the file has none */
__u64 hb_router_fallback(const struct hb_tunable *t);

/* Read the value of the word or setting @name. Returns an exit code. */
int hb_value_parse(const struct hb_place *at, const char *name,
		   const struct hb_attr *attr, const char *text,
		   struct hb_value *value);

extern const struct hb_names hb_profiles;
/* Give what is not set the values of a profile, if that is set. */
void hb_tuning_use_profile(struct hb_tuning *tuning, struct hb_value profile);

#endif
