import dataclasses
from types import SimpleNamespace

import pytest

from sightline_core.errors import SightlineError
from sightline_secops.bench import trial
from sightline_secops.bench.generator import POISONING, RollOut
from sightline_secops.bench.ground_truth import Episode, read_truth
from sightline_secops.bench.summary import summarise
from sightline_secops.detection.score_model import Evidence, score_evidence
from sightline_secops.model.events import Event
from sightline_secops.model.incidents import Reason
from sightline_secops.model.settings import Settings

ATTACK = Event(1000, "vault", "bad", "user-17", "person", "", "read kv/*", writes=False, outcome="ok")
EPISODE = Episode("theft", "theft", ("bad",))
REASONS = tuple(Reason(signal, signal, "normal", 1.0) for signal in ("network", "hour", "knowledge"))


def step(**changes):
    fields = {"event_id": "other", "action": "read kv/*", "outcome": "ok", "start": 900, "end": 1100, "score": 5}
    return SimpleNamespace(**fields | changes)


def incident(*steps, **changes):
    fields = {"id": "1", "status": "raised", "actor": "user-17", "end": 1100, "reasons": REASONS, "score": 0}
    return SimpleNamespace(timeline=steps or (step(),), **fields | changes)


@pytest.fixture
def try_incidents(monkeypatch):
    """Run a trial with a detector that emits the given revisions."""

    def run(*revisions, evidence=(), roll_out=None, episode=EPISODE, sessions=()):
        def build(_settings, witness):
            for revision in revisions:
                witness(revision, evidence)
            return SimpleNamespace(observe=lambda _: SimpleNamespace(incidents=revisions), finish=tuple)

        monkeypatch.setattr(trial, "Detector", build)
        batches = [[], [ATTACK._replace(time=0, id="early"), ATTACK]]
        return trial.run_trial(batches, [episode], Settings(shadow_s=500), roll_out, sessions)

    return run


@pytest.mark.parametrize(
    "miss",
    [
        incident(status="over-budget"),
        incident(status="shadow"),
        incident(actor="user-18"),
        incident(step(action="list kv/*")),
        incident(step(outcome="denied")),
        incident(step(end=999)),
    ],
)
def test_not_found(try_incidents, miss):
    """An incident finds nothing unless it is raised and has the attack's actor, action, outcome and time."""
    assert try_incidents(miss).findings[0].delay_s is None


def test_found(try_incidents):
    """Revisions are one incident, and the first one that shows the attack gives the delay."""
    result = try_incidents(incident(step(end=950), end=950), incident(), incident(end=2000))
    assert result.findings == (trial.EpisodeResult("theft", "theft", 100, leads=True),)
    assert (result.raised, result.false, result.events, result.watched) == (1, 0, 2, 1)


def test_found_by_event(try_incidents):
    """An incident about an address finds the attack if a step begins with one of its events."""
    assert try_incidents(incident(step(event_id="bad"), actor="240.0.0.1")).findings[0].delay_s == 100


def test_joining_a_false_alert_does_not_lead(try_incidents):
    """An attack below a stronger harmless step is found, and told apart."""
    found = try_incidents(incident(step(), step(action="list kv/*", score=50))).findings[0]
    assert (found.delay_s, found.leads) == (100, False)


def test_budget_and_roll_out(try_incidents):
    """The roll-out is charged the false incidents of its actors in its first day."""
    cases = [("service", 400), ("service", 600), ("service", 86_800), ("service", 87_000), ("user-18", 600)]
    revisions = [incident(id=str(number), actor=actor, end=end) for number, (actor, end) in enumerate(cases)]
    result = try_incidents(*revisions, roll_out=RollOut(500, frozenset({"service"})))
    assert (result.roll_out, result.busiest_day, result.false) == (2, 3, 5)


@pytest.mark.parametrize(("network", "factor", "halved"), [(9, 1, 1), (1.2, 1, 0), (9, 2, 0)])
def test_deletion(try_incidents, network, factor, halved):
    """The fall is computed, whatever share a reason claims, from evidence that must give the incident's score."""
    evidence = (Evidence(knowledge=20, network=network),)
    assert try_incidents(incident(score=factor * score_evidence(evidence)), evidence=evidence).halved == halved


def test_repeated_reason(try_incidents):
    """One reason three times is no explanation."""
    assert try_incidents(incident(), incident(id="2", reasons=REASONS[:1] * 3)).explained == 1


def test_wrong_ids(try_incidents):
    """A truth that does not fit the logs is an error, not a miss."""
    with pytest.raises(SightlineError, match="no event of an episode"):
        try_incidents(episode=Episode("theft", "theft", ("unknown",)))


def test_summary(try_incidents):
    """Trials are added up, and slow poisoning is kept out of the share."""
    found, missed = try_incidents(incident()), try_incidents()
    poisoned = dataclasses.replace(
        missed, findings=(*missed.findings, trial.EpisodeResult("p", POISONING, 5, leads=True))
    )
    summary = summarise([found, poisoned], budget=7)
    assert (summary.found.value, list(summary.kinds), summary.per_100k) == (0.5, ["theft"], 50_000)
    assert summary.poisoning
    assert summary.poisoning.found == 1


@pytest.mark.parametrize(
    ("text", "why"),
    [
        ("{", "truncated"),
        ('{"version": "v0", "episodes": []}', "$.version"),
        ('{"version": "sightline/secops-truth/v1", "episodes": [], "budget": 0}', "$.budget"),
        ('{"version": "sightline/secops-truth/v1", "episodes": [{"name": "a", "kind": "b"}]}', "$.episodes[0]"),
        ('{"credit": ' + "[" * 1_000_000, "while deserializing"),
    ],
    ids=["syntax", "version", "budget", "events", "nesting"],
)
def test_invalid_truth(tmp_path, text, why):
    """The error says what is wrong, and where."""
    (tmp_path / "truth.json").write_text(text)
    with pytest.raises(SightlineError, match="invalid truth file") as raised:
        read_truth(tmp_path / "truth.json")
    assert why in raised.value.why


def test_a_console_session_is_raised_if_a_false_incident_shows_it(try_incidents):
    """One that only joins an attack's incident is not."""
    sessions = [Episode(name, "visit", (name,)) for name in ("shown", "joined", "quiet")]
    false = incident(step(event_id="shown"), id="2", actor="user-2")
    result = try_incidents(incident(step(), step(event_id="joined")), false, sessions=sessions)
    assert (result.sessions, result.sessions_raised) == (3, 1)
