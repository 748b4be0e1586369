"""After a compaction of more than one row group, DuckDB 2.0.0 could hide all newer rows until a restart."""

import random
from contextlib import closing

import pytest

from sightline_drills.shop.metric_backfill import seed_history
from sightline_local.store import Store


@pytest.mark.slow
def test_values_that_arrive_after_a_large_compaction_are_read(tmp_path):
    now, generator = 1_798_488_320, random.Random(1)
    with closing(Store.open(tmp_path, clock=lambda: now + 60)) as store:
        series = [store.index.intern("duration", "distribution", (f"route:{number}",)) for number in range(20)]

        def add(second, count):
            for _ in range(count):
                store.metrics.add_sample(generator.choice(series), second, generator.lognormvariate(-4, 0.6))
            store.flush()

        add(now, 1610)
        seed_history(store, now, now + 10, 100)
        store.maintain()
        store.flush()
        add(now + 70, 150)
        assert store.rows("SELECT sum(n) FROM bins WHERE ts > ?", [now]) == [(150,)]
