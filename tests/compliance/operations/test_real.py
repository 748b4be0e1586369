"""The checks of the running system, against the real local backend and a real Vault."""

import json
import os
import subprocess
import time
from datetime import UTC, datetime

import pytest

from sightline_compliance.checking import NotConfiguredError
from sightline_core.cli import run as run_command
from sightline_secops.runtime.health import Health, build_series
from tests.compliance.operations.company.writing import write
from tests.compliance.operations.running import change_section, run, write_section
from tests.support.paths import SIGHTLINE
from tests.support.servers.fixtures import require
from tests.support.waiting import wait_until
from tests.vault.configuration.canned import HUB
from tests.vault.configuration.test_real_vault import done, planned
from tests.vault.observability.backend import call, serving
from tests.vault.one_node import model_for, one_node, root_client
from tests.vault.snapshots.estates import estate
from tests.vault.snapshots.test_real_snapshots import program

pytestmark = [pytest.mark.real_servers, pytest.mark.timeout(240)]

LIVE = (
    "monitors-deployed", "monitors-notify", "monitor-runbooks", "alerts-resolved", "slos-met", "deployment-gates",
    "audit-logs-arrive", "clocks-synchronised", "detector-running", "incidents-triaged",
)  # fmt: skip
INCIDENT = {
    "id": "one", "revision": 1, "status": "raised", "severity": "high", "score": 9, "actor": "user-17", "kind": "user",
    "group": "", "start": 1, "end": 2, "title": "", "techniques": [], "reasons": [], "profile": [], "next_step": "",
    "timeline": [], "event_count": 1, "feedback": [],
}  # fmt: skip


def list_problems(name, root, environ=None):
    return list(run(name, root, datetime.now(UTC), environ).problems)


def write_documents(root):
    """Add an SLO and a gate for billing to the company's monitor."""
    query = {"numerator": "sum:billing.good{*}.as_count()", "denominator": "sum:billing.all{*}.as_count()"}
    rule = {"gate_id": "${deployment_gate:billing}", "name": "quiet", "type": "monitor", "dry_run": False}
    documents = {
        "slo": {"name": "Billing", "type": "metric", "query": query, "thresholds": [{"timeframe": "7d", "target": 99}]}
        | {"tags": ["service:billing", "env:prod"]},
        "deployment_gate": {"service": "billing", "env": "prod", "identifier": "default", "dry_run": False},
        "deployment_rule": rule | {"options": {"query": "service:billing"}},
    }
    for kind, body in documents.items():
        write(root, f"monitors/{kind}.billing.json", json.dumps(body))


def send(address, *points):
    at = int(time.time()) - 30
    series = [
        {"metric": name, "type": kind, "points": [{"timestamp": at, "value": value}], "tags": ["env:prod", "host:a"]}
        for name, kind, value in points
    ]
    call(address, "/api/v2/series", {"series": series})


def test_the_checks_read_the_local_backend(root):
    """All pass on what the toolkit pushed and sent; a monitor that really alerts for too long fails its check."""
    write_documents(root)
    with serving(root) as addresses:
        address = addresses["api"]

        def point_at_backend(section):
            section["datadog"]["address"] = section["console"] = address
            section["services"] = {"billing": {"owner": "Team Checkout"}}
            section["limits"] = {"alert": "1s"}

        change_section(root, point_at_backend)
        assert len(list_problems("monitors-deployed", root)) == 4
        push = [SIGHTLINE, "datadog", "push", str(root / "operations/monitors"), "--project", "shop", "--yes"]
        environ = {**os.environ, "DD_HOST": address, "XDG_CACHE_HOME": str(root / "cache")}
        subprocess.run(push, env=environ, check=True)
        counts = [("billing.good", 1, 999), ("billing.all", 1, 1000), ("vault.audit.events", 1, 7)]
        send(address, *counts, ("billing.logins.failed", 1, 1), ("ntp.offset", 3, -0.2))
        now = time.time() - 30
        health = Health(now, {"vault": 7}, 0, {"vault": now}, in_shadow=False)
        call(address, "/api/v2/series", {"series": build_series(health, Health(now - 30), 0, "prod", now)})
        call(address, "/api/local/v1/security/incidents", {"incidents": [INCIDENT]})
        verdict = {"verdict": "attack", "revision": 1, "author": "analyst", "note": "Confirmed."}
        call(address, "/api/local/v1/security/incidents/one/triage", verdict)

        def list_all():
            try:
                return {name: found for name in LIVE if (found := list_problems(name, root))}
            except NotConfiguredError as error:  # until the monitors are first evaluated
                return {"no evidence": error}

        wait_until(lambda: not list_all(), list_all, deadline_s=90)
        assert run("incidents-triaged", root, datetime.now(UTC)).facts["verdicts"] == {"attack": 1}
        send(address, ("billing.logins.failed", 1, 500))
        wait_until(lambda: list(list_all()) == ["alerts-resolved"], list_all, deadline_s=90)


@pytest.mark.costly
def test_the_logs_of_real_jobs_are_evidence(tmp_path, moto, monkeypatch, capsys):
    """A snapshot of a real Vault is taken and restored, and the checks verify what the jobs printed."""
    require("vault")
    with estate(tmp_path / "estate", moto) as made:
        for name, value in made.environ.items():
            monkeypatch.setenv(name, value)
        for job, options in (("take", made.asking), ("drill", [*made.trusting, program()])):
            monkeypatch.setenv("VAULT_TOKEN", made.cluster.root)
            assert run_command(["vault", "snapshot", job, made.model, *made.signing, *options]) == 0
            (tmp_path / f"{job}.log").write_text("".join(capsys.readouterr()))
    files = {"snapshots": ["take.log"], "drills": ["drill.log"], "public_keys": ["estate/key.pem.pub"]}
    write_section(tmp_path, {"vault": {"spec": "estate/cluster.yaml", **files}})
    assert (list_problems("vault-snapshots", tmp_path), list_problems("vault-restore-drill", tmp_path)) == ([], [])
    assert run("vault-restore-drill", tmp_path, datetime.now(UTC)).facts["restored"]["policies"] > 0


@pytest.mark.costly
def test_a_change_by_hand_in_a_real_vault_is_drift(tmp_path, moto):
    """Before it, only what a server outside of a pod cannot have differs from the spec."""
    with one_node(tmp_path / "vault", moto) as cluster:
        site, client = cluster.nodes[0].site, root_client(cluster)
        write_section(tmp_path, {"vault": {"spec": str(HUB), "address": site.api}})
        environ = {"VAULT_TOKEN": cluster.root, "VAULT_CACERT": str(site.ca)}
        assert done(planned(client, model_for(cluster.nodes[0])), client) == []
        known = {
            f"{name} differs from the spec" for name in ("audit file", "audit stdout", "auth-config kubernetes/hub")
        }
        assert set(list_problems("vault-drift", tmp_path, environ)) == known
        client.write("sys/policies/acl/backdoor", {"policy": 'path "*" { capabilities = ["read"] }'})
        assert set(list_problems("vault-drift", tmp_path, environ)) == {*known, "policy backdoor is not in the spec"}
        client.write("identity/group", {"name": "everybody", "policies": ["admin"]})
        assert "identity-group everybody is not in the spec" in list_problems("vault-drift", tmp_path, environ)
        client.write("sys/policies/acl/backdoor", {"policy": 'path "identity/*" { capabilities = ["deny"] }'})
        token = client.write("auth/token/create", {"policies": ["admin", "backdoor"]})["auth"]["client_token"]
        problems = list_problems("vault-drift", tmp_path, environ | {"VAULT_TOKEN": token})
        assert any(problem.startswith("identity groups not checked") for problem in problems)
