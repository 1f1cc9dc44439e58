// SPDX-License-Identifier: GPL-2.0
/* The answer to each command ends with an empty line. */
#include <limits.h>
#include <stdlib.h>
#include <string.h>

#include "base/array.h"
#include "integrations/clients/haproxy-replies.h"
#include "integrations/clients/reply.h"

#define SERVERS_MAX	500000
/* srv_op_state: no new clients, as after "http-check disable-on-404" */
#define STATE_STOPPING	3
/* srv_admin_state */
#define ADMIN_FORCED	0x01
#define ADMIN_MAINT	0x23
#define ADMIN_DRAIN	0x08
#define ADMIN_ANY_DRAIN	0x18
/* srv_check_state and srv_agent_state */
#define CHECK_EXISTS	0x02
#define CHECK_ENABLED	0x04
/* srv_check_status. srv_check_result is unknown while the next check runs. */
enum { L4OK = 6, L6OK = 9, L7OK = 15, L7OKC = 16, PROCOK = 20 };

#define NAME_BYTES \
	"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._:-"

/* Numbers follow the texts. The columns from NEEDED on may be missing. */
enum column {
	BACKEND, SERVER, ADDRESS, PORT, STATE, ADMIN, OUTCOME, CHECK, AGENT,
	NEEDED, CHECK_ADDRESS = NEEDED, AGENT_ADDRESS, BACKEND_ID, ID, WEIGHT,
	AGE, HEALTH, COLUMNS,
};

static const char *const names[COLUMNS] = {
	"be_name", "srv_name", "srv_addr", "srv_port", "srv_op_state",
	"srv_admin_state", "srv_check_status", "srv_check_state",
	"srv_agent_state", "srv_check_addr", "srv_agent_addr", "be_id",
	"srv_id", "srv_uweight", "srv_time_since_last_change",
	"srv_check_health",
};

/* Returns the lines of one answer, or NULL if its end is missing. */
static char *answer_cut(char **rest)
{
	char *answer = *rest;
	char *end = *answer == '\n' ? answer : strstr(answer, "\n\n");

	if (!end)
		return NULL;
	*rest = end + (end == answer ? 1 : 2);
	*end = 0;
	return answer;
}

enum haproxy_answer haproxy_answer_next(char **rest, const char **text)
{
	char *answer = answer_cut(rest);

	*text = answer ? strsep(&answer, "\n") : "an incomplete answer";
	if (!**text)
		return HAPROXY_DONE;
	if (strstr(*text, "on a tracking server"))
		return HAPROXY_TRACKS;
	if (strstr(*text, "Proxy is disabled") ||
	    strstr(*text, "No such server") || strstr(*text, "No such backend"))
		return HAPROXY_GONE;
	return HAPROXY_REFUSED;
}

/* The line "# be_id be_name ..." says where the columns are. */
static bool head_read(char *line, int at[COLUMNS])
{
	const char *word;
	int i, n;

	for (i = 0; i < COLUMNS; i++)
		at[i] = -1;
	if (!line || strcmp(strsep(&line, " "), "#") != 0)
		return false;
	for (n = 0; (word = strsep(&line, " ")); n++)
		for (i = 0; i < COLUMNS; i++)
			if (!strcmp(word, names[i]))
				at[i] = n;
	for (i = 0; i < NEEDED; i++)
		if (at[i] < 0)
			return false;
	return at[BACKEND] < at[SERVER];
}

static bool is_name(const char *name)
{
	size_t len = strlen(name);

	return len && len < HAPROXY_NAME_MAX / 2 &&
	       strspn(name, NAME_BYTES) == len;
}

static struct haproxy_check check_of(__u64 state)
{
	return (struct haproxy_check){
		.runs = state & CHECK_ENABLED,
		.paused = (state & CHECK_EXISTS) && !(state & CHECK_ENABLED),
	};
}

static unsigned int number_of(const char *cell)
{
	__u64 n;

	return !cell || hb_parse_uint(cell, &n) || n > INT_MAX ? 0 : n;
}

/* A port such as -1 is an offset. */
static unsigned int port_of(__u64 number)
{
	return number > 65535 ? 0 : number;
}

static int addr_order(const struct hb_addr *a, const struct hb_addr *b)
{
	return (int)a->len - (int)b->len ?: memcmp(a->bytes, b->bytes, a->len);
}

static bool is_elsewhere(const char *cell, const struct haproxy_server *server)
{
	struct hb_addr addr;

	return cell && !hb_parse_addr(cell, &addr) &&
	       addr_order(&addr, &server->addr);
}

/* As srv_willbe_usable() in HAProxy */
static bool is_usable(__u64 state, __u64 admin, const char *weight)
{
	return state && state != STATE_STOPPING &&
	       !(admin & (ADMIN_MAINT | ADMIN_ANY_DRAIN)) &&
	       (!weight || number_of(weight));
}

static bool is_success(__u64 status)
{
	return status == L4OK || status == L6OK || status == L7OK ||
	       status == L7OKC || status == PROCOK;
}

static bool server_read(char *line, const int at[COLUMNS],
			struct haproxy_server *server)
{
	char *cell[COLUMNS] = { }, *word, *end;
	__u64 number[COLUMNS] = { };
	int i, n;

	for (n = 0; (word = strsep(&line, " ")); n++)
		for (i = 0; i < COLUMNS; i++)
			if (at[i] == n)
				cell[i] = word;
	for (i = 0; i < NEEDED; i++)
		if (!cell[i] ||
		    (i >= PORT && hb_parse_uint(cell[i], &number[i])))
			return false;
	if (!is_name(cell[BACKEND]) || !is_name(cell[SERVER]))
		return false;
	*server = (struct haproxy_server){
		.name = cell[BACKEND],
		.backend_id = number_of(cell[BACKEND_ID]),
		.id = number_of(cell[ID]),
		.port = port_of(number[PORT]),
		.age_s = number_of(cell[AGE]),
		.up = number[STATE],
		.usable = is_usable(number[STATE], number[ADMIN], cell[WEIGHT]),
		.maint = number[ADMIN] & ADMIN_MAINT,
		.forced = number[ADMIN] & ADMIN_FORCED,
		.drains = number[ADMIN] & ADMIN_DRAIN,
		.passed = is_success(number[OUTCOME]),
		.sick = cell[HEALTH] && !number_of(cell[HEALTH]),
		.check = check_of(number[CHECK]),
		.agent = check_of(number[AGENT]),
	};
	if (hb_parse_addr(cell[ADDRESS], &server->addr))
		server->addr = (struct hb_addr){ };
	server->checks_elsewhere = is_elsewhere(cell[CHECK_ADDRESS], server);
	server->agent_elsewhere = is_elsewhere(cell[AGENT_ADDRESS], server);
	end = strchr(cell[BACKEND], 0);
	*end = '/';
	memmove(end + 1, cell[SERVER], strlen(cell[SERVER]) + 1);
	return true;
}

/* HAProxy lists one backend after the other. */
static void backends_number(struct haproxy_servers *servers)
{
	const char *last = "";

	hb_for_each(server, servers->v, servers->n) {
		if (strncmp(server->name, last, strcspn(last, "/") + 1) != 0)
			servers->backends++;
		server->backend = servers->backends - 1;
		last = server->name;
	}
}

/* The names are in the order of the reply. */
static int server_order(const void *va, const void *vb)
{
	const struct haproxy_server *a = va, *b = vb;

	return addr_order(&a->addr, &b->addr) ?:
	       (a->name > b->name) - (a->name < b->name);
}

const char *haproxy_servers_read(char *reply, struct haproxy_servers *servers)
{
	const char *level = answer_cut(&reply);
	char *list = level ? answer_cut(&reply) : NULL, *line;
	int at[COLUMNS];

	*servers = (struct haproxy_servers){ };
	if (!list)
		return "its answer is cut, or not that of a stats socket";
	if (!strcmp(level, "user") || !strcmp(level, "operator"))
		return "the stats socket needs 'level admin'";
	if (strcmp(strsep(&list, "\n"), "1") != 0 ||
	    !head_read(strsep(&list, "\n"), at))
		return "it lists no servers; is this the master's socket?";
	while ((line = strsep(&list, "\n"))) {
		struct haproxy_server *server;

		if (servers->n == SERVERS_MAX)
			return "its list " REPLY_EXCEEDS(SERVERS_MAX,
							 "servers");
		server = hb_append(servers->v, servers->n);
		if (!server_read(line, at, server))
			return "its list of servers has a wrong line";
	}
	backends_number(servers);
	if (servers->n)
		qsort(servers->v, servers->n, sizeof(*servers->v),
		      server_order);
	return NULL;
}

struct haproxy_server *haproxy_server_at(const struct haproxy_servers *servers,
					 const struct hb_addr *addr,
					 struct haproxy_server *last)
{
	size_t low = last ? last + 1 - servers->v : 0, high = servers->n;

	while (!last && low < high) {
		size_t middle = (low + high) / 2;

		if (addr_order(&servers->v[middle].addr, addr) < 0)
			low = middle + 1;
		else
			high = middle;
	}
	return low < servers->n && !addr_order(&servers->v[low].addr, addr) ?
	       &servers->v[low] : NULL;
}

enum field { PXNAME, SVNAME, STATUS, ADDR, SCUR, ACT, BCK, FIELDS };

/* As strsep(), for CSV. The result of a check can have commas within quotes. */
static char *cell_cut(char **rest)
{
	char *cell = *rest, *end;
	bool quoted = false;

	if (!cell)
		return NULL;
	for (end = cell; *end && (quoted || *end != ','); end++)
		quoted ^= *end == '"';
	*rest = *end ? end + 1 : NULL;
	*end = 0;
	return cell;
}

/* The lines are the names of the fields, the server, and its backend. */
static void fields_read(char *lines, char *server[FIELDS],
			char *backend[FIELDS])
{
	static const char *const fields[FIELDS] = {
		"# pxname", "svname", "status", "addr", "scur", "act", "bck",
	};
	char *head = strsep(&lines, "\n"), *first = strsep(&lines, "\n");
	char *name, *of_server, *of_backend;
	int missing = FIELDS;

	while (missing && (name = cell_cut(&head))) {
		of_server = cell_cut(&first);
		of_backend = cell_cut(&lines);
		for (int i = 0; i < FIELDS; i++) {
			if (*name != *fields[i] || strcmp(name, fields[i]) != 0)
				continue;
			server[i] = of_server;
			backend[i] = of_backend;
			missing--;
		}
	}
}

static bool has_name(const struct haproxy_server *server, const char *backend,
		     const char *name)
{
	size_t len = strlen(backend);

	return !strncmp(server->name, backend, len) &&
	       server->name[len] == '/' &&
	       !strcmp(server->name + len + 1, name);
}

/* @text is like 10.0.0.2:80 or [fd00::2]:80. */
static bool is_at(const struct haproxy_server *server, char *text)
{
	char *port = strrchr(text, ':');
	struct hb_addr addr;
	__u64 number;

	if (!port || hb_parse_uint(port + 1, &number))
		return false;
	*port = 0;
	text += *text == '[';
	return !hb_parse_addr(strsep(&text, "]"), &addr) &&
	       !addr_order(&addr, &server->addr) &&
	       port_of(number) == server->port;
}

struct haproxy_stat haproxy_stat_next(char **rest,
				      const struct haproxy_server *server)
{
	char *values[FIELDS] = { }, *backend[FIELDS] = { };
	struct haproxy_stat stat = { };
	const char *status;

	fields_read(answer_cut(rest), values, backend);
	if (!values[PXNAME] || !values[SVNAME] ||
	    !has_name(server, values[PXNAME], values[SVNAME]))
		return stat;
	status = values[STATUS] ?: "";
	stat.up = (!strncmp(status, "UP", 2) || !strcmp(status, "no check")) &&
		  values[ADDR] && is_at(server, values[ADDR]);
	stat.idle = values[SCUR] && !strcmp(values[SCUR], "0");
	stat.usable = number_of(backend[ACT]) + number_of(backend[BCK]);
	return stat;
}
