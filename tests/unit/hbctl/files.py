#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# Cluster files, drop-ins and keys as people write and save them. Each means the same as the clean
# file, or gets a message that names the cause. Needs neither root nor the module, and prints TAP.

import base64
import collections
import os
import re
import subprocess
import sys
import tempfile
import traceback
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
READER = ROOT / "build/ctl/reader"
CLEAN = """# Three nodes in two places
[Cluster]
Key=/etc/hb/key
Profile=lan-fast
Port=7700
Watch=ring 4
DryRun=yes
ActOnLeave=no
Action=haproxy /run/haproxy/admin.sock

[Node a]
Address=10.0.0.1
Address=fd00::1
HoldUp=90s
ReturnWithin=0s

[Node b]
Address=10.0.0.2%eth0
Port=7701
Interval=100ms
Detect=adaptive
Machine=0123456789abcdef0123456789abcdef
Action=nftables inet filter dead

[Node C]
Site=north
Address=192.168.0.3
ExternalAddress=198.51.100.3
ExternalPort=7703

[Service web]
Nodes=a b
Unit=php8.2-fpm.service
Port=80

[Service worker]
User=daemon
Detect=1500ms

[Group db]
Nodes=a b C
Fence=cgroup db.slice

[Pair a b]
Key=/etc/hb/a-b.key
"""
SMALL = "[Cluster]\nKey=key\n[Node a]\nAddress=10.0.0.1\n[Node b]\nAddress=10.0.0.2\n"
WIDE = "utf-16", "utf-16-le", "utf-16-be", "utf-32"
NUL = "has NUL bytes; save it as UTF-8"
KEY = base64.b64encode(bytes(range(200, 232))).decode()


def write(text, name="hb.conf"):
    path = Path(name)
    path.parent.mkdir(exist_ok=True)
    path.write_bytes(text if isinstance(text, bytes) else text.encode())
    path.chmod(0o600)


def reader(*words):
    done = subprocess.run((READER, *words), capture_output=True, check=False)
    return done.returncode, (done.stdout + done.stderr).decode(errors="replace")


def meaning(text):
    write(text)
    code, said = reader("meaning", "hb.conf")
    assert code == 0, f"{text!r}: {said}"
    return said


def says(text, code, *causes, option="--syntax"):
    write(text)
    got, said = reader("apply", option, "hb.conf")
    assert got == code and all(cause in said for cause in causes), f"{text[-80:]!r}: {got} {said}"
    assert causes or not said, said


def changed(old, new):
    assert old in CLEAN, old
    return CLEAN.replace(old, new, 1)


def same(*texts):
    clean = meaning(CLEAN)
    for text in texts:
        assert meaning(text) == clean, f"{text!r} means something else"


def each_line(pattern, new):
    return re.sub(pattern, new, CLEAN, flags=re.MULTILINE)


def test_the_clean_file():
    said = meaning(CLEAN)
    for line in ("HoldUp 90000000", "Interval 100000", "Detect 1500000", "DryRun 1", "ActOnLeave 0",
                 "Unit <php8.2-fpm.service>", "Address <10.0.0.2%eth0>", "node <C>", "Port 7701",
                 "word </run/haproxy/admin.sock>", "Fence 1 <db.slice>", "pair <a b>"):
        assert line in said.splitlines(), f"{line} is not in {said}"
    says(CLEAN, 0)


def resaved(text):
    """As other editors save it. The first line of @text is a comment."""
    return ("\ufeff" + text, "\ufeff" + text.replace("\n", "\r\n") + "\x1a", text.rstrip(),
            text.replace("\n", "\r"), text.replace("\n", "\r") + "\n# more\n",
            text.replace("\n", "\r\r\n"), "\n\n" + text + " \n",
            text.replace("#", "# Dr\xe9i", 1).encode("latin-1"))


def test_saved_by_other_editors():
    same(*resaved(CLEAN), CLEAN.replace("\n\n", "\n\f\n"),
         CLEAN.replace("[Node", "\ufeff[Node"), CLEAN.replace(" ", "\t"),
         CLEAN.replace("Three", "Dr\xe9i").replace("\n", "\xa0\n").encode("latin-1"),
         *(each_line("^|$|(?==)|(?<==)", blank) for blank in " \t\xa0\u200b\u202f\u3000"),
         CLEAN.replace(" ", "\xa0"), CLEAN.replace(".0.", ".\u200b0."))
    for encoding in WIDE:
        says(CLEAN.encode(encoding), 2, NUL)
    says(CLEAN.encode() + b"\0", 2, NUL)
    says("\ufeff" + changed("Port=80", "Port=x").replace("\n", "\r"), 2, "hb.conf:34:6: Port 'x'")


def test_comments_quotes_and_case():
    same(each_line("(.)$", r"\1 ; it's a note"), each_line("(.)$", "\\1\xa0# a note"),
         each_line("(.)$", r"\1 ;note"), CLEAN.replace("]", "]; note"),
         *(each_line("=(.*)", rf"={a}\1{b} # note") for a, b in ('""', "''", "\u201c\u201d")),
         each_line(r"^(Action|Fence|Nodes)=(\S+) (\S+)", r'\1="\2" "\3"'),
         each_line(r"^\[(Node|Service) (.*)]", r'[ \1  "\2" ]'),
         *(each_line(r"^\[?\w+", lambda word, case=case: case(word[0]))
           for case in (str.lower, str.upper)),
         each_line("=(lan-fast|ring|yes|no$|haproxy|adaptive|nftables|cgroup|0123.*|100ms)",
                   lambda word: word[0].upper()))
    assert "word </run/a #1; b>" in meaning(SMALL + 'Action=haproxy "/run/a #1; b"')
    says(changed("Nodes=a b C", "Nodes=a b c"), 2, "'c'; did you mean 'C'?")


def test_spellings_of_values():
    forms = {
        "HoldUp=90s": ("1min 30s", "1m30s", "1.5 minutes", "90 sec", "90000msec", ".025h"),
        "ReturnWithin=0s": ("0", "0ns", "infinity"),
        "DryRun=yes": ("true", "True", "on", "1", "Y"),
        "ActOnLeave=no": ("false", "OFF", "0"),
        "Unit=php8.2-fpm.service": ("php8.2-fpm",),
        "Fence=cgroup db.slice": ("cgroup /sys/fs/cgroup/db.slice",),
        "Action=nftables inet filter dead": ("nftables INET filter @dead",),
        "Watch=ring 4": ("ring   4", "ring4"),
        "Address=10.0.0.1": ("10.0.0.1/24", "10.0.0.1:7700", "[10.0.0.1]"),
        "Address=fd00::1": ("[fd00::1]", "[fd00::1]:7700", "FD00::1/64"),
        "Address=10.0.0.1\nAddress=fd00::1": ("10.0.0.1 fd00::1", "10.0.0.1, [fd00::1]",
                                              "10.0.0.1 \\\n  [fd00::1]"),
        "Address=10.0.0.2%eth0\nPort=7701": ("10.0.0.2:7701%eth0", "[10.0.0.2%eth0]:7701"),
        "ExternalAddress=198.51.100.3\nExternalPort=7703": ("198.51.100.3:7703",),
        "Nodes=a b C": ("C,b, a a", "a\nNodes=b C", "a\\\n# b\n; c\n  b \\ # d\nC", "a b C \\"),
    }
    same(*(changed(line, line.split("=")[0] + "=" + form)
           for line, all_forms in forms.items() for form in all_forms),
         changed("[Pair a b]", "[Pair b, a]"))


def test_ambiguous_values_name_their_cause():
    for line, cause in (
            ("Interval=100", "needs a unit"), ("HoldUp=1min 30", "needs a unit"),
            ("HoldUp=10M", "write min or month"), ("Interval=1,5s", "write a point"),
            ("HoldUp=infinity", "is not possible"), ("Interval=1s;x", "needs a space before"),
            ('Interval="1s', "a quote lacks its partner"), ("Interval: 1s", "needs its ="),
            ("// note", "a comment begins with"), ("Interval=", "needs a value"),
            ("Address=web-2.example.org", "resolves no host names"),
            ("Address=10.1.0.0/24", "is a network"), ("Address=10.1.0.2/33", "after the /"),
            ("Address=010.1.0.2", "leading zeros"), ("Address=udp://10.1.0.2", "is a URL"),
            ("Address=10.1.0.2:1 10.2.0.2:2", "use Port="), ("Address=10.1.0.2:0", "1 to 65535"),
            ("Address=10.0.0.2", "an address of node b too"),
            ("Profile=lan", "did you mean 'lan-fast'"), ("Detect=500ms", "Interval x Multiplier"),
            ("DryRun=yes", "belongs in [Cluster] or [Group], not in [Node]"),
            ("Watch=ring 8", "a ring belongs in [Cluster]"), ("Watch=a\nWatch=a x", "8:9: no node"),
            ("Action=/usr/bin/page", "hb-down@NODE.target"),
            ("[Node b]\nAddress=10.0.0.3", "node b is in line 5 too"),
            ("[Service s]\nUnit=a\n[Service s]\nUnit=b", "service s is in line 7 too"),
            ("[Service s]\nUnit=a.target", "not a service"), ("[Group g]\nNodes=", "needs a value"),
            ("[Node web\u20131]", "unlike 'web\u20131'"), ("[Node c] Port=1", "a line of its own"),
            ("[Pair a]", "names two nodes"), ("[Pair a b]", "needs a Key"),
            ("[Pair a x]\nKey=k", "no node is called 'x'")):
        says(SMALL + line, 2, cause)


def test_commands_of_checks():
    def service(*texts):
        return SMALL + "[Service www]\n" + "\n".join(texts)

    for command in "a; b", "a | b", "a && b", "a 2>&1", "a <b", "a $B", "a `b`", "(a)", "a /b/*", \
            "a ~/b", "a b\\ c", "a http://b/?c&d", '"a | b"':
        says(service(f"Check={command}"), 2, "outside quotes, but no shell runs", "sh -c")
    for command in "a ; b", "a # b", "a \\\n b ;c", "a \\ # b\n c", "a \\\n; b\n c", \
            "sh -c 'a \\\n; b \\\n && c'":
        says(service(f"Check={command}"), 2, "is cut short", "its own line")
    for command, comment in (("a -b|c", "# it's d"), ("a 'b'|c", "\t# d\n# -e \\"),
                             ("sh -c 'a|&& b'", " # d")):
        said = meaning(service("Check=" + command.replace("|", f"\\\n{comment}\n\t"), "Port=1"))
        assert f"Check <{command.replace('|', ' ')}>" in said and "Port 1" in said, said
    for command, cause in ("a 'b", "partner"), ("A=1 b", "env"), ("! a", "sh -c"), \
            ("./a", "relative"), ("'' a", "no program"), ('test -n "$(pidof a)"', "double quotes"):
        says(service(f"Check={command}"), 2, cause)
    for command in "sh -c 'a ; b # c | d'", 'a --b="c ;d" e#f', "[ -e /a ]", "curl -w '%{a}' b?c":
        assert f"<{command}>" in meaning(service("# note", f"Check={command}")), command
    for unit in "", "Unit=a":
        says(service("Check=a", unit, "Detect=1s"), 2, "omit Detect")
    says(service("Check=a", "Unit=a", "User=root"), 0)
    says(service("CheckTimeout=2s"), 0, "has no Check")
    says(service("Check=a", "CheckFailures=0"), 2, "CheckFailures")
    says(service("Check=a", "CheckInterval=20min"), 2, "more than an hour")
    says(service("Check=a", "[Service www]", "Check=b"), 2, "its own name")


def test_any_address():
    pool = SMALL + "[Node w]\nAddress=any\n[Node x]\nAddress=ANY\n"
    says(pool, 0)
    for lines, cause in (
            ("[Node y]", "node y needs an Address"), ("Address=10.1.0.2", "no other Address"),
            ("[Node y]\nAddress=any:7700", "has no port and no device"),
            ("ExternalAddress=198.51.100.3", "needs no ExternalAddress"),
            ("Watch=w", "both have Address=any"), ("[Cluster]\nWatch=ring 4", "ring vote on it"),
            ("[Cluster]\nMembers=serf\nMonitors=w", "monitor w needs a fixed Address"),
            ("[Group g]", "node w has Address=any, but a member needs a fixed address"),
            ("[Group g]\nNodes=a b\nAddress=any", "hb needs a fixed address"),
            ("[Router r]\nAddress=any", "hb needs a fixed address")):
        says(pool + lines, 2, cause)
    says(pool + "Action=tcp-abort", 0, "skips nodes with Address=any, such as x")
    says("[Cluster]\nKey=key\n[Node w]\nAddress=any\n[Node x]\nAddress=any", 0,
         "none can find another")


def test_each_action_that_skips_a_worker():
    def warned(text):
        write(text)
        code, said = reader("apply", "--syntax", "hb.conf")
        assert code == 0, said
        return sorted(text.splitlines()[int(number) - 1]
                      for number in re.findall(r"hb.conf:(\d+):.* skips ", said))

    def action(name):
        return f"Action=haproxy /run/{name}"

    def service(name, port, nodes=""):
        return f"[Service {name}]\nPort={port}\n{nodes and f'Nodes={nodes}'}\n{action(name)}\n"

    common = (f"[Cluster]\nKey=key\n{action('cluster')}\n"
              "Action=tcp-abort\nAction=track-file /run/%n\n")
    common += (f"[Node a]\nAddress=10.0.0.1\n{action('a')}\n" + service("all", 1) +
               service("fixed", 2, "a"))
    always = [action("all"), action("cluster"), "Action=tcp-abort"]
    workers = "".join(f"[Node {name}]\nAddress=any\n{action(name)}\n" for name in "wx")
    assert warned(common + workers + service("named", 3, "a x")) == \
        sorted([*always, *map(action, ("w", "x", "named"))])
    pool = f"{common}[Cluster]\nMembers=serf\nMonitors=a\n"
    assert warned(f"{pool}WorkerAddress=any\n") == always
    assert not warned(pool)


def test_leftovers_of_templates():
    for line, cause in (
            ("Address=['10.1.0.2', '10.2.0.2']", "7:9: this is a list of Python"),
            ('Address=["10.1.0.2"]', "join(' ')"), ("[Group g]\nNodes=[u'a', u'b']", "join(' ')"),
            ("Action=['tcp-abort']", "a line of its own"), ("Interval={{ beat }}", "a template"),
            ("{% if a == b %}", "a template"), ("{{ ansible_managed | comment }}", "a template")):
        says(SMALL + line, 2, cause)
    says("$ANSIBLE_VAULT;1.1;AES256\n6162\n", 2, "ansible-vault")
    says(SMALL.replace("=key", "={{ folder }}/key"), 1, "a template", option="--check")
    says(SMALL + "Address=127.0.1.1", 0, "7:9: ", "/etc/hosts")


def test_words_of_other_programs():
    for line, cause in (
            ("Host=10.1.0.2", "write Address="), ("timeout=3s", "Interval x Multiplier"),
            ("KeyFile=k", "Key= names"), ("Include=x", "hb.conf.d"), ("[Peer c]", "[Node NAME]"),
            ("[Node:c]", "a space comes before the name"),
            ("Action=haproxy /run/a, tcp-abort", "each action needs a line")):
        says(SMALL + line, 2, cause)
    says(SMALL.replace("=key", "=/no/a /no/b"), 1, "each key needs a line", option="--check")


def test_files_of_format_1_mean_the_same():
    for line, wanted in (("Action=track-file /run/x\\\nPort=1", "word </run/x\\>\n"),
                         ("Action=track-file /run/x\\\n\n# note", "word </run/x\\>\n"),
                         ("Action=track-file /run/a;b#c'd", "word </run/a;b#c'd>"),
                         ("Action=track-file /run/a\xa0b", "word </run/a\xa0b>"),
                         ("Action=track-file /run/a\u200cb", "word </run/a\u200cb>"),
                         ("Action=track-file ;a", "word <;a>"),
                         ("Address=10.1.0.2%a,b", "Address <10.1.0.2%a,b>"),
                         ("Address=10.1.0.2%eth0:1", "Address <10.1.0.2%eth0:1>"),
                         ("# old\rPort=1", "node <b>\nPort 7694"),
                         ('[Service s]\nUser=""', 'User <"">'),
                         ("[Service s]\nUnit=a\\x2db.service", "Unit <a\\x2db.service>"),
                         ("[Service s]\nUnit=a.Socket", "Unit <a.socket>")):
        assert wanted in meaning(SMALL + line), line
    ring = SMALL.replace("Key=key", 'Key=key\nWatch=ring 4\nMembers=etcd "/hb"')
    assert 'Members <"/hb">' in meaning(ring)
    says(ring, 0, "hb.conf:4:9: quotes")
    assert "Members <127.0.0.1:1>" in meaning(ring.replace('etcd "/hb"', 'serf "127.0.0.1:1"'))
    for name in '"key"', "key ; old", "key\\", "key\xa0":
        write(KEY, name)
        assert f"/{name}>" in meaning(SMALL.replace("=key", "=" + name))


def test_drop_ins():
    says(SMALL + "Action=tcp-abort\nAction=", 0, "hb.conf:8:8: this empty value takes back")
    says(SMALL.replace("=key", "=key\nKey="), 2, "hb.conf:3:5: [Cluster] needs a Key")
    head, tail = CLEAN.split("[Service web]")
    clean = meaning(CLEAN)
    parts = {
        "10-more.conf": "\ufeff[Service web]" + tail.replace("Port=80", "Port=1"),
        "20-again.conf": "[Cluster]\nKey=/etc/hb/key\nAction=haproxy /run/haproxy/admin.sock\n"
                         "[Node a]\nAddress=10.0.0.1\nWatch=\n[Service web]\nPort=2\nNodes=C\n",
        "Z.conf": "[Service web]\nPort=3\n[Cluster]\nActionLimit=9\n[Node a]\nAction=tcp-abort\n",
        "a.conf": "[Service web]\nPort=80\nNodes=\nNodes=a b\n[Cluster]\nActionLimit=\n"
                  "[Node a]\nAction=\nAddress=\nAddress=10.0.0.1 fd00::1\n",
        "empty.conf": "", ".hidden.conf": "wrong", "b.conf.bak": "wrong", "b.conf~": "wrong",
    }
    for name, text in parts.items():
        write(text, f"hb.conf.d/{name}")
    os.mkdir("hb.conf.d/folder.conf")
    os.symlink("/dev/null", "hb.conf.d/off.conf")
    assert meaning(head) == clean
    write("[Node a]\n\nAdress=10.0.0.9", "hb.conf.d/x.conf")
    says(head, 2, "hb.conf.d/x.conf:3:1: unknown setting 'Adress'")
    write("Port=1", "hb.conf.d/x.conf")
    says(head, 2, "x.conf:1:1: a setting needs a section")
    write("[Node x]\nAddress=10.0.0.1:7700", "hb.conf.d/x.conf")
    says(head, 2, "x.conf:2:9: this is an address of node a too")
    write("[Node a]\nAddress=10.0.0.9", "hb.conf.d/x.conf")
    says(head, 0, "x.conf:2:9: node a also has the address 10.0.0.1")
    os.remove("hb.conf.d/x.conf")
    os.rename("hb.conf.d", "elsewhere")
    same(head + "".join(text for name, text in parts.items() if name[0] in "12Za")
         .replace("Watch=\n", ""))


Setting = collections.namedtuple("Setting", "head key is_list values")
HEADS = {"Cluster": "[Cluster]", "Node": "[Node a]", "Service": "[Service s]", "Group": "[Group g]",
         "Pair": "[Pair a b]", "Router": "[Router r]"}
IDENTITIES = (("[Node a]", "Address"), ("[Router r]", "Address"), ("[Service s]", "Unit"),
              ("[Service s]", "Check"))
# Stand between two lines: they are in one block, in two, or in the file and its drop-in.
SAME_BLOCK, LATER_BLOCK, DROP_IN = "\n", "\n{head}\n", "\0{head}\n"


def settings():
    """Each row of the table in cluster/settings.c, for each section that takes it"""
    code, said = reader("settings")
    assert code == 0 and "Group\tAddress\tlist" in said, said
    for section, key, kind, *values in (line.split("\t") for line in said.splitlines()):
        yield Setting(HEADS[section], key, kind == "list", values)


def lines(setting, *values, between=SAME_BLOCK):
    """A section with a line for each value. @between stands before the last one."""
    *first, last = (f"{setting.key}={value}" for value in values)
    return "\n".join((setting.head, *first)) + between.format(head=setting.head) + last


def meanings(texts):
    """One process with sanitizers reads all texts. A byte 0 begins the drop-in."""
    names = []
    for text in texts:
        text, _, drop_in = text.partition("\0")
        names.append(f"{len(names)}.conf")
        write(text, names[-1])
        if drop_in or os.path.exists(f"{names[-1]}.d"):
            write(drop_in, f"{names[-1]}.d/a.conf")
    code, said = reader("meanings", *names)
    assert code == 0, f"{texts[0]!r}: {said.rpartition(chr(12))[2]}"
    return said.split("\f")[:-1]


def test_each_setting_repeated_or_continued():
    for setting in settings():
        one, two = setting.values[:2]
        both = (one, two) if setting.is_list else (two,)
        pairs = [(lines(setting, one), lines(setting, form)) for form in (
            f"{one} ; note", f'"{one}"', f"\\\n# note\n  {one}", one.replace(" ", " \\\n"),
            f"{one} \\", f"{one}\xa0") if setting.key != "Check" or "; note" not in form]
        for between in LATER_BLOCK, DROP_IN:
            # In one file, another Address or Unit means that a copy lacks its own name.
            if between == DROP_IN or (setting.head, setting.key) not in IDENTITIES:
                pairs.append((lines(setting, *both), lines(setting, one, two, between=between)))
            pairs.append((lines(setting, two),
                          lines(setting, one, f"\n{setting.key}={two}", between=between)))
            pairs.append((setting.head, lines(setting, one, "", between=between)))
            # The order of the Holders matters, so each may stand only once.
            if setting.key != "Holders":
                pairs.append((lines(setting, one), lines(setting, one, one, between=between)))
        first, second, *said = meanings([lines(setting, one), lines(setting, two),
                                         *(text for pair in pairs for text in pair)])
        assert first != second, f"reader.c does not print {setting}"
        for pair, wanted, got in zip(pairs, said[::2], said[1::2]):
            assert got == wanted, (pair, set(got.split("\n")) ^ set(wanted.split("\n")))


def test_each_setting_read_twice():
    """A line with a quote, a % or the like is read again if it fails. Lists grow at 1, 2 and 4."""
    for setting in settings():
        *earlier, last = setting.values
        wrong = (f"{last} %eth0", f'"{last} dev eth0"', f"{last} x y z ; note", f'"{last}", "%"',
                 f"{last} \\\n%eth0")
        said = meanings([lines(setting, *earlier[:count], value, between=between)
                         for count in range(len(setting.values) if setting.is_list else 2)
                         for between in (SAME_BLOCK, DROP_IN) for value in wrong])
        assert all(re.match("code [02]\n", each) for each in said), setting


def test_the_first_reading_leaves_nothing():
    three = SMALL + "[Node c]\nAddress=10.0.0.3\n"
    for head, odd in ("", "a,b"), ("[Group g]\n", "a\xa0b"):
        for count in range(3):
            earlier = "".join(f"Address=10.1.0.{i + 1}\n" for i in range(count))
            said = meaning(f"{three}{head}{earlier}Address=10.2.0.1%{odd}")
            assert said.count("<10.1.0.") == count and said.count("<10.2.0.1%") == 1, said
    says(three + "[Group g]\nAddress=10.1.0.1/24\nAddress=10.1.0.2/24 %eth0", 2, "hb.conf:11:21: ")


def test_drop_ins_saved_by_other_editors():
    head, tail = CLEAN.split("[Service web]")
    tail = "# More\n[Service web]" + tail
    clean = meaning(CLEAN)
    for text in resaved(tail):
        write(text, "hb.conf.d/a.conf")
        assert meaning(head) == clean, text
    for encoding in WIDE:
        write(tail.encode(encoding), "hb.conf.d/a.conf")
        says(head, 2, "a.conf: ", NUL)
    os.remove("hb.conf.d/a.conf")
    for name in "a.conf.bak", "a.conf~", "a.conf.dpkg-old", "a.conf.off", "README.txt", "a.key":
        write("", f"hb.conf.d/{name}")
    says(ROUTER, 0, option="--check")
    for name in ("a.conf.txt", "keys.conf.TXT", "a.conf.rtf", "a.config", "a.conf ", "a.conf\xa0",
                 "a.cfg", "a.CONF"):
        write("", f"hb.conf.d/{name}")
        says(ROUTER, 0, name[:5], "is ignored", option="--check")
        os.remove(f"hb.conf.d/{name}")


def test_a_boot_skips_no_safeguard():
    write(SMALL)
    for encoding in "utf-8", "latin-1", *WIDE:
        for text, code in (("[Cluster]\nPort=1", 0), ("[Cluster]\ndryrun=yes", 2),
                           ("[Node a]\nMachine=1", 2), ("[Pair a b]\nKey=k", 2),
                           ("[Group g]\nWithdraw=yes", 2)):
            write(f"{text}\nW\xf6rd=1".encode(encoding), "hb.conf.d/a.conf")
            got, said = reader("meaning-at-boot", "hb.conf")
            assert got == code and ("none of the drop-ins" in said) == (not code), (encoding, said)


def test_key_files():
    def check(key, code, *causes):
        write(key, "key")
        says(SMALL, code, *causes, option="--check")

    for key in (KEY, f"\ufeff{KEY}\r\n", f"\n  {KEY} \n\n", f"{KEY}\xa0\r", f'"{KEY}"\n',
                KEY + " " * 200, f"\ufeff#\r\n# Ansible managed\r\n{KEY}\r\n # old: {KEY}"):
        check(key, 0, "")
    check(KEY.encode("utf-16"), 2, NUL)
    check("$ANSIBLE_VAULT;1.1;AES256\n6162\n", 2, "ansible-vault")
    check(f"# {KEY}\n", 2, "is empty")
    check(f"{KEY}\n{KEY}\n", 2, "more than one line")
    for key in "ab" * 32 + "\n", bytes(range(32)), KEY[4:], KEY * 100:
        check(key, 2, "hbctl key generate")
    for secret in KEY, "ab" * 32:
        write(SMALL.replace("=key", "=" + secret))
        code, said = reader("apply", "--check", "hb.conf")
        assert code == 2 and "this is a key" in said and secret not in said, said
    says(SMALL.replace("=key", "=/no/k\u200by"), 1, r"/no/k\xe2\x80\x8by", option="--check")
    says(SMALL.replace("=key", '="/no/key'), 1, "a quote lacks", option="--check")


def test_a_relative_key_is_beside_the_file():
    write(SMALL, "folder/hb.conf")
    wanted = f"Key <{Path('folder/key').resolve()}>"
    assert wanted in reader("meaning", "folder/hb.conf")[1]
    write(KEY, "folder/key")
    assert reader("apply", "--check", "folder/hb.conf")[0] == 0
    write(KEY, "key")
    assert "Key <key>" in reader("meaning", "folder/hb.conf")[1], "as in format 1"


def test_actions_that_can_never_work():
    for action, cause in (("nftables hb inet dead", "hb is not an nftables family"),
                          ("bird a/b bgp", "relative"),
                          ("track-file dead-%n", "relative"), ('haproxy "/run/a', "its quote"),
                          ("track-file /var/lib/keepalived/%n", "only below /run"),
                          ("track-file /run%n", "only below /run"),
                          ("haproxy /home/socket", "hides"), ("haproxy lb:9999", "DNS"),
                          ("haproxy /run/" + "x" * 103, "107 bytes")):
        says(f"{SMALL}Action={action}", 0, "hb.conf:7:8: ", "can never work", cause)
    says(SMALL.replace("=key", "=key\nActionLimit=0\nAction=tcp-abort"), 0, "can never work",
         "ActionLimit=0")
    for action in ("haproxy 127.0.0.1:9999", "track-file /run/a/%n", "nftables ip6 t s",
                   "nexthop 10"):
        says(f"{SMALL}Action={action}", 0)
    for action, cause in (("nexthop default", "must be its id"), ("nexthop 0", "must be its id"),
                          ("bird /run/a bgp*", "must be a name")):
        says(f"{SMALL}Action={action}", 2, cause)


def test_check_knows_the_sandbox_of_the_units():
    """plan/sandbox.c and plan/missing.c describe these settings."""
    def settings(unit):
        text = (ROOT / "hbctl/systemd" / unit).read_text()
        return set(re.findall(r"^(?:ProtectHome|PrivateTmp|Inaccessible\w+|User|Root\w+)=.*|"
                              r"CAP_DAC_OVERRIDE", text, re.MULTILINE))

    assert settings("hb.service") == {"ProtectHome=yes", "PrivateTmp=yes"}
    assert settings("hb-ring.service") <= settings("hb.service")
    assert settings("hb-act.service") == {"ProtectHome=yes", "CAP_DAC_OVERRIDE"}
    # /var/lib/hb is for hb's own files, so the check still warns of a track file there.
    assert "\nReadWritePaths=/run -/var/lib/hb\n" in (
        ROOT / "hbctl/systemd/hb-act.service").read_text()


ROUTER = "[Router r]\nAddress=10.0.0.254\n"


def test_routers():
    says(ROUTER, 0)
    says(ROUTER, 0, option="--check")
    says(ROUTER + "Service=s\n[Service s]\n[Node a]\nAddress=10.0.0.1", 0)
    says(SMALL + ROUTER + "Nodes=a\n[Router q]\nAddress=10.0.0.254\nNodes=b", 0)
    says(ROUTER + "[Router q]\nAddress=10.0.0.254\nMultihop=yes", 0)
    says("[Router r]\nLocalAddress=fe80::2\nAddress=fe80::1%eth0", 0)
    says("[Router r]\nAddress=fd00::1\nLocalAddress=fe80::2", 2, "its Address needs a device")
    says("[Cluster]\nAction=tcp-abort\n" + ROUTER, 0, "only for nodes")
    says(SMALL.replace("Key=key", "") + ROUTER, 2, "needs a Key")
    for line, cause in (
            ("[Router q]", "q needs an Address"), ("Address=fe80::1", "needs a device"),
            ("Address=10.0.0.9:3784", "fixed ports"), ("Port=3784", "not in [Router]"),
            ("Detect=adaptive", "not in [Router]"), ("RxInterval=99us", "at least 100us"),
            ("MinTTL=256", "at most 255"), ("Multihop=maybe", "Multihop 'maybe'"),
            ("LocalAddress=10.0.0.1 10.0.0.3", "one LocalAddress for each"),
            ("LocalAddress=fd00::1", "same IP version"), ("Nodes=c", "no node is called"),
            ("Auth=simple", "needs a Key"), ("Key=/k", "needs the type"),
            ("Auth=simple\nKey=/k\nKey=1:/l", "another key has this id"),
            ("Auth=simple\nKey=256:/k", "0 to 255"),
            ("".join(f"Key={i}:/k\n" for i in range(9)), "at most 8 keys"),
            ("Service=s", "no [Service s]"),
            ("Service=s\n[Service s]\nNodes=a", "node b does not run"),
            ("Service=s\nNodes=b\n[Service s]\nNodes=a", "node b does not run"),
            ("[Router a]\nAddress=10.0.0.9", "a node is called a too"),
            ("[Router q]\nAddress=10.0.0.254", "an address of router r too"),
            ("[Router r]\nAddress=10.0.0.253", "router r is in line 7 too"),
            ("[Group g]\nNodes=a b r", "r is a router"), ("[Node a]\nWatch=r", "r is a router"),
            ("[Node a]\nProtocol=bfd", "[Router NAME]"), ("[BFD q]", "[Router NAME]"),
            ("[Node a]\nMultihop=yes", "belongs in [Router]")):
        says(SMALL + ROUTER + line, 2, cause)


def test_keys_of_routers():
    def text(auth):
        return f"{ROUTER}Auth={auth}\nKey=3:{os.getcwd()}/secret\n"

    def judged(secret, auth="keyed-sha1"):
        write(secret, "secret")
        write(text(auth))
        return reader("apply", "--check", "hb.conf")

    for secret in "x" * 20, "a #b;'c\r\n", "hex:" + "0a" * 20 + "\n", "HEX:00:Ff 10":
        assert judged(secret)[0] == 0, secret
    assert judged("x" * 16, "keyed-md5")[0] == 0
    for secret, cause, *auth in (
            ("\n", "is empty"), ("x" * 21, "more than 20"), ("hex:" + "0a" * 21, "more than 20"),
            ("x" * 17, "only SHA1", "simple"), ("x" * 17, "only SHA1", "meticulous-md5"),
            ("hex:abc", "two hexadecimal"), ("hex:0g", "two hexadecimal"), ("hex:", "no digits"),
            ("a\nb", "more than one line"), ("\xe4", "not plain ASCII"), ("a \n", "a space"),
            ("a\t\n", "invisible"), ("a\xa0\n", "invisible"), ("hex:61\u200b", "invisible"),
            ("# note\n#a\n", "alone in its file"), ("a\n" + "#" * 5000, "too long"),
            *(("secret\n".encode(encoding), NUL) for encoding in WIDE),
            ("$ANSIBLE_VAULT;1.1\n61", "ansible-vault")):
        code, said = judged(secret, *auth)
        assert code == 2 and cause in said, (secret, said)
    Path("secret").chmod(0o644)
    says(text("simple"), 2, "chmod 600", option="--check")
    write(ROUTER + "Auth=simple\nKey=1:sesame")
    for words in ("apply", "--syntax", "hb.conf"), ("peer", "set", "r", "bfd-key", "1:sesame"):
        code, said = reader(*words)
        assert code == 2 and "contains the secret" in said and "sesame" not in said, said


def router_with(lines):
    return meaning(f"{ROUTER}{lines}\n").split("router <r>")[1]


def test_secrets_saved_by_other_editors():
    lines = f"Auth=keyed-md5\nKey=3:{os.getcwd()}/secret"
    for text in (*resaved("# Ansible managed\nse #cret\n"), "\ufeffse #cret\r\n",
                 "#\n\ufeffse #cret\n  # old"):
        write(text, "secret")
        assert "secret <se #cret>" in router_with(lines), text
    for text in "#a", '"a"':
        write(f"\ufeff{text}\r\n\r\n", "secret")
        assert f"secret <{text}>" in router_with(lines)


def test_routers_in_the_words_of_other_programs():
    clean = router_with("Auth=meticulous-sha1\nKey=2:/no/a b")
    assert "Key 2 </no/a b>" in clean
    for auth, key in (("meticulous keyed sha1", '2:"/no/a b"'),
                      ("meticulous-keyed-sha-1", "2: /no/a b"),
                      ("Meticulous SHA1", "2: '/no/a b'")):
        assert router_with(f"Auth={auth}\nKey={key}") == clean, (auth, key)
    assert router_with("Auth=keyed md5\nKey=/k") == router_with("Auth=keyed-md5\nKey=/k")
    for line, cause in (
            ("TxInterval=50ms", "; Interval= says"), ("ReceiveInterval=1s", "; RxInterval= says"),
            ("Device=eth0", "%eth0"), ("Address=10.0.1.254 dev eth0", "%eth0"),
            ("Neighbor=10.0.1.254", "[Router NAME]"), ("Profile=wan", "Interval and Multiplier"),
            ("Auth=sha256", "known: none")):
        says(ROUTER + line, 2, cause)


def test_timing_that_no_router_takes():
    for head, key in (("[Cluster]\nProfile=lan-fast", "Interval"),
                      ("[Cluster]\nHoldUp=1s", "HoldUp"),
                      ("[Node a]\nAddress=10.0.0.1\nMultiplier=4", "Multiplier")):
        says(f"{head}\n{ROUTER}", 0, "hb.conf:1: ", f"write {key} below [Router NAME]")
    says(SMALL.replace("=key", "=key\nProfile=lan-fast") + ROUTER, 0)


KUBECONFIG = """# Of hb
current-context: c
contexts:
- name: c
  context: {cluster: a, user: u}
clusters:
- name: a
  cluster:
    server: https://10.0.0.1:6443
users:
- name: u
  user:
    token: sesame
"""


def test_check_reads_the_kubeconfig():
    def judged(text):
        write(text, "kubeconfig")
        code, said = reader("apply", "--check", "hb.conf")
        assert code == 0 and "sesame" not in said, (text, said)
        return "".join(line for line in said.splitlines() if "/kubeconfig" in line)

    write(KEY, "key")
    write(f"[Cluster]\nKey=key\nWatch=ring 4\nMembers=kubernetes {os.getcwd()}/kubeconfig\n")
    marked, dos, *others, latin = resaved(KUBECONFIG)
    for text in (marked, dos[:-1], *others, KUBECONFIG.encode("utf-16"),
                 "a: &a {token: t}\n" + KUBECONFIG.replace("token: sesame", "<<: *a")):
        assert not judged(text), text
    for text, cause in (
            (dos, "line 14 is no YAML"), (latin, "line 1 is no YAML"),
            *((KUBECONFIG.encode(encoding), NUL) for encoding in WIDE[1:]),
            (KUBECONFIG.replace("server: ", "server:\xa0"), "line 9 has an invisible"),
            (KUBECONFIG.replace("    server", "\tserver"), "line 9 is no YAML"),
            ("$ANSIBLE_VAULT;1.1;AES256\n6162\n", "ansible-vault"),
            (KUBECONFIG + "    exec: {command: aws}", "hb cannot use 'exec'"),
            (KUBECONFIG.replace("    token", "  token"), "indented below 'user:'"),
            (KUBECONFIG + "    token: new", "is there twice"), (KUBECONFIG * 2, "is there twice"),
            (KUBECONFIG + "- name: u\n  user: {token: new}", "is there twice"),
            (KUBECONFIG + "    tokenFile: /no/token", "there is no file /no/token"),
            (KUBECONFIG.replace("6443", "6443\n    insecure-skip-tls-verify: ja"),
             "counts as false")):
        assert cause in judged(text), (text, judged(text))


def nodes(count, more=""):
    return "".join(f"[Node n{i}]\nAddress=10.{i >> 16}.{i >> 8 & 255}.{i & 255}\n{more}"
                   for i in range(count))


def test_limits():
    head = "[Cluster]\nKey=key\n"
    says(head + nodes(10001), 0)
    says(head + nodes(10002), 2, "10001 peers, but the limit is 10000", "Watch=ring 8")
    says(head + nodes(10002, "Watch=n7\n"), 2, "node n7 would have 10001 peers")
    says(head + "Watch=ring 8\n" + nodes(10002), 0)
    routers = "".join(f"[Router r{i}]\nAddress=10.9.{i >> 8}.{i & 255}\n" for i in range(9999))
    says(SMALL + routers, 0)
    says(SMALL + routers + ROUTER + "Nodes=b", 0, "b would have 10001 peers", "limit is 10000")
    says(routers + ROUTER + "[Router q]\nAddress=10.0.1.254", 0, "10001 peers")
    says(head + "".join(f"[Service s{i}]\n" for i in range(250001)), 2, "the limit is 250000")
    write(SMALL)
    write(b"#" * (65 << 20), "hb.conf.d/a.conf")
    os.link("hb.conf.d/a.conf", "hb.conf.d/b.conf")
    says(SMALL, 2, "b.conf: the limit", "128 MiB")


def test_strict_finds_each_adaptive_pair():
    """Node s is strict, and node t too. Only the timing of t prevails over that of node x."""
    def nodes(s, x, more=""):
        return (f"[Cluster]\nKey=key\n[Node t]\nAddress=10.0.0.1\nStrict=yes\nInterval=1s\n"
                f"[Node x]\nAddress=10.0.0.2\nDetect=adaptive\n{x}\n"
                f"[Node u]\nAddress=10.0.0.3\nStrict=yes\nWatch=t\n"
                f"[Node s]\nAddress=10.0.0.4\nStrict=yes\n{s}\n{more}")

    says(nodes("Watch=t", "Watch=t"), 0)
    says(nodes("", "Watch=t"), 2, "which s has for x")
    says(nodes("Watch=x", "Watch=t"), 2, "which s has for x")
    says(nodes("Watch=t", "Watch=s"), 2, "which s has for x")
    says(nodes("Watch=t", "Watch=t", "[Group g]\nNodes=s t x"), 2, "which s has for x")


def main():
    subprocess.run((ROOT / "tests/guest/deps.sh", "build", "tool"), check=True)
    subprocess.run(("make", "-s", f"-j{os.cpu_count()}", "-C", ROOT / "tests/unit/hbctl", "reader"),
                   stdout=sys.stderr, check=True)
    tests = [test for name, test in globals().items() if name.startswith("test_")]
    print(f"1..{len(tests)}")
    failed = 0
    for number, test in enumerate(tests, 1):
        with tempfile.TemporaryDirectory() as folder:
            os.chdir(folder)
            try:
                test()
            except AssertionError:
                print(re.sub("(?m)^", "# ", traceback.format_exc().rstrip()) + "\nnot ", end="")
                failed = 1
        print(f"ok {number} {test.__name__[5:]}", flush=True)
    return failed


if __name__ == "__main__":
    sys.exit(main())
