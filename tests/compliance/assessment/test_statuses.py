"""The status of a control follows from its checks, its declarations and the time."""

import pytest

from sightline_compliance.frameworks import load_controls
from tests.compliance.assessment.small import BACKUP, DECLARATION, POLICY, REVIEW


def test_only_checked_controls_are_proven(small):
    """A declaration is counted apart, and related controls get nothing."""
    data = small.run()
    proven = {name for name, control in data["controls"].items() if control["status"] == "proven"}
    assert proven == {BACKUP, REVIEW, "samm:I-SB-1-A"}
    assert set(load_controls()[REVIEW].related) - proven
    counts = {
        "proven": 1,
        "partly-proven": 0,
        "declared": 1,
        "not-satisfied": 0,
        "no-evidence": 77,
        "not-applicable": 14,
    }
    assert (small.code, data["frameworks"]["iso27001"]) == (0, counts)


@pytest.mark.parametrize(
    ("backup", "restore", "status"),
    [
        ([], ["broken"], "not-satisfied"),
        ([], 5, "not-satisfied"),
        ([], None, "partly-proven"),
        (None, None, "declared"),
    ],
)
def test_checks_outrank_a_declaration(small, backup, restore, status):
    """One that fails or crashes decides; one that is not configured leaves the control partly proven."""
    small.set_problems(backup=backup, restore=restore)
    control = small.run()["controls"][BACKUP]
    assert (control["status"], "restore" in control["reason"]) == (status, True)
    assert small.call("status") == (1 if status == "not-satisfied" else 0)


def test_running_only_the_passing_check_proves_only_a_part(small):
    """The other check of the control has never run."""
    assert small.run("backup")["controls"][BACKUP]["status"] == "partly-proven"
    assert small.run("restore")["controls"][BACKUP]["status"] == "proven"


def test_a_partial_run_keeps_the_other_evidence(small):
    """Failures too; and it changes no earlier file."""
    small.set_problems(restore=["broken"])
    small.record()
    before = {file: file.read_bytes() for file in small.evidence.rglob("*.json")}
    small.set_problems(restore=[])
    small.record("review")
    assert (small.code, small.states()) == (0, {"backup": "passed", "restore": "failed", "review": "passed"})
    assert {file: file.read_bytes() for file in before} == before


def test_evidence_is_stale_after_its_max_age(small):
    """To the second, by the clock and by --at."""
    small.record()
    assert small.status(BACKUP, "--at", "2026-06-20T03:00:00+02:00") == "proven"
    assert small.status(BACKUP, "--at", "2026-06-20T01:00:01") == "not-satisfied"
    small.wait(days=6)
    assert small.states() == {"backup": "stale", "restore": "passed", "review": "passed"}


@pytest.mark.slow
def test_a_longer_max_age_must_be_signed(small):
    """A shorter one applies at once."""
    small.record()
    small.wait(days=6)
    small.configure(checks={"backup": {"max_age": "999999w"}, "restore": {"max_age": "1d"}})
    assert small.states() == {"backup": "stale", "restore": "stale", "review": "passed"}
    small.record("review")
    assert small.states()["backup"] == "passed"
    assert "2 checks last ran with another compliance.yaml than run 2" in small.err


@pytest.mark.slow
def test_a_past_time_sees_only_the_runs_until_then(small):
    """Before the first one there is nothing."""
    small.record()
    small.set_problems(review=["unreviewed"])
    small.record()
    found = [small.status(REVIEW, "--at", f"2026-06-15T0{hour}:30") for hour in range(3)[1:]]
    assert found == ["proven", "not-satisfied"]
    assert small.call("status", "--at", "2026-06-15") == 3


@pytest.mark.slow
def test_a_declaration_counts_through_its_last_day(small):
    """And not before its date."""
    small.wait(days=-15)
    assert small.run()["controls"][POLICY]["reason"] == "declared only from 2026-06-01"
    assert small.status(POLICY, "--at", "2026-06-17T23:59:59") == "declared"
    assert small.status(POLICY, "--at", "2026-06-18") == "no-evidence"
    small.call("status", "--at", "2026-06-18")
    assert f"expired on 2026-06-17: the declaration of Head of security for {POLICY}, {BACKUP}\n" in small.out


def test_statements_count_only_when_a_run_has_signed_them(small):
    """Editing the file does not hide a failure, and a signed exclusion still names it."""
    small.set_problems(review=["unreviewed"])
    small.record()
    small.configure(exclusions=[{"controls": [REVIEW], "justification": "No code."}])
    assert small.status(REVIEW) == "not-satisfied"
    assert "compliance.yaml has changed since run 1" in small.err
    control = small.run()["controls"][REVIEW]
    assert (control["status"], control["reason"]) == ("not-applicable", "excluded, although failed: review")


@pytest.mark.slow
def test_a_changed_document_is_reported(small):
    """--strict fails for it, also after a run, until the declaration is renewed."""
    small.record()
    assert small.call("status", POLICY, "--strict") == 0
    (small.root / "policy.txt").write_text("Another policy.\n")
    assert small.call("status", POLICY, "--strict") == 1
    assert "policy.txt is no longer the document that run 1 signed" in small.err
    small.record()
    assert (small.call("diff"), "document policy.txt: " in small.out) == (1, True)
    assert small.call("status", POLICY, "--strict") == 1
    assert "policy.txt has changed since it was declared (run 1 signed the original)" in small.err
    small.configure(declarations=[DECLARATION | {"date": "2026-06-15"}])
    small.record()
    assert small.call("status", POLICY, "--strict") == 0


def test_frameworks_out_of_scope_are_left_out(small):
    """Their checks are not recorded; a warning names those that are configured."""
    small.set_problems(backup=None, restore=["broken"])
    small.configure(frameworks=["ssdf"])
    data = small.run()
    assert (list(data["frameworks"]), list(data["outcomes"]), len(data["controls"])) == (["ssdf"], ["review"], 42)
    assert (small.code, small.err.endswith("has none of their controls: restore (failed)\n")) == (0, True)
    assert small.call("status", BACKUP) == 2
