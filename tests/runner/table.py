"""Prints the results as Markdown tables."""
import os

from changes import find_covered
from history import Attempt, History
from registry import PARTS, Test


def format_duration(seconds: float) -> str:
    minutes, rest = divmod(round(seconds), 60)
    return f"{minutes // 60}:{minutes % 60:02}:{rest:02}"


def print_rows(rows: list[list[str]]) -> None:
    """Prints a table whose first row is its heading. The last column is not padded."""
    widths = [max(map(len, column)) for column in zip(*rows)][:-1] + [3]
    print()
    for row in [rows[0], ["-" * width for width in widths], *rows[1:]]:
        print("| " + " | ".join(cell.replace("|", "\\|").ljust(width) for cell, width in zip(row, widths)) + " |")


def describe_problem(attempt: Attempt, history: History) -> str:
    if attempt.result == "failed":
        return f"{attempt.reason}, see {os.path.relpath(history.log(attempt))}"
    return attempt.reason


def make_test_row(test: Test, history: History, commit: str) -> list[str]:
    if not history.attempts(test.name):
        return [test.name, "not run", "", "", f"takes about {format_duration(test.seconds)}"]
    *earlier, last = history.attempts(test.name)
    remarks = [describe_problem(last, history), "advisory" if test.advisory else ""]
    remarks += [f"attempt {attempt.number} {attempt.result} at {attempt.commit}" for attempt in earlier]
    return [test.name, last.result, format_duration(last.seconds),
            last.commit + ("" if last.commit == commit else " (older)"), "; ".join(filter(None, remarks))]


def make_total_row(title: str, tests: list[Test], history: History, commit: str) -> list[str]:
    latest = [attempt for test in tests for attempt in history.attempts(test.name)[-1:]]
    passed, failed, skipped = (sum(a.result == result for a in latest) for result in ("passed", "failed", "skipped"))
    older = sum(a.result == "passed" and a.commit != commit for a in latest)
    counts = (passed - older, older, failed, skipped, len(tests) - passed - failed - skipped)
    return [title, *map(str, counts), format_duration(sum(a.seconds for a in latest))]


def print_selection(tests: list[Test], history: History, changes: list[str], total_seconds: float) -> None:
    """Prints the tests that are due, each with its expected duration and the first of the changes that it covers."""
    rows = [[test.name, test.part, format_duration(history.expected_seconds(test)), "".join(find_covered(test, changes)[:1])]
            for test in tests]
    if rows:
        print_rows([row if changes else row[:-1] for row in [["Test", "Part", "Expected", "Changed"], *rows]])
        print()
    print(f"Tests to run: {len(tests)}. Expected time: {format_duration(total_seconds)}.", flush=True)


def print_results(tests: list[Test], history: History, commit: str) -> None:
    """Prints a row for each test and each part. CI's hundreds of tests get a row only if an attempt did not pass."""
    listed = [test for test in tests if test.is_long or any(attempt.result != "passed" for attempt in history.attempts(test.name))]
    if listed:
        print_rows([["Test", "Result", "Duration", "Commit", "Remarks"],
                    *(make_test_row(test, history, commit) for test in listed)])
    groups = {part: [test for test in tests if test.part == part] for part in PARTS} | {"total": tests}
    print_rows([["Part", f"Passed at {commit}", "Passed earlier", "Failed", "Skipped", "To do", "Sum of durations"],
                *(make_total_row(title, group, history, commit) for title, group in groups.items() if group)])
