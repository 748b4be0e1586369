"""Sign images in their registry."""

import os
from typing import Any

import click

from sightline_signing.commands.sign._signing import Options, sign_artifacts, signing_options


@click.command("image", short_help=__doc__)
@click.argument("images", metavar="IMAGE...", nargs=-1, required=True)
@click.option("--legacy", is_flag=True, help="Also write the `.sig` tag, for cosign 2.5, podman and skopeo.")
@signing_options
def command(images: tuple[str, ...], *, legacy: bool, **options: Any) -> int:
    """Sign images, and store a Sigstore bundle beside each in its registry.

    A tag is resolved, and its digest is signed; prefer the digest that the build printed. An index is signed with
    the image of each platform. Each bundle is verified against the policy before it is uploaded.

    Exit codes: 0 signed, 1 the policy would not accept the signature, 2 error.
    """
    from sightline_signing.cosign.model import find_image

    return sign_artifacts(
        lambda policy: (find_image(name, policy, os.environ) for name in images), Options(**options), legacy=legacy
    )
