"""Installs, builds, and runs the release gate or other tests. A second call continues where the first one stopped."""
import argparse
import fcntl
import hashlib
import math
import re
import subprocess
import sys
from pathlib import Path
from typing import NoReturn

from changes import TOP, is_affected, list_changes
from history import History
from passes import RECORD, Passes
from registry import PARTS, Test, UsageError, read_tests, select_tests
from schedule import Schedule
from table import print_results, print_selection

EXIT_CODES = """Exit code: 0 all selected tests have passed, 1 some have failed or not run, 77 some were skipped,
64 wrong arguments, 75 another call is running, 130 interrupted. Advisory tests do not count."""


class Parser(argparse.ArgumentParser):
    def error(self, message: str) -> NoReturn:
        raise UsageError(f"{message}; see --help")


def parse_duration(text: str) -> float:
    """Returns the seconds of a duration like 3h, 1.5h or 2h30m."""
    part = r"(\d+(?:\.\d+)?)([hms])"
    seconds = sum(float(number) * {"h": 3600, "m": 60, "s": 1}[unit] for number, unit in re.findall(part, text))
    if not re.fullmatch(f"(?:{part})+", text) or seconds == 0:
        raise argparse.ArgumentTypeError(f"expected a time like 3h or 90m, not '{text}'")
    return seconds


def parse_arguments() -> argparse.Namespace:
    parser = Parser(prog="tests/release.sh", description=__doc__, epilog=EXIT_CODES)
    parser.add_argument("patterns", nargs="*", metavar="WHAT",
                        help=f"a part ({', '.join(PARTS)}), a test, or a pattern like 'verify.*'; default: the gate")
    scope = parser.add_mutually_exclusive_group()
    scope.add_argument("--all", action="store_true", help="select every test, including those of CI")
    scope.add_argument("--since", metavar="COMMIT",
                       help="select the long tests that cover a file changed since COMMIT; WHAT narrows them")
    scope.add_argument("--budget", type=parse_duration, metavar="TIME",
                       help=f"spend TIME, such as 3h, on the long tests whose last pass in {RECORD} is oldest; "
                            "WHAT narrows them")
    parser.add_argument("--list", action="store_true", help="only print the tests that would run, and their expected time")
    mode = parser.add_mutually_exclusive_group()
    mode.add_argument("--older", action="store_true", help="also repeat tests that passed at an older commit")
    mode.add_argument("--again", action="store_true", help="repeat the tests whatever their last result")
    mode.add_argument("--table", action="store_true", help="only print the results")
    parser.add_argument("--jobs", type=int, metavar="N",
                        help="tests at a time; default: processors + 1, but one testbed per processor")
    parser.add_argument("--build", type=Path, metavar="DIR", help="use this build as it is, instead of making build-ci")
    arguments = parser.parse_intermixed_args()
    if arguments.jobs is not None and arguments.jobs < 1:
        parser.error(f"--jobs must be at least 1, not {arguments.jobs}")
    if arguments.since is not None and list_changes(arguments.since) is None:
        parser.error(f"--since needs a commit of this checkout, not '{arguments.since}'")
    if arguments.table and (arguments.list or arguments.budget):
        parser.error(f"{'--list' if arguments.list else '--budget'} cannot be combined with --table")
    return arguments


def identify_commit() -> str:
    """Returns the checkout's commit, followed by a digest of any changes to its tracked files but the record."""
    try:
        head, changes = (subprocess.check_output(["git", *words], cwd=TOP, stderr=subprocess.DEVNULL)
                         for words in (["rev-parse", "HEAD"], ["diff", "HEAD", "--", f":!{RECORD}"]))
    except (OSError, subprocess.CalledProcessError):
        return "unknown"
    return head.decode()[:8] + (f"+{hashlib.sha256(changes).hexdigest()[:4]}" if changes else "")


def run_phase(logs: Path, name: str, *command: str, check: bool = True) -> None:
    subprocess.run(["sh", "-c", 'logs=$0 && . tests/phase.sh && phase "$@"', logs, name, *command], cwd=TOP, check=check)


def read_selection(build: Path, arguments: argparse.Namespace) -> list[Test]:
    tests = select_tests(read_tests(build), arguments.patterns)
    if arguments.budget:
        return [test for test in tests if test.is_long]
    if arguments.since:
        return [test for test in tests if is_affected(test, arguments.since)]
    return [test for test in tests if test.gate or arguments.all or arguments.patterns]


def is_due(test: Test, history: History, commit: str, arguments: argparse.Namespace) -> bool:
    result = history.result(test.name)
    if arguments.again or result in ("not run", "unfinished", "skipped"):
        return True
    last = history.attempts(test.name)[-1].commit
    return last != commit and (result == "failed" or arguments.older or arguments.budget is not None
                               or is_affected(test, last.partition("+")[0]))


def plan_tests(build: Path, commit: str, arguments: argparse.Namespace) -> Schedule:
    """Schedules the selected tests that are due, and prints them."""
    history = History(build / "release")
    selected = read_selection(build, arguments)
    due = [test for test in selected if is_due(test, history, commit, arguments)]
    if len(due) < len(selected):
        print(f"{len(selected) - len(due)} of {len(selected)} tests have a result; --again repeats them.", file=sys.stderr)
    passes = Passes(TOP / RECORD, read_tests(build))
    schedule = Schedule([] if arguments.budget else due, history, passes, commit, arguments.jobs)
    if arguments.budget:
        schedule.fill(passes.oldest_first(due), arguments.budget)
        due = passes.oldest_first(schedule.waiting)
    if arguments.list or arguments.since or arguments.budget:
        changes = list_changes(arguments.since) if arguments.since else None
        print_selection(due, history, changes or [], schedule.seconds_left())
    return schedule


def configure(build: Path) -> None:
    run_phase(build / "release", "install", "sh", "tests/install.sh", "test")
    run_phase(build / "release", "configure", "cmake", "--preset", "ci")


def run_tests(build: Path, commit: str, arguments: argparse.Namespace) -> tuple[list[Test], bool]:
    """Prepares and runs the selected tests that are due. Returns the tests to report, and whether it was interrupted."""
    state = build / "release"
    state.mkdir(parents=True, exist_ok=True)
    with (state / "lock").open("wb") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            print(f"release.sh: another call is running tests in {build}", file=sys.stderr)
            sys.exit(75)
        if not arguments.build:
            configure(build)
            select_tests(read_tests(build), arguments.patterns)  # refuses a wrong name before the build
            run_phase(state, "build", "cmake", "--build", "--preset", "ci")
        schedule = plan_tests(build, commit, arguments)
        for kind in sorted({kind for test in schedule.waiting for kind in test.needs}):
            # If this fails, the tests concerned report what they lack, and the others still run.
            run_phase(state, f"install-{kind}", "sh", "tests/install.sh", kind, check=False)
        planned = list(schedule.waiting)
        left_out = schedule.run(arguments.budget or math.inf)
        if left_out:
            print(f"The budget is spent; {len(left_out)} of {len(planned)} tests remain for the next call.", file=sys.stderr)
        reported = [test for test in read_selection(build, arguments)
                    if not arguments.budget or (test in planned and test not in left_out)]
        return reported, schedule.interrupted


def main() -> int:
    arguments = parse_arguments()
    build = (arguments.build or TOP / "build-ci").resolve()
    if arguments.build:
        read_tests(build)  # refuses a wrong directory before anything is written to it
    commit = identify_commit()
    if arguments.list:
        if not arguments.build:
            configure(build)
        plan_tests(build, commit, arguments)
        return 0
    tests, interrupted = (read_selection(build, arguments), False) if arguments.table else run_tests(build, commit, arguments)
    history = History(build / "release")
    if tests:
        print_results(tests, history, commit)
    results = {history.result(test.name) for test in tests if not test.advisory} - {"passed"}
    if interrupted:
        return 130
    if results == {"skipped"}:
        return 77
    return 1 if results else 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except (UsageError, OSError) as problem:
        print(f"release.sh: {problem}", file=sys.stderr)
        sys.exit(64 if isinstance(problem, UsageError) else 1)
    except subprocess.CalledProcessError:
        sys.exit(1)  # the command has printed why
    except KeyboardInterrupt:
        sys.exit(130)
