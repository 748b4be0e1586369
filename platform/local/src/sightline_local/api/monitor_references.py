"""Finds the composites and SLOs that refer to a monitor, and so block its deletion.

Messages: composites as in a recording of DataDog/datadog-api-client-go (TestMonitorCanDeleteErrors), SLOs as in
DataDog/terraform-provider-datadog#439.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable

from sightline_local.config.objects import Body, Index, Objects

_NUMBER = re.compile(r"\d+")
_REFERRERS = {
    "composite monitors": Index(
        "monitor", lambda monitor: _NUMBER.findall(monitor["query"]) if monitor["type"] == "composite" else ()
    ),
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


def has_unknown_parts(objects: Objects, query: str) -> bool:
    """Return whether the query of a composite names a monitor that does not exist."""
    return any(objects.get("monitor", monitor_id) is None for monitor_id in _NUMBER.findall(query))


def _reason(objects: Objects, monitor_id: str, kind: str, referrers: list[str]) -> str:
    name = (objects.get("monitor", monitor_id) or {}).get("name", "")
    return f"monitor [{monitor_id},{name}] is referenced in {kind}: {','.join(referrers)}"
