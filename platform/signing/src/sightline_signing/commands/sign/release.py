"""Sign a release: a manifest of files and images, and each of them."""

import os
from collections.abc import Iterator
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from sightline_signing.commands.sign._signing import Options, sign_artifacts, signing_options

if TYPE_CHECKING:
    from sightline_signing.cosign.model import Artifact
    from sightline_signing.policy.model import Policy


@click.command("release", short_help=__doc__)
@click.argument("folder", metavar="DIR", type=click.Path(exists=True, file_okay=False, path_type=Path))
@click.option("--name", help="The product.")
@click.option("--version", help="Its version.")
@click.option("--commit", metavar="HASH", help="The commit that it was built from.")
@click.option("--image", "images", multiple=True, metavar="REPOSITORY@DIGEST", help="An image of it. Repeatable.")
@signing_options
def command(
    folder: Path, name: str | None, version: str | None, commit: str | None, images: tuple[str, ...], **options: Any
) -> int:
    """Sign the files of DIR, the images, and the manifest DIR/NAME.release.json, which binds them to one version.

    With --name, --version and --commit the manifest is written first, also by --dry-run. Without them, DIR must have
    a manifest already, and exactly its files.

    Exit codes: 0 signed, 1 the policy would not accept a signature, 2 error.
    """
    from sightline_signing.cosign.model import find_file, find_image
    from sightline_signing.release.contents import require_complete
    from sightline_signing.release.manifest import write_manifest

    if any((name, version, commit, images)) and not (name and version and commit):
        raise click.UsageError("A new manifest needs --name, --version and --commit.")

    def find(policy: Policy) -> Iterator[Artifact]:
        if name and version and commit:
            write_manifest(folder, name=name, release=version, commit=commit, images=images)
        listing, manifest = require_complete(folder)
        yield from (find_file(folder / file.name, policy) for file in manifest.files)
        yield from (find_image(image, policy, os.environ) for image in manifest.images)
        # Last, so that an interrupted run leaves no signed manifest.
        yield find_file(listing, policy)

    return sign_artifacts(find, Options(**options))
