#!/usr/bin/env -S python3 -B
"""Runs the commands that the manual shows, and compares their output with the page.

A command is a line `$ COMMAND` in a code block. It may continue after a backslash, or in a
here-document (cat >FILE <<'END'). The commands of a page run in one empty directory, with the programs
installed by DESTDIR.

- The lines after a command are what it prints on stdout. `[...]` stands for any number of lines, and
  empty lines are ignored. If there are no such lines, the output is not compared.
- `caucus simulate` prints to a terminal of 80 columns, unless the command redirects its output.
- A command must exit with 0, unless it ends with a comment such as `# exit code 2`.
- From a line `# needs ...` to the end of its block, nothing is executed. There, and in the text
  between backquotes, only the names of the commands and flags of `caucus` are checked.
- Without that mark, only commands that cannot contact a host are allowed. Python gets its program as a
  here-document (python3 - <<'END'), which may import only `csv`.
"""
import argparse
import difflib
import os
import pty
import re
import shlex
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path

from pages import TOP, broken_links, manual_pages, split_lines, text_of
from program import Program

SKIP = "[...]"
LOCAL_TOOLS = {"cat", "cmp", "cp", "echo", "grep", "head", "jq", "ls", "mkdir", "pj_dump", "tail", "wc"}
LOCAL_COMMANDS = {"simulate", "scenario", "campaign", "policy", "compare", "replay", "calibrate", "man", "help",
                  "--help", "--version"}
SCENARIO_OR_HOST = {"plan", "forecast", "verify", "tune"}
REPORTS_OF_HOST = {"list", "show", "export", "audit", "keep"}


@dataclass
class Example:
    line: int
    indent: int
    marked: bool
    command: str
    last_line: int  # of the command, with its here-document
    document: str = ""
    shown: list[str] = field(default_factory=list)


def read_examples(page: Path, problems: list[tuple[int, str]]) -> list[Example]:
    examples: list[Example] = []
    current: Example | None = None
    marked = False
    terminator: str | None = None
    for number, line, indent in split_lines(page):
        text = line[indent:]
        if indent is None:
            current, marked, terminator = None, False, None
        elif current and terminator:
            current.document += text + "\n"
            current.last_line = number
            terminator = None if text == terminator else terminator
        elif current and current.command.endswith("\\"):
            current.command = current.command[:-1] + text
            current.last_line = number
        elif text.startswith("# needs "):
            current, marked = None, True
        elif text.startswith("$ "):
            current = Example(number, indent, marked, text[2:], number)
            examples.append(current)
            document = re.search(r"<<-? *['\"]?(\w+)", text)
            terminator = document[1] if document else None
        elif re.match(r" *(sudo )?caucus (?![a-z -]+: |\d)", text):  # not a message, nor the version
            problems.append((number, "a command must start with `$ `"))
        elif current:
            current.shown.append(text.rstrip())
    for example in examples:
        while example.shown and not example.shown[-1]:
            example.shown.pop()
    return examples


def without_comment(command: str) -> str:
    return re.sub(r"""('[^']*'|"[^"]*"|\\.)| # .*""", lambda match: match[1] or "", command)


def simple_commands(command: str) -> list[list[str]]:
    """The words of each command in a list or pipeline. Redirections count as words."""
    lexer = shlex.shlex(without_comment(command), posix=True, punctuation_chars=True)
    lexer.whitespace_split = True
    lexer.commenters = ""  # shlex would also find comments inside words
    commands: list[list[str]] = [[]]
    for word in lexer:
        if re.fullmatch(r"[;&|()]+", word):
            commands.append([])
        else:
            commands[-1].append(word)
    return [words for words in commands if words]


def unknown_names(program: Program, words: list[str]) -> Iterator[str]:
    """Looks up each call of caucus among the words in the help. None of the words is executed."""
    if "--" in words:
        yield from unknown_names(program, words[words.index("--") + 1:])
        words = words[:words.index("--")]
    while words and (words[0] == "sudo" or re.match(r"\w+=", words[0])):
        words = words[1:]
    if len(words) < 2 or os.path.basename(words[0]) != "caucus":
        return
    name, *rest = words[1:]
    if name in ("help", "--help", "--version") or name.isupper():
        return
    if name not in program.commands():
        yield f"there is no command `caucus {name}`"
        return
    flags = program.flags(name)
    if rest and rest[0] in program.subcommands(name):
        flags |= program.flags(name, rest[0])
    elif rest and re.fullmatch(r"[a-z][a-z-]*", rest[0]) and program.needs_subcommand(name):
        yield f"there is no command `caucus {name} {rest[0]}`"
    for word in rest:
        flag = word.partition("=")[0]
        if re.match(r"--[a-z]", flag) and flag not in flags:
            yield f"the help of `caucus {name}` has no flag {flag}"


def stays_local(words: list[str]) -> bool:
    if words[0] != "caucus":
        return words[0] in LOCAL_TOOLS
    name, *rest = words[1:] or ["help"]
    if any(word.startswith("--scheduler") for word in rest):
        return False
    if name in SCENARIO_OR_HOST and rest and (rest[0].endswith(".json") or rest[0] == "report"):
        return True
    if name == "plan" and rest[:1] == ["shop"]:
        return True
    if name in ("plan", "check") and rest and re.fullmatch(r"\./\w+\.xml", rest[0]):  # a saved configuration
        return True
    if name == "report" and not REPORTS_OF_HOST & set(rest):
        return True
    return name in LOCAL_COMMANDS or rest == ["--help"]


def may_run(example: Example) -> bool:
    command = without_comment(example.command).strip()
    if re.fullmatch(r"python3 - <<'\w+'", command):
        return all(line == "import csv" for line in example.document.splitlines() if "import" in line)
    if example.document:
        return re.fullmatch(r"cat( *> *[\w.-]+)? *<<'\w+'( *> *[\w.-]+)?", command) is not None
    unquoted = re.sub(r"""'[^']*'|("[^"]*"|\\.)""", lambda match: match[1] or "", command)
    expands = re.search(r"[$`]", unquoted)
    outside = re.search(r"(^|[ <>=])(/(?!dev/null)|~|\.\./)|[<>]\(", unquoted)
    return not expands and not outside and all(map(stays_local, simple_commands(command)))


def matches(shown: list[str], printed: list[str]) -> bool:
    pattern = "".join(r"(?:.*\n)*" if line.strip() == SKIP else re.escape(line + "\n") for line in shown if line)
    return re.fullmatch(pattern, "".join(line + "\n" for line in printed if line)) is not None


def rewritten(shown: list[str], printed: list[str]) -> list[str]:
    """The printed lines that correspond to the shown ones, with `[...]` in the same places."""
    def closest(line: str, start: int) -> int:
        return max(range(start, len(printed)),
                   key=lambda i: difflib.SequenceMatcher(None, line, printed[i], autojunk=False).ratio())

    excerpts: list[list[str]] = [[]]
    for line in shown:
        if line.strip() == SKIP:
            excerpts.append([])
        elif line:
            excerpts[-1].append(line)
    result: list[str] = []
    done = 0
    for i, excerpt in enumerate(excerpts):
        if excerpt and done < len(printed):
            start = closest(excerpt[0], done) if i > 0 else 0
            done = closest(excerpt[-1], start) + 1 if i < len(excerpts) - 1 else len(printed)
            result += printed[start:done]
        if i < len(excerpts) - 1:
            result.append(SKIP)
    return result


def run_example(example: Example, home: str, environment: dict[str, str]) -> subprocess.CompletedProcess[str]:
    argv = ["sh", "-c", example.command + "\n" + example.document]
    if simple_commands(example.command)[-1][:2] != ["caucus", "simulate"]:
        return subprocess.run(argv, cwd=home, env=environment, stdin=subprocess.DEVNULL, capture_output=True,
                              encoding="utf-8", check=False)
    screen, terminal = pty.openpty()
    printed = b""
    with tempfile.TemporaryFile("w+", encoding="utf-8") as errors:
        with subprocess.Popen(argv, cwd=home, env=environment | {"COLUMNS": "80"}, stdin=subprocess.DEVNULL,
                              stdout=terminal, stderr=errors) as process:
            os.close(terminal)
            with suppress(OSError):  # the command has closed the terminal
                while chunk := os.read(screen, 65536):
                    printed += chunk
        os.close(screen)
        errors.seek(0)
        return subprocess.CompletedProcess(argv, process.returncode, printed.decode(), errors.read())


def run_examples(page: Path, examples: list[Example], path: str, rewrite: bool) -> Iterator[tuple[int, str]]:
    changed: list[tuple[Example, list[str]]] = []
    with tempfile.TemporaryDirectory() as home:
        environment = {name: value for name, value in os.environ.items() if name.endswith("SAN_OPTIONS")}
        environment |= {"PATH": path, "HOME": home}
        for example in examples:
            result = run_example(example, home, environment)
            stated = re.search(r" # .*\bexit(?: code| status|s with) (\d+)", example.command)
            expected = int(stated[1]) if stated else 0
            printed = [line.rstrip() for line in result.stdout.splitlines()]
            if result.returncode != expected:
                yield example.line, f"the exit code is {result.returncode}, not {expected}\n{result.stderr}"
            elif example.shown and not matches(example.shown, printed):
                changed.append((example, rewritten(example.shown, printed)))
    lines = page.read_text("utf-8").splitlines()
    for example, new in reversed(changed):
        if rewrite:
            lines[example.last_line:example.last_line + len(example.shown)] = [
                (" " * example.indent + line).rstrip() for line in new]
        else:
            difference = difflib.unified_diff(example.shown, new, "shown", "printed", lineterm="")
            yield example.line, "the output differs; --rewrite updates the page\n" + "\n".join(difference)
    if rewrite and changed:
        page.write_text("\n".join(lines) + "\n", "utf-8")
        print(f"rewrote {page}; review the difference, and the text around it")


def check_page(page: Path, program: Program, path: str, rewrite: bool) -> tuple[int, list[tuple[int, str]]]:
    """Returns the number of commands that were run, and the problems with their line numbers."""
    problems: list[tuple[int, str]] = []
    examples = read_examples(page, problems)
    text = text_of(page)
    mentions = [(text.count("\n", 0, match.start()) + 1, match[1]) for match in re.finditer(r"`([^`]*)`", text)
                if re.match(r"(sudo\s)?caucus\s", match[1])]
    runnable = [example for example in examples if not example.marked]
    for line, command in mentions + [(example.line, example.command) for example in examples]:
        try:
            for words in simple_commands(command):
                problems += [(line, problem) for problem in unknown_names(program, words)]
        except ValueError as error:
            return 0, problems + [(line, f"cannot parse the command: {error}")]
    refused = [(example.line, "this command might reach beyond its directory; mark its block with `# needs ...`")
               for example in runnable if not may_run(example)]
    if refused:
        return 0, problems + refused
    return len(runnable), problems + list(run_examples(page, runnable, path, rewrite))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("build", help="the build directory")
    parser.add_argument("pages", nargs="*", type=Path, help="the pages to check; by default the whole manual")
    parser.add_argument("--rewrite", action="store_true", help="replace output that differs with what is printed")
    arguments = parser.parse_intermixed_args()
    pages = arguments.pages or manual_pages(TOP)
    with tempfile.TemporaryDirectory() as root, ThreadPoolExecutor(2) as pool:
        subprocess.run(["cmake", "--install", arguments.build, "--prefix", "/usr"], env=os.environ | {"DESTDIR": root},
                       stdout=subprocess.DEVNULL, check=True)
        installed = Path(root, "usr/share/doc/caucus")
        missing = [f"{page}: is not installed" for page in manual_pages(TOP) if not (installed / page.relative_to(TOP)).exists()]
        if missing := missing + list(broken_links(installed)):
            sys.exit("in the installed manual:\n" + "\n".join(missing))
        program = Program(f"{root}/usr/bin/caucus")
        path = f"{root}/usr/bin:{os.environ['PATH']}"
        results = list(pool.map(lambda page: check_page(page, program, path, arguments.rewrite), pages))
    for page, (_, problems) in zip(pages, results):
        for line, problem in sorted(problems):
            print(f"{os.path.relpath(page)}:{line}: {problem}")
    count = sum(count for count, _ in results)
    print(f"{count} commands were run")
    return 1 if any(problems for _, problems in results) or (count == 0 and not arguments.pages) else 0


if __name__ == "__main__":
    sys.exit(main())
