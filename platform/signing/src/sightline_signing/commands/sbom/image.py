"""Write the SBOM of a container image, with syft.

IMAGE is a name in a registry, the folder of an OCI layout, or an archive of `docker save`. The SBOM's time is that of
SOURCE_DATE_EPOCH, or else of the current commit.
"""

import os
from pathlib import Path

import click

from sightline_core.console import Console
from sightline_signing.commands._options import out_option, write_document


@click.command("image", help=__doc__)
@click.argument("image")
@click.option("--platform", metavar="OS/ARCH", help="The platform of a multi-platform image, such as linux/arm64.")
@click.option(
    "--out-dir",
    type=click.Path(file_okay=False, path_type=Path),
    help="Write an SBOM for each platform into this folder, such as linux-arm64.json.",
)
@out_option
def command(image: str, platform: str | None, out_dir: Path | None, out: Path | None) -> None:
    """Write the SBOMs, and warn of what they lack."""
    from sightline_signing.sbom.images import choose_platforms, describe_image, list_platforms
    from sightline_signing.sbom.normal_form import normalise
    from sightline_signing.sbom.timestamps import NO_TIMESTAMP, find_timestamp

    if out and out_dir:
        raise click.UsageError("Give either --out or --out-dir.")
    console = Console.detect()
    timestamp = find_timestamp(os.environ, Path.cwd(), warn=console.warn)
    platforms = list_platforms(image, os.environ, required=bool(out_dir and not platform))
    for name in choose_platforms(platforms, platform, every=bool(out_dir)):
        bom = normalise(describe_image(image, os.environ, platform=name, platforms=platforms), timestamp)
        write_document(bom, out_dir / f"{(name or 'image').replace('/', '-')}.json" if out_dir else out, console)
        if len(platforms) > 1 and not (platform or out_dir):
            console.warn(f"the image is for {', '.join(platforms)}, and only {name} is described; give --out-dir")
        if bom["components"]:
            console.note(f"components: {len(bom['components'])}")
        else:
            console.warn("syft found no packages in the image")
    if not timestamp:
        console.warn(NO_TIMESTAMP)
