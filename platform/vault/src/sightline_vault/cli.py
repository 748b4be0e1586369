"""The command group `sightline vault`."""

from __future__ import annotations

from typing import ClassVar

import click

from sightline_core.command_files import FileCommands


class _Commands(FileCommands):
    package = "sightline_vault.commands"
    aliases: ClassVar[dict[str, str]] = {"check": "lint"}
    unlisted = ("audit-ship", "kms-probe", "metrics", "reload")


@click.group(cls=_Commands, context_settings={"help_option_names": ["-h", "--help"]})
def main() -> None:
    """Deploy, configure, back up and restore a Vault cluster.

    SPEC is the cluster's spec (version: sightline/vault-cluster/v1).
    """
