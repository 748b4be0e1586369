"""Reads manifests and indexes, which anybody may have written.

https://github.com/opencontainers/image-spec/blob/main/descriptor.md
"""

import hashlib
import json
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from sightline_signing.registry.limits import BadResponseError
from sightline_signing.registry.references import DIGEST

INDEX = "application/vnd.oci.image.index.v1+json"
TYPES = (
    INDEX,
    "application/vnd.docker.distribution.manifest.list.v2+json",
    "application/vnd.oci.image.manifest.v1+json",
    "application/vnd.docker.distribution.manifest.v2+json",
)
"""Without the first two, a registry answers with the image of one platform."""
_MAX_CONTAINERS = 100_000
"""A parsed `{}` takes thirty times its size. A real descriptor has over 100 bytes, so no manifest has this many."""


@dataclass(frozen=True, slots=True)
class Descriptor:
    """An entry of an index, or a layer. `digest` is empty if its digest or its size is invalid."""

    digest: str
    size: int
    media_type: str
    artifact_type: str
    annotations: Mapping[str, str]
    platform: Mapping[str, str]


@dataclass(frozen=True, slots=True)
class Manifest:
    """A manifest, which has `layers` and a `config`, or an index, which has `manifests`."""

    digest: str
    layers: tuple[Descriptor, ...]
    manifests: tuple[Descriptor, ...]
    config: Descriptor | None = None

    @property
    def platforms(self) -> tuple[str, ...]:
        """The digests of the images in an index, without BuildKit's attestations."""
        images = (image.digest for image in self.manifests if image.digest and image.platform.get("os") != "unknown")
        return tuple(dict.fromkeys(images))


def parse_manifest(content: bytes) -> Manifest:
    """Return a manifest or an index, with the digest of `content`.

    Raises:
        BadResponseError: It is neither.
    """
    body = read_object(content)
    if body.get("schemaVersion") != 2 or not ("manifests" in body or "layers" in body):
        raise BadResponseError("the answer is not the manifest of an image")
    layers = read_descriptors(body, "layers")
    config = _read_descriptor(body["config"]) if isinstance(body.get("config"), dict) else None
    return Manifest(compute_digest(content), layers, read_descriptors(body, "manifests"), config)


def read_descriptors(body: Mapping[str, Any], key: str) -> tuple[Descriptor, ...]:
    """Return the descriptors in a list. Registries written in Go have `null` for an empty one."""
    entries = body.get(key)
    return tuple(_read_descriptor(item) for item in entries if isinstance(item, dict)) if type(entries) is list else ()


def read_object(content: bytes) -> dict[str, Any]:
    """Return a JSON object; empty if the content is anything else."""
    if content.count(b"{") + content.count(b"[") > _MAX_CONTAINERS:
        return {}
    try:
        body = json.loads(content)
    except ValueError, RecursionError:
        return {}
    return body if isinstance(body, dict) else {}


def compute_digest(content: bytes) -> str:
    """Return the digest with `sha256:`."""
    return f"sha256:{hashlib.sha256(content).hexdigest()}"


def check_digest(expected: str, actual: str) -> None:
    """Check that content has the digest by which it was named.

    Raises:
        BadResponseError: It has another.
    """
    if expected != actual:
        why = f"expected {expected[:80]}, and the content has {actual}"
        raise BadResponseError("the digest does not match", why=why, help="check whether a proxy changes the answer")


def _read_descriptor(entry: Mapping[str, Any]) -> Descriptor:
    texts, size = _keep_texts(entry), entry.get("size")
    annotations, platform = _keep_texts(entry.get("annotations")), _keep_texts(entry.get("platform"))
    size = size if type(size) is int and 0 <= size < 2**63 else -1
    digest = texts["digest"] if size >= 0 and DIGEST.fullmatch(texts.get("digest", "")) else ""
    return Descriptor(digest, size, texts.get("mediaType", ""), texts.get("artifactType", ""), annotations, platform)


def _keep_texts(values: object) -> dict[str, str]:
    return {key: value for key, value in values.items() if isinstance(value, str)} if isinstance(values, dict) else {}
