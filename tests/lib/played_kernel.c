// SPDX-License-Identifier: GPL-2.0
/* Runs hbctl or the example of libhb, and replaces the surroundings: the kernel,
 * files and devices.
 */
#include <netlink/genl/ctrl.h>
#include <netlink/genl/genl.h>

#define main hbctl_main
#include "../../hbctl/cli/main.c"
#undef main
#define main example_main
#include "../../hbctl/libhb/examples/follow.c"
#undef main

#include <arpa/inet.h>
#include <dirent.h>
#include <ifaddrs.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <time.h>

#include "cluster/key.h"
#include "libhb/private.h"
#include "plan/reviewer.h"
#include "played_kernel.h"
#include "fuzz.h"
#include "cli/exec.h"
#include "cli/health/symptom.h"
#include "base/array.h"
#include "cli/workers/views.h"
#include "state/net.h"

/* 2026-01-01 */
#define BEGIN_S		1767225600

/* The linker's --wrap calls these. */
FILE *__wrap_fopen(const char *path, const char *mode);
FILE *__real_fopen(const char *path, const char *mode);
int __wrap_getifaddrs(struct ifaddrs **all);
int __wrap_gethostname(char *name, size_t len);
int __wrap_isatty(int fd);
int __wrap_connect(int fd, const struct sockaddr *sa, socklen_t len);
int __wrap_getsockname(int fd, struct sockaddr *sa, socklen_t *len);
int __wrap_clock_gettime(clockid_t clock, struct timespec *ts);
int __wrap_poll(struct pollfd *pfd, nfds_t n, int timeout);
struct hb_views __wrap_hb_views_read(void);
int __wrap_hb_exec_open(struct hb_helper *queues, struct hb *hb);
ssize_t __wrap_send(int sk, const void *data, size_t size, int flags);
ssize_t __real_send(int sk, const void *data, size_t size, int flags);
int __wrap_hb_module_rejoin(struct hb_conn *conn);
void __wrap_hb_protect_if_allowed(struct hb_conn *conn);
int __wrap_hb_protect(struct hb_conn *conn, enum hb_role role);
bool __wrap_hb_module_is_loaded(void);
int __wrap_genl_ctrl_resolve(struct nl_sock *sk, const char *name);
int __wrap_genl_ctrl_resolve_grp(struct nl_sock *sk, const char *family,
				 const char *group);
int __wrap_nl_socket_add_memberships(struct nl_sock *sk, int group, ...);
int __wrap_nl_send_auto(struct nl_sock *sk, struct nl_msg *msg);
int __wrap_nl_recvmsgs(struct nl_sock *sk, struct nl_cb *cb);
int __real_nl_recvmsgs(struct nl_sock *sk, struct nl_cb *cb);
int __wrap_nl_recvmsgs_default(struct nl_sock *sk);
int __real_nl_recvmsgs_default(struct nl_sock *sk);
int __wrap_hb_netns_enter(const char *name);
int __wrap_hb_key_read(const struct hb_place *at, const char *path,
		       unsigned char key[HB_KEY_LEN]);
int __wrap_hb_bfd_key_read(const struct hb_place *at, const char *path,
			   struct hb_bfd_key *key);
int __wrap_hb_bfd_key_check(const struct hb_place *at, const char *path);
int __wrap_hb_key_generate(struct hb *hb, int argc, char **argv);
int __wrap_hb_key_check(const struct hb_place *at, const char *path);
int __wrap_scandir(const char *path, struct dirent ***all, void *filter,
		   void *order);
bool __wrap_hb_cluster_is_default(const char *file);
void __wrap_hb_review_sandbox(struct hb_review *r);
void __wrap_hb_review_programs(struct hb_review *r);
void __wrap_hb_review_actions(struct hb_review *r, bool on_this_machine);
void __real_hb_review_actions(struct hb_review *r, bool on_this_machine);
int __wrap_hb_doctor(struct hb *hb, int argc, char **argv);
int __wrap_hb_rtnl_ask(struct nl_msg *request, hb_rtnl_take *take, void *arg);
void __wrap_hb_record_write(struct hb_conn *conn,
			    const struct hb_cluster *cluster,
			    const struct hb_plan *plan,
			    const struct hb_needs *needs, __u64 begin_ns);
void __wrap_hb_machine_examine(struct hb_health *health,
			       struct hb_machine *machine);
unsigned int __wrap_if_nametoindex(const char *name);
char *__wrap_if_indextoname(unsigned int ifindex, char *name);

struct ctl_capture ctl_out, ctl_err;
unsigned long long ctl_passed_ms;
const char *ctl_keys;
static bool running, unloaded;

static void capture_begin(struct ctl_capture *c, FILE **stream)
{
	if (!c->fp)
		c->fp = open_memstream(&c->text, &c->size);
	FUZZ_CHECK(c->fp);
	*stream = c->fp;
	rewind(c->fp);
	clearerr(c->fp);
}

/* The text ends here, not where an earlier text ended. */
static void capture_end(struct ctl_capture *c)
{
	putc(0, c->fp);
	FUZZ_CHECK(!fflush(c->fp));
}

/* "hbctl apply" must not reach the daemons of this machine. */
__attribute__((constructor)) static void daemons_hide(void)
{
	setenv("HB_DAEMONS", "/nonexistent", 0);
}

int ctl_run(int argc, char **argv)
{
	int policy = sched_getscheduler(0), code;

	capture_begin(&ctl_out, &stdout);
	capture_begin(&ctl_err, &stderr);
	ctl_passed_ms = 0;
	unloaded = false;
	program_invocation_short_name = "hbctl";
	optind = 0;
	hb_fail_as(NULL);
	running = true;
	if (argc == 2 && !strcmp(argv[1], "example"))
		code = example_main();
	else
		code = hbctl_main(argc, argv);
	running = false;
	FUZZ_CHECK(sched_getscheduler(0) == policy);
	capture_end(&ctl_out);
	capture_end(&ctl_err);
	return code;
}

/* hbctl opens the cluster file, and the version of the module, which a container
 * can hide. libFuzzer writes files when hbctl crashes.
 */
FILE *__wrap_fopen(const char *path, const char *mode)
{
	if (!running || *mode == 'w')
		return __real_fopen(path, mode);
	return strncmp(path, "/sys/", 5) ? ctl_file(path) : NULL;
}

/* A device without an address, 10.9.0.1, and fd09::1 */
int __wrap_getifaddrs(struct ifaddrs **all)
{
	static struct sockaddr_in6 v6 = { .sin6_family = AF_INET6 };
	static struct sockaddr_in v4 = { .sin_family = AF_INET };
	static struct ifaddrs more[] = {
		{ .ifa_addr = (void *)&v4, .ifa_next = &more[1] },
		{ .ifa_addr = (void *)&v6 },
	};

	inet_pton(AF_INET, "10.9.0.1", &v4.sin_addr);
	inet_pton(AF_INET6, "fd09::1", &v6.sin6_addr);
	*all = fuzz_copy(&(struct ifaddrs) { .ifa_next = more }, sizeof(**all));
	return 0;
}

int __wrap_gethostname(char *name, size_t len)
{
	(void)len;
	strcpy(name, "a.example");
	return 0;
}

int __wrap_isatty(int fd)
{
	(void)fd;
	return !!ctl_keys;
}

int __wrap_clock_gettime(clockid_t clock, struct timespec *ts)
{
	(void)clock;
	*ts = (struct timespec) {
		.tv_sec = BEGIN_S + ctl_passed_ms / 1000,
		.tv_nsec = ctl_passed_ms % 1000 * 1000000,
	};
	return 0;
}

/* The reader of 'hbctl watch' takes one list, and ends. */
static bool is_reading;

static int reader_poll(struct pollfd *pfd)
{
	is_reading = !is_reading;
	pfd[0].revents = POLLIN;
	pfd[1].revents = is_reading ? POLLOUT : POLLHUP;
	return 2;
}

/* Time passes only here. Who waits forever sees the end of the module. */
int __wrap_poll(struct pollfd *pfd, nfds_t n, int timeout)
{
	if (n == 2 && (is_reading || pfd[1].events == POLLOUT))
		return reader_poll(pfd);
	if (ctl_has_event())
		return 1;
	unloaded = timeout < 0 || timeout == 1000000;
	ctl_passed_ms += unloaded ? 0 : timeout;
	return unloaded;
}

void __wrap_hb_protect_if_allowed(struct hb_conn *conn)
{
	(void)conn;
}

/* With a real-time priority, a test that hangs would starve this machine. */
int __wrap_hb_protect(struct hb_conn *conn, enum hb_role role)
{
	(void)conn;
	(void)role;
	return 0;
}

/* 'hbctl workers' would wait for the next module. */
bool __wrap_hb_module_is_loaded(void)
{
	if (unloaded)
		raise(SIGTERM);
	return !unloaded;
}

/* 'hbctl monitor' and 'hbctl wait' would go on for ever with the next module. */
int __wrap_hb_module_rejoin(struct hb_conn *conn)
{
	return is_reading ? 0 : hb_fault(conn, EIO, "no next module is played");
}

/* In the place of this machine's /run/hb, one 'hbctl workers' runs. */
struct hb_views __wrap_hb_views_read(void)
{
	struct hb_view view = {
		hb_view_path("/var/lib/workers"), "/var/lib/workers", "job",
	};
	struct hb_views all = { };

	*hb_append(view.v, view.n) =
		(struct hb_view_worker){ "w1", "", 0, 1, 2 };
	*hb_append(view.v, view.n) = (struct hb_view_worker){ "w2", "init", 1 };
	*hb_append(all.v, all.n) = view;
	return all;
}

/* The helper of --exec is a socket that no process has. */
#define EXEC_SOCKET	1000000

static const char *exec_command;

int __wrap_hb_exec_open(struct hb_helper *queues, struct hb *hb)
{
	exec_command = hb->opts.exec;
	queues->sk = exec_command ? EXEC_SOCKET : -1;
	return 0;
}

ssize_t __wrap_send(int sk, const void *data, size_t size, int flags)
{
	const struct hb_call *call = data;

	if (sk != EXEC_SOCKET)
		return __real_send(sk, data, size, flags);
	hb_call_export(call);
	printf("starts %s for %s %s: %s -> %s%s (%s)", exec_command,
	       getenv("HB_PEER"), getenv("HB_SERVICE"), getenv("HB_FROM"),
	       getenv("HB_STATE"), getenv("HB_SERVICE_STATE"),
	       getenv("HB_REASON"));
	printf(" %s %s [%s,%s,%s]\n", getenv("HB_EVENT"), getenv("HB_SEQ"),
	       getenv("HB_GROUP"), getenv("HB_LEASE"), getenv("HB_QUORUM"));
	return size;
}

int __wrap_genl_ctrl_resolve(struct nl_sock *sk, const char *name)
{
	(void)sk;
	(void)name;
	return CTL_FAMILY;
}

int __wrap_genl_ctrl_resolve_grp(struct nl_sock *sk, const char *family,
				 const char *group)
{
	(void)sk;
	(void)family;
	(void)group;
	return 1;
}

int __wrap_nl_socket_add_memberships(struct nl_sock *sk, int group, ...)
{
	(void)sk;
	(void)group;
	return 0;
}

int __wrap_nl_send_auto(struct nl_sock *sk, struct nl_msg *msg)
{
	nl_complete_msg(sk, msg);
	ctl_ask(nlmsg_hdr(msg));
	return 0;
}

static int deliver(struct nl_msg *msg, struct sockaddr_nl *from,
		   unsigned char **buf)
{
	int len = nlmsg_hdr(msg)->nlmsg_len;

	*from = (struct sockaddr_nl) { .nl_family = AF_NETLINK };
	*buf = fuzz_copy(nlmsg_hdr(msg), len);
	nlmsg_free(msg);
	return len;
}

/* libnl calls these functions instead of recvmsg(). */
static int receive(struct nl_sock *sk, struct sockaddr_nl *from,
		   unsigned char **buf, struct ucred **creds)
{
	(void)sk;
	(void)creds;
	return deliver(ctl_answer(), from, buf);
}

static int receive_event(struct nl_sock *sk, struct sockaddr_nl *from,
			 unsigned char **buf, struct ucred **creds)
{
	struct nl_msg *msg;

	(void)sk;
	(void)creds;
	if (ctl_has_event()) {
		msg = ctl_event();
		return msg ? deliver(msg, from, buf) : -NLE_NOMEM;
	}
	if (!unloaded)
		return -NLE_AGAIN;
	msg = nlmsg_alloc();
	FUZZ_CHECK(msg && genlmsg_put(msg, 0, 0, GENL_ID_CTRL, 0, 0,
				      CTRL_CMD_DELFAMILY, 1));
	nla_put_u16(msg, CTRL_ATTR_FAMILY_ID, CTL_FAMILY);
	return deliver(msg, from, buf);
}

int __wrap_nl_recvmsgs(struct nl_sock *sk, struct nl_cb *cb)
{
	nl_cb_overwrite_recv(cb, receive);
	return __real_nl_recvmsgs(sk, cb);
}

int __wrap_nl_recvmsgs_default(struct nl_sock *sk)
{
	struct nl_cb *cb = nl_socket_get_cb(sk);

	nl_cb_overwrite_recv(cb, receive_event);
	nl_cb_put(cb);
	return __real_nl_recvmsgs_default(sk);
}

int __wrap_hb_netns_enter(const char *name)
{
	(void)name;
	return 0;
}

int __wrap_hb_key_read(const struct hb_place *at, const char *path,
		       unsigned char key[HB_KEY_LEN])
{
	(void)at;
	(void)path;
	memset(key, 'k', HB_KEY_LEN);
	return 0;
}

/* The name of the file stands for its content. */
int __wrap_hb_bfd_key_read(const struct hb_place *at, const char *path,
			   struct hb_bfd_key *key)
{
	const char *why = hb_parse_secret(path, strlen(path), key->secret,
					  &key->len);

	return why ? hb_value_fail_at(at, "the key", path, why) : 0;
}

int __wrap_hb_bfd_key_check(const struct hb_place *at, const char *path)
{
	return __wrap_hb_key_check(at, path);
}

/* The files of the real machine must not count. tests/files has real ones. */
int __wrap_hb_key_check(const struct hb_place *at, const char *path)
{
	(void)at;
	(void)path;
	return 0;
}

int __wrap_scandir(const char *path, struct dirent ***all, void *filter,
		   void *order)
{
	(void)path;
	(void)all;
	(void)filter;
	(void)order;
	errno = ENOENT;
	return -1;
}

bool __wrap_hb_cluster_is_default(const char *file)
{
	(void)file;
	return false;
}

void __wrap_hb_review_sandbox(struct hb_review *r)
{
	(void)r;
}

void __wrap_hb_review_programs(struct hb_review *r)
{
	(void)r;
}

void __wrap_hb_review_actions(struct hb_review *r, bool on_this_machine)
{
	(void)on_this_machine;
	__real_hb_review_actions(r, false);
}

int __wrap_hb_key_generate(struct hb *hb, int argc, char **argv)
{
	(void)hb;
	(void)argc;
	(void)argv;
	return 0;
}

int __wrap_connect(int fd, const struct sockaddr *sa, socklen_t len)
{
	(void)fd;
	(void)sa;
	(void)len;
	return 0;
}

/* The address of this machine ends in 1. */
int __wrap_getsockname(int fd, struct sockaddr *sa, socklen_t *len)
{
	(void)fd;
	((char *)sa)[sa->sa_family == AF_INET ? 7 : 23] = 1;
	(void)len;
	return 0;
}

/* Its findings depend on this machine. */
int __wrap_hb_doctor(struct hb *hb, int argc, char **argv)
{
	(void)hb;
	(void)argc;
	(void)argv;
	return 0;
}

/* The routes of the real machine must not count. The selftests have real ones. */
int __wrap_hb_rtnl_ask(struct nl_msg *request, hb_rtnl_take *take, void *arg)
{
	(void)take;
	(void)arg;
	return nlmsg_hdr(request)->nlmsg_flags & NLM_F_DUMP ? 0 : -EIO;
}

/* The record of the real machine must stay as it is. */
void __wrap_hb_record_write(struct hb_conn *conn,
			    const struct hb_cluster *cluster,
			    const struct hb_plan *plan,
			    const struct hb_needs *needs, __u64 begin_ns)
{
	(void)conn;
	(void)cluster;
	(void)plan;
	(void)needs;
	(void)begin_ns;
}

/* Nor may its files and daemons count. tests/daemons/health has real ones. */
void __wrap_hb_machine_examine(struct hb_health *health,
			       struct hb_machine *machine)
{
	(void)health;
	(void)machine;
}

unsigned int __wrap_if_nametoindex(const char *name)
{
	return strcmp(name, "eth0") ? 0 : 2;
}

/* Users can give any name to a device in a namespace of their own. */
char *__wrap_if_indextoname(unsigned int ifindex, char *name)
{
	if (ifindex % 2)
		return NULL;
	return strcpy(name, ifindex == 2 ? "eth0" : "e\033[31m\"\\");
}
