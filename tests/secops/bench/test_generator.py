"""The episodes of `reserve` are held out and only generated here: they are never scored, and no test names them."""

from collections import Counter
from random import Random

import pytest

from benchmarks.detector.attacks import ATTACK_SETS
from sightline_secops.bench.company.records import build_record
from sightline_secops.bench.company.roster import DAY, PLATFORM, REGIONS, ActorFactory
from sightline_secops.bench.company.steps import Call, aws, kube
from sightline_secops.bench.generator import POISONING, generate, write_run
from sightline_secops.bench.ground_truth import LOGS, TRUTH, read_truth
from sightline_secops.events.stream import EventStream
from sightline_secops.model.events import SOURCES
from sightline_secops.model.settings import Settings

SMALL = 20_000


def list_events(run):
    return [event for batch in run.batches() for event in batch]


def split(run, events):
    ids = {event_id for episode in run.episodes for event_id in episode.events}
    return [event for event in events if event.id not in ids], [event for event in events if event.id in ids]


# An odd and an even seed together play all kinds of a set of twenty.
@pytest.fixture(
    scope="module",
    params=[
        ("development", 7),
        *(
            pytest.param((name, seed), marks=pytest.mark.slow)
            for name in ("development-3", "reserve")
            for seed in (7, 8)
        ),
    ],
    ids=str,
)
def chosen(request):
    return request.param


@pytest.fixture(scope="module")
def small(chosen):
    episodes, seed = chosen
    run = generate(seed, events=SMALL, attacks=ATTACK_SETS[episodes])
    return run, list_events(run)


def test_stream(small):
    """A run has about the wanted number of events, of all sources, in order of time, each with its own ID."""
    run, events = small
    assert len(split(run, events)[0]) == pytest.approx(SMALL, rel=0.1)
    assert {event.source for event in events} == set(SOURCES)
    assert [event.time for event in events] == sorted(event.time for event in events)
    assert len({event.id for event in events}) == len(events)


@pytest.mark.slow
def test_attacks_change_nothing_else(small, chosen):
    """A seed gives the same harmless events again, with or without attacks."""
    assert list_events(generate(chosen[1], events=SMALL, attacks=())) == split(*small)[0]


@pytest.mark.slow
def test_console_sessions_change_nothing_else():
    """They are people's reads, and the other events are those of a run without them."""
    events = list_events(generate(7, events=SMALL))
    assert {(event.kind, event.writes) for event in events if event.console} == {("person", False)}
    assert [event for event in events if not event.console] == list_events(generate(7, events=SMALL, console=False))


def test_truth(small):
    """All events of the ten episodes are in the run, after the shadow period."""
    run, events = small
    attacks = split(run, events)[1]
    assert len({episode.kind for episode in run.episodes}) == 10
    assert len(attacks) == sum(len(episode.events) for episode in run.episodes)
    assert attacks[0].time > events[0].time + Settings().shadow_s


@pytest.mark.costly
@pytest.mark.slow
def test_files_give_the_same_events(small, tmp_path):
    """The raw files are read back as the same events. Only a harmless sign-in gets its ID from the reader."""
    run, events = small
    assert write_run(run, tmp_path) == len(events)
    stream = EventStream([str(tmp_path / LOGS)])
    read = [event._replace(origin="") for batch in stream.read() for event in batch]

    def count(some):
        return Counter(each._replace(id="") if each.source == "sign-in" else each for each in some)

    assert count(read) == count(events)
    assert sorted(split(run, read)[1]) == sorted(split(run, events)[1])
    assert (stream.counts.late, stream.counts.wrong_clock) == (0, 0)
    assert read_truth(tmp_path / TRUTH).episodes == run.episodes


@pytest.mark.slow
def test_options():
    """The second week has three times the load, the roll-out brings new actors, and poisoning grows for ten days."""
    run = generate(7, events=SMALL, attacks=(), threefold=True, roll_out=True, poisoning=True)
    harmless, poison = split(run, events := list_events(run))
    weeks = Counter((event.time - run.start) // (7 * DAY) for event in harmless)
    assert 2.5 < weeks[1] / weeks[0] < 4.5
    assert run.roll_out
    before = {event.actor for event in events if event.time < run.roll_out.start}
    assert run.roll_out.actors - before
    assert run.roll_out.actors & before
    daily = Counter((event.time - run.start) // DAY for event in poison)
    assert [episode.kind for episode in run.episodes] == [POISONING]
    assert (sorted(daily), daily[3], daily[12] > 50) == (list(range(3, 13)), 1, True)


@pytest.mark.slow
@pytest.mark.parametrize(("episodes", "count"), [("development-2", 16), ("development-3", 20), ("reserve", 20)])
def test_kinds(episodes, count):
    """Two seeds play all kinds of a set."""
    kinds = {
        episode.kind
        for seed in (0, 1)
        for episode in generate(seed, events=SMALL, attacks=ATTACK_SETS[episodes]).episodes
    }
    assert len(kinds) == count


def test_sets_share_no_kind():
    """No kind is in two sets."""
    names = Counter(script.__name__ for scripts in ATTACK_SETS.values() for script in scripts)
    assert set(names.values()) == {1}


def test_own_parameters_reach_the_record():
    """What `having` gives a step is logged beside its target and its named detail."""
    actor = ActorFactory(Random(1), 0, 5).start_program("api", "service", PLATFORM)

    def record(step):
        return build_record(actor, Call(step, "main", PLATFORM, REGIONS[0]), 0, "id", "10.20.0.4")

    in_aws = record(aws("rds:ModifyDBInstance", "database", "public").having(port=1))
    assert in_aws["requestParameters"] == {"dBInstanceIdentifier": "main", "publiclyAccessible": True, "port": 1}
    in_cluster = record(kube("create pods", "pod").having(spec={"priority": 1}))
    assert (in_cluster["level"], in_cluster["requestObject"]) == ("Request", {"spec": {"priority": 1}})


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize(
    ("episodes", "seed"),
    [
        ("development", 7),
        ("development-2", 7),
        ("development-3", 7),
        ("development-3", 14),
        ("reserve", 7),
        ("reserve", 14),
    ],
)
def test_no_field_gives_attacks_away(episodes, seed):
    """Attacks have the actors, agents and most of the actions of harmless work, and people rest at weekends."""
    run = generate(seed, events=400_000, attacks=ATTACK_SETS[episodes])
    harmless, attacks = split(run, list_events(run))
    staff = [event for event in attacks if event.source != "sign-in"]
    for field, least in (("actor", 1), ("group", 1), ("agent", 1), ("origin", 1), ("action", 0.75), ("address", 0.3)):
        values, usual = {getattr(each, field) for each in staff}, {getattr(each, field) for each in harmless}
        share = len(values & usual) / len(values)
        assert share >= least, field
    assert {len(event.id) for event in attacks} == {len(event.id) for event in harmless}
    # A run whose seed is a multiple of 7 begins on a Monday.
    days = Counter((event.time - run.start) // DAY % 7 for event in harmless if event.group == "developer")
    assert days[6] < days[2] / 4
