# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# A part of drill.sh: Documentation/virtual-ip.rst, with Debian's nginx on web-1 and web-2. web-3 is the
# witness and the client. web-2 has no hb-units, so this script reports the state of its nginx.

apply_everywhere()
{
	sed /^Unit=/d /etc/hb/hb.conf > /drill/web-2.conf
	hbctl -n web-2 apply /drill/web-2.conf && hbctl -n web-3 apply && hbctl apply
}

# serves NODE: the client gets the page of this node from the address
serves()
{
	soon "ip netns exec web-3 python3 -c 'import urllib.request as r
print(r.urlopen(\"http://10.0.0.100\", timeout=2).read())' | grep $1"
}

start_nginx()
{
	local server='server { listen 10.0.0.100:80; return 200 NAME; }'
	echo "${server/NAME/web-1}" > /etc/nginx/sites-enabled/default
	echo "pid /run/second.pid; events {} http { ${server/NAME/web-2} }" > /drill/nginx.conf
	ip netns exec web-2 sysctl -p /etc/sysctl.d/hb.conf &&
		ip netns exec web-2 nginx -c /drill/nginx.conf &&
		hbctl -n web-2 service set nginx state up && systemctl start nginx
}

sudo()
{
	"$@"
}
export -f sudo

cp /etc/hb/hb.conf /drill/before.conf
block virtual-ip.rst "[Service nginx]" | sed s/witness/web-3/ >> /etc/hb/hb.conf
{ block virtual-ip.rst "[Unit]" && printf '[Service]\nExecStart=sleep 1d\n'; } \
	> /etc/systemd/system/follower.service
systemctl enable follower
run virtual-ip.rst "printf"
ok "the file with an address" apply_everywhere
run virtual-ip.rst "sudo systemctl enable"
ok "nginx starts without the address" start_nginx
ok "web-1 can hold it" soon "hbctl move web web-1"
ok "web-1 serves" serves web-1
ok "a unit follows the address" wait_active follower
systemctl restart hb-act hb-units
ok "a restart of the daemons moves nothing" sh -c 'sleep 2 && hbctl group | grep "is on web-1"'
systemctl kill -s KILL nginx
ok "web-2 serves after a crash of nginx" serves web-2
ok "the unit stops" soon "! systemctl is-active follower"
systemctl start nginx
ok "the address moves back" soon "hbctl move web web-1"
systemctl stop hb
ok "web-2 serves after a stop of hb" serves web-2
ok "the unit stops with hb" soon "! systemctl is-active follower"
systemctl disable follower
systemctl stop nginx
kill "$(< /run/second.pid)"
cp /drill/before.conf /etc/hb/hb.conf
systemctl start hb
ok "the file without it" apply_everywhere
hbctl -n web-2 apply
ok "the address is gone" sh -c '! ip -all netns exec ip address | grep 10.0.0.100'
