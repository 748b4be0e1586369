"""Finds the changes that trace metrics show, and when a series began to rise, more exactly than to an interval."""

from collections.abc import Iterator

import numpy as np

from sightline_investigation.change_events import LOOK_BACK_MS
from sightline_investigation.metrics.series import Metrics, Series, Split, Values, divide
from sightline_investigation.metrics.shifts import SUPPORTING_SCORE, compare, compare_counts
from sightline_investigation.model import Change, ChangeEvent, Measure, Window
from sightline_investigation.triggers import MIN_SURGE, Samples, describe_surge, locate_onset, locate_rise

SEARCHED = ("versions", "traffic")
_SLICES = 6  # of an interval, which is mostly 30 seconds
_FIRST_RISE = 1.5  # times the usual latency: a queue or a leak passes this long before it reaches its final level


def find_releases(metrics: Metrics, split: Split) -> Iterator[ChangeEvent]:
    """Yield each version that began to serve requests in the window or shortly before it."""
    for service, whole in metrics.requests.items():
        versions = metrics.group(service, "version")
        for version, series in versions.items():
            first = int((series.hits > 0).argmax())
            is_recent = (split.after.start - first) * metrics.step <= LOOK_BACK_MS and first < split.after.stop
            if not (is_recent and whole.hits[:first].any()) or service in metrics.libraries:
                continue
            earlier = {name: other.hits for name, other in versions.items() if other.hits[:first].any()}
            previous = max(earlier, key=lambda name: earlier[name][:first][::-1].tolist(), default="")
            old = earlier.get(previous, whole.hits - series.hits)
            last = int(np.flatnonzero(old).max(initial=0))
            # In an interval that has both versions, the old one is taken to come first.
            at = metrics.time_at(first + 1) - _share_ms(metrics, series.hits, _expect_hits(series, whole, first), first)
            replaced_at = metrics.time_at(last) + _share_ms(metrics, old, whole.hits, last)
            yield ChangeEvent("release", at, service, "", version, previous, finished_at=replaced_at, seen=True)


def find_surges(metrics: Metrics, split: Split) -> Iterator[ChangeEvent]:
    """Yield the rises of traffic at the services that no other one calls."""
    seconds = np.full(metrics.size, metrics.step / 1000)
    compared = np.arange(split.before.start, split.after.stop)
    for service, series in metrics.requests.items():
        if metrics.list_callers(service) or service in metrics.libraries:
            continue
        shift = compare_counts(series.hits, seconds, split)
        if shift.credibility and shift.after >= MIN_SURGE * shift.before > 0:
            at = locate_rise(metrics.start + compared * metrics.step, series.hits[compared])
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
    compared = slice(split.before.start, split.after.stop)
    shares = np.clip(np.nan_to_num(bad_shares[compared]), 0, 1)[:, np.newaxis]
    level = np.maximum(shares, max(final_share, 1e-9))
    sliced = np.clip(_SLICES * shares / level - np.arange(_SLICES)[::-1], 0, 1) * level
    counts = np.repeat(hits[compared] / _SLICES, _SLICES)
    starts = metrics.time_at(compared.start) + np.arange(counts.size) * metrics.step // _SLICES
    samples = Samples(starts, starts + metrics.step // _SLICES, counts, counts * sliced.ravel())
    return locate_onset(samples, Window(metrics.time_at(split.after.start), metrics.time_at(split.after.stop)))


def _expect_hits(version: Series, whole: Series, first: int) -> Values:
    """Return the requests of a version at the share that it has after its `first` interval: a canary never gets all."""
    shares = divide(version.hits, whole.hits)[first + 1 : first + 2]
    return whole.hits * next((float(share) for share in shares if share > 0), 1)


def _share_ms(metrics: Metrics, own: Values, total: Values, index: int) -> int:
    return round(metrics.step * min(float(own[index] / max(total[index], 1)), 1))
