# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# A part of upgrade.sh: a cluster with a virtual IP, Run and a subscriber on each server goes from
# the release to this tree and back, by the steps of Documentation/install.rst. A client uses
# the address all the time.
#
# web-1 is this machine, and holds whenever apt replaces its packages. The witness web-3 is the unit
# of its package. web-2 needs a module of its own, so it unpacks the same packages, and loads the
# twin of their module; see tests/system/compat/twin.py.

ADDRESS=10.0.0.100 LEASE_SECONDS=5 WEB_2=/drill/web-2

# on NODE COMMAND...
on()
{
	if [[ $1 == web-1 ]]; then
		"${@:2}"
	else
		nsenter -t "$(systemctl show --value -p MainPID web-2)" --mount --net --uts \
			env LD_PRELOAD=/drill/twin.so PATH="$WEB_2/usr/sbin:$PATH" "${@:2}"
	fi
}

# Both programs share the lock, so a second program cannot hide.
write_units()
{
	local units=/etc/systemd/system
	install /dev/stdin /drill/app <<- 'EOF'
		#!/bin/bash
		exec 9> /drill/app.lock
		flock --nonblock 9 || echo twice >> /drill/starts
		echo "$HOSTNAME" >> /drill/starts
		exec sleep infinity
	EOF
	printf '%s\n' '[Service]' Slice=leader.slice ExecStart=/drill/app > $units/app.service
	printf '%s\n' '[Service]' ExecStart=/drill/follow StandardOutput=append:/drill/events.%H \
		> $units/follow.service
	printf '%s\n' '[Service]' NetworkNamespacePath=/run/netns/web-3 |
		install -D -m 0644 /dev/stdin $units/hb-witness@.service.d/network.conf
	install -D -m 0644 -t $WEB_2/units $units/{app,follow}.service
	printf '%s\n' '[Socket]' ListenStream=/run/dbus/system_bus_socket > $WEB_2/units/dbus.socket
	printf '%s\n' '[Service]' 'ExecStart=dbus-daemon --session --address=systemd: --nofork' \
		> $WEB_2/units/dbus.service
	printf '%s\n' '[Unit]' StartLimitIntervalSec=0 '[Service]' Restart=always RestartSec=1 \
		"ExecStart=$WEB_2/usr/sbin/hb-units" StandardOutput=append:$WEB_2/log \
		> $WEB_2/units/hb-units.service
	systemctl daemon-reload
}

write_cluster_file()
{
	hbctl key generate /etc/hb/key
	install -m 0600 /dev/stdin /etc/hb/hb.conf <<- EOF
		[Cluster]
		Key=/etc/hb/key
		Interval=500ms
		[Node web-1]
		Address=10.0.0.1
		[Node web-2]
		Address=10.0.0.2
		[Node web-3]
		Address=10.0.0.3
		[Group app]
		Holders=web-1 web-2
		Address=$ADDRESS/24
		LeaseTime=${LEASE_SECONDS}s
		Fence=cgroup leader.slice
		Run=app.service
	EOF
	cp -a /etc/hb $WEB_2/conf && sed -i 's|cgroup |&web-2/|' $WEB_2/conf/hb.conf
}

# Its systemd is a user's manager, because a PID namespace cannot arm a fence. It leaves the cgroup
# of its unit, because hbctl refuses a fence in there.
boot_web_2()
{
	systemd-run --unit web-2 -p NetworkNamespacePath=/run/netns/web-2 \
		-E XDG_RUNTIME_DIR=/run -E SYSTEMD_UNIT_PATH=$WEB_2/units:/usr/lib/systemd/user \
		-E DBUS_SESSION_BUS_ADDRESS=unix:path=/run/dbus/system_bus_socket \
		-E LD_PRELOAD=/drill/twin.so -E LD_LIBRARY_PATH=$WEB_2/usr/lib/x86_64-linux-gnu \
		unshare --mount --uts sh -ec "hostname web-2
			mkdir /sys/fs/cgroup/web-2
			echo 0 > /sys/fs/cgroup/web-2/cgroup.procs
			mount -t tmpfs none /run
			mount -t tmpfs none /var/lib/hb
			mount --bind $WEB_2/conf /etc/hb
			mkdir -p /run/hb /run/systemd/system
			exec /lib/systemd/systemd --user --log-target=console" &&
		comes on web-2 test -e /run/hb -a ! -e /run/netns -a -e /run/systemd/private &&
		on web-2 systemctl start dbus.socket dbus.service &&
		comes on web-2 busctl status org.freedesktop.systemd1
}

# unpack FOLDER: step 1 on web-2
unpack()
{
	dpkg-deb --extract "$1"/hbctl_*.deb $WEB_2 && dpkg-deb --extract "$1"/libhb0_*.deb $WEB_2 &&
		on web-2 systemctl restart hb-units
}

# subscribe NODE: the subscriber begins with the state of each peer.
subscribe()
{
	on "$1" hbctl wait up all --timeout 3m && on "$1" systemctl start follow &&
		comes sh -c "tail -n 1 /drill/events.$1 | grep 'is up'"
}

# holds NODE: it has the address, and its program was the last to start.
holds()
{
	on "$1" ip address | grep $ADDRESS/ && [[ $(tail -n 1 /drill/starts) == "$1" ]]
}

move_to_web_1()
{
	comes hbctl move app web-1 && comes holds web-1
}

start_cluster()
{
	write_units && write_cluster_file && boot_web_2 && systemctl start hb hb-act hb-units &&
		systemctl start hb-witness@web-3 && insmod /drill/old/ho.ko && unpack /drill/old &&
		on web-2 hbctl apply && subscribe web-1 && subscribe web-2 && move_to_web_1
}

# A move cuts off a request that is under way. So the client and the servers come before other
# processes, and then the only CPU finishes each request at once.
start_client()
{
	local run=(systemd-run -p CPUSchedulingPolicy=fifo -p CPUSchedulingPriority=1)
	local server=(socat 'TCP-LISTEN:7,fork,reuseaddr' PIPE)
	install /dev/stdin /drill/client <<- 'EOF'
		#!/bin/bash
		exec 9<> <(:)
		until read -rt 0.2 -u 9; do
			{ echo >&3 && read -rt 10 -u 3; } 3<> "/dev/tcp/$1/7"
			echo "$EPOCHREALTIME $?" >> /drill/requests
		done
	EOF
	: > /drill/requests
	# Either server may have been elected first.
	sed -i '1 { /web-2/d }' /drill/starts
	"${run[@]}" --unit server-1 "${server[@]}" &&
		"${run[@]}" --unit server-2 -p NetworkNamespacePath=/run/netns/web-2 "${server[@]}" &&
		comes sh -c "ss -Hltn sport = 7 | grep . && ss -N web-2 -Hltn sport = 7 | grep ." &&
		"${run[@]}" --unit client -p NetworkNamespacePath=/run/netns/web-3 /drill/client $ADDRESS &&
		client_goes_on
}

# The client ends another request, so no wait is left out of the count.
client_goes_on()
{
	comes awk "END { exit NR <= $(wc -l < /drill/requests) + 1 }" /drill/requests
}

# witness_gets FOLDER
witness_gets()
{
	apt install --allow-downgrades "$1"/hb-witness_*.deb &&
		hbctl ok-to-stop web-3 --timeout 1min && systemctl restart hb-witness@web-3
}

# web_2_gets FOLDER
web_2_gets()
{
	unpack "$1" && on web-2 hbctl ok-to-stop --claim --timeout 1min && rmmod ho &&
		insmod "$1/ho.ko" && on web-2 hbctl apply && subscribe web-2 &&
		[[ $(< /sys/module/ho/version) == "$(version_of "$1/hb.ko")" ]]
}

# nothing_has_moved FOLDER: the module of this folder is still loaded.
nothing_has_moved()
{
	systemctl is-active app && systemctl is-active follow && holds web-1 &&
		daemons_are_new && runs_module "$1"
}

# reload_web_1 FOLDER
reload_web_1()
{
	bash -ec "$(block install.rst "hbctl module reload")" && runs_module "$1" &&
		subscribe web-1 && comes holds web-2 && comes hbctl check
}

standby_stays_off()
{
	systemctl start app && holds web-2 &&
		grep 'has-lease/app.service was not met' <(systemctl status app)
}

# roll FROM TO: the holder comes last.
roll()
{
	step "the witness" witness_gets "$2"
	step "the standby" web_2_gets "$2"
	step "step 1 on the holder" install_from "$2"
	step "DKMS has installed $(version_of "$2/hb.ko")" is_installed "$2"
	step "the program and the subscriber go on" nothing_has_moved "$1"
	step "steps 2 to 4" reload_web_1 "$2"
}

# A planned move does not wait for the end of a lease.
client_has_lost_nothing()
{
	awk -v most=$LEASE_SECONDS '
		$2 { failed++; next }
		last && $1 - last > gap { gap = $1 - last }
		{ last = $1 }
		END {
			printf "%d requests, %d failed, longest gap %.2f s\n", NR, failed, gap
			exit failed || gap >= most
		}' /drill/requests
}

# has_seen NODE PEER: in each direction, the witness and then the other server leave and return.
has_seen()
{
	diff <(sed -n 's/ is now \(.*\),.*/ \1/p' "/drill/events.$1") \
		<(printf '%s\n' {web-3,"$2",web-3,"$2"}\ {left,up})
}

end_cluster()
{
	on web-2 hbctl ok-to-stop --claim --timeout 1min && rmmod ho &&
		systemctl stop client server-{1,2} follow hb && systemctl stop hb-witness@web-3 web-2 &&
		modprobe -r hb && rm -r /etc/hb/* /var/lib/hb/*
}

chapter=release
step "a cluster with a virtual IP and Run" start_cluster
step "a client" start_client
chapter=upgrade
roll /drill/old /drill
step "systemctl starts no unit on the standby" standby_stays_off
step "web-1 holds again" move_to_web_1
chapter="way back"
roll /drill /drill/old
step "the release starts the unit again" move_to_web_1
# shellcheck disable=SC2034 # step() reads it
chapter="both ways"
step "the client goes on" client_goes_on
ok "the client has lost nothing" client_has_lost_nothing
sed 's/^/# /' /drill/log
ok "the program has started once for each move, and never next to another" \
	diff /drill/starts <(printf 'web-%s\n' 1 2 1 2 1)
ok "the subscriber on web-1 has each event, and no death" has_seen web-1 web-2
ok "so has the subscriber on web-2" has_seen web-2 web-1
grep -H 'is now' /drill/events.* | sed 's/^/# /'
step "the cluster ends" end_cluster
