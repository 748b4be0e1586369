"""Take, verify, list and restore snapshots."""

import click

from sightline_core.command_files import FileCommands


@click.group("snapshot", cls=FileCommands, package="sightline_vault.commands.snapshots", help=__doc__)
def command() -> None:
    """Group the snapshot commands."""
