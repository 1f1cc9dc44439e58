# SPDX-License-Identifier: ((GPL-2.0 WITH Linux-syscall-note) OR BSD-3-Clause)
---
name: hb
protocol: genetlink
uapi-header: linux/hb.h
doc: |
  In-kernel heartbeats. All objects belong to the network namespace of the
  socket. Reading and listening need no privilege, but for the discriminators
  of sessions; every command that changes something needs CAP_NET_ADMIN in the
  initial user namespace. A network namespace of another user namespace cannot
  have a node. Every rejection carries extack text that names the limit. Numbers
  never change: new operations, attributes and values are appended.

definitions:
  -
    type: const
    name: name-max
    value: 63
    doc: Longest node or peer name, in bytes, without the terminating NUL.
  -
    type: const
    name: key-len
    value: 32
    doc: Length of a shared secret, in bytes.
  -
    type: const
    name: key-slots
    value: 2
    doc: Number of key slots; all that are set are accepted, one is sent.
  -
    type: const
    name: interval-min-us
    value: 100
  -
    type: const
    name: interval-max-us
    value: 60000000
  -
    type: const
    name: default-port
    value: 7694
  -
    type: const
    name: default-interval-us
    value: 100000
  -
    type: const
    name: default-multiplier
    value: 10
  -
    type: const
    name: default-return-within-us
    value: 600000000
    doc: Time in which a peer has to return from a reboot, ten minutes.
  -
    type: const
    name: paths-max
    value: 8
    doc: Number of paths that a peer can have.
  -
    type: const
    name: path-index-max
    value: 7
  -
    type: const
    name: hold-up-max-us
    value: 3600000000
    doc: Longest hold-up time, one hour.
  -
    type: const
    name: burst-max
    value: 16
    doc: Longest loss in a row that is counted by itself.
  -
    type: const
    name: events-kept
    value: 8192
    doc: Events that the ring of a network namespace keeps.
  -
    type: const
    name: services-max
    value: 64
    doc: Number of services that a node can have.
  -
    type: const
    name: service-detect-min-us
    value: 10000
    doc: Shortest detection time of a service, 10 ms.
  -
    type: const
    name: service-detect-max-us
    value: 3600000000
    doc: Longest detection time of a service, one hour.
  -
    type: const
    name: unit-max
    value: 255
    doc: Longest name of a systemd unit, in bytes.
  -
    type: const
    name: views-max
    value: 300
    doc: |
      Bytes in a heartbeat for all groups of a node. A group takes 16 bytes, 32
      for leases, and 2 for every 8 members. One with addresses takes 48 more,
      and all of these together 4 more.
  -
    type: const
    name: members-max
    value: 64
    doc: Number of members that a group can have.
  -
    type: const
    name: group-time-min-us
    value: 1000
    doc: Shortest lease time and fence time, in microseconds.
  -
    type: const
    name: group-time-max-us
    value: 600000000
    doc: Longest lease time and fence time, in microseconds.
  -
    type: const
    name: token-max
    value: 64
    doc: Longest token of a machine, in bytes.
  -
    type: const
    name: fence-target-max
    value: 127
    doc: Longest path of a cgroup or a watchdog, in bytes.
  -
    type: const
    name: default-device-return-us
    value: 3000000
    doc: Time in which a peer has to return after its device went down, 3 s.
  -
    type: const
    name: ifname-max
    value: 15
    doc: Longest name of a device, in bytes.
  -
    type: const
    name: bfd-port
    value: 3784
    doc: UDP port of BFD over a single hop (RFC 5881).
  -
    type: const
    name: bfd-multihop-port
    value: 4784
    doc: UDP port of BFD over several hops (RFC 5883).
  -
    type: const
    name: bfd-default-interval-us
    value: 300000
    doc: Interval of a BFD peer unless given, 300 ms.
  -
    type: const
    name: bfd-default-multiplier
    value: 3
    doc: Multiplier of a BFD peer unless given.
  -
    type: const
    name: bfd-keys-max
    value: 8
    doc: Number of keys that a BFD peer can have.
  -
    type: const
    name: bfd-secret-max
    value: 20
    doc: Longest secret of BFD, in bytes. Only SHA1 takes more than 16.
  -
    type: const
    name: addresses-max
    value: 32
    doc: Virtual IPs of one group.
  -
    type: const
    name: address-lease-max-us
    value: 5000000
    doc: The lease for an address is no longer, whatever the lease time is.
  -
    type: enum
    name: state
    doc: State of a peer or a path, as this node sees it.
    entries:
      -
        name: init
        doc: Not heard yet since it was added or enabled.
      -
        name: up
        doc: Beats arrive in time.
      -
        name: down
        doc: Declared dead; the reason says why.
      -
        name: left
        doc: Said goodbye.
      -
        name: admin-down
        doc: Disabled on this node. In an event, also a peer that was deleted.
  -
    type: enum
    name: reason
    doc: Why the last change of state happened.
    entries:
      -
        name: none
      -
        name: timeout
        doc: No valid beat for a whole detection time.
      -
        name: goodbye
        doc: We were deleted there, as a peer.
      -
        name: reboot
      -
        name: panic
      -
        name: restart
        doc: A new incarnation of the peer replaced the one we heard.
      -
        name: path-deleted
        doc: The peer's operator deleted the path.
      -
        name: carrier
        doc: The device of this node that leads to the peer has no carrier.
      -
        name: remote-defect
        doc: The peer did not hear this node, so only one direction failed.
      -
        name: admin
        doc: Disabled or enabled by an operator, here or there.
      -
        name: leave
        doc: The peer's operator took its node out of the cluster.
      -
        name: unload
        doc: The peer's module was unloaded.
      -
        name: namespace
        doc: The peer's network namespace went away.
      -
        name: device
        doc: The device that leads to us went away at the peer.
      -
        name: shutdown
        doc: The peer's machine was halted or powered off.
      -
        name: suspend
        doc: The peer's machine was put to sleep.
      -
        name: maintenance
        doc: Fell silent during an announced maintenance.
      -
        name: overdue
        doc: |
          Did not return in time from a reboot or a maintenance, or after its
          device went down.
      -
        name: remote-down
        doc: The BFD peer said that the session is down.
      -
        name: withdrawn
        doc: |
          This node keeps the BFD session down, because its service does not
          work or because of the attribute withdraw. The peer is admin-down
          meanwhile.
      -
        name: added
        doc: |
          The peer or the path was added on this node. Only events have this
          reason.
      -
        name: removed
        doc: |
          The peer or the path was deleted on this node. Only events have this
          reason.
      -
        name: absent
        doc: |
          Has stayed in init or left for return-within-us, on a node with
          report-absent. The machine may be alive, so groups go by the earlier
          state.
      -
        name: moved
        doc: |
          The path has got another address, at either end, and keeps its state.
          Only events have this reason. Needs the feature address-events.
  -
    type: enum
    name: obstacle
    doc: |
      What keeps a path from working. Anybody can forge the packets that tell
      this, so it is a hint for the operator and changes nothing else.
    entries:
      -
        name: no-route
        doc: |
          This node has no route to the address. If the path has an ifname but
          no ifindex, the reason is that its device is missing. With
          any-address, it can be the address in from4 or from6.
      -
        name: unreachable
        doc: A router or the host reports that the address is unreachable.
      -
        name: port-closed
        doc: The host reports that nothing listens on the port.
      -
        name: vrf
        doc: |
          The device belongs to a VRF, and hb could not open a socket there.
          It needs none if net.ipv4.udp_l3mdev_accept is 1.
      -
        name: key
        doc: Packets from the address are signed with another key.
      -
        name: unsigned
        doc: Packets from the address are not signed, but this peer has a key.
      -
        name: signed
        doc: Packets from the address are signed, but this peer has auth none.
      -
        name: unknown-name
        doc: The node at the address has a name that is not a peer here.
      -
        name: other-name
        doc: The node at the address calls this node by another name.
      -
        name: version
        doc: The node at the address speaks another version of the protocol.
      -
        name: firewall
        doc: |
          The firewall of this node refuses the packets to the address.
      -
        name: other-address
        doc: |
          The peer sends from another address or port, see from4.
      -
        name: twin
        doc: Two machines use the name of the peer.
      -
        name: firewall-in
        doc: |
          The firewall of this node drops the packets of the peer. Only a kernel
          with tracepoints tells this.
      -
        name: ttl
        doc: |
          BFD packets from the address arrive with a lower TTL than min-ttl.
      -
        name: auth-type
        doc: |
          BFD packets from the address have another type of authentication.
      -
        name: key-id
        doc: |
          BFD packets from the address name a key that this peer lacks.
      -
        name: hops
        doc: |
          The node at the address sends BFD to the port for multihop, and this
          peer is single hop, or the other way round.
      -
        name: gate
        doc: |
          NAT gives the packets a virtual IP as their source, and this
          node does not hold it.
  -
    type: enum
    name: auth
    doc: Where the keys that authenticate a peer come from.
    entries:
      -
        name: none
        doc: No authentication, because the operator said so.
      -
        name: node-key
        doc: The keys of this node.
      -
        name: peer-key
        doc: Keys of the peer's own.
  -
    type: enum
    name: event-type
    entries:
      -
        name: state
        doc: A peer changed its state, or was added or deleted.
      -
        name: mistake
        doc: |
          A peer that was declared down was heard again in the same session,
          or in the same life, so it had been alive.
      -
        name: stall
        doc: |
          This node ran too late, or one of its CPUs did not answer, to judge
          a peer by; the peer got more time.
      -
        name: one-way
        doc: |
          The peer is heard but does not hear us: our packets are lost on the
          way to it.
      -
        name: two-way
        doc: The peer hears us again.
      -
        name: path
        doc: |
          A path failed or works again, or was added, deleted or moved, while
          the peer stays in its state.
      -
        name: service
        doc: A service of a peer, or of this node, changed its state.
      -
        name: confirmed
        doc: A quorum of a group does not hear a member.
      -
        name: disputed
        doc: This node does not hear a member, but other members do.
      -
        name: takeover
        doc: The lease of a member has ended, and its fence time has passed.
      -
        name: quorum
        doc: This node has gained or lost the quorum of a group.
      -
        name: isolated
        doc: This node does not hear most members of a group.
      -
        name: differs
        doc: A member has other settings for a group. Its votes do not count.
      -
        name: lease
        doc: This node has got a lease.
      -
        name: released
        doc: The application has given up the lease of this node.
      -
        name: expired
        doc: The lease of this node has ended. The fence starts.
      -
        name: fenced
        doc: The fence has killed a cgroup, or would have acted in a dry run.
      -
        name: fence-overrun
        doc: |
          The fence was not done within its time, so the application may have
          worked on after a takeover.
      -
        name: recall
        doc: |
          A member wants to change the group, and asks this node to give its
          lease back. With run, a holder that should let go asks itself.
      -
        name: holder
        doc: A member holds the addresses of a group now.
      -
        name: no-holder
        doc: |
          This member no longer holds the addresses of a group, and this node
          knows no other holder. Or this node has got settings without the
          addresses, or without this member.
      -
        name: conflict
        doc: |
          This node holds the addresses of a group, and another machine has
          answered for one of them for longer than a lease.
      -
        name: removed
        doc: A group was deleted on this node.
      -
        name: replaced
        doc: |
          A group has got other settings or members on this node. Its quorum
          and its votes begin again.
  -
    type: enum
    name: detect
    doc: How the time after which a peer is declared down is found.
    entries:
      -
        name: fixed
        doc: |
          Multiplier times interval. Unless the node is strict, recent stalls
          of either node or a queue on the path can make the wait much longer.
      -
        name: adaptive
        doc: |
          From the arrivals so far, between a floor and a ceiling; for paths
          whose delay varies.
  -
    type: enum
    name: blame
    doc: Where the time of a late beat, or of a silence, was spent.
    entries:
      -
        name: unknown
        doc: Nothing tells.
      -
        name: peer
        doc: The peer sent late, by its own stamps.
      -
        name: network
        doc: Beats were lost or held up between the nodes.
      -
        name: local
        doc: |
          This node ran late itself, its firewall refused its packets, or it had
          no carrier on any path to the peer.
  -
    type: enum
    name: service-state
    entries:
      -
        name: none
        doc: There is no such service.
      -
        name: up
      -
        name: frozen
        doc: Its process lives, but does not report in time.
      -
        name: exited
        doc: Its process has ended.
      -
        name: failed
        doc: Somebody found out that it does not work.
      -
        name: stopped
        doc: It was stopped on purpose, or never started.
      -
        name: maintenance
        doc: An operator works on it.
      -
        name: unknown
        doc: Its node is not up, or hb cannot follow its unit or its check.
  -
    type: enum
    name: service-reason
    doc: Why the last change of state of a service happened.
    entries:
      -
        name: none
        doc: |
          Somebody set the state, with hbctl for example, or the process did
          what it should.
      -
        name: silent
        doc: The process did not report in time, though it could run.
      -
        name: no-cpu
        doc: The process did not report in time, because it got no CPU.
      -
        name: error
        doc: The process ended with an exit status other than 0.
      -
        name: killed
        doc: A signal ended the process.
      -
        name: no-follower
        doc: |
          The service has a unit, but hb-units does not run. Or it has a
          deadline, and its first state or a renewal is missing.
      -
        name: no-unit
        doc: systemd does not know the unit.
      -
        name: no-process
        doc: The unit is active, but has no process that could fail.
      -
        name: closed
        doc: The process closed its file without the word stop.
  -
    type: enum
    name: fence
    entries:
      -
        name: event
        doc: Only an event reports the end of a lease. Nobody can take over.
      -
        name: cgroup
        doc: Kill all processes of a cgroup, and let no program start there.
      -
        name: watchdog
        doc: Stop feeding a watchdog.
      -
        name: reboot
        doc: Kill all processes, and reset the machine.

  -
    type: enum
    name: overrun
    doc: What happens if a fence is not done within its time.
    entries:
      -
        name: report
        doc: |
          An event and a counter report the overrun.
      -
        name: reset
        doc: The machine resets.
  -
    type: enum
    name: group-state
    entries:
      -
        name: no-quorum
        doc: This node hears too few members with the same settings.
      -
        name: quorum
        doc: This node and the members that it hears are a quorum.
      -
        name: isolated
        doc: More than half of the members are silent.
  -
    type: enum
    name: quorum-change
    entries:
      -
        name: lost
        doc: The quorum is lost.
      -
        name: gained
        doc: The quorum is gained.
  -
    type: enum
    name: member-state
    entries:
      -
        name: unknown
        doc: This node has not listened to the member long enough.
      -
        name: up
        doc: This node hears the member.
      -
        name: silent
        doc: This node does not hear the member. No quorum agrees.
      -
        name: disputed
        doc: This node does not hear the member, but other members do.
      -
        name: confirmed
        doc: A quorum does not hear the member.
      -
        name: takeover
        doc: A quorum proves that the member has no lease, and is fenced.
  -
    type: enum
    name: difference
    entries:
      -
        name: none
        doc: The member has the same settings.
      -
        name: never-heard
        doc: This node has not heard the member yet.
      -
        name: no-group
        doc: The member does not have the group, or omits this node from it.
      -
        name: members
        doc: The member lists other members.
      -
        name: quorum
        doc: The member has another quorum.
      -
        name: fence
        doc: The member has another method of fencing.
      -
        name: dry-run
        doc: Only one of both nodes makes a dry run.
      -
        name: lease-time
        doc: The member has another lease time.
      -
        name: fence-time
        doc: The member has another fence time.
  -
    type: enum
    name: lease-state
    entries:
      -
        name: none
        doc: This node has no lease.
      -
        name: valid
        doc: No member can take over from this node.
      -
        name: fencing
        doc: The lease has ended, and the fence is at work.
      -
        name: expired
        doc: The lease has ended. A new lease needs a higher number.
  -
    type: enum
    name: protocol
    doc: What this node speaks to a peer.
    entries:
      -
        name: native
        doc: hb's own protocol.
      -
        name: bfd
        doc: |
          Bidirectional Forwarding Detection (RFC 5880).
  -
    type: enum
    name: bfd-state
    doc: State of a BFD session, by its number in RFC 5880.
    entries:
      -
        name: admin-down
      -
        name: down
      -
        name: init
      -
        name: up
  -
    type: enum
    name: bfd-diagnostic
    doc: Why a BFD session changed its state, by the number in RFC 5880.
    entries:
      -
        name: none
      -
        name: expired
        doc: The detection time has passed.
      -
        name: echo-failed
      -
        name: neighbor-down
        doc: The other side said that the session is down.
      -
        name: forwarding-reset
      -
        name: path-down
      -
        name: concatenated-down
      -
        name: admin-down
      -
        name: reverse-concatenated-down
      -
        name: mis-connectivity
      -
        name: other
        doc: A number from 10 to 31, which no standard has assigned.
  -
    type: enum
    name: bfd-auth
    doc: Type of authentication, by its number in RFC 5880.
    entries:
      -
        name: none
      -
        name: simple
        doc: The password is sent in the clear.
      -
        name: keyed-md5
      -
        name: meticulous-md5
      -
        name: keyed-sha1
      -
        name: meticulous-sha1
  -
    type: enum
    name: candidacy
    entries:
      -
        name: candidate
        doc: The member can hold the addresses of its group.
      -
        name: not-listed
        doc: It has no rank, so it only votes.
      -
        name: starting
        doc: |
          It waits until older backings have ended, and asks whether another
          machine has one of the addresses.
      -
        name: no-device
        doc: It has no device for one of the addresses.
      -
        name: no-link
        doc: Such a device is down, or has no carrier.
      -
        name: cannot-install
        doc: Its kernel has refused one of the addresses lately.
      -
        name: service
        doc: The service of the group is not up there.
      -
        name: maintenance
        doc: It is in maintenance.
      -
        name: stopped
        doc: It has left the cluster or the group.
      -
        name: not-leader
        doc: The addresses follow a leader, and it is not the leader.
      -
        name: in-use
        doc: |
          A machine that is not a member answers for one of the addresses, or the
          other member of a pair does while it is unheard.
      -
        name: no-quorum
        doc: Too few members hear it.
      -
        name: unheard
        doc: |
          This node hears nothing from it about the addresses. It is silent, or
          its group has no addresses.
      -
        name: other-members
        doc: Its list of members differs from that of this node by two or more.
      -
        name: cut-off
        doc: |
          All its paths on the device of an address are down, and another
          candidate still reaches a third member there.
      -
        name: no-follower
        doc: The group has run, and hb-units does not report there.
      -
        name: no-unit
        doc: It lacks the unit of run, or has it outside the fence.
      -
        name: unit-failed
        doc: That unit has just failed there.
  -
    type: enum
    name: move-reason
    doc: Why a holder has lost the addresses of its group.
    entries:
      -
        name: unknown
        doc: This node does not know, for example because it was cut off.
      -
        name: death
        doc: It fell silent, while this node still heard a quorum.
      -
        name: link
        doc: It lost the device of an address, its carrier, or its network.
      -
        name: service
        doc: The service or the unit of the group was no longer up there.
      -
        name: command
        doc: Somebody asked for the move.
      -
        name: reboot
        doc: It yielded, as a node does before a reboot or a shutdown.
      -
        name: preempt
        doc: A member with a better rank had been a candidate for long enough.
      -
        name: maintenance
        doc: Its maintenance began.
      -
        name: stop
        doc: It left the cluster or the group.
      -
        name: quorum
        doc: Too few members backed it in time.
      -
        name: leader
        doc: It was no longer the leader that the addresses follow.
      -
        name: settings
        doc: It got settings with which it cannot hold.
      -
        name: split-brain
        doc: Both members of a pair held, and it gave way.
      -
        name: hang
        doc: Its processes hung, so that its kernel missed their pulse.
  -
    type: enum
    name: release-reason
    doc: Why a holder will let go of the addresses, and what it waits for.
    entries:
      -
        name: none
        doc: It keeps them.
      -
        name: command
        doc: Somebody has asked for the move.
      -
        name: demoted
        doc: It is demoted, and another candidate is not.
      -
        name: preempt
        doc: A candidate has a better rank, and preempt-us has to pass.
      -
        name: failed-move
        doc: |
          A candidate has a better rank, but could not keep the addresses when
          it last had them.
      -
        name: cut-off
        doc: It is cut off, and waits until that is certain.
      -
        name: overload
        doc: |
          It looks cut off, but a recent cut looked like an overload, which
          would follow the addresses.
  -
    type: enum
    name: ask-result
    doc: |
      What a member has found out with ARP or neighbour solicitations, while its
      paths on the device of an address are down.
    entries:
      -
        name: unasked
        doc: Its paths work, it knows nobody to ask, or it has only just asked.
      -
        name: answer
        doc: Its gateway or another neighbour answers.
      -
        name: silent
        doc: Neither its gateway nor a recent client answers, so it is demoted.
  -
    type: enum
    name: service-phase
    doc: |
      How far the program of a service is with its end. Unlike the state, this
      is also told during a maintenance.
    entries:
      -
        name: running
        doc: Nothing is known of an end.
      -
        name: stopping
        doc: Its unit is stopping, and the phase ended will follow.
      -
        name: leaving
        doc: |
          It has announced its end, as with the word stop, or has closed its
          descriptor. It may still work, and nobody will tell when it has ended.
      -
        name: ended
        doc: Its process or its unit has ended.
  -
    type: flags
    name: feature
    render-max: true
    doc: |
      What a module can do. The programs of hb demand all features up to
      services-of-node. If an operation, an attribute or a value of a request
      needs a later feature, its description names that feature.
    entries:
      -
        name: base
        doc: Nodes, peers, paths, events, services, groups and leases.
      -
        name: networks
        doc: |
          A path follows its device by name and has a local address, and a peer
          has a time of its own to return after its device went down.
      -
        name: fences
        doc: |
          A change that would end a lease must be forced, a lease can be
          recalled, a member has the token of its machine, and an overrun can
          reset the machine.
      -
        name: peer-keys
        doc: |
          A request can ask which slots of a peer hold a key.
      -
        name: bfd
        doc: A peer can speak BFD, and can have an owner.
      -
        name: extra-since
        doc: A path says for how long it has had extra time.
      -
        name: addresses
        doc: A group can have virtual IPs.
      -
        name: removal
        doc: A node can be deleted, which closes its port.
      -
        name: forecast
        doc: |
          Members tell who would back them and which settings they have, a
          change can be checked without an effect, and a candidate can be
          demoted.
      -
        name: removal-events
        doc: |
          Events tell of a peer that is added or deleted, and of a group that is
          deleted or replaced.
      -
        name: reclaim
        doc: |
          A group can take a virtual IP that this machine has already, and
          a node that has left neither silences nor deletes its addresses.
      -
        name: lossy
        doc: A path says whether it loses many heartbeats.
      -
        name: override
        doc: A move can be forced on a node that finds an address in use.
      -
        name: claims
        doc: A node that has claimed the right to stop stays a candidate.
      -
        name: absent
        doc: A node can report the peers that stay in init or left as down.
      -
        name: any-address
        doc: A path can lead to wherever the heartbeats of its peer come from.
      -
        name: change-numbers
        doc: A service and its events have the number of its last change.
      -
        name: strict
        doc: A node can judge its peers without a grace for stalls and queues.
      -
        name: deadlines
        doc: A service can have a deadline, which requests renew.
      -
        name: programs
        doc: The holder of a group can run a program.
      -
        name: service-incarnations
        doc: A service has the incarnation and the phase of its program.
      -
        name: pulse
        doc: A node whose processes stop giving a pulse is demoted.
      -
        name: stopped-renewals
        doc: A renewal of a deadline can say that the service is stopped.
      -
        name: services-of-node
        doc: A request can read the services of a single node.
      -
        name: checked-units
        doc: A service can have both a unit and a deadline.
      -
        name: address-events
        doc: Events tell of a path that is added, deleted or moved.

attribute-sets:
  -
    name: key
    attributes:
      -
        name: slot
        type: u32
        doc: Key slot.
        checks:
          min: 1
          max: key-slots
      -
        name: secret
        type: binary
        doc: |
          Shared secret, never read back. A key without a secret empties its
          slot.
        checks:
          exact-len: key-len
  -
    name: bfd-key
    attributes:
      -
        name: id
        type: u32
        doc: Number of the key, which each packet names; 0 unless given.
        checks:
          max: 255
      -
        name: secret
        type: binary
        doc: Password or key, never read back.
        checks:
          max-len: bfd-secret-max
  -
    name: node
    attributes:
      -
        name: name
        type: string
        doc: |
          Name of this node, unique in the cluster. Its peers know it by a hash
          of this name.
        checks:
          min-len: 1
          max-len: name-max
      -
        name: port
        type: u16
        doc: UDP port that this node listens on and sends from.
        checks:
          min: 1
      -
        name: key
        type: nest
        nested-attributes: key
        multi-attr: true
        doc: Key to set or to empty; never read back.
      -
        name: key-send
        type: u32
        doc: Key slot whose key is sent with.
        checks:
          min: 1
          max: key-slots
      -
        name: keys-set
        type: uint
        doc: Key slots that hold a key, one bit each, slot 1 is bit 0.
      -
        name: id
        type: uint
        doc: Identity on the wire, a hash of the name.
      -
        name: incarnation
        type: uint
        doc: Random number of this life of the node.
      -
        name: peers
        type: uint
        doc: Number of peers.
      -
        name: maintenance-us
        type: uint
        doc: |
          Time that this node is in maintenance from now on, which its beats
          tell; 0 ends it, the largest number has no end. In a reply the time
          that is left.
      -
        name: leave
        type: flag
        doc: |
          Take the node out of the cluster: say goodbye to every peer, with
          reason leave, and put it admin-down. Goes only with leave-reason.
          A peer with an owner stays, unless the reason is reboot or shutdown.
          The node deletes its virtual IPs. With the reason leave, it
          stops silencing them 6 seconds later.
      -
        name: qos
        type: nest
        nested-attributes: qos
        doc: How well the detector did, over all peers.
      -
        name: key-found
        type: uint
        doc: |
          Key slots that hold the key of the request, one bit each, slot 1 is
          bit 0.
      -
        name: leave-reason
        type: u32
        enum: reason
        doc: |
          Leave, and say goodbye with this reason: leave, reboot or shutdown.
      -
        name: key-peer
        type: string
        doc: |
          Name of the peer in whose slots key-found looks, instead of those of
          the node. An unknown peer has no keys.
        checks:
          min-len: 1
          max-len: name-max
      -
        name: bfd-key
        type: nest
        nested-attributes: bfd-key
        doc: |
          Key to look for, instead of key. key-found is 1 if the BFD peer
          key-peer has this secret under this id.
      -
        name: claim-us
        type: uint
        doc: |
          Time for which this node claims the right to stop; 0 ends the claim.
          A claim is a maintenance that only demotes the node, and that ends
          with its goodbye. It shortens no other maintenance, and setting
          maintenance-us ends it. In a reply the time that is left, which
          maintenance-us has too.
      -
        name: report-absent
        type: u32
        doc: |
          1 makes a peer that stays in init or left down after its
          return-within-us, with the reason absent. BFD peers stay as they are.
          The default is 1. A reply lacks a 0.
        checks:
          max: 1
      -
        name: strict
        type: u32
        doc: |
          1 makes a peer down after multiplier times interval without a
          heartbeat, whatever stalls and queues there were. So each longer pause
          of either machine can be a death. Packets that have arrived are still
          read first. BFD peers and the members of this node's groups are
          exempt, and only BFD peers can have adaptive detection. A reply lacks
          a 0.
        checks:
          max: 1
  -
    name: qos
    doc: |
      Quality of service of a failure detector (Chen, Toueg, Aguilera, IEEE
      Transactions on Computers 51(5), 2002).
    attributes:
      -
        name: observed-ns
        type: uint
        doc: Time that peers were up and judged. A sum stops at 584 years.
      -
        name: detections
        type: uint
        doc: Deaths that were declared by timeout.
      -
        name: detection-min-ns
        type: uint
        doc: Shortest time from the last beat to the verdict.
      -
        name: detection-avg-ns
        type: uint
      -
        name: detection-max-ns
        type: uint
      -
        name: mistakes
        type: uint
        doc: Verdicts that were wrong.
      -
        name: recurrence-ns
        type: uint
        doc: Mistake recurrence time, from one mistake to the next, on average.
      -
        name: duration-avg-ns
        type: uint
        doc: Mistake duration, from the verdict to the return, on average.
      -
        name: duration-max-ns
        type: uint
      -
        name: accuracy-ppb
        type: uint
        doc: |
          Query accuracy probability, in parts per billion: the share of time
          in which a peer that lived was thought to live.
      -
        name: availability-ppb
        type: uint
        doc: Share of the time since it was first up that the peer was up.
  -
    name: lateness
    doc: |
      Beats that came more than half an interval late, and where their time was
      spent.
    attributes:
      -
        name: peer-count
        type: uint
        doc: Late beats that the peer sent late.
      -
        name: network-count
        type: uint
        doc: Late beats whose forerunners were lost or that were held up.
      -
        name: local-count
        type: uint
        doc: Late beats that this node was late to hear.
      -
        name: blame
        type: u32
        enum: blame
        doc: Who was to blame for the last one.
      -
        name: peer-ns
        type: uint
        doc: Part of the last lateness that the peer spent, in nanoseconds.
      -
        name: network-ns
        type: uint
      -
        name: local-ns
        type: uint
  -
    name: path
    doc: One way to reach a peer.
    attributes:
      -
        name: index
        type: u32
        doc: Number of the path within its peer. A path keeps its number.
        checks:
          max: path-index-max
      -
        name: addr4
        type: u32
        byte-order: big-endian
        display-hint: ipv4
        doc: IPv4 address of the peer.
      -
        name: addr6
        type: binary
        display-hint: ipv6
        doc: IPv6 address of the peer.
        checks:
          exact-len: 16
      -
        name: port
        type: u16
        doc: |
          UDP port of the peer; the port of this node unless given. BFD has
          fixed ports.
        checks:
          min: 1
      -
        name: ifindex
        type: u32
        doc: |
          Device to send from and to accept from. A link-local address needs
          this or ifname. The path follows the name that this device has now.
          A reply lacks this attribute while the device is missing.
        checks:
          min: 1
          max: s32-max
      -
        name: state
        type: u32
        enum: state
      -
        name: reason
        type: u32
        enum: reason
        doc: Why the path failed.
      -
        name: since-ns
        type: uint
        doc: Time that the path has spent in this state, in nanoseconds.
      -
        name: obstacle
        type: u32
        enum: obstacle
        doc: What keeps a path that is not up from working, if anything tells.
      -
        name: tx-interval-us
        type: uint
        doc: Interval at which this node sends heartbeats now, in microseconds.
      -
        name: remote-interval-us
        type: uint
        doc: Interval that the peer announced, in microseconds.
      -
        name: remote-multiplier
        type: uint
        doc: |
          Multiplier that the peer judges this node by. With BFD, this node
          judges the peer by it.
      -
        name: remote-defect
        type: uint
        doc: 1 if the peer says that it does not hear this node.
      -
        name: one-way
        type: uint
        doc: |
          1 if this node hears the peer, but the peer does not hear this node.
      -
        name: session
        type: uint
        doc: |
          This node's discriminator of the live session; for CAP_NET_ADMIN
          only.
      -
        name: remote-session
        type: uint
        doc: |
          The peer's discriminator of the live session; for CAP_NET_ADMIN only.
      -
        name: silence-ns
        type: uint
        doc: Time since the last heartbeat on this path, in nanoseconds.
      -
        name: rtt-ns
        type: uint
        doc: Last round-trip time, in nanoseconds.
      -
        name: remote-stalled-us
        type: uint
        doc: |
          How long the peer did not run lately, as the peer says, in
          microseconds.
      -
        name: rx-beats
        type: uint
        doc: Heartbeats that arrived on this path.
      -
        name: rx-lost
        type: uint
        doc: Heartbeats that were lost on this path.
      -
        name: lateness
        type: nest
        nested-attributes: lateness
        doc: Who was to blame for late heartbeats.
      -
        name: ifname
        type: string
        doc: |
          Name of the device, instead of ifindex. The path waits while no
          device has this name. It keeps a device that was renamed until
          another one takes the name.
        checks:
          min-len: 1
          max-len: ifname-max
      -
        name: local4
        type: u32
        byte-order: big-endian
        display-hint: ipv4
        doc: |
          IPv4 address to send from. While this node does not have it, routing
          chooses the address.
      -
        name: local6
        type: binary
        display-hint: ipv6
        doc: |
          As local4, for IPv6. A tentative address is not used.
        checks:
          exact-len: 16
      -
        name: source4
        type: u32
        byte-order: big-endian
        display-hint: ipv4
        doc: |
          IPv4 address that the path sends from now, if it has a route.
      -
        name: source6
        type: binary
        display-hint: ipv6
        doc: |
          As source4, for IPv6.
        checks:
          exact-len: 16
      -
        name: out-ifindex
        type: u32
        doc: |
          Device that packets leave by now, if the path has a route.
      -
        name: in-ifindex
        type: u32
        doc: |
          Device on which the last packet of the peer came in.
      -
        name: from4
        type: u32
        byte-order: big-endian
        display-hint: ipv4
        doc: |
          Sender of the last packet of the peer that did not come from the
          address and port of this path. That is normal behind NAT.
      -
        name: from6
        type: binary
        display-hint: ipv6
        doc: |
          As from4, for IPv6.
        checks:
          exact-len: 16
      -
        name: from-port
        type: u16
        doc: |
          UDP port of this sender.
      -
        name: from-ns
        type: uint
        doc: |
          Time since this packet, in nanoseconds.
      -
        name: tx-refused-ns
        type: uint
        doc: |
          Time since the firewall of this node last refused a packet of this
          path, in nanoseconds.
      -
        name: gasp
        type: uint
        doc: |
          1 if the peer would be told of a panic on this path.
      -
        name: extra-us
        type: uint
        doc: |
          Time that this path may be silent beyond the detection time, because
          a queue has caused a false alarm lately, in microseconds.
      -
        name: bfd-state
        type: u32
        enum: bfd-state
        doc: State of the BFD session.
      -
        name: diagnostic
        type: u32
        enum: bfd-diagnostic
        doc: |
          Why this node last changed the state of the session.
      -
        name: remote-bfd-state
        type: u32
        enum: bfd-state
        doc: |
          State in the peer's last packet. This and the next five attributes
          are missing while the peer has been silent for a detection time.
      -
        name: remote-diagnostic
        type: u32
        enum: bfd-diagnostic
        doc: Diagnostic in the peer's last packet.
      -
        name: remote-rx-interval-us
        type: uint
        doc: |
          Shortest interval that the peer accepts, in microseconds. With 0, it
          wants no periodic packets.
      -
        name: remote-echo-us
        type: uint
        doc: |
          Shortest interval of echoes that the peer accepts, in microseconds.
          hb sends none.
      -
        name: remote-demand
        type: uint
        doc: 1 if the peer asks for demand mode.
      -
        name: remote-c-bit
        type: uint
        doc: |
          1 if the peer says that its BFD outlives its control plane.
      -
        name: polling
        type: uint
        doc: |
          1 while a change of the intervals waits for the peer's Final.
      -
        name: source-port
        type: u16
        doc: UDP port that the BFD session sends from.
      -
        name: extra-since-ns
        type: uint
        doc: |
          For how long the path has had extra-us, in nanoseconds.
      -
        name: lossy
        type: u32
        doc: |
          1 while a loss has lately come before more than every tenth heartbeat
          on this path. A long loss counts once.
      -
        name: any-address
        type: u32
        doc: |
          1, instead of an address, if the path leads to wherever the
          heartbeats of the peer come from. It is the only path of a peer with
          a key that is in no group. A reply has the address and the port of the
          last heartbeat, if there was one.
        checks:
          max: 1
  -
    name: peer
    attributes:
      -
        name: name
        type: string
        doc: |
          Name of the peer, which is its node's own name. A BFD peer can have
          any name.
        checks:
          min-len: 1
          max-len: name-max
      -
        name: all
        type: flag
        doc: Every peer instead of a named one.
      -
        name: path
        type: nest
        nested-attributes: path
        multi-attr: true
        doc: |
          Ways to reach the peer, 1 to 8. In a request this is the complete
          list: a path that the list names keeps its session, also with another
          address.
      -
        name: interval-us
        type: u32
        doc: |
          Time between two beats to this peer, and the shortest that is
          accepted from it, in microseconds. The slower side of a pair wins.
        checks:
          min: interval-min-us
          max: interval-max-us
      -
        name: multiplier
        type: u32
        doc: |
          Missed beats after which the peer is declared down. With BFD, each
          side tells the other: this is how many of this node's packets the
          peer may miss.
        checks:
          min: 1
          max: 255
      -
        name: enabled
        type: u32
        doc: 0 puts the peer admin-down, 1 back to work.
        checks:
          max: 1
      -
        name: auth
        type: u32
        enum: auth
        doc: Where the keys come from; none means no authentication.
      -
        name: key
        type: nest
        nested-attributes: key
        multi-attr: true
        doc: Key of the peer's own to set or to empty; never read back.
      -
        name: key-send
        type: u32
        doc: Key slot whose key is sent with.
        checks:
          min: 1
          max: key-slots
      -
        name: keys-set
        type: uint
        doc: Key slots in use that hold a key, one bit each, slot 1 is bit 0.
      -
        name: id
        type: uint
        doc: Identity on the wire, a hash of the name.
      -
        name: state
        type: u32
        enum: state
      -
        name: reason
        type: u32
        enum: reason
      -
        name: since-ns
        type: uint
        doc: Time spent in this state, in nanoseconds.
      -
        name: detect
        type: u32
        enum: detect
        doc: How the detection time is found.
      -
        name: detect-us
        type: uint
        doc: |
          Detection time in force, in microseconds: the silence on all paths
          after which the peer is declared dead. It includes extra-us of the
          paths, and grace-us.
      -
        name: floor-us
        type: uint
        doc: |
          Shortest detection time of detect adaptive, in microseconds; the
          fixed detection time unless given.
      -
        name: ceiling-us
        type: uint
        doc: |
          Longest detection time of detect adaptive, in microseconds; ten times
          the fixed detection time unless given.
      -
        name: hold-up-us
        type: u32
        doc: |
          Time that a peer which was down has to be heard before it is up
          again, in microseconds; doubles with every death that follows soon,
          up to 64 times. Deaths are never put off.
        checks:
          max: hold-up-max-us
      -
        name: held-us
        type: uint
        doc: |
          How much longer this peer, which is heard, has to be heard before it
          is up again, in microseconds.
      -
        name: return-within-us
        type: uint
        doc: |
          Time in which a peer has to return that announced a reboot, in
          microseconds. After this time the peer is down, reason overdue. 0
          allows any time.
      -
        name: maintenance-us
        type: uint
        doc: |
          Time that this peer is in maintenance from now on; 0 ends it, the
          largest number has no end. A silence in it is no death. In a reply
          the time that is left.
      -
        name: remote-maintenance
        type: uint
        doc: 1 if the peer says that it is in maintenance.
      -
        name: remote-incarnation
        type: uint
        doc: Incarnation of the peer that was heard last.
      -
        name: silence-ns
        type: uint
        doc: Time since the last heartbeat on any path, in nanoseconds.
      -
        name: ups
        type: uint
        doc: Times the peer came up.
      -
        name: downs
        type: uint
        doc: Times the peer was declared down.
      -
        name: mistakes
        type: uint
        doc: Times the peer had been alive when it was declared down.
      -
        name: qos
        type: nest
        nested-attributes: qos
        doc: How well the detector did on this peer.
      -
        name: device-return-us
        type: uint
        doc: |
          As return-within-us, for a peer that left with reason device or
          path-deleted. The peer has at least the detection time.
      -
        name: twin-ns
        type: uint
        doc: |
          Time since hb last saw that two machines use the name of this peer,
          in nanoseconds.
      -
        name: force
        type: flag
        doc: |
          Make the change even if it would end a valid lease, of this node or of
          another member.
      -
        name: remote-maintenance-us
        type: uint
        doc: |
          Time that is left of the maintenance that the peer has announced, in
          microseconds. The largest number has no end.
      -
        name: protocol
        type: u32
        enum: protocol
        doc: |
          What the peer speaks; native unless given. It cannot change. A BFD
          peer has 300 ms x 3 unless given, and no key of the node.
      -
        name: owner
        type: string
        doc: |
          Name of the program that manages this peer, or empty. Other programs
          should leave the peer alone.
        checks:
          max-len: name-max
      -
        name: rx-interval-us
        type: u32
        doc: |
          Shortest interval that is accepted from a BFD peer, in microseconds,
          at least 100. With 0 it is interval-us, and a reply lacks it.
        checks:
          max: interval-max-us
      -
        name: multihop
        type: u32
        doc: |
          1 if routers are between this node and the BFD peer. A change begins
          new sessions.
        checks:
          max: 1
      -
        name: min-ttl
        type: u32
        doc: |
          Lowest TTL that is accepted from a BFD peer. With 0 it is 255 for a
          single hop and 1 for multihop, and a reply lacks it.
        checks:
          max: 255
      -
        name: passive
        type: u32
        doc: |
          1 if this node sends nothing until it hears the BFD peer.
        checks:
          max: 1
      -
        name: c-bit
        type: u32
        doc: |
          1, the default, tells the BFD peer that the session does not depend
          on a routing daemon. So its failure also ends a graceful restart.
        checks:
          max: 1
      -
        name: service
        type: string
        doc: |
          Service of this node for which the BFD session stands, or empty. The
          session is withdrawn unless the service is up. The state unknown
          changes nothing.
        checks:
          max-len: name-max
      -
        name: withdraw
        type: u32
        doc: |
          1 withdraws the BFD session, as a failed service does.
        checks:
          max: 1
      -
        name: bfd-auth
        type: u32
        enum: bfd-auth
        doc: |
          How packets to and from a BFD peer are authenticated. With any type
          but none, auth is peer-key.
      -
        name: bfd-key
        type: nest
        nested-attributes: bfd-key
        multi-attr: true
        doc: |
          Keys of a BFD peer, 1 to 8, all of which are accepted. In a request
          this is the complete list. A reply has only the ids.
      -
        name: bfd-key-send
        type: u32
        doc: |
          Id of the key that is sent with. Unless given, it stays if the list
          still has it, and is the first key otherwise.
        checks:
          max: 255
      -
        name: grace-us
        type: uint
        doc: |
          What recent stalls of either node add to detect-us, in microseconds.
          Absent if they add nothing.
      -
        name: earlier-state
        type: u32
        enum: state
        doc: |
          The state init or left of a peer that is down with the reason absent.
          A program that fences or fails over must go by this state.
      -
        name: earlier-reason
        type: u32
        enum: reason
        doc: Reason of earlier-state.
      -
        name: earlier-since-ns
        type: uint
        doc: |
          Time since the peer entered earlier-state, in nanoseconds.
  -
    name: node-change
    subset-of: node
    attributes:
      -
        name: name
      -
        name: port
      -
        name: key
      -
        name: key-send
      -
        name: maintenance-us
      -
        name: report-absent
      -
        name: strict
  -
    name: peer-change
    subset-of: peer
    attributes:
      -
        name: name
      -
        name: path
      -
        name: interval-us
      -
        name: multiplier
      -
        name: enabled
      -
        name: auth
      -
        name: key
      -
        name: key-send
      -
        name: detect
      -
        name: floor-us
      -
        name: ceiling-us
      -
        name: hold-up-us
      -
        name: return-within-us
      -
        name: maintenance-us
      -
        name: device-return-us
      -
        name: protocol
      -
        name: owner
      -
        name: rx-interval-us
      -
        name: multihop
      -
        name: min-ttl
      -
        name: passive
      -
        name: c-bit
      -
        name: service
      -
        name: withdraw
      -
        name: bfd-auth
      -
        name: bfd-key
      -
        name: bfd-key-send
  -
    name: change
    doc: |
      Changes that are carried out completely or not at all. Each peer may
      appear once.
    attributes:
      -
        name: node
        type: nest
        nested-attributes: node-change
        doc: As for node-set.
      -
        name: peer-new
        type: nest
        nested-attributes: peer-change
        multi-attr: true
        doc: As for peer-new.
      -
        name: peer-set
        type: nest
        nested-attributes: peer-change
        multi-attr: true
        doc: As for peer-set, for a named peer.
      -
        name: peer-del
        type: nest
        nested-attributes: peer-change
        multi-attr: true
        doc: As for peer-del, for a named peer.
      -
        name: services
        type: nest
        nested-attributes: services
        doc: |
          The services in the cluster file. This list replaces the last list.
          Services from service-new stay. A service keeps its state and its
          process, unless its unit changes.
      -
        name: groups
        type: nest
        nested-attributes: groups
        doc: |
          The groups of this node. This list replaces the last list. A group
          cannot change while a member holds a lease.
      -
        name: force
        type: flag
        doc: As for peer-set.
      -
        name: check-only
        type: flag
        doc: |
          Answer as for the real request, but change nothing.
  -
    name: event
    attributes:
      -
        name: seq
        type: uint
        doc: |
          Number of the event in its namespace. The numbers are consecutive,
          and begin at a random value between 2^40 and 2^41 with each load of
          the module.
      -
        name: type
        type: u32
        enum: event-type
      -
        name: realtime-ns
        type: uint
        doc: CLOCK_REALTIME when it happened, in nanoseconds.
      -
        name: monotonic-ns
        type: uint
        doc: CLOCK_MONOTONIC when it happened, in nanoseconds.
      -
        name: peer
        type: string
        doc: Name of the peer.
      -
        name: peer-id
        type: uint
      -
        name: path
        type: uint
        doc: Number of the path that was heard last, or that changed.
      -
        name: addr4
        type: u32
        byte-order: big-endian
        display-hint: ipv4
        doc: IPv4 address of the path that changed.
      -
        name: addr6
        type: binary
        display-hint: ipv6
        doc: IPv6 address of the path that changed.
        checks:
          exact-len: 16
      -
        name: ifindex
        type: u32
        doc: Device that this path is bound to.
      -
        name: from
        type: u32
        enum: state
      -
        name: to
        type: u32
        enum: state
      -
        name: reason
        type: u32
        enum: reason
      -
        name: silence-ns
        type: uint
        doc: Time since the last valid beat, in nanoseconds.
      -
        name: detect-ns
        type: uint
        doc: Detection time in force, in nanoseconds.
      -
        name: late-ns
        type: uint
        doc: |
          How late the timer that judged ran, in nanoseconds; for a stall, how
          long this node was late. For a lease, the time since its end.
      -
        name: missed
        type: uint
        doc: Beats that were due and did not come.
      -
        name: last-seq
        type: uint
        doc: Sequence number of the last valid beat.
      -
        name: duration-ns
        type: uint
        doc: How long the mistake lasted, in nanoseconds.
      -
        name: incarnation
        type: uint
        doc: Incarnation of the peer.
      -
        name: blame
        type: u32
        enum: blame
        doc: Where most of the silence was spent, as far as anything tells.
      -
        name: late-peer-ns
        type: uint
        doc: |
          Part of the silence that the peer spent, in nanoseconds; known when
          it is heard again.
      -
        name: late-network-ns
        type: uint
        doc: Part that the network spent, in nanoseconds.
      -
        name: late-local-ns
        type: uint
        doc: Part in which this node ran late itself, in nanoseconds.
      -
        name: cpu
        type: uint
        doc: CPU that did not answer.
      -
        name: service
        type: string
        doc: Name of the service. The peer is then its node, perhaps this node.
      -
        name: service-from
        type: u32
        enum: service-state
      -
        name: service-to
        type: u32
        enum: service-state
      -
        name: service-reason
        type: u32
        enum: service-reason
      -
        name: age-ns
        type: uint
        doc: |
          How long ago the service changed, by the clock of its node, in
          nanoseconds. This includes no time on the network. A change that keeps
          the state and the reason has the age of that state.
      -
        name: group
        type: string
        doc: Name of the group. The peer is then a member, perhaps this node.
      -
        name: votes
        type: uint
        doc: Members that do not hear the peer.
      -
        name: heard-by
        type: uint
        doc: Members that hear the peer.
      -
        name: members
        type: uint
        doc: Number of members in the group.
      -
        name: quorum
        type: u32
        enum: quorum-change
      -
        name: difference
        type: u32
        enum: difference
      -
        name: lease
        type: uint
        doc: Number of the lease. Omitted if no number is known.
      -
        name: fence
        type: u32
        enum: fence
      -
        name: dry-run
        type: u32
        doc: The fence has done nothing.
      -
        name: processes
        type: uint
        doc: Processes that the fence has found.
      -
        name: ifname
        type: string
        doc: Name of the device of the path that changed.
      -
        name: remote-diagnostic
        type: u32
        enum: bfd-diagnostic
        doc: Why the BFD peer has ended the session, as it says.
      -
        name: candidacy
        type: u32
        enum: candidacy
        doc: Why the member has lost the addresses. Omitted if it has yielded.
      -
        name: rival
        type: binary
        display-hint: mac
        doc: MAC address of the other machine, or zeros if its link has none.
        checks:
          exact-len: 6
      -
        name: move-reason
        type: u32
        enum: move-reason
        doc: |
          Why the last holder has lost the addresses. Omitted if that is
          unknown.
      -
        name: postponed-ns
        type: uint
        doc: |
          By how much stalls of this node have postponed the deadline, in
          nanoseconds. Neither detect-ns nor late-ns includes this time. Omitted
          if it is 0.
      -
        name: change-number
        type: uint
        doc: |
          Number of this change of the service, as service-get reports it.
          Omitted if the service is gone.
      -
        name: service-incarnation
        type: uint
        doc: Incarnation of the service after the change, if it has one.
      -
        name: service-phase
        type: u32
        enum: service-phase
        doc: Phase of that incarnation.
  -
    name: service
    doc: A service of a node.
    attributes:
      -
        name: name
        type: string
        doc: Name of the service, unique on its node.
        checks:
          min-len: 1
          max-len: name-max
      -
        name: node
        type: string
        doc: Name of its node.
      -
        name: state
        type: u32
        enum: service-state
      -
        name: reason
        type: u32
        enum: service-reason
      -
        name: since-ns
        type: uint
        doc: Time that the service has spent in this state, in nanoseconds.
      -
        name: user
        type: u32
        doc: |
          Number of the user whose process may report for this service. Root
          always may.
      -
        name: detect-us
        type: u32
        doc: |
          Time after which a process that does not report is frozen, in
          microseconds. Without it, only the end of the process counts.
        checks:
          min: service-detect-min-us
          max: service-detect-max-us
      -
        name: pid
        type: uint
        doc: The process that reports for this service; for this node only.
      -
        name: unit
        type: string
        doc: |
          The systemd unit whose state the service has; for this node only.
          hb-units follows the unit. The kernel only stores the name.
        checks:
          min-len: 1
          max-len: unit-max
      -
        name: listed
        type: u32
        doc: 1 if the service comes from the cluster file; for this node only.
      -
        name: change-number
        type: uint
        doc: |
          Number of the last change of the service. A node counts the changes of
          all its services together, from 1 in each incarnation. So a service
          with the same number has not restarted, except during a maintenance
          without an incarnation.
      -
        name: deadline-us
        type: u32
        doc: |
          Time after which the service fails with the reason no-follower, unless
          a request renews it, in microseconds; for this node only. The time
          also runs before the first renewal, while the state is unknown. If it
          ends after this node has left with the reason leave, the state is
          unknown instead. With a unit, which needs the feature checked-units,
          the service is up only if the unit and the renewals both say so.
        checks:
          min: service-detect-min-us
          max: service-detect-max-us
      -
        name: renew
        type: flag
        doc: |
          The deadline begins anew. The request can also give the state up,
          failed or stopped, with a reason.
      -
        name: incarnation
        type: uint
        doc: |
          Number that changes exactly when the program of the service is a new
          one. Omitted if no process or unit has told which program it is.
      -
        name: phase
        type: u32
        enum: service-phase
        doc: Phase of this incarnation.
      -
        name: of-node
        type: string
        doc: |
          Read only the services of the node with this name. The empty name also
          means this node, and an unknown node has no services.
        checks:
          max-len: name-max
  -
    name: service-change
    subset-of: service
    attributes:
      -
        name: name
      -
        name: user
      -
        name: detect-us
      -
        name: unit
      -
        name: deadline-us
  -
    name: services
    attributes:
      -
        name: service
        type: nest
        nested-attributes: service-change
        multi-attr: true
  -
    name: witness
    attributes:
      -
        name: name
        type: string
        doc: Name of a member.
  -
    name: member
    attributes:
      -
        name: name
        type: string
        doc: Name of the node.
        checks:
          min-len: 1
          max-len: name-max
      -
        name: group
        type: string
        doc: Name of the group.
      -
        name: state
        type: u32
        enum: member-state
      -
        name: difference
        type: u32
        enum: difference
      -
        name: votes
        type: uint
        doc: Members that do not hear this member.
      -
        name: heard-by
        type: uint
        doc: Members that hear this member.
      -
        name: members
        type: uint
        doc: Number of members in the group.
      -
        name: witness
        type: nest
        nested-attributes: witness
        multi-attr: true
        doc: The first 8 members that hear a disputed member.
      -
        name: lease
        type: uint
        doc: Number of the lease that the member holds.
      -
        name: ended-lease
        type: uint
        doc: Number of the lease that the last takeover has named.
      -
        name: token
        type: string
        doc: |
          Names the machine of the member. Members agree only if they have the
          same tokens for all members, so a replaced machine with the same name
          has no say.
        checks:
          min-len: 1
          max-len: token-max
      -
        name: rank
        type: u32
        doc: |
          The member can hold the addresses of the group, and the lowest rank is
          preferred. Each member goes by the rank that it has for itself.
        checks:
          min: 1
          max: members-max
      -
        name: candidacy
        type: u32
        enum: candidacy
        doc: Omitted in a group without addresses.
      -
        name: other-addresses
        type: u32
        doc: 1 if the member has other addresses for the group than this node.
      -
        name: other-holders
        type: u32
        doc: 1 if the member has the same members with other ranks.
      -
        name: other-service
        type: u32
        doc: 1 if the member has another service or service-optional.
      -
        name: other-preempt
        type: u32
        doc: 1 if the member has another preempt-us.
      -
        name: its-rank
        type: u32
        doc: |
          The rank that the member has for itself. A candidate adds 64 while
          its round trips to a quorum do not fit the lease.
      -
        name: its-members
        type: u32
        doc: Number of members in its own list.
      -
        name: its-quorum
        type: u32
        doc: The quorum of its own list.
      -
        name: waits
        type: u32
        doc: |
          1 while the member backs nobody after its start, or else 0. Omitted if
          it does not tell.
      -
        name: backers
        type: uint
        doc: |
          The members that would back it in time, with itself. Bit 0 is the
          first member of the dump. Omitted if it does not tell, or has members
          that this node lacks.
      -
        name: backer-count
        type: u32
        doc: Their number, also if it has another list.
      -
        name: demoted
        type: u32
        doc: |
          1 if it comes after all other candidates, because it yields, is or was
          cut off, hangs, or its optional service is not up.
      -
        name: paths-down
        type: u32
        doc: |
          1 if all its paths on the device of an address are down, although it
          hears members on other paths.
      -
        name: unconfirmed
        type: u32
        doc: |
          1 if this node gets no confirmation for a lease from the member, as
          after a start, or else 0. Omitted unless its votes count.
      -
        name: yields
        type: u32
        doc: 1 if it has set yields in its group, as before it stops.
      -
        name: omits
        type: uint
        doc: The member that its own list lacks, as a bit like those of backers.
      -
        name: yields-since-ns
        type: uint
        doc: Time for which this node has known it to yield, in nanoseconds.
      -
        name: in-use-by
        type: binary
        display-hint: mac
        doc: |
          The card that has last answered for an address. Only for this node,
          and only with the candidacy in-use.
        checks:
          exact-len: 6
      -
        name: lives
        type: u32
        doc: |
          1 if the other member of a pair has the candidacy unheard, but shows
          in the network of an address that it lives. Omitted otherwise.
      -
        name: holds
        type: u32
        doc: |
          1 if the member says that it is the holder, in its heartbeats or
          together with lives. Omitted otherwise.
      -
        name: rolled-back
        type: u32
        doc: |
          1 if the member is heard, but has no vote because its clock has gone
          back, as after a rollback to a snapshot. Omitted otherwise.
      -
        name: leads
        type: u32
        doc: |
          1 if the member has the lease for the unit of run, as far as this node
          knows. Omitted otherwise.
      -
        name: neighbours
        type: u32
        enum: ask-result
        doc: |
          Whether it reaches other machines while it has paths-down. Omitted if
          it is unasked.
      -
        name: hangs
        type: u32
        doc: 1 if its kernel misses the pulse. Omitted otherwise.
  -
    name: member-change
    subset-of: member
    attributes:
      -
        name: name
      -
        name: token
      -
        name: rank
  -
    name: address
    attributes:
      -
        name: addr4
        type: u32
        byte-order: big-endian
        display-hint: ipv4
      -
        name: addr6
        type: binary
        display-hint: ipv6
        checks:
          exact-len: 16
      -
        name: prefix-len
        type: u32
        doc: Bits of the subnet. The default is all bits of the address.
        checks:
          min: 1
          max: 128
      -
        name: ifname
        type: string
        doc: |
          The device. The default is the one with another address in the subnet.
        checks:
          min-len: 1
          max-len: ifname-max
      -
        name: ifindex
        type: u32
        doc: |
          The device that has the address now, or would get it. Only in replies.
      -
        name: rival
        type: binary
        display-hint: mac
        doc: |
          As in the event conflict, for as long as that machine answers. Only
          in replies.
        checks:
          exact-len: 6
      -
        name: reclaim
        type: flag
        doc: |
          The address becomes a virtual IP even if this machine has it already,
          so the kernel deletes it there. Only in requests.
  -
    name: group
    attributes:
      -
        name: name
        type: string
        doc: Name of the group.
        checks:
          min-len: 1
          max-len: name-max
      -
        name: member
        type: nest
        nested-attributes: member-change
        multi-attr: true
        doc: All members, with this node, in any order.
      -
        name: quorum
        type: u32
        doc: |
          More than half of the members. The default is the smallest majority.
        checks:
          min: 2
          max: members-max
      -
        name: lease-time-us
        type: u32
        doc: How long a confirmed heartbeat extends a lease, in microseconds.
        checks:
          min: group-time-min-us
          max: group-time-max-us
      -
        name: fence
        type: u32
        enum: fence
      -
        name: fence-time-us
        type: u32
        doc: The longest time that the fence takes, in microseconds.
        checks:
          min: group-time-min-us
          max: group-time-max-us
      -
        name: fence-target
        type: string
        doc: |
          Path of the cgroup below /sys/fs/cgroup, or path of the watchdog
          device.
        checks:
          min-len: 1
          max-len: fence-target-max
      -
        name: dry-run
        type: u32
        doc: The fence only reports. Nobody can take over.
        checks:
          max: 1
      -
        name: subject
        type: string
        doc: |
          The other members observe this member, and judge nobody else. Such a
          group has no lease time. Heartbeats carry its view only while the
          subject is silent.
        checks:
          min-len: 1
          max-len: name-max
      -
        name: lease
        type: uint
        doc: Number of the last lease of this node.
      -
        name: watchdog-fd
        type: u32
        doc: |
          Open watchdog for the fence. The caller sets the timeout to less than
          half of the fence time, and writes the magic character V. The kernel
          refuses a longer timeout.
      -
        name: state
        type: u32
        enum: group-state
      -
        name: members
        type: uint
        doc: Number of members.
      -
        name: present
        type: uint
        doc: This node, and the members with the same settings that it hears.
      -
        name: lease-state
        type: u32
        enum: lease-state
      -
        name: lease-left-ns
        type: uint
        doc: How long no quorum can vote against this node, in nanoseconds.
      -
        name: overrun
        type: u32
        enum: overrun
        doc: |
          A setting of this node, which members need not share.
      -
        name: needed
        type: u32
        doc: |
          1 if a valid lease, here or at another member, would end if this node
          stopped.
      -
        name: changing
        type: u32
        doc: |
          1 while a member recalls the leases, or this node hears a member with
          other settings.
      -
        name: address
        type: nest
        nested-attributes: address
        multi-attr: true
        doc: |
          Virtual IPs, which move together. The kernel adds them on the
          holder, and silences them on all other members.
      -
        name: service
        type: string
        doc: |
          This node is a candidate only while this service is up.
        checks:
          min-len: 1
          max-len: name-max
      -
        name: preempt-us
        type: u32
        doc: |
          The holder yields to a member with a better rank that has been a
          candidate for this time.
        checks:
          min: group-time-min-us
          max: group-time-max-us
      -
        name: address-dry-run
        type: u32
        doc: |
          This node only reports the holder. It neither adds nor silences the
          addresses.
        checks:
          max: 1
      -
        name: allow-split-brain
        type: u32
        doc: |
          In a group of two, a member holds the addresses alone while it does
          not hear the other one.
        checks:
          max: 1
      -
        name: follow-leader
        type: u32
        doc: |
          Only the member with the highest leadership is a candidate.
        checks:
          max: 1
      -
        name: leadership
        type: uint
        doc: |
          Number from the consensus engine while this node leads, or 0. The
          kernel forgets it when it hears of a higher one.
      -
        name: holder
        type: string
        doc: The member that holds the addresses, as far as this node knows.
        checks:
          min-len: 1
          max-len: name-max
      -
        name: holds
        type: u32
        doc: 1 if this node is the holder, or else 0.
      -
        name: holder-changes
        type: uint
        doc: |
          How often this node has reported the event holder. With an address on
          the loopback device, the holder of a pair repeats that event when its
          partner may have held too, and has given way.
      -
        name: service-optional
        type: u32
        doc: |
          Without its service, this node is demoted, and stays a candidate.
        checks:
          max: 1
      -
        name: yields
        type: u32
        doc: |
          1 demotes this node until it leaves, and 0 ends that.
        checks:
          max: 1
      -
        name: gate-drops
        type: uint
        doc: Packets that this node has dropped for lack of the lease.
      -
        name: holder-since-ns
        type: uint
        doc: Time for which this node has known the holder, in nanoseconds.
      -
        name: move-missed
        type: u32
        doc: |
          1 if the holder may have begun earlier, while this node did not hear
          it.
      -
        name: former-holder
        type: string
        doc: The member that held before. Omitted without a move-reason.
      -
        name: move-reason
        type: u32
        enum: move-reason
        doc: Why that member has lost the addresses. Omitted if that is unknown.
      -
        name: release-reason
        type: u32
        enum: release-reason
        doc: |
          Why this node will let go of the addresses, unless something changes.
          Only on the holder, and omitted if it keeps them.
      -
        name: release-in-ns
        type: uint
        doc: Time until then, in nanoseconds.
      -
        name: release-to
        type: string
        doc: The member that it will name as its successor, if it names one.
      -
        name: force
        type: flag
        doc: |
          This node is the new holder, and ignores another machine that answers
          for an address. In a pair, it also takes the addresses from a holder
          that only answers hails.
      -
        name: run
        type: string
        doc: |
          The systemd unit that the holder runs; the group then needs no
          address. Only the holder gets a lease, which has no number, and whose
          every end runs the fence. The kernel only stores the name.
        checks:
          min-len: 1
          max-len: unit-max
      -
        name: recalled
        type: u32
        doc: |
          1 if this node has to stop the unit of run, and release its lease.
          Omitted otherwise.
      -
        name: candidacy
        type: u32
        enum: candidacy
        doc: |
          What speaks against running the unit here: stopped, no-unit or
          unit-failed. The default is candidate.
      -
        name: failed
        type: u32
        doc: 1 demotes this node, because the unit has failed here.
        checks:
          max: 1
      -
        name: stop-time-us
        type: uint
        doc: |
          How long the unit may take to stop after a recall, in microseconds.
          Then the lease ends.
      -
        name: unsettled
        type: u32
        doc: |
          1 unless this node hears that more than half of the members have had
          its list of members for 5.1 seconds. Omitted otherwise, in a group
          without a holder of addresses or of run, and with allow-split-brain.
  -
    name: group-change
    subset-of: group
    attributes:
      -
        name: name
      -
        name: member
      -
        name: quorum
      -
        name: lease-time-us
      -
        name: fence
      -
        name: fence-time-us
      -
        name: fence-target
      -
        name: dry-run
      -
        name: subject
      -
        name: overrun
      -
        name: address
      -
        name: service
      -
        name: preempt-us
      -
        name: address-dry-run
      -
        name: allow-split-brain
      -
        name: follow-leader
      -
        name: service-optional
      -
        name: run
  -
    name: groups
    attributes:
      -
        name: group
        type: nest
        nested-attributes: group-change
        multi-attr: true
  -
    name: events
    attributes:
      -
        name: since
        type: uint
        doc: Number of the first event that is wanted.
      -
        name: oldest
        type: uint
        doc: Number of the oldest event in the ring.
      -
        name: next
        type: uint
        doc: Number that the next event will get.
      -
        name: event
        type: nest
        nested-attributes: event
        multi-attr: true
  -
    name: stats
    doc: Counters of a network namespace.
    attributes:
      -
        name: tx-beats
        type: uint
        doc: Beats handed to the network layer.
      -
        name: tx-answers
        type: uint
        doc: Answers to a peer that asked for a session.
      -
        name: tx-goodbyes
        type: uint
      -
        name: tx-errors
        type: uint
        doc: Packets that could not be built or routed.
      -
        name: rx-beats
        type: uint
        doc: Packets that counted as life.
      -
        name: rx-asks
        type: uint
        doc: Authentic packets of a peer that knows no session yet.
      -
        name: rx-goodbyes
        type: uint
      -
        name: rx-drop-size
        type: uint
        doc: Shorter than the header or longer than a packet may be.
      -
        name: rx-drop-version
        type: uint
        doc: Wire version that this node does not speak.
      -
        name: rx-drop-length
        type: uint
        doc: Length field does not match the datagram.
      -
        name: rx-drop-header
        type: uint
        doc: A header field is out of its range.
      -
        name: rx-drop-tlv
        type: uint
        doc: Malformed extension.
      -
        name: rx-drop-critical
        type: uint
        doc: Unknown extension that must not be ignored.
      -
        name: rx-drop-destination
        type: uint
        doc: Meant for another node.
      -
        name: rx-drop-peer
        type: uint
        doc: From a node that is not a peer.
      -
        name: rx-drop-address
        type: uint
        doc: From an address or device that is not the peer's.
      -
        name: rx-drop-unsigned
        type: uint
        doc: No tag, though the peer has a key.
      -
        name: rx-drop-signed
        type: uint
        doc: Tag, though the peer has auth none.
      -
        name: rx-drop-tag
        type: uint
        doc: Tag does not match any key.
      -
        name: rx-drop-admin
        type: uint
        doc: The peer is admin-down here.
      -
        name: rx-drop-echo
        type: uint
        doc: Echoes a discriminator that is not ours of now.
      -
        name: rx-drop-session
        type: uint
        doc: Not the peer's live session.
      -
        name: rx-drop-replay
        type: uint
        doc: Sequence number does not rise.
      -
        name: rx-drop-ended
        type: uint
        doc: From a session that a verdict or a goodbye has ended.
      -
        name: rx-drop-answer-limit
        type: uint
        doc: Asked for a session more often than we answer.
      -
        name: stalls
        type: uint
        doc: Verdicts put off because this node ran late.
      -
        name: mistakes
        type: uint
      -
        name: events
        type: uint
        doc: Events written to the ring.
      -
        name: event-messages
        type: uint
        doc: Messages multicast.
      -
        name: event-retries
        type: uint
        doc: Messages that had no memory and were tried again.
      -
        name: tx-standby
        type: uint
        doc: Beats sent by the standby CPU because the first one was late.
      -
        name: gasps-ready
        type: uint
        doc: Peers that a panic would be told to at once; no counter.
      -
        name: drains
        type: uint
        doc: Verdicts that waited until all queues had been read.
      -
        name: drain-saves
        type: uint
        doc: Verdicts that a beat out of such a queue has averted.
      -
        name: drain-timeouts
        type: uint
        doc: Verdicts that a CPU which did not answer has put off.
      -
        name: one-ways
        type: uint
        doc: Times that a peer was heard but did not hear us.
      -
        name: rx-bad-services
        type: uint
        doc: Heartbeats whose news about services were contradictory.
      -
        name: tx-refused
        type: uint
        doc: Packets that the firewall of this node refused.
      -
        name: tx-dropped
        type: uint
        doc: Packets that a device of this node, or its queue, dropped.
      -
        name: fence-overruns
        type: uint
        doc: Fences that were not done within their time.
      -
        name: rx-drop-ttl
        type: uint
        doc: BFD packet with too low a TTL.
  -
    name: bucket
    doc: One bucket of a base-2 logarithmic histogram.
    attributes:
      -
        name: below-ns
        type: uint
        doc: |
          Values below this and not below half of it, in nanoseconds; the
          first bucket starts at 0, the last one has no limit.
      -
        name: count
        type: uint
  -
    name: burst
    doc: Losses of one length.
    attributes:
      -
        name: length
        type: uint
        doc: Beats lost in a row; the longest length stands for all above too.
      -
        name: count
        type: uint
  -
    name: path-stats
    attributes:
      -
        name: peer
        type: string
        doc: Name of the peer.
        checks:
          min-len: 1
          max-len: name-max
      -
        name: index
        type: uint
        doc: Number of the path within its peer.
      -
        name: tx-beats
        type: uint
      -
        name: tx-errors
        type: uint
      -
        name: rx-beats
        type: uint
      -
        name: rx-lost
        type: uint
        doc: Beats that never came, by the gaps in their sequence numbers.
      -
        name: rx-dropped
        type: uint
        doc: Packets in this peer's name that were refused.
      -
        name: stalls
        type: uint
      -
        name: late-max-ns
        type: uint
        doc: Latest that a timer of this path ran, in nanoseconds.
      -
        name: gap-max-ns
        type: uint
        doc: Longest time between two beats of a session, in nanoseconds.
      -
        name: late
        type: nest
        nested-attributes: bucket
        multi-attr: true
        doc: How late the timers of this path ran. Empty buckets are omitted.
      -
        name: gap
        type: nest
        nested-attributes: bucket
        multi-attr: true
        doc: Time between two beats; empty buckets are left out.
      -
        name: tx-standby
        type: uint
      -
        name: burst
        type: nest
        nested-attributes: burst
        multi-attr: true
        doc: How many beats in a row were lost; empty buckets are left out.
      -
        name: tx-refused
        type: uint
        doc: Packets that the firewall of this node refused.
      -
        name: tx-dropped
        type: uint
        doc: Packets that a device of this node, or its queue, dropped.
  -
    name: module
    attributes:
      -
        name: version
        type: string
        doc: Version of the loaded module, for people. Programs test features.
      -
        name: features
        type: uint
        enum: feature
        doc: Features of the loaded module.

operations:
  enum-model: unified
  list:
    -
      name: node-get
      doc: |
        Read the node of this network namespace. With a key in the request, the
        reply says which slots hold this key. That needs CAP_NET_ADMIN.
      attribute-set: node
      do:
        request:
          attributes:
            - key
            - key-peer
            - bfd-key
        reply:
          attributes:
            - name
            - port
            - key-send
            - keys-set
            - id
            - incarnation
            - peers
            - maintenance-us
            - qos
            - key-found
            - claim-us
            - report-absent
            - strict
    -
      name: node-set
      doc: |
        Name the node, which opens its port, or change its keys. Name and port
        can't change while a peer is enabled.
      attribute-set: node
      flags: [admin-perm]
      do:
        request:
          attributes:
            - name
            - port
            - key
            - key-send
            - maintenance-us
            - leave
            - leave-reason
            - claim-us
            - report-absent
            - strict
    -
      name: peer-new
      doc: Add a peer and start to beat to it.
      attribute-set: peer
      flags: [admin-perm]
      do:
        request:
          attributes:
            - name
            - path
            - interval-us
            - multiplier
            - enabled
            - auth
            - key
            - key-send
            - detect
            - floor-us
            - ceiling-us
            - hold-up-us
            - return-within-us
            - maintenance-us
            - device-return-us
            - protocol
            - owner
            - rx-interval-us
            - multihop
            - min-ttl
            - passive
            - c-bit
            - service
            - withdraw
            - bfd-auth
            - bfd-key
            - bfd-key-send
    -
      name: peer-set
      doc: |
        Change a peer in place. What is not named stays. A change of timing or
        of keys keeps the session. All peers at once can be enabled and
        disabled, and nothing else.
      attribute-set: peer
      flags: [admin-perm]
      do:
        request:
          attributes:
            - name
            - all
            - path
            - interval-us
            - multiplier
            - enabled
            - auth
            - key
            - key-send
            - detect
            - floor-us
            - ceiling-us
            - hold-up-us
            - return-within-us
            - maintenance-us
            - device-return-us
            - force
            - protocol
            - owner
            - rx-interval-us
            - multihop
            - min-ttl
            - passive
            - c-bit
            - service
            - withdraw
            - bfd-auth
            - bfd-key
            - bfd-key-send
    -
      name: peer-del
      doc: Say goodbye to a peer, or to all, and forget it.
      attribute-set: peer
      flags: [admin-perm]
      do:
        request:
          attributes:
            - name
            - all
            - force
    -
      name: peer-get
      doc: |
        Read all peers with their paths, or the named one. A dump that a change
        disturbed is marked with NLM_F_DUMP_INTR.
      attribute-set: peer
      dump:
        request:
          attributes:
            - name
        reply:
          attributes:
            - name
            - path
            - interval-us
            - multiplier
            - enabled
            - auth
            - key-send
            - keys-set
            - id
            - state
            - reason
            - since-ns
            - detect
            - detect-us
            - floor-us
            - ceiling-us
            - hold-up-us
            - held-us
            - grace-us
            - return-within-us
            - maintenance-us
            - remote-maintenance
            - remote-incarnation
            - silence-ns
            - ups
            - downs
            - mistakes
            - qos
            - device-return-us
            - twin-ns
            - remote-maintenance-us
            - protocol
            - owner
            - rx-interval-us
            - multihop
            - min-ttl
            - passive
            - c-bit
            - service
            - withdraw
            - bfd-auth
            - bfd-key
            - bfd-key-send
            - earlier-state
            - earlier-reason
            - earlier-since-ns
    -
      name: path-new
      doc: Add a path to a peer.
      attribute-set: peer
      flags: [admin-perm]
      do:
        request:
          attributes: &path-request
            - name
            - path
    -
      name: path-set
      doc: |
        Give a path another address, port, device or local address. The path
        keeps its session.
      attribute-set: peer
      flags: [admin-perm]
      do:
        request:
          attributes: *path-request
    -
      name: path-del
      doc: Say goodbye on a path, and forget the path.
      attribute-set: peer
      flags: [admin-perm]
      do:
        request:
          attributes:
            - name
            - path
            - force
    -
      name: path-get
      doc: Read the paths of all peers, or of the named one.
      attribute-set: peer
      dump:
        request:
          attributes:
            - name
        reply:
          attributes: *path-request
    -
      name: change
      doc: Carry out several changes, completely or not at all.
      attribute-set: change
      flags: [admin-perm]
      do:
        request:
          attributes:
            - node
            - peer-new
            - peer-set
            - peer-del
            - services
            - groups
            - force
            - check-only
    -
      name: event-get
      doc: |
        Read the events of the ring from number since on, or all of them. The
        first message tells the oldest and the next number even if there is
        no event.
      attribute-set: events
      dump:
        request:
          attributes:
            - since
        reply: &event-reply
          attributes:
            - oldest
            - next
            - event
    -
      name: event-ntf
      doc: Events as they happen, in order, several in one message.
      notify: event-get
      mcgrp: events
    -
      name: stats-get
      doc: Read the counters of this network namespace.
      attribute-set: stats
      do:
        reply:
          attributes:
            - tx-beats
            - tx-answers
            - tx-goodbyes
            - tx-errors
            - rx-beats
            - rx-asks
            - rx-goodbyes
            - rx-drop-size
            - rx-drop-version
            - rx-drop-length
            - rx-drop-header
            - rx-drop-tlv
            - rx-drop-critical
            - rx-drop-destination
            - rx-drop-peer
            - rx-drop-address
            - rx-drop-unsigned
            - rx-drop-signed
            - rx-drop-tag
            - rx-drop-admin
            - rx-drop-echo
            - rx-drop-session
            - rx-drop-replay
            - rx-drop-ended
            - rx-drop-answer-limit
            - stalls
            - mistakes
            - events
            - event-messages
            - event-retries
            - tx-standby
            - gasps-ready
            - drains
            - drain-saves
            - drain-timeouts
            - one-ways
            - rx-bad-services
            - tx-refused
            - tx-dropped
            - fence-overruns
            - rx-drop-ttl
    -
      name: path-stats-get
      doc: |
        Read the counters and histograms of all paths, or of those to the named
        peer.
      attribute-set: path-stats
      dump:
        request:
          attributes:
            - peer
        reply:
          attributes:
            - peer
            - index
            - tx-beats
            - tx-errors
            - rx-beats
            - rx-lost
            - rx-dropped
            - stalls
            - late-max-ns
            - gap-max-ns
            - late
            - gap
            - tx-standby
            - burst
            - tx-refused
            - tx-dropped
    -
      name: service-new
      doc: Add a service to this node. Its state is stopped unless given.
      attribute-set: service
      flags: [admin-perm]
      do:
        request:
          attributes:
            - name
            - state
            - user
            - detect-us
            - unit
            - deadline-us
    -
      name: service-set
      doc: |
        Say what became of a service of this node. If a process reports for it,
        only a maintenance can begin, and end with the state up. A request with
        the unit of the service reports for this unit, and can give a reason,
        an incarnation and a phase. Without an incarnation, the service keeps
        its number and its phase only if the state is unknown.
        A request with renew reports for a service that has a deadline.
      attribute-set: service
      flags: [admin-perm]
      do:
        request:
          attributes:
            - name
            - state
            - reason
            - unit
            - renew
            - incarnation
            - phase
    -
      name: service-del
      doc: Remove a service from this node.
      attribute-set: service
      flags: [admin-perm]
      do:
        request:
          attributes:
            - name
    -
      name: service-get
      doc: Read the services of this node and of all its peers, or of one node.
      attribute-set: service
      dump:
        request:
          attributes:
            - of-node
        reply:
          attributes:
            - name
            - node
            - state
            - reason
            - since-ns
            - user
            - detect-us
            - pid
            - unit
            - listed
            - change-number
            - deadline-us
            - incarnation
            - phase
    -
      name: group-get
      doc: Read the groups of this node, with its leases.
      attribute-set: group
      dump:
        reply:
          attributes:
            - name
            - quorum
            - lease-time-us
            - fence
            - fence-time-us
            - fence-target
            - dry-run
            - subject
            - lease
            - state
            - members
            - present
            - lease-state
            - lease-left-ns
            - overrun
            - needed
            - changing
            - address
            - service
            - preempt-us
            - address-dry-run
            - allow-split-brain
            - follow-leader
            - leadership
            - holder
            - holds
            - holder-changes
            - service-optional
            - yields
            - gate-drops
            - holder-since-ns
            - move-missed
            - former-holder
            - move-reason
            - release-reason
            - release-in-ns
            - release-to
            - run
            - recalled
            - stop-time-us
            - unsettled
    -
      name: member-get
      doc: Read the members of all groups.
      attribute-set: member
      dump:
        reply:
          attributes:
            - name
            - group
            - state
            - difference
            - votes
            - heard-by
            - members
            - witness
            - lease
            - ended-lease
            - token
            - rank
            - candidacy
            - other-addresses
            - other-holders
            - other-service
            - other-preempt
            - its-rank
            - its-members
            - its-quorum
            - waits
            - backers
            - backer-count
            - demoted
            - paths-down
            - unconfirmed
            - yields
            - omits
            - yields-since-ns
            - in-use-by
            - lives
            - holds
            - rolled-back
            - leads
    -
      name: lease-new
      doc: |
        Request a lease with a higher number than before, and arm the fence. A
        cgroup fence needs CAP_KILL. A watchdog or reboot fence needs
        CAP_SYS_BOOT, and so does overrun reset. This fails with ETIME if the
        machine cannot keep the fence time. In a group with run, the request
        has no number.
      attribute-set: group
      flags: [admin-perm]
      do:
        request:
          attributes:
            - name
            - lease
            - watchdog-fd
    -
      name: lease-del
      doc: |
        End the lease without a fence, or free a fenced cgroup. The application
        must have stopped, or its engine must ignore a takeover with the number
        of this lease. This needs the same capability as lease-new. In a group
        with run, the fence acts first. If it finds a process, the cgroup stays
        fenced until the next release.
      attribute-set: group
      flags: [admin-perm]
      do:
        request:
          attributes:
            - name
    -
      name: group-new
      doc: |
        Add a group to this node. It needs a name, 2 to 64 members including
        this node, and either lease-time-us or subject. The next hbctl apply
        can remove the group.
      attribute-set: group
      flags: [admin-perm]
      do: &group-settings
        request:
          attributes:
            - name
            - member
            - quorum
            - lease-time-us
            - fence
            - fence-time-us
            - fence-target
            - dry-run
            - subject
            - overrun
            - address
            - service
            - preempt-us
            - address-dry-run
            - allow-split-brain
            - follow-leader
            - service-optional
            - run
    -
      name: group-set
      doc: |
        Replace a group. This needs the same attributes as group-new. Omitted
        settings get their defaults. This fails while a member holds a lease,
        or while this node is fenced.
      attribute-set: group
      flags: [admin-perm]
      do: *group-settings
    -
      name: group-del
      doc: |
        Remove a group, and forget the number of its last lease. This fails
        while a member holds a lease, or while this node is fenced.
      attribute-set: group
      flags: [admin-perm]
      do:
        request:
          attributes:
            - name
    -
      name: module-get
      doc: Read the version and the features of the loaded module.
      attribute-set: module
      do:
        reply:
          attributes:
            - version
            - features

    -
      name: lease-recall
      doc: |
        Ask the members to give their leases back, because the group is to
        change. Their kernels report the event recall, and grant no new lease.
        The recall ends with the group, or after 10 seconds.
      attribute-set: group
      flags: [admin-perm]
      do:
        request:
          attributes:
            - name
    -
      name: address-move
      doc: |
        Ask the holder of a group's addresses to yield to this member, or else
        to the best other candidate. The event holder tells of success. With
        yields, the request only sets that.
      attribute-set: group
      flags: [admin-perm]
      do:
        request:
          attributes:
            - name
            - holder
            - yields
            - force
    -
      name: leadership-set
      doc: |
        Say whether this node leads, in a group whose addresses follow the
        leader.
      attribute-set: group
      flags: [admin-perm]
      do:
        request:
          attributes:
            - name
            - leadership
    -
      name: node-del
      doc: |
        Close the port of the node with this name, and forget its name and its
        keys. This fails while it has a peer, a group or a service.
      attribute-set: node
      flags: [admin-perm]
      do:
        request:
          attributes:
            - name
    -
      name: program-set
      doc: |
        Report whether this node could run the unit of a group. hb-units does
        so each second. After 9.5 seconds without a report, the node is no
        candidate, and its lease ends if another member is one.
      attribute-set: group
      flags: [admin-perm]
      do:
        request:
          attributes:
            - name
            - candidacy
            - failed
            - stop-time-us
    -
      name: pulse
      doc: |
        Show that the processes of this node run. hb-act does so four times a
        second. Two seconds after the last pulse, the node is demoted in each
        group that has neither run nor follow-leader. That ends with the next
        pulse, when the socket of the last one is closed, or when its thread
        ends.
      attribute-set: node
      flags: [admin-perm]
      do: {}

mcast-groups:
  list:
    -
      name: events
