"""Who counts on a monitor, so that it is not deleted under them: composites and SLOs, in the vendor's words.

The texts: composites as in a recording of DataDog/datadog-api-client-go (TestMonitorCanDeleteErrors), SLOs as in
DataDog/terraform-provider-datadog#439.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable

from sightline_local.config.objects import Body, Index, Objects

_NUMBER = re.compile(r"\d+")
_USERS = {
    "composite monitors": Index(
        "monitor", lambda monitor: _NUMBER.findall(monitor["query"]) if monitor["type"] == "composite" else ()
    ),
    "slos": Index("slo", lambda slo: map(str, slo.get("monitor_ids") or ())),
}


def references(objects: Objects, ids: Iterable[str]) -> dict[str, list[str]]:
    """Return, by the monitor's id, why it may not be deleted; only those that may not."""
    reasons: dict[str, list[str]] = {}
    for monitor_id in dict.fromkeys(ids):
        for kind, index in _USERS.items():
            if users := [f"[{user['id']},{user['name']}]" for user in objects.find(index, monitor_id)]:
                reasons.setdefault(monitor_id, []).append(_reason(objects, monitor_id, kind, users))
    return reasons


def find_unsupported(objects: Objects, slo: Body, types: Collection[str]) -> list[str]:
    """Return the IDs of an SLO's monitors that do not exist, or have none of the types."""
    ids = map(str, slo["monitor_ids"] if slo["type"] == "monitor" else ())
    return [monitor_id for monitor_id in ids if (objects.get("monitor", monitor_id) or {}).get("type") not in types]


def has_unknown_parts(objects: Objects, query: str) -> bool:
    """Return whether the query of a composite names a monitor that does not exist."""
    return any(objects.get("monitor", monitor_id) is None for monitor_id in _NUMBER.findall(query))


def _reason(objects: Objects, monitor_id: str, kind: str, who: list[str]) -> str:
    name = (objects.get("monitor", monitor_id) or {}).get("name", "")
    return f"monitor [{monitor_id},{name}] is referenced in {kind}: {','.join(who)}"
