"""Stores every attempt of a test, as TEST/NUMBER.json and TEST/NUMBER.log."""
import json
from dataclasses import asdict, dataclass
from pathlib import Path

from registry import Test, UsageError


@dataclass
class Attempt:
    test: str
    number: int
    commit: str
    result: str = "unfinished"  # until it has passed, failed or been skipped
    seconds: float = 0
    cpu_seconds: float = 0  # of the processes that the test has waited for
    reason: str = ""


class History:
    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.by_test: dict[str, list[Attempt]] = {}
        for path in sorted(folder.glob("*/*.json"), key=lambda path: (len(path.name), path.name)):
            try:
                attempt = Attempt(**json.loads(path.read_bytes()))
            except (ValueError, TypeError) as error:
                raise UsageError(f"{path} is not the record of an attempt ({error}); remove it") from error
            self.attempts(attempt.test).append(attempt)

    def attempts(self, name: str) -> list[Attempt]:
        return self.by_test.setdefault(name, [])

    def result(self, name: str) -> str:
        attempts = self.attempts(name)
        return attempts[-1].result if attempts else "not run"

    def expected_seconds(self, test: Test) -> float:
        """Returns the duration of the test's last pass, or else the registered one. One that was skipped will be again."""
        if self.result(test.name) == "skipped":
            return self.attempts(test.name)[-1].seconds
        passes = [attempt.seconds for attempt in self.attempts(test.name) if attempt.result == "passed"]
        return passes[-1] if passes else test.seconds

    def log(self, attempt: Attempt) -> Path:
        return self.folder / attempt.test / f"{attempt.number}.log"

    def begin(self, name: str, commit: str) -> Attempt:
        attempts = self.attempts(name)
        attempts.append(Attempt(name, attempts[-1].number + 1 if attempts else 1, commit))
        self.save(attempts[-1])
        return attempts[-1]

    def save(self, attempt: Attempt) -> None:
        draft = self.log(attempt).with_suffix(".new")
        draft.parent.mkdir(parents=True, exist_ok=True)
        draft.write_text(json.dumps(asdict(attempt)) + "\n", encoding="utf-8")
        draft.replace(draft.with_suffix(".json"))
