"""From messages to incidents, with a dictionary in place of Kafka."""

import gzip
import json
import random
from dataclasses import asdict

import pytest

from sightline_core.errors import SightlineError
from sightline_secops.events.counts import Counts
from sightline_secops.kafka.merge import Merge
from sightline_secops.kafka.messages import Progress, Setup, encode
from sightline_secops.kafka.options import KafkaOptions
from sightline_secops.kafka.router import Router
from sightline_secops.kafka.scope_runner import ScopeRunner
from sightline_secops.kafka.scorer import Scorer
from sightline_secops.kafka.store import Store
from sightline_secops.runtime.finding_store import Outbox
from sightline_secops.runtime.state import open_state
from tests.secops.kafka.kit import without_origins
from tests.secops.runtime.kit import ATTACK, START, attack, record, routine, secops, write

NOW = START + 100 * 86400
OPTIONS = KafkaOptions("", "group", {"111122223333": "prod"}, 30)
SETUP = Setup(["logs/0", "logs/1", "logs/2"], {})
SIMULTANEOUS = [record(START + 4 * 86400, "user-2", action, "203.0.113.9") for action in ATTACK]
RECORDS = sorted(routine(150) + SIMULTANEOUS + attack(START + 5 * 86400), key=lambda record: record["eventTime"])


class Values(dict):
    get_bytes, set_bytes, delete = dict.get, dict.__setitem__, dict.__delitem__

    def open(self, batches=(), setup=SETUP):
        store = Store(lambda: self, setup)
        for batch in batches:
            store.append(encode(batch), store.head.offset + 1)
        return store


def open_router(name="logs/0"):
    sent, rejected = [], []
    router = Router(name, "", OPTIONS, Counts(), lambda _, batch: sent.append(batch), rejected.append, lambda: NOW)
    return router, sent, rejected


def make_batches(rng):
    """Two partitions share the records, some of them twice, and are read at different speeds. The third is empty."""
    queues = []
    for name, records in zip(SETUP.partitions, (RECORDS[::2], RECORDS[1:41:2] + RECORDS[21::2], []), strict=True):
        router, sent, _ = open_router(name)
        for offset, value in enumerate(records):
            router.add(json.dumps(value).encode(), offset)
            if rng.random() < 0.1:
                router.report(offset + 1, offset + 1, NOW)
        for now in (NOW, NOW + 30):
            router.report(len(records), len(records), now)
        queues.append(sent)
    while queues := list(filter(None, queues)):
        yield rng.choice(queues).pop(0)


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(3))
def test_any_order_of_arrival_and_any_crashes_give_the_incidents_of_replay(seed, tmp_path, capsys):
    rng, values, found = random.Random(seed), Values(), {}
    for batch in make_batches(rng):
        scorer = Scorer(values.open([batch]))
        for incidents in iter(scorer.step, None):
            found |= {incident.id: without_origins(json.loads(json.dumps(asdict(incident)))) for incident in incidents}
            if rng.random() < 0.1:
                scorer.save()
    expected = secops(capsys, "replay", write(tmp_path / "log.jsonl", RECORDS), "--json")[1]["incidents"]
    assert len(expected) == 2
    assert found == {incident["id"]: without_origins(incident) for incident in expected}
    assert scorer.state.counts == Counts(read=len(RECORDS) + 10, events=len(RECORDS), double=10)
    scorer.save()
    assert not [key for key in values if key.startswith(b"journal")]


def test_a_successor_has_the_outbox_and_reports_nothing_again(tmp_path_factory, monkeypatch):
    monkeypatch.setattr(Scorer, "save", lambda _: b"")
    values, results = Values(), []
    values.open(make_batches(random.Random(0)))
    for _ in range(2):
        with open_state(tmp_path_factory.mktemp("scope"), create=True) as state:
            runner = ScopeRunner("prod", values.open(), state, ["console"], pytest.fail)
            results.append((len(runner.score(60)[0]), runner.health.events, len(Outbox(state).peek("console", 9))))
    assert results == [(2, {"cloudtrail": len(RECORDS)}, 2), (0, {"cloudtrail": 0}, 2)]


def test_options_apply_and_are_remembered():
    values, (first, *rest) = Values(), make_batches(random.Random(0))
    values.open([first], Setup(SETUP.partitions, {"budget": 3}))
    scorer = Scorer(values.open(rest, Setup(SETUP.partitions, {"shadow_s": 0}, since=START + 5 * 86400)))
    list(iter(scorer.step, None))
    assert (scorer.settings.budget, scorer.settings.shadow_s, scorer.state.counts.events) == (3, 0, len(ATTACK))


def test_snapshots_are_small_pieces_of_which_only_changed_ones_are_written():
    values, large, written = Values(), random.Random(0).randbytes(1_200_000), []
    values.open().write_snapshot(b"name", [large, b"old"])
    assert max(map(len, values.values())) < 1_000_000
    values.set_bytes = lambda key, value: written.append(value) or values.update({key: value})
    values.open().write_snapshot(b"name", [b"new", large])
    assert sum(map(len, written)) < 100
    assert b"old" not in values.values()
    assert values.open().read_snapshot(b"name") == b"new" + large
    del values[next(iter(values))]
    with pytest.raises(SightlineError, match="incomplete"):
        values.open().read_snapshot(b"name")


def test_each_message_is_sent_or_rejected_and_a_broken_one_hides_no_other():
    router, sent, rejected = open_router()
    line, stranger = json.dumps(RECORDS[0]).encode(), json.dumps(RECORDS[0] | {"recipientAccountId": "9"}).encode()
    messages = [b'{"Records":[', line, b"\xff\x00", gzip.compress(line), line + b"\n" + line, b"null", stranger]
    for offset, message in enumerate([*messages, b'{"Records":[%s]}' % line]):
        router.add(message, offset)
    router.flush()
    assert router.counts == Counts(read=9, events=5, broken=4)
    assert [record.origin[:8] for record in rejected] == [f"logs/0@{offset}" for offset in (0, 2, 5, 6)]
    assert rejected[-1].reason == "9 is in no --scope"
    assert sum(batch.rejected for batch in sent) == 4


def test_a_partition_with_unread_messages_is_not_idle():
    router, sent, _ = open_router()
    for position, end, seconds in ((0, 5, 0), (0, 9, 60), (5, 9, 70), (9, 12, 80)):
        router.report(position, end, NOW + seconds)
    progress = [(batch.progress.is_current, batch.progress.is_idle) for batch in sent]
    assert progress == [(False, False), (False, False), (True, False), (True, True)]


def test_a_batch_waits_until_an_idle_partition_is_seen_idle_again_or_removed():
    merge = Merge()
    merge.expect(["busy", "quiet"])
    merge.add(0, Progress("quiet", 100, 0, is_current=True, is_idle=True))
    merge.add(1, Progress("busy", 101, 50, is_current=True))
    merge.add(2, Progress("busy", 109, 60))
    assert list(iter(merge.take, None)) == [0]
    merge.add(3, Progress("quiet", 105, 0, is_current=True, is_idle=True))
    assert list(iter(merge.take, None)) == [3, 1]
    merge.expect(["busy"])
    assert list(iter(merge.take, None)) == [2]
    assert merge.find_times() == (60, 50)
