"""The command `sightline datadog`. Each sub-command is a file in `commands/`."""

from __future__ import annotations

import click

from sightline_core.command_files import FileCommands


@click.group(cls=FileCommands, package="sightline_datadog.commands")
def main() -> None:
    """Manage Datadog objects as files: check, plan, apply, import.

    PATHS are files called <kind>.<key>.json, or directories of them.
    """
