"""What makes one trace readable: its repeated spans, the path that it waited for, and who took its time."""

import re
from collections import defaultdict
from collections.abc import Mapping, Sequence
from typing import Any

from sightline_core.lookup_indexes import group_by
from sightline_investigation.spans.calls import IS_OUTGOING, IS_RENAMED, name_callees
from sightline_investigation.spans.endpoints.division import Interval, divide_time, find_critical_path
from sightline_investigation.spans.endpoints.repeats import MIN_REPEATS
from sightline_investigation.spans.peers import read_targets
from sightline_investigation.spans.sample import ID_IN_NAME
from sightline_investigation.stores import name_store
from sightline_local.store import Store

type Span = dict[str, Any]

_ID = re.compile(ID_IN_NAME)
_PLACED = f"""(
    WITH trace AS MATERIALIZED (FROM spans WHERE trace_lo = $1 AND start_ns BETWEEN $2 AND $3)
    SELECT s.*, p.service <> s.service AS entered, p.kind IN ('server', 'consumer') AS in_handler
    FROM (FROM trace WHERE {IS_OUTGOING}) s LEFT JOIN trace p ON p.span_id = s.parent_id)"""  # noqa: S608 - a constant
_CALLEES = f"""
SELECT printf('%016x', span_id), peer_name, system, target.database_name, {IS_RENAMED}
FROM ({name_callees(read_targets(_PLACED))})
"""  # noqa: S608 - only constants


def outline_trace(store: Store, trace_lo: int, start_ns: int, spans: Sequence[Span]) -> dict[str, Any]:
    """Return the `spans` with more fields, and the `shares` of the time by owner, the largest first.

    The spans are in the format of the API, in the order of their starts. The added fields are:

    - `owner`: the store or host that a span calls, or else the service whose work it is;
    - `critical`: whether the trace's request waited for it;
    - `fold`: one key for equal spans below one parent, if they are many, and for the equal spans below those.
    """
    known = {span["span_id"]: span for span in spans}
    children = group_by(spans, lambda span: span["parent_id"] if span["parent_id"] in known else None)
    end_ns = max(span["start_offset_ns"] + span["duration_ns"] for span in spans)
    callees = {row[0]: row[1:] for row in store.rows(_CALLEES, (trace_lo, start_ns, start_ns + end_ns))}
    owners = _name_owners(children, callees)
    intervals = [_read_interval(span, known.get(span["parent_id"])) for span in spans]
    consumers = {
        int(span["span_id"], 16) for span in spans if span["kind"] == "consumer" and span["parent_id"] in known
    }
    path = find_critical_path([interval for interval in intervals if interval.id not in consumers])
    times = divide_time(intervals, 0, end_ns)
    folds = _find_folds(children, owners)
    shares: dict[str, float] = defaultdict(float)
    outlined = []
    for span, interval in zip(spans, intervals, strict=True):
        owner: str = owners.get(span["span_id"]) or span["service"]
        shares[owner] += times.get(interval.id, 0)
        outlined.append(span | {"owner": owner, "critical": interval.id in path, "fold": folds.get(span["span_id"])})
    whole_ns = sum(shares.values()) or 1
    ranked = sorted(shares.items(), key=lambda pair: pair[1], reverse=True)
    return {"spans": outlined, "shares": [{"owner": owner, "share": ns / whole_ns} for owner, ns in ranked]}


def _read_interval(span: Span, parent: Span | None) -> Interval:
    start = span["start_offset_ns"]
    end = start + span["duration_ns"]
    if parent is None:
        return Interval(int(span["span_id"], 16), None, start, end)
    # A server ends its span after its caller has the answer.
    if span["kind"] == "server":
        end = max(min(end, parent["start_offset_ns"] + parent["duration_ns"]), start)
    return Interval(int(span["span_id"], 16), int(parent["span_id"], 16), start, end)


def _name_owners(children: Mapping[str | None, Sequence[Span]], callees: Mapping[str, Any]) -> dict[str, str]:
    """Return each span's `owner`. A call that a traced service answers has only the caller's and the network's time."""
    owners = {}
    pending = [(span, span["service"]) for span in children.get(None, ())]
    while pending:
        span, above = pending.pop()
        peer, system, database, is_renamed = callees.get(span["span_id"], (None, None, None, False))
        service = above if is_renamed else span["service"]
        below = children.get(span["span_id"], ())
        if system and peer:
            owners[span["span_id"]] = name_store(peer, system, database).replace("`", "")
        elif peer and not any(child["kind"] == "server" for child in below):
            owners[span["span_id"]] = peer
        else:
            owners[span["span_id"]] = service
        pending += [(child, service) for child in below]
    return owners


def _find_folds(children: Mapping[str | None, Sequence[Span]], owners: Mapping[str, str]) -> dict[str, str]:
    """Return the first span of each span's fold."""

    def find_shape(span: Span) -> tuple[object, ...]:
        return owners[span["span_id"]], span["name"], _ID.sub("?", span["resource"]), span["error"]

    folds: dict[str, str] = {}
    pending = [(children.get(None, ()), MIN_REPEATS)]
    while pending:
        siblings, minimum = pending.pop()
        for group in group_by(siblings, find_shape).values():
            if len(group) < minimum:
                pending += [(children.get(span["span_id"], ()), MIN_REPEATS) for span in group]
                continue
            folds |= dict.fromkeys((span["span_id"] for span in group), group[0]["span_id"])
            pending.append(([child for span in group for child in children.get(span["span_id"], ())], 1))
    return folds
