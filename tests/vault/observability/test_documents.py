"""What the spec renders for Datadog is taken by the project's own checks, fires, recovers, and leads to a runbook."""

import json
import shutil
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from sightline_dashboards import checks as board_checks
from sightline_datadog.checks import check
from sightline_datadog.document_files import read, write
from sightline_datadog.references import check_references
from sightline_datadog.testing.report import run_files
from sightline_slo.compiler import compile_specs
from sightline_vault.model.cluster import VaultClusterSpec
from sightline_vault.model.derived_names import Naming
from sightline_vault.observability import monitors, slos
from sightline_vault.observability.datadog_agent import (
    RULES,
    helm_values,
    operator_patch,
    pipeline,
    pod_annotations,
    token_agent,
)
from sightline_vault.observability.metric_map import metrics
from sightline_vault.render.output_files import render_observability
from sightline_vault.render.values import arguments
from tests.vault.observability.events import hub, minimal, spec_of

HERE = Path(__file__).parent
RUNBOOKS = Path(__file__).resolve().parents[3] / "docs" / "runbooks" / "vault"


def openbao() -> VaultClusterSpec:
    """Return the golden cluster on OpenBao."""
    spec = hub()
    return replace(spec, software=replace(spec.software, product="openbao"))


def rendered(spec: VaultClusterSpec, folder: Path) -> Path:
    """Write the part as `sightline vault render` does; return the folder of documents."""
    for name, text in render_observability(spec).items():
        path = folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text, encoding="utf-8")
    return folder / "observability" / "datadog"


@pytest.mark.parametrize("spec", [hub(), openbao()], ids=["vault", "openbao"])
def test_the_documents_and_the_dashboard_have_no_findings(spec: VaultClusterSpec, tmp_path: Path) -> None:
    """`sightline datadog check`, the references between them, and what `sightline dashboards` asks of boards."""
    documents, findings, _ = read([rendered(spec, tmp_path)])
    assert [*findings, *check(documents), *check_references(documents)] == []
    assert board_checks.run([document for document in documents if document.kind == "dashboard"]) == []
    kinds = {document.kind for document in documents}
    assert kinds == {"monitor", "slo", "dashboard"}


@pytest.mark.parametrize("spec", [hub(), openbao()], ids=["vault", "openbao"])
def test_the_objectives_have_no_finding(spec: VaultClusterSpec) -> None:
    """`sightline slo validate` on the rendered file."""
    made = compile_specs({"slos.yaml": render_observability(spec)["observability/slos.yaml"]})
    assert made.findings == ()
    assert len(made.slos) == 2
    assert {document.key for document in made.documents if document.kind == "slo"} == {*slos.keys(spec)}


@pytest.mark.costly
@pytest.mark.slow
def test_every_monitor_fires_and_recovers_and_calls_whom_it_should(tmp_path: Path) -> None:
    """`sightline datadog test --require-fired` on monitors.test.yaml."""
    (tmp_path / "documents").mkdir()
    write(tmp_path / "documents", monitors.documents(hub()))
    shutil.copy(HERE / "monitors.test.yaml", tmp_path)
    report = run_files([tmp_path / "monitors.test.yaml"], "*")
    assert not report.failed, "\n".join(report.lines(timeline=False))
    assert not report.findings
    assert not report.never_fired
    expected = (tmp_path / "monitors.test.yaml").read_text()
    for each in monitors.documents(hub()):
        assert f"monitor: {each.key}" in expected, each.key


def test_every_monitor_and_objective_leads_to_a_runbook_that_is_there() -> None:
    """The link in the message ends in a page of docs/runbooks/vault."""
    pages = {each.stem for each in RUNBOOKS.glob("*.md")}
    spec = hub()
    named = {each.runbook for each in monitors.list_monitors(spec)}
    assert named <= pages, named - pages
    for document in monitors.documents(spec):
        assert Naming(spec).runbook("x").removesuffix("x.md") in document.body["message"]
    for slo in slos.slos(spec)["slos"]:
        assert slo["runbook"].rpartition("/")[2].removesuffix(".md") in pages


def test_openbao_has_no_monitor_on_what_it_does_not_measure() -> None:
    """Its metrics are Vault's but for a few."""
    lacking = [each.datadog for each in metrics().values() if not each.openbao]
    text = json.dumps([each.body for each in monitors.documents(openbao())]) + json.dumps(slos.slos(openbao()))
    assert lacking
    assert not [each for each in lacking if each in text]


def test_the_agent_asks_over_tls_with_a_token_and_takes_no_event_unscrubbed() -> None:
    """The annotations name CA, token file and rules; what the check does not know by itself is given to it."""
    pod = pod_annotations(hub())
    checks: dict[str, Any] = json.loads(pod["ad.datadoghq.com/server.checks"])
    (instance,) = checks["vault"]["instances"]
    assert instance["api_url"].startswith("https://")
    assert instance["tls_verify"] is True
    assert instance["allow_redirects"] is False
    assert "metrics" not in arguments(hub())
    assert instance["client_token_path"] == token_agent(hub())["auto_auth"]["sinks"][0]["sink"]["config"]["path"]
    assert {"vault_autopilot_healthy": "vault.autopilot.healthy"} in instance["extra_metrics"]
    assert json.loads(pod["ad.datadoghq.com/server.logs"])[0]["log_processing_rules"] == list(RULES)
    assert json.loads(pod["ad.datadoghq.com/audit-file.logs"])[0]["source"] == "vault-audit"


def test_the_agents_role_reads_metrics_and_nothing_else() -> None:
    """The role that the token agent logs in by is the spec's, bound to the Agent's account."""
    spec = hub()
    name = token_agent(spec)["auto_auth"]["method"]["config"]["role"]
    (role,) = [each for each in spec.roles if each.name == name]
    (policy,) = [each for each in spec.policies if each.name in role.policies]
    assert {path: [*rights] for path, rights in policy.paths.items()} == {"sys/metrics": ["read"]}


def test_the_pipeline_maps_fields_that_records_have_and_parses_nothing() -> None:
    """Only remappers: a parser would mean that something is sent unscrubbed."""
    kinds = {processor["type"] for processor in pipeline(hub())["processors"]}
    assert all(kind.endswith("-remapper") for kind in kinds)
    assert {"date-remapper", "status-remapper", "trace-id-remapper", "attribute-remapper"} <= kinds


def test_a_minimal_spec_is_monitored_without_a_token_for_the_agent() -> None:
    """The sidecar logs in as the servers' account, may only read metrics, and sends to the Agent's Service."""
    spec = spec_of(minimal())
    assert "ad.datadoghq.com/server.checks" not in pod_annotations(spec)
    options = dict(metric.split("=") for metric in arguments(spec)["metrics"][3:])
    (role,) = [each for each in spec.roles if each.name == options["--login"]]
    (policy,) = [each for each in spec.policies if each.name in role.policies]
    assert (role.service_accounts, dict(policy.paths)) == ((Naming(spec).service_account,), {"sys/metrics": ("read",)})
    service = options["--statsd"].partition(".")[0]
    assert helm_values(spec)["agents"]["localService"]["overrideName"] == service
    assert operator_patch(spec)["spec"]["global"]["localService"]["nameOverride"] == service


@pytest.mark.parametrize(
    ("fields", "key", "expected"),
    [
        ({"seal": {"key": "seal", "probe_every_s": 120}}, "kms", "min(last_4m)"),
        ({"snapshots": {"bucket": "saves", "drill_schedule": "0 4 * * 0-6"}}, "drill-missing", "sum(last_2d)"),
        ({"snapshots": {"bucket": "saves", "drill_schedule": "0 4 * * 1"}}, "drill-missing", "sum(last_8d)"),
        ({"snapshots": {"bucket": "saves", "drill_schedule": "0 4 1 * *"}}, "drill-missing", "sum(last_1mo)"),
    ],
)
def test_a_slower_schedule_is_not_missing_data(fields: dict[str, Any], key: str, expected: str) -> None:
    """The window of the monitor follows the spec."""
    spec = spec_of(minimal(**fields))
    assert next(each for each in monitors.list_monitors(spec) if each.key == key).query.startswith(expected)
    assert list(check(monitors.documents(spec))) == []


def test_one_slow_request_of_an_idle_cluster_is_not_a_slow_api(tmp_path: Path) -> None:
    """The 99th percentile is then that of the snapshots alone. The same latency under load pages."""
    rendered(hub(), tmp_path)
    tags, name = ["env:prod", "service:vault"], "vault.vault.core.handle.request"
    tests = [
        {
            "name": f"{requests} requests a minute",
            "lasts": "20m",
            "series": [
                {"metric": f"{name}.quantile", "tags": [*tags, "quantile:0.99"], "type": "gauge", "values": "900x20"},
                {"metric": f"{name}.count", "tags": tags, "type": "count", "values": f"{requests}x20"},
            ],
            "expect": [{"monitor": "vault-latency-page-fast", "states": {"16m": state}}],
        }
        for requests, state in ((5, "OK"), (100, "ALERT"))
    ]
    for path in (tmp_path / "observability" / "datadog").iterdir():
        if path.name not in {"slo.vault-latency.json", "monitor.vault-latency-page-fast.json"}:
            path.unlink()
    (tmp_path / "a.test.yaml").write_text(json.dumps({"documents": "observability/datadog", "tests": tests}))
    report = run_files([tmp_path / "a.test.yaml"], "*")
    assert not report.failed, "\n".join(report.lines(timeline=True))
    assert not report.findings
