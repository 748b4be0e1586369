"""Configures metrics so that no tag stops being queryable.

A configuration applies to the whole organisation. So the document of a metric only says what its project needs:
percentiles, and tags to query.
"""

from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING, Any

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic

if TYPE_CHECKING:
    from sightline_datadog.documents import Document

NOT_APPLIED = Code(
    "DDP006",
    "metric configuration not applied",
    "A part of the metric's document is not applied. Its configuration is shared by the whole organisation, so a push "
    "never hides a tag, edits a deny list or changes the type. Queries that use a denied tag find no data.",
    fix="Change the configuration on Datadog's Metrics Summary page, or change the document or the SLO to match it.",
)

UNUSED_TAG = "sightline_excludes_nothing"
"""Percentiles require an allow list or a deny list, and a deny list cannot be empty. So it has a tag nobody sends."""


def is_trace_metric(name: str) -> bool:
    """Whether APM computes a metric. Its tags are fixed, and its distributions already have percentiles."""
    return name.startswith("trace.")


def new_configuration(name: str, body: Mapping[str, Any]) -> dict[str, Any] | None:
    """Return the configuration for a metric that has none; None if it needs none."""
    if is_trace_metric(name) or not body.get("include_percentiles"):
        return None
    return {**body, "exclude_tags_mode": True, "tags": [UNUSED_TAG]}


def extend_configuration(body: Mapping[str, Any], remote: Mapping[str, Any]) -> dict[str, Any]:
    """Return an existing configuration with percentiles if they are needed, and an allow list with the needed tags."""
    denies = bool(remote.get("exclude_tags_mode"))
    added = set() if denies or body.get("exclude_tags_mode") else _tags(body)
    extended = {
        "metric_type": remote.get("metric_type"),
        "exclude_tags_mode": denies,
        "tags": sorted(_tags(remote) | added),
    }
    if remote.get("metric_type") == "distribution":
        extended["include_percentiles"] = bool(remote.get("include_percentiles") or body.get("include_percentiles"))
    return extended


def find_unapplied(document: Document, remote: Mapping[str, Any] | None) -> Iterator[Diagnostic]:
    """Warn of what a document asks for and a push will not do; `remote` is None without a configuration."""
    for reason in _list_unapplied(document.key, document.body, remote or {}):
        message, fix = f"{document.name}: {reason}", "review the metric on Datadog's Metrics Summary page"
        yield Diagnostic.warning(NOT_APPLIED, message, document.span, fix)


def _list_unapplied(name: str, body: Mapping[str, Any], remote: Mapping[str, Any]) -> Iterator[str]:
    denied = _tags(remote) if remote.get("exclude_tags_mode") else set()
    if not remote and is_trace_metric(name):
        yield "trace metrics are not configured; they already have percentiles"
    elif body.get("exclude_tags_mode"):
        if different := (_tags(body) ^ denied) - {UNUSED_TAG}:
            yield f"the deny list is not applied; it differs in {', '.join(sorted(different))}"
    elif hidden := _tags(body) & denied:
        yield f"queries cannot use the tags of its deny list: {', '.join(sorted(hidden))}"
    elif not remote and not body.get("include_percentiles"):
        yield "no allow list is created, because it would hide all other tags"
    if remote and remote.get("metric_type") != body.get("metric_type"):
        yield f"it stays a {remote.get('metric_type')}, and cannot become a {body.get('metric_type')}"


def _tags(body: Mapping[str, Any]) -> set[str]:
    return set(map(str, body.get("tags") or []))
