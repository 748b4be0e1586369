"""The command group `sightline vault`."""

import click

from sightline_core.command_files import FileCommands


@click.group(
    cls=FileCommands,
    package="sightline_vault.commands",
    unlisted=("audit-ship", "kms-probe", "metrics", "reload"),
)
def main() -> None:
    """Deploy, configure, back up and restore a Vault cluster.

    SPEC is the cluster's spec (version: sightline/vault-cluster/v1).
    """
