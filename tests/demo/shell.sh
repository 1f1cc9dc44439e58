#!/bin/bash
# SPDX-License-Identifier: GPL-2.0
#
# What `make shell` runs in the virtual machine: load hb and start a shell.

if [[ -e ${HB_KO:-} ]] && insmod "$HB_KO"; then
	echo "hb is loaded. Try \`hbctl node set name a\`, or \`hbctl --help\`."
fi
echo "\`exit\` ends the virtual machine."
exec bash -i
