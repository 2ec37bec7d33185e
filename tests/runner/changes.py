"""Asks git which files have changed, and decides which tests they affect."""
import os
import subprocess
from functools import cache
from pathlib import Path
from typing import Optional

from registry import Test

TOP = Path(__file__).resolve().parents[2]


@cache
def list_changes(commit: str) -> Optional[list[str]]:
    """Returns the files that were changed, added or deleted since a commit, or None if git does not know it."""
    commands = (["diff", "-z", "--name-only", "--no-renames", "--end-of-options", f"{commit}^{{commit}}", "--"],
                ["ls-files", "-z", "--others", "--exclude-standard"])
    try:
        output = b"".join(subprocess.check_output(["git", *words], cwd=TOP, stderr=subprocess.DEVNULL) for words in commands)
    except (OSError, subprocess.CalledProcessError):
        return None
    return os.fsdecode(output).split("\0")[:-1]


def find_covered(test: Test, files: list[str]) -> list[str]:
    """Returns the files that a test covers. A page of the manual counts only if the test names it in full."""
    return [file for file in files if file in test.covers or (file.startswith(test.covers) and not file.endswith(".md"))]


def is_affected(test: Test, commit: str) -> bool:
    """Returns whether a test's subject may have changed since a commit."""
    files = list_changes(commit)
    return bool(test.covers if files is None else find_covered(test, files))
