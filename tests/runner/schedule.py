"""Runs tests side by side, and shows the time left.

ctest does not do this itself, because it kills a late test without letting it remove its testbed, and writes no
log of a test before it has ended.
"""
import math
import os
import signal
import subprocess
import sys
import time
from contextlib import suppress
from typing import Optional

from history import History
from passes import Passes
from registry import PARTS, Test
from table import describe_problem, format_duration

CLEANUP_SECONDS = 60  # between SIGTERM and SIGKILL


def children_cpu_seconds() -> float:
    times = os.times()
    return times.children_user + times.children_system


class Job:
    """An attempt that is running, in its own process group."""

    def __init__(self, test: Test, history: History, commit: str) -> None:
        self.test = test
        self.attempt = history.begin(test.name, commit)
        self.log = history.log(self.attempt)
        self.began = time.monotonic()
        self.stopped_after: Optional[float] = None
        command = test.command or ["sh", "-c", "echo 'The program of this test is not built.'; exit 127"]
        with self.log.open("wb") as log:
            # The shell turns a command that cannot start into a message and an exit code.
            self.process = subprocess.Popen(["sh", "-c", 'exec "$@"', "sh", *command], cwd=test.directory,
                                            env=os.environ | test.environment, stdin=subprocess.DEVNULL,
                                            stdout=log, stderr=log, preexec_fn=os.setpgrp)

    def elapsed(self) -> float:
        return time.monotonic() - self.began

    def stop(self, result: str, reason: str) -> None:
        """Asks the test to end. A later call kills it if its cleanup takes too long."""
        with suppress(ProcessLookupError):
            if self.stopped_after is None:
                self.stopped_after = self.elapsed()
                self.attempt.result, self.attempt.reason = result, reason
                os.killpg(self.process.pid, signal.SIGTERM)
            elif self.elapsed() > self.stopped_after + CLEANUP_SECONDS:
                os.killpg(self.process.pid, signal.SIGKILL)

    def poll(self) -> bool:
        """Returns whether the test has ended, and then completes its attempt."""
        before = children_cpu_seconds()
        code = self.process.poll()
        if code is None:
            return False
        self.attempt.seconds = round(self.elapsed(), 2)
        self.attempt.cpu_seconds = round(children_cpu_seconds() - before, 2)
        if self.stopped_after is not None:
            return True
        self.attempt.result = {0: "passed", 77: "skipped"}.get(code, "failed")
        if code == 77:
            lines = self.log.read_text(encoding="utf-8", errors="replace").strip().splitlines()
            self.attempt.reason = lines[-1].removeprefix("skipped: ") if lines else "no reason given"
        elif code != 0:
            self.attempt.reason = f"exit code {code}" if code > 0 else f"signal {-code}"
        return True


class Schedule:
    def __init__(self, tests: list[Test], history: History, passes: Passes, commit: str, jobs: Optional[int]) -> None:
        self.history, self.passes, self.commit = history, passes, commit
        processors = len(os.sched_getaffinity(0))
        # A testbed uses more than half a processor, and fences nodes that answer late.
        self.jobs = {part: jobs or (processors if part == "real" else processors + 1) for part in PARTS}
        self.waiting = sorted(tests, key=self.position)
        self.running: list[Job] = []
        self.interrupted = False

    def position(self, test: Test) -> tuple[int, bool, float]:
        """Orders a part: parallel tests longest first, so that they end together, then the others shortest first."""
        seconds = self.history.expected_seconds(test)
        return PARTS.index(test.part), test.alone, seconds if test.alone else -seconds

    def fill(self, tests: list[Test], seconds: float) -> None:
        """Adds the tests in their order, but none with which the expected time would exceed `seconds`."""
        for test in tests:
            self.waiting.append(test)
            if self.seconds_left() > seconds:
                self.waiting.pop()
        self.waiting.sort(key=self.position)

    def can_start(self, test: Test) -> bool:
        return len(self.running) < self.jobs[test.part] and not any(
            test.alone or job.test.alone or job.test.part != test.part for job in self.running)

    def seconds_left(self) -> float:
        left = [(test, self.history.expected_seconds(test)) for test in self.waiting]
        left += [(job.test, max(0, self.history.expected_seconds(job.test) - job.elapsed())) for job in self.running]
        total: float = sum(seconds for test, seconds in left if test.alone)
        for part in PARTS:
            parallel = [seconds for test, seconds in left if test.part == part and not test.alone]
            total += max([sum(parallel) / self.jobs[part], *parallel])
        return total

    def log_progress(self, message: str) -> None:
        count = len(self.waiting) + len(self.running)
        print(f"[{count:3} to do, {format_duration(self.seconds_left())} left] {message}".rstrip(), file=sys.stderr)

    def interrupt(self, *_: object) -> None:
        self.interrupted = True

    def check(self, job: Job) -> None:
        if job.poll():
            attempt = job.attempt
            self.history.save(attempt)
            if attempt.result == "passed":
                self.passes.add(attempt.test, self.commit)
            self.running.remove(job)
            self.log_progress(f"{attempt.result:10} {format_duration(attempt.seconds)} {attempt.test}  "
                              f"{describe_problem(attempt, self.history)}")
        elif self.interrupted:
            job.stop("unfinished", "interrupted")
        elif job.elapsed() > job.test.timeout:
            job.stop("failed", "timeout")

    def run(self, budget: float = math.inf) -> list[Test]:
        """Runs the tests, and returns those that it has not begun because the budget of seconds was spent."""
        deadline = time.monotonic() + budget
        left_out: list[Test] = []
        for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
            if number != signal.SIGHUP or signal.getsignal(number) != signal.SIG_IGN:  # as under nohup
                signal.signal(number, self.interrupt)
        next_progress = 0.0
        try:
            while self.running or (self.waiting and not self.interrupted):
                if self.waiting and time.monotonic() >= deadline:
                    left_out, self.waiting = self.waiting, []
                while self.waiting and not self.interrupted and self.can_start(self.waiting[0]):
                    self.running.append(Job(self.waiting.pop(0), self.history, self.commit))
                if time.monotonic() >= next_progress:
                    self.log_progress("running    " + " ".join(job.test.name for job in self.running))
                    next_progress = time.monotonic() + 60
                time.sleep(0.1)
                for job in list(self.running):
                    self.check(job)
        finally:  # after an error, such as a full disk or a closed terminal
            for job in self.running:
                job.stop("unfinished", "interrupted")
        return left_out
