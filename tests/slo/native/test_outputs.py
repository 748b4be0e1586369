"""The output formats: rules that Prometheus loads, and objects that match the vendors' schemas."""

import json
import subprocess
from pathlib import Path
from typing import Any

import promql_parser
import pytest
import yaml

from sightline_core.cli import run
from sightline_datadog.checks import check
from sightline_slo.backends.output import FORMATS, output
from sightline_slo.compiler import compile_specs
from sightline_slo.files.specs import read
from tests.slo.native.texts import FULL, compiled, slo
from tests.slo.specs import SHOP
from tests.slo.status.prometheus import find_promtool

PROMETHEUS = FULL.partition("  - name: monitor")[0].replace(
    "\n        timezone: Europe/Rome", "\n        timezone: Asia/Tokyo"
)
"""Everything that Prometheus supports, in one file."""


def rules(text: str) -> list[dict[str, Any]]:
    """Return the rules that Prometheus would load: those of the first document."""
    ((_, made),) = output("prometheus").files(compiled(text).specs)
    (document,) = yaml.safe_load_all(made)
    return [rule for group in document["groups"] for rule in group["rules"]]


def by_name(text: str) -> dict[str, dict[str, Any]]:
    """Return the rules by the name of their metric, or by the window of their alert."""
    return {each.get("record") or each["labels"].get("window", each["alert"]): each for each in rules(text)}


@pytest.mark.slow
@pytest.mark.parametrize("name", ["prometheus", "prometheus-rule"])
def test_every_rule_is_valid(name: str) -> None:
    """Each file has one document, and every expression is valid PromQL without `{{.window}}`."""
    specs = (*compile_specs(read([str(SHOP)])).specs, *compiled(PROMETHEUS).specs)
    count = 0
    for _, text in output(name).files(specs):
        (document,) = yaml.safe_load_all(text)
        for group in document.get("spec", document)["groups"]:
            for rule in group["rules"]:
                promql_parser.parse(rule["expr"])
                assert "{{" not in rule["expr"]
                count += 1
    assert count > 600


@pytest.mark.real_servers
def test_promtool_loads_all_rules(tmp_path: Path) -> None:
    """It also rejects duplicate rules."""
    tool = find_promtool()
    specs = (*compile_specs(read([str(SHOP)])).specs, *compiled(PROMETHEUS).specs)
    for name, text in output("prometheus").files(specs):
        (tmp_path / name).write_text(text)
        written = sum(len(group["rules"]) for group in yaml.safe_load(text)["groups"])
        command = [tool, "check", "rules", "--lint=all", "--lint-fatal", str(tmp_path / name)]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        assert f"SUCCESS: {written} rules found" in done.stdout, done.stderr


def test_alerts_name_their_service_and_windows() -> None:
    """Each pair of windows has its own rule, with the same threshold for both windows."""
    fast = by_name(slo())["fast"]
    assert fast["labels"] == {
        "service": "pay",
        "slo": "pay-success",
        "severity": "page",
        "window": "fast",
        "long_window": "1h",
        "short_window": "5m",
    }
    chosen = '{service="pay",slo="pay-success",sightline_env=""}'
    assert fast["expr"] == (
        f"slo:sli_error:ratio_rate1h{chosen} > (14.4 * 0.005)\nand\nslo:sli_error:ratio_rate5m{chosen} > (14.4 * 0.005)"
    )


def test_a_guard_counts_over_the_long_window() -> None:
    """Half an event less is enough, because PromQL extrapolates counters."""
    expr = by_name(slo(more="    guard: {min_events: 100, min_failures: 2}\n"))["fast"]["expr"]
    assert expr.endswith(
        '\nand\nslo:sli_total:rate1h{service="pay",slo="pay-success",sightline_env=""} * 3600 > 99.5'
        '\nand\nslo:sli_errors:rate1h{service="pay",slo="pay-success",sightline_env=""} * 3600 > 1.5'
    )


def test_the_error_ratio_of_the_period() -> None:
    """It is the ratio of all events, or with `budget: averaged` the mean of ratios."""
    exact = by_name(slo())["slo:period_error:ratio"]["expr"]
    assert exact.startswith("sum by () (sum_over_time(slo:sli_errors:rate5m{")
    averaged = by_name(slo(more="    budget: averaged\n"))["slo:period_error:ratio"]["expr"]
    assert averaged.startswith("sum by () (sum_over_time(slo:sli_error:ratio_rate5m{")
    assert "count_over_time(slo:sli_error:ratio_rate5m{" in averaged


def test_queries_have_the_labels_of_by() -> None:
    """Spelled as in Prometheus."""
    made = by_name(slo(more="    by: [http.route]\n"))
    assert made["slo:sli_total:rate1h"]["expr"].startswith("sum by (http_route) (rate(")


def test_maintenance_is_excluded_from_errors_and_events() -> None:
    """From the base window, of which longer windows are computed."""
    more = '    maintenance: [{start: "2026-01-04T02:00", duration: 2h, rrule: "FREQ=WEEKLY;BYDAY=SU,WE"}]\n'
    made = by_name(slo(more=more))
    sunday, wednesday = 1767492000, 1767492000 + 3 * 86400
    assert made["slo:maintenance:active"]["expr"] == "\nor\n".join(
        f"((vector(time()) - {start}) % 604800 < 7500 and on () (vector(time()) >= {start})) * 0 + 1"
        for start in (sunday, wednesday)
    )
    for name in ("slo:sli_total:rate", "slo:sli_errors:rate"):
        assert "unless on ()\nslo:maintenance:active{" in made[f"{name}5m"]["expr"]
        base = f'{name}5m{{service="pay",slo="pay-success",sightline_env=""}}[6h]'
        assert made[f"{name}6h"]["expr"] == f"sum by () (sum_over_time({base}))\n/\nsum by () (count_over_time({base}))"


def test_datadog_objects_match_the_schema() -> None:
    """For every kind of SLI, composite monitors and budget alerts."""
    documents = {document.name: document.body for document in compiled(FULL).documents}
    assert check(compiled(FULL).documents) == []
    page = documents["monitor pay-http-page-fast"]
    assert page["type"] == "composite"
    parts = [f"monitor pay-http-page-fast-{part}" for part in ("burn", "events", "failures")]
    assert page["query"] == " && ".join(f"${{monitor:{part.partition(' ')[2]}}}" for part in parts)
    assert all("@" not in str(documents[part]["message"]) for part in parts)
    assert str(page["message"]).endswith("@pagerduty-pay")
    assert "}.as_count() >= 2" in str(documents[parts[2]]["query"])
    assert list(documents).index(parts[2]) < list(documents).index("monitor pay-http-page-fast")
    assert documents["monitor pay-http-budget"]["query"] == 'error_budget("${slo:pay-http}").over("30d") >= 90'
    assert documents["slo pay-slices"]["sli_specification"]["time_slice"]["query_interval_seconds"] == 60
    assert documents["slo pay-monitor"]["monitor_ids"] == [123, 456]


def test_terraform_references_resources() -> None:
    """Templates in messages are escaped."""
    ((_, text),) = output("terraform").files(compiled(FULL).specs)
    resources = json.loads(text)["resource"]
    monitor = resources["datadog_monitor"]["pay-http-page-fast-burn"]
    assert monitor["query"].startswith('burn_rate("${datadog_service_level_objective.pay-http.id}").over("30d")')
    assert monitor["monitor_thresholds"] == {"critical": 14.4}
    count = resources["datadog_service_level_objective"]["pay-events"]["sli_specification"]["count"]
    assert count["good_events_formula"] == "good"
    assert [query["metric_query"]["name"] for query in count["queries"]] == ["good", "total"]
    corrections = resources["datadog_slo_correction"]
    assert corrections["pay-http-1"]["slo_id"] == "${datadog_service_level_objective.pay-http.id}"
    assert corrections["pay-http-1"]["rrule"] == "FREQ=DAILY;COUNT=3"


@pytest.mark.slow
def test_openslo_output_can_be_read(tmp_path: Path) -> None:
    """The shop's SLOs have the same queries after the conversion to OpenSLO v1 and back."""
    assert run(["slo", "compile", str(SHOP), "--backend", "openslo", "-o", str(tmp_path)]) == 0
    before = compile_specs(read([str(SHOP)])).slos
    after = compile_specs(read([str(tmp_path)]))
    assert [finding for finding in after.findings if finding.is_error] == []
    assert {(each.service, each.objective, each.period_s) for each in after.slos} == {
        (each.service, each.objective, each.period_s) for each in before
    }


def test_openslo_does_not_support_slos_of_monitors(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    """This is an error."""
    (tmp_path / "a.yaml").write_text(slo("monitor: {ids: ['1']}"))
    assert run(["slo", "compile", str(tmp_path / "a.yaml"), "--backend", "openslo"]) == 1
    assert "openslo does not support SLOs of monitors" in capsys.readouterr().err


def test_parts_missing_in_openslo_are_reported(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    """As infos, or with --no-rewrites as errors."""
    (tmp_path / "a.yaml").write_text(PROMETHEUS)
    command = ["slo", "compile", str(tmp_path / "a.yaml"), "--backend", "openslo", "-o", str(tmp_path / "out")]
    assert run(command) == 0
    said = capsys.readouterr().err
    for part in (
        "a second data source",
        "a second alert window",
        "minimum counts",
        "maintenance",
        "grouping by labels",
        "alerts on the used error budget",
        "owners",
        "the handles in `notify`",
        "labels and annotations",
    ):
        assert f"`pay-http` is incomplete: openslo does not support {part}" in said
    assert "`pay-raw` is incomplete: openslo does not support averaged budgets" in said
    assert run([*command, "--no-rewrites"]) == 1


@pytest.mark.parametrize("name", FORMATS)
def test_only_generated_files_are_deleted(name: str, tmp_path: Path) -> None:
    """The files of removed SLOs are deleted, other files are kept, and a second run changes nothing."""
    specs, out = tmp_path / "specs", tmp_path / "out"
    specs.mkdir()
    (specs / "a.yaml").write_text(slo())
    (specs / "b.yaml").write_text(slo(more=_CALENDAR).replace("service: pay", "service: gone"))
    command = ["slo", "compile", str(specs), "--backend", name, "-o", str(out)]
    assert run(command) == 0
    before = {file for file in out.rglob("*") if file.is_file()}
    (out / "stranger.txt").write_text("mine")
    (specs / "b.yaml").unlink()
    assert run(command) == 0
    after = {file: file.read_bytes() for file in out.rglob("*") if file.is_file()}
    assert (out / "stranger.txt") in after
    assert not any("gone" in file.name for file in after)
    assert len(before) > len(after) - 1 or name in {"terraform", "alertmanager", "grafana"}
    assert run(command) == 0
    assert {file: file.read_bytes() for file in out.rglob("*") if file.is_file()} == after


_CALENDAR = '    maintenance: [{start: "2026-01-04T02:00", duration: 2h}]\n'


def test_files_outside_of_the_directory_are_not_deleted(tmp_path: Path) -> None:
    """Even if the manifest lists `../precious`."""
    (tmp_path / "precious").write_text("keep")
    out = tmp_path / "out"
    out.mkdir()
    names = ["../precious", str(tmp_path / "precious"), "corrections/../../precious"]
    (out / ".sightline-slo").write_text(json.dumps({"version": 1, "files": {"prometheus": names}}))
    (tmp_path / "a.yaml").write_text(slo())
    assert run(["slo", "compile", str(tmp_path / "a.yaml"), "--backend", "prometheus", "-o", str(out)]) == 0
    assert (tmp_path / "precious").read_text() == "keep"


def test_a_full_disk_leaves_the_old_files(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """No hidden directory remains, and the command fails."""
    (tmp_path / "a.yaml").write_text(slo())
    command = ["slo", "compile", str(tmp_path / "a.yaml"), "--backend", "prometheus", "-o", str(tmp_path / "out")]
    assert run(command) == 0
    before = (tmp_path / "out" / "pay.yaml").read_bytes()
    (tmp_path / "a.yaml").write_text(slo().replace("objective: 99.5", "objective: 99.7"))

    def refuse(_descriptor: int) -> None:
        raise OSError(5, "Input/output error")

    with monkeypatch.context() as patched:
        patched.setattr("sightline_slo.files.staged_files.os.fsync", refuse)
        patched.setattr("sightline_slo.files.output._write_manifest", lambda *_: None)
        assert run(command) == 2
    assert (tmp_path / "out" / "pay.yaml").read_bytes() == before
    assert {each.name for each in (tmp_path / "out").iterdir()} == {"pay.yaml", ".sightline-slo"}
    assert run(command) == 0
    assert (tmp_path / "out" / "pay.yaml").read_bytes() != before


def test_two_backends_share_a_directory(tmp_path: Path) -> None:
    """Each only deletes its own files."""
    (tmp_path / "a.yaml").write_text(slo())
    for name in ("datadog", "prometheus", "datadog"):
        assert run(["slo", "compile", str(tmp_path / "a.yaml"), "--backend", name, "-o", str(tmp_path / "out")]) == 0
    assert (tmp_path / "out" / "pay.yaml").exists()
    assert (tmp_path / "out" / "slo.pay-success.json").exists()
