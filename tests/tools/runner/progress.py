# SPDX-License-Identifier: GPL-2.0
#
# Shows that a long run is alive: after each silence, one line says what it is doing.

from __future__ import annotations  # for Python 3.9 of RHEL 9

import contextlib
import os
import signal
from collections.abc import Callable, Iterator

SILENCE = 30    # seconds


@contextlib.contextmanager
def meanwhile(doing: Callable[[], str]) -> Iterator[None]:
    def remind(_number: int, _frame: object) -> None:
        # print() would fail if the signal has interrupted another print().
        os.write(1, f"        still {doing()}\n".encode())

    signal.signal(signal.SIGALRM, remind)
    signal.setitimer(signal.ITIMER_REAL, SILENCE, SILENCE)
    try:
        yield
    finally:
        signal.setitimer(signal.ITIMER_REAL, 0)
