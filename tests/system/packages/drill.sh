#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# The machine is web-1. Its network namespaces web-2 and web-3 are the other nodes.
# `drill.sh others` makes these nodes before hb.service starts, and reports what web-2 sees
# until hb.service has stopped. Without a word, the script follows the README, and then starts a
# cluster as the page for operators says. The short drill ends there. The long one runs
# the other blocks of the pages and reboots. After the reboot it removes the packages. Prints TAP.

exec 2>&1
export PATH=$PATH:/usr/sbin HOME=/root
shopt -s nullglob
METRICS=/var/lib/prometheus/node-exporter

others()
{
	local node
	# A port that leaves the bridge must be deaf. It would still accept packets if the bridge had
	# taken its address, or if it answered ARP.
	ip link add br0 address 02:00:00:00:00:01 type bridge
	ip addr add 10.0.0.1/24 dev br0
	ip link set br0 up
	for node in 2 3; do
		ip netns add web-$node
		ip link add web-$node master br0 type veth peer name eth0 netns web-$node
		ip link set web-$node arp off up
		ip -n web-$node addr add 10.0.0.$node/24 dev eth0
		ip -n web-$node link set eth0 up
		[[ ! -e /etc/hb/hb.conf ]] || hbctl -n web-$node apply
	done
	systemd-notify --ready
	# The start of a monitor would load the module, which the README does by hand.
	while :; do
		[[ ! -e /etc/hb/hb.conf ]] || hbctl -n web-2 monitor >> /drill/seen
		sleep 1
	done
}

# ok WHAT COMMAND...
ok()
{
	"${@:2}" > /drill/log 2>&1 || { sed 's/^/# /' /drill/log && printf 'not '; }
	echo "ok $(($(cat /drill/n 2> /dev/null) + 1)) $1"
	echo $(($(cat /drill/n 2> /dev/null) + 1)) > /drill/n
}

# block DOCUMENT WORDS: print the block that begins with these words, and remember that it
# was used
block()
{
	local file
	for file in /drill/blocks/"$1".*; do
		[[ $(head -n 1 "$file") == "$2"* ]] || continue
		touch "$file.used"
		cat "$file"
		return
	done
	echo "echo 'There is no such block.'; false"
	return 1
}

# run DOCUMENT WORDS: run this block
run()
{
	ok "$1: $2" bash -ec "cd /drill; $(block "$1" "$2")"
}

# leave_out DOCUMENT WORDS REASON: do not run this block
leave_out()
{
	if block "$1" "$2" > /dev/null; then
		echo "# not run, because $3: $1: $2"
	else
		run "$1" "$2"
	fi
}

# all_used DOCUMENT [TITLE]: each block of the document, or of this main section, was run or left out
all_used()
{
	local file blocks=0 bad=0
	for file in /drill/blocks/"$1".*[0-9]; do
		[[ $# -eq 1 || $(< "$file.title") == "= $2" ]] || continue
		blocks=$((blocks + 1))
		[[ ! -e $file.used ]] || continue
		echo "${file##*/}: $(head -n 1 "$file")"
		bad=1
	done
	((blocks && !bad))
}

# The other nodes have the files of this one.
scp()
{
	[[ $* == "-p /etc/hb/hb.conf /etc/hb/key root@web-"[23]":/etc/hb/" ]]
}

ssh()
{
	[[ ${*:2} == "hbctl apply" ]] && hbctl -n "${1#root@}" apply
}
export -f scp ssh

is_up()
{
	[[ $(hbctl -j peer show web-2) == *'"state":"up"'*'"ups":1,'* ]]
}

# wait_up NODE...
wait_up()
{
	local node
	for node; do
		timeout 60 sh -c "until hbctl -j peer show $node | grep -q '\"state\":\"up\"'; do
			sleep 0.1; done" || { hbctl; return 1; }
	done
}

# prints COMMAND PATTERN: the command prints a line that matches, after the cable of web-2 was
# pulled
prints()
{
	local command
	: > /drill/printed
	timeout 300 bash -c "$1" > /drill/printed &
	command=$!
	# A monitor begins with a snapshot, after its subscription. A filter can hide that line.
	[[ $1 == *"|"* ]] || timeout 60 sh -c "until [ -s /drill/printed ]; do sleep 0.1; done"
	ip link set web-2 nomaster
	timeout 60 sh -c "until grep -qE '$2' /drill/printed; do sleep 0.1; done"
	set -- $?
	kill $command
	ip link set web-2 master br0
	cat /drill/printed
	return "$1"
}

# trial COMMANDS: as on a machine that has no units of hb. The trial leaves no file behind for the
# packages, whose first start follows.
trial()
{
	mkdir -p {/drill/trial,}/{etc/hb,var/lib/hb,run/hb,run/systemd}
	# shellcheck disable=SC2016 # for the inner shell
	unshare --mount bash -ec 'for folder in /etc/hb /var/lib/hb /run/hb /run/systemd; do
		mount --bind "/drill/trial$folder" "$folder"; done; cd /drill; eval "$0"' "$1"
}

# shows SAMPLE COMMAND: the command soon prints each line of this sample in the README. Those are
# shortened, and a silence varies.
shows()
{
	local line
	while read -r line; do
		trial "timeout 60 sh -c 'until $2 2>&1 | grep -F \"${line% silent*}\"; do sleep 0.2; done'" ||
			{ trial "$2"; return 1; }
	done < <(block README.md "$1" | tail -n +2)
}

# tests/system/packages/disk has run the gcc of the README.
two_nodes()
{
	local monitor follow commands
	commands=$(block README.md "hbctl node set")
	ok "README.md: hbctl key generate" trial 'hbctl key generate /etc/hb/key'
	ok "README.md: two commands on web-1" trial "$commands"
	ok "README.md: and on web-2" trial "$(sed 's/web-2/web-1/; s/name web-1/name web-2/
		s/10.0.0.2/10.0.0.1/; s/^hbctl/& -n web-2/' <<< "$commands")"
	ok "two nodes are enough" wait_up web-2
	hbctl monitor > /drill/printed &
	monitor=$!
	env -C /drill/checkout sh -c "exec $(block README.md gcc | tail -n 1)" > /drill/followed &
	follow=$!
	ok "README.md: ./follow" soon "grep -x 'web-2 is up' /drill/followed && [ -s /drill/printed ]"
	ip link set web-2 nomaster
	ok "README.md: hbctl monitor" shows "$ hbctl monitor" "cat /drill/printed"
	ok "the example has the death" soon "grep -x 'web-2 is down' /drill/followed"
	kill $monitor $follow
	ip link set web-2 master br0
	ok "web-2 returns" wait_up web-2
}

# The README's steps. The files of the packages stand in for those of a built checkout.
readme()
{
	leave_out README.md "make demo" "these are stages of tests/run"
	ok "the module of the package has replaced that of make install" \
		sh -c 'modinfo -n hb | grep /updates/dkms/'
	mkdir /drill/build /drill/kmod
	ln -s /usr/sbin /drill/build/hbctl
	xz -dcf "$(modinfo -n hb)" > /drill/kmod/hb.ko
	# DKMS has built the module.
	ok "README.md: insmod" trial "$(block README.md "apt update" | sed '/^apt/d; s/^make .*&& //')"
	two_nodes
	ok "every block of the README was used" all_used README.md
	ok "rmmod" rmmod hb
	printf '[Cluster]\nKey=/etc/hb/key\nWatch=ring 8\nMembers=kubernetes\n' > /drill/kube.conf
	ok "a kubelet without a lease needs no module" \
		sh -c 'hb-kube --wait /drill/kube.conf && [ ! -d /sys/module/hb ]'
}

# The first start of the packages' units. tests/system/packages/disk has run the block's `apt`.
cluster()
{
	ok "install.rst: modprobe" \
		bash -ec "$(block install.rst "apt install linux-headers" | grep -v ^apt)"
	block cluster.rst "[Cluster]" > /etc/hb/hb.conf
	run cluster.rst "hbctl key generate"
	run cluster.rst "for node in"
	ok "up under systemd" wait_up web-2 web-3
	# This script is a unit, so `hbctl apply` has not waited for the start.
	ok "hb.service runs" wait_active hb
	ok "its first start succeeded" test "$(systemctl show --value -p NRestarts hb)" = 0
	ok "every user finds hbctl" setpriv --reuid nobody env PATH=/usr/bin:/bin hbctl status
	ok "the sample is right" hbctl apply --syntax /usr/share/doc/hbctl/examples/hb.conf
	ok "the guides are there" test -s /usr/share/doc/hbctl/Documentation/monitoring.rst
	ok "hb-act runs" wait_active hb-act
	ok "hb-units runs" wait_active hb-units
	ok "a reload changes nothing" sh -c 'systemctl reload hb && hbctl apply --diff'
	daemons
	health_check
}

# add_check COMMAND USER: an emulated machine needs more than a second to start a program.
add_check()
{
	{
		block services.rst "[Service www]" | sed "s|^Check=.*|Check=$1|"
		printf '%s\n' "User=$2" CheckInterval=3s CheckTimeout=10s
	} >> /etc/hb/hb.conf
	systemctl reload hb
}

checker()
{
	systemctl show --value -p MainPID hb-check@www
}

# hb.service starts the checker from within its sandbox. An upgrade runs the same script of the package.
health_check()
{
	local old
	cp /etc/hb/hb.conf /drill/unchecked.conf
	ok "a file with a check" add_check "test ! -e /run/sick" nobody
	ok "the check passes" sees www up
	old=$(checker)
	ok "the package is configured again" /var/lib/dpkg/info/hbctl.postinst configure 0.9.0
	ok "that restarts the checker" test "$(checker)" -ne "$old" -a "$(checker)" -ne 0
	ok "and keeps the state" sh -c '! hbctl events | grep "www.*up ->"'
	touch /run/sick
	ok "the check fails" sees www failed
	ok "the journal says how" sh -c 'journalctl -u hb-check@www | grep "exits with 1"'
	cp /drill/unchecked.conf /etc/hb/hb.conf
	ok "a file without the check" hbctl apply
	ok "the checker stops" test "$(checker)" -eq 0
}

# is_protected DAEMON: in the sandbox of its unit
is_protected()
{
	local pid
	pid=$(systemctl show --property MainPID --value "$1")
	chrt -p "$pid" | grep SCHED_FIFO && grep '^VmLck:.*[1-9]' "/proc/$pid/status"
}

daemons()
{
	ok "hb-act comes before other processes" is_protected hb-act
	ok "so does hb-units" is_protected hb-units
	sed -i 's/^\[Cluster\]$/&\nDryRun=yes/' /etc/hb/hb.conf
	ok "a reload reaches hb-act" sh -c '! hbctl apply --diff && systemctl reload hb &&
		hbctl apply --diff'
	sed -i '/^DryRun=yes$/d' /etc/hb/hb.conf
	[[ ! -e /bin/kill ]] || mv /bin/kill /bin/kill.away
	ok "hb-act reloads without the program kill" systemctl reload hb-act
	[[ ! -e /bin/kill.away ]] || mv /bin/kill.away /bin/kill
	ok "and has the file then" timeout 60 sh -c 'until hbctl apply --diff; do sleep 0.1; done'
}

# tests/integrations/kube runs this unit against a real control plane.
kubernetes()
{
	local gate=/etc/systemd/system/kubelet.service.d
	ok "hb-kube is enabled" systemctl is-enabled hb-kube
	ok "and ends without Kubernetes" soon "systemctl show hb-kube | grep -x ExecMainCode=1"
	ok "its script is there" test -x /usr/share/hb/kubernetes/kubeconfig
	run kubernetes.rst "install -D"
	ok "hb-kube stays while a kubelet waits for it" sh -c '! dpkg --remove hb-kube'
	rm -r $gate
}

upgrade()
{
	systemctl stop hb-act
	ok "an upgrade" dpkg -i /drill/hbctl_*.deb
	ok "stopped actions stay stopped" sh -c '! systemctl is-active hb-act'
	systemctl start hb-act
	ok "still up, in the same life" is_up
}

wait_active()
{
	timeout 60 sh -c "until systemctl is-active $1; do sleep 0.1; done" ||
		{ journalctl -u hb-act -u "$1"; return 1; }
}

# Documentation/integrations/actions.rst: one unit starts when web-2 dies, and another one needs web-2.
actions()
{
	cat > /etc/systemd/system/failover.service <<- EOF
		[Service]
		ExecStart=/bin/sleep infinity
	EOF
	cat - /etc/systemd/system/failover.service > /etc/systemd/system/client.service <<- EOF
		[Unit]
		BindsTo=hb-up@web-2.target
		After=hb-up@web-2.target
		[Install]
		WantedBy=hb-up@web-2.target
	EOF
	systemctl add-wants hb-down@web-2.target failover.service 2> /dev/null
	ok "a unit that needs a living node" systemctl enable --now client
	ip link set web-2 nomaster
	ok "a unit starts when the node dies" wait_active failover
	ok "the journal has the death" journalctl --grep down HB_PEER=web-2 HB_STATE=down \
		MESSAGE_ID=c6f0d3d1ac2f4b0e8a40a1f8b1a7d0e1
	ok "so has the journal of hb" journalctl -u hb --grep "web-2 up -> down"
	ok "the other unit stops" sh -c '! systemctl is-active client'
	ok "it can't start" sh -c '! systemctl start client'
	ip link set web-2 master br0
	ok "it starts when the node returns" wait_active client
}

# sees SERVICE STATE: at web-2
sees()
{
	hbctl -n web-2 service wait "$1" state "$2" --timeout 2m ||
		{ hbctl service; journalctl -n 20 -u hb-units -u 'hb-check@*'; return 1; }
}

# signal NAME UNIT: to its main process
signal()
{
	kill "-$1" "$(systemctl show --value -p MainPID "$2")"
}

# Documentation/services.rst, with Debian's nginx and PostgreSQL
services()
{
	local pg pair
	pg=postgresql@$(ls /etc/postgresql)-main.service
	block services.rst "[Service web]" >> /etc/hb/hb.conf
	ok "a file with services" hbctl apply
	hbctl service add all unit postgresql.service
	hbctl service add pg unit "$pg"
	systemctl enable --quiet --now nginx
	systemctl start postgresql
	ok "a unit without a process" sees all unknown
	for pair in web:nginx "pg:$pg"; do
		ok "$pair runs" sees "${pair%:*}" up
		signal KILL "${pair#*:}"
		ok "$pair is killed" sees "${pair%:*}" exited
		systemctl restart "${pair#*:}"
		ok "$pair restarts" sees "${pair%:*}" up
	done
	cp /etc/hb/hb.conf /drill/unchecked.conf
	ok "a file with a check" add_check pg_isready postgres
	ok "PostgreSQL answers" sees www up
	signal STOP "$pg"
	ok "PostgreSQL hangs" sees www failed
	signal CONT "$pg"
	ok "PostgreSQL answers again" sees www up
	cp /drill/unchecked.conf /etc/hb/hb.conf
	hbctl apply
	systemctl stop postgresql
	ok "a planned stop" sees pg stopped
	systemctl stop hb-units
	ok "nobody follows the unit" sees web unknown
	systemctl start hb-units
	hbctl -n web-2 events | sed -n '/SERVICE/s/^/# /p'
}

operations()
{
	leave_out install.rst "apt update && apt build-dep" \
		"tests/system/packages/run built the packages"
	leave_out cluster.rst "$ hbctl" "it is output"
	leave_out cluster.rst "HB CRITICAL" "it is output"
	leave_out monitoring.rst "apt install prometheus" "this machine has no network"
	leave_out monitoring.rst "rule_files:" "the Prometheus server reads it"
	leave_out monitoring.rst "WARNING: hb-act" "it is output, which tests/daemons/health checks"
	leave_out monitoring.rst "echo 'command[check_hb]" "this machine has no NRPE"
	leave_out monitoring.rst "object CheckCommand" "Icinga reads it"
	run monitoring.rst "hbctl wait up all"
	ok "doctor finds no problem" hbctl doctor
	ok "monitoring.rst: hbctl -j monitor" \
		prints "$(block monitoring.rst "hbctl -j monitor")" '"peer": "web-2"'
	actions
	services
	run monitoring.rst "hbctl wait up all"
	install -d -o nobody "$METRICS"
	systemctl enable --now hb-metrics.timer
	ok "metrics" new_metrics
	run install.rst "hbctl module reload"
	run cluster.rst "for node in"
	ok "up with the new module" wait_up web-2 web-3
	ok "no daemon has failed for it" sh -c '! journalctl -b -u hb-act -u hb-units |
		grep "Failed with result"'
}

# Wait until the timer has written them
new_metrics()
{
	rm -f "$METRICS/hb.prom"
	timeout 60 sh -c "until grep -s 'hb_peer_state.*up' $METRICS/hb.prom; do sleep 0.1; done" ||
		{ journalctl -u 'hb-metrics*'; return 1; }
}

finish()
{
	ok "no unit of hb has failed" sh -c '! systemctl --failed --plain --no-legend | grep ^hb'
	echo "1..$(< /drill/n)"
	exec systemctl poweroff --force
}

first_boot()
{
	# shellcheck source=tests/system/packages/frr.sh
	[[ $(< /drill/length) != frr ]] || { . /drill/frr.sh; finish; }
	# shellcheck source=tests/system/packages/witness.sh
	[[ $(< /drill/length) != witness ]] || { . /drill/witness.sh; finish; }
	# shellcheck source=tests/system/packages/upgrade.sh
	[[ $(< /drill/length) != upgrades ]] || { . /drill/upgrade.sh; finish; }
	[[ $(< /drill/length) == patroni ]] || readme
	cluster
	# shellcheck source=tests/system/packages/address.sh
	[[ $(< /drill/length) != patroni ]] || . /drill/address.sh
	# shellcheck source=tests/system/packages/patroni.sh
	[[ $(< /drill/length) != patroni ]] || . /drill/patroni.sh
	# shellcheck source=tests/system/packages/neighbours.sh
	[[ $(< /drill/length) != neighbours ]] || { . /drill/neighbours.sh; finish; }
	[[ $(< /drill/length) == patroni ]] || kubernetes
	[[ $(< /drill/length) == long ]] || finish
	upgrade
	operations
	leave_out cluster.rst "udp dport" "it is a part of the user's own ruleset"
	leave_out cluster.rst "cp /usr/share/doc/hbctl/examples/notrack.nft" "no table is full here"
	leave_out cluster.rst "sysctl net.ipv4.neigh" "no table is full here"
	leave_out monitoring.rst "DOWN " "it is output"
	ok "every block for Debian was used" all_used install.rst "Install on Debian"
	ok "every block of cluster.rst was used" all_used cluster.rst
	ok "every block of monitoring.rst was used" all_used monitoring.rst
	touch /drill/rebooted
	systemctl reboot
}

# The files that remain
leftovers()
{
	local left
	left=$(ls -d /etc/hb /run/hb /lib/modules/*/updates/dkms/hb* /usr/src/hb* /var/lib/dkms/hb \
		/var/lib/hb /sys/module/hb /etc/systemd/system/*/hb.service \
		/var/lib/systemd/deb-systemd-helper-*/hb* "$METRICS"/hb.* 2> /dev/null)
	echo "$left"
	[[ ! $left ]]
}

# soon COMMAND: the shell command succeeds within three minutes
soon()
{
	timeout 180 sh -c "until $1; do sleep 1; done" ||
		{ hbctl; journalctl -n 30 -u app -u 'hb*' -u serf; return 1; }
}

# hb-etcd with the unit of the package. `sleep` stands for the application.
leader_key()
{
	local node ttl
	echo LEADER_KEY=/app/leader > /etc/hb/etcd-app.env
	printf '%s\n' '[Group app]' 'Nodes=web-1 web-2 web-3' 'Fence=cgroup app.slice' \
		LeaseTime=5s >> /etc/hb/hb.conf
	for node in 2 3; do
		hbctl -n web-$node apply > /dev/null
	done
	hbctl apply > /dev/null
	systemctl start etcd
	systemd-run --collect --unit app --slice app.slice sleep 1d
	read -r _ ttl _ < <(etcdctl lease grant 100000)
	etcdctl put --lease "$ttl" /app/leader web-1
	systemctl enable --now hb-etcd@app
	ok "the lease" soon "hbctl lease app"
	systemctl stop hb
	systemctl start hb
	ok "a restart of hb kills nothing" soon "hbctl lease app && ! hbctl events | grep FENCED"
	hbctl peer disable all
	ok "the fence" soon "hbctl events | grep FENCED"
	hbctl peer enable all
	ok "the key is free" soon "! etcdctl get /app/leader | grep web"
	systemctl disable --now hb-etcd@app
	systemctl stop etcd
}

# Documentation/integrations/rings.rst, on a node that had other peers before
ring()
{
	rm /etc/hb/key
	run rings.rst "hbctl key generate"
	sed -i s/eth0/br0/ /etc/serf/hb.json
	run rings.rst "systemctl restart serf"
	ok "serf knows the members" soon "hbctl members web-1 | grep 10.0.0.1"
	ok "the ring replaces the peers" soon "! hbctl peer show web-2"
}

second_boot()
{
	ok "the goodbye says reboot" grep 'LEFT *web-1 up -> left reason reboot' /drill/seen.1
	ok "up again without help" wait_up web-2 web-3
	ok "the service is back" sees web up
	ok "new metrics" new_metrics
	leader_key
	ring
	systemctl stop others
	ip netns del web-2
	ip netns del web-3
	ok "purge" apt-get purge -qy hbctl hb-dkms hb-kube
	ok "nothing is left" leftovers
	ok "nothing runs" sh -c '! systemctl is-active hb hb-act hb-units hb-ring'
	finish
}

if [[ ${1:-} == others ]]; then
	[[ ! -e /drill/seen ]] || mv /drill/seen /drill/seen.1
	others
elif [[ -e /drill/rebooted ]]; then
	second_boot
else
	first_boot
fi
