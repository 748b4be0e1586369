"""The notes of a report: what was left out or not checked, and what the verdict does not say."""

from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING

from sightline_core.outputs.times import format_elapsed
from sightline_core.quantities import join_names
from sightline_slo.canary.comparison import Comparison
from sightline_slo.canary.judge import count_alike
from sightline_slo.canary.model import SloResult, Verdict, add_between
from sightline_slo.canary.outliers import stands_out
from sightline_slo.canary.rollout import name_version
from sightline_slo.canary.routes import list_unseen_routes
from sightline_slo.explanation.model import format_percent

if TYPE_CHECKING:
    from sightline_slo.canary.release import Release

_MOSTLY = 0.5
_WEAKER = (
    "No other version has much traffic now, so the hour before the rollout is compared. This is weaker: "
    "an outage of a dependency or a change of the traffic counts against the new version."
)


def list_notes(release: Release, comparisons: Sequence[Comparison], results: Sequence[SloResult]) -> Iterator[str]:
    """Yield the notes. There is a comparison and a result for each SLO of the release."""
    rollout = comparisons[0].rollout
    stable = name_version(rollout.stable)
    if rollout.alone_from:
        yield _WEAKER
    if rollout.others:
        yield f"Only {stable} is compared, and not {join_names([name_version(name) for name in rollout.others])}."
    if sick := sorted({name for comparison in comparisons for name in comparison.sick}):
        yield f"Left out of {stable}, because far worse than its other instances: {join_names(sick)}."
    for comparison, result in zip(comparisons, results, strict=True):
        if len(comparison.strata) > 1 and result.new.bad:
            alike = format_percent(count_alike(comparison.minutes)[1].ratio)
            mixes = f"In {result.key}, the versions get different mixes of routes."
            yield f"{mixes} With that of the new one, {stable} would have {alike} {result.counted}."
    yield from _list_unchecked(release, comparisons)
    for comparison, result in zip(comparisons, results, strict=True):
        if result.verdict is not Verdict.NO_WORSE and (note := _describe_cold_start(comparison, result)):
            yield note
            break


def _list_unchecked(release: Release, comparisons: Sequence[Comparison]) -> Iterator[str]:
    if unseen := sorted({route for comparison in comparisons for route in list_unseen_routes(comparison)}):
        yield f"Not checked, because the new version has answered no request there: {join_names(unseen)}."
    rollout = comparisons[0].rollout
    failing = {
        group.route
        for slo in release.slos
        for group, points in slo.reading.probes.items()
        if group.version == rollout.version and add_between([points], rollout.start, rollout.end).ratio > _MOSTLY
    }
    if failing:
        yield f"Left out as health checks, although they fail in the new version: {join_names(sorted(failing))}."
    counting = [slo for slo in release.slos if slo.versions]
    if keys := [slo.indicator.key for slo in counting if not any(group.route for group in slo.reading.events)]:
        yield f"Read without routes, so health checks count and no route is checked: {join_names(keys)}."
    if keys := [slo.indicator.key for slo in counting if not any(group.instance for group in slo.reading.events)]:
        yield f"Read without instances, so a sick stable one is not left out: {join_names(keys)}."


def _describe_cold_start(comparison: Comparison, result: SloResult) -> str:
    """Return a hint if the version's bad events count against it, and most came in the first half of its time."""
    rollout = comparison.rollout
    new = [comparison.versions.get(rollout.version, {})]
    middle = (rollout.first_seen + rollout.end) // 2
    early = add_between(new, rollout.first_seen, middle)
    late = add_between(new, middle, rollout.end)
    is_beyond = result.new.ratio > result.stable.ratio + comparison.tolerance
    if not (is_beyond and stands_out(early, late, late.ratio)):
        return ""
    start = f"Most {result.counted} came in the first {format_elapsed(middle - rollout.first_seen)}."
    return f"{start} If this service always starts cold, leave that time out with a longer --warm-up."
