"""The command `sightline datadog`. Each sub-command is a file in `commands/`."""

import click

from sightline_core.command_files import FileCommands


@click.group(cls=FileCommands, package="sightline_datadog.commands", twins=("plan", "push", "apply", "drift"))
def main() -> None:
    """Check, test and import Datadog objects as files.

    PATHS are files called <kind>.<key>.json, or directories of them.
    """
