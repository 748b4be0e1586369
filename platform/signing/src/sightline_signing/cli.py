"""The command groups `sightline sign`, `verify`, `slsa`, `sbom` and `signing`."""

import click

from sightline_core.command_files import FileCommands


@click.group(cls=FileCommands, package="sightline_signing.commands.sign")
def sign() -> None:
    """Sign images and files, and attach attestations, with cosign and as the policy requires."""


@click.group(cls=FileCommands, package="sightline_signing.commands.verify")
def verify() -> None:
    """Verify images, files and releases against a policy.

    Exit codes: 0 verified, 1 refused, 2 not checked, such as without a policy or a registry.
    """


@click.group(cls=FileCommands, package="sightline_signing.commands.slsa")
def slsa() -> None:
    """Write provenance, compare builds, and find the SLSA level of an artifact."""


@click.group(cls=FileCommands, package="sightline_signing.commands.sbom")
def sbom() -> None:
    """Create, compare and scan software bills of materials."""


@click.group(cls=FileCommands, package="sightline_signing.commands.signing")
def signing() -> None:
    """Create and check a signing policy, and render admission policies and a private Sigstore from it."""
