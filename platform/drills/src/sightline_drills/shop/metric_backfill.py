"""Repeats the metrics of a measured time over the day before it."""

from contextlib import closing
from dataclasses import replace

from sightline_local.simulation.sample import Sample, read_sample, write_metrics
from sightline_local.store import Store
from sightline_local.store.metric_buffer import SLICE_S

HISTORY = ((86_400, 7200, 1200), (7200, 600, 60), (600, 0, SLICE_S))
"""From and to so many seconds ago, and the step. A day is the longest window of the shop's alerts."""


def measure(store: Store, start: int, end: int) -> Sample:
    """Return the telemetry of a time without the zeros after the last value of a count, which end after minutes."""
    sample = read_sample(store, start, end)
    return replace(sample, counts=[(series, value) for series, value in sample.counts if value])


def seed_history(store: Store, start: int, end: int, duration_s: float) -> None:
    """Fill the day before `start` with the metrics from `start` up to `end`, the work of `duration_s` seconds.

    Trace metrics are left out, since an investigation would look for their spans.
    """
    sample = measure(store, start, end)
    wanted = {series for (series,) in store.rows("SELECT id FROM series WHERE name NOT LIKE 'trace.%'")}
    tables = (sample.counts, sample.gauges, sample.samples, sample.bins)
    metrics = Sample(*([row for row in rows if row[0] in wanted] for rows in tables))
    with closing(store.cursor()) as cursor:
        for oldest, newest, step in HISTORY:
            write_metrics(cursor, metrics, 1 / duration_s, start - oldest, start - newest, step=step)
