"""Finds the composites and SLOs that refer to a monitor, and so block its deletion; and what a monitor refers to.

Messages: composites as in a recording of DataDog/datadog-api-client-go (TestMonitorCanDeleteErrors), SLOs as in
DataDog/terraform-provider-datadog#439.
"""

from collections.abc import Collection, Iterable, Mapping
from typing import Any

from sightline_datadog.documents import Document, Kind
from sightline_datadog.evaluate.composite import list_part_ids
from sightline_datadog.monitor_roles import ParsedMonitor
from sightline_local.api.responses import ApiError, invalid_parameter
from sightline_local.config.objects import Body, Index, Objects

_REFERRERS = {
    "composite monitors": Index("monitor", list_part_ids),
    "slos": Index("slo", lambda slo: map(str, slo.get("monitor_ids") or ())),
}


def find_references(objects: Objects, ids: Iterable[str]) -> dict[str, list[str]]:
    """Return why monitors cannot be deleted, by ID. Those that can are left out."""
    reasons: dict[str, list[str]] = {}
    for monitor_id in dict.fromkeys(ids):
        for kind, index in _REFERRERS.items():
            if referrers := [f"[{user['id']},{user['name']}]" for user in objects.find(index, monitor_id)]:
                reasons.setdefault(monitor_id, []).append(_reason(objects, monitor_id, kind, referrers))
    return reasons


def find_unsupported(objects: Objects, slo: Body, types: Collection[str]) -> list[str]:
    """Return the IDs of an SLO's monitors that do not exist, or have none of the types."""
    ids = map(str, slo["monitor_ids"] if slo["type"] == "monitor" else ())
    return [monitor_id for monitor_id in ids if (objects.get("monitor", monitor_id) or {}).get("type") not in types]


def load_referenced(objects: Objects, monitor: Mapping[str, Any]) -> list[Document]:
    """Return the parts of a composite, or the SLO of an alert with its monitors. Their keys are their IDs.

    Raises:
        ApiError: a part or the SLO does not exist.
    """
    if ids := set(list_part_ids(monitor)):
        parts = _load_monitors(objects, ids)
        if len(parts) < len(ids):
            raise ApiError(400, "Some monitor IDs are invalid")  # DataDog/terraform-provider-datadog#2440
        return parts
    slo_id = ParsedMonitor(monitor).slo_id
    if slo_id is None:
        return []
    slo = objects.get("slo", slo_id)
    if slo is None:
        raise invalid_parameter("query", f"SLO {slo_id} not found")
    return [Document(Kind.SLO, slo_id, slo), *_load_monitors(objects, map(str, slo.get("monitor_ids") or ()))]


def _load_monitors(objects: Objects, ids: Iterable[str]) -> list[Document]:
    return [Document(Kind.MONITOR, key, body) for key in ids if (body := objects.get("monitor", key))]


def _reason(objects: Objects, monitor_id: str, kind: str, referrers: list[str]) -> str:
    name = (objects.get("monitor", monitor_id) or {}).get("name", "")
    return f"monitor [{monitor_id},{name}] is referenced in {kind}: {','.join(referrers)}"
