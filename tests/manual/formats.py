"""Checks that each command in the help accepts --format json, or has a reason here not to."""
import subprocess
import sys

from program import Program

WITHOUT_JSON = {
    "always prints JSON": ["capture", "scenario new", "scenario expand", "scenario schema", "campaign schema",
                           "campaign cell", "policy set"],
    "sends a request, whose effect `status` shows": ["stop", "pause", "continue"],
    "stores runs, which `campaign report` or `report` describes": ["campaign", "campaign merge", "campaign repeat",
                                                                   "testbed run"],
    "draws stored results again, which are JSON already": ["verify report", "tune report"],
    "controls the testbed, which `testbed status` describes": [
        f"testbed {verb}" for verb in ("up", "wait", "shell", "fault", "heal", "order", "connect", "down")],
    "lists what it deletes for a person to confirm": ["remove"],
    "is read in another program": ["serve", "man"],
}


def has_json(program: Program, command: str) -> bool:
    """An unknown format is refused with the list of known ones, before the command does anything."""
    result = subprocess.run([program.path, *command.split(), "--format", "unknown"], stdin=subprocess.DEVNULL,
                            capture_output=True, encoding="utf-8", check=False)
    return "json" in result.stderr.partition("--format: must be ")[2]


def main() -> int:
    program = Program(sys.argv[1])
    commands = {name for name in program.commands() if not program.needs_subcommand(name)}
    commands |= {f"{name} {verb}" for name in program.commands() for verb in program.subcommands(name)}
    exempt = {command for group in WITHOUT_JSON.values() for command in group}
    problems = [f"caucus {command}: is in WITHOUT_JSON, but not in the help" for command in exempt - commands]
    problems += [f"caucus {command}: needs --format json, or a reason in WITHOUT_JSON"
                 for command in commands - exempt if not has_json(program, command)]
    print("\n".join(sorted(problems)) or f"{len(commands - exempt)} of {len(commands)} commands have --format json")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
