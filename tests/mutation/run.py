#!/usr/bin/python3
"""Mutates every condition and comparison of the pure core, and lists the mutants that no test notices.

Exit code 0: each survivor is explained in equivalent.txt; 1: one is not; 2: nothing could be measured.
"""
import argparse
import collections
import concurrent.futures
import contextlib
import glob
import json
import os
import re
import resource
import shutil
import signal
import subprocess
import sys

sys.dont_write_bytecode = True
import cases
import instrument

BUILD = "build-mutation"
RESULTS = f"{BUILD}/results.json"  # for each mutant, the case that killed it or null
EQUIVALENT = "tests/mutation/equivalent.txt"
FOLDERS = ["core", "core/base", "core/guard", "core/node", "core/run", "core/quorum", "core/services"]
DEFAULT_TESTS = r"^(unit\.(core_|quorum)|model\.boundaries)"


def fail(message):
    print(f"mutation: {message}", file=sys.stderr)
    sys.exit(2)


def parse_arguments():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("files", nargs="*", metavar="FILE", help="only the mutants of these, like core/run/admit.c")
    parser.add_argument("--survivors", action="store_true", help="only mutants that no earlier run killed")
    parser.add_argument("--tests", default=DEFAULT_TESTS, metavar="REGEX", type=re.compile,
                        help="the everyday tests to use (default: %(default)s)")
    parser.add_argument("--max-cost", type=float, default=1.0, metavar="SECONDS",
                        help="leave out test cases that need more CPU time (default: %(default)s)")
    parser.add_argument("--jobs", type=int, default=os.cpu_count(), metavar="N")
    arguments = parser.parse_args()
    if arguments.jobs < 1:
        parser.error("--jobs: expected 1 or more")
    return arguments


def write_mutants(files):
    """Writes the instrumented core. Unchanged files keep their time, so that they are not compiled again."""
    mutants = []
    for path in files:
        text, found = instrument.instrument(path, len(mutants) + 1)
        mutants += found
        target = f"{BUILD}/mutants/{path}"
        os.makedirs(os.path.dirname(target), exist_ok=True)
        with open(target, "a+", encoding="latin-1") as file:
            file.seek(0)
            if file.read() != text:
                file.truncate(0)
                file.write(text)
    for target in glob.glob(f"{BUILD}/mutants/**/*.c", recursive=True):
        if os.path.relpath(target, f"{BUILD}/mutants") not in files:
            os.remove(target)
    return mutants


def run_quietly(*command):
    result = subprocess.run(command, check=False, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    if result.returncode != 0:
        fail(f"{' '.join(command[:3])} failed:\n{result.stdout[-4000:]}")


def build_cases(arguments, mutant_count):
    """Builds the tests, and runs each case once without a mutant."""
    run_quietly("cmake", "-S", ".", "-B", BUILD, "-G", "Ninja", "-DCMAKE_BUILD_TYPE=Debug",
                "-DCMAKE_C_FLAGS_DEBUG=-Og -g1", "-DCAUCUS_WERROR=ON", f"-DCAUCUS_MUTANT_COUNT={mutant_count}",
                f"-DCMAKE_PROJECT_INCLUDE={os.path.abspath('tests/mutation/mutants.cmake')}")
    tests = cases.everyday_tests(BUILD, arguments.tests)
    if not tests:
        fail(f"--tests: no everyday test matches {arguments.tests.pattern}")
    targets = [test["name"] for test in tests if cases.source_of(test)]
    if len(targets) < len(tests):
        targets += ["caucus", "caucus-sim"]
    run_quietly("cmake", "--build", BUILD, "-j", str(arguments.jobs), "--target", *targets)
    with contextlib.suppress(FileNotFoundError):
        os.remove(f"{BUILD}/compile_commands.json")  # else tests/lint.sh would lint this build
    usable = []
    for test in cases.everyday_tests(BUILD, arguments.tests):  # ctest names only programs that exist
        for case in cases.split(test):
            code = case.measure(os.path.abspath(f"{BUILD}/reached"), mutant_count)
            if code not in (0, 77) and not case.whole:  # a single case may need those before it
                fail(f"{case.name} fails without a mutant")
            if code == 0 and case.cost <= arguments.max_cost:
                usable.append(case)
    if not usable:
        fail("no test case passes within --max-cost")
    return usable


def find_killer(mutant, usable, last_killer, record):
    """Tries the cases in which the mutant changes a value, by kills per second in the same function.

    A case is mostly quicker than the start of its process. So after one case of a program has
    missed, the program runs whole, unless that is too costly."""
    tries, kills = record[mutant.file, mutant.key.split(":")[0]]

    def promise(case):
        return case.name == last_killer, (kills[case] + 0.1) / (tries[case] + 1) / (case.cost + 0.002)

    missed, begun = set(), set()
    for case in sorted((case for case in usable if case.reached[mutant.number]), key=promise, reverse=True):
        if case.whole in begun and case.whole in usable:
            case = case.whole
        if case in missed or case.whole in missed:
            continue
        tries[case] += 1
        if case.kills(mutant):
            kills[case] += 1
            return case.name
        missed.add(case)
        begun.add(case.whole)
    return None


def read_equivalent():
    """Returns the names of the mutants that are known to change nothing."""
    names, path = set(), None
    with open(EQUIVALENT, encoding="utf-8") as file:
        for number, line in enumerate(file.read().splitlines(), 1):
            if line.startswith("["):
                path = line.strip("[]")
            elif line and not line.startswith("#"):
                key, _, reason = line.partition(" # ")
                if not reason.strip():
                    fail(f"{EQUIVALENT}:{number}: expected FUNCTION: CONDITION => CHANGE # REASON")
                names.add(f"{path} {key}")
    return names


def name_of(mutant):
    return f"{mutant.file} {mutant.key}"


def report(mutants, results, equivalent):
    """Prints the survivors and the share killed. Returns how many survivors are unexplained."""
    totals = collections.defaultdict(collections.Counter)
    for mutant in mutants:
        killer, listed = results[name_of(mutant)], name_of(mutant) in equivalent
        outcome = "killed" if killer else "equivalent" if listed else "unexplained"
        totals[mutant.file][outcome] += 1
        if outcome == "unexplained":
            print(f"{mutant.file}:{mutant.line}: {mutant.key}")
        elif killer and listed:
            print(f"{EQUIVALENT}: killed by {killer}: {name_of(mutant)}")
    totals["total"] = sum(totals.values(), collections.Counter())
    print(f"\n{'':24} mutants  killed   share  equivalent  unexplained")
    for path, row in totals.items():
        count = sum(row.values())
        print(f"{path:24} {count:7} {row['killed']:7} {100 * row['killed'] / max(count, 1):5.1f} %"
              f" {row['equivalent']:11} {row['unexplained']:12}")
    return totals["total"]["unexplained"]


def main():
    arguments = parse_arguments()
    os.chdir(os.path.join(os.path.dirname(os.path.abspath(__file__)), "../.."))
    files = sorted(path for folder in FOLDERS for path in glob.glob(f"{folder}/*.c"))
    for path in set(arguments.files) - set(files):
        fail(f"{path}: expected a C file in {', '.join(FOLDERS)}")
    if not shutil.which("clang-22"):
        fail("clang-22 is needed to find the conditions")
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
    equivalent = read_equivalent()
    everything = write_mutants(files)
    names = set(map(name_of, everything))
    for name in sorted(equivalent - names):
        print(f"{EQUIVALENT}: no such mutant: {name}")
    usable = build_cases(arguments, len(everything))

    results = {}
    if os.path.exists(RESULTS):
        with open(RESULTS, encoding="utf-8") as file:
            results = {name: killer for name, killer in json.load(file).items() if name in names}
    mutants = [mutant for mutant in everything if mutant.file in (arguments.files or files)]
    pending = [mutant for mutant in mutants if not (arguments.survivors and results.get(name_of(mutant)))]
    print(f"{len(pending)} mutants, {len(usable)} test cases", file=sys.stderr)
    record = collections.defaultdict(lambda: (collections.Counter(), collections.Counter()))

    def judge(mutant):
        results[name_of(mutant)] = find_killer(mutant, usable, results.get(name_of(mutant)), record)

    pool = concurrent.futures.ThreadPoolExecutor(arguments.jobs)
    try:
        for done, _ in enumerate(pool.map(judge, pending), 1):
            if done % 250 == 0:
                print(f"{done} of {len(pending)}", file=sys.stderr)
    finally:  # an interrupted run can be continued with --survivors
        pool.shutdown(cancel_futures=True)
        with open(RESULTS, "w", encoding="utf-8") as file:
            json.dump(results, file, indent=0)
    return 1 if report(mutants, results, equivalent) else 0


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        sys.exit(main())
    except subprocess.CalledProcessError as error:
        fail(f"{error.cmd[0]} failed with exit code {error.returncode}")
    except KeyboardInterrupt:
        sys.exit(130)
