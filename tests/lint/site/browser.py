# SPDX-License-Identifier: GPL-2.0
#
# A Chromium without a window, driven through the pipe of its DevTools protocol. Each call waits for
# an answer or an event, and never for a time, so a busy machine only makes it slower.

import contextlib
import itertools
import json
import os
import shutil
import subprocess
import tempfile

OPTIONS = ("--headless", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-sync",
           "--disable-background-networking", "--disable-component-update",
           "--disable-dev-shm-usage", "--window-size=1280,800", "--remote-debugging-pipe")
LIMIT_S = 900       # ends a browser that hangs


class Tab:
    def __init__(self, process, log):
        self.process, self.log = process, log
        self.numbers, self.unread, self.events, self.session = itertools.count(1), b"", [], {}
        target = self.call("Target.createTarget", url="about:blank")["targetId"]
        self.session = self.call("Target.attachToTarget", targetId=target, flatten=True)
        self.call("Page.enable")
        self.call("Page.setLifecycleEventsEnabled", enabled=True)
        self.call("Runtime.enable")

    def receive(self):
        while b"\0" not in self.unread:
            more = self.process.stdout.read1()
            if not more:
                self.log.seek(0)
                raise EOFError(f"Chromium has ended:\n{self.log.read()}")
            self.unread += more
        text, _, self.unread = self.unread.partition(b"\0")
        message = json.loads(text)
        if "method" in message:
            self.events.append(message)
        return message

    def call(self, method, **params):
        request = {"id": next(self.numbers), "method": method, "params": params, **self.session}
        self.process.stdin.write(json.dumps(request).encode() + b"\0")
        self.process.stdin.flush()
        while (reply := self.receive()).get("id") != request["id"]:
            pass
        if "error" in reply or "exceptionDetails" in reply["result"]:
            raise RuntimeError(f"{method}: {reply}")
        return reply["result"]

    def heard(self, method):
        return [event["params"] for event in self.events if event["method"] == method]

    def open(self, url, scheme="light"):
        """Returns the errors of the page's scripts. The scheme is that of the reader's system."""
        self.call("Emulation.setEmulatedMedia",
                  features=[{"name": "prefers-color-scheme", "value": scheme}])
        self.events.clear()
        loader = self.call("Page.navigate", url=url)["loaderId"]
        while not any((event["name"], event["loaderId"]) == ("load", loader)
                      for event in self.heard("Page.lifecycleEvent")):
            self.receive()
        errors = (event["exceptionDetails"] for event in self.heard("Runtime.exceptionThrown"))
        return [error.get("exception", {}).get("description", error["text"]) for error in errors]

    def run(self, script):
        """The value of the script's last expression, or of its promise"""
        return self.call("Runtime.evaluate", expression=script, awaitPromise=True,
                         returnByValue=True)["result"].get("value")


@contextlib.contextmanager
def new_tab():
    # Chromium refuses to run as root with its sandbox.
    options = OPTIONS + ("--no-sandbox",) * (os.geteuid() == 0)
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as profile, \
            tempfile.TemporaryFile("w+", errors="replace") as log:
        # It reads from descriptor 3 and writes to 4, and ends when its input is closed.
        with subprocess.Popen(
                ("sh", "-c", 'exec "$@" 3<&0 4>&1 < /dev/null >&2', "sh", "timeout", str(LIMIT_S),
                 shutil.which("chromium") or "google-chrome", *options,
                 f"--user-data-dir={profile}"),
                stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log) as process:
            yield Tab(process, log)
