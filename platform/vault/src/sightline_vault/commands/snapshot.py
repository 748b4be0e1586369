"""Take, verify, list and restore snapshots."""

from __future__ import annotations

import click

from sightline_core.command_files import FileCommands


class _Commands(FileCommands):
    package = "sightline_vault.commands.snapshots"


@click.group("snapshot", cls=_Commands, help=__doc__)
def command() -> None:
    """Group the snapshot commands."""
