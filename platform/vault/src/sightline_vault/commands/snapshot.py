"""Take, verify, list and restore snapshots."""

from __future__ import annotations

import click

from sightline_core.command_files import FileCommands


@click.group("snapshot", cls=FileCommands, package="sightline_vault.commands.snapshots", help=__doc__)
def command() -> None:
    """Group the snapshot commands."""
