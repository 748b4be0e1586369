"""Reads from a registry what an image requires of a node.

https://github.com/opencontainers/image-spec/blob/main/image-index.md
"""

from collections.abc import Mapping
from dataclasses import dataclass

from sightline_core.errors import SightlineError
from sightline_signing.registry.client import Registry
from sightline_signing.registry.manifests import Manifest, read_object
from sightline_signing.registry.references import Image

# containerd takes these spellings for one platform, and picks no image of a higher variant, such as amd64/v3.
# https://github.com/containerd/platforms/blob/main/database.go
_ALIASES = {"x86_64": "amd64", "x86-64": "amd64", "aarch64": "arm64"}
_BASELINES = {("amd64", "v1"), ("arm64", "v8"), ("arm64", "8")}


@dataclass(frozen=True, slots=True)
class Requirements:
    """An image's platforms, why there may be more (`doubt`), and the status for a request without the login."""

    platforms: frozenset[str]
    doubt: str
    refusal: int | None


def read_requirements(registry: Registry, image: Image, manifest: Manifest) -> Requirements:
    """Return those of an image that was just looked up. A failure of the registry becomes the `doubt`."""
    try:
        names = {_name_platform(platform) for platform in _read_platforms(registry, image, manifest)}
        doubt = "a manifest states no platform" if "" in names else ""
    except SightlineError as error:
        names = set()
        doubt = f"its configuration cannot be read: {error.message}"
    return Requirements(frozenset(names - {""}), doubt, registry.find_refusal(image))


def _read_platforms(registry: Registry, image: Image, manifest: Manifest) -> list[Mapping[str, object]]:
    if manifest.manifests:
        images = set(manifest.platforms)
        return [entry.platform for entry in manifest.manifests if entry.digest in images]
    if manifest.config is None or not manifest.config.digest:
        return [{}]
    return [read_object(registry.read_blob(image, manifest.config))]


def _name_platform(platform: Mapping[str, object]) -> str:
    """Return `OS/ARCHITECTURE[/VARIANT]`; an empty string if it is not stated."""
    system, architecture, variant = (str(platform.get(key) or "").lower() for key in ("os", "architecture", "variant"))
    architecture = _ALIASES.get(architecture, architecture)
    if not system or not architecture:
        return ""
    if not variant or (architecture, variant) in _BASELINES:
        return f"{system}/{architecture}"
    return f"{system}/{architecture}/{variant}"
