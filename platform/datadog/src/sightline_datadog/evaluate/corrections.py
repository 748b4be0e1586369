"""SLO status corrections: periods that are left out of an SLO.

https://docs.datadoghq.com/service_level_objectives/#slo-status-corrections
"""

from collections.abc import Mapping, Sequence
from typing import Any

from sightline_datadog.evaluate.intervals import Interval, clip, merge
from sightline_datadog.evaluate.recurrence import occurrences
from sightline_datadog.evaluate.tag_filters import by_key, matches
from sightline_datadog.query.problems import QuerySyntaxError
from sightline_datadog.query.scanner import Scanner
from sightline_datadog.query.search import parse_search


def matches_slo(query: str, slo: Mapping[str, Any]) -> bool:
    """Whether a correction's `slo_query` matches the tags of an SLO, given its body.

    An empty or invalid query matches none.
    """
    try:
        where = parse_search(Scanner(query))
    except QuerySyntaxError:
        return False
    return bool(query.strip()) and matches(where, by_key([str(tag) for tag in slo.get("tags") or ()]))


def corrected_intervals(corrections: Sequence[Mapping[str, Any]], window: Interval) -> list[Interval]:
    """Return the parts of a window that corrections cover, given their `attributes`.

    A correction lasts from `start` to `end`, or for `duration` seconds at each occurrence of its `rrule`. Without an
    end it does not expire.

    Raises:
        NotEvaluatedError: an `rrule` is invalid.
    """
    return merge(piece for correction in corrections for piece in clip(_list_intervals(correction, window), window))


def _list_intervals(correction: Mapping[str, Any], window: Interval) -> list[Interval]:
    start, (_, last) = int(correction["start"]), window
    duration = int(correction.get("duration") or 0)
    rule = correction.get("rrule")
    if not rule:
        end = correction.get("end")
        return [(start, int(end) if end is not None else start + duration if duration else last)]
    zone = str(correction.get("timezone") or "UTC")
    starts = occurrences(str(rule), start, zone, window[0] - duration, last)
    return [(moment, moment + duration) for moment in starts]
