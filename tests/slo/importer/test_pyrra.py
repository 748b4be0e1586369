"""`sightline slo import pyrra`: the same selectors, windows and factors; what is lost is said."""

from pathlib import Path

import pytest
import yaml

from sightline_core.cli import run
from sightline_slo.compiler import compile_specs
from sightline_slo.model import Backend, Events, Severity
from tests.support.golden import hold

GOLDEN = Path(__file__).parent / "golden"
EVERY = """\
apiVersion: pyrra.dev/v1alpha1
kind: ServiceLevelObjective
metadata:
  name: shop-requests
  namespace: shop
  labels: {pyrra.dev/team: checkout, prometheus: k8s}
spec:
  description: Requests that were answered.
  target: "99.5"
  window: 4w
  indicator:
    ratio:
      errors: {metric: 'requests_total{job="shop",code=~"5.."}'}
      total: {metric: 'requests_total{job="shop"}'}
      grouping: [route]
  alerting: {name: RequestsFail, absent: false}
---
apiVersion: pyrra.dev/v1alpha1
kind: ServiceLevelObjective
metadata: {name: latency, namespace: shop}
spec:
  target: "99"
  window: 1w
  indicator:
    latency:
      success: {metric: 'duration_seconds_bucket{job="shop",le="0.3"}'}
      total: {metric: 'duration_seconds_count{job="shop"}'}
  performanceOverAccuracy: true
---
apiVersion: pyrra.dev/v1alpha1
kind: ServiceLevelObjective
metadata: {name: native, labels: {pyrra.dev/service: payments}}
spec:
  target: "95"
  window: 28d
  indicator:
    latencyNative: {latency: 200ms, total: {metric: 'duration_seconds{job="payments"}'}}
  alerting: {disabled: true}
---
apiVersion: pyrra.dev/v1alpha1
kind: ServiceLevelObjective
metadata: {name: up, namespace: shop}
spec:
  target: "99.9"
  window: 28d
  indicator: {bool_gauge: {metric: 'probe_success{job="shop"}'}}
"""


def test_every_indicator_is_its_golden_file(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    """A service is a document; the notes say what was not taken along; the product compiles without an error."""
    (tmp_path / "pyrra.yaml").write_text(EVERY)
    assert run(["slo", "import", "pyrra", str(tmp_path / "pyrra.yaml")]) == 0
    captured = capsys.readouterr()
    hold(GOLDEN / "pyrra.yaml", captured.out)
    assert "warning: up: alert on absent metrics not imported" in captured.err
    assert "4 SLOs" in captured.err


def test_what_kubectl_prints_is_read_as_it_is(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    """A list, with all that the API server adds, gives what the objects alone give; a finding points into it."""
    (tmp_path / "pyrra.yaml").write_text(EVERY)
    run(["slo", "import", "pyrra", str(tmp_path / "pyrra.yaml")])
    expected = capsys.readouterr().out
    objects = list(yaml.safe_load_all(EVERY))
    for each in objects:
        each["metadata"] |= {"creationTimestamp": None, "generation": 1, "resourceVersion": "8", "uid": "3f1c"}
        each["status"] = {"type": "PrometheusRule"}
    listed = {"apiVersion": "v1", "kind": "List", "metadata": {"resourceVersion": ""}, "items": objects}
    file = tmp_path / "list.yaml"
    file.write_text(yaml.safe_dump(listed))
    assert run(["slo", "import", "pyrra", str(file)]) == 0
    assert capsys.readouterr().out == expected
    file.write_text(yaml.safe_dump(listed).replace("target: '95'", "tragte: '95'"))
    assert run(["slo", "import", "pyrra", str(file)]) == 1
    line = file.read_text().splitlines().index("    tragte: '95'") + 1
    assert f"{file}:{line}:5" in capsys.readouterr().err


def test_the_windows_are_pyrras(tmp_path: Path) -> None:
    """Over 28 days 14, 7, 2 and 1 within 1h, 6h, 1d and 4d; over a week a quarter of these, in whole minutes."""
    (tmp_path / "pyrra.yaml").write_text(EVERY)
    out = tmp_path / "out"
    assert run(["slo", "import", "pyrra", str(tmp_path / "pyrra.yaml"), "-o", str(out)]) == 0
    assert sorted(each.name for each in out.iterdir()) == ["payments.yaml", "shop.yaml"]
    slos = {slo.key: slo for slo in compile_specs({"a.yaml": (out / "shop.yaml").read_text()}).slos}
    month = [(each.burn_rate, each.long_s // 60, each.short_s // 60, each.severity) for each in slos["shop-up"].windows]
    assert month == [
        (14, 60, 5, Severity.PAGE),
        (7, 360, 30, Severity.PAGE),
        (2, 1440, 120, Severity.TICKET),
        (1, 5760, 360, Severity.TICKET),
    ]
    week = [(window.long_s // 60, window.short_s // 60) for window in slos["shop-latency"].windows]
    assert week == [(15, 1), (90, 8), (360, 30), (1440, 90)]
    sli = slos["shop-requests"].sli[Backend.PROMETHEUS]
    assert isinstance(sli, Events)
    assert sli.bad is not None
    assert sli.bad.text == 'sum by (route) (rate(requests_total{job="shop",code=~"5.."}[{{.window}}]))'
    assert slos["shop-requests"].by == ("route",)
    assert slos["shop-requests"].labels == {"team": "checkout", "job": "shop"}


def test_annotations_and_labels_of_the_alerts_are_kept(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    """Those with Pyrra's prefix are; the others belong to the rule object, and are named."""
    annotations = "annotations: {pyrra.dev/runbook: 'https://r.example/a', pyrra.dev/message: 'Down', other: x}"
    text = EVERY.replace("  namespace: shop\n  labels", f"  namespace: shop\n  {annotations}\n  labels")
    text = text.replace("pyrra.dev/team: checkout", "pyrra.dev/team: checkout, pyrra.dev/route: any, x.pyrra.dev/a: b")
    (tmp_path / "pyrra.yaml").write_text(text)
    assert run(["slo", "import", "pyrra", str(tmp_path / "pyrra.yaml")]) == 0
    captured = capsys.readouterr()
    slo = next(yaml.safe_load_all(captured.out.split("---\n")[1]))["slos"][0]
    assert slo["alerting"]["annotations"] == {"runbook": "https://r.example/a", "message": "Down"}
    # `route` is a group, whose series have the label already. `job` is from the selector.
    assert slo["labels"] == {"team": "checkout", "job": "shop"}
    assert "shop-requests: labels of the PrometheusRule not imported: x.pyrra.dev/a, prometheus" in captured.err
    assert "shop-requests: annotations of the PrometheusRule not imported: other" in captured.err


def test_fields_without_a_counterpart_are_named(tmp_path, capsys):
    text = EVERY.replace("absent: false}", "absentName: Gone}\n  partial_response_strategy: warn")
    (tmp_path / "pyrra.yaml").write_text(text.replace("{name: native,", "{name: native, namespace: billing,"))
    assert run(["slo", "import", "pyrra", str(tmp_path / "pyrra.yaml")]) == 0
    warnings = capsys.readouterr().err
    for name in ("`absentName`", "`partial_response_strategy`", "namespace `billing`"):
        assert f"{name} not imported" in warnings


@pytest.mark.parametrize(("window", "period"), [("1y", "365d"), ("1w3d", "10d"), ("4w", "4w")])
def test_durations_are_those_of_prometheus(window, period, tmp_path, capsys):
    """They can have several parts; a spec has one."""
    text = EVERY.replace("window: 4w", f"window: {window}").replace("latency: 200ms", "latency: 1s500ms")
    (tmp_path / "pyrra.yaml").write_text(text)
    assert run(["slo", "import", "pyrra", str(tmp_path / "pyrra.yaml")]) == 0
    printed = capsys.readouterr().out
    assert f"  period: {period}\n" in printed
    assert "histogram_fraction(0, 1.5, " in printed


def test_the_group_may_be_missing(tmp_path, capsys):
    """Pyrra reads such files from a folder, and its generators write them."""
    (tmp_path / "pyrra.yaml").write_text(EVERY.replace("pyrra.dev/v1alpha1", "v1alpha1"))
    assert run(["slo", "import", "pyrra", str(tmp_path / "pyrra.yaml")]) == 0
    assert "4 SLOs" in capsys.readouterr().err


def test_other_objects_are_skipped(tmp_path, capsys):
    """A folder of manifests has them, too."""
    other = "---\napiVersion: apps/v1\nkind: Deployment\nmetadata: {name: pyrra}\n"
    (tmp_path / "pyrra.yaml").write_text(EVERY + other + other)
    assert run(["slo", "import", "pyrra", str(tmp_path)]) == 0
    assert "2 other Kubernetes objects skipped\n" in capsys.readouterr().err


def test_the_list_of_kustomize_is_skipped(tmp_path):
    """It lies beside the objects, and may lack `apiVersion` and `kind`."""
    (tmp_path / "pyrra.yaml").write_text(EVERY)
    (tmp_path / "kustomization.yaml").write_text("resources: [pyrra.yaml]\n")
    assert run(["slo", "import", "pyrra", str(tmp_path), "-o", str(tmp_path / "out")]) == 0
    (tmp_path / "out" / "kustomization.yaml").write_text("resources: []\n")
    assert run(["slo", "validate", str(tmp_path / "out")]) == 0


def test_the_short_windows_of_an_slo_are_one_warning(tmp_path, capsys):
    """A period of a day has two windows of a minute."""
    (tmp_path / "pyrra.yaml").write_text(EVERY.split("---", maxsplit=1)[0].replace("4w", "1d"))
    assert run(["slo", "import", "pyrra", str(tmp_path / "pyrra.yaml")]) == 0
    warned = capsys.readouterr().err
    assert warned.count("warning[SLO026]") == 1
    assert "windows `fast`, `medium`" in warned


def test_the_bucket_of_all_events_is_no_label(tmp_path, capsys):
    """A latency may count all events in the bucket `+Inf`."""
    every = 'duration_seconds_bucket{job="shop",le="+Inf"}'
    (tmp_path / "pyrra.yaml").write_text(EVERY.replace('duration_seconds_count{job="shop"}', every))
    assert run(["slo", "import", "pyrra", str(tmp_path / "pyrra.yaml")]) == 0
    assert "le: +Inf" not in capsys.readouterr().out


def test_other_severities_are_named(tmp_path, capsys):
    """Once for all objects, because Alertmanager may route by them."""
    text = EVERY.replace("name: RequestsFail,", "name: RequestsFail, severities: {fastBurn: p1, slowBurn: p3},")
    (tmp_path / "pyrra.yaml").write_text(text)
    assert run(["slo", "import", "pyrra", str(tmp_path / "pyrra.yaml")]) == 0
    lines = [line for line in capsys.readouterr().err.splitlines() if "severity=" in line]
    assert sorted(lines) == [
        "warning: alerts with the label severity=critical get severity=page",
        "warning: alerts with the label severity=p1 or critical get severity=page",
        "warning: alerts with the label severity=p3 or warning get severity=ticket",
        "warning: alerts with the label severity=warning get severity=ticket",
    ]


def test_other_commands_name_the_import(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    """Pyrra's objects are no specs."""
    (tmp_path / "pyrra.yaml").write_text(EVERY.partition("---")[0])
    assert run(["slo", "validate", str(tmp_path / "pyrra.yaml")]) == 1
    assert "help: convert it with `sightline slo import pyrra`" in capsys.readouterr().err


@pytest.mark.parametrize(
    ("old", "new", "code"),
    [
        ('target: "99.5"', 'target: "most"', "SLO018"),
        ('target: "99.5"', "target: 99.5", "SLO004"),
        ("window: 4w", "window: 1 month", "SLO009"),
        ("window: 4w", "window: 1m", "SLO009"),
        ("window: 4w", "window: 16h", "SLO009"),
        ("description:", "descriptoin:", "SLO002"),
        ("    ratio:\n", "    rate:\n", "SLO002"),
        ("kind: ServiceLevelObjective", "kind: ServiceLevel", "SLO018"),
        ("latency: 200ms", "latency: fast", "SLO009"),
        ("apiVersion", "  apiVersion", "CORE001"),
    ],
)
def test_an_invalid_object_is_refused(
    old: str, new: str, code: str, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    """With its place, all at once, and nothing is written."""
    (tmp_path / "pyrra.yaml").write_text(EVERY.replace(old, new))
    out = tmp_path / "out"
    assert run(["slo", "import", "pyrra", str(tmp_path / "pyrra.yaml"), "-o", str(out)]) == 1
    assert f"error[{code}]" in capsys.readouterr().err
    assert not out.exists()


def test_an_edited_file_is_not_overwritten(tmp_path: Path) -> None:
    """A second import of the same changes nothing; one into a directory with other content is no answer."""
    (tmp_path / "pyrra.yaml").write_text(EVERY)
    call = ["slo", "import", "pyrra", str(tmp_path / "pyrra.yaml"), "-o", str(tmp_path / "out")]
    assert (run(call), run(call)) == (0, 0)
    (tmp_path / "out" / "shop.yaml").write_text("mine")
    assert run(call) == 2
    assert (tmp_path / "out" / "shop.yaml").read_text() == "mine"
    (tmp_path / "empty.yaml").write_text("")
    assert run(["slo", "import", "pyrra", str(tmp_path / "empty.yaml")]) == 3
