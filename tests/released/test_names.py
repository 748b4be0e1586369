"""What the latest release offered is offered still: commands, options, routes, variables, codes and Python names."""

import json
import subprocess
import sys
from pathlib import Path
from typing import Any

import click
import pytest

from sightline_core.cli import sightline
from tests.released.record_commands import arguments, below, required
from tests.released.releases import HERE, LATEST

COMMANDS = list(json.loads((LATEST / "commands.json").read_text()).items())


def find(words: str) -> tuple[click.Command, click.Context]:
    """Return a command by its words, hidden or not."""
    command: click.Command = sightline
    context = below(command, "sightline")
    for word in words.split():
        assert isinstance(command, click.Group)
        found = command.get_command(context, word)
        assert found is not None, f"no command `{words}`"
        command, context = found, below(found, word, context)
    return command, context


@pytest.mark.parametrize(("words", "released"), COMMANDS)
def test_a_released_command_accepts_its_arguments(words: str, released: dict[str, Any]) -> None:
    """Every option by every name, with as many values, of which each released choice is one; as many arguments."""
    command, context = find(words)
    # click caches the help option of the first call, and other tests call the command without `-h`.
    command._help_option = None
    for name, values in released["options"].items():
        choices = values if isinstance(values, list) else [None]
        for choice in choices:
            given = [choice] if choice else ["1"] * values
            _, rest, (option, *_) = command.make_parser(context).parse_args([name, *given])
            assert rest == [], f"{name} {given}"
            assert choice is None or option.type.convert(choice, option, context) is not None
    least, most = released["arguments"]
    now = arguments(command)
    assert now[0] <= least
    assert now[1] == -1 or now[1] >= most > -1
    if "required" in released:
        assert all(set(names) & set(released["required"]) for names in required(command))


@pytest.mark.slow
def test_python_names_accept_their_released_arguments(tmp_path: Path) -> None:
    command = [sys.executable, "-I", HERE / "record_python.py", LATEST / "python.txt"]
    assert subprocess.check_output(command, cwd=tmp_path, text=True).splitlines() == []


@pytest.mark.slow
@pytest.mark.parametrize("name", ["routes.txt", "variables.txt", "codes.txt"])
def test_no_listed_name_is_gone(name: str) -> None:
    from tests.released.record_names import LISTS

    released = set((LATEST / name).read_text().splitlines())
    assert released
    assert released - LISTS[name]() == set()
