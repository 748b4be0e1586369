"""The command `sightline slo`. Each subcommand is a file in `commands/`."""

import click

from sightline_core.command_files import FileCommands


@click.group(
    cls=FileCommands,
    package="sightline_slo.commands",
    twins=("plan", "push", "drift"),
)
def main() -> None:
    """Compile and test SLOs, and show their status.

    SPECS are files, directories (.yaml and .yml files), or - for standard input.
    """
