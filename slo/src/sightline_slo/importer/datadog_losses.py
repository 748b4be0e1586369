"""Finds what imported specs leave out, by comparing what they compile to with the objects in Datadog."""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_core.plan.diff import ABSENT
from sightline_datadog.documents import Kind
from sightline_datadog.importer.omissions import find_omitted
from sightline_datadog.normalise import normalise
from sightline_datadog.normalise.comparison import compared, diff
from sightline_datadog.ownership import marked, without_mark
from sightline_datadog.references import resolve

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping, Sequence
    from typing import Any

    from sightline_datadog.documents import Document
    from sightline_datadog.sync.remote import RemoteObject


def find_losses(documents: Sequence[Document], remote: Sequence[RemoteObject]) -> Iterator[str]:
    """Yield a note for each object that has fields which its document lacks or replaces."""
    by_id = {(found.kind, found.id): found for found in remote}
    by_key = {(found.kind, found.mark.key): found for found in remote if found.mark}
    pairs = [
        (document, origin)
        for document in documents
        if (origin := by_id.get((document.kind, document.id)) or by_key.get(document.address))
    ]
    ids = {document.address: origin.id for document, origin in pairs}
    for document, origin in pairs:
        body = marked(document, origin.mark.project) if origin.mark else document.body
        if fields := dict.fromkeys(_list_fields(origin, resolve(body, ids))):
            name = without_mark(origin.title) or origin.id
            yield f"{origin.kind} `{name}`: not imported as in Datadog: {', '.join(fields)}"
    for found in remote:
        if found.kind is Kind.SLO_CORRECTION and not found.body.get("slo_id"):
            yield f"correction {found.id} not imported: it selects its SLOs by a query"


def _list_fields(origin: RemoteObject, body: Mapping[str, Any]) -> Iterator[str]:
    pair = compared(origin.kind, origin.body, body, exact=True)
    yield from (field.path for field in diff(pair.before, pair.after) if field.before is not ABSENT)
    if origin.kind is Kind.MONITOR:
        # A comparison ignores what a push keeps, such as mutes and roles.
        yield from find_omitted(normalise(origin.kind, origin.body), dict(body))
        yield from (name for name in ("restriction_policy", "run_as") if origin.body.get(name))
