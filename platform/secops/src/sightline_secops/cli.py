"""The command group `sightline secops`."""

import click

from sightline_core.command_files import FileCommands


@click.group(cls=FileCommands, package="sightline_secops.commands", unlisted=("bench",))
def main() -> None:
    """Find attacks in CloudTrail, Kubernetes and Vault audit logs, and in sign-ins."""
