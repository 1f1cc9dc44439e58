# SPDX-License-Identifier: GPL-2.0
#
# The tables of Documentation/benchmarks about groups, fences and rings.

import json
import re
import statistics

from layout import in_page, ms, paragraph, span, table, values

PARTITIONS = {
    "one_is_cut_off": "5 is cut off", "minority": "1 2 | 3 4 5",
    "nobody_hears_one": "nobody hears 1", "one_hears_nobody": "1 hears nobody",
    "bridge": "3 bridges 1 2 and 4 5", "ring": "ring of neighbours",
    "halves": "halves of six members", "everyone_alone": "everyone alone"}
MESH = (r"^# (mesh|group) of (\d+): \S+ packets per node and interval, (\d+) bytes and (\d+) "
        "instructions")
LIST = (r"^# a list of (\d+): (\S+) packets per interval, (\d+) bytes and (\d+) instructions each; "
        r"(\d+) bytes in the module; the ring takes (\d+) ms")


def comments(figures, part, test):
    """What this test has printed"""
    return figures.matches(part, rf"((?:^#.*\n)*)ok \d+ \S+ {test}$")[0]


def members_with(event, said):
    """said has the events of each member, with | between the members."""
    each = said.split("|")
    numbers = [str(number) for number, events in enumerate(each, 1) if event in events]
    return "all" if len(numbers) == len(each) else " ".join(numbers)


def partition(text):
    during, healed = (re.search(f"# {when}:(.*)", text)[1] for when in ("during", "healed"))

    def timed(event):
        found = re.search(rf"# {event} after (\d+) to (\d+) ms", text)
        return (f"{members_with(event, during)}: {span(list(map(int, found.groups())))}"
                if found else "none")
    events = [f"``{event}`` {who}" for event in ("confirmed", "disputed", "isolated")
              if (who := members_with(event, during))]
    return ("; ".join(events) or f"quorum ``lost`` {members_with('lost', during)}",
            timed("expired"), timed("takeover"), members_with("gained", healed) or "none")


@in_page
def partitions(figures):
    yield table(("partition", "who reports what", "lease expires", "takeover", "quorum\nreturns"),
                [(name, *partition(comments(figures, "partitions", test)))
                 for test, name in PARTITIONS.items()])


@in_page
def heartbeat_size(figures):
    sizes = {(kind, members): int(size)
             for kind, members, size, _ in figures.matches("scale", MESH)}
    yield table(("members", "without a group", "with a group"),
                [(members, size, sizes["group", members])
                 for (kind, members), size in sizes.items() if kind == "mesh"])


@in_page
def routed_instructions(figures):
    rows = [(f"{members} nodes that all watch each other" if kind == "mesh" else
             f"{members} nodes in a group, whose heartbeats also carry votes", f"{int(cost):,}")
            for kind, members, _, cost in figures.matches("scale", MESH)]
    sizes, _, _, costs, *_ = zip(*figures.matches("scale", LIST), strict=True)
    rows.append((f"a node and its 8 observers in a ring of {span(list(map(int, sizes)))} nodes",
                 span(list(map(int, costs)))))
    yield table(("set-up, with a router", "instructions per heartbeat"), rows)


@in_page
def kills(figures):
    rows = figures.matches(
        "kills", r"^# (\d+) processes inside, (\d+) outside: (\S+) ms, FenceTime (\S+) ms")
    yield table(("processes in\nthe cgroup", "further\nprocesses", "until all have\nSIGKILL, ms",
                 "default\n``FenceTime``, ms"),
                [(int(inside), int(outside), f"{float(late):.2f}", limit)
                 for inside, outside, late, limit in rows])


@in_page
def resets(figures):
    until = {"reboot": "the kernel asks ACPI to reset", "watchdog": "an emulated chip resets"}
    yield table(("fence", "until", "processes", "ms"),
                [(f"``{fence}``", until[fence], int(processes), ms(float(time)))
                 for fence, processes, time in figures.matches(
                     "resets", r"^# (\w+), (\d+) processes: reset after (\S+) ms")])


def failovers(figures, *rows):
    def row(name, part, etcd_too=False):
        found = [each for each in map(json.loads, figures.matches(part, r"^# (\{.*)"))
                 if each["etcd too"] == etcd_too]
        times = [each["seconds"] for each in found]
        digits = 1 + (max(times) < 10)
        double, lost, acknowledged = (sum(each[key] for each in found)
                                      for key in ("double", "lost", "acknowledged"))
        return (name, len(found), f"{statistics.median(times):.{digits}f}", span(times, digits),
                double, f"{lost} of {acknowledged}")
    return table(("set-up", "failovers", "median, s", "range, s", "double\nwrites", "lost\nwrites"),
                 [row(*each) for each in rows])


@in_page
def patroni(figures):
    yield failovers(figures, ("without hb", "patroni-plain"),
                    ("with the recipe", "patroni-first"), ("with its faster settings", "patroni"),
                    ("the same, three members of etcd", "patroni-three"),
                    ("the same, etcd's leader fails too", "patroni-three", True))


@in_page
def patroni_real(figures):
    yield failovers(figures, ("without hb, ``ttl: 20``", "patroni-real-plain"),
                    ("the same, etcd's leader fails too", "patroni-real-plain", True),
                    ("with hb", "patroni-real"),
                    ("the same, etcd's leader fails too", "patroni-real", True))


@in_page
def serf(figures):
    rows = []
    for nodes, own, its, deaths in figures.matches(
            "serf", r"^# (\d+) nodes: packets .*: \S+ (\S+) \S+ (\S+)\n((?:# confirmed .*\n)+)"):
        times = zip(*(map(float, re.findall(r"(\S+) s\b", line)) for line in deaths.splitlines()),
                    strict=True)
        rows.append((nodes, *(f"{statistics.median(each):.2f}" for each in times),
                     round(float(own)), round(float(its))))
    yield table(("nodes", "hb confirms,\ns", "all know,\ns", "all know with\nserf alone, s",
                 "bytes of hb per\nnode and second", "bytes\nof serf"), rows)
    false, journal = figures.matches(
        "serf", r"^# false deaths of serf:\n# (\d+)\n((?:# \d.*\n)*)")[0]
    yield paragraph(f"If the processes of 5 nodes stand still for 30 s, serf declares {false} of "
                    f"them dead, and ``hb-ring`` logs {merged(journal)}.")


@in_page
def workers(figures):
    def cell(detector, event):
        times = list(map(float, figures.matches(
            "workers", rf'"{detector}", "event": "{event}", .*"seconds": ([\d.]+)')))
        return f"{statistics.median(times):.1f} ({span(times, 1)})"
    names = {"hb": "hb with a list", "hb-serf": "hb with serf", "serf": "serf alone"}
    events = "join", "move", "reboot", "death"
    yield table(("set-up", *(f"{event}, s" for event in events)),
                [(name, *(cell(detector, event) for event in events))
                 for detector, name in names.items()])


def merged(journal):
    """Its lines without the names of the nodes, and how often each of them occurs"""
    lines = [re.sub(r":( n\d+| \.\.\.)+", "", line.lstrip("# ")) for line in journal.splitlines()]
    return ", ".join(f"{f'{lines.count(line)} x ' * (lines.count(line) > 1)}``{line}``"
                     for line in dict.fromkeys(lines))


@in_page
def etcd(figures):
    for title, journal in figures.matches("etcd", r"^# (.*):\n((?:#   .*\n)+)"):
        yield paragraph(f"- {title[0].upper()}{title[1:]}: {merged(journal)}.", "  ")


@in_page
def ring(figures):
    def find(test, pattern):
        return re.search(pattern, comments(figures, "ring", test)).groups()
    deaths, least, most = find("a_rack_is_lost", r"(\d+) deaths confirmed after (\S+) to (\S+) T")
    false, more, slowest = find("loss_and_stalls",
                                r"(?s)'down': (\d+).*with loss, (\d+) deaths .* within (\S+) T")
    changed, = find("members_change", r"(\d+) peers added or deleted")
    yield table(("test", "result"), [
        (f"two racks of {int(deaths) // 2} nodes, one after the other",
         f"all confirmed after {least} to {most} intervals"),
        ("1 % loss; 5 % stall for up to 1.8 intervals",
         f"{false} false alarms of single observers, none confirmed"),
        (f"{more} deaths at 1 % loss", f"all confirmed within {slowest} intervals"),
        ("5 % leave and 5 % join within a minute",
         f"{int(changed):,} peers added or deleted, no ``down``")])


@in_page
def ring_cost(figures):
    yield table(("nodes", "packets\nper interval", "bytes\nper packet", "bytes in\nthe module",
                 "a new ring,\nms"),
                [(int(nodes), packets, size, int(memory), int(time))
                 for nodes, packets, size, _, memory, time in figures.matches("scale", LIST)])


def by_shape(figures, part):
    records = figures.records(part)
    cells = {(each["shape"], each["nodes"]): each for each in records}
    sizes = values(records, "nodes")

    def row(shape):
        for nodes in sizes:
            each = cells.get((shape, nodes))
            yield from (ms(1000 * each["seconds"]), round(each["kib"] / 1024)) if each else ("", "")

    return table(("nodes in the file", *(head for nodes in sizes
                                         for head in (f"{nodes:,}\nms", "\nMiB"))),
                 [(shape, *row(shape)) for shape in values(records, "shape")])


@in_page
def files_check(figures):
    yield by_shape(figures, "files-check")


@in_page
def files_apply(figures):
    yield by_shape(figures, "files-apply")
