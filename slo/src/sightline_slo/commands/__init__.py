"""The subcommands of `sightline slo`: one file each, imported only when called."""

from __future__ import annotations

from typing import ClassVar

from sightline_core.command_files import FileCommands


class Commands(FileCommands):
    """The command group; each public module of this package is a subcommand."""

    package: ClassVar[str] = __name__
    renamed: ClassVar[dict[str, str]] = {"importing": "import"}
    aliases: ClassVar[dict[str, str]] = {"check": "validate"}
    unlisted = ("generate",)
