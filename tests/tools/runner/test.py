#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0
#
# The real runner in a small project, whose stages note when they run. Prints TAP.

import os
import shutil
import signal
import subprocess
import sys
import tempfile
import traceback
from pathlib import Path

TOP = Path(__file__).resolve().parents[3]
TABLE = """
[one]
about = first
tiers = test
files = one.sh
run = bash tests/selftests/one.sh one
reads = Documentation/a.rst Documentation/*.yaml
alias = old

[two]
about = second
tiers = test
files = two.sh
run = bash tests/selftests/two.sh two
ignores = kmod/*
"""
STAGE = """
echo $1 >> build/ran
[[ ! -e build/$1.sh ]] || . build/$1.sh
printf '1..1\\nok 1\\n'
"""
ENV = {"PATH": os.environ["PATH"], "JOBS": "1"}


def check(got, want):
    assert got == want, f"{got!r}, not {want!r}"


def write(path, text):
    Path(path).parent.mkdir(parents=True, exist_ok=True)
    Path(path).write_text(text)


def edit(path):
    write(path, Path(path).read_text() + "\n")


def project():
    shutil.copytree(TOP / "tests/tools/runner", "tests/tools/runner",
                    ignore=shutil.ignore_patterns("test.py"))
    for file in (".gitignore", "tests/run", "tests/tools/harness/judge",
                 "tests/tools/harness/skips", "tests/guest/cache.sh"):
        write(file, "")
        shutil.copy(TOP / file, file)
    for file in "tests/guest/can-boot.sh", "tests/guest/deps.sh", "tests/guest/qemu/host.sh":
        write(file, "#!/bin/sh\n")
        os.chmod(file, 0o755)
    write("tests/stages.ini", TABLE)
    write("build/ran", "")
    for name in "one", "two":
        write(f"tests/selftests/{name}.sh", STAGE)
    for file in ("kmod/a.c", "hbctl/a.c", "Documentation/a.rst", "Documentation/b.rst",
                 "Documentation/a.yaml", "tests/bench/figures/a.txt"):
        write(file, "")


def run(*words, **env):
    """The stages that have run, the exit code and the last line"""
    write("build/ran", "")
    done = subprocess.run(("tests/run", *words), env={**ENV, **env}, text=True, check=False,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    return sorted(Path("build/ran").read_text().split()), done.returncode, \
        done.stdout.strip().rpartition("\n")[2]


def resumed(**env):
    return run("--resume", "test", **env)[0]


def test_only_resume_leaves_stages_out():
    for _ in range(2):
        check(run("test"), (["one", "two"], 0, "2 passed, 0 failed, 0 skipped"))
    check(run("--resume", "test"), ([], 0, "2 passed, 0 failed, 0 skipped"))


def test_an_edit_repeats_the_stages_that_read_it():
    run("test")
    for file, stages in (("hbctl/a.c", ["one", "two"]), ("kmod/a.c", ["one"]),
                         ("tests/selftests/two.sh", ["two"]), ("Documentation/a.rst", ["one"]),
                         ("Documentation/b.rst", []), ("tests/bench/figures/a.txt", []),
                         ("Documentation/a.yaml", ["one", "two"])):
        edit(file)
        check((file, resumed()), (file, stages))
    write("tests/stages.ini", TABLE.replace("two.sh two", "two.sh two more"))
    check(resumed(), ["two"])
    write("test.log", "")
    check(resumed(), [])
    write("unknown", "")
    check(resumed(), ["one", "two"])
    os.remove("kmod/a.c")
    check(resumed(), ["one"])


def test_a_failure_is_repeated_and_ends_no_other_stage():
    run("test")
    write("build/one.sh", "echo 'Bail out!'; exit 3")
    check(run("test")[:2], (["one", "two"], 1))
    check(run("--resume", "test")[:2], (["one"], 1))
    os.remove("build/one.sh")
    check(run("--resume", "test"), (["one"], 0, "2 passed, 0 failed, 0 skipped"))


def test_a_stage_keeps_the_results_of_others():
    run("two")
    check(run("old"), (["one"], 0, "1 passed, 0 failed, 0 skipped"))
    check(resumed(), [])


def test_a_part_of_a_stage_is_no_pass():
    run("test", TESTS="some")
    check(resumed(), ["one", "two"])


def test_an_edit_during_a_stage_is_no_pass():
    write("build/one.sh", "echo x > kmod/a.c; : > kmod/a.c")
    run("test")
    os.remove("build/one.sh")
    check(resumed(), ["one"])


def test_two_runs_do_not_share_a_stage():
    write("build/one.sh", "rm build/one.sh; tests/run one 2> build/said")
    check(run("test")[:2], (["one", "two"], 0))
    assert "another tests/run has the stage one" in Path("build/said").read_text()


def test_a_broken_judge_is_a_failure():
    write("tests/tools/harness/judge", "#!/bin/sh\nexit 2\n")
    check(run("one"), ([], 1, "0 passed, 1 failed, 0 skipped"))


def test_a_child_that_is_no_stage_may_end():
    os.mkfifo("build/go")
    write("build/one.sh", "echo > build/go; while kill -0 $(< build/pid); do sleep 0.01; done")
    said = subprocess.check_output("cat build/go & echo $! > build/pid; exec tests/run one",
                                   shell=True, env=ENV, text=True)
    check(said.splitlines()[-1], "1 passed, 0 failed, 0 skipped")


def test_a_stopped_run_continues():
    for number in signal.SIGINT, signal.SIGTERM, signal.SIGHUP, signal.SIGQUIT:
        os.mkfifo("build/alive")
        write("build/two.sh", "timeout 1d sh -c 'exec sleep 1d > build/alive'")
        runner = subprocess.Popen(("env", "--default-signal", "tests/run", "one", "two"), env=ENV,
                                  stdout=subprocess.PIPE, text=True)
        with open("build/alive") as alive:
            runner.send_signal(number)
            check(alive.read(), "")     # This returns when the stage has ended.
        assert "tests/run --resume one two" in runner.communicate()[0]
        check(runner.returncode, 130)
        os.remove("build/alive")
        os.remove("build/two.sh")
        check(resumed(), ["two"])


def test_times_go_into_the_table():
    run("test")
    run("--record", "test")
    check(Path("tests/stages.ini").read_text().count("\nseconds = "), 2)
    check(resumed(), [])


def test_stages_move_to_the_old_kernel():
    write("tests/stages.ini", TABLE.replace("[one]", "[one]\nguest = --icount qemu-6.12")
          .replace("test\nfiles = one", "test on-5.10\nfiles = one")
          .replace("one.sh one", 'one.sh "${guest// /,}"'))
    with open("tests/tools/runner/guests.sh", "a") as file:
        file.write("need_debian_11() { echo mirror >> build/ran; }\n")
    moved = ["--icount,qemu-5.10", "mirror"]
    for name in "suite-5.10", "one-on-5.10", "old-on-5.10":
        check(run(name), (moved, 0, "1 passed, 0 failed, 0 skipped"))
    check(resumed(), ["--icount,qemu-6.12", "two"])
    check(run("--resume", "test-full"), ([], 0, "3 passed, 0 failed, 0 skipped"))
    check(run("--record", "test-full")[1], 0)
    check(run("two-on-5.10"),
          ([], 2, "tests/run: two cannot move to qemu-5.10, because its guest is not qemu-6.12"))


def test_only_the_short_tiers_take_the_own_kernel():
    write("tests/stages.ini", TABLE.replace("[one]", "[one]\nguest = qemu-6.12")
          .replace("one.sh one", "one.sh $guest")
          .replace("test\nfiles = two", "test-ci\nfiles = two"))
    write("tests/guest/qemu/host.sh", "#!/bin/sh\necho 9.1\n")
    check(run("test")[0], ["qemu-host"])
    check(run("test", "test-ci")[0], ["qemu-6.12", "two"])


def test_the_full_tier_has_the_long_one():
    write("tests/stages.ini", TABLE.replace("test\nfiles = two", "test-long\nfiles = two"))
    check(run("test", "test-ci")[0], ["one"])
    check(run("test-full")[0], ["one", "two"])


def test_the_full_tier_leaves_out_what_a_superset_has():
    table = TABLE.replace("test\nfiles = two", "test:9 test-full:49\nwords = SEEDS\nfiles = two") \
        .replace("two.sh two", "two.sh $1")
    write("tests/stages.ini", table)
    check(run("test-full")[0], ["49", "9", "one"])
    write("tests/stages.ini", table + "superset = 49\n")
    check(run("test-full")[0], ["49", "one"])
    check(run("test")[0], ["9", "one"])


def ci():
    """Its make has only the two targets."""
    write(".ci/run", "")
    shutil.copy(TOP / ".ci/run", ".ci/run")
    write("Makefile", "test test-ci:\n\t@tests/run $(if $(RESUME),--resume) $@\n")
    write("tests/stages.ini", TABLE.replace("test\nfiles = two", "test-ci\nfiles = two"))
    write("build/ran", "")
    done = subprocess.run(".ci/run", env={**ENV, "RESUME": "1"}, text=True, check=False,
                          capture_output=True)
    return Path("build/ran").read_text().split(), done.returncode, done.stdout.splitlines()[-1]


def test_ci_remembers_nothing_but_the_full_tier_does():
    for _ in range(2):
        check(ci(), (["one", "two"], 0, "2 passed, 0 failed, 0 skipped"))
    check(run("--resume", "test-full"), ([], 0, "2 passed, 0 failed, 0 skipped"))


def test_ci_counts_a_failure_of_each_command():
    for stage in "one", "two":
        write(f"build/{stage}.sh", "printf '1..1\\nnot ok 1\\n'; exit 1")
        check(ci(), (["one", "two"], 1, "1 passed, 1 failed, 0 skipped"))
        os.remove(f"build/{stage}.sh")
    write("tests/tools/runner/main.py", "raise SystemExit(2)\n")
    check(ci(), ([], 1, "0 passed, 2 failed, 0 skipped"))


def test_a_soak_is_no_part_of_the_full_tier():
    write("tests/stages.ini", TABLE.replace("test\nfiles = two", "soak\nfiles = two"))
    check(run("test-full")[0], ["one"])
    check(run("soak")[0], ["two"])


def test_a_long_stage_shows_that_it_runs():
    edited = Path("tests/tools/runner/progress.py").read_text()
    edited = edited.replace("SILENCE = 30", "SILENCE = 0.01")
    write("tests/tools/runner/progress.py", edited)
    write("build/one.sh", "timeout 1m sh -c 'until grep -q \"still running one\" build/said; do "
                          "sleep 0.01; done' || exit")
    with open("build/said", "w") as said:
        check(subprocess.call(("tests/run", "one"), env=ENV, stdout=said), 0)


def test_the_end_names_what_went_untested():
    def end(**env):
        return subprocess.run(("tests/run", "test"), env={**ENV, **env}, text=True, check=True,
                              stdout=subprocess.PIPE).stdout.splitlines()[-4:]
    write("build/one.sh", "printf '1..1\\nok 1 a.py # SKIP no card\\n'; exit")
    *untested, advice, count = end(HB_KERNEL="9.1")
    check(untested, ["Not fully tested by one: first", "  skipped a.py: no card"])
    check(("To test everything" in advice, count), (True, "1 passed, 0 failed, 1 skipped"))
    write("tests/tools/harness/skips", "# Other\ntwo b.py\n\n# Buy\n# a card.\none a.py\n")
    check(end()[2], "    Buy a card.")


def test_a_stage_takes_the_files_of_others():
    write("tests/stages.ini", TABLE + """
[debug]
about = third
files = @one @two -two.sh
run = bash tests/selftests/one.sh "$files"
""")
    check(run("debug")[0], ["one.sh"])
    write("tests/stages.ini", TABLE.replace("files = two.sh", "files = @one -two.sh"))
    check(run("test"), ([], 2, "tests/run: stages.ini: [two]: two.sh is not among its files"))


def with_guests():
    """Its guests only note their options, their variables and their files."""
    for file, name in ("tests/guest/run", "plain"), ("tests/tools/sanitizers/guest", "sanitized"):
        write(file, f'#!/bin/bash\nwords="{name} $*"\n'
                    "grep -oE '^\\w+|\\w*-guest|N=\\w+|run.sh .*' <<< $words | xargs | "
                    "sed 's/run.sh //; s/ /,/g' >> build/ran\nprintf '1..1\\nok 1\\n'\n")
        os.chmod(file, 0o755)
    write("tests/selftests/one.sh", "# @in_virtual_time\ntest_a()\n{\n}\n\ntest_b()\n{\n}\n")
    write("tests/daemons/some/three.sh", "")
    write("tests/selftests/four.sh", "")
    write("tests/stages.ini", """
[debug]
about = words that are no files
tiers = test-ci:7 test-long:8
guest = debug-guest
files = one.sh two.sh three.sh
run = AMOUNT=N=$1 selftests
words = N

[exact]
about = marks
tiers = test
guest = exact-guest
marked = one.sh two.sh

[long]
about = not in CI
tiers = test-long
files = one.sh four.sh
""")


def test_a_stage_runs_only_the_marked_tests():
    with_guests()
    check(run("exact")[0], ["plain,exact-guest,one.sh=a"])
    check(run("exact:one.sh", TESTS="b")[0], ["plain,exact-guest,one.sh"])
    check(run("exact:two.sh")[:2], ([], 1))


def test_a_file_runs_as_in_ci():
    with_guests()
    both = ["plain,exact-guest,one.sh=a", "sanitized,debug-guest,N=7,one.sh"]
    for name in "one.sh", "tests/selftests/one.sh", os.path.abspath("tests/selftests/one.sh"):
        check(run(name), (both, 0, "2 passed, 0 failed, 0 skipped"))
    check(run("two.sh@3")[:2], (["sanitized,debug-guest,N=7,two.sh"], 0))
    write("build/ran", "")
    subprocess.run(("../run", "some/three.sh"), cwd="tests/daemons", env=ENV, check=True,
                   stdout=subprocess.DEVNULL)
    check(Path("build/ran").read_text(), "sanitized,debug-guest,N=7,three.sh\n")
    # One file is no pass of its stage.
    check(len(run("--resume", "test", "test-ci")[0]), 2)
    check(run("four.sh"), ([], 2, "tests/run: CI does not run four.sh; these stages do: long"))
    check(run("five.sh"), ([], 2, "tests/run: no stage has a test file five.sh"))


def test_a_file_that_a_program_finds_runs_alone():
    write("tests/unit/a_test.c", "")
    write("tests/unit/b_test.c", "")
    write("tests/stages.ini", f"""{TABLE}
[unit]
about = a program
tiers = test
finds = tests/unit/*_test.c
run = echo "$only" >> build/ran; printf '1..1\\nok 1 unit\\n'
""")
    check(run("b_test.c")[:2], (["tests/unit/b_test.c"], 0))


def test_make_runs_again_after_each_change():
    def builds():
        write("build/ran", "")
        code = subprocess.call(("tests/guest/make.sh", ".lock", "build/out", "-C", "hbctl"),
                               env=ENV, stderr=subprocess.DEVNULL)
        return bool(Path("build/ran").read_text()), code

    shutil.copy(TOP / "tests/guest/make.sh", "tests/guest")
    write("hbctl/Makefile", "all:\n\techo > ../build/ran; test ! -e ../build/broken\n")
    write("build/out/program", "")
    check([builds(), builds()], [(True, 0), (False, 0)])
    for change in ("echo >> hbctl/a.c", "touch -d 2001-01-01 hbctl/a.c", "rm kmod/a.c",
                   "rm build/out/program"):
        # The clock of files is coarse, so a change waits for its next tick.
        subprocess.run('touch build/then; until touch build/now; [ build/now -nt build/then ]; '
                       f'do :; done; {change}', shell=True, check=True)
        check((change, builds(), builds()), (change, (True, 0), (False, 0)))
    write("build/broken", "")
    shutil.rmtree("build/out")
    check([builds(), builds()], [(True, 2), (True, 2)])


def test_a_stage_without_a_tier_runs_by_name():
    write("tests/stages.ini", TABLE.replace("tiers = test\nfiles = two", "files = two"))
    check(run("test-full")[0], ["one"])
    check(run("two")[0], ["two"])


def test_the_packages_of_a_stage_are_installed_without_a_run():
    write("tests/guest/deps.sh", '#!/bin/sh\necho "$@" > build/installed\n')
    write("tests/stages.ini", TABLE + "packages = engines\n")
    check(run("--install", "two"), ([], 0, ""))
    assert "engines" in Path("build/installed").read_text().split()


def test_bad_words_run_nothing():
    check(run("one", "three"),
          ([], 2, "tests/run: there is no stage three; tests/run lists the stages"))
    check(run("one:on.sh")[:2], ([], 2))
    check(run("seeds:5,1")[:2], ([], 2))
    check(run("--resum", "test")[:2], ([], 2))
    check(run("test", JOBS="0")[:2], ([], 2))


def test_the_lint():
    def lint():
        return subprocess.getstatusoutput(f"{sys.executable} -B tests/tools/runner/lint.py")
    check(lint(), (0, ""))
    write("tests/selftests/three.py", "def test_it(): pass\n")
    check(lint(), (1, "tests/selftests/three.py: no stage of tests/stages.ini runs this test"))
    three = TABLE + "[three]\nabout = third\ntiers = test-long\nfiles = one.sh three.py\n"
    write("tests/stages.ini", three)
    check(lint(), (1, "tests/selftests/three.py: CI does not run this test; add it, or give "
                      "[three] a `why`"))
    write("tests/stages.ini", three + "why = It is slow.\n")
    check(lint(), (0, ""))
    write("tests/lib/fixture.py", "import three\n")
    check(lint(), (1, "tests/lib/fixture.py: imports the test three; move that to tests/lib"))


def test_the_mark_for_virtual_time():
    def said(program):
        return subprocess.getoutput(f"{sys.executable} -B tests/tools/runner/{program}")
    write("tests/stages.ini", TABLE + "[exact]\nabout = marks\ntiers = test-ci\n"
                                      "marked = three.py four.sh\n")
    python = "def late():\n    return HB_ICOUNT\n\n%sdef test_a(a):\n    late()\n"
    shell = "%stest_b()\n{\n\t[[ $HB_ICOUNT ]]\n}\n\ntest_c()\n{\n\t:\n}\n"
    write("tests/selftests/three.py", python % "")
    write("tests/selftests/four.sh", shell % "")
    check([line.split()[1] for line in said("lint.py").splitlines()], ["test_b", "late"])
    write("tests/selftests/three.py", python % "@in_virtual_time\n")
    write("tests/selftests/four.sh", shell % "# @in_virtual_time\n")
    check((said("lint.py"), said("marks.py three.py four.sh")), ("", "three.py=a\nfour.sh=b"))


def main():
    tests = {name[5:]: test for name, test in globals().items() if name.startswith("test_")}
    print(f"1..{len(tests)}")
    for number, (name, test) in enumerate(tests.items(), 1):
        with tempfile.TemporaryDirectory() as folder:
            os.chdir(folder)
            try:
                project()
                test()
                print(f"ok {number} {name}", flush=True)
            except Exception:
                print("#", traceback.format_exc().strip().replace("\n", "\n# "))
                print(f"not ok {number} {name}", flush=True)


main()
