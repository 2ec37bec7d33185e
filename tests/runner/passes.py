"""The repository's record of when each long test last passed: tests/passes.txt."""
from dataclasses import dataclass
from datetime import datetime, timezone
from pathlib import Path

from registry import Test, UsageError

RECORD = "tests/passes.txt"
HEADING = "# When each long test last passed, and at which commit. tests/release.sh updates this file; commit it.\n"


@dataclass
class Pass:
    time: datetime
    commit: str


class Passes:
    def __init__(self, path: Path, tests: list[Test]) -> None:
        """Reads the record, without the tests that no longer exist."""
        self.path = path
        self.names = {test.name for test in tests if test.is_long}
        self.by_test: dict[str, Pass] = {}
        lines = path.read_text(encoding="utf-8-sig").splitlines() if path.exists() else []
        for number, line in enumerate(lines, 1):
            if not line.strip() or line.startswith("#"):
                continue
            try:
                name, time, commit = line.split()
                last = Pass(datetime.fromisoformat(time).astimezone(timezone.utc), commit)
            except ValueError as error:
                raise UsageError(f"{RECORD}:{number}: expected a test, a time like 2030-01-31T12:00Z, and a commit") from error
            if name in self.names:
                self.by_test[name] = last

    def oldest_first(self, tests: list[Test]) -> list[Test]:
        """Sorts tests by their last pass. Those without one come first."""
        never = Pass(datetime.min.replace(tzinfo=timezone.utc), "")
        return sorted(tests, key=lambda test: self.by_test.get(test.name, never).time)

    def add(self, name: str, commit: str) -> None:
        """Records a pass, unless the checkout has changes, which no commit would repeat."""
        if name not in self.names or not commit.isalnum() or commit == "unknown":
            return
        self.by_test[name] = Pass(datetime.now(timezone.utc), commit)
        rows = (f"{test:36} {last.time:%Y-%m-%dT%H:%MZ} {last.commit}\n" for test, last in sorted(self.by_test.items()))
        draft = self.path.with_suffix(".new")
        draft.write_text(HEADING + "".join(rows), encoding="utf-8")
        draft.replace(self.path)
