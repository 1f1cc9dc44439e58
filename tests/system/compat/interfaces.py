#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0
#
# What the release offers, this tree offers too. Each test takes its list from the files or the
# programs of the release, and yields its complaints.

import json
import re
import subprocess
import tempfile
from pathlib import Path

import golden
import later
import netlink
import yaml
from results import BUILDS, check, lost, report_tests

OLD, NEW = BUILDS / "old", BUILDS / "new"
RELEASE, TREE = OLD / "source", Path(__file__).resolve().parents[3]


def output(*words, **options):
    done = subprocess.run(words, capture_output=True, text=True, errors="replace", check=False,
                          **options)
    assert not done.returncode, f"{words}: {done.returncode}\n{done.stdout[-1500:]}{done.stderr}"
    return done.stdout


def gone(find, old=OLD, new=NEW):
    """What find() finds in the release, but not here"""
    before = set(find(old))
    assert before, "the test finds nothing in the release"
    return [f"no more {item}" for item in sorted(before - set(find(new)))]


def spec(tree):
    return yaml.safe_load((tree / "Documentation/netlink/specs/hb.yaml").read_text())


def test_netlink_numbers():
    return netlink.only_appended(spec(RELEASE), spec(TREE))


def test_netlink_features():
    check("a version that names its feature",
          list(netlink.features_named(spec(TREE), later.extend(spec(TREE)))), [])
    silent = netlink.features_named(spec(TREE), later.extend(spec(TREE), "Needs nothing."))
    check("a version that does not", sorted(line.partition(" is new")[0] for line in silent),
          ["later-set", "later-set.name", "node-set.later", "the value later of detect"])
    return netlink.features_named(spec(RELEASE), spec(TREE))


def test_constants():
    """The compiler says what the names in the public headers mean."""
    headers = "include/uapi/linux/hb.h", "hbctl/libhb/libhb.h"
    text = "".join((RELEASE / header).read_text() for header in headers)
    names = set(re.findall(r"^(?:#define |\t)(HB_\w+)", text, re.M))
    # These grow.
    names -= {"HB_FEATURE_MASK", *re.findall(r"\t__(HB_\w+)", text)}
    strings = set(re.findall(r'#define (HB_\w+)\s+"', text))
    lines = [f'printf("{name} = %s\\n", {name});' if name in strings else
             f'printf("{name} = %llu\\n", (unsigned long long){name});' for name in names]

    def values(tree):
        with tempfile.TemporaryDirectory() as folder:
            output("cc", "-o", f"{folder}/values", *(f"-include{tree / one}" for one in headers),
                   f"-I{tree}/include/uapi", "-includestdio.h", "-xc", "-",
                   input=f"int main(void) {{{''.join(lines)}}}")
            return output(f"{folder}/values").splitlines()
    return gone(values, RELEASE, TREE)


def test_libhb_abi():
    """Types that the installed header does not define are private."""
    output("abidiff", "--no-added-syms", "--fail-no-debug-info", "--drop-private-types",
           "--headers-dir1", OLD / "usr/include", "--headers-dir2", NEW / "usr/include",
           OLD / "usr/lib/libhb.so.0", NEW / "usr/lib/libhb.so.0")


def test_commands_and_outputs():
    """Also exit codes, JSON, metrics, cluster files and the roster"""
    features = later.named(spec(RELEASE)["definitions"], "feature")["entries"]
    text = golden.with_module(
        (RELEASE / "tests/unit/hbctl/output.golden").read_text(),
        f"version={(RELEASE / 'VERSION').read_text().strip()} features={2 ** len(features) - 1}")
    # The release's program would take a real-time priority on this machine. A command that never
    # ends would fill the memory.
    limited = "prlimit", "--rtprio=0", "--cpu=30", "unshare", "--map-root-user"
    return golden.compare(*(output(*limited, program, input=text)
                            for program in (OLD / "golden", BUILDS / "ctl/released")))


def test_json_schema():
    """An enum can get more values, and a description can change."""
    def promise(item):
        if isinstance(item, list):
            return {json.dumps(each) if isinstance(each, str) else each.get("$ref", place):
                    promise(each) for place, each in enumerate(item)}
        if isinstance(item, dict):
            return {key: promise(value) for key, value in item.items() if key != "description"}
        return item
    old, new = (json.loads((tree / "Documentation/hbctl.schema.json").read_text())["$defs"]
                for tree in (RELEASE, TREE))
    return lost(promise(old), promise(new))


def test_options():
    text = output(OLD / "usr/sbin/hbctl", "help")
    words = [name + value for name in set(re.findall("--[a-z-]+", text))
             for value in ("", "=1", "=1s", "=auto")]
    words += [word + value for word in re.findall(r"^(-\w),", text, re.M) for value in ("", "1")]
    return gone(lambda build: (word for word in words if not subprocess.run(
        (build / "usr/sbin/hbctl", word, "-V"), capture_output=True, check=False).returncode))


def test_names_in_programs():
    """Variables, fields and identities of the journal, and paths. A file *.new exists only until
    it is renamed."""
    def names(program):
        return set(re.findall(
            r"\b(?:HB|ETCDCTL|SERF)_[A-Z_]+|\b[0-9a-f]{32}\b|/(?:run|etc|dev)/hb/[\w./]*\w",
            output("readelf", "-p", ".rodata", program)))
    return gone(lambda build: (
        f"{name} in {program.name}" for program in build.glob("usr/sbin/*")
        for name in names(program) if not name.endswith(".new")))


def test_installed_files():
    return gone(lambda build: (path.relative_to(build) for path in build.glob("usr/**/*")))


def test_units():
    """What enables a unit, and the files from which it takes its settings, optional or not"""
    return gone(lambda build: (
        f"{line.replace('=-', '=')} in {unit.name}"
        for unit in build.glob("usr/lib/systemd/system/*")
        for line in re.findall("^(?:WantedBy|Alias|EnvironmentFile)=.*", unit.read_text(), re.M)))


def test_packages():
    return gone(lambda tree: re.findall("^Package: .*", (tree / "debian/control").read_text(),
                                        re.M), RELEASE, TREE)


report_tests(globals())
