#!/usr/bin/env python3
"""scripts.py CTEST-FILE - prints each script under tests/ that nothing runs, and exits with 1 if there is one.

Run it in the top folder of the sources. CTEST-FILE is the build's tests/CTestTestfile.cmake.

A script is a file that begins with "#!". It counts as run if a test's command names it, if tests/tidy/scripts.txt lists
it, or if .ci/run or another file that is run names it outside a comment line.
"""
import os
import re
import sys
from pathlib import Path

BY_HAND = Path("tests/tidy/scripts.txt")
DATA = re.compile(r"tests/(tidy/bad|released/[^/]+)/")  # bad samples, and files that releases wrote


def read_code(path):
    """Returns the lines of a file that are neither empty nor comments."""
    lines = path.read_text(encoding="utf-8", errors="replace").splitlines()
    return [line for line in lines if line.strip() and not line.lstrip().startswith("#")]


def is_script(path):
    with path.open("rb") as file:
        return file.read(2) == b"#!"


def find_named_files(path, files):
    """Returns the files that `path` names: from the top, or relative to its folder or to a folder above it."""
    named = set()
    for word in set(re.findall(r"[\w./-]+", re.sub(r"\$\w+", " ", "\n".join(read_code(path))))):
        candidates = (Path(os.path.normpath(folder / word.lstrip("/"))) for folder in path.parents)
        named.add(next((candidate for candidate in candidates if candidate in files), None))
    return named - {None}


def find_reachable(roots, files):
    reached, pending = set(), set(roots)
    while pending:
        path = pending.pop()
        reached.add(path)
        pending |= find_named_files(path, files) - reached
    return reached


def find_registered(ctest_file, files):
    """Returns the files in the tests' commands, and those of them that are started without an interpreter."""
    registered, started = set(), set()
    top = Path.cwd()
    by_real_path = {(top / path).resolve(): path for path in files}
    for line in read_code(ctest_file):
        if line.startswith("add_test("):
            words = re.findall(r'"([^"]*)"', line)
            paths = [by_real_path.get(Path(word).resolve()) for word in words]
            registered.update(paths)
            started.update(paths[:1])
    return registered - {None}, started - {None}


def find_problems(ctest_file):
    candidates = [path for path in Path("tests").rglob("*") if path.is_file() and not DATA.match(str(path))]
    scripts = {path for path in candidates if is_script(path)}
    files = scripts | {path for path in candidates if path.suffix in (".sh", ".py")}
    registered, started = find_registered(ctest_file, files)
    by_hand = {Path("tests", line.split()[0]) for line in read_code(BY_HAND)}
    reached = find_reachable(registered | (by_hand & files) | {Path(".ci/run")}, files)

    for path in scripts - reached:
        yield f"{path}: nothing runs it; register it in tests/CMakeLists.txt, or list it in {BY_HAND}"
    for path in started:
        if not os.access(path, os.X_OK):
            yield f"{path}: is a test's command, but is not executable"
    for path in by_hand - scripts:
        yield f"{BY_HAND}: {path} is not a script"
    for path in by_hand & registered:
        yield f"{BY_HAND}: {path} is a registered test"


def main():
    if len(sys.argv) != 2:
        print("usage: tests/tidy/scripts.py CTEST-FILE", file=sys.stderr)
        return 64
    problems = sorted(find_problems(Path(sys.argv[1])))
    for problem in problems:
        print(problem)
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
