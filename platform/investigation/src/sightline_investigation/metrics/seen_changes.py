"""Finds the changes that trace metrics show, and when a series began to rise, more exactly than to an interval."""

from collections.abc import Iterator
from dataclasses import replace

import numpy as np

from sightline_investigation.change_events import LOOK_BACK_MS
from sightline_investigation.metrics.series import Metrics, Series, Split, Values, divide
from sightline_investigation.metrics.shifts import SUPPORTING_SCORE, compare, compare_counts
from sightline_investigation.model import Change, ChangeEvent, Measure, Window
from sightline_investigation.triggers import MIN_SURGE, Samples, describe_surge, locate_onset, locate_rise
from sightline_investigation.value_runs import list_runs

SEARCHED = ("versions", "traffic")
_SLICES = 6  # of an interval, which is mostly 30 seconds
_FIRST_RISE = 1.5  # times the usual latency: a queue or a leak passes this long before it reaches its final level


def find_releases(metrics: Metrics, split: Split) -> Iterator[ChangeEvent]:
    """Yield each version that began to serve requests, or came back, from shortly before the window on."""
    for service, whole in metrics.requests.items():
        versions = metrics.group(service, "version")
        if not versions or service in metrics.libraries:
            continue
        counts = {name: series.hits for name, series in versions.items()}
        counts[""] = np.maximum(whole.hits - np.sum(list(counts.values()), axis=0), 0).round()
        for run in list_runs(counts, metrics.step):
            is_recent = (split.after.start - run.first) * metrics.step <= LOOK_BACK_MS
            if not (run.value and run.previous is not None and is_recent and whole.hits[: run.first].any()):
                continue
            own = counts[run.value]
            # In an interval that has both versions, the old one is taken to come first.
            at = metrics.time_at(run.first + 1) - _share_ms(
                metrics, own, _expect_hits(own, whole, run.first), run.first
            )
            last = run.previous_last
            finished_at = metrics.time_at(last) + _share_ms(metrics, counts[run.previous], whole.hits, last)
            change = ChangeEvent(
                "release", at, service, "", run.value, run.previous, finished_at=finished_at, seen=True
            )
            if run.successor is not None:
                replaced_at = metrics.time_at(run.last) + _share_ms(metrics, own, whole.hits, run.last)
                change = replace(change, replaced_at=replaced_at, replaced_by=run.successor)
            yield change


def find_surges(metrics: Metrics, split: Split) -> Iterator[ChangeEvent]:
    """Yield the rises of traffic at the services that no other one calls."""
    seconds = np.full(metrics.size, metrics.step / 1000)
    compared = np.arange(split.before[0], split.after.stop)
    for service, series in metrics.requests.items():
        if metrics.list_callers(service) or service in metrics.libraries:
            continue
        shift = compare_counts(series.hits, seconds, split)
        if shift.credibility and shift.after >= MIN_SURGE * shift.before > 0:
            at = locate_rise(metrics.start + compared * metrics.step, series.hits[compared], shift.before, shift.after)
            yield describe_surge(service, at, shift.before, shift.after)


def measure_release(metrics: Metrics, split: Split, release: ChangeEvent) -> Change:
    """Return the share of its service's requests that a seen release serves."""
    own = metrics.group(release.service, "version")[release.value].hits
    total = metrics.requests[release.service].hits
    before, after = (min(float(own[part].sum() / max(total[part].sum(), 1)), 1) for part in split)
    text = f"requests served by version {release.value}"
    return Change(release.service, "version", text, before, after, "ratio", SUPPORTING_SCORE)


def locate_shift(metrics: Metrics, split: Split, series: Series, measure: Measure) -> Window:
    """Return the times between which the failures or the latency of a series began to rise."""
    shift = compare(series, measure, split)
    if measure == "errors":
        return _locate(metrics, split, series.hits, divide(series.errors, series.hits), shift.after)
    # Means do not count slow requests, so their share is estimated from how far a mean is on its way to a level.
    added = divide(series.time_ms, series.hits) - shift.before
    levels = (shift.after, min(shift.after, _FIRST_RISE * shift.before))
    onsets = [_locate(metrics, split, series.hits, added / max(level - shift.before, 1e-9), 1) for level in levels]
    return Window(min(onset.start for onset in onsets), max(onset.end for onset in onsets))


def _locate(metrics: Metrics, split: Split, hits: Values, bad_shares: Values, final_share: float) -> Window:
    """Return the onset. An interval with fewer bad requests than the `final_share` is taken to have them at its end."""
    # The interval before the window is in neither, but may have the onset.
    compared = np.unique(np.r_[split.before, min(split.before[-1] + 1, split.after.start), split.after])
    shares = np.clip(np.nan_to_num(bad_shares[compared]), 0, 1)[:, np.newaxis]
    level = np.maximum(shares, max(final_share, 1e-9))
    sliced = np.clip(_SLICES * shares / level - np.arange(_SLICES)[::-1], 0, 1) * level
    counts = np.repeat(hits[compared] / _SLICES, _SLICES)
    starts = (
        metrics.start + compared[:, np.newaxis] * metrics.step + np.arange(_SLICES) * metrics.step // _SLICES
    ).ravel()
    samples = Samples(starts, starts + metrics.step // _SLICES, counts, counts * sliced.ravel())
    return locate_onset(samples, Window(metrics.time_at(split.after.start), metrics.time_at(split.after.stop)))


def _expect_hits(version: Values, whole: Series, first: int) -> Values:
    """Return the requests of a version at the share that it has after its `first` interval: a canary never gets all."""
    shares = divide(version, whole.hits)[first + 1 : first + 2]
    return whole.hits * next((float(share) for share in shares if share > 0), 1)


def _share_ms(metrics: Metrics, own: Values, total: Values, index: int) -> int:
    return round(metrics.step * min(float(own[index] / max(total[index], 1)), 1))
