"""When `watch` saves its state, which it must before it reports anything."""

from contextlib import closing

import pytest

from sightline_secops.events.parser import parse_record
from sightline_secops.events.stream import EventStream
from sightline_secops.runtime import pipeline
from sightline_secops.runtime.state import open_state
from tests.secops.runtime.kit import START, attack, record, routine

DAY = 86400
END = START + 5 * DAY


@pytest.mark.parametrize(("now", "saved"), [(END + 3600, [True, True, False]), (END + 3 * DAY, [True, False, False])])
def test_only_a_new_and_recent_incident_is_saved_at_any_cost(now, saved, tmp_path, monkeypatch):
    """The first checkpoint has no known cost. The last batch only revises an incident."""
    attacks = [routine(300) + attack(END), attack(END + 600, "user-2"), attack(END + 2400, "user-2")]
    batches = [
        [parse_record(line, "log") for line in (*lines, record(END + after, "user-3", "s3:ListBuckets"))]
        for lines, after in zip(attacks, (300, 900, 3500), strict=True)
    ]
    monkeypatch.setattr(pipeline, "_WORK_PER_CHECKPOINT", 1e12)
    monkeypatch.setattr(EventStream, "read", lambda _: (batch for batch in batches))
    options = pipeline.RunOptions([str(tmp_path)], follow=True)
    with (
        open_state(tmp_path, create=True) as state,
        closing(pipeline.Pipeline(state, options, print, clock=lambda: now).run()) as steps,
    ):
        assert list(steps) == [*saved, True]
        assert [row for (row,) in state.database.execute("SELECT revision FROM findings ORDER BY start")] == [1, 2]


@pytest.mark.parametrize(("problem", "reported"), [("access to the bucket is denied", 1), ("", 0)])
def test_the_last_events_are_reviewed_although_the_logs_cannot_be_read(problem, reported, tmp_path, monkeypatch):
    """Without a problem, the review waits for the watermark, which then goes on."""

    def read(stream):
        yield [parse_record(line, "log") for line in routine(300) + attack(END)]
        stream.watermark, stream.problem = END + 3, problem
        yield []

    monkeypatch.setattr(EventStream, "read", read)
    monkeypatch.setattr(pipeline, "_WORK_PER_CHECKPOINT", 0)
    options = pipeline.RunOptions([str(tmp_path)], follow=True)
    with (
        open_state(tmp_path, create=True) as state,
        closing(pipeline.Pipeline(state, options, print, clock=lambda: END).run()) as steps,
    ):
        next(steps)
        next(steps)
        assert state.database.execute("SELECT count(*) FROM findings").fetchone() == (reported,)
