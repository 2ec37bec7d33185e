"""What a built `caucus` prints about itself: its commands, their help, and their flags."""
import functools
import re
import subprocess
from dataclasses import dataclass


def paragraphs(text: str) -> list[str]:
    return re.split(r"\n{2,}", text.strip("\n"))


def flags_in(text: str) -> set[str]:
    return set(re.findall(r"(?<![\w-])--[a-z][a-z0-9-]*", text))


def listed_flags(text: str) -> list[str]:
    """The flags that a help text explains, as opposed to those that it only mentions."""
    return re.findall(r"^  (--[a-z][a-z0-9-]*)", text, re.M)


@dataclass(frozen=True)
class Program:
    path: str

    @functools.cache
    def output(self, *arguments: str) -> str:
        return subprocess.run([self.path, *arguments], stdin=subprocess.DEVNULL, capture_output=True,
                              encoding="utf-8", check=True).stdout

    def commands(self) -> dict[str, str]:
        """Each command with its line of usage, in the order of `caucus help commands`."""
        found = re.findall(r"^  caucus (([a-z]+).*)", self.output("help", "commands"), re.M)
        return {name: usage for usage, name in found}

    def help(self, *command: str) -> str:
        try:
            return self.output(*command, "--help-all")
        except subprocess.CalledProcessError:
            if len(command) == 1:
                raise
            return self.help(command[0])  # not every subcommand has help of its own

    def subcommands(self, command: str) -> list[str]:
        usage = self.help(command) + "\ncaucus " + self.commands()[command]
        found = re.findall(rf"^(?:usage:)? *caucus {command} ([a-z][a-z|-]*)", usage, re.M)
        return list(dict.fromkeys(name for names in found for name in names.split("|")))

    def needs_subcommand(self, command: str) -> bool:
        return re.match(rf"{command} [a-z]", self.commands()[command]) is not None

    def run_options(self) -> str:
        return self.output("help", "options", "--all")

    def flags(self, *command: str) -> set[str]:
        """The flags of a command. A help text may refer to the options of a run instead of listing them."""
        text = self.help(*command)
        refers = re.search(r"policy\s+explain|help\s+options|options?\s+of\s+(a|`caucus)\s+run", text, re.I)
        return flags_in(text) | {"--help", "--help-all"} | set(listed_flags(self.run_options()) if refers else [])
