"""Fetches what is stored beside an image: Sigstore bundles, and the legacy formats of cosign 2. Verifies neither.

https://github.com/sigstore/cosign/blob/main/specs/BUNDLE_SPEC.md,
https://github.com/sigstore/cosign/blob/main/specs/SIGNATURE_SPEC.md
"""

from collections.abc import Iterator, Mapping
from contextlib import closing, contextmanager
from dataclasses import dataclass, field

from sightline_core.errors import SightlineError
from sightline_signing.registry.client import Registry
from sightline_signing.registry.limits import LIMITS, Limits
from sightline_signing.registry.references import Image
from sightline_signing.registry.signature_search import Layer, Search


@dataclass(frozen=True, slots=True)
class StoredBundle:
    """A Sigstore bundle; `where` is `REPOSITORY@DIGEST` of the referrer that has it."""

    where: str
    content: bytes = field(repr=False)


@dataclass(frozen=True, slots=True)
class LegacySignature:
    """A layer of `sha256-HEX.sig` or `.att`. Its annotations have the signature, the certificate and the log entry."""

    where: str
    payload: bytes = field(repr=False)
    annotations: Mapping[str, str] = field(repr=False)


@dataclass(frozen=True, slots=True)
class Evidence:
    """What a registry has for the image with this digest. Each of `problems` names something that was left out."""

    digest: str
    bundles: tuple[StoredBundle, ...]
    legacy: tuple[LegacySignature, ...]
    problems: tuple[str, ...]
    platforms: tuple[str, ...] = ()
    """For an index, the digests of its images."""
    legacy_attestations: tuple[LegacySignature, ...] = ()


def resolve_digest(image: Image, environ: Mapping[str, str]) -> str:
    """Return the digest of an image. The registry is also asked for one that has a digest, which must exist.

    Raises:
        SightlineError: There is no such image, or the registry cannot be asked or gives a wrong answer.
    """
    with _open_registry(image, environ, LIMITS) as registry:
        return registry.look_up(image).digest


def list_platforms(image: Image, environ: Mapping[str, str]) -> tuple[str, ...]:
    """Return the digests of the images in an index, without BuildKit's attestations; none if it is no index.

    Raises:
        SightlineError: As `resolve_digest`.
    """
    with _open_registry(image, environ, LIMITS) as registry:
        return registry.look_up(image).platforms


def fetch_evidence(image: Image, environ: Mapping[str, str], limits: Limits = LIMITS) -> Evidence:
    """Return the evidence of an image. A tag is resolved once, and all else belongs to that digest.

    Raises:
        SightlineError: As `resolve_digest`; or no evidence was read while the registry failed, so that "not signed"
            would be a guess.
    """
    with _open_registry(image, environ, limits) as registry:
        manifest = registry.look_up(image)
        search = Search(registry, image.pin(manifest.digest))
        bundles, legacy, attestations = search.find_layers()
        blobs = search.download([*bundles, *legacy, *attestations])
        if not blobs and search.outage:
            raise search.outage
    return Evidence(
        manifest.digest,
        tuple(StoredBundle(bundle.where, blobs[bundle.key]) for bundle in bundles if bundle.key in blobs),
        _list_legacy(legacy, blobs),
        search.list_problems(),
        manifest.platforms,
        _list_legacy(attestations, blobs),
    )


def _list_legacy(layers: list[Layer], blobs: Mapping[tuple[int, str], bytes]) -> tuple[LegacySignature, ...]:
    downloaded = [layer for layer in layers if layer.key in blobs]
    return tuple(LegacySignature(layer.where, blobs[layer.key], layer.descriptor.annotations) for layer in downloaded)


@contextmanager
def _open_registry(image: Image, environ: Mapping[str, str], limits: Limits) -> Iterator[Registry]:
    with closing(Registry(image.host, environ, limits, image.path)) as registry:
        try:
            yield registry
        except SightlineError as error:
            error.where = error.where or str(image)
            raise
