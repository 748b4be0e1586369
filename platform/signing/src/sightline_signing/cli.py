"""The command groups `sightline sign`, `verify`, `slsa`, `sbom` and `signing`."""

from __future__ import annotations

import click

from sightline_core.command_files import FileCommands

_SETTINGS = {"help_option_names": ["-h", "--help"]}


def _find_commands(group: str) -> type[FileCommands]:
    class Commands(FileCommands):
        package = f"sightline_signing.commands.{group}"

    return Commands


@click.group(cls=_find_commands("sign"), context_settings=_SETTINGS)
def sign() -> None:
    """Sign images and files, and attach attestations, with cosign and as the policy requires."""


@click.group(cls=_find_commands("verify"), context_settings=_SETTINGS)
def verify() -> None:
    """Verify images, files and releases against a policy.

    Exit codes: 0 verified, 1 refused, 2 not checked, such as without a policy or a registry.
    """


@click.group(cls=_find_commands("slsa"), context_settings=_SETTINGS)
def slsa() -> None:
    """Write provenance, compare builds, and find the SLSA level of an artifact."""


@click.group(cls=_find_commands("sbom"), context_settings=_SETTINGS)
def sbom() -> None:
    """Create, compare and scan software bills of materials."""


@click.group(cls=_find_commands("signing"), context_settings=_SETTINGS)
def signing() -> None:
    """Create and check a signing policy, and render admission policies and a private Sigstore from it."""
