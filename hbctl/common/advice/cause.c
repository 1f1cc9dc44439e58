// SPDX-License-Identifier: GPL-2.0
/* Why is nothing heard on a path? What this machine knows for sure comes first,
 * then what packets say, and a guess comes last.
 */
#include <stdio.h>
#include <unistd.h>
#include <sys/socket.h>

#include "advice/advice.h"
#include "base/clock.h"

/* Headers of IPv4 and UDP, and a signed heartbeat. IPv6 has an MTU of 1280 at
 * least.
 */
#define PACKET_LEN	(20 + 8 + 104)

/* What to do about an obstacle that needs no other evidence */
static const struct hb_fixed_advice obstacles[] = {
	[HB_OBSTACLE_NO_ROUTE] = {
		HB_CAUSE_NO_ROUTE,
		"this node has no route to the address",
		"see 'ip route'",
	},
	[HB_OBSTACLE_VRF] = {
		HB_CAUSE_VRF,
		"the device belongs to a VRF",
		"run 'sysctl net.ipv4.udp_l3mdev_accept=1'",
	},
	[HB_OBSTACLE_KEY] = {
		HB_CAUSE_KEY,
		"the node there uses another key",
		"give both nodes the same key",
	},
	[HB_OBSTACLE_UNSIGNED] = {
		HB_CAUSE_UNSIGNED,
		"the node there uses no key, but this peer has one",
		"set the key there, or 'auth none' here",
	},
	[HB_OBSTACLE_SIGNED] = {
		HB_CAUSE_SIGNED,
		"the node there uses a key, but this peer has 'auth none'",
		"set the key here, or 'auth none' there",
	},
	[HB_OBSTACLE_UNKNOWN_NAME] = {
		HB_CAUSE_UNKNOWN_NAME,
		"the node there has another name",
		"run 'hbctl node show' there to see it",
	},
	[HB_OBSTACLE_OTHER_NAME] = {
		HB_CAUSE_OTHER_NAME,
		"the node there calls this node by another name",
		"run 'hbctl peer show' there to see it",
	},
	[HB_OBSTACLE_VERSION] = {
		HB_CAUSE_VERSION,
		"the node there speaks another version of the protocol",
		"install the same version of hb on both nodes",
	},
	[HB_OBSTACLE_GATE] = {
		HB_CAUSE_GATE,
		"source NAT gives the heartbeats a virtual IP that this node does not hold, so hb drops them",
		"exempt the heartbeats from that rule, see 'nft list ruleset'",
	},
};

/* A node that hears nothing sends once a second, or at its interval. */
bool hb_is_fresh(const struct hb_rec *peer, const struct hb_rec *rec,
		 unsigned int age)
{
	return rec->tb[age] &&
	       hb_uint(rec, age) < 3 * (NS_PER_SEC + hb_peer_interval_ns(peer));
}

static bool has_obstacle(const struct hb_rec *path, enum hb_obstacle obstacle)
{
	return path->tb[HB_A_PATH_OBSTACLE] &&
	       hb_uint(path, HB_A_PATH_OBSTACLE) == obstacle;
}

static bool is_peer_up(const struct hb_rec *path)
{
	return hb_uint(path->parent, HB_A_PEER_STATE) == HB_STATE_UP;
}

/* The device that the path should take, whatever the routes say now */
static const struct hb_link *meant_link(const struct hb_net *net,
					const struct hb_way *way)
{
	const struct hb_own *own = hb_net_own(net, &way->local, 0);

	if (hb_path_roams(way->path))
		return hb_net_link(net, way->in);
	if (way->to.ifindex)
		return hb_net_link(net, way->to.ifindex);
	if (!own && (has_obstacle(way->path, HB_OBSTACLE_NO_ROUTE) ||
		     hb_uint(way->path, HB_A_PATH_REASON) == HB_REASON_DEVICE))
		own = hb_net_near(net, &way->to, 0);
	return hb_net_link(net, own ? own->addr.ifindex : 0);
}

static bool is_off(const struct hb_link *link)
{
	return link->index && !(link->flags & IFF_UP);
}

bool hb_path_is_switched_off(const struct hb_rec *path)
{
	struct hb_way way = hb_way_of(path);
	struct hb_net net;
	bool off;

	hb_net_read(&net);
	off = is_off(meant_link(&net, &way));
	hb_net_free(&net);
	return off;
}

static bool by_link(const struct hb_link *link, const struct hb_way *way,
		    struct hb_symptom *advice)
{
	const char *name = HB_TEXT(link->name);

	if (is_off(link)) {
		hb_advise(advice, HB_CAUSE_DEVICE_DOWN,
			  "the device %s is down on this machine", name);
		return hb_advise_how(advice, "run 'ip link set %s up'", name);
	}
	if (hb_uint(way->path, HB_A_PATH_REASON) != HB_REASON_CARRIER)
		return false;
	hb_advise(advice, HB_CAUSE_CARRIER, "this machine has no link there");
	return hb_advise_how(advice, "check its cable");
}

static bool by_device(const struct hb_net *net, const struct hb_way *way,
		      struct hb_symptom *advice)
{
	const struct hb_link *link = meant_link(net, way);
	const struct hb_link *master = hb_net_link(net, link->master);
	const char *name = HB_TEXT(link->name);

	if (*way->to.dev && !way->to.ifindex) {
		hb_advise(advice, HB_CAUSE_NO_DEVICE,
			  "the device %s is missing on this machine",
			  HB_TEXT(way->to.dev));
		return hb_advise_how(advice,
				     "the path waits for it, so create it or correct the name");
	}
	if (by_link(link, way, advice))
		return true;
	if (way->to.ifindex || way->out == link->index ||
	    strcmp(master->kind, "vrf") != 0)
		return false;
	hb_advise(advice, HB_CAUSE_VRF, "the device %s belongs to the VRF %s",
		  name, HB_TEXT(master->name));
	return hb_advise_how(advice,
			     "append %%%s to the addresses of the peers", name);
}

/* kube-ipvs0 or a forgotten floating address takes the packets for the peer. */
static bool by_address_here(const struct hb_net *net, const struct hb_way *way,
			    struct hb_symptom *advice)
{
	const struct hb_own *own = hb_net_own(net, &way->to, way->to.ifindex);

	if (!own || hb_addr_is_loopback(&way->to) ||
	    has_obstacle(way->path, HB_OBSTACLE_PORT_CLOSED))
		return false;
	hb_advise(advice, HB_CAUSE_ADDRESS_HERE,
		  "this machine has the address of the peer too, on %s",
		  HB_DEVICE(net, own->addr.ifindex));
	return hb_advise_how(advice,
			     "remove it here, or give the peer another Address");
}

static unsigned int own_port(struct hb_exam *exam, const struct hb_rec *path)
{
	const struct hb_rec *node = hb_exam_node(exam);

	return hb_path_own_port(path, node ? hb_uint(node, HB_A_NODE_PORT) :
					     HB_DEFAULT_PORT);
}

static bool by_firewall(struct hb_exam *exam, const struct hb_rec *path,
			struct hb_symptom *advice)
{
	bool in = has_obstacle(path, HB_OBSTACLE_FIREWALL_IN);

	if (!in && !has_obstacle(path, HB_OBSTACLE_FIREWALL))
		return false;
	if (hb_conntrack_explains(exam, path, advice))
		return true;
	if (in) {
		hb_advise(advice, HB_CAUSE_FIREWALL_IN,
			  "this machine receives heartbeats of the peer, but drops them");
		return hb_advise_how(advice,
				     "open UDP port %u in its firewall, see 'nft list ruleset', 'firewall-cmd --list-all' or 'ufw status verbose'",
				     own_port(exam, path));
	}
	hb_advise(advice, HB_CAUSE_FIREWALL,
		  "this machine's own firewall refuses the heartbeats");
	return hb_advise_how(advice,
			     "let it send to UDP port %llu, see 'nft list ruleset', 'firewall-cmd --list-all' or 'ufw status verbose'",
			     hb_path_port(path));
}

static bool by_mtu(const struct hb_way *way, struct hb_symptom *advice)
{
	socklen_t len = sizeof(int);
	struct sockaddr_in6 self;
	int fd, mtu = PACKET_LEN;

	fd = way->to.len == 4 ? hb_path_connect(way->path, &self) : -1;
	if (fd < 0)
		return false;
	getsockopt(fd, IPPROTO_IP, IP_MTU, &mtu, &len);
	close(fd);
	if (mtu >= PACKET_LEN)
		return false;
	hb_advise(advice, HB_CAUSE_MTU,
		  "the MTU of %d bytes is too small for heartbeats", mtu);
	return hb_advise_how(advice,
			     "'ip link' and 'ip route' show it, so set it to 1280 or more, then run 'ip route flush cache'");
}

const char *hb_path_from(const struct hb_rec *path, char *buf, size_t size)
{
	struct hb_addr from = hb_addr_of(path, HB_A_PATH_FROM4,
					 HB_A_PATH_FROM6);
	__u64 port = hb_uint(path, HB_A_PATH_FROM_PORT);

	if (from.len && port != hb_uint(path, HB_A_PATH_PORT))
		snprintf(buf, size, "%s port %llu", HB_ADDR(&from), port);
	else
		snprintf(buf, size, "%s", HB_ADDR(&from));
	return buf;
}

/* Behind NAT, the last packets before a silence come from elsewhere too. */
bool hb_cause_moved(const struct hb_way *way, struct hb_symptom *advice)
{
	const struct hb_rec *path = way->path;

	if (hb_path_roams(path) ||
	    !hb_is_fresh(path->parent, path, HB_A_PATH_FROM_NS) ||
	    (hb_path_has_failed(path) ?
	     !has_obstacle(path, HB_OBSTACLE_OTHER_ADDRESS) :
	     hb_uint(path, HB_A_PATH_FROM_NS) + NS_PER_SEC >
	     hb_uint(path, HB_A_PATH_SINCE_NS)))
		return false;
	hb_advise(advice, HB_CAUSE_OTHER_ADDRESS,
		  "the peer sends from %s, but this node sends to %s port %llu",
		  HB_FMT(hb_path_from, path), HB_ADDR(&way->to),
		  hb_uint(path, HB_A_PATH_PORT));
	return hb_advise_how(advice,
			     "correct its Address or Port in the cluster file, or behind NAT its Site, ExternalAddress or ExternalPort");
}

static bool by_obstacle(const struct hb_rec *path, struct hb_symptom *advice)
{
	enum hb_obstacle obstacle = hb_uint(path, HB_A_PATH_OBSTACLE);

	if (has_obstacle(path, HB_OBSTACLE_PORT_CLOSED)) {
		hb_advise(advice, HB_CAUSE_PORT_CLOSED,
			  "nothing listens on UDP port %llu",
			  hb_uint(path, HB_A_PATH_PORT));
		return hb_advise_how(advice, "is hb configured there?");
	}
	return path->tb[HB_A_PATH_OBSTACLE] &&
	       obstacle < ARRAY_SIZE(obstacles) &&
	       hb_advise_fixed(advice, &obstacles[obstacle]);
}

/* NAT gives this node its address if another path works without it. */
static bool works_without(struct hb_exam *exam, const struct hb_addr *local)
{
	struct hb_addr its;
	size_t i;

	if (!exam->all.n) {
		hb_request(exam->conn, HB_CMD_PEER_GET);
		/* Without the list, no other path is known to work. */
		(void)hb_send(exam->conn, &exam->all);
	}
	for (i = 0; i < exam->all.n; i++) {
		hb_for_each_path(path, exam->all.v[i]) {
			its = hb_addr_of(path, HB_A_PATH_LOCAL4,
					 HB_A_PATH_LOCAL6);
			if (hb_uint(path, HB_A_PATH_STATE) == HB_STATE_UP &&
			    hb_addr_same(&its, local))
				return true;
		}
	}
	return false;
}

static bool by_own_address(struct hb_exam *exam, const struct hb_way *way,
			   struct hb_symptom *advice)
{
	const struct hb_own *own = hb_net_own(&exam->net, &way->local, 0);

	/* The module can prefer routing's source to an address that it has. */
	if (!way->local.len || !way->source.len || (own && !own->tentative) ||
	    hb_addr_same(&way->local, &way->source) ||
	    works_without(exam, &way->local))
		return false;
	if (own) {
		hb_advise(advice, HB_CAUSE_OWN_ADDRESS,
			  "this machine cannot use its address %s, and sends from %s",
			  HB_ADDR(&way->local), HB_ADDR(&way->source));
		return hb_advise_how(advice,
				     "'ip address' says dadfailed if another machine has it too");
	}
	hb_advise(advice, HB_CAUSE_OWN_ADDRESS,
		  "this machine does not have its address %s, and sends from %s",
		  HB_ADDR(&way->local), HB_ADDR(&way->source));
	return hb_advise_how(advice,
			     "unless NAT translates this, correct the address here or in the cluster file");
}

static bool by_routes(struct hb_exam *exam, const struct hb_way *way,
		      struct hb_symptom *advice)
{
	bool in_use = is_peer_up(way->path) ||
		      hb_uint(way->path, HB_A_PATH_STATE) == HB_STATE_INIT;

	return (in_use && hb_shared_subnet(&exam->net, way, advice)) ||
	       hb_rp_explains(exam, way, advice);
}

/* A cloud, for example, drops a source that it has not given to the machine. */
static bool by_source(const struct hb_way *way, struct hb_symptom *advice)
{
	struct hb_addr routed;

	if (!way->local.len || !hb_addr_same(&way->local, &way->source) ||
	    hb_uint(way->path, HB_A_PATH_STATE) != HB_STATE_INIT ||
	    has_obstacle(way->path, HB_OBSTACLE_UNREACHABLE))
		return false;
	routed = hb_net_route(&way->to, NULL);
	if (!routed.len || hb_addr_same(&routed, &way->local))
		return false;
	hb_advise(advice, HB_CAUSE_SOURCE,
		  "no answer yet to packets from %s, while routing would send from %s",
		  HB_ADDR(&way->local), HB_ADDR(&routed));
	return hb_advise_how(advice,
			     "if the network accepts only that, set Source=routing for this node");
}

/* If the peer has been up, its last packet can be from that time. */
static bool is_one_way(const struct hb_way *way)
{
	const struct hb_rec *path = way->path;

	return hb_uint(path, HB_A_PATH_ONE_WAY) ||
	       (way->in && hb_uint(path, HB_A_PATH_STATE) == HB_STATE_INIT &&
		!hb_uint(path->parent, HB_A_PEER_UPS));
}

static bool by_one_way(const struct hb_way *way, struct hb_symptom *advice)
{
	if (!is_one_way(way))
		return false;
	hb_advise(advice, HB_CAUSE_ONE_WAY,
		  "packets of the peer have arrived, but it does not hear this node");
	return hb_advise_how(advice,
			     "run 'hbctl doctor' there, or read the log of its hb-witness");
}

/* A firewall that rejects a packet says that the port is closed. */
static bool by_rejection(const struct hb_way *way, struct hb_symptom *advice)
{
	if (!has_obstacle(way->path, HB_OBSTACLE_PORT_CLOSED) ||
	    !is_one_way(way))
		return false;
	hb_advise(advice, HB_CAUSE_ONE_WAY,
		  "packets of the peer have arrived, but those of this node are rejected");
	return hb_advise_how(advice,
			     "unless hb has stopped there since, open UDP port %llu in its firewall, or on the way",
			     hb_uint(way->path, HB_A_PATH_PORT));
}

static void by_guess(const struct hb_way *way, struct hb_symptom *advice)
{
	const struct hb_rec *path = way->path;
	bool unreachable = has_obstacle(path, HB_OBSTACLE_UNREACHABLE);

	advice->guess = true;
	if (unreachable && is_peer_up(path)) {
		hb_advise(advice, HB_CAUSE_UNREACHABLE,
			  "the address is unreachable");
		hb_advise_how(advice,
			      "the peer is up, so check this network and the address, and run 'hbctl' there");
	} else if (unreachable) {
		hb_advise(advice, HB_CAUSE_UNREACHABLE,
			  "the address is unreachable");
		hb_advise_how(advice,
			      "is the machine on, and is the address right?");
	} else if (hb_uint(path, HB_A_PATH_STATE) == HB_STATE_INIT &&
		   hb_peer_is_bfd(path->parent)) {
		hb_bfd_by_silence(way, advice);
	} else if (hb_uint(path, HB_A_PATH_STATE) == HB_STATE_INIT) {
		hb_advise(advice, HB_CAUSE_SILENCE, "no answer yet");
		hb_advise_how(advice,
			      "does a firewall block UDP port %llu, or does the peer still have a cluster file without this node?",
			      hb_uint(path, HB_A_PATH_PORT));
	} else if (is_peer_up(path)) {
		hb_advise(advice, HB_CAUSE_SILENCE,
			  "this path has failed, but the peer is up");
	}
}

static bool of_node(struct hb_exam *exam, const struct hb_way *way,
		    struct hb_symptom *advice)
{
	return by_mtu(way, advice) || hb_cause_moved(way, advice) ||
	       by_rejection(way, advice) || by_obstacle(way->path, advice) ||
	       by_routes(exam, way, advice) ||
	       by_own_address(exam, way, advice) || by_source(way, advice) ||
	       by_one_way(way, advice);
}

/* The other obstacles come from packets, and can be old or of another session.
 */
static bool is_obstacle_here(const struct hb_rec *path)
{
	return has_obstacle(path, HB_OBSTACLE_NO_ROUTE) ||
	       has_obstacle(path, HB_OBSTACLE_VRF);
}

/* What comes back from its last address may concern another machine by now. */
static void of_roaming(struct hb_exam *exam, const struct hb_way *way,
		       struct hb_symptom *advice)
{
	const struct hb_link *link = hb_roam_link(exam, way);

	if (by_link(link, way, advice) || hb_roam_by_carrier(link, advice) ||
	    by_firewall(exam, way->path, advice) ||
	    (has_obstacle(way->path, HB_OBSTACLE_NO_ROUTE) &&
	     hb_roam_by_route(way, advice)) ||
	    ((is_obstacle_here(way->path) ||
	      has_obstacle(way->path, HB_OBSTACLE_GATE) ||
	      has_obstacle(way->path, HB_OBSTACLE_KEY)) &&
	     by_obstacle(way->path, advice)) ||
	    hb_roam_by_neighbours(exam, way, advice) || by_one_way(way, advice))
		return;
	advice->guess = true;
	hb_advise(advice, HB_CAUSE_SILENCE,
		  "it has no fixed address, so this node waits for its packets");
	hb_advise_how(advice,
		      "run 'hbctl' there, and let it reach UDP port %u here",
		      own_port(exam, way->path));
}

static bool of_router(struct hb_exam *exam, const struct hb_way *way,
		      struct hb_symptom *advice)
{
	if ((!hb_bfd_is_heard(way->path) || is_obstacle_here(way->path)) &&
	    (hb_bfd_by_obstacle(&exam->net, way, advice) ||
	     by_obstacle(way->path, advice)))
		return true;
	return by_own_address(exam, way, advice) ||
	       hb_bfd_by_session(way, advice) || by_routes(exam, way, advice);
}

void hb_cause_find(struct hb_exam *exam, const struct hb_way *way,
		   struct hb_symptom *advice)
{
	advice->level = HB_NOTE;
	if (hb_path_roams(way->path)) {
		of_roaming(exam, way, advice);
		return;
	}
	if (by_device(&exam->net, way, advice) ||
	    by_address_here(&exam->net, way, advice) ||
	    by_firewall(exam, way->path, advice) ||
	    (!is_obstacle_here(way->path) &&
	     hb_neighbours_explain(exam, way, advice)))
		return;
	if (hb_peer_is_bfd(way->path->parent) ? !of_router(exam, way, advice) :
						!of_node(exam, way, advice))
		by_guess(way, advice);
}
