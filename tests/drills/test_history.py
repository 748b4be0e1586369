"""The seeded past has the measured rates."""

from contextlib import closing

import pytest

from sightline_drills.shop.metric_backfill import seed_history
from sightline_local.store import Store
from tests.local.kit import NOW, total

pytestmark = pytest.mark.slow


def test_each_window_of_the_history_has_the_measured_rates(tmp_path):
    with closing(Store.open(tmp_path, clock=lambda: NOW)) as store:
        requests, hits, stopped = (
            store.index.intern(name, "count", ()) for name in ("requests", "trace.a.hits", "old")
        )
        for series, second, value in ((requests, NOW, 30), (requests, NOW + 10, 10), (hits, NOW, 5), (stopped, NOW, 0)):
            store.metrics.add(series, second, value)
        store.metrics.add_sample(store.index.intern("time", "distribution", ()), NOW, 0.5, 30)
        store.metrics.add_sample(store.index.intern("time", "distribution", ()), NOW, 1.5, 10)
        store.flush()
        seed_history(store, NOW, NOW + 20, 20)
        for window_s in (60, 300, 3600, 21_600, 86_400):
            queries = ("sum:requests{*}", "count(v: v>1):time{*}", "count:time{*}", "sum:trace.a.hits{*}", "sum:old{*}")
            totals = [total(store, query, NOW - window_s, NOW) for query in queries]
            assert totals == [2 * window_s, 0.5 * window_s, 2 * window_s, None, None]
