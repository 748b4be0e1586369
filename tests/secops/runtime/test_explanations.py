"""Results that would surprise say why they are so, and what to do."""

import time
from contextlib import closing
from pathlib import Path

import pytest

from sightline_secops.runtime.finding_store import save_finding
from sightline_secops.runtime.pipeline import Pipeline, RunOptions
from sightline_secops.runtime.state import open_state
from sightline_secops.runtime.text import describe_finding
from tests.secops.runtime.kit import START, attack, incident, routine, secops, write

STATE = ("--state", "secops-state")
DAY = 86400


@pytest.fixture(autouse=True)
def _work_in_an_empty_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def test_replay_warns_once_of_all_late_events(capsys):
    """They fill two batches. It comes after the incidents, where it is seen. The next run has none of its own."""
    assert "late" not in secops(capsys, "replay", write(Path("new"), routine(10, START + 9 * DAY)), *STATE)[2]
    err = secops(capsys, "replay", write(Path("old"), routine(2096) + attack(START + DAY)), *STATE)[2]
    *_, advice, last = err.splitlines()
    assert (err.count("came late"), "2,100 events came late" in last, "one `replay`" in last) == (1, True, True)
    assert advice.startswith("all incidents")
    assert "late" not in secops(capsys, "replay", "old", *STATE)[2]


@pytest.mark.slow
def test_watching_warns_of_late_events_while_it_runs_and_gives_their_total_at_the_end(capsys):
    """A second batch of them is no reason for another warning."""
    secops(capsys, "replay", write(Path("new"), routine(10, START + 9 * DAY)), *STATE)
    log, warnings = write(Path("old"), routine(4100)), []
    with open_state(Path("secops-state")) as state:
        pipeline = Pipeline(state, RunOptions([str(log)], follow=True), warnings.append)
        list(pipeline.run(lambda: pipeline.counts.events == 4100))
    assert [warning.partition(" events came late")[0] for warning in warnings] == ["2,000", "4,100"]
    assert "`watch` waits" in warnings[0]


def test_a_replay_with_nothing_new_says_so(capsys):
    """Also with --since and --json. The first one does not."""
    log = write(Path("log"), routine(10, int(time.time()) - 6 * DAY))
    assert "no event was read" not in secops(capsys, "replay", log, *STATE)[2]
    for more in ((), ("--since=21d",), ("--json",)):
        code, _, err = secops(capsys, "replay", log, *STATE, *more)
        assert (code, "nothing new" in err, "explain --state secops-state" in err) == (3, True, True)


@pytest.mark.parametrize("name", ["log", "111122223333_CloudTrail_eu-west-1_20250615T1500Z_0123456789abcdef.json"])
def test_since_is_named_if_it_skips_everything(capsys, name):
    """Also if the file's name is enough to skip it. A state cannot go back, so it needs more advice."""
    write(Path(name), routine(10))
    code, _, err = secops(capsys, "replay", name, "--since=21d")
    assert (code, "--since 21d skips all before" in err, "state.db" in err) == (3, True, False)
    assert "move state.db away" in secops(capsys, "replay", name, "--since=21d", *STATE)[2]


def test_since_is_not_blamed_for_an_input_without_events(capsys):
    """Neither for an empty folder, nor for records that are rejected."""
    Path("nothing").mkdir()
    Path("text").write_text("[1\n")
    for name, said in (("nothing", "the inputs have no records"), ("text", "no record is a new event")):
        code, _, err = secops(capsys, "replay", name, "--since=21d")
        assert (code, said in err, "--since" in err) == (3, True, False), err


@pytest.mark.parametrize(
    ("status", "why", "advice"),
    [
        ("shadow", "(--shadow, now 2d)", "Examine it"),
        ("over-budget", "(--budget, now 4)", "raise --budget"),
        ("suppressed", "Feedback covers", "feedback revoke feedback-1 --state secops-state"),
    ],
)
def test_explain_says_why_an_incident_did_not_notify(capsys, status, why, advice):
    """With the settings of the state. The list points there, and a raised incident needs no such text."""
    secops(capsys, "replay", write(Path("log"), routine(10)), *STATE, "--budget=4", "--shadow=2d")
    with open_state(Path("secops-state")) as state:
        save_finding(state, incident("loud"))
        assert secops(capsys, "explain")[2] == ""
        save_finding(state, incident("quiet", status=status, feedback=("feedback-1",)))
    out = secops(capsys, "explain", "quiet")[1]
    assert (f"Status {status}: nobody was notified" in out, why in out, advice in out) == (True, True, True), out
    assert "notified" not in secops(capsys, "explain", "loud")[1]
    assert "`explain ID` says why" in secops(capsys, "explain")[2]


@pytest.mark.parametrize(
    ("budget", "said", "advises_more"),
    [(1, "went to 1 other incident. That is all of it.", True), (1000, "2 were about the same action, `", False)],
)
def test_explain_says_what_became_of_the_budget(capsys, budget, said, advises_more):
    """A larger one is advised only where it can help."""
    records = routine(300) + [
        each for user in range(3) for each in attack(START + 5 * DAY + user * 600, f"user-{user}")[:2]
    ]
    found = secops(capsys, "replay", write(Path("log"), records), *STATE, f"--budget={budget}", "--json")[1]
    *_, last = (each for each in found["incidents"] if each["status"] == "over-budget")
    out = " ".join(secops(capsys, "explain", last["id"])[1].split())
    assert (said in out, "raise --budget" in out) == (True, advises_more), out


def test_a_new_budget_is_said_to_apply_to_new_events(capsys):
    """Not for a new state, nor if it stays the same."""
    log = write(Path("log"), routine(10))
    said = [secops(capsys, "replay", log, *STATE, f"--budget={budget}")[2] for budget in (4, 4, 9, 9)]
    assert ["from 4 to 9 for new events only" in each for each in said] == [False, False, True, False]
    assert "--budget" not in said[0]


def test_a_since_that_reads_nothing_does_not_mark_the_state(capsys):
    """Nothing was skipped, so the next replay does not advise to start anew."""
    log = write(Path("log"), routine(10))
    said = [secops(capsys, "replay", log, *STATE, *more)[2] for more in ((), ("--since=21d",), ())]
    assert ("nothing new" in said[2], "cannot go back" in said[2]) == (True, False)


@pytest.mark.slow
def test_an_interrupted_replay_says_what_is_saved(capsys, monkeypatch):
    """The next one reads the rest."""
    log, run = write(Path("log"), routine(4100)), Pipeline.run

    def interrupt(self):
        with closing(run(self)) as steps:
            for every_s in (0, 1e9):
                patch.setattr("sightline_secops.runtime.pipeline.CHECKPOINT_EVERY_S", every_s)
                yield next(steps)
        raise KeyboardInterrupt

    with monkeypatch.context() as patch:
        patch.setattr(Pipeline, "run", interrupt)
        code, _, err = secops(capsys, "replay", log, *STATE)
    assert (code, "the last checkpoint has 2,000 of 4,000 events" in err) == (130, True), err
    assert secops(capsys, "replay", log, *STATE, "--json")[1]["counts"]["events"] == 2100


@pytest.mark.parametrize(("score", "shown"), [(99.96, "99.9"), (100, "100.0"), (399.99999999999994, "399.9")])
def test_a_shown_score_stays_within_its_severity(score, shown):
    """High begins at 100, and critical at 400."""
    assert describe_finding(incident(score=score))[2].endswith(f"score {shown}")
