"""Writes and reads a scope of the detector on Kafka: the values of its changelog topic, and its worker's folder."""

import random
from dataclasses import fields
from pathlib import Path

import msgspec

from sightline_secops.detection.snapshots import read_state
from sightline_secops.kafka.messages import FeedbackChange, Setup
from sightline_secops.kafka.scope_runner import ScopeRunner
from sightline_secops.runtime.feedback_journal import Journal
from sightline_secops.runtime.finding_store import Outbox, list_ids, read_finding
from sightline_secops.runtime.state import open_state
from tests.secops.kafka.test_scoring import SETUP, Values, make_batches


def write_scope(folder, feedback_folder):
    """Stop after the first of two attacks. The second is then in the reorder buffer and the journal."""
    values = Values()
    batches = sorted(make_batches(random.Random(0)), key=lambda batch: batch.progress.time)
    (entry,) = Journal(feedback_folder).read().values()
    setup = Setup(SETUP.partitions, {"budget": 7})
    (folder / "prod").mkdir(parents=True)
    with open_state(folder / "prod", create=True) as state:
        values.open([FeedbackChange(entry)], setup)
        incidents = []
        while not incidents:
            runner = ScopeRunner("prod", values.open([batches.pop(0)], setup), state, ["console"], print)
            incidents, _ = runner.score(60)
    assert len(incidents) == 1
    values.open([*batches, FeedbackChange(entry)], setup)
    (folder / "prod.msgpack").write_bytes(msgspec.msgpack.encode(dict(values)))


def read_scope():
    """Take the scope over with an empty disk, and score the rest of its journal."""
    store = Values(msgspec.msgpack.decode(Path("scopes/prod.msgpack").read_bytes())).open()
    detector = read_state(store.read_snapshot(b"detector"))
    Path("successor").mkdir()
    with open_state(Path("successor"), create=True) as state:
        runner = ScopeRunner("prod", store, state, ["console"], print)
        found = {
            "head": msgspec.to_builtins(store.head),
            "scope": msgspec.to_builtins(runner.scorer.state),
            "settings": runner.scorer.settings,
            "findings": [read_finding(state, name) for name in list_ids(state)],
            "unsent": len(Outbox(state).peek("console", 10)),
            **{field.name: getattr(detector, field.name) for field in fields(detector)},
        }
        incidents, _ = runner.score(60)
        return found | {"new incidents": [incident.id for incident in incidents], "counts": runner.scorer.state.counts}
