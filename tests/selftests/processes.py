#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-2.0
#
# Processes report for services of node a through /dev/hb/service. Node b learns what becomes
# of them.

import contextlib
import errno
import functools
import os
import re
import signal
import subprocess
import sys
import time

import pages
from nodes import HELPERS, add_both, check, enter, in_virtual_time, main, run, sets_up, wait_for

DEVICE = "/dev/hb/service"
MORTAL = f"{HELPERS}/mortal"
NOBODY = 65534
DETECT = 50             # ms
KEEP = "exec sleep 1000"


class Process:
    """A child in the namespace of a node. It calls a function, and then sleeps."""

    def __init__(self, node, work, user=0):
        ready, told = os.pipe()
        self.pid = os.fork()
        if not self.pid:
            code = 99
            try:
                os.close(ready)
                os.setsid()
                enter(f"/run/netns/{node.space}")
                os.setresuid(user, user, user)
                work(lambda: os.close(told))
                code = 0
            except OSError as error:
                code = error.errno
            finally:
                os._exit(code)
        os.close(told)
        os.read(ready, 1)       # until the child has closed its end, or has ended
        os.close(ready)

    def end(self, signo=signal.SIGKILL):
        """The exit status, or the signal with a minus"""
        with contextlib.suppress(ProcessLookupError):
            os.kill(self.pid, signo)
        return self.wait()

    def wait_for_child(self):
        wait_for("a child", lambda: not subprocess.call(("pgrep", "-P", str(self.pid)),
                                                        stdout=subprocess.DEVNULL))

    def end_children(self):
        os.killpg(self.pid, signal.SIGKILL)

    def wait(self):
        return os.waitstatus_to_exitcode(os.waitpid(self.pid, 0)[1])


def register(name="pg"):
    fd = os.open(DEVICE, os.O_WRONLY)
    os.write(fd, f"{name}\n".encode())
    return fd


def serve(node, then=lambda fd: None, name="pg", user=0):
    """A process that has registered"""
    def work(ready):
        fd = register(name)
        ready()
        then(fd)
        signal.pause()
    return Process(node, work, user)


def report(fd):
    """Forever, often enough"""
    while True:
        os.write(fd, b"\n")
        time.sleep(DETECT / 5000)


def state(node, name="pg"):
    return [item for item in node.json("service", "show", name)
            if item["node"] == "a"][0]["state"]


def becomes(node, want, name="pg"):
    wait_for(f"{name} {want}", lambda: state(node, name) == want)


def last(node):
    event = [event for event in node.events() if event["type"] == "service"][-1]
    # The change has not waited for the next heartbeat.
    assert event["age-ns"] < 10 ** 6 or not os.environ.get("HB_ICOUNT"), event
    return event["service-to"], event["service-reason"]


def add(node, name="pg", **attrs):
    """A new service, which has never had a process"""
    if any(item["name"] == name for item in node.json("service")):
        node.do("service-del", {"name": name})
    node.do("service-new", {"name": name, **attrs})


def error_of(process):
    return errno.errorcode.get(process.wait())


@functools.cache
def has_notifiers():
    with open("/proc/kallsyms", encoding="ascii") as file:
        return " mmu_notifier_register\n" in file.read()


def exited_before_its_children(a, b, process):
    """With MMU notifiers, hb knows the end before the parent does."""
    if has_notifiers():
        check("at once", state(a), "exited")
    becomes(b, "exited")
    process.end_children()


## Tests


@sets_up
def test_pair_is_up(a, b):
    check("a node without services", error_of(serve(a)), "ENOENT")
    add_both(a, b)


@in_virtual_time
def test_service_ends_with_its_process(a, b):
    add(a)
    becomes(b, "stopped")
    for how, reason in ((lambda fd: os._exit(0), "none"), (lambda fd: os._exit(7), "error"),
                        (lambda fd: os.kill(os.getpid(), signal.SIGSEGV), "killed")):
        serve(a, how).wait()
        becomes(b, "exited")
        check("reason", last(b), ("exited", reason))
    process = serve(a)
    becomes(b, "up")
    check("process", a.json("service")[0]["pid"], process.pid)
    process.end()
    becomes(b, "exited")
    check("reason", last(b), ("exited", "killed"))
    with a.silent():
        becomes(b, "unknown")
        check("reason while a is down", b.json("service")[0]["reason"], "none")
    becomes(b, "exited")


def test_children_live_on(a, b):
    """They keep the descriptor open, but cannot report."""
    add(a)
    read, write = os.pipe()

    def fork(fd):
        if not os.fork():
            try:
                os.write(fd, b"\n")
            except OSError as error:
                os.write(write, bytes([error.errno]))
            signal.pause()
    process = serve(a, fork)
    check("error of the child", os.read(read, 1), bytes([errno.EPERM]))
    becomes(b, "up")
    process.end()
    exited_before_its_children(a, b, process)
    for fd in read, write:
        os.close(fd)


def test_signals(a, b):
    """They come while the process registers."""
    add(a)

    def work(ready):
        signal.signal(signal.SIGALRM, lambda *_: None)
        fd = os.open(DEVICE, os.O_WRONLY)
        signal.setitimer(signal.ITIMER_REAL, 50e-6, 50e-6)
        os.write(fd, b"pg")
        signal.setitimer(signal.ITIMER_REAL, 0)
        os.fork()
        ready()
        signal.pause()
    for _ in range(10):
        process = Process(a, work)
        becomes(b, "up")
        process.end()
        exited_before_its_children(a, b, process)
        time.sleep(1)


@in_virtual_time
def test_frozen(a, b):
    """Stopped, and without a CPU"""
    add(a, **{"detect-us": DETECT * 1000})
    process = serve(a, report)
    becomes(b, "up")
    time.sleep(DETECT / 100)
    check("still", last(b), ("up", "none"))
    os.kill(process.pid, signal.SIGSTOP)
    becomes(b, "frozen")
    check("reason", last(b), ("frozen", "silent"))
    os.kill(process.pid, signal.SIGCONT)
    becomes(b, "up")
    cpu = {min(os.sched_getaffinity(0))}
    os.sched_setaffinity(process.pid, cpu)
    os.sched_setaffinity(0, cpu)
    os.sched_setscheduler(0, os.SCHED_FIFO, os.sched_param(1))
    end = time.monotonic() + DETECT * 3 / 1000
    while time.monotonic() < end:
        pass
    os.sched_setscheduler(0, os.SCHED_OTHER, os.sched_param(0))
    os.sched_setaffinity(0, range(os.cpu_count()))
    becomes(b, "up")
    news = [(event["service-to"], event["service-reason"]) for event in b.events()
            if event["type"] == "service"]
    check("reason", news[-2:], [("frozen", "no-cpu"), ("up", "none")])
    process.end()
    becomes(b, "exited")


def test_new_program(a, b):
    """A program that keeps the descriptor is the same process."""
    add(a)

    def keep(fd):
        os.set_inheritable(fd, True)
        os.execlp("sh", "sh", "-c", f"sleep 1000 & echo >&{fd} && {KEEP}")
    process = serve(a, keep)
    process.wait_for_child()
    time.sleep(1)
    check("state", (state(b), state(a)), ("up", "up"))
    process.end()
    exited_before_its_children(a, b, process)
    process = serve(a, lambda fd: os.execlp("sh", "sh", "-c", KEEP))
    becomes(b, "failed")
    process.end()
    for word, *want in ((b"stop", "stopped", "none"), (b"stops", "failed", "closed"),
                        (b"stop\n", "stopped", "none")):
        process = serve(a, lambda fd, word=word: os.write(fd, word) and os.close(fd))
        becomes(b, want[0])
        process.end()
        check(word, last(b), tuple(want))


def write_as_root(_ready):
    """A file that an ordinary user has opened"""
    os.seteuid(NOBODY - 1)
    fd = os.open(DEVICE, os.O_WRONLY)
    os.seteuid(0)
    os.write(fd, b"pg")


def test_any_program(a, b):
    """hbctl begins to report, and becomes the program."""
    add(a)
    program = subprocess.Popen(("hbctl", "-n", a.space, "service", "run", "pg", "--", "sh", "-c",
                                KEEP))
    check("exit code", a.hbctl("service", "wait", "pg", "state", "up")[0], 0)
    becomes(b, "up")
    check("process", a.json("service")[0]["pid"], program.pid)
    for words, code, why in ((("pg", "--", "true"), 1, "another process reports for it"),
                             (("web", "--", "true"), 6, "this node has no such service")):
        check(why, a.hbctl("service", "run", *words),
              (code, f"hbctl: service run {words[0]}: {why}\n"))
    program.kill()
    program.wait()
    becomes(b, "exited")
    check("reason", last(b), ("exited", "killed"))


def test_who_may_report(a, b):
    """Root, and the user that root has named, for nobody else's service"""
    add(a)
    add(a, "web", user=NOBODY - 1)
    check("stranger", error_of(serve(a, user=NOBODY)), "EACCES")
    check("other service", error_of(serve(a, user=NOBODY - 1)), "EACCES")
    check("no such service", error_of(serve(a, name="web2")), "ENOENT")
    check("no name", error_of(serve(a, name="")), "ENOENT")
    add(a, "n" * 63)
    check("longest name", error_of(serve(a, lambda fd: os._exit(0), "n" * 63)), None)
    check("long name", error_of(serve(a, name="n" * 64)), "ENOENT")
    a.do("service-del", {"name": "n" * 63})
    check("written by root", error_of(Process(a, write_as_root)), "EACCES")
    process = serve(a, name="web", user=NOBODY - 1)
    becomes(b, "up", "web")
    check("taken", error_of(serve(a, name="web")), "EBUSY")
    process.end()
    becomes(b, "exited", "web")
    space = subprocess.run(("unshare", "--user", "--map-root-user", "--net", "sh", "-c",
                            f"exec 3> {DEVICE}"), check=False, stderr=subprocess.PIPE)
    assert b"ermission denied" in space.stderr, space.stderr


def report_late(fd):
    """Each report ends a silence, and a longer one follows."""
    for _ in range(50):
        os.write(fd, b"\n")
        time.sleep(DETECT / 500)
    os._exit(0)


def test_too_often(a, _b):
    """Processes that come and go cannot flood the listeners."""
    add(a, **{"detect-us": DETECT * 1000})
    before, began = a.do("stats-get")["events"], time.monotonic()
    serve(a, report_late).wait()
    check("the next one", serve(a, lambda fd: os._exit(0)).wait(), 0)
    codes = [serve(a, lambda fd: os._exit(0)).wait() for _ in range(30)]
    assert errno.EAGAIN in codes, codes
    # Each second pays for two more events.
    events = a.do("stats-get")["events"] - before
    assert events < 45 + 2 * (time.monotonic() - began), events
    time.sleep(1)
    check("a second later", serve(a, lambda fd: os._exit(0)).wait(), 0)


def test_all_at_once(a, b):
    """Processes end in all ways while their service comes and goes."""
    with contextlib.ExitStack() as stack:
        mortals = [stack.enter_context(subprocess.Popen(
            ("nsenter", f"--net=/run/netns/{a.space}", MORTAL, "99", "pg"))) for _ in range(3)]
        while any(mortal.poll() is None for mortal in mortals):
            add(a, **{"detect-us": 10000})
            time.sleep(0.02)
    check("exit codes", [mortal.returncode for mortal in mortals], [0, 0, 0])
    add(a)
    becomes(b, "stopped")


def test_maintenance(a, b):
    """After a maintenance, the service has the state of its process."""
    add(a)
    process = serve(a)
    a.do("service-set", {"name": "pg", "state": "maintenance"})
    becomes(b, "maintenance")
    process.end()
    wait_for("end", lambda: "pid" not in a.json("service", "show", "pg")[0])
    check("state", state(a), "maintenance")
    a.do("service-set", {"name": "pg", "state": "up"})
    becomes(b, "exited")
    add(a, user=0)
    for then, want in ("maintenance", "maintenance"), ("up", "stopped"):
        a.do("service-set", {"name": "pg", "state": then})
        becomes(b, want)


class Shell:
    """One process, which registers and stops as it is told"""

    def __init__(self, node):
        self.process = subprocess.Popen(("ip", "netns", "exec", node.space, "sh"), text=True,
                                        stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=1)

    def do(self, line):
        print(f"{line}; echo $number", file=self.process.stdin)
        return self.process.stdout.readline().strip()

    def register(self):
        """Returns the incarnation that the process reads."""
        return self.do(f"exec 3>&-; exec 3<>{DEVICE}; echo pg >&3; read -r number <&3")

    def end(self):
        self.process.kill()
        self.process.communicate()


def is_program(node, number, *want):
    wait_for((number, want), lambda: [
        (item["state"], item.get("phase")) for item in node.json("service")
        if item.get("incarnation") == number] == [want])


def test_removed_service(a, b):
    add(a)
    read, write = os.pipe()
    process = serve(a, lambda fd: os.read(read, 1) and os.write(fd, b"\n"))
    becomes(b, "up")
    a.do("service-del", {"name": "pg"})
    os.write(write, b"x")
    check("error", error_of(process), "ENOENT")
    for fd in read, write:
        os.close(fd)


def test_a_child_shares_the_memory(a, b):
    """The child of posix_spawn() hangs before it begins its program."""
    add(a)
    os.mkfifo("/run/hang")
    process = serve(a, lambda fd: os.posix_spawn("/bin/true", ["true"], {}, file_actions=[
        (os.POSIX_SPAWN_OPEN, 0, "/run/hang", os.O_RDONLY, 0)]))
    process.wait_for_child()
    time.sleep(2)
    process.end()
    becomes(b, "exited")
    check("reason", last(b), ("exited", "killed"))
    process.end_children()
    os.unlink("/run/hang")


def test_module_stays(a, b):
    """While a process reports, the kernel refuses to unload the module. Nobody notices."""
    add(a)
    process = serve(a)
    becomes(b, "up")
    before = a.do("stats-get")["events"], b.do("stats-get")["events"]
    said = subprocess.run(("rmmod", "hb"), check=False, stderr=subprocess.PIPE)
    assert said.returncode and b"in use" in said.stderr, said
    time.sleep(1)
    check("events", (a.do("stats-get")["events"], b.do("stats-get")["events"]), before)
    check("peer", b.peer("a")["state"], "up")
    process.end()


def test_no_module_no_file(_a, _b):
    """Without the module, a shell creates no file in place of the device."""
    assert os.path.exists(DEVICE)
    space = f"mount -t tmpfs none /dev && echo > {DEVICE}"
    assert subprocess.run(("unshare", "--mount", "sh", "-c", space), check=False,
                          stderr=subprocess.DEVNULL).returncode


def test_a_sandbox_is_named(a, _b):
    """The module is loaded and the service exists, so neither gets the blame."""
    add(a)
    run = "hbctl service run pg -- true"
    for kind, script, code, why in (
            ("--net", run, 6, "this network namespace"),
            ("--mount", f"mount -t tmpfs none /dev; {run}", 4, "/dev/hb/service is hidden")):
        done = subprocess.run(("ip", "netns", "exec", a.space, "unshare", kind, "sh", "-c", script),
                              check=False, stderr=subprocess.PIPE, text=True)
        check(done.stderr, (done.returncode, why in done.stderr), (code, True))


def test_the_recipes_need_no_module(a, b):
    """Those of the page on services report, and work on without the device or the service."""
    loop, python = pages.blocks("services", "Let a process report")[1:]
    plain = pages.blocks("services", "Watch an ordinary program")[0]
    shell = "do_a_bit_of_work() { echo works; read -r _; }\n"
    recipes = (("worker", "sh", shell + loop),
               ("web", "sh", plain.replace("nginx -g", "sh -c 'echo works; read -r _'")),
               ("worker", sys.executable, "import contextlib, os\ndef do_a_bit_of_work():\n"
                " print('works', flush=True)\n return os.read(0, 1)\n" + python))
    for name, program, text in recipes:
        add(a, name)
        for sandbox in (), ("unshare", "--net"), ("unshare", "--mount", "sh", "-c",
                                                  'mount -t tmpfs none /dev/hb; '
                                                  'mount -o remount,ro /dev/hb; exec "$@"', "-"):
            with subprocess.Popen(("ip", "netns", "exec", a.space, *sandbox, program, "-c", text),
                                  stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                  stderr=subprocess.DEVNULL) as process:
                check((text, sandbox), process.stdout.readline(), b"works\n")
                if not sandbox:
                    becomes(b, "up", name)
        a.do("service-del", {"name": name})


def test_incarnations(a, b):
    """The number changes with the process and after a stop, and with nothing else."""
    add(a)
    shell = Shell(a)
    first = shell.register()
    assert re.fullmatch("0x[0-9a-f]{16}", first), first
    is_program(b, first, "up", "running")
    check("after the line", shell.do("number=$(cat <&3)"), "")
    shell.do("exec 3>&-")
    is_program(b, first, "failed", "leaving")
    check("after a failure", shell.register(), first)
    numbers = [first]
    for _ in range(2):
        shell.do("echo stop >&3")
        is_program(b, numbers[-1], "stopped", "leaving")
        numbers.append(shell.register())
        is_program(b, numbers[-1], "up", "running")
    add(a)
    check("in a new service", shell.register(), numbers[-1])
    a.do("service-set", {"name": "pg", "state": "maintenance"})
    shell.end()
    is_program(b, numbers[-1], "maintenance", "ended")
    said = b.hbctl("monitor", "since", str(b.next_event() - 1), "--count", "1", "--exec",
                   "echo [$HB_SERVICE_INCARNATION $HB_SERVICE_PHASE]")[1]
    assert f"[{numbers[-1]} ended]" in said, said
    shell = Shell(a)
    numbers.append(shell.register())
    is_program(b, numbers[-1], "maintenance", "running")
    shell.end()
    check("different numbers", len(set(numbers)), 4)


def test_an_incarnation_outlasts_the_module(a, _b):
    add(a)
    shell = Shell(a)
    number = shell.register()
    shell.do("exec 3>&-")
    run("rmmod", "hb")
    run("insmod", os.environ["HB_KO"])
    for words in ("node", "set", "name", "a"), ("service", "add", "pg"):
        check(words, a.hbctl(*words)[0], 0)
    check("after the reload", shell.register(), number)
    is_program(a, number, "up", "running")
    shell.end()


sys.exit(main(globals()))
