"""A drill checks the restored data, and reports the result."""

import json
from dataclasses import replace

import pytest

from sightline_signing import intoto
from sightline_vault.dogstatsd import Dogstatsd
from sightline_vault.observability.metric_map import DRILL_AGE, DRILL_FAILED, DRILL_PASSED, DRILL_SECONDS
from sightline_vault.snapshots import recovery_key, reports
from sightline_vault.snapshots.drill import DrillResult, RestoredData, check_objectives, check_restored
from sightline_vault.snapshots.errors import NOT_RESTORED, OBJECTIVE_MISSED, OTHER_CLUSTER, SnapshotError
from sightline_vault.snapshots.manifest import Canary, Manifest
from tests.vault.configuration.canned import hub
from tests.vault.snapshots.files import FakeKms, field, seal, state, varint
from tests.vault.snapshots.makes import NOW, manifest_of, signer

SPEC = hub()
MANIFEST = manifest_of(b"content", canary=Canary("secret/data/sightline/canary", "ab"))
GOOD = RestoredData(
    "c1",
    "vault",
    frozenset({"root", "default", *(policy.name for policy in SPEC.policies)}),
    {f"{mount.path}/": mount.type for mount in SPEC.mounts},
    "ab",
)


class Heard(Dogstatsd):
    """Records what is sent."""

    def __init__(self) -> None:
        super().__init__("")
        self.metrics: dict[str, float] = {}
        self.events: list[tuple[str, str, str]] = []

    def gauge(self, name: str, value: float, tags: object = ()) -> None:
        del tags
        self.metrics[name] = value

    def count(self, name: str, value: float = 1, tags: object = ()) -> None:
        del tags
        self.metrics[name] = value

    def event(self, title: str, text: str, *, alert: str = "info", tags: object = ()) -> None:
        del tags
        self.events.append((title, text, alert))


def outcome(*, ok: bool) -> DrillResult:
    findings = () if ok else tuple(check_restored(replace(GOOD, canary=""), MANIFEST, SPEC, "here"))
    return DrillResult(MANIFEST, "raft/x.snap", NOW, 300, 8.5, GOOD, findings)


@pytest.mark.parametrize(
    ("restored", "manifest", "code", "words"),
    [
        (GOOD, MANIFEST, "", ""),
        (replace(GOOD, canary=""), MANIFEST, NOT_RESTORED, "is missing"),
        (replace(GOOD, canary="cd"), MANIFEST, NOT_RESTORED, "is another"),
        (GOOD, replace(MANIFEST, canary=None), NOT_RESTORED, "no canary in the manifest"),
        (replace(GOOD, policies=GOOD.policies - {"orders"}), MANIFEST, NOT_RESTORED, "missing policy orders"),
        (replace(GOOD, mounts={}), MANIFEST, NOT_RESTORED, "the mount `secret` is not of type kv: it is missing"),
        (replace(GOOD, cluster_id="c2"), MANIFEST, OTHER_CLUSTER, "the restored cluster ID is c2"),
        (replace(GOOD, cluster_name="x"), MANIFEST, OTHER_CLUSTER, "the snapshot is from `x`, not `vault`"),
        (GOOD, replace(MANIFEST, cluster_name="x"), OTHER_CLUSTER, "the snapshot is from `x`, not `vault`"),
    ],
)
def test_restored_data_is_compared_with_the_manifest_and_the_spec(
    restored: RestoredData, manifest: Manifest, code: str, words: str
) -> None:
    """Canary, policies, mounts and the cluster itself: each that is not as promised is a finding."""
    found = check_restored(restored, manifest, SPEC, "here")
    assert {each.code for each in found} == ({code} if code else set())
    assert not words or words in found[0].message


def test_the_objectives_come_from_the_spec() -> None:
    """15 minutes and 120 seconds, to the second."""
    assert check_objectives(SPEC, "here", 900, 120) == []
    assert [each.code for each in check_objectives(SPEC, "here", 901, 121)] == [OBJECTIVE_MISSED, OBJECTIVE_MISSED]
    assert [each.code for each in check_objectives(SPEC, "here", 0, None)] == []


@pytest.mark.parametrize("ok", [True, False])
def test_the_report_is_signed_and_sent(ok: bool) -> None:  # noqa: FBT001 - a parameter of the test
    """The statement is about the snapshot's file; counts, times and an event go to Datadog."""
    key, heard, went = signer(), Heard(), outcome(ok=ok)
    signed = reports.sign(went, [key])
    statement = intoto.verified(
        signed, [key.verifier()], predicate_type=reports.PREDICATE, where="here", digest=MANIFEST.sha256
    )
    assert statement.predicate["ok"] is ok
    assert json.loads(json.dumps(statement.predicate)) == reports.plain(went)
    reports.report_drill(went, signed, heard)
    counted = DRILL_PASSED if ok else DRILL_FAILED
    assert heard.metrics == {counted: 1, DRILL_AGE: 300, DRILL_SECONDS: 8.5}
    assert heard.events[0][2] == ("success" if ok else "error")
    assert ("VLT305" in heard.events[0][1]) is not ok


@pytest.mark.parametrize("size", [1, 100, 10**6])
def test_the_recovery_key_is_found_in_the_state_and_opened_by_kms(size: int) -> None:
    """Wherever the pieces break; a state without it, or no state at all, says so."""
    kms = FakeKms()
    entry = field(1, recovery_key.ENTRY) + field(2, seal(b"k" * 32, kms))
    content = state(1, 300) + varint(len(entry)) + entry + state(2)
    found = recovery_key.RecoveryKey()
    found.find(content[at : at + size] for at in range(0, len(content), size))
    assert found.open(kms) == b"k" * 32
    for other in (state(1), b"\xff" * 40, b""):
        missing = recovery_key.RecoveryKey()
        missing.find(iter([other]))
        with pytest.raises(SnapshotError, match="no recovery key"):
            missing.open(kms)


def test_shares_are_points_of_a_constant_polynomial() -> None:
    """One is the key itself; several are the key at different points, as Vault's own shares have their point last."""
    assert recovery_key.shares(b"ab", 1) == ["6162"]
    assert recovery_key.shares(b"ab", 3) == ["616201", "616202", "616203"]
