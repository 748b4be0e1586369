"""Finds the changes that spans show: new versions, new variants of feature flags, and a rise of traffic."""

from collections.abc import Iterator, Mapping

from sightline_investigation.change_events import LOOK_BACK_MS
from sightline_investigation.model import ChangeEvent, Window
from sightline_investigation.ranking import MIN_SCORE
from sightline_investigation.spans.duckdb_tables import MS, Database
from sightline_investigation.spans.findings import score_rates
from sightline_investigation.spans.sample import Totals, select_period, select_window
from sightline_investigation.triggers import MIN_SURGE, describe_surge, locate_rise

SEARCHED = ("versions", "flags on spans", "traffic")
_MAX_NEW_VALUES = 3
"""A flag with more has a value for each user or request."""
_MIN_EVALUATIONS = 10  # with fewer, a variant is more often that of a single tester than a change
_MIN_LAG_MS = 60_000  # after the first value of the data: one that was seen earlier may have been there all along
_VERSIONS = f"""
SELECT service, '' AS name, version AS value, start_ns, reference FROM input_spans
-- A library that has a service name of its own is released with its user.
WHERE {select_period("start_ns")} AND entry AND version <> '' AND (kind <> 'client' OR parent_id = 0)
"""
# OpenTelemetry's conventions put an evaluation into an event of the span; some hooks use its attributes.
# A long value may be a secret, and one with the reason `error` is only the default.
_FLAGS = f"""
SELECT service, fields ->> '/feature_flag.key' AS name,
    CASE WHEN lower(fields ->> '/feature_flag.result.reason') IS DISTINCT FROM 'error' THEN coalesce(
        fields ->> '/feature_flag.result.variant', fields ->> '/feature_flag.variant',
        nullif(regexp_extract(fields ->> '/feature_flag.result.value', '^[[:word:].-]{{1,12}}$'), '')) END AS value,
    start_ns, reference
FROM (SELECT *, unnest(list_append(try(json_extract(tags ->> '/events', '$[*].attributes')), tags::JSON)) AS fields
    FROM input_spans WHERE {select_period("start_ns")} AND contains(tags, 'feature_flag.key'))
"""
_NEW_VALUES = f"""
WITH used AS (
    SELECT service, name, value, min(start_ns) FILTER (NOT reference) // {MS} AS first,
        max(start_ns) FILTER (NOT reference) // {MS} AS last, count_if(NOT {select_window("start_ns")}) AS before,
        count(*) AS total
    FROM ({_VERSIONS} UNION ALL {_FLAGS}) WHERE name IS NOT NULL AND value IS NOT NULL GROUP BY ALL)
SELECT new.service, new.name, new.value, new.first, arg_max(old.value, (old.last IS NOT NULL, old.last, old.value)),
    max(old.last)
FROM used new JOIN used old ON old.service = new.service AND old.name = new.name AND old.value <> new.value
    AND (old.first IS NULL OR old.first <= new.first)
WHERE new.first >= $recent AND (new.name = '' OR new.total >= {_MIN_EVALUATIONS})
GROUP BY new.service, new.name, new.value, new.first
HAVING sum(old.before) > 0 AND (any_value(new.before) = 0 OR new.first > min(old.first) + {_MIN_LAG_MS})
QUALIFY new.name = '' OR count(*) OVER (PARTITION BY new.service, new.name) <= {_MAX_NEW_VALUES} ORDER BY ALL
"""
_ARRIVALS = f"""
SELECT list(start_ns // {MS} ORDER BY id), list(weight ORDER BY id) FROM requests
WHERE service = $service AND during IS NOT NULL AND NOT reference
"""


def find_new_values(source: Database, window: Window) -> Iterator[ChangeEvent]:
    """Yield the versions and variants that first appear in the window or shortly before it.

    All spans are read, since a sample would blur the times.
    """
    for service, name, value, first, previous, last in source.rows(_NEW_VALUES, recent=window.start - LOOK_BACK_MS):
        if name:
            # The variants of a flag run side by side for good, so it has no rollout.
            yield ChangeEvent("flag", first, service, name, value, previous, seen=True)
        else:
            yield ChangeEvent("release", first, service, "", value, previous, finished_at=last, seen=True)


def find_surges(
    sample: Database, totals: Mapping[tuple[str, bool], Totals], before_s: float, after_s: float
) -> Iterator[ChangeEvent]:
    """Yield the rises of traffic at the services where most requests begin a trace."""
    rows = sample.rows("SELECT service FROM requests GROUP BY ALL HAVING avg((parent IS NULL)::INT) > 0.5 ORDER BY ALL")
    for (service,) in rows:
        before, after = (totals[service, side].requests if (service, side) in totals else 0 for side in (False, True))
        usual = before / before_s
        now = after / after_s
        if before and now >= MIN_SURGE * usual and score_rates(before, before_s, after, after_s) >= MIN_SCORE:
            (arrivals,) = sample.rows(_ARRIVALS, service=service)
            yield describe_surge(service, locate_rise(*arrivals), usual, now)
