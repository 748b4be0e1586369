"""Finds what mutes a monitor now, and whether that silences all its alerts for good."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from sightline_signing.unverified_json import pick, pick_list

_FILTER = re.compile(r'(?<=[{,\s"])[\w./][\w./-]*:[\w./:-]+(?=[},\s"])')
_ALTERNATIVES = re.compile(r"\b(?:OR|NOT)\b", re.IGNORECASE)
_EXCLUDED_KEY = re.compile(r"(?:(?<![^\s,])-|\bNOT )([\w./-]+):")


@dataclass(frozen=True, slots=True)
class Mute:
    """An active downtime, or an entry of the option `silenced`."""

    scope: str
    ends: bool


def list_mutes(monitor: Mapping[str, Any]) -> list[Mute]:
    """Return those of a monitor that was read `with_downtimes`. `silenced` alone shows only downtimes of API v1."""
    silenced = pick(monitor, "options", "silenced")
    mutes = [Mute(scope, bool(end)) for scope, end in silenced.items()] if isinstance(silenced, dict) else []
    return mutes + [
        Mute(",".join(map(str, pick_list(each, "scope"))), bool(pick(each, "end")))
        for each in pick_list(monitor, "matching_downtimes")
    ]


def is_muted_for_good(monitor: Mapping[str, Any], env: str) -> bool:
    """Whether a scope without an end matches all its alerts in an environment, by the tags of its query."""
    from sightline_datadog.evaluate.downtimes import covers

    query = str(monitor.get("query"))
    tags = (f"env:{env.lower()}", *(() if _ALTERNATIVES.search(query) else _FILTER.findall(query)))
    keys = {tag.partition(":")[0] for tag in tags}
    # `-host:a` leaves that host's alerts, unless the query has chosen another host.
    return any(
        not mute.ends and keys.issuperset(_EXCLUDED_KEY.findall(mute.scope)) and covers(mute.scope, tags)
        for mute in list_mutes(monitor)
    )
