"""Print every command with its options, as JSON, for a `commands.json`.

It imports nothing but click and the tool, so it runs in a checkout of any release.
"""

import json
import sys
from collections.abc import Iterator
from typing import Any

import click

from sightline_core.cli import sightline


def commands(command: click.Command, context: click.Context) -> Iterator[tuple[str, click.Command, click.Context]]:
    """Yield a command and all below it, hidden ones included, each with its words."""
    yield context.command_path.partition(" ")[2], command, context
    if isinstance(command, click.Group):
        for name in command.list_commands(context):
            found = command.get_command(context, name)
            assert found is not None, name
            yield from commands(found, below(found, name, context))


def below(command: click.Command, name: str, parent: click.Context | None = None) -> click.Context:
    """Return the context in which a command reads its options."""
    return click.Context(command, info_name=name, parent=parent, **command.context_settings)


def options(command: click.Command, context: click.Context) -> dict[str, Any]:
    """Return each option that is accepted, hidden names included: its choices, else how many values it takes."""
    parser = command.make_parser(context)
    accepted = {**parser._long_opt, **parser._short_opt}
    return {name: _values(option) for name, option in sorted(accepted.items())}


def arguments(command: click.Command) -> list[int]:
    """Return the least and the greatest number of arguments; -1 is any number."""
    counts = [(param.nargs, param.required) for param in command.params if isinstance(param, click.Argument)]
    least = sum(max(nargs, 1) for nargs, required in counts if required)
    return [least, -1 if any(nargs < 0 for nargs, _ in counts) else sum(nargs for nargs, _ in counts)]


def required(command: click.Command) -> list[list[str]]:
    """Return the names of each option that must be given."""
    return [param.opts for param in command.params if isinstance(param, click.Option) and param.required]


def _values(option: Any) -> list[str] | int:
    if not option.takes_value:
        return 0
    kind = option.obj.type
    return (
        [getattr(choice, "value", choice) for choice in kind.choices]
        if isinstance(kind, click.Choice)
        else option.nargs
    )


def record() -> dict[str, Any]:
    """Return arguments and options by the command's words."""
    return {
        words: {
            "arguments": arguments(command),
            "options": options(command, context),
            "required": [names[0] for names in required(command)],
        }
        for words, command, context in commands(sightline, below(sightline, "sightline"))
    }


def as_text() -> str:
    """Return the record, with a line for each command."""
    lines = [f"{json.dumps(words)}: {json.dumps(found)}" for words, found in sorted(record().items())]
    return "{\n" + ",\n".join(lines) + "\n}\n"


if __name__ == "__main__":
    sys.stdout.write(as_text())
