#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# hbctl doctor finds each problem, and finds none where there is none.

# shellcheck source-path=SCRIPTDIR
. "$(dirname "$0")/lib.sh"

test_problems_of_this_machine()
{
	local option problems expected=config
	for option in highres=off:timers isolcpus=1:cpus threadirqs:threads; do
		[[ $(< /proc/cmdline) != *"${option%:*}"* ]] || expected+=" ${option#*:}"
	done
	problems=$("$HBCTL" -j doctor | jq -r 'map(.check) | join(" ")')
	# A real machine can have more problems, such as a slow clock.
	[[ ${HB_VEHICLE:-} ]] || problems=$(grep -owE "${expected// /|}" <<< "$problems" | xargs)
	check_eq problems "$problems" "$expected"
	"$HBCTL" doctor > "$TMP/doctor"
	check_eq "exit code" $? 3
	note "$(< "$TMP/doctor")"
}

# finds NS CHECK: doctor reports a problem with this name
finds()
{
	hb "$1" -j doctor | grep -qF "\"check\":\"$2\""
}

# rules NS HOOK RULE: the only rules of the firewall; packets are dropped by default
rules()
{
	ip netns exec "$1" nft -f - <<- EOF
		flush ruleset
		table inet t {
			chain c { type filter hook $2 priority 0; policy drop; $3; }
		}
	EOF
}

test_firewall()
{
	local hook
	for hook in input output; do
		rules "$A" $hook "tcp dport 22 accept"
		watch_each_other
		check "$hook" finds "$A" firewall
		check_not "the other node has no firewall" finds "$B" firewall
		rules "$A" $hook "udp dport 7000-8000 accept"
		both_up
		check_not "$hook, port open" finds "$A" firewall
	done
	ip netns exec "$A" nft flush ruleset
}

test_a_dead_peer_is_no_firewall()
{
	meet
	silence "$B"
	wait_for "$A" b down
	check_not "dead peer" finds "$A" firewall
	unsilence "$B"
}

test_the_file_and_the_key()
{
	# A file of the machine itself is not ours to replace.
	[[ ! $(ls -A /etc/hb 2> /dev/null) ]] || skip "this machine has a cluster file" || return
	mkdir -p /etc/hb
	"$HBCTL" key generate /etc/hb/key
	printf '[Cluster]\nKey=/etc/hb/key\n' > /etc/hb/hb.conf
	check "a mistake" finds "$A" file 2> /dev/null
	printf '[Node %s]\nAddress=10.0.0.%s\n' a 1 b 2 >> /etc/hb/hb.conf
	check "not applied" finds "$A" file
	hb "$A" apply > /dev/null
	check_not "applied" finds "$A" file
	check "another key" busywait finds "$A" peer
	rm /etc/hb/{key,hb.conf}
	rmdir /etc/hb 2> /dev/null	# not if isolate.sh has mounted it
	hb "$A" node set key-file "$TMP/key"
}

test_mtu()
{
	hb "$B" peer del all
	ip -n "$A" link set eth0 mtu 131
	watch_each_other
	check "131 bytes" finds "$A" mtu
	ip -n "$A" link set eth0 mtu 132
	ip -n "$A" route flush cache
	both_up
	ip -n "$A" link set eth0 mtu 1500
	plug "$A" eth0 1 0
}

test_port()
{
	local C
	setup_ns C
	check_not "free port" finds "$C" port
	fakepeers "$C" 127.0.0.1
	check "port in use" finds "$C" port
}

# pretend COMMANDS: what doctor reports after these commands changed files, for itself only
pretend()
{
	unshare --mount sh -ec "$1; exec $HBCTL -j doctor" > "$TMP/json"
	[[ -s $TMP/json ]] || fail "$1"
	jq -r 'map(.check) | join(" ")' "$TMP/json"
}

# pretend_line FILE LINE
pretend_line()
{
	echo "$2" > "$TMP/line"
	pretend "mount --bind $TMP/line $1"
}

test_other_machines()
{
	local crash=/sys/kernel/kexec_crash_loaded
	check "slow clock" grep -qw clock \
		<(pretend_line /sys/devices/system/clocksource/clocksource0/current_clocksource hpet)
	check "no module" grep -qw module <(pretend "mount -t tmpfs none /sys/module")
	[[ ! -e $crash ]] || check "crash kernel" grep -qw panic <(pretend_line $crash 1)
}

# cpus ONLINE ISOLATED
cpus()
{
	pretend "cd /sys/devices/system; mount -t tmpfs none cpu
		echo $1 > cpu/online; echo $2 > cpu/isolated"
}

test_lists_of_cpus_and_kernels()
{
	check "one CPU is left" grep -qw cpus <(cpus 0-3,8 1-3,8-9)
	check_not "two CPUs are left" grep -qw cpus <(cpus 0-3,8 1-3,9)
	pretend "mkdir -p /boot /lib/modules; mount -t tmpfs none /boot
		mount -t tmpfs none /lib/modules; $(with_module 6.9); $(with_module "$(uname -r)")
		touch /boot/vmlinuz-6.9 /boot/vmlinuz-6.10 /boot/vmlinuz-6.8" > /dev/null
	check "the newest kernel" grep -q "Kernel 6.10 has no module" "$TMP/json"
}

# after_insmod COMMANDS: run them in A, on a machine that has a kernel, but has never installed hb
after_insmod()
{
	in_ns "$A" unshare --mount sh -ec "for folder in /boot /lib/modules /var/lib /etc/hb /run/hb; do
			mkdir -p \$folder; mount -t tmpfs none \$folder
		done
		touch /boot/vmlinuz-$(uname -r); PATH=${HBCTL%/*}:\$PATH; $1"
}

# A node that commands have configured, without a cluster file
test_insmod_and_commands_are_enough()
{
	local C problems
	setup_ns C
	check_not "before the first command" grep -iE 'dkms|/etc/hb' \
		<(A=$C after_insmod 'hbctl; hbctl check || hbctl doctor')
	check_not "before the first peer" grep -iE 'dkms|file' \
		<(A=$C after_insmod 'hbctl node set name c; hbctl; hbctl check || hbctl doctor')
	meet interval 100ms multiplier 10
	check_not hbctl grep -E 'WARNING|file' <(after_insmod hbctl)
	refuse 0 "HB OK" after_insmod 'hbctl check'
	# The machine can have problems of its own.
	problems=$(after_insmod 'hbctl -j doctor' |
		jq -c 'map(.check) - ["timers", "clock", "cpus", "panic", "threads"]')
	check_eq problems "$problems" "[]"
	[[ $(after_insmod 'hbctl -j doctor') != "[]" ]] ||
		refuse 0 "Note: Commands have configured this node" after_insmod 'hbctl doctor'
}

# with_a_file COMMANDS: after_insmod, on a node that has applied a cluster file
with_a_file()
{
	after_insmod "printf '%s\n' [Cluster] Key=$TMP/key '[Node a]' Address=10.0.0.1 '[Node b]' \
		Address=10.0.0.2 > /etc/hb/hb.conf; hbctl apply; hbctl wait up all --timeout 20s; $1"
}

# An upgrade of hb-dkms removes the old files before it builds, and the loaded module runs on.
test_the_next_boot_finds_no_module()
{
	local text dkms="mkdir -p /var/lib/dkms/hb" running
	running=$(uname -r)
	text="Kernel $running has no module hb, and probably boots next"
	hb "$B" node set name b key-file "$TMP/key"
	hb "$B" peer add a addr 10.0.0.1
	refuse 1 "$text" with_a_file "$dkms; hbctl check"
	refuse 0 'problem="next-kernel",level="warning"' with_a_file "$dkms; hbctl metrics"
	check_not "DKMS is there" grep "Install hb-dkms" <(with_a_file "$dkms; hbctl doctor")
	refuse 3 "Install hb-dkms, run" with_a_file "hbctl doctor"
	# The name of this image is no release.
	refuse 1 "$text" with_a_file "$dkms; mv /boot/* /boot/vmlinuz-linux; hbctl check"
	refuse 1 "Kernel 99.1 has no" with_a_file "$dkms; rm /boot/*
		mkdir -p /lib/modules/99.1/kernel /lib/modules/99.2; hbctl check"
	refuse 1 "Kernel 99-4.13.el9 has no" with_a_file "cd /boot
		touch vmlinuz-99-4.el9 vmlinuz-99-4.13.el9 vmlinuz-99-4.13.el9.old; hbctl check"
	refuse 0 "$text" with_a_file "hbctl ok-to-stop"
	check_not "without a file" grep "boots next" <(after_insmod "hbctl ok-to-stop 2>&1")
	# A container
	refuse 0 "HB OK" with_a_file "rm /boot/*; hbctl check"
	refuse 0 "HB OK" with_a_file "$dkms; $(with_module "$running"); hbctl check"
}

# with_module RELEASE: commands that install a file as its module
with_module()
{
	echo "mkdir -p /lib/modules/$1/dkms; echo ELF > /lib/modules/$1/dkms/hb.ko"
	echo "echo dkms/hb.ko: > /lib/modules/$1/modules.dep"
}

# DKMS takes its work for done, so 'dkms autoinstall' would do nothing.
test_a_lost_file_is_installed_again()
{
	local running how loss
	running=$(uname -r)
	how="Run 'dkms install --force hb/1.2.3 -k $running'"
	hb "$B" node set name b key-file "$TMP/key"
	hb "$B" peer add a addr 10.0.0.1
	for loss in ": > dkms/hb.ko" "rm dkms/hb.ko" ": > modules.dep"; do
		loss="mkdir -p /var/lib/dkms/hb; $(with_module "$running")
			ln -s 1.2.3/$running/x86_64 /var/lib/dkms/hb/kernel-$running-x86_64
			(cd /lib/modules/$running; $loss)"
		refuse 3 "$how" with_a_file "$loss; hbctl doctor"
	done
	refuse 3 "$how" after_insmod "$loss; mount -t tmpfs none /sys/module; hbctl doctor"
}

# with_kernels RELEASE...: commands that install them, and the module for those with a + before it
with_kernels()
{
	local release
	for release; do
		echo "touch /boot/vmlinuz-${release#+}; mkdir /lib/modules/${release#+}"
		[[ $release != +* ]] || with_module "${release#+}"
	done
}

# The other flavour sorts last.
test_the_running_flavour_boots_again()
{
	local own other=99.1-2-zz
	own=$(uname -r | sed -E 's/^[^-]*(-[0-9][^-]*)?/99.1-2/')
	hb "$B" node set name b key-file "$TMP/key"
	hb "$B" peer add a addr 10.0.0.1
	refuse 1 "Kernel $own has no" with_a_file "$(with_kernels "$own" "+$other"); hbctl check"
	refuse 1 "Kernel 99.1-3-zz has no" \
		with_a_file "$(with_kernels "+$own" 99.1-3-zz); hbctl check"
	refuse 0 "HB OK" with_a_file "$(with_kernels "+$own" $other); hbctl check"
	refuse 1 "Kernel $other has no" with_a_file "$(with_kernels "+$own" $other)
		mkdir /boot/grub; touch /boot/grub/grub.cfg; hbctl check"
}

test_a_rebuilt_kernel_of_debian_13_is_newer()
{
	local old=99.1+deb13-amd64 new=99.1+deb13+1-amd64 running
	running=+$(uname -r)
	hb "$B" node set name b key-file "$TMP/key"
	hb "$B" peer add a addr 10.0.0.1
	refuse 1 "Kernel $new has no" with_a_file "$(with_kernels "$running" +$old $new); hbctl check"
	refuse 0 "HB OK" with_a_file "$(with_kernels "$running" $old +$new); hbctl check"
}

# signing_remedy COMMANDS: what doctor says after them, with Secure Boot and without the module
signing_remedy()
{
	pretend "for folder in /lib/modules /var/lib /etc/dkms /sys/module /sys/firmware; do
			mkdir -p \$folder; mount -t tmpfs none \$folder
		done
		mkdir -p /sys/firmware/efi /sys/module/module/parameters
		echo Y > /sys/module/module/parameters/sig_enforce; $1" > /dev/null
	cat "$TMP/json"
}

test_secure_boot()
{
	local dkms="mkdir -p /var/lib/dkms/hb" built signed settings=/etc/dkms/framework.conf
	local ubuntu=/var/lib/shim-signed/mok/MOK.der on_ubuntu
	built="$dkms; $(with_module "$(uname -r)")"
	on_ubuntu="$built; mkdir -p ${ubuntu%/*}; touch $ubuntu"
	signed="$built; touch /var/lib/dkms/mok.pub"
	check "in a checkout" grep "needs a signed module.*dkms autoinstall" <(signing_remedy :)
	check_not insmod grep insmod <(signing_remedy :)
	check "DKMS lacks the headers" grep "DKMS has not built it.*dkms autoinstall" \
		<(signing_remedy "$dkms")
	check "the key of DKMS" grep "mokutil --import /var/lib/dkms/mok.pub" \
		<(signing_remedy "$signed; echo '# mok_certificate=/site.der' > $settings")
	check "the key of Ubuntu" grep "mokutil --import $ubuntu" <(signing_remedy "$on_ubuntu")
	check "both keys" grep "mokutil --import /var/lib/dkms/mok.pub" \
		<(signing_remedy "$on_ubuntu; touch /var/lib/dkms/mok.pub")
	check "a site's own key" grep mok_certificate <(signing_remedy "$built")
	check "a site's later key" grep mok_certificate <(signing_remedy "$signed
		mkdir $settings.d; echo mok_certificate=/site.der > $settings.d/site.conf")
	check "lockdown without EFI" grep "no key can be enrolled" \
		<(signing_remedy "$signed; rmdir /sys/firmware/efi")
}

# remedy_with PROGRAM [RELEASE [METAPACKAGE]]: for a kernel without hb, where this program installs
# packages
remedy_with()
{
	mkdir -p "$TMP/$1/bin"
	touch "$TMP/$1/bin/$1"
	# An installed hbctl is in /usr/bin.
	cp "$(type -P "$HBCTL")" "$TMP/$1/bin"
	pretend "mkdir -p /boot; mount -t tmpfs none /boot; touch /boot/vmlinuz-${2:-9.1-2-azure}
		mkdir -p /usr/share/doc; mount -t tmpfs none /usr/share/doc; mkdir -p /usr/share/doc/${3:-}
		mount -t tmpfs none /sys/module; mount --bind $TMP/$1/bin /usr/bin" > /dev/null
	cat "$TMP/json"
}

test_remedies_fit_the_distribution()
{
	check apt grep -q "'apt install linux-headers-9.1-2-azure linux-headers-azure'" \
		<(remedy_with apt)
	check "Debian 13" grep -q "deb13-cloud-amd64 linux-headers-cloud-amd64'" \
		<(remedy_with apt 9.1.2+deb13-cloud-amd64)
	check "6.12 on Debian 12" grep -q "deb12-amd64 linux-headers-9.12-amd64'" \
		<(remedy_with apt 9.12.2+deb12-amd64 linux-image-9.12-amd64)
	check "the plain kernel next to it" grep -q "9.1.0-2-amd64 linux-headers-amd64'" \
		<(remedy_with apt 9.1.0-2-amd64 linux-image-9.12-amd64)
	check HWE grep -q "generic linux-headers-generic-hwe-24.04'" \
		<(remedy_with apt 9.1.0-2-generic linux-image-generic-hwe-24.04)
	check "no flavour" grep -q "'apt install linux-headers-9.1.2'" <(remedy_with apt 9.1.2)
	check Proxmox grep -q "'apt install proxmox-headers-9.1-2-pve proxmox-default-headers'" \
		<(remedy_with apt 9.1-2-pve)
	check dnf grep -q 'dnf install .*kernel-devel-uname-r = 9.1-2-azure' <(remedy_with dnf)
	check zypper grep -q "'zypper install kernel-azure-devel'" <(remedy_with zypper)
}

test_what_the_kernel_lacks()
{
	local lacks=/sys/module/hb/parameters/lacks
	check_eq "notes" "$("$HBCTL" doctor | grep -c '^Note: This kernel')" "$(wc -w < $lacks)"
	# A probe of kmod/compat.mk that misses its feature would cost a safeguard.
	case ${HB_VEHICLE:-} in
	qemu-5.10) check_eq lacks "$(xargs < $lacks)" \
		"packet-cpu drop-reasons deadline-threads softirq-memcg" ;;
	qemu-6.1-rt) check_eq lacks "$(xargs < $lacks)" preempted-polls ;;
	qemu-[67]*) check_eq lacks "$(< $lacks)" "" ;;
	esac
}

test_a_report_has_no_key()
{
	meet
	cd "$TMP" || fail "no folder" || return
	echo "netroot=iscsi:me:hush@10.0.0.9::::disk isolcpus=1 nohz_hush=1 threadirqs" > cmdline
	mount --bind cmdline /proc/cmdline
	hb "$A" doctor --report || fail "no report"
	umount /proc/cmdline
	check "boot options" grep -q 'hb: isolcpus=1 threadirqs$' hb-report-*.txt
	check_not "a password" grep -q hush hb-report-*.txt
	check "state of a peer" grep -q 'state: *up' hb-report-*.txt
	check_not "a key" grep -qF "$(< "$TMP/key")" hb-report-*.txt
	check_eq mode "$(command stat -c %a hb-report-*.txt)" 600
}

test_a_report_quotes_no_password_of_a_refused_file()
{
	local lines
	mkdir -p /etc/hb "$TMP/refused"
	cd "$TMP/refused" || fail "no folder" || return
	for lines in '[Service s]\nCheck=curl -u me:hush "url' '[Service s]\nCheck=mysql -phush ; true' \
		'[Service s]\nCheck mysql -phush --port=1' '[Service s]\npgsql://me:hush@db?ssl=1' \
		'[Group g]\nEtcd=http://me:hush%%21@10.0.0.1:2379'; do
		# shellcheck disable=SC2059
		printf "$lines\n" > /etc/hb/hb.conf
		hb "$A" doctor --report || fail "no report"
		check "the place" grep -q 'hb.conf:2:' hb-report-*.txt
		check_not "a password" grep -q hush hb-report-*.txt
		rm hb-report-*.txt /etc/hb/hb.conf
	done
}

need_module
make_key
setup_pair
run_tests
