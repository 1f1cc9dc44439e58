/* SPDX-License-Identifier: ((GPL-2.0 WITH Linux-syscall-note) OR BSD-3-Clause) */
/* Do not edit directly, auto-generated from: */
/*	Documentation/netlink/specs/hb.yaml */
/* YNL-GEN uapi header */
/* To regenerate run: make regen */

#ifndef _UAPI_LINUX_HB_H
#define _UAPI_LINUX_HB_H

#define HB_FAMILY_NAME		"hb"
#define HB_FAMILY_VERSION	1

#define HB_NAME_MAX			63
#define HB_KEY_LEN			32
#define HB_KEY_SLOTS			2
#define HB_INTERVAL_MIN_US		100
#define HB_INTERVAL_MAX_US		60000000
#define HB_DEFAULT_PORT			7694
#define HB_DEFAULT_INTERVAL_US		100000
#define HB_DEFAULT_MULTIPLIER		10
#define HB_DEFAULT_RETURN_WITHIN_US	600000000
#define HB_PATHS_MAX			8
#define HB_PATH_INDEX_MAX		7
#define HB_HOLD_UP_MAX_US		3600000000
#define HB_BURST_MAX			16
#define HB_EVENTS_KEPT			8192
#define HB_SERVICES_MAX			64
#define HB_SERVICE_DETECT_MIN_US	10000
#define HB_SERVICE_DETECT_MAX_US	3600000000
#define HB_UNIT_MAX			255
#define HB_VIEWS_MAX			300
#define HB_MEMBERS_MAX			64
#define HB_GROUP_TIME_MIN_US		1000
#define HB_GROUP_TIME_MAX_US		600000000
#define HB_TOKEN_MAX			64
#define HB_FENCE_TARGET_MAX		127
#define HB_DEFAULT_DEVICE_RETURN_US	3000000
#define HB_IFNAME_MAX			15
#define HB_BFD_PORT			3784
#define HB_BFD_MULTIHOP_PORT		4784
#define HB_BFD_DEFAULT_INTERVAL_US	300000
#define HB_BFD_DEFAULT_MULTIPLIER	3
#define HB_BFD_KEYS_MAX			8
#define HB_BFD_SECRET_MAX		20
#define HB_ADDRESSES_MAX		32
#define HB_ADDRESS_LEASE_MAX_US		5000000

/**
 * enum hb_state - State of a peer or a path, as this node sees it.
 * @HB_STATE_INIT: Not heard yet since it was added or enabled.
 * @HB_STATE_UP: Beats arrive in time.
 * @HB_STATE_DOWN: Declared dead; the reason says why.
 * @HB_STATE_LEFT: Said goodbye.
 * @HB_STATE_ADMIN_DOWN: Disabled on this node. In an event, also a peer that
 *   was deleted.
 */
enum hb_state {
	HB_STATE_INIT,
	HB_STATE_UP,
	HB_STATE_DOWN,
	HB_STATE_LEFT,
	HB_STATE_ADMIN_DOWN,
};

/**
 * enum hb_reason - Why the last change of state happened.
 * @HB_REASON_TIMEOUT: No valid beat for a whole detection time.
 * @HB_REASON_GOODBYE: We were deleted there, as a peer.
 * @HB_REASON_RESTART: A new incarnation of the peer replaced the one we heard.
 * @HB_REASON_PATH_DELETED: The peer's operator deleted the path.
 * @HB_REASON_CARRIER: The device of this node that leads to the peer has no
 *   carrier.
 * @HB_REASON_REMOTE_DEFECT: The peer did not hear this node, so only one
 *   direction failed.
 * @HB_REASON_ADMIN: Disabled or enabled by an operator, here or there.
 * @HB_REASON_LEAVE: The peer's operator took its node out of the cluster.
 * @HB_REASON_UNLOAD: The peer's module was unloaded.
 * @HB_REASON_NAMESPACE: The peer's network namespace went away.
 * @HB_REASON_DEVICE: The device that leads to us went away at the peer.
 * @HB_REASON_SHUTDOWN: The peer's machine was halted or powered off.
 * @HB_REASON_SUSPEND: The peer's machine was put to sleep.
 * @HB_REASON_MAINTENANCE: Fell silent during an announced maintenance.
 * @HB_REASON_OVERDUE: Did not return in time from a reboot or a maintenance,
 *   or after its device went down.
 * @HB_REASON_REMOTE_DOWN: The BFD peer said that the session is down.
 * @HB_REASON_WITHDRAWN: This node keeps the BFD session down, because its
 *   service does not work or because of the attribute withdraw. The peer is
 *   admin-down meanwhile.
 * @HB_REASON_ADDED: The peer or the path was added on this node. Only events
 *   have this reason.
 * @HB_REASON_REMOVED: The peer or the path was deleted on this node. Only
 *   events have this reason.
 * @HB_REASON_ABSENT: Has stayed in init or left for return-within-us, on a
 *   node with report-absent. The machine may be alive, so groups go by the
 *   earlier state.
 * @HB_REASON_MOVED: The path has got another address, at either end, and keeps
 *   its state. Only events have this reason. Needs the feature address-events.
 */
enum hb_reason {
	HB_REASON_NONE,
	HB_REASON_TIMEOUT,
	HB_REASON_GOODBYE,
	HB_REASON_REBOOT,
	HB_REASON_PANIC,
	HB_REASON_RESTART,
	HB_REASON_PATH_DELETED,
	HB_REASON_CARRIER,
	HB_REASON_REMOTE_DEFECT,
	HB_REASON_ADMIN,
	HB_REASON_LEAVE,
	HB_REASON_UNLOAD,
	HB_REASON_NAMESPACE,
	HB_REASON_DEVICE,
	HB_REASON_SHUTDOWN,
	HB_REASON_SUSPEND,
	HB_REASON_MAINTENANCE,
	HB_REASON_OVERDUE,
	HB_REASON_REMOTE_DOWN,
	HB_REASON_WITHDRAWN,
	HB_REASON_ADDED,
	HB_REASON_REMOVED,
	HB_REASON_ABSENT,
	HB_REASON_MOVED,
};

/**
 * enum hb_obstacle - What keeps a path from working. Anybody can forge the
 *   packets that tell this, so it is a hint for the operator and changes
 *   nothing else.
 * @HB_OBSTACLE_NO_ROUTE: This node has no route to the address. If the path
 *   has an ifname but no ifindex, the reason is that its device is missing.
 *   With any-address, it can be the address in from4 or from6.
 * @HB_OBSTACLE_UNREACHABLE: A router or the host reports that the address is
 *   unreachable.
 * @HB_OBSTACLE_PORT_CLOSED: The host reports that nothing listens on the port.
 * @HB_OBSTACLE_VRF: The device belongs to a VRF, and hb could not open a
 *   socket there. It needs none if net.ipv4.udp_l3mdev_accept is 1.
 * @HB_OBSTACLE_KEY: Packets from the address are signed with another key.
 * @HB_OBSTACLE_UNSIGNED: Packets from the address are not signed, but this
 *   peer has a key.
 * @HB_OBSTACLE_SIGNED: Packets from the address are signed, but this peer has
 *   auth none.
 * @HB_OBSTACLE_UNKNOWN_NAME: The node at the address has a name that is not a
 *   peer here.
 * @HB_OBSTACLE_OTHER_NAME: The node at the address calls this node by another
 *   name.
 * @HB_OBSTACLE_VERSION: The node at the address speaks another version of the
 *   protocol.
 * @HB_OBSTACLE_FIREWALL: The firewall of this node refuses the packets to the
 *   address.
 * @HB_OBSTACLE_OTHER_ADDRESS: The peer sends from another address or port, see
 *   from4.
 * @HB_OBSTACLE_TWIN: Two machines use the name of the peer.
 * @HB_OBSTACLE_FIREWALL_IN: The firewall of this node drops the packets of the
 *   peer. Only a kernel with tracepoints tells this.
 * @HB_OBSTACLE_TTL: BFD packets from the address arrive with a lower TTL than
 *   min-ttl.
 * @HB_OBSTACLE_AUTH_TYPE: BFD packets from the address have another type of
 *   authentication.
 * @HB_OBSTACLE_KEY_ID: BFD packets from the address name a key that this peer
 *   lacks.
 * @HB_OBSTACLE_HOPS: The node at the address sends BFD to the port for
 *   multihop, and this peer is single hop, or the other way round.
 * @HB_OBSTACLE_GATE: NAT gives the packets a virtual IP as their source, and
 *   this node does not hold it.
 */
enum hb_obstacle {
	HB_OBSTACLE_NO_ROUTE,
	HB_OBSTACLE_UNREACHABLE,
	HB_OBSTACLE_PORT_CLOSED,
	HB_OBSTACLE_VRF,
	HB_OBSTACLE_KEY,
	HB_OBSTACLE_UNSIGNED,
	HB_OBSTACLE_SIGNED,
	HB_OBSTACLE_UNKNOWN_NAME,
	HB_OBSTACLE_OTHER_NAME,
	HB_OBSTACLE_VERSION,
	HB_OBSTACLE_FIREWALL,
	HB_OBSTACLE_OTHER_ADDRESS,
	HB_OBSTACLE_TWIN,
	HB_OBSTACLE_FIREWALL_IN,
	HB_OBSTACLE_TTL,
	HB_OBSTACLE_AUTH_TYPE,
	HB_OBSTACLE_KEY_ID,
	HB_OBSTACLE_HOPS,
	HB_OBSTACLE_GATE,
};

/**
 * enum hb_auth - Where the keys that authenticate a peer come from.
 * @HB_AUTH_NONE: No authentication, because the operator said so.
 * @HB_AUTH_NODE_KEY: The keys of this node.
 * @HB_AUTH_PEER_KEY: Keys of the peer's own.
 */
enum hb_auth {
	HB_AUTH_NONE,
	HB_AUTH_NODE_KEY,
	HB_AUTH_PEER_KEY,
};

/**
 * enum hb_event_type
 * @HB_EVENT_TYPE_STATE: A peer changed its state, or was added or deleted.
 * @HB_EVENT_TYPE_MISTAKE: A peer that was declared down was heard again in the
 *   same session, or in the same life, so it had been alive.
 * @HB_EVENT_TYPE_STALL: This node ran too late, or one of its CPUs did not
 *   answer, to judge a peer by; the peer got more time.
 * @HB_EVENT_TYPE_ONE_WAY: The peer is heard but does not hear us: our packets
 *   are lost on the way to it.
 * @HB_EVENT_TYPE_TWO_WAY: The peer hears us again.
 * @HB_EVENT_TYPE_PATH: A path failed or works again, or was added, deleted or
 *   moved, while the peer stays in its state.
 * @HB_EVENT_TYPE_SERVICE: A service of a peer, or of this node, changed its
 *   state.
 * @HB_EVENT_TYPE_CONFIRMED: A quorum of a group does not hear a member.
 * @HB_EVENT_TYPE_DISPUTED: This node does not hear a member, but other members
 *   do.
 * @HB_EVENT_TYPE_TAKEOVER: The lease of a member has ended, and its fence time
 *   has passed.
 * @HB_EVENT_TYPE_QUORUM: This node has gained or lost the quorum of a group.
 * @HB_EVENT_TYPE_ISOLATED: This node does not hear most members of a group.
 * @HB_EVENT_TYPE_DIFFERS: A member has other settings for a group. Its votes
 *   do not count.
 * @HB_EVENT_TYPE_LEASE: This node has got a lease.
 * @HB_EVENT_TYPE_RELEASED: The application has given up the lease of this
 *   node.
 * @HB_EVENT_TYPE_EXPIRED: The lease of this node has ended. The fence starts.
 * @HB_EVENT_TYPE_FENCED: The fence has killed a cgroup, or would have acted in
 *   a dry run.
 * @HB_EVENT_TYPE_FENCE_OVERRUN: The fence was not done within its time, so the
 *   application may have worked on after a takeover.
 * @HB_EVENT_TYPE_RECALL: A member wants to change the group, and asks this
 *   node to give its lease back. With run, a holder that should let go asks
 *   itself.
 * @HB_EVENT_TYPE_HOLDER: A member holds the addresses of a group now.
 * @HB_EVENT_TYPE_NO_HOLDER: This member no longer holds the addresses of a
 *   group, and this node knows no other holder. Or this node has got settings
 *   without the addresses, or without this member.
 * @HB_EVENT_TYPE_CONFLICT: This node holds the addresses of a group, and
 *   another machine has answered for one of them for longer than a lease.
 * @HB_EVENT_TYPE_REMOVED: A group was deleted on this node.
 * @HB_EVENT_TYPE_REPLACED: A group has got other settings or members on this
 *   node. Its quorum and its votes begin again.
 */
enum hb_event_type {
	HB_EVENT_TYPE_STATE,
	HB_EVENT_TYPE_MISTAKE,
	HB_EVENT_TYPE_STALL,
	HB_EVENT_TYPE_ONE_WAY,
	HB_EVENT_TYPE_TWO_WAY,
	HB_EVENT_TYPE_PATH,
	HB_EVENT_TYPE_SERVICE,
	HB_EVENT_TYPE_CONFIRMED,
	HB_EVENT_TYPE_DISPUTED,
	HB_EVENT_TYPE_TAKEOVER,
	HB_EVENT_TYPE_QUORUM,
	HB_EVENT_TYPE_ISOLATED,
	HB_EVENT_TYPE_DIFFERS,
	HB_EVENT_TYPE_LEASE,
	HB_EVENT_TYPE_RELEASED,
	HB_EVENT_TYPE_EXPIRED,
	HB_EVENT_TYPE_FENCED,
	HB_EVENT_TYPE_FENCE_OVERRUN,
	HB_EVENT_TYPE_RECALL,
	HB_EVENT_TYPE_HOLDER,
	HB_EVENT_TYPE_NO_HOLDER,
	HB_EVENT_TYPE_CONFLICT,
	HB_EVENT_TYPE_REMOVED,
	HB_EVENT_TYPE_REPLACED,
};

/**
 * enum hb_detect - How the time after which a peer is declared down is found.
 * @HB_DETECT_FIXED: Multiplier times interval. Unless the node is strict,
 *   recent stalls of either node or a queue on the path can make the wait much
 *   longer.
 * @HB_DETECT_ADAPTIVE: From the arrivals so far, between a floor and a
 *   ceiling; for paths whose delay varies.
 */
enum hb_detect {
	HB_DETECT_FIXED,
	HB_DETECT_ADAPTIVE,
};

/**
 * enum hb_blame - Where the time of a late beat, or of a silence, was spent.
 * @HB_BLAME_UNKNOWN: Nothing tells.
 * @HB_BLAME_PEER: The peer sent late, by its own stamps.
 * @HB_BLAME_NETWORK: Beats were lost or held up between the nodes.
 * @HB_BLAME_LOCAL: This node ran late itself, its firewall refused its
 *   packets, or it had no carrier on any path to the peer.
 */
enum hb_blame {
	HB_BLAME_UNKNOWN,
	HB_BLAME_PEER,
	HB_BLAME_NETWORK,
	HB_BLAME_LOCAL,
};

/**
 * enum hb_service_state
 * @HB_SERVICE_STATE_NONE: There is no such service.
 * @HB_SERVICE_STATE_FROZEN: Its process lives, but does not report in time.
 * @HB_SERVICE_STATE_EXITED: Its process has ended.
 * @HB_SERVICE_STATE_FAILED: Somebody found out that it does not work.
 * @HB_SERVICE_STATE_STOPPED: It was stopped on purpose, or never started.
 * @HB_SERVICE_STATE_MAINTENANCE: An operator works on it.
 * @HB_SERVICE_STATE_UNKNOWN: Its node is not up, or hb cannot follow its unit
 *   or its check.
 */
enum hb_service_state {
	HB_SERVICE_STATE_NONE,
	HB_SERVICE_STATE_UP,
	HB_SERVICE_STATE_FROZEN,
	HB_SERVICE_STATE_EXITED,
	HB_SERVICE_STATE_FAILED,
	HB_SERVICE_STATE_STOPPED,
	HB_SERVICE_STATE_MAINTENANCE,
	HB_SERVICE_STATE_UNKNOWN,
};

/**
 * enum hb_service_reason - Why the last change of state of a service happened.
 * @HB_SERVICE_REASON_NONE: Somebody set the state, with hbctl for example, or
 *   the process did what it should.
 * @HB_SERVICE_REASON_SILENT: The process did not report in time, though it
 *   could run.
 * @HB_SERVICE_REASON_NO_CPU: The process did not report in time, because it
 *   got no CPU.
 * @HB_SERVICE_REASON_ERROR: The process ended with an exit status other than
 *   0.
 * @HB_SERVICE_REASON_KILLED: A signal ended the process.
 * @HB_SERVICE_REASON_NO_FOLLOWER: The service has a unit, but hb-units does
 *   not run. Or it has a deadline, and its first state or a renewal is
 *   missing.
 * @HB_SERVICE_REASON_NO_UNIT: systemd does not know the unit.
 * @HB_SERVICE_REASON_NO_PROCESS: The unit is active, but has no process that
 *   could fail.
 * @HB_SERVICE_REASON_CLOSED: The process closed its file without the word
 *   stop.
 */
enum hb_service_reason {
	HB_SERVICE_REASON_NONE,
	HB_SERVICE_REASON_SILENT,
	HB_SERVICE_REASON_NO_CPU,
	HB_SERVICE_REASON_ERROR,
	HB_SERVICE_REASON_KILLED,
	HB_SERVICE_REASON_NO_FOLLOWER,
	HB_SERVICE_REASON_NO_UNIT,
	HB_SERVICE_REASON_NO_PROCESS,
	HB_SERVICE_REASON_CLOSED,
};

/**
 * enum hb_fence
 * @HB_FENCE_EVENT: Only an event reports the end of a lease. Nobody can take
 *   over.
 * @HB_FENCE_CGROUP: Kill all processes of a cgroup, and let no program start
 *   there.
 * @HB_FENCE_WATCHDOG: Stop feeding a watchdog.
 * @HB_FENCE_REBOOT: Kill all processes, and reset the machine.
 */
enum hb_fence {
	HB_FENCE_EVENT,
	HB_FENCE_CGROUP,
	HB_FENCE_WATCHDOG,
	HB_FENCE_REBOOT,
};

/**
 * enum hb_overrun - What happens if a fence is not done within its time.
 * @HB_OVERRUN_REPORT: An event and a counter report the overrun.
 * @HB_OVERRUN_RESET: The machine resets.
 */
enum hb_overrun {
	HB_OVERRUN_REPORT,
	HB_OVERRUN_RESET,
};

/**
 * enum hb_group_state
 * @HB_GROUP_STATE_NO_QUORUM: This node hears too few members with the same
 *   settings.
 * @HB_GROUP_STATE_QUORUM: This node and the members that it hears are a
 *   quorum.
 * @HB_GROUP_STATE_ISOLATED: More than half of the members are silent.
 */
enum hb_group_state {
	HB_GROUP_STATE_NO_QUORUM,
	HB_GROUP_STATE_QUORUM,
	HB_GROUP_STATE_ISOLATED,
};

/**
 * enum hb_quorum_change
 * @HB_QUORUM_CHANGE_LOST: The quorum is lost.
 * @HB_QUORUM_CHANGE_GAINED: The quorum is gained.
 */
enum hb_quorum_change {
	HB_QUORUM_CHANGE_LOST,
	HB_QUORUM_CHANGE_GAINED,
};

/**
 * enum hb_member_state
 * @HB_MEMBER_STATE_UNKNOWN: This node has not listened to the member long
 *   enough.
 * @HB_MEMBER_STATE_UP: This node hears the member.
 * @HB_MEMBER_STATE_SILENT: This node does not hear the member. No quorum
 *   agrees.
 * @HB_MEMBER_STATE_DISPUTED: This node does not hear the member, but other
 *   members do.
 * @HB_MEMBER_STATE_CONFIRMED: A quorum does not hear the member.
 * @HB_MEMBER_STATE_TAKEOVER: A quorum proves that the member has no lease, and
 *   is fenced.
 */
enum hb_member_state {
	HB_MEMBER_STATE_UNKNOWN,
	HB_MEMBER_STATE_UP,
	HB_MEMBER_STATE_SILENT,
	HB_MEMBER_STATE_DISPUTED,
	HB_MEMBER_STATE_CONFIRMED,
	HB_MEMBER_STATE_TAKEOVER,
};

/**
 * enum hb_difference
 * @HB_DIFFERENCE_NONE: The member has the same settings.
 * @HB_DIFFERENCE_NEVER_HEARD: This node has not heard the member yet.
 * @HB_DIFFERENCE_NO_GROUP: The member does not have the group, or omits this
 *   node from it.
 * @HB_DIFFERENCE_MEMBERS: The member lists other members.
 * @HB_DIFFERENCE_QUORUM: The member has another quorum.
 * @HB_DIFFERENCE_FENCE: The member has another method of fencing.
 * @HB_DIFFERENCE_DRY_RUN: Only one of both nodes makes a dry run.
 * @HB_DIFFERENCE_LEASE_TIME: The member has another lease time.
 * @HB_DIFFERENCE_FENCE_TIME: The member has another fence time.
 */
enum hb_difference {
	HB_DIFFERENCE_NONE,
	HB_DIFFERENCE_NEVER_HEARD,
	HB_DIFFERENCE_NO_GROUP,
	HB_DIFFERENCE_MEMBERS,
	HB_DIFFERENCE_QUORUM,
	HB_DIFFERENCE_FENCE,
	HB_DIFFERENCE_DRY_RUN,
	HB_DIFFERENCE_LEASE_TIME,
	HB_DIFFERENCE_FENCE_TIME,
};

/**
 * enum hb_lease_state
 * @HB_LEASE_STATE_NONE: This node has no lease.
 * @HB_LEASE_STATE_VALID: No member can take over from this node.
 * @HB_LEASE_STATE_FENCING: The lease has ended, and the fence is at work.
 * @HB_LEASE_STATE_EXPIRED: The lease has ended. A new lease needs a higher
 *   number.
 */
enum hb_lease_state {
	HB_LEASE_STATE_NONE,
	HB_LEASE_STATE_VALID,
	HB_LEASE_STATE_FENCING,
	HB_LEASE_STATE_EXPIRED,
};

/**
 * enum hb_protocol - What this node speaks to a peer.
 * @HB_PROTOCOL_NATIVE: hb's own protocol.
 * @HB_PROTOCOL_BFD: Bidirectional Forwarding Detection (RFC 5880).
 */
enum hb_protocol {
	HB_PROTOCOL_NATIVE,
	HB_PROTOCOL_BFD,
};

/*
 * State of a BFD session, by its number in RFC 5880.
 */
enum hb_bfd_state {
	HB_BFD_STATE_ADMIN_DOWN,
	HB_BFD_STATE_DOWN,
	HB_BFD_STATE_INIT,
	HB_BFD_STATE_UP,
};

/**
 * enum hb_bfd_diagnostic - Why a BFD session changed its state, by the number
 *   in RFC 5880.
 * @HB_BFD_DIAGNOSTIC_EXPIRED: The detection time has passed.
 * @HB_BFD_DIAGNOSTIC_NEIGHBOR_DOWN: The other side said that the session is
 *   down.
 * @HB_BFD_DIAGNOSTIC_OTHER: A number from 10 to 31, which no standard has
 *   assigned.
 */
enum hb_bfd_diagnostic {
	HB_BFD_DIAGNOSTIC_NONE,
	HB_BFD_DIAGNOSTIC_EXPIRED,
	HB_BFD_DIAGNOSTIC_ECHO_FAILED,
	HB_BFD_DIAGNOSTIC_NEIGHBOR_DOWN,
	HB_BFD_DIAGNOSTIC_FORWARDING_RESET,
	HB_BFD_DIAGNOSTIC_PATH_DOWN,
	HB_BFD_DIAGNOSTIC_CONCATENATED_DOWN,
	HB_BFD_DIAGNOSTIC_ADMIN_DOWN,
	HB_BFD_DIAGNOSTIC_REVERSE_CONCATENATED_DOWN,
	HB_BFD_DIAGNOSTIC_MIS_CONNECTIVITY,
	HB_BFD_DIAGNOSTIC_OTHER,
};

/**
 * enum hb_bfd_auth - Type of authentication, by its number in RFC 5880.
 * @HB_BFD_AUTH_SIMPLE: The password is sent in the clear.
 */
enum hb_bfd_auth {
	HB_BFD_AUTH_NONE,
	HB_BFD_AUTH_SIMPLE,
	HB_BFD_AUTH_KEYED_MD5,
	HB_BFD_AUTH_METICULOUS_MD5,
	HB_BFD_AUTH_KEYED_SHA1,
	HB_BFD_AUTH_METICULOUS_SHA1,
};

/**
 * enum hb_candidacy
 * @HB_CANDIDACY_CANDIDATE: The member can hold the addresses of its group.
 * @HB_CANDIDACY_NOT_LISTED: It has no rank, so it only votes.
 * @HB_CANDIDACY_STARTING: It waits until older backings have ended, and asks
 *   whether another machine has one of the addresses.
 * @HB_CANDIDACY_NO_DEVICE: It has no device for one of the addresses.
 * @HB_CANDIDACY_NO_LINK: Such a device is down, or has no carrier.
 * @HB_CANDIDACY_CANNOT_INSTALL: Its kernel has refused one of the addresses
 *   lately.
 * @HB_CANDIDACY_SERVICE: The service of the group is not up there.
 * @HB_CANDIDACY_MAINTENANCE: It is in maintenance.
 * @HB_CANDIDACY_STOPPED: It has left the cluster or the group.
 * @HB_CANDIDACY_NOT_LEADER: The addresses follow a leader, and it is not the
 *   leader.
 * @HB_CANDIDACY_IN_USE: A machine that is not a member answers for one of the
 *   addresses, or the other member of a pair does while it is unheard.
 * @HB_CANDIDACY_NO_QUORUM: Too few members hear it.
 * @HB_CANDIDACY_UNHEARD: This node hears nothing from it about the addresses.
 *   It is silent, or its group has no addresses.
 * @HB_CANDIDACY_OTHER_MEMBERS: Its list of members differs from that of this
 *   node by two or more.
 * @HB_CANDIDACY_CUT_OFF: All its paths on the device of an address are down,
 *   and another candidate still reaches a third member there.
 * @HB_CANDIDACY_NO_FOLLOWER: The group has run, and hb-units does not report
 *   there.
 * @HB_CANDIDACY_NO_UNIT: It lacks the unit of run, or has it outside the
 *   fence.
 * @HB_CANDIDACY_UNIT_FAILED: That unit has just failed there.
 */
enum hb_candidacy {
	HB_CANDIDACY_CANDIDATE,
	HB_CANDIDACY_NOT_LISTED,
	HB_CANDIDACY_STARTING,
	HB_CANDIDACY_NO_DEVICE,
	HB_CANDIDACY_NO_LINK,
	HB_CANDIDACY_CANNOT_INSTALL,
	HB_CANDIDACY_SERVICE,
	HB_CANDIDACY_MAINTENANCE,
	HB_CANDIDACY_STOPPED,
	HB_CANDIDACY_NOT_LEADER,
	HB_CANDIDACY_IN_USE,
	HB_CANDIDACY_NO_QUORUM,
	HB_CANDIDACY_UNHEARD,
	HB_CANDIDACY_OTHER_MEMBERS,
	HB_CANDIDACY_CUT_OFF,
	HB_CANDIDACY_NO_FOLLOWER,
	HB_CANDIDACY_NO_UNIT,
	HB_CANDIDACY_UNIT_FAILED,
};

/**
 * enum hb_move_reason - Why a holder has lost the addresses of its group.
 * @HB_MOVE_REASON_UNKNOWN: This node does not know, for example because it was
 *   cut off.
 * @HB_MOVE_REASON_DEATH: It fell silent, while this node still heard a quorum.
 * @HB_MOVE_REASON_LINK: It lost the device of an address, its carrier, or its
 *   network.
 * @HB_MOVE_REASON_SERVICE: The service or the unit of the group was no longer
 *   up there.
 * @HB_MOVE_REASON_COMMAND: Somebody asked for the move.
 * @HB_MOVE_REASON_REBOOT: It yielded, as a node does before a reboot or a
 *   shutdown.
 * @HB_MOVE_REASON_PREEMPT: A member with a better rank had been a candidate
 *   for long enough.
 * @HB_MOVE_REASON_MAINTENANCE: Its maintenance began.
 * @HB_MOVE_REASON_STOP: It left the cluster or the group.
 * @HB_MOVE_REASON_QUORUM: Too few members backed it in time.
 * @HB_MOVE_REASON_LEADER: It was no longer the leader that the addresses
 *   follow.
 * @HB_MOVE_REASON_SETTINGS: It got settings with which it cannot hold.
 * @HB_MOVE_REASON_SPLIT_BRAIN: Both members of a pair held, and it gave way.
 * @HB_MOVE_REASON_HANG: Its processes hung, so that its kernel missed their
 *   pulse.
 */
enum hb_move_reason {
	HB_MOVE_REASON_UNKNOWN,
	HB_MOVE_REASON_DEATH,
	HB_MOVE_REASON_LINK,
	HB_MOVE_REASON_SERVICE,
	HB_MOVE_REASON_COMMAND,
	HB_MOVE_REASON_REBOOT,
	HB_MOVE_REASON_PREEMPT,
	HB_MOVE_REASON_MAINTENANCE,
	HB_MOVE_REASON_STOP,
	HB_MOVE_REASON_QUORUM,
	HB_MOVE_REASON_LEADER,
	HB_MOVE_REASON_SETTINGS,
	HB_MOVE_REASON_SPLIT_BRAIN,
	HB_MOVE_REASON_HANG,
};

/**
 * enum hb_release_reason - Why a holder will let go of the addresses, and what
 *   it waits for.
 * @HB_RELEASE_REASON_NONE: It keeps them.
 * @HB_RELEASE_REASON_COMMAND: Somebody has asked for the move.
 * @HB_RELEASE_REASON_DEMOTED: It is demoted, and another candidate is not.
 * @HB_RELEASE_REASON_PREEMPT: A candidate has a better rank, and preempt-us
 *   has to pass.
 * @HB_RELEASE_REASON_FAILED_MOVE: A candidate has a better rank, but could not
 *   keep the addresses when it last had them.
 * @HB_RELEASE_REASON_CUT_OFF: It is cut off, and waits until that is certain.
 * @HB_RELEASE_REASON_OVERLOAD: It looks cut off, but a recent cut looked like
 *   an overload, which would follow the addresses.
 */
enum hb_release_reason {
	HB_RELEASE_REASON_NONE,
	HB_RELEASE_REASON_COMMAND,
	HB_RELEASE_REASON_DEMOTED,
	HB_RELEASE_REASON_PREEMPT,
	HB_RELEASE_REASON_FAILED_MOVE,
	HB_RELEASE_REASON_CUT_OFF,
	HB_RELEASE_REASON_OVERLOAD,
};

/**
 * enum hb_ask_result - What a member has found out with ARP or neighbour
 *   solicitations, while its paths on the device of an address are down.
 * @HB_ASK_RESULT_UNASKED: Its paths work, it knows nobody to ask, or it has
 *   only just asked.
 * @HB_ASK_RESULT_ANSWER: Its gateway or another neighbour answers.
 * @HB_ASK_RESULT_SILENT: Neither its gateway nor a recent client answers, so
 *   it is demoted.
 */
enum hb_ask_result {
	HB_ASK_RESULT_UNASKED,
	HB_ASK_RESULT_ANSWER,
	HB_ASK_RESULT_SILENT,
};

/**
 * enum hb_service_phase - How far the program of a service is with its end.
 *   Unlike the state, this is also told during a maintenance.
 * @HB_SERVICE_PHASE_RUNNING: Nothing is known of an end.
 * @HB_SERVICE_PHASE_STOPPING: Its unit is stopping, and the phase ended will
 *   follow.
 * @HB_SERVICE_PHASE_LEAVING: It has announced its end, as with the word stop,
 *   or has closed its descriptor. It may still work, and nobody will tell when
 *   it has ended.
 * @HB_SERVICE_PHASE_ENDED: Its process or its unit has ended.
 */
enum hb_service_phase {
	HB_SERVICE_PHASE_RUNNING,
	HB_SERVICE_PHASE_STOPPING,
	HB_SERVICE_PHASE_LEAVING,
	HB_SERVICE_PHASE_ENDED,
};

/**
 * enum hb_feature - What a module can do. The programs of hb demand all
 *   features up to services-of-node. If an operation, an attribute or a value
 *   of a request needs a later feature, its description names that feature.
 * @HB_FEATURE_BASE: Nodes, peers, paths, events, services, groups and leases.
 * @HB_FEATURE_NETWORKS: A path follows its device by name and has a local
 *   address, and a peer has a time of its own to return after its device went
 *   down.
 * @HB_FEATURE_FENCES: A change that would end a lease must be forced, a lease
 *   can be recalled, a member has the token of its machine, and an overrun can
 *   reset the machine.
 * @HB_FEATURE_PEER_KEYS: A request can ask which slots of a peer hold a key.
 * @HB_FEATURE_BFD: A peer can speak BFD, and can have an owner.
 * @HB_FEATURE_EXTRA_SINCE: A path says for how long it has had extra time.
 * @HB_FEATURE_ADDRESSES: A group can have virtual IPs.
 * @HB_FEATURE_REMOVAL: A node can be deleted, which closes its port.
 * @HB_FEATURE_FORECAST: Members tell who would back them and which settings
 *   they have, a change can be checked without an effect, and a candidate can
 *   be demoted.
 * @HB_FEATURE_REMOVAL_EVENTS: Events tell of a peer that is added or deleted,
 *   and of a group that is deleted or replaced.
 * @HB_FEATURE_RECLAIM: A group can take a virtual IP that this machine has
 *   already, and a node that has left neither silences nor deletes its
 *   addresses.
 * @HB_FEATURE_LOSSY: A path says whether it loses many heartbeats.
 * @HB_FEATURE_OVERRIDE: A move can be forced on a node that finds an address
 *   in use.
 * @HB_FEATURE_CLAIMS: A node that has claimed the right to stop stays a
 *   candidate.
 * @HB_FEATURE_ABSENT: A node can report the peers that stay in init or left as
 *   down.
 * @HB_FEATURE_ANY_ADDRESS: A path can lead to wherever the heartbeats of its
 *   peer come from.
 * @HB_FEATURE_CHANGE_NUMBERS: A service and its events have the number of its
 *   last change.
 * @HB_FEATURE_STRICT: A node can judge its peers without a grace for stalls
 *   and queues.
 * @HB_FEATURE_DEADLINES: A service can have a deadline, which requests renew.
 * @HB_FEATURE_PROGRAMS: The holder of a group can run a program.
 * @HB_FEATURE_SERVICE_INCARNATIONS: A service has the incarnation and the
 *   phase of its program.
 * @HB_FEATURE_PULSE: A node whose processes stop giving a pulse is demoted.
 * @HB_FEATURE_STOPPED_RENEWALS: A renewal of a deadline can say that the
 *   service is stopped.
 * @HB_FEATURE_SERVICES_OF_NODE: A request can read the services of a single
 *   node.
 * @HB_FEATURE_CHECKED_UNITS: A service can have both a unit and a deadline.
 * @HB_FEATURE_ADDRESS_EVENTS: Events tell of a path that is added, deleted or
 *   moved.
 */
enum hb_feature {
	HB_FEATURE_BASE = 1,
	HB_FEATURE_NETWORKS = 2,
	HB_FEATURE_FENCES = 4,
	HB_FEATURE_PEER_KEYS = 8,
	HB_FEATURE_BFD = 16,
	HB_FEATURE_EXTRA_SINCE = 32,
	HB_FEATURE_ADDRESSES = 64,
	HB_FEATURE_REMOVAL = 128,
	HB_FEATURE_FORECAST = 256,
	HB_FEATURE_REMOVAL_EVENTS = 512,
	HB_FEATURE_RECLAIM = 1024,
	HB_FEATURE_LOSSY = 2048,
	HB_FEATURE_OVERRIDE = 4096,
	HB_FEATURE_CLAIMS = 8192,
	HB_FEATURE_ABSENT = 16384,
	HB_FEATURE_ANY_ADDRESS = 32768,
	HB_FEATURE_CHANGE_NUMBERS = 65536,
	HB_FEATURE_STRICT = 131072,
	HB_FEATURE_DEADLINES = 262144,
	HB_FEATURE_PROGRAMS = 524288,
	HB_FEATURE_SERVICE_INCARNATIONS = 1048576,
	HB_FEATURE_PULSE = 2097152,
	HB_FEATURE_STOPPED_RENEWALS = 4194304,
	HB_FEATURE_SERVICES_OF_NODE = 8388608,
	HB_FEATURE_CHECKED_UNITS = 16777216,
	HB_FEATURE_ADDRESS_EVENTS = 33554432,

	/* private: */
	HB_FEATURE_MASK = 67108863,
};

enum {
	HB_A_KEY_SLOT = 1,
	HB_A_KEY_SECRET,

	__HB_A_KEY_MAX,
	HB_A_KEY_MAX = (__HB_A_KEY_MAX - 1)
};

enum {
	HB_A_BFD_KEY_ID = 1,
	HB_A_BFD_KEY_SECRET,

	__HB_A_BFD_KEY_MAX,
	HB_A_BFD_KEY_MAX = (__HB_A_BFD_KEY_MAX - 1)
};

enum {
	HB_A_NODE_NAME = 1,
	HB_A_NODE_PORT,
	HB_A_NODE_KEY,
	HB_A_NODE_KEY_SEND,
	HB_A_NODE_KEYS_SET,
	HB_A_NODE_ID,
	HB_A_NODE_INCARNATION,
	HB_A_NODE_PEERS,
	HB_A_NODE_MAINTENANCE_US,
	HB_A_NODE_LEAVE,
	HB_A_NODE_QOS,
	HB_A_NODE_KEY_FOUND,
	HB_A_NODE_LEAVE_REASON,
	HB_A_NODE_KEY_PEER,
	HB_A_NODE_BFD_KEY,
	HB_A_NODE_CLAIM_US,
	HB_A_NODE_REPORT_ABSENT,
	HB_A_NODE_STRICT,

	__HB_A_NODE_MAX,
	HB_A_NODE_MAX = (__HB_A_NODE_MAX - 1)
};

enum {
	HB_A_QOS_OBSERVED_NS = 1,
	HB_A_QOS_DETECTIONS,
	HB_A_QOS_DETECTION_MIN_NS,
	HB_A_QOS_DETECTION_AVG_NS,
	HB_A_QOS_DETECTION_MAX_NS,
	HB_A_QOS_MISTAKES,
	HB_A_QOS_RECURRENCE_NS,
	HB_A_QOS_DURATION_AVG_NS,
	HB_A_QOS_DURATION_MAX_NS,
	HB_A_QOS_ACCURACY_PPB,
	HB_A_QOS_AVAILABILITY_PPB,

	__HB_A_QOS_MAX,
	HB_A_QOS_MAX = (__HB_A_QOS_MAX - 1)
};

enum {
	HB_A_LATENESS_PEER_COUNT = 1,
	HB_A_LATENESS_NETWORK_COUNT,
	HB_A_LATENESS_LOCAL_COUNT,
	HB_A_LATENESS_BLAME,
	HB_A_LATENESS_PEER_NS,
	HB_A_LATENESS_NETWORK_NS,
	HB_A_LATENESS_LOCAL_NS,

	__HB_A_LATENESS_MAX,
	HB_A_LATENESS_MAX = (__HB_A_LATENESS_MAX - 1)
};

enum {
	HB_A_PATH_INDEX = 1,
	HB_A_PATH_ADDR4,
	HB_A_PATH_ADDR6,
	HB_A_PATH_PORT,
	HB_A_PATH_IFINDEX,
	HB_A_PATH_STATE,
	HB_A_PATH_REASON,
	HB_A_PATH_SINCE_NS,
	HB_A_PATH_OBSTACLE,
	HB_A_PATH_TX_INTERVAL_US,
	HB_A_PATH_REMOTE_INTERVAL_US,
	HB_A_PATH_REMOTE_MULTIPLIER,
	HB_A_PATH_REMOTE_DEFECT,
	HB_A_PATH_ONE_WAY,
	HB_A_PATH_SESSION,
	HB_A_PATH_REMOTE_SESSION,
	HB_A_PATH_SILENCE_NS,
	HB_A_PATH_RTT_NS,
	HB_A_PATH_REMOTE_STALLED_US,
	HB_A_PATH_RX_BEATS,
	HB_A_PATH_RX_LOST,
	HB_A_PATH_LATENESS,
	HB_A_PATH_IFNAME,
	HB_A_PATH_LOCAL4,
	HB_A_PATH_LOCAL6,
	HB_A_PATH_SOURCE4,
	HB_A_PATH_SOURCE6,
	HB_A_PATH_OUT_IFINDEX,
	HB_A_PATH_IN_IFINDEX,
	HB_A_PATH_FROM4,
	HB_A_PATH_FROM6,
	HB_A_PATH_FROM_PORT,
	HB_A_PATH_FROM_NS,
	HB_A_PATH_TX_REFUSED_NS,
	HB_A_PATH_GASP,
	HB_A_PATH_EXTRA_US,
	HB_A_PATH_BFD_STATE,
	HB_A_PATH_DIAGNOSTIC,
	HB_A_PATH_REMOTE_BFD_STATE,
	HB_A_PATH_REMOTE_DIAGNOSTIC,
	HB_A_PATH_REMOTE_RX_INTERVAL_US,
	HB_A_PATH_REMOTE_ECHO_US,
	HB_A_PATH_REMOTE_DEMAND,
	HB_A_PATH_REMOTE_C_BIT,
	HB_A_PATH_POLLING,
	HB_A_PATH_SOURCE_PORT,
	HB_A_PATH_EXTRA_SINCE_NS,
	HB_A_PATH_LOSSY,
	HB_A_PATH_ANY_ADDRESS,

	__HB_A_PATH_MAX,
	HB_A_PATH_MAX = (__HB_A_PATH_MAX - 1)
};

enum {
	HB_A_PEER_NAME = 1,
	HB_A_PEER_ALL,
	HB_A_PEER_PATH,
	HB_A_PEER_INTERVAL_US,
	HB_A_PEER_MULTIPLIER,
	HB_A_PEER_ENABLED,
	HB_A_PEER_AUTH,
	HB_A_PEER_KEY,
	HB_A_PEER_KEY_SEND,
	HB_A_PEER_KEYS_SET,
	HB_A_PEER_ID,
	HB_A_PEER_STATE,
	HB_A_PEER_REASON,
	HB_A_PEER_SINCE_NS,
	HB_A_PEER_DETECT,
	HB_A_PEER_DETECT_US,
	HB_A_PEER_FLOOR_US,
	HB_A_PEER_CEILING_US,
	HB_A_PEER_HOLD_UP_US,
	HB_A_PEER_HELD_US,
	HB_A_PEER_RETURN_WITHIN_US,
	HB_A_PEER_MAINTENANCE_US,
	HB_A_PEER_REMOTE_MAINTENANCE,
	HB_A_PEER_REMOTE_INCARNATION,
	HB_A_PEER_SILENCE_NS,
	HB_A_PEER_UPS,
	HB_A_PEER_DOWNS,
	HB_A_PEER_MISTAKES,
	HB_A_PEER_QOS,
	HB_A_PEER_DEVICE_RETURN_US,
	HB_A_PEER_TWIN_NS,
	HB_A_PEER_FORCE,
	HB_A_PEER_REMOTE_MAINTENANCE_US,
	HB_A_PEER_PROTOCOL,
	HB_A_PEER_OWNER,
	HB_A_PEER_RX_INTERVAL_US,
	HB_A_PEER_MULTIHOP,
	HB_A_PEER_MIN_TTL,
	HB_A_PEER_PASSIVE,
	HB_A_PEER_C_BIT,
	HB_A_PEER_SERVICE,
	HB_A_PEER_WITHDRAW,
	HB_A_PEER_BFD_AUTH,
	HB_A_PEER_BFD_KEY,
	HB_A_PEER_BFD_KEY_SEND,
	HB_A_PEER_GRACE_US,
	HB_A_PEER_EARLIER_STATE,
	HB_A_PEER_EARLIER_REASON,
	HB_A_PEER_EARLIER_SINCE_NS,

	__HB_A_PEER_MAX,
	HB_A_PEER_MAX = (__HB_A_PEER_MAX - 1)
};

enum {
	HB_A_CHANGE_NODE = 1,
	HB_A_CHANGE_PEER_NEW,
	HB_A_CHANGE_PEER_SET,
	HB_A_CHANGE_PEER_DEL,
	HB_A_CHANGE_SERVICES,
	HB_A_CHANGE_GROUPS,
	HB_A_CHANGE_FORCE,
	HB_A_CHANGE_CHECK_ONLY,

	__HB_A_CHANGE_MAX,
	HB_A_CHANGE_MAX = (__HB_A_CHANGE_MAX - 1)
};

enum {
	HB_A_EVENT_SEQ = 1,
	HB_A_EVENT_TYPE,
	HB_A_EVENT_REALTIME_NS,
	HB_A_EVENT_MONOTONIC_NS,
	HB_A_EVENT_PEER,
	HB_A_EVENT_PEER_ID,
	HB_A_EVENT_PATH,
	HB_A_EVENT_ADDR4,
	HB_A_EVENT_ADDR6,
	HB_A_EVENT_IFINDEX,
	HB_A_EVENT_FROM,
	HB_A_EVENT_TO,
	HB_A_EVENT_REASON,
	HB_A_EVENT_SILENCE_NS,
	HB_A_EVENT_DETECT_NS,
	HB_A_EVENT_LATE_NS,
	HB_A_EVENT_MISSED,
	HB_A_EVENT_LAST_SEQ,
	HB_A_EVENT_DURATION_NS,
	HB_A_EVENT_INCARNATION,
	HB_A_EVENT_BLAME,
	HB_A_EVENT_LATE_PEER_NS,
	HB_A_EVENT_LATE_NETWORK_NS,
	HB_A_EVENT_LATE_LOCAL_NS,
	HB_A_EVENT_CPU,
	HB_A_EVENT_SERVICE,
	HB_A_EVENT_SERVICE_FROM,
	HB_A_EVENT_SERVICE_TO,
	HB_A_EVENT_SERVICE_REASON,
	HB_A_EVENT_AGE_NS,
	HB_A_EVENT_GROUP,
	HB_A_EVENT_VOTES,
	HB_A_EVENT_HEARD_BY,
	HB_A_EVENT_MEMBERS,
	HB_A_EVENT_QUORUM,
	HB_A_EVENT_DIFFERENCE,
	HB_A_EVENT_LEASE,
	HB_A_EVENT_FENCE,
	HB_A_EVENT_DRY_RUN,
	HB_A_EVENT_PROCESSES,
	HB_A_EVENT_IFNAME,
	HB_A_EVENT_REMOTE_DIAGNOSTIC,
	HB_A_EVENT_CANDIDACY,
	HB_A_EVENT_RIVAL,
	HB_A_EVENT_MOVE_REASON,
	HB_A_EVENT_POSTPONED_NS,
	HB_A_EVENT_CHANGE_NUMBER,
	HB_A_EVENT_SERVICE_INCARNATION,
	HB_A_EVENT_SERVICE_PHASE,

	__HB_A_EVENT_MAX,
	HB_A_EVENT_MAX = (__HB_A_EVENT_MAX - 1)
};

enum {
	HB_A_SERVICE_NAME = 1,
	HB_A_SERVICE_NODE,
	HB_A_SERVICE_STATE,
	HB_A_SERVICE_REASON,
	HB_A_SERVICE_SINCE_NS,
	HB_A_SERVICE_USER,
	HB_A_SERVICE_DETECT_US,
	HB_A_SERVICE_PID,
	HB_A_SERVICE_UNIT,
	HB_A_SERVICE_LISTED,
	HB_A_SERVICE_CHANGE_NUMBER,
	HB_A_SERVICE_DEADLINE_US,
	HB_A_SERVICE_RENEW,
	HB_A_SERVICE_INCARNATION,
	HB_A_SERVICE_PHASE,
	HB_A_SERVICE_OF_NODE,

	__HB_A_SERVICE_MAX,
	HB_A_SERVICE_MAX = (__HB_A_SERVICE_MAX - 1)
};

enum {
	HB_A_SERVICES_SERVICE = 1,

	__HB_A_SERVICES_MAX,
	HB_A_SERVICES_MAX = (__HB_A_SERVICES_MAX - 1)
};

enum {
	HB_A_WITNESS_NAME = 1,

	__HB_A_WITNESS_MAX,
	HB_A_WITNESS_MAX = (__HB_A_WITNESS_MAX - 1)
};

enum {
	HB_A_MEMBER_NAME = 1,
	HB_A_MEMBER_GROUP,
	HB_A_MEMBER_STATE,
	HB_A_MEMBER_DIFFERENCE,
	HB_A_MEMBER_VOTES,
	HB_A_MEMBER_HEARD_BY,
	HB_A_MEMBER_MEMBERS,
	HB_A_MEMBER_WITNESS,
	HB_A_MEMBER_LEASE,
	HB_A_MEMBER_ENDED_LEASE,
	HB_A_MEMBER_TOKEN,
	HB_A_MEMBER_RANK,
	HB_A_MEMBER_CANDIDACY,
	HB_A_MEMBER_OTHER_ADDRESSES,
	HB_A_MEMBER_OTHER_HOLDERS,
	HB_A_MEMBER_OTHER_SERVICE,
	HB_A_MEMBER_OTHER_PREEMPT,
	HB_A_MEMBER_ITS_RANK,
	HB_A_MEMBER_ITS_MEMBERS,
	HB_A_MEMBER_ITS_QUORUM,
	HB_A_MEMBER_WAITS,
	HB_A_MEMBER_BACKERS,
	HB_A_MEMBER_BACKER_COUNT,
	HB_A_MEMBER_DEMOTED,
	HB_A_MEMBER_PATHS_DOWN,
	HB_A_MEMBER_UNCONFIRMED,
	HB_A_MEMBER_YIELDS,
	HB_A_MEMBER_OMITS,
	HB_A_MEMBER_YIELDS_SINCE_NS,
	HB_A_MEMBER_IN_USE_BY,
	HB_A_MEMBER_LIVES,
	HB_A_MEMBER_HOLDS,
	HB_A_MEMBER_ROLLED_BACK,
	HB_A_MEMBER_LEADS,
	HB_A_MEMBER_NEIGHBOURS,
	HB_A_MEMBER_HANGS,

	__HB_A_MEMBER_MAX,
	HB_A_MEMBER_MAX = (__HB_A_MEMBER_MAX - 1)
};

enum {
	HB_A_ADDRESS_ADDR4 = 1,
	HB_A_ADDRESS_ADDR6,
	HB_A_ADDRESS_PREFIX_LEN,
	HB_A_ADDRESS_IFNAME,
	HB_A_ADDRESS_IFINDEX,
	HB_A_ADDRESS_RIVAL,
	HB_A_ADDRESS_RECLAIM,

	__HB_A_ADDRESS_MAX,
	HB_A_ADDRESS_MAX = (__HB_A_ADDRESS_MAX - 1)
};

enum {
	HB_A_GROUP_NAME = 1,
	HB_A_GROUP_MEMBER,
	HB_A_GROUP_QUORUM,
	HB_A_GROUP_LEASE_TIME_US,
	HB_A_GROUP_FENCE,
	HB_A_GROUP_FENCE_TIME_US,
	HB_A_GROUP_FENCE_TARGET,
	HB_A_GROUP_DRY_RUN,
	HB_A_GROUP_SUBJECT,
	HB_A_GROUP_LEASE,
	HB_A_GROUP_WATCHDOG_FD,
	HB_A_GROUP_STATE,
	HB_A_GROUP_MEMBERS,
	HB_A_GROUP_PRESENT,
	HB_A_GROUP_LEASE_STATE,
	HB_A_GROUP_LEASE_LEFT_NS,
	HB_A_GROUP_OVERRUN,
	HB_A_GROUP_NEEDED,
	HB_A_GROUP_CHANGING,
	HB_A_GROUP_ADDRESS,
	HB_A_GROUP_SERVICE,
	HB_A_GROUP_PREEMPT_US,
	HB_A_GROUP_ADDRESS_DRY_RUN,
	HB_A_GROUP_ALLOW_SPLIT_BRAIN,
	HB_A_GROUP_FOLLOW_LEADER,
	HB_A_GROUP_LEADERSHIP,
	HB_A_GROUP_HOLDER,
	HB_A_GROUP_HOLDS,
	HB_A_GROUP_HOLDER_CHANGES,
	HB_A_GROUP_SERVICE_OPTIONAL,
	HB_A_GROUP_YIELDS,
	HB_A_GROUP_GATE_DROPS,
	HB_A_GROUP_HOLDER_SINCE_NS,
	HB_A_GROUP_MOVE_MISSED,
	HB_A_GROUP_FORMER_HOLDER,
	HB_A_GROUP_MOVE_REASON,
	HB_A_GROUP_RELEASE_REASON,
	HB_A_GROUP_RELEASE_IN_NS,
	HB_A_GROUP_RELEASE_TO,
	HB_A_GROUP_FORCE,
	HB_A_GROUP_RUN,
	HB_A_GROUP_RECALLED,
	HB_A_GROUP_CANDIDACY,
	HB_A_GROUP_FAILED,
	HB_A_GROUP_STOP_TIME_US,
	HB_A_GROUP_UNSETTLED,

	__HB_A_GROUP_MAX,
	HB_A_GROUP_MAX = (__HB_A_GROUP_MAX - 1)
};

enum {
	HB_A_GROUPS_GROUP = 1,

	__HB_A_GROUPS_MAX,
	HB_A_GROUPS_MAX = (__HB_A_GROUPS_MAX - 1)
};

enum {
	HB_A_EVENTS_SINCE = 1,
	HB_A_EVENTS_OLDEST,
	HB_A_EVENTS_NEXT,
	HB_A_EVENTS_EVENT,

	__HB_A_EVENTS_MAX,
	HB_A_EVENTS_MAX = (__HB_A_EVENTS_MAX - 1)
};

enum {
	HB_A_STATS_TX_BEATS = 1,
	HB_A_STATS_TX_ANSWERS,
	HB_A_STATS_TX_GOODBYES,
	HB_A_STATS_TX_ERRORS,
	HB_A_STATS_RX_BEATS,
	HB_A_STATS_RX_ASKS,
	HB_A_STATS_RX_GOODBYES,
	HB_A_STATS_RX_DROP_SIZE,
	HB_A_STATS_RX_DROP_VERSION,
	HB_A_STATS_RX_DROP_LENGTH,
	HB_A_STATS_RX_DROP_HEADER,
	HB_A_STATS_RX_DROP_TLV,
	HB_A_STATS_RX_DROP_CRITICAL,
	HB_A_STATS_RX_DROP_DESTINATION,
	HB_A_STATS_RX_DROP_PEER,
	HB_A_STATS_RX_DROP_ADDRESS,
	HB_A_STATS_RX_DROP_UNSIGNED,
	HB_A_STATS_RX_DROP_SIGNED,
	HB_A_STATS_RX_DROP_TAG,
	HB_A_STATS_RX_DROP_ADMIN,
	HB_A_STATS_RX_DROP_ECHO,
	HB_A_STATS_RX_DROP_SESSION,
	HB_A_STATS_RX_DROP_REPLAY,
	HB_A_STATS_RX_DROP_ENDED,
	HB_A_STATS_RX_DROP_ANSWER_LIMIT,
	HB_A_STATS_STALLS,
	HB_A_STATS_MISTAKES,
	HB_A_STATS_EVENTS,
	HB_A_STATS_EVENT_MESSAGES,
	HB_A_STATS_EVENT_RETRIES,
	HB_A_STATS_TX_STANDBY,
	HB_A_STATS_GASPS_READY,
	HB_A_STATS_DRAINS,
	HB_A_STATS_DRAIN_SAVES,
	HB_A_STATS_DRAIN_TIMEOUTS,
	HB_A_STATS_ONE_WAYS,
	HB_A_STATS_RX_BAD_SERVICES,
	HB_A_STATS_TX_REFUSED,
	HB_A_STATS_TX_DROPPED,
	HB_A_STATS_FENCE_OVERRUNS,
	HB_A_STATS_RX_DROP_TTL,

	__HB_A_STATS_MAX,
	HB_A_STATS_MAX = (__HB_A_STATS_MAX - 1)
};

enum {
	HB_A_BUCKET_BELOW_NS = 1,
	HB_A_BUCKET_COUNT,

	__HB_A_BUCKET_MAX,
	HB_A_BUCKET_MAX = (__HB_A_BUCKET_MAX - 1)
};

enum {
	HB_A_BURST_LENGTH = 1,
	HB_A_BURST_COUNT,

	__HB_A_BURST_MAX,
	HB_A_BURST_MAX = (__HB_A_BURST_MAX - 1)
};

enum {
	HB_A_PATH_STATS_PEER = 1,
	HB_A_PATH_STATS_INDEX,
	HB_A_PATH_STATS_TX_BEATS,
	HB_A_PATH_STATS_TX_ERRORS,
	HB_A_PATH_STATS_RX_BEATS,
	HB_A_PATH_STATS_RX_LOST,
	HB_A_PATH_STATS_RX_DROPPED,
	HB_A_PATH_STATS_STALLS,
	HB_A_PATH_STATS_LATE_MAX_NS,
	HB_A_PATH_STATS_GAP_MAX_NS,
	HB_A_PATH_STATS_LATE,
	HB_A_PATH_STATS_GAP,
	HB_A_PATH_STATS_TX_STANDBY,
	HB_A_PATH_STATS_BURST,
	HB_A_PATH_STATS_TX_REFUSED,
	HB_A_PATH_STATS_TX_DROPPED,

	__HB_A_PATH_STATS_MAX,
	HB_A_PATH_STATS_MAX = (__HB_A_PATH_STATS_MAX - 1)
};

enum {
	HB_A_MODULE_VERSION = 1,
	HB_A_MODULE_FEATURES,

	__HB_A_MODULE_MAX,
	HB_A_MODULE_MAX = (__HB_A_MODULE_MAX - 1)
};

enum {
	HB_CMD_NODE_GET = 1,
	HB_CMD_NODE_SET,
	HB_CMD_PEER_NEW,
	HB_CMD_PEER_SET,
	HB_CMD_PEER_DEL,
	HB_CMD_PEER_GET,
	HB_CMD_PATH_NEW,
	HB_CMD_PATH_SET,
	HB_CMD_PATH_DEL,
	HB_CMD_PATH_GET,
	HB_CMD_CHANGE,
	HB_CMD_EVENT_GET,
	HB_CMD_EVENT_NTF,
	HB_CMD_STATS_GET,
	HB_CMD_PATH_STATS_GET,
	HB_CMD_SERVICE_NEW,
	HB_CMD_SERVICE_SET,
	HB_CMD_SERVICE_DEL,
	HB_CMD_SERVICE_GET,
	HB_CMD_GROUP_GET,
	HB_CMD_MEMBER_GET,
	HB_CMD_LEASE_NEW,
	HB_CMD_LEASE_DEL,
	HB_CMD_GROUP_NEW,
	HB_CMD_GROUP_SET,
	HB_CMD_GROUP_DEL,
	HB_CMD_MODULE_GET,
	HB_CMD_LEASE_RECALL,
	HB_CMD_ADDRESS_MOVE,
	HB_CMD_LEADERSHIP_SET,
	HB_CMD_NODE_DEL,
	HB_CMD_PROGRAM_SET,
	HB_CMD_PULSE,

	__HB_CMD_MAX,
	HB_CMD_MAX = (__HB_CMD_MAX - 1)
};

#define HB_MCGRP_EVENTS	"events"

#endif /* _UAPI_LINUX_HB_H */
