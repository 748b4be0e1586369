"""Evidence counts only as it was signed, in its place, and for its system."""

import base64
import json
import random
import shutil
from concurrent.futures import ThreadPoolExecutor

import pytest

from sightline_compliance.evidence.writer import open_signer, record_run
from sightline_compliance.project_loader import load_configuration
from sightline_signing.key_files import KeyKind, generate
from tests.compliance.assessment.small import POLICY, REVIEW

PASSED, FAILED = "000001/checks/review.dsse.json", "000002/checks/review.dsse.json"


@pytest.fixture
def failing(small):
    """`review` passed in run 1 and failed in run 2; run 3 has only `backup`."""
    small.record()
    small.set_problems(review=["unreviewed"])
    small.record()
    small.record("backup")
    return small


def edit(file, old, new):
    envelope = json.loads(file.read_text())
    payload = base64.b64decode(envelope["payload"])
    assert old in payload
    file.write_text(json.dumps(envelope | {"payload": base64.b64encode(payload.replace(old, new)).decode()}))


def renumber(folder):
    shutil.rmtree(folder / "000002")
    (folder / "000003").rename(folder / "000002")


def replace_run(folder):
    shutil.rmtree(folder / "000002")
    shutil.copytree(folder / "000001", folder / "000002")


CHANGES = {
    "was changed": lambda folder: edit(folder / FAILED, b'"failed"', b'"passed"'),
    "review at 2026-06-15T01": lambda folder: shutil.copy(folder / PASSED, folder / FAILED),
    "another observation (backup": lambda folder: shutil.copy(
        folder / "000002/checks/backup.dsse.json", folder / FAILED
    ),
    "the file is missing": lambda folder: (folder / FAILED).unlink(),
    "run.dsse.json: invalid signature": lambda folder: edit(
        folder / "000002/run.dsse.json", b'"name":"review"', b'"name":"x"'
    ),
    "run 2 is missing": lambda folder: shutil.rmtree(folder / "000002"),
    "the record of run 3": renumber,
    "the record of run 1": lambda folder: shutil.copytree(folder / "000001", folder / "000004"),
    "000002/run.dsse.json: this is": replace_run,
    "wrong predicate type": lambda folder: shutil.copy(folder / PASSED, folder / "000002/run.dsse.json"),
    "Expecting value": lambda folder: (folder / FAILED).write_text(""),
}


@pytest.mark.parametrize("why", CHANGES)
@pytest.mark.slow
def test_no_change_uncovers_the_older_pass(failing, why):
    """`status` and `verify` say what happened, and a new run recovers the status but not the history."""
    CHANGES[why](failing.evidence)
    check = failing.ask("status", REVIEW)["checks"]["review"]
    assert (failing.code, check["state"], why in check["detail"]) == (1, "untrusted", True), check["detail"]
    failing.set_problems(review=[])
    assert failing.run()["controls"][REVIEW]["status"] == "proven"
    assert (failing.call("verify"), why in failing.out) == (1, True)


def test_only_an_anchor_shows_that_the_newest_runs_were_removed(failing):
    """Also after other runs have taken their numbers."""
    anchor = failing.ask("verify")["runs"][1]["digest"]
    assert failing.call("verify", "--anchor", anchor) == 0
    for name in ("000002", "000003"):
        shutil.rmtree(failing.evidence / name)
    failing.record("backup")
    assert failing.status(REVIEW) == "proven"
    assert (failing.call("verify", "--anchor", anchor), failing.out.endswith("2 runs, 1 problem\n")) == (1, True)
    assert failing.call("status", "--anchor", anchor) == 1


@pytest.mark.slow
def test_a_run_of_another_branch_does_not_fit(failing, tmp_path_factory):
    """It has the right key, system and number, but the next run does not follow it."""
    kept = shutil.move(failing.evidence / "000003", tmp_path_factory.mktemp("kept"))
    shutil.rmtree(failing.evidence / "000002")
    failing.set_problems(review=[])
    failing.record()
    shutil.move(kept, failing.evidence)
    assert failing.states()["review"] == "untrusted"
    assert "not the record that run 3 follows" in failing.err


def test_evidence_of_another_system_or_key_is_rejected(small):
    """Its declarations, too."""
    small.record()
    small.configure(system="bank")
    assert (small.status(POLICY), "another system, `shop`" in small.err) == ("no-evidence", True)
    generate(small.root / "other")
    small.configure(system="shop", keys=[{"public": "other.pub"}])
    assert (small.status(POLICY), "unknown keys" in small.err) == ("no-evidence", True)


@pytest.mark.slow
def test_future_evidence_is_rejected(small):
    """Also with --at, and after that time has come if a later run has shown the clock to be wrong."""
    small.wait(days=2)
    small.record()
    small.wait(minutes=-5)
    assert small.status(REVIEW) == "proven"
    small.wait(days=-2)
    assert small.status(REVIEW, "--at", "2026-06-18") == "not-satisfied"
    small.record("backup")
    small.wait(days=3)
    assert small.states() == {"backup": "passed", "restore": "untrusted", "review": "untrusted"}


def test_a_retired_key_vouches_only_for_its_time(small):
    """The new key signs, and old evidence stays valid."""
    small.record()
    generate(small.root / "new", KeyKind.ED25519)
    new = {"public": "new.pub", "private": "new"}
    small.configure(keys=[new, {"public": "key.pub", "private": "key", "not_after": "2026-06-15T01:30:00Z"}])
    checks = small.run("backup")["checks"]
    assert len({check["observation"]["key"] for check in checks.values()}) == 2
    small.configure(keys=[new, {"public": "key.pub", "not_after": "2026-06-15"}])
    assert small.states() == {"backup": "passed", "restore": "untrusted", "review": "untrusted"}


def test_verifying_needs_no_private_key_and_no_code_of_the_project(small):
    """Nor the inputs; and line endings that Git changed do no harm."""
    small.record()
    for name in ("key", "policy.txt", "review.json"):
        (small.root / name).unlink()
    (small.root / "own.py").write_text("raise SystemExit")
    for file in [small.root / "compliance.yaml", *small.evidence.rglob("*.json")]:
        file.write_bytes(file.read_bytes().replace(b"\n", b"\r\n"))
    assert (small.status(REVIEW), small.err, small.call("verify")) == ("proven", "", 0)


@pytest.mark.slow
def test_the_oldest_runs_may_be_removed_but_nothing_added(failing):
    """`verify` says both."""
    shutil.rmtree(failing.evidence / "000001")
    assert (failing.call("verify"), "begins with run 2" in failing.err) == (0, True)
    shutil.copy(failing.evidence / FAILED, failing.evidence / "000003/checks")
    assert (failing.call("verify"), "not part of this run" in failing.out) == (1, True)
    for name in ("notes.txt", "000002/notes.txt", ".gitattributes"):
        (failing.evidence / name).touch()
    assert len(failing.ask("verify")["problems"]) == 3


@pytest.mark.slow
def test_strict_sees_damage_to_observations_that_no_longer_count(failing):
    """Also to a signature alone. The history of a check comes from the records, and stays true."""
    failing.set_problems(review=[])
    failing.record()
    assert failing.call("status", REVIEW, "--strict") == 0
    envelope, other = (json.loads((failing.evidence / name).read_text()) for name in (FAILED, PASSED))
    (failing.evidence / FAILED).write_text(json.dumps(envelope | {"signatures": other["signatures"]}))
    assert failing.call("status", REVIEW) == 0
    data = failing.ask("status", REVIEW, "--strict")
    assert (failing.code, [problem.partition(":")[0] for problem in data["chain"]["problems"]]) == (1, [FAILED])
    history = data["checks"]["review"]["history"]
    assert (history["runs"], history["failures"], history["last_failed_run"], history["failing"]) == (3, 1, 2, False)


@pytest.mark.slow
def test_no_damaged_byte_turns_a_failure_into_a_pass(failing):
    """Or into a crash."""
    chance = random.Random(1)
    for file in (failing.evidence / FAILED, failing.evidence / "000002/run.dsse.json") * 10:
        whole = file.read_bytes()
        place = chance.choice([chance.randrange(len(whole)), len(whole) - chance.randrange(1, 250)])
        file.write_bytes(whole[:place] + chance.randbytes(chance.randrange(2)) + whole[place + 1 :])
        assert failing.status(REVIEW) == "not-satisfied"
        file.write_bytes(whole)


@pytest.mark.slow
def test_concurrent_runs_form_one_history(small):
    """Each gets its own number."""
    configuration = load_configuration(small.root / "compliance.yaml", for_run=True).configuration
    signer = open_signer(configuration, small.now)
    with ThreadPoolExecutor(6) as pool:
        list(pool.map(lambda _: record_run(configuration, [], signer, lambda: small.now), range(6)))
    data = small.ask("verify")
    assert (len(data["runs"]), data["problems"], len(list(small.evidence.iterdir()))) == (6, [], 6)
