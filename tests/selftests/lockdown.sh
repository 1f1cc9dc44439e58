#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# hb in FIPS mode and under lockdown. The guest needs fips=1. Only a reboot ends a lockdown, so this
# is the last file of its stage.

# shellcheck source-path=SCRIPTDIR
. "$(dirname "$0")/lib.sh"

lock_down()
{
	local file=/sys/kernel/security/lockdown
	[[ -e $file ]] || mount -t securityfs none /sys/kernel/security
	grep -qF '[confidentiality]' $file || echo confidentiality > $file || fail "no lockdown"
}

test_signed_heartbeats_in_fips_mode()
{
	check_eq "FIPS mode" "$(< /proc/sys/crypto/fips_enabled)" 1
	meet
	check "doctor" grep -q "^Note: FIPS mode is on" <(hb "$A" doctor)
}

test_a_loaded_module_works_under_lockdown()
{
	lock_down
	meet
	silence "$B"
	wait_for "$A" b down
	unsilence "$B"
}

test_hbctl_says_why_the_module_is_refused()
{
	lock_down
	unload_module
	install -D -t "/lib/modules/$(uname -r)/updates" "$HB_KO"
	echo updates/hb.ko: >> "/lib/modules/$(uname -r)/modules.dep"
	check_not "insmod" insmod "$HB_KO"
	check "hbctl" grep -q "lockdown needs a signed module" <("$HBCTL" 2>&1)
	check "doctor" grep -q "lockdown needs a signed module" <("$HBCTL" doctor)
}

[[ ${HB_VEHICLE:-} ]] || skip_all "this would lock a real machine down"
need_module
make_key
setup_pair
run_tests
