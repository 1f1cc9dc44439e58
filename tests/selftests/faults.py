#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# Each memory allocation of the module fails once: in every request, in the creation of a
# namespace, in the start of a node and while the module is loaded. A failed request
# changes nothing, two beating nodes stay up, and a module that is not loaded leaves
# nothing behind. The kernel has to fail the n-th allocation on request
# (Documentation/fault-injection/fault-injection.rst).

import ctypes
import errno
import glob
import os
import socket
import sys

from attributes import bfd_key, key
from nodes import SPEC, NlError, YnlFamily, add_both, check, main, run, sets_up, skip

DEBUGFS = "/sys/kernel/debug"
FAULTS = ("failslab", "fail_page_alloc")
FAIL_NTH = "/proc/thread-self/fail-nth"
CLONE_NEWNET = 0x40000000
FINIT_MODULE = 313             # x86_64
COMPRESSED = 4                 # MODULE_INIT_COMPRESSED_FILE
MOST = 500
OTHER = {"name": "c", "path": [{"addr4": "10.0.0.3"}], "interval-us": 1000000}
ROUTER = {**OTHER, "protocol": "bfd", "owner": "o", "service": "s", "bfd-auth": "keyed-md5",
          "bfd-key": [bfd_key(1)]}


def write(path, text):
    with open(path, "w", encoding="ascii") as out:
        out.write(text)


def text_of_module():
    """First and last address of hb.ko."""
    with open("/proc/modules", encoding="ascii") as modules:
        size = next(int(line.split()[1]) for line in modules if line.startswith("hb "))
    with open("/sys/module/hb/sections/.text", encoding="ascii") as text:
        begin = int(text.read(), 16)
    return begin, begin + size


def text_of_kernel(name):
    """First and last address of a function."""
    with open("/proc/kallsyms", encoding="ascii") as symbols:
        at = sorted((int(line.split()[0], 16), line.split()[2]) for line in symbols)
    number = next(i for i, symbol in enumerate(at) if symbol[1] == name)
    begin = at[number][0]
    return begin, next(address for address, _ in at[number:] if address > begin)


def limit_to(begin, end, rule="require"):
    """Only allocations on behalf of this code fail; with rule "reject", all others."""
    for fault in FAULTS:
        write(f"{DEBUGFS}/{fault}/{rule}-start", hex(begin))
        write(f"{DEBUGFS}/{fault}/{rule}-end", hex(end))


def prepare():
    if not os.path.exists(FAIL_NTH) or not os.path.isdir(f"{DEBUGFS}/failslab"):
        skip("this kernel can't fail the n-th allocation (CONFIG_FAULT_INJECTION)")
    for fault in FAULTS:
        for name, value in (("ignore-gfp-wait", "N"), ("verbose", "0"), ("times", "-1"),
                            ("stacktrace-depth", "32")):
            write(f"{DEBUGFS}/{fault}/{name}", value)
    write(f"{DEBUGFS}/fail_page_alloc/min-order", "0")
    write(f"{DEBUGFS}/failslab/cache-filter", "N")
    # FAIL_NTH would count all other kinds of faults, too.
    for fault in set(map(os.path.basename, glob.glob(f"{DEBUGFS}/fail*"))) - set(FAULTS):
        write(f"{DEBUGFS}/{fault}/require-start", "1")
        write(f"{DEBUGFS}/{fault}/require-end", "1")


def failing(nth, call, *args):
    """Call a function while its n-th allocation fails: whether there was one, and the
    error."""
    error = None
    control = os.open(FAIL_NTH, os.O_RDWR)
    try:
        os.write(control, f"{nth}\n".encode())
        try:
            call(*args)
        except (NlError, OSError) as caught:
            error = caught
        left = int(os.pread(control, 16, 0).strip(b"\0\n"))
        if left:
            os.write(control, b"0\n")
    finally:
        os.close(control)
    return left == 0, error


def sweep(what, call, after_failure, after_success=lambda: None):
    """Fail the first allocation, then the second one, and so on; how many there are."""
    for nth in range(1, MOST):
        struck, error = failing(nth, call)
        if error:
            after_failure(error)
        else:
            after_success()
        if not struck:
            check("without a fault", error, None)
            print(f"# {what}: {nth - 1} allocations")
            return nth - 1
    raise AssertionError(f"more than {MOST} allocations")


def sweep_request(node, request, attrs, undo):
    """A request that fails changes nothing; one that succeeds is undone."""
    before = node.state()[0]

    def unchanged(error):
        assert error.error in (errno.ENOMEM, errno.ENOBUFS), error
        check(f"state after a failed {request}", node.state()[0], before)

    def redo():
        node.do(*undo)
        check(f"state after an undone {request}", node.state()[0], before)

    return sweep(f"{request} {' '.join(attrs)}", lambda: node.do(request, attrs), unchanged,
                 redo)


@sets_up
def test_pair_is_up(a, b):
    add_both(a, b)
    limit_to(*text_of_module())


def test_requests(a, _b):
    forget = ("peer-del", {"name": "c"})
    failed = sweep_request(a, "node-set", {"key": [key(1)], "key-send": 1},
                           ("node-set", {"key": [{"slot": 1}]}))
    for attrs in ({"auth": "none"}, {"auth": "peer-key", "key": [key(1)]}):
        failed += sweep_request(a, "peer-new", {**OTHER, **attrs}, forget)
    a.do("peer-new", {**OTHER, "auth": "none"})
    for change, back in (
            ({"interval-us": 2000000}, {"interval-us": 1000000}),
            ({"path": [{"addr4": "10.0.0.4"}]}, {"path": OTHER["path"]}),
            ({"auth": "peer-key", "key": [key(1)]}, {"auth": "none"}),
            ({"enabled": 0}, {"enabled": 1})):
        failed += sweep_request(a, "peer-set", {"name": "c", **change},
                                ("peer-set", {"name": "c", **back}))
    more = {"name": "c", "path": [{"addr4": "10.0.0.5"}]}
    failed += sweep_request(a, "path-new", more, ("path-del", more))
    failed += sweep_request(a, *forget, ("peer-new", {**OTHER, "auth": "none"}))
    swap = [{"peer-del": [{"name": old}], "peer-new": [{**OTHER, "name": new, "auth": "none"}]}
            for old, new in ("cd", "dc")]
    failed += sweep_request(a, "change", swap[0], ("change", swap[1]))
    failed += sweep_request(a, "change", {"services": {"service": [{"name": "pg"}]}, **swap[0]},
                            ("change", {"services": {}, **swap[1]}))
    groups = [{"name": name, "member": [{"name": "a"}, {"name": "x"}], "lease-time-us": 1000}
              for name in "gh"]
    groups[0].update({"address": [{"addr4": "10.0.0.100"}, {"addr6": "fd00::100"}],
                      "allow-split-brain": 1})
    failed += sweep_request(a, "change", {"groups": {"group": groups}, **swap[0]},
                            ("change", {"groups": {}, **swap[1]}))
    a.do(*forget)
    assert failed > 10, f"only {failed} allocations"


def test_requests_for_bfd(a, _b):
    a.do("peer-new", ROUTER)
    more = {"name": "c", "path": [{"addr6": "fd00::5"}]}
    assert sweep_request(a, "path-new", more, ("path-del", more))
    assert sweep_request(a, "peer-set", {**ROUTER, "owner": "p", "service": "t",
                                         "bfd-key": [bfd_key(2)]}, ("peer-set", ROUTER)) > 2
    a.do("peer-del", {"name": "c"})


def test_keys_of_all_peers(a, _b):
    """A new key of the node is used for all of its peers, or for none."""
    new = [("node-set", {"key": [key(2, byte)], "key-send": 2}) for byte in (1, 2)]
    a.do(*new[0])
    for name in "cd":
        peer = {**OTHER, "name": name, "enabled": 0}
        assert sweep_request(a, "peer-new", peer, ("peer-del", {"name": name})) > 2
        a.do("peer-new", peer)
    assert sweep_request(a, *new[1], new[0]) > 1
    for name in "cd":
        a.do("peer-del", {"name": name})


def test_replies(a, _b):
    """The kernel allocates the messages of dumps itself."""
    for request in ("node-get", "stats-get"):
        assert sweep(request, lambda name=request: a.do(name), lambda error: None)


def in_child(call, *args):
    """The exit code of a process: bit 0 if a fault struck, bit 1 if there was an error."""
    pid = os.fork()
    if pid:
        return os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1])
    code = 4
    try:
        struck, error = call(*args)
        code = struck | bool(error) << 1
    finally:
        os._exit(code)


def unshare():
    if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNET):
        raise OSError(ctypes.get_errno(), "unshare")


def start_node(nth):
    """The first name of a node opens its sockets. After a failure this can be repeated."""
    unshare()
    ynl = YnlFamily(SPEC, schema="")
    struck, error = failing(nth, ynl.do, "node-set", {"name": "c"})
    check("named", "name" in ynl.do("node-get", {}), not error)
    if error:
        ynl.do("node-set", {"name": "c"})
    return struck, error


def start_bfd(nth):
    """The first BFD peer makes the tables and opens the port. A failure leaves the port free."""
    unshare()
    ynl = YnlFamily(SPEC, schema="")
    ynl.do("node-set", {"name": "a"})
    struck, error = failing(nth, ynl.do, "peer-new", ROUTER)
    check("peers", len(ynl.dump("peer-get", {})), not error)
    if error:
        with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as sock:
            sock.bind(("", 3784))
        ynl.do("peer-new", ROUTER)
    return struck, error


def test_namespaces(_a, _b):
    for what, call in (("a namespace", lambda nth: failing(nth, unshare)),
                       ("a node", start_node), ("a BFD peer", start_bfd)):
        nth, code = 0, 1
        while code & 1 and nth < MOST:
            nth += 1
            code = in_child(call, nth)
        check(f"{what} without a fault", code, 0)
        print(f"# {what}: {nth - 1} allocations")
        assert nth > 2, nth


def test_nobody_died(a, b):
    for node, name in ((a, "b"), (b, "a")):
        check("state and deaths", (node.peer(name)["state"], node.peer(name)["downs"]),
              ("up", 0))


def load():
    """As insmod does, but in this thread."""
    libc = ctypes.CDLL(None, use_errno=True)
    with open(os.environ["HB_KO"], "rb") as module:
        if libc.syscall(FINIT_MODULE, module.fileno(), b"",
                        0 if module.name.endswith(".ko") else COMPRESSED):
            raise OSError(ctypes.get_errno(), "finit_module")


def test_loading(_a, _b):
    """Only allocations below the function that calls the init functions of a module: the
    kernel itself makes others. When a slab cache can't be created, the kernel complains on
    the console, so these allocations do not fail."""
    run("rmmod", "hb")
    limit_to(*text_of_kernel("do_one_initcall"))
    limit_to(*text_of_kernel("__kmem_cache_create_args"), "reject")
    refused = []

    def not_loaded(error):
        refused.append(error)
        check("error", error.errno, errno.ENOMEM)
        assert not os.path.isdir("/sys/module/hb"), error
        with open("/proc/slabinfo", encoding="ascii") as caches:
            assert not any(line.startswith("hb_peer ") for line in caches), error

    sweep("the module", load, not_loaded, lambda: run("rmmod", "hb"))
    load()
    assert refused


STATUS = main(globals(), prepare)
limit_to(0, 2 ** 64 - 1)        # as before, for other tests
limit_to(0, 0, "reject")
sys.exit(STATUS)
