// SPDX-License-Identifier: GPL-2.0
/* JSON of the out layer: keys with underscores, integers with their unit in
 * the key, what is absent is unknown. Numbers of more than 53 bits that are
 * names rather than amounts are strings, because many readers round integers.
 */
#include <net/if.h>

#include "print/fmt.h"
#include "print/out.h"

#define KEY_SIZE	64

/* A string that is valid JSON whatever is in it. */
void hb_json_str(struct hb_out *out, const char *s)
{
	unsigned int len;

	putc('"', out->fp);
	while (*s) {
		len = hb_fmt_utf8(s);
		if (*s == '"' || *s == '\\')
			fprintf(out->fp, "\\%c", *s);
		else if (len)
			fwrite(s, 1, len, out->fp);
		else if ((unsigned char)*s < 0x80)
			fprintf(out->fp, "\\u%04x", *s);
		else
			fputs("\\ufffd", out->fp);
		s += len ? len : 1;
	}
	putc('"', out->fp);
}

/* The comma and the key before a value; no key inside of an array. */
void hb_json_key(struct hb_out *out, const char *key)
{
	if (out->more)
		putc(',', out->fp);
	out->more = true;
	if (!key)
		return;
	putc('"', out->fp);
	for (; *key; key++)
		putc(*key == '-' ? '_' : *key, out->fp);
	fputs("\":", out->fp);
}

void hb_json_bool(struct hb_out *out, const char *key, bool val)
{
	hb_json_key(out, key);
	fputs(val ? "true" : "false", out->fp);
}

static void json_slots(struct hb_out *out, const char *key, __u64 mask)
{
	unsigned int slot;

	hb_out_array(out, key);
	for (slot = 1; mask; slot++, mask >>= 1)
		if (mask & 1)
			hb_out_uint(out, NULL, NULL, slot);
	hb_out_array_end(out);
}

/* The index, which scripts can rely on, and the name, if it has one. */
static void json_dev(struct hb_out *out, const char *key, __u64 ifindex)
{
	char name[IF_NAMESIZE], name_key[KEY_SIZE];

	hb_json_key(out, key);
	fprintf(out->fp, "%llu", ifindex);
	if (!if_indextoname(ifindex, name))
		return;
	snprintf(name_key, sizeof(name_key), "%.*sdev",
		 (int)(strlen(key) - strlen("ifindex")), key);
	hb_json_key(out, name_key);
	hb_json_str(out, name);
}

static void json_list(struct hb_out *out, const char *key,
		      const struct hb_rec *rec, unsigned int type)
{
	hb_out_array(out, key);
	hb_for_each_nested(nested, rec, type)
		hb_out_rec(out, NULL, nested, NULL);
	hb_out_array_end(out);
}

/* Most keys are the names of attributes. addr4 and addr6 share the key addr. */
static const char *json_name(const struct hb_attr *attr, char buf[KEY_SIZE])
{
	if (attr->kind == HB_KIND_ADDR) {
		snprintf(buf, KEY_SIZE, "%.*s", (int)strlen(attr->name) - 1,
			 attr->name);
		return buf;
	}
	if (attr->names && !strcmp(attr->names->name, "event-type"))
		return "event";
	if (attr->nest && !strcmp(attr->name, "path"))
		return "paths";
	return attr->name;
}

void hb_json_attr(struct hb_out *out, const struct hb_rec *rec,
		  unsigned int type)
{
	const struct hb_attr *attr = &rec->set->attrs[type];
	__u64 val = hb_uint(rec, type);
	char buf[KEY_SIZE];
	const char *key;

	if (!rec->tb[type])
		return;
	key = json_name(attr, buf);
	switch (attr->kind) {
	case HB_KIND_NONE:
		break;
	case HB_KIND_STRING:
		hb_out_str(out, key, NULL, hb_str(rec, type));
		break;
	case HB_KIND_HEX:
	case HB_KIND_ENUM:
	case HB_KIND_ADDR:
	case HB_KIND_MAC:
		hb_out_str(out, key, NULL, HB_ATTR(rec, type));
		break;
	case HB_KIND_BOOL:
		hb_json_bool(out, key, val);
		break;
	case HB_KIND_SLOTS:
		json_slots(out, key, val);
		break;
	case HB_KIND_DEV:
		json_dev(out, key, val);
		break;
	case HB_KIND_NEST:
		hb_out_rec(out, key, hb_nested(rec, type, NULL), NULL);
		break;
	case HB_KIND_LIST:
		json_list(out, key, rec, type);
		break;
	default:
		hb_out_uint(out, key, NULL, val);
	}
}
