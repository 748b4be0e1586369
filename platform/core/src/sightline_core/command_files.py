"""A group of commands, each in its own module, which is imported only when the command is called.

The module has the click command as `command`. The first line of its docstring is the help, which is read from the
source without importing the module.
"""

from importlib import import_module
from importlib.util import find_spec
from pathlib import Path
from typing import Any

import click

from sightline_core.commands import write_sections
from sightline_core.suggestions import did_you_mean

_KEYWORDS = {"importing": "import"}
"""The modules of commands whose names are keywords of Python."""
_TWINS_TITLE = "For this area alone; in a project, use `sightline plan`, `push` and `drift`"


class AreaCommands(click.Group):
    """A group whose help ends with its `twins`: the commands whose job the project's `plan`, `push` or `drift` does."""

    def __init__(self, *, twins: tuple[str, ...] = (), **options: Any) -> None:
        super().__init__(context_settings={"help_option_names": ["-h", "--help"]}, **options)
        self.twins = twins

    def read_summaries(self) -> dict[str, str]:
        """Return the first line of the help of each listed command."""
        return {name: (command.help or "").partition("\n")[0] for name, command in self.commands.items()}

    def format_commands(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:
        """Write the list of commands with their help."""
        del ctx
        rows = self.read_summaries()
        width = max(map(len, rows), default=0)
        twins = [(name, rows.pop(name)) for name in self.twins]
        write_sections(formatter, {"Commands": sorted(rows.items()), _TWINS_TITLE: twins}, width)


class FileCommands(AreaCommands):
    """A group, declared by `@click.group(cls=FileCommands, package=…)`.

    Args:
        package: Its modules are the commands, except those that begin with `_`.
        unlisted: Commands that the help leaves out, such as those that only run as sidecars.
    """

    def __init__(self, *, package: str, unlisted: tuple[str, ...] = (), **options: Any) -> None:
        super().__init__(**options)
        self.package = package
        self.unlisted = unlisted

    def list_commands(self, ctx: click.Context) -> list[str]:
        """List all commands."""
        del ctx
        return sorted(self.files())

    def get_command(self, ctx: click.Context, cmd_name: str) -> click.Command | None:
        """Import and return a command; None if it does not exist."""
        del ctx
        file = self.files().get(cmd_name)
        if file is None:
            return None
        command = import_module(f"{self.package}.{file.stem}").command
        if not isinstance(command, click.Command):
            raise TypeError(f"`command` in {file.name} is not a click command")
        return command

    def resolve_command(
        self, ctx: click.Context, args: list[str]
    ) -> tuple[str | None, click.Command | None, list[str]]:
        """Resolve a command; for an unknown one, suggest a similar name."""
        near = did_you_mean(args[0], self.list_commands(ctx))
        if near and args[0] not in self.list_commands(ctx):
            ctx.fail(f"No such command {args[0]!r}. Did you mean {near!r}?")
        return super().resolve_command(ctx, args)

    def read_summaries(self) -> dict[str, str]:
        """Return the first line of the help of each listed command, without importing it."""
        return {name: _read_help(file) for name, file in self.files().items() if name not in self.unlisted}

    def files(self) -> dict[str, Path]:
        """Return the files by command name."""
        spec = find_spec(self.package)
        folders = list(spec.submodule_search_locations or ()) if spec else []
        return {
            _KEYWORDS.get(file.stem, file.stem.replace("_", "-")): file
            for folder in folders
            for file in Path(folder).glob("*.py")
            if not file.stem.startswith("_")
        }


def _read_help(file: Path) -> str:
    # Imported here, because it is slow and only needed for the help.
    import ast

    text = ast.get_docstring(ast.parse(file.read_text(encoding="utf-8"))) or ""
    return text.partition("\n")[0]
