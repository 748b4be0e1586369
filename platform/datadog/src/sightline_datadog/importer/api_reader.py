"""Reads objects from Datadog: by ID, by URL of the Datadog app, by title, or all of them."""

import re
from collections.abc import Callable, Iterable, Mapping, Sequence
from fnmatch import fnmatchcase
from typing import TYPE_CHECKING, Any
from urllib.parse import parse_qs, urlsplit

from sightline_core.errors import SightlineError
from sightline_core.parallel import ordered
from sightline_datadog.documents import Kind
from sightline_datadog.importer.documents import ImportedObject
from sightline_datadog.ownership import without_mark
from sightline_datadog.sync.endpoints import ENDPOINTS
from sightline_datadog.sync.listing import list_entries
from sightline_datadog.sync.remote import WORKERS
from sightline_datadog.sync.responses import extract

if TYPE_CHECKING:
    from sightline_datadog.transport_protocol import Transport

_PAGES = (
    (re.compile(r"/monitors/(\d+)"), Kind.MONITOR),
    (re.compile(r"/(?:dashboard|dash|screen)/(?:integration/)?([a-z0-9]{3}-[a-z0-9]{3}-[a-z0-9]{3})"), Kind.DASHBOARD),
    (re.compile(r"/synthetics/(?:details|edit)/([a-z0-9-]+)"), Kind.SYNTHETICS),
    (re.compile(r"/slo/([0-9a-f]{32})"), Kind.SLO),
)
_SHAPES = (
    (re.compile(r"\d+"), (Kind.MONITOR,)),
    (re.compile(r"[0-9a-f]{32}"), (Kind.SLO,)),
    (re.compile(r"[a-z0-9]{3}-[a-z0-9]{3}-[a-z0-9]{3}"), (Kind.DASHBOARD, Kind.SYNTHETICS)),
)
"""The forms of IDs. Those of dashboards and synthetics tests look the same."""


def parse_id(text: str) -> list[tuple[Kind, str]]:
    """Return the kinds and IDs that a URL, `kind:id` or an ID may mean, the likeliest first."""
    if "://" in text:
        parts = urlsplit(text)
        slo = parse_qs(parts.query).get("slo_id")
        if slo:
            return [(Kind.SLO, slo[0])]
        return [(kind, match[1]) for page, kind in _PAGES if (match := page.search(parts.path))][:1]
    kind, colon, identity = text.partition(":")
    if colon and kind in set(Kind):
        return [(Kind(kind), identity)]
    return [(kind, text) for shape, kinds in _SHAPES if shape.fullmatch(text) for kind in kinds]


def read_objects(transport: Transport, words: Iterable[str]) -> list[ImportedObject]:
    """Read objects by URL, `kind:id` or ID.

    Raises:
        SightlineError: a word is none of these, or its object does not exist.
    """
    return [_read_object(transport, word) for word in words]


def _read_object(transport: Transport, word: str) -> ImportedObject:
    candidates = parse_id(word)
    if not candidates:
        raise SightlineError(
            f"`{word}` is neither a file nor an object",
            help="use a file, a URL of the Datadog app, an ID, or KIND:ID such as slo:0123…",
        )
    for kind, identity in candidates:
        endpoint = ENDPOINTS[kind]
        call = endpoint.read(identity)
        answer = transport.request(call.method, call.path, query=call.query)
        if answer.status != 404:
            body = extract(answer, endpoint.unwrap, f"read {kind} {identity}")
            return _read_complete(transport, kind, body) if endpoint.family else ImportedObject(kind, body)
    why = " or ".join(kind for kind, _ in candidates) + ": not found"
    raise SightlineError(f"object {word} not found", why=why, help="check the ID and the organisation")


def _read_complete(transport: Transport, kind: Kind, body: Mapping[str, Any]) -> ImportedObject:
    """Read an object again if it lacks parts, such as a browser test from the path that returns its steps."""
    endpoint = ENDPOINTS[kind]
    if endpoint.partial(body):
        call = endpoint.read(body["id"], body)
        body = extract(transport.request(call.method, call.path), endpoint.unwrap, f"read {kind} {body['id']}")
    return ImportedObject(kind, body)


def find_readable(transport: Transport, kinds: Sequence[Kind], warn: Callable[[str], None]) -> list[Kind]:
    """Return the kinds that the keys may list, and warn about the others. A single kind is not checked."""
    if len(kinds) < 2:
        return list(kinds)
    readable = []
    for kind in kinds:
        call = ENDPOINTS[kind].page(0) if kind is not Kind.GATE_RULE else ENDPOINTS[Kind.GATE].page(0)
        answer = transport.request(call.method, call.path, query=call.query)
        if answer.status in {403, 404}:
            warn(f"{kind.plural} not imported: {answer.errors}")
        else:
            readable.append(kind)
    return readable


def read_matching(
    transport: Transport, kinds: Iterable[Kind], pattern: str, warn: Callable[[str], None] = lambda _text: None
) -> list[ImportedObject]:
    """Read every object whose title matches a pattern, and tell `warn` those that cannot be imported."""
    entries = []
    for kind in kinds:
        for listed in list_entries(transport, kind):
            if "id" not in listed or not fnmatchcase(without_mark(ENDPOINTS[kind].titled(listed)), pattern):
                continue
            if ENDPOINTS[kind].dead(listed):
                warn(f"{kind} {listed['id']} not imported: it has ended")
            elif listed.get("type") == "synthetics alert":
                warn(f"monitor `{listed.get('name')}` not imported: its synthetics test creates it")
            else:
                entries.append((kind, listed))

    return list(ordered(lambda entry: _read_complete(transport, *entry), entries, WORKERS))
