"""Finds and downloads the layers that hold signatures. A broken one is reported, and the others are still read.

https://github.com/opencontainers/distribution-spec/blob/main/spec.md#listing-referrers
"""

import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from http import HTTPStatus

from sightline_core import parallel
from sightline_core.errors import SightlineError
from sightline_core.http_client import Response
from sightline_core.quantities import format_size
from sightline_signing.registry.client import Registry, Request
from sightline_signing.registry.limits import BadResponseError
from sightline_signing.registry.manifests import INDEX, Descriptor, read_descriptors, read_object
from sightline_signing.registry.references import Image
from sightline_signing.registry.transport import resolve_target

_BUNDLE = "application/vnd.dev.sigstore.bundle"
"""The start of the media type of each version."""
_LEGACY = "application/vnd.dev.cosign.simplesigning.v1+json"
_ENVELOPE = "application/vnd.dsse.envelope.v1+json"
_UNTYPED = frozenset({"", "application/vnd.oci.empty.v1+json"})
"""What a list says about a bundle if its writer took the type of the configuration, as cosign does in the fallback."""
_WORKERS = 8
_MAX_PROBLEMS = 20

_WITHOUT_API = frozenset(
    {
        HTTPStatus.BAD_REQUEST,
        HTTPStatus.UNAUTHORIZED,
        HTTPStatus.FORBIDDEN,
        HTTPStatus.NOT_FOUND,
        HTTPStatus.METHOD_NOT_ALLOWED,
        HTTPStatus.NOT_ACCEPTABLE,
        HTTPStatus.NOT_IMPLEMENTED,
    }
)
"""The specification says 404. The others come from registries and proxies that do not know the path."""
_NEXT = re.compile(r'<([^<>]*)>[^<]*?\brel="?next\b', re.IGNORECASE)


@dataclass(frozen=True, slots=True)
class Layer:
    """A bundle or the payload of a legacy signature or attestation, before it is downloaded."""

    where: str
    descriptor: Descriptor

    @property
    def key(self) -> tuple[int, str]:
        """Size and digest. With the digest alone, a wrong size in one manifest would spoil the layer of another."""
        return self.descriptor.size, self.descriptor.digest


class Search:
    """The search for the evidence of one digest. `outage` is a failure that may be gone at the next attempt."""

    def __init__(self, registry: Registry, image: Image) -> None:
        self.outage: SightlineError | None = None
        self._registry = registry
        self._limits = registry.limits
        self._image = image
        self._problems: list[str] = []

    def find_layers(self) -> tuple[list[Layer], list[Layer], list[Layer]]:
        """Return the layers with bundles, those with legacy signatures, and those with legacy attestations."""
        finders: list[Callable[[], list[Layer]]] = [
            self._find_bundles,
            lambda: self._find_legacy(".sig", _LEGACY, self._limits.small),
            lambda: self._find_legacy(".att", _ENVELOPE, self._limits.bundle),
        ]
        bundles, signatures, attestations = parallel.ordered(lambda find: find(), finders, _WORKERS)
        return bundles, signatures, attestations

    def download(self, layers: Iterable[Layer]) -> dict[tuple[int, str], bytes]:
        """Return the content of the layers by their keys. The smallest come first, so that large ones hide nothing."""
        chosen, left = [], self._limits.blobs
        for _, layer in sorted({layer.key: layer for layer in layers}.items()):
            left -= layer.descriptor.size
            if left >= 0:
                chosen.append(layer)
            else:
                self._note(layer.where, f"not read: the bundles have more than {format_size(self._limits.blobs)}")
        contents = parallel.ordered(self._read_blob, chosen, _WORKERS)
        return {layer.key: content for layer, content in zip(chosen, contents, strict=True) if content is not None}

    def list_problems(self) -> tuple[str, ...]:
        """Return what was left out, each with its place and its reason."""
        # What concerns a whole list comes before what concerns one referrer.
        problems = sorted(set(self._problems), key=lambda text: (text.startswith(f"{self._image.repository}@"), text))
        more = len(problems) - _MAX_PROBLEMS
        return (*problems[:_MAX_PROBLEMS], *([f"{self._image}: and {more} more problems"] if more > 0 else []))

    def _find_bundles(self) -> list[Layer]:
        # The fallback is always read: a registry that gained the API, or a mirror, lists only what was pushed since.
        digests: dict[str, None] = {}
        fallback = _name_fallback(self._image)
        for where, entries in (
            (f"referrers of {self._image}", _list_referrers(self._registry, self._image)),
            (str(fallback), self._read_index(fallback)),
        ):
            with self._noting(where):
                self._collect(where, entries, digests)
        by_referrer = parallel.ordered(self._read_referrer, list(digests), _WORKERS)
        return list({layer.key: layer for layers in by_referrer for layer in layers}.values())

    def _read_index(self, tag: Image) -> Iterator[Descriptor]:
        if index := self._registry.find_manifest(tag, self._limits.manifest):
            yield from index.manifests

    def _collect(self, where: str, entries: Iterable[Descriptor], digests: dict[str, None]) -> None:
        for entry in entries:
            if entry.artifact_type not in _UNTYPED and not entry.artifact_type.startswith(_BUNDLE):
                continue
            if not entry.digest:
                self._note(where, "an entry has no valid digest or size")
            elif entry.digest in digests or len(digests) < self._limits.referrers:
                digests[entry.digest] = None
            else:
                raise BadResponseError("too many referrers", why=f"only the first {len(digests)} are read")

    def _read_referrer(self, digest: str) -> list[Layer]:
        referrer, layers = self._image.pin(digest), []
        with self._noting(str(referrer)):
            manifest = self._registry.find_manifest(referrer, self._limits.small)
            if manifest is None:
                raise BadResponseError("the referrer is listed, but missing", why="HTTP 404")
            layers = [Layer(str(referrer), layer) for layer in manifest.layers if layer.media_type.startswith(_BUNDLE)]
        # The specification of bundles has one in each manifest.
        return self._keep_valid(self._keep_last(str(referrer), layers, 1), self._limits.bundle)

    def _find_legacy(self, suffix: str, media_type: str, limit: int) -> list[Layer]:
        tag, layers = _name_fallback(self._image, suffix), []
        with self._noting(str(tag)):
            manifest = self._registry.find_manifest(tag, self._limits.manifest)
            numbered = enumerate(manifest.layers if manifest else (), 1)
            layers = [
                Layer(f"{tag}, layer {number}", item) for number, item in numbered if item.media_type == media_type
            ]
        return self._keep_valid(self._keep_last(str(tag), layers, self._limits.referrers), limit)

    def _keep_valid(self, layers: Iterable[Layer], limit: int) -> list[Layer]:
        valid = []
        for layer in layers:
            if not layer.descriptor.digest:
                self._note(layer.where, "the layer has no valid digest or size")
            elif layer.descriptor.size > limit:
                self._note(layer.where, f"the layer is too large: more than {format_size(limit)}")
            else:
                valid.append(layer)
        return valid

    def _keep_last(self, where: str, layers: Sequence[Layer], max_layers: int) -> Sequence[Layer]:
        """Keep the newest: cosign appends."""
        if len(layers) > max_layers:
            self._note(where, f"too many layers: read the last {max_layers} of {len(layers)}")
        return layers[-max_layers:]

    def _read_blob(self, layer: Layer) -> bytes | None:
        try:
            return self._registry.read_blob(self._image, layer.descriptor)
        except SightlineError as error:
            self._note_error(layer.where, error)
            return None

    @contextmanager
    def _noting(self, where: str) -> Iterator[None]:
        try:
            yield
        except SightlineError as error:
            self._note_error(where, error)

    def _note_error(self, where: str, error: SightlineError) -> None:
        self._note(where, f"{error.message}: {error.why}" if error.why else error.message)
        if not isinstance(error, BadResponseError):
            self.outage = self.outage or error

    def _note(self, where: str, reason: str) -> None:
        self._problems.append(f"{where}: {reason}")


def _list_referrers(registry: Registry, image: Image) -> Iterator[Descriptor]:
    """Yield what the referrers API lists for the digest of an image; nothing if the registry has no such API.

    Raises:
        SightlineError: A page cannot be read, or there are too many. The earlier pages have been yielded.
    """
    url, seen = f"{image.api}/referrers/{image.digest}", set[str]()
    while url not in seen and len(seen) < registry.limits.pages:
        # GHCR redirects to a page of github.com that has lost the digest, and that soon answers 429.
        response = registry.get(Request(image, url, INDEX, registry.limits.manifest, image.digest.partition(":")[2]))
        if not seen and _lacks_api(response):
            return
        if response.status != HTTPStatus.OK:
            raise registry.explain(response)
        page = read_object(response.data)
        if not page.keys() & {"manifests", "schemaVersion"}:
            raise BadResponseError("the answer is not a list of referrers")
        yield from read_descriptors(page, "manifests")
        link = _NEXT.search(response.headers.get("link", ""))
        if link is None:
            return
        seen.add(url)
        url = resolve_target(image.host, url, link[1])
    raise BadResponseError("the pages do not end", why="they form a loop" if url in seen else f"more than {len(seen)}")


def _lacks_api(response: Response) -> bool:
    is_page = response.ok and response.headers.get("content-type", "").startswith("text/html")
    return response.status in _WITHOUT_API or response.status // 100 == 3 or is_page


def _name_fallback(image: Image, suffix: str = "") -> Image:
    """Return the tag `sha256-HEX`, under which clients keep the list of referrers if the registry does not."""
    return image.retag(image.digest.replace(":", "-") + suffix)
