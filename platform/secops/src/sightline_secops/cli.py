"""The command group `sightline secops`."""

from __future__ import annotations

import click

from sightline_core.command_files import FileCommands


class _Commands(FileCommands):
    package = "sightline_secops.commands"
    unlisted = ("bench",)


@click.group(cls=_Commands, context_settings={"help_option_names": ["-h", "--help"]})
def main() -> None:
    """Find attacks in CloudTrail, Kubernetes and Vault audit logs, and in sign-ins."""
