"""Parses lists. An INI inventory and -e pass them as strings, such as "[a, b]", "a,b" or "--canary auto"."""
from __future__ import annotations

import re
import shlex
from typing import Any

import yaml  # type: ignore[import]  # it comes with Ansible, without type annotations

from .cluster import FleetError

LISTS = ("rings", "ignore", "take_over", "allow_untested", "options", "run_options", "plan_options")


def parse_list(name: str, value: Any) -> list[str]:
    """No message quotes the value, because options may contain secrets."""
    if isinstance(value, str):
        try:
            value = split_options(value) if name.endswith("options") else re.findall(r"[^][\s,'\"]+", value)
        except (ValueError, yaml.YAMLError):
            raise FleetError(f"{name} is not a valid list; check its brackets and quotes") from None
    items = [] if value is None else value if isinstance(value, (list, tuple)) else [value]
    if any(item is None or isinstance(item, (dict, list)) for item in items):
        raise FleetError(f"{name} must be a list of strings, such as [a, b]")
    return [str(item) for item in items]


def split_options(text: str) -> Any:
    """Without brackets, a comma separates arguments unless it lies inside a value, as in --skip=proxy,room."""
    if text.lstrip().startswith("["):
        return yaml.load(text, yaml.BaseLoader)
    return [part for word in shlex.split(text) for option in re.split(r",(?=--|$)", word) if option
            for part in (option.split(",", 1) if re.match(r"--[\w-]+,", option) else [option])]
