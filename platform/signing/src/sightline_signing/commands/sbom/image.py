"""Write the SBOM of a container image, with syft.

IMAGE is a name in a registry, the folder of an OCI layout, or an archive of `docker save`.
"""

from __future__ import annotations

import os
from pathlib import Path

import click

from sightline_core.console import Console
from sightline_signing.commands._options import out_option, write_document


@click.command("image", help=__doc__)
@click.argument("image")
@click.option("--platform", metavar="OS/ARCH", help="The platform of a multi-platform image, such as linux/arm64.")
@out_option
def command(image: str, platform: str | None, out: Path | None) -> None:
    """Write the SBOM, and warn if it is empty."""
    from sightline_signing.sbom.images import describe_image

    console = Console.detect()
    bom = describe_image(image, os.environ, platform=platform)
    write_document(bom, out, console)
    if bom["components"]:
        console.note(f"components: {len(bom['components'])}")
    else:
        console.warn("syft found no packages in the image")
