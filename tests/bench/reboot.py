#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# How long does a client wait when the holder of a virtual IP reboots under systemd? n1 is
# this guest, where reboot.target only stops the units. Prints a JSON object for hb, and one for
# keepalived. Both have their default timing.

import json
import os
import random
import shutil
import subprocess
import sys
import time
from pathlib import Path

# This folder has another nodes.py.
sys.path.insert(0, f"{os.path.dirname(os.path.abspath(__file__))}/../lib")
from manager import Manager, install_hb
from nodes import check, main, run, sets_up, wait_for
from subnet import ADDRESS, Subnet, end, has

RIVALS, REPEATS = os.environ["RIVALS"], int(os.environ.get("REPEATS", 10))
UNITS, WANTED = Path("/etc/systemd/system"), "[Install]\nWantedBy=multi-user.target\n"
SERVER = """import socket
listener = socket.create_server(("", 80), backlog=999)
while True:
    listener.accept()[0].close()
"""
CLIENT = f"""import contextlib, socket, time
last = begin = time.monotonic()
longest = 0
while time.monotonic() < begin + 4.5:
    with contextlib.suppress(OSError):
        socket.create_connection(("{ADDRESS}", 80), 0.002).close()
        longest, last = max(longest, time.monotonic() - last), time.monotonic()
    time.sleep(0.001)
print(1000 * max(longest, time.monotonic() - last))
"""
ENTER, net = [], None


def systemctl(*words):
    subprocess.check_output((*ENTER, "systemctl", *words), stderr=subprocess.STDOUT)


def spawn(node, *words, **options):
    return subprocess.Popen(("ip", "netns", "exec", node.space, *words), **options)


@sets_up
def test_start(*_):
    """The server closes its port at once, and needs two seconds more to end."""
    global net
    install_hb()
    subprocess.run(("ip", "link", "del", "eth0"), check=False, stderr=subprocess.DEVNULL)
    net = Subnet("/etc/hb", here=True)
    for folder in "/proc", "/dev", "/run":
        run("mount", "--rbind", folder, RIVALS + folder)
    Manager()
    ENTER[:] = "nsenter", "--mount", "--pid", "--target", subprocess.getoutput("pgrep -xn systemd")
    Path("/run/www.py").write_text(SERVER)
    (UNITS / "multi-user.target").write_text("[Unit]\nDescription=All servers\n")
    (UNITS / "reboot.target").write_text(
        "[Unit]\nDefaultDependencies=no\nRequires=shutdown.target\nAfter=shutdown.target\n")
    (UNITS / "www.service").write_text(
        "[Unit]\nAfter=hb.service\n[Service]\nExecStart=/usr/bin/python3 /run/www.py\n"
        f"ExecStopPost=/bin/sleep 2\n{WANTED}")
    systemctl("enable", "www")


def reboots(tool, fetch_back):
    n1, n2, _ = net.nodes
    server, outages = spawn(n2, "python3", "/run/www.py"), []
    for _ in range(REPEATS):
        systemctl("start", "multi-user.target")
        time.sleep(12 + random.random())
        fetch_back()
        check("who has the address", (has(n1), has(n2)), (True, False))
        client = spawn(net.client, "python3", "-c", CLIENT, stdout=subprocess.PIPE)
        time.sleep(0.7)
        systemctl("start", "reboot.target")
        outages.append(float(client.communicate()[0]))
        check("who has it afterwards", (has(n1), has(n2)), (False, True))
    end(server)
    print("#", json.dumps({"what": "reboot", "tool": tool, "ms": outages}), flush=True)


def test_with_hb(*_):
    _, n2, witness = net.nodes
    net.file, net.settings = "/run/peers.conf", {"Key": net.settings["Key"]}
    net.write()
    shutil.copy(net.file, "/etc/hb/hb.conf")
    systemctl("enable", "hb", "hb-act")
    net.apply(n2, witness)
    reboots("hb", lambda: wait_for("the move", lambda: not witness.hbctl("move", "web", "n1")[0]))
    systemctl("disable", "hb", "hb-act")
    for node in net.nodes:
        check("node del", node.hbctl("node", "del")[0], 0)


def keepalived(number):
    """Its command. n1 takes the address back by itself."""
    Path(conf := f"/run/keepalived-{number}").write_text(f"""
        global_defs {{
            vrrp_version 3
        }}
        vrrp_instance web {{
            interface eth0
            virtual_router_id 7
            priority {255 - number}
            virtual_ipaddress {{
                {ADDRESS}/24
            }}
        }}""")
    return (f"/usr/sbin/chroot {RIVALS} /usr/sbin/keepalived -n -P -G -f {conf} -p {conf}.pid "
            f"-r {conf}.vrrp")


def test_with_keepalived(*_):
    (UNITS / "keepalived.service").write_text(f"[Service]\nExecStart={keepalived(1)}\n{WANTED}")
    systemctl("enable", "keepalived")
    standby = spawn(net.nodes[1], *keepalived(2).split())
    reboots("keepalived", lambda: None)
    standby.terminate()
    standby.wait()


sys.exit(main(globals()))
