"""SLO corrections."""

from collections.abc import Mapping, Sequence
from typing import Any

from sightline_datadog.evaluate.corrections import matches_slo
from sightline_datadog.query.problems import QuerySyntaxError
from sightline_datadog.query.scanner import Scanner
from sightline_datadog.query.search import parse_search
from sightline_local.config.objects import Body, Index, Objects
from sightline_local.tag_index import SelectorIndex, list_required_tags

KIND = "slo_correction"
CORRECTIONS_BY_SLO = Index(KIND, lambda correction: [correction["attributes"].get("slo_id")])


def find_corrections(objects: Objects, slo_id: str) -> list[Mapping[str, Any]]:
    """Return the attributes of the corrections that apply to an SLO, by its ID or by a query that matches its tags."""
    corrections = [correction["attributes"] for correction in objects.find(CORRECTIONS_BY_SLO, slo_id)]
    if by_query := objects.derive(KIND, _index_queries):
        slo = objects.get("slo", slo_id) or {}
        corrections += [
            attributes
            for attributes in by_query.find_candidates(tag.lower() for tag in slo.get("tags") or ())
            if attributes.get("slo_id") != slo_id and matches_slo(str(attributes["slo_query"]), slo)
        ]
    return corrections


def _index_queries(corrections: Sequence[Body]) -> SelectorIndex[Body] | None:
    with_query = [correction["attributes"] for correction in corrections if correction["attributes"].get("slo_query")]
    return SelectorIndex(with_query, _list_required) if with_query else None


def _list_required(attributes: Body) -> list[str]:
    try:
        return list_required_tags(parse_search(Scanner(str(attributes["slo_query"]))))
    except QuerySyntaxError:
        return []
