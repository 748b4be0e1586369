"""The checks of Vault, beyond their seeded violations."""

import json
import re
from datetime import timedelta

import pytest

from sightline_compliance.checking import NotConfiguredError
from sightline_core.errors import SightlineError
from sightline_signing.key_files import generate
from tests.compliance.operations.company import writing
from tests.compliance.operations.company.violations import VAULT, VIOLATIONS
from tests.compliance.operations.running import NOW, change_section, run


def drop(root, field):
    change_section(root, lambda section: section["vault"].pop(field))


def test_a_spec_alone_proves_nothing_about_the_servers(root):
    """What the spec shows completely is still evidence."""
    drop(root, "manifests")
    with pytest.raises(NotConfiguredError, match="the servers' manifests"):
        run("vault-seal", root)
    assert run("vault-token-lifetimes", root).problems == []


def test_manifests_alone_can_fail_a_check_that_they_cannot_pass(root):
    """They do not name the audit devices, but show a missing volume."""
    drop(root, "spec")
    assert run("vault-availability", root).problems == []
    with pytest.raises(NotConfiguredError, match=r"operations\.vault\.spec"):
        run("vault-audit", root)
    VIOLATIONS["vault-audit"](root, NOW)
    assert "VLT113" in run("vault-audit", root).problems[0]


def test_a_suppression_is_shown_until_it_expires(root):
    """Then the check of its subject fails."""
    assert "VLT104 of StatefulSet/vault" in run("vault-tls", root).facts["suppressed"][0]
    writing.replace_text(root, VAULT, "until 2027-12-31", "until 2026-01-01")
    assert "expired" in run("vault-tls", root).problems[0]
    assert run("vault-hardening", root).problems == []


@pytest.mark.parametrize(
    ("file", "old", "new"),
    [(VAULT, 'listener "tcp" {', 'listener "tcp" {{'), ("vault/spec.yaml", "nodes: 3", "nodes: x")],
)
def test_an_unreadable_configuration_does_not_pass(root, file, old, new):
    """Not even a check of another subject."""
    writing.replace_text(root, file, old, new)
    with pytest.raises(SightlineError) as raised:
        run("vault-network", root)
    assert (type(raised.value), f"operations/{file}:" in raised.value.why) == (SightlineError, True)


@pytest.mark.parametrize("name", ["vault-snapshots", "vault-restore-drill"])
def test_what_another_key_signed_is_no_evidence(root, name):
    """However recent it is."""
    assert run(name, root).problems == []
    generate(root / "other.key")
    change_section(root, lambda section: section["vault"].update(public_keys=["other.key.pub"]))
    assert "untrusted" in run(name, root).problems[0]


def test_a_manifest_is_no_drill(root):
    """The same key signs both."""
    change_section(root, lambda section: section["vault"].update(drills=section["vault"]["snapshots"]))
    assert "wrong predicate type" in run("vault-restore-drill", root).problems[0]


def test_the_newest_drill_counts_in_any_form(root):
    """An older failure is history. The output of `--json` is read, too."""
    VIOLATIONS["vault-restore-drill"](root, NOW - timedelta(days=1))
    writing.write_drill(root, NOW, file="vault/drills/a.json")
    report = json.loads((root / "operations/vault/drills/a.json").read_text())
    writing.write(root, "vault/drills/a.json", json.dumps({"version": 1, "data": {"ok": False, "report": report}}))
    assert run("vault-restore-drill", root).problems == []
    assert run("vault-restore-drill", root, NOW + timedelta(days=8)).problems == [
        "the newest drill is 8 days old; the limit is 7d"
    ]


@pytest.mark.parametrize(
    ("hours", "cluster", "problem"), [(1, "vault", "in the future"), (0, "staging", "about another cluster, staging")]
)
def test_a_snapshot_of_another_time_or_cluster_does_not_count(root, hours, cluster, problem):
    """Its signature is valid."""
    writing.write_snapshot(root, NOW + timedelta(hours=hours), cluster)
    assert problem in run("vault-snapshots", root).problems[0]


@pytest.mark.parametrize("text", ["", "error: no response from Vault", "[" * 100_000, '{"data": null}'], ids=len)
def test_the_log_of_a_job_that_failed_is_an_error(root, text):
    """It has nothing signed."""
    writing.write(root, "vault/snapshot.log", text)
    with pytest.raises(SightlineError, match="nothing signed found"):
        run("vault-snapshots", root)


def test_drift_needs_a_token(root):
    """It is taken from the environment of the run."""
    drop(root, "token_file")
    with pytest.raises(SightlineError, match="missing Vault token"):
        run("vault-drift", root)
    assert run("vault-drift", root, environ={"VAULT_TOKEN": "not-a-real-token"}).problems == []


def test_an_open_endpoint_is_no_problem_of_backups(root):
    """The checklist has both in one point."""
    writing.replace_text(root, VAULT, "disable_mlock = true", "disable_mlock = true\n    raw_storage_endpoint = true")
    assert ("VLT147" in run("vault-hardening", root).problems[0], run("vault-storage", root).problems) == (True, [])


@pytest.mark.parametrize("name", ["vault-policies", "vault-token-lifetimes"])
def test_a_spec_without_policies_and_roles_is_no_evidence_about_them(root, name):
    """Nothing in it can be too broad."""
    file = root / "operations/vault/spec.yaml"
    file.write_text(re.sub(r"(?s)\npolicies:.*(?=\noperators:)", "", file.read_text()))
    with pytest.raises(NotConfiguredError, match="nothing to examine"):
        run(name, root)
