# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=dash
#
# cross.sh alone|mixed: what the guests of tests/system/packages/cross do. Prints results without
# numbers, and "done" at the end. Busybox's shell would prefer its own ip to /bin/ip.

me=$(uname -m)

# Each step needs those before it, so a failure ends the guest.
ok()
{
	local what="$1"
	shift
	"$@" > /run/log 2>&1 && echo "ok $me: $what" && return
	sed 's/^/# /' /run/log
	echo "not ok $me: $what"
	exit 1
}

# soon COMMAND...: it succeeds within 3 minutes
soon()
{
	for _ in $(seq 180); do
		! "$@" 2> /dev/null || return 0
		sleep 1
	done
	"$@"
}

# cluster INTERVAL NAME NAME NAME LINE...: write a file with a group of all, and a key that each
# guest knows
cluster()
{
	(umask 077 && printf 'known to the guests, and nobody.' | base64 > /run/key)
	printf '%s\n' '[Cluster]' Key=/run/key "Interval=$1" "[Node $2]" Address=10.0.0.1 "[Node $3]" \
		Address=10.0.0.2 "[Node $4]" Address=10.0.0.3 '[Group db]' "Nodes=$2 $3 $4" > /run/hb.conf
	shift 4
	printf '%s\n' "$@" >> /run/hb.conf
}

# node NAME NUMBER
node()
{
	/bin/ip netns add "$1" &&
		/bin/ip link add "to-$1" up master br0 type veth peer name eth0 netns "$1" &&
		/bin/ip -n "$1" addr add "10.0.0.$2/24" dev eth0 && /bin/ip -n "$1" link set eth0 up &&
		hbctl -n "$1" apply /run/hb.conf
}

in_db()
{
	sh -c "echo 0 > /sys/fs/cgroup/db/cgroup.procs && exec /bin/busybox $1"
}

is_killed()
{
	! grep . /sys/fs/cgroup/db/cgroup.procs
}

is_banned()
{
	in_db true 2>&1 | grep 'Operation canceled'
}

# A thaw needs a credit of seconds, which does not fit into a long of 32 bits as nanoseconds.
# shellcheck disable=SC2016 # The inner shell expands it.
thaws()
{
	hbctl -n a service add web detect 500ms &&
		/bin/ip netns exec a sh -c 'exec 3> /dev/hb/service; echo web >&3
			hbctl service wait web state frozen --timeout 1m || exit
			for _ in $(seq 100); do echo works >&3; sleep 0.1; done
			hbctl service wait web state up --timeout 1ms'
}

# Three nodes in namespaces
alone()
{
	mkdir /sys/fs/cgroup/db
	cluster 50ms a b c 'Fence=cgroup db'
	/bin/ip link add br0 up type bridge
	ok "node a" node a 1
	ok "node b" node b 2
	ok "node c" node c 3
	ok "up" hbctl -n a wait up all --timeout 1m
	ok "a lease" soon hbctl -n a lease db request 7
	in_db "sleep 86400" 2> /dev/null &
	ok "a process runs under it" soon grep . /sys/fs/cgroup/db/cgroup.procs
	sleep 1
	/bin/ip link set to-a nomaster
	ok "down" hbctl -n b wait down a --timeout 1m
	ok "the takeover" hbctl -n b wait takeover a --timeout 1m
	ok "the fence has killed the process" is_killed
	ok "no new program starts" is_banned
	ok "the release" hbctl -n a lease db release
	/bin/ip link set to-a master br0
	ok "up again" hbctl -n b wait up a --timeout 1m
	ok "a frozen service is up when it reports again" thaws
	hbctl -n a leave
	ok "left" hbctl -n b wait left a --timeout 1m
	ok "the module unloads" rmmod hb
}

has_come()
{
	hbctl service wait "$1" state up --timeout 3m
}

# One node of three, in real time. Services tell the others how far this node is.
mixed()
{
	local number
	case $me in
	x86_64) number=1 ;;
	aarch64) number=2 ;;
	s390x) number=3 ;;
	esac
	cluster 1s x86_64 aarch64 s390x LeaseTime=30s
	/bin/ip addr add "10.0.0.$number/24" dev eth0
	/bin/ip link set eth0 up
	ok "the mixed cluster" hbctl apply /run/hb.conf
	ok "both other architectures are up" hbctl wait up all --timeout 3m
	ok "they grant a lease" soon hbctl lease db request "$number"
	hbctl lease db release
	hbctl service add "$me" state up
	[ "$me" = x86_64 ] || { ok "a service of x86-64" has_come end && return; }
	ok "a service of arm64" has_come aarch64
	ok "a service of s390x" has_come s390x
	hbctl service add end state up
	ok "their goodbyes at the power-off" hbctl wait left all --timeout 3m
}

ok "the module loads on Linux $(uname -r)" insmod "$HB_KO"
"$1"
echo "done"
