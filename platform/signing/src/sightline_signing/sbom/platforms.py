"""Finds the platforms of an image index, in a registry or an OCI layout."""

import re
from collections.abc import Mapping
from contextlib import closing
from pathlib import Path

from sightline_core.errors import SightlineError
from sightline_signing.registry.client import Registry
from sightline_signing.registry.manifests import TYPES, Descriptor, Manifest, parse_manifest
from sightline_signing.registry.references import Image

_INDEX_TYPES = TYPES[:2]


def read_platforms(source: Image | Path, environ: Mapping[str, str]) -> dict[str, Descriptor]:
    """Return the images of an index by `OS/ARCH[/VARIANT]`; none for a single image or an archive.

    Raises:
        SightlineError: The registry or the layout cannot be read.
    """
    if isinstance(source, Image):
        with closing(Registry(source.host, environ, path=source.path)) as registry:
            return _name_images(registry.look_up(source))
    if not source.is_dir():
        return {}
    index = _read_file(source / "index.json")
    if len(index.manifests) == 1 and index.manifests[0].media_type in _INDEX_TYPES:
        return _name_images(_read_file(source / "blobs" / index.manifests[0].digest.replace(":", "/")))
    # Entries without a platform are different images, not forms of one.
    return _name_images(index) if all(image.platform for image in index.manifests) else {}


def _read_file(file: Path) -> Manifest:
    try:
        return parse_manifest(file.read_bytes())
    except OSError as error:
        raise SightlineError(
            "not an image", where=str(file), why=error.strerror or "", help="export it again"
        ) from None


def _name_images(index: Manifest) -> dict[str, Descriptor]:
    named: dict[str, Descriptor] = {}
    for digest in index.platforms:
        image = next(image for image in index.manifests if image.digest == digest)
        parts = [image.platform.get(field, "") for field in ("os", "architecture", "variant")]
        # The name becomes that of a file.
        name = "/".join(re.sub("[^a-z0-9]", "", part)[:20] for part in parts if part) or "unknown"
        # The images for several versions of Windows have one platform.
        named[f"{name}/{len(named) + 1}" if name in named else name] = image
    return named
