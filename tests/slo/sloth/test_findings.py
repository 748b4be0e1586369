"""Sightline's own warnings about Sloth's specs."""

import json
from pathlib import Path

import pytest
import yaml

from sightline_slo.backends.support import Fidelity, verdict
from sightline_slo.compiler import compile_specs
from sightline_slo.model import Backend, Severity
from tests.slo.sloth.command import CRD, OPENSLO, SPEC, sloth


@pytest.fixture
def spec(tmp_path: Path) -> Path:
    """Where a spec is written."""
    return tmp_path / "spec.yaml"


@pytest.mark.parametrize(
    ("text", "good", "bad", "place"),
    [
        (SPEC, "page_alert", "pageAlert", "19:7"),
        (SPEC, "objective", "objectve", "9:5"),
        (SPEC, "labels:\n  owner", "lables:\n  owner", "3:1"),
        (CRD, "pageAlert", "page_alert", "16:9"),
        (CRD, "namespace", "namspace", "5:3"),
        (CRD, "  slos:", "  descripton: x\n  slos:", "8:3"),
        (OPENSLO, "target", "targt", "11:7"),
    ],
)
def test_an_unknown_field_is_a_warning(text: str, good: str, bad: str, place: str, spec: Path) -> None:
    """Sloth ignores it, and the output remains the same."""
    spec.write_text(text.replace(good, bad, 1))
    answer = sloth("generate", "-i", str(spec))
    assert f"{spec}:{place}" in answer.err
    assert "SLO002" in answer.err
    assert "error[" not in answer.err
    assert sloth("generate", "-i", str(spec), "--no-log").err.count("\n") <= 1


def test_repeated_parts_can_be_written_once():
    """With anchors, merge keys and a field of their own, which Sloth ignores."""
    shared = "x-alerting: &shared {page_alert: {labels: {severity: pageteam}}}\n"
    text = shared + SPEC.replace("      name: CartAvailability", "      <<: *shared\n      name: CartAvailability")
    text = text.replace("      page_alert:\n        labels:\n          severity: pageteam\n", "")
    result = compile_specs({"a.yaml": text})
    assert result.findings == ()
    assert result.slos == compile_specs({"a.yaml": SPEC}).slos


@pytest.mark.parametrize("text", [SPEC, CRD])
def test_a_valid_spec_has_no_warnings(text: str, spec: Path) -> None:
    """Neither with Sloth's command line nor with `validate`."""
    text = text.replace('{service="cart"}[{{.window}}]))', '{service="cart"}[{{.window}}])) > 0')
    spec.write_text(text)
    assert sloth("generate", "-i", str(spec)).err == ""
    assert compile_specs({str(spec): text}).findings == ()


@pytest.mark.parametrize(
    ("text", "why"),
    [
        (yaml.safe_dump({"apiVersion": "v1", "kind": "List", "items": [yaml.safe_load(CRD)]}), "a list of objects"),
        (json.dumps(yaml.safe_load(CRD)), "JSON"),
        ("\ufeff" + SPEC, "a file with a byte order mark"),
        (CRD.replace("\n", "\r\n"), "Windows line endings here"),
        (CRD.replace("ServiceLevel\n", "ServiceLevel # ours\n"), "this form of `version:`, `apiVersion:` or `kind:`"),
    ],
)
def test_why_sloth_does_not_recognise_a_spec(text, why, spec):
    """Its own message does not tell, and Sightline reads the spec."""
    spec.write_bytes(text.encode())
    answer = sloth("generate", "-i", str(spec))
    assert answer.code == 1
    assert f"warning[SLO001]: Sloth does not read {why}\n" in answer.err
    assert answer.err.count("warning[") == 1


def test_an_alert_that_cannot_fire_is_reported(spec: Path) -> None:
    """With an objective of 90 %, the burn rate never reaches 14.4."""
    spec.write_text(SPEC.replace("99.9", "90"))
    assert "can never fire" in sloth("validate", "-i", str(spec)).err


def test_a_sloth_spec_is_read_into_the_common_model() -> None:
    """With Google's windows, and only for Prometheus."""
    (slo,) = compile_specs({"a.yaml": SPEC}).slos
    assert (slo.key, slo.objective, slo.labels["owner"]) == ("cart-availability", 99.9, "shop")
    assert slo.alerts[Severity.PAGE].labels == {"severity": "pageteam"}
    assert [window.burn_rate for window in slo.windows] == [14.4, 6, 3, 1]
    assert verdict(slo, Backend.PROMETHEUS).kind is Fidelity.EXACT
    assert verdict(slo, Backend.DATADOG).kind is Fidelity.UNSUPPORTED


def test_numbers_in_labels_are_only_accepted_in_sloths_own_format() -> None:
    """Kubernetes rejects them."""
    assert compile_specs({"a.yaml": SPEC.replace('"2"', "2")}).findings == ()
    labels = CRD.replace("  service: cart", "  service: cart\n  labels: {tier: 2}")
    assert [finding.code for finding in compile_specs({"a.yaml": labels}).findings] == ["SLO004"]


def test_a_budget_without_traffic_is_one_warning(spec):
    """Sloth divides by zero then; most specs are written like this."""
    spec.write_text(SPEC)
    for command in ("generate", "validate"):
        warned = sloth(command, "-i", str(spec)).err
        assert warned.count("warning[") == 1
        assert "SLO034" in warned
        assert "`cart-availability`" in warned
    assert sloth("generate", "-i", str(spec), "--no-log").err == ""
    assert compile_specs({str(spec): SPEC}).findings == ()


@pytest.mark.parametrize(
    ("good", "bad", "code"),
    [
        (
            "avg_over_time(cart_errors:ratio[{{.window}}])",
            "sum(rate(a[{{.window}}])) / sum(rate(b[{{.window}}]))",
            "SLO034",
        ),
        ("name: CartAvailability", "name: CartAvailability\n        annotations: {a: '{{x}}'}", "SLO038"),
        ("avg_over_time(cart_errors:ratio[", "avg_over_time(cart_errors:ratio{le='1'}[", "SLO045"),
    ],
)
def test_what_the_checks_say_of_queries_and_alerts_is_a_warning(good, bad, code, spec):
    """Also if nothing else is odd."""
    spec.write_text(CRD.replace("disable: true", "labels: {a: b}").replace(good, bad))
    assert f"warning[{code}]" in sloth("generate", "-i", str(spec)).err


@pytest.mark.parametrize(("label", "warned"), [("owner", True), ("severity", True), ("channel", True), ("job", False)])
def test_labels_that_the_rules_overwrite_are_reported(label, warned, spec):
    """Prometheus refuses series that only differ in a label that is set for all of them."""
    spec.write_text(SPEC.replace("sum(", f"sum by ({label}) ("))
    found = sloth("generate", "-i", str(spec)).err
    assert (f"set the label `{label}`" in found) == warned
