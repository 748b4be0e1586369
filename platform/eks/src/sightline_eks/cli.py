"""The command group `sightline eks`."""

from __future__ import annotations

import click

from sightline_core.command_files import FileCommands


class _Commands(FileCommands):
    package = "sightline_eks.commands"


@click.group(cls=_Commands, context_settings={"help_option_names": ["-h", "--help"]})
def main() -> None:
    """Render, check and bootstrap EKS clusters.

    FOLDER has one spec for each environment (version: sightline/eks/v1). The default is platform/eks if that exists,
    and otherwise the current folder.
    """
