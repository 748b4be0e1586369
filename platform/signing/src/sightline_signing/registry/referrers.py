"""Lists the manifests that refer to an image.

https://github.com/opencontainers/distribution-spec/blob/main/spec.md#listing-referrers
"""

from __future__ import annotations

import re
from http import HTTPStatus
from typing import TYPE_CHECKING

from sightline_signing.registry.addresses import resolve_target
from sightline_signing.registry.client import Request
from sightline_signing.registry.limits import BadAnswerError
from sightline_signing.registry.manifests import INDEX, read_descriptors, read_object

if TYPE_CHECKING:
    from collections.abc import Iterator

    from sightline_core.http_client import Response
    from sightline_signing.registry.client import Registry
    from sightline_signing.registry.manifests import Descriptor
    from sightline_signing.registry.references import Image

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


def list_referrers(registry: Registry, image: Image) -> Iterator[Descriptor]:
    """Yield what the referrers API lists for the digest of an image; nothing if the registry has no such API.

    Raises:
        SightlineError: A page cannot be read, or there are too many. The earlier pages have been yielded.
    """
    url, seen = f"{image.api}/referrers/{image.digest}", set[str]()
    while url not in seen and len(seen) < registry.limits.pages:
        # GHCR redirects to a page of github.com that has lost the digest, and that soon answers 429.
        answer = registry.get(Request(image, url, INDEX, registry.limits.manifest, image.digest.partition(":")[2]))
        if not seen and _lacks_api(answer):
            return
        if answer.status != HTTPStatus.OK:
            raise registry.explain(answer)
        page = read_object(answer.data)
        if not page.keys() & {"manifests", "schemaVersion"}:
            raise BadAnswerError("the answer is not a list of referrers")
        yield from read_descriptors(page, "manifests")
        link = _NEXT.search(answer.headers.get("link", ""))
        if link is None:
            return
        seen.add(url)
        url = resolve_target(image.host, url, link[1])
    raise BadAnswerError("the pages do not end", why="they form a loop" if url in seen else f"more than {len(seen)}")


def _lacks_api(answer: Response) -> bool:
    is_page = answer.ok and answer.headers.get("content-type", "").startswith("text/html")
    return answer.status in _WITHOUT_API or answer.status // 100 == 3 or is_page


def name_fallback(image: Image, suffix: str = "") -> Image:
    """Return the tag `sha256-HEX`, under which clients keep the list of referrers if the registry does not."""
    return image.retag(image.digest.replace(":", "-") + suffix)
