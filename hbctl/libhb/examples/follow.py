#!/usr/bin/python3
# SPDX-License-Identifier: LGPL-2.1-or-later
"""Print the state of each peer, then each change. Needs only libhb; see libhb(3).

In the top folder of a checkout, after make:

    LD_LIBRARY_PATH=build/hbctl python3 hbctl/libhb/examples/follow.py
"""

import ctypes
import errno
import select
import sys
import time
from ctypes import POINTER, byref, c_char_p, c_int, c_uint64, c_void_p

HB_NOW = 2**64 - 1
HB_ROLE_SUBSCRIBER = 0
HB_NONE, HB_EVENT, HB_READ_PEERS = range(3)

# Without these types, ctypes would cut pointers to 32 bits.
lib = ctypes.CDLL("libhb.so.0")
for names, result, arguments in (
    ("open", c_void_p, []),
    ("protect", c_int, [c_void_p, c_int]),
    ("subscribe", c_int, [c_void_p, c_uint64]),
    ("next_event", c_int, [c_void_p, POINTER(c_void_p)]),
    ("fd reconnect read_peers", c_int, [c_void_p]),
    ("next_peer", c_void_p, [c_void_p]),
    ("strerror peer_name peer_state peer_reason", c_char_p, [c_void_p]),
    ("event_peer event_state event_reason", c_char_p, [c_void_p]),
):
    for name in names.split():
        function = getattr(lib, f"hb_{name}")
        function.restype, function.argtypes = result, arguments


def on_state(peer: bytes, state: bytes, reason: bytes) -> None:
    """Put your own code here. After lost events and after a reload of the module, it gets the
    present state of each peer, so it has to accept a state that it knows already.

    Only `up` means alive. A peer that dies while the module is unloaded stays `unknown` or `init`,
    because the new module has never heard it. But do not act on `init` or `left` at once, because
    each start and each reboot passes them."""
    print(f"{peer.decode()} is {state.decode()}, reason: {reason.decode()}", flush=True)


def read_peers(conn: int, known: set[bytes]) -> int:
    """Report each peer, also those of `known` that the kernel no longer has."""
    ret: int = lib.hb_read_peers(conn)
    if ret < 0:
        return ret
    missing = known.copy()
    known.clear()
    while peer := lib.hb_next_peer(conn):
        known.add(name := lib.hb_peer_name(peer))
        on_state(name, lib.hb_peer_state(peer), lib.hb_peer_reason(peer))
    for name in missing - known:
        on_state(name, b"unknown", b"removed")
    return ret


def follow(conn: int, known: set[bytes]) -> int:
    """Return a negative errno when libhb fails."""
    event, ret = c_void_p(), 0
    while ret >= 0:
        ret = lib.hb_next_event(conn, byref(event))
        if ret == HB_READ_PEERS:
            ret = read_peers(conn, known)
        elif ret == HB_EVENT and (state := lib.hb_event_state(event)):
            known.add(name := lib.hb_event_peer(event))
            on_state(name, state, reason := lib.hb_event_reason(event))
            if reason == b"removed":
                known.remove(name)
        elif ret == HB_NONE:
            select.select([lib.hb_fd(conn)], [], [])
    return ret


def module_is_live() -> bool:
    """A request would load the module, while somebody perhaps replaces it."""
    try:
        with open("/sys/module/hb/initstate", encoding="ascii") as file:
            return file.read() == "live\n"
    except OSError:
        return False


def main() -> None:
    conn = lib.hb_open()
    if not conn:
        sys.exit("out of memory")
    # Without privileges, this fails, and load can delay the output.
    lib.hb_protect(conn, HB_ROLE_SUBSCRIBER)
    known: set[bytes] = set()
    ret = lib.hb_subscribe(conn, HB_NOW) or follow(conn, known)
    while ret == -errno.ENOPKG:
        print("no state is known:", lib.hb_strerror(conn).decode(), file=sys.stderr, flush=True)
        for name in sorted(known):
            on_state(name, b"unknown", b"unloaded")
        time.sleep(0.1)
        while not module_is_live():
            time.sleep(0.1)
        ret = lib.hb_reconnect(conn) or follow(conn, known)
    sys.exit(lib.hb_strerror(conn).decode())


if __name__ == "__main__":
    main()
