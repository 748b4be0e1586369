"""Every package's commands are found by the one command, and none is imported to be listed."""

import subprocess
import sys

import click
import pytest

from sightline_core.commands import COMMANDS


@pytest.mark.parametrize("name", COMMANDS)
def test_every_command_is_where_the_table_says(name: str) -> None:
    """And its line of help is the first of its own."""
    command = COMMANDS[name].load()
    assert isinstance(command, click.Command)
    assert command.help


def read_helps(command: click.Command) -> list[str]:
    """Return the help of a command and of all commands below it."""
    context = click.Context(command)
    helps = [command.get_help(context)]
    if isinstance(command, click.Group):
        for name in command.list_commands(context):
            helps += read_helps(command.get_command(context, name))
    return helps


@pytest.mark.slow
@pytest.mark.parametrize("name", COMMANDS)
def test_every_subcommand_loads_and_has_a_help(name: str) -> None:
    """In `make test-lowest`, this finds a command whose definition needs a newer click than we declare."""
    assert all(text.startswith("Usage:") for text in read_helps(COMMANDS[name].load()))


def test_help_loads_no_command() -> None:
    """The help of the whole command imports nothing but core."""
    script = (
        "import sys; from sightline_core import cli; code = cli.run(['--help']);"
        "print(sorted(m for m in sys.modules if m.startswith('sightline_') and not m.startswith('sightline_core')))"
    )
    done = subprocess.run([sys.executable, "-c", script], capture_output=True, text=True, check=True)
    assert done.stdout.splitlines()[-1] == "[]"
    for command in COMMANDS.values():
        assert command.help.split(":")[0] in " ".join(done.stdout.split())
