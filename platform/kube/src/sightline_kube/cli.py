"""`sightline kube`. Each sub-command is a file in `commands/`."""

import click

from sightline_core.command_files import FileCommands


@click.group(cls=FileCommands, package="sightline_kube.commands")
def main() -> None:
    """Check Kubernetes manifests, network policies and runbooks.

    PATHS are files, directories (.yaml, .yml and .json files, or .md for runbooks), or - for standard input.
    """
