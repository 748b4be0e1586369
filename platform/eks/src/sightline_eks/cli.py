"""The command group `sightline eks`."""

import click

from sightline_core.command_files import FileCommands


@click.group(cls=FileCommands, package="sightline_eks.commands")
def main() -> None:
    """Render, check and bootstrap EKS clusters.

    FOLDER has one spec for each environment (version: sightline/eks/v1). The default is platform/eks if that exists,
    and otherwise the current folder.
    """
