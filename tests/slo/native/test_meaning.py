"""How well each backend supports an SLO, and suppressions of findings."""

import datetime as dt
import json
from pathlib import Path

import pytest

from sightline_core.cli import run
from sightline_slo.backends.support import Fidelity, datadog_windows, verdict
from sightline_slo.compiler import Options, compile_specs
from sightline_slo.files.specs import read
from sightline_slo.model import Backend, Events
from tests.slo.native.texts import BOTH, codes, compiled, slo
from tests.slo.specs import SHOP

PROMETHEUS, DATADOG = Backend.PROMETHEUS, Backend.DATADOG

SEMANTIC = [
    (
        "http: {method: POST}",
        (
            'sum(rate(http_server_requests_total{job="pay",http_request_method="POST",traffic="customer",outcome="bad"}'
            "[{{.window}}]))"
        ),
        "sum:http.server.requests{service:pay,http.request.method:post,traffic:customer,outcome:bad}.as_count()",
    ),
    (
        "http: {measure: latency, within: 300ms, route: /checkout}",
        (
            'sum(rate(http_server_request_duration_seconds_bucket{job="pay",http_route="/checkout",traffic="customer",'
            'le="0.3"}[{{.window}}]))'
        ),
        "count(v: v<=0.3):http.server.request.duration{service:pay,http.route:/checkout,traffic:customer}.as_count()",
    ),
    (
        (
            "kpi: {bad: {metric: shop.payments.failed, where: {failure_class: system}},"
            " total: {metric: shop.payments.attempted}}"
        ),
        'sum(rate(shop_payments_failed_total{job="pay",traffic="customer",failure_class="system"}[{{.window}}]))',
        "sum:shop.payments.failed{service:pay,traffic:customer,failure_class:system}.as_count()",
    ),
    (
        "http: {env: prod, traffic: any}",
        (
            'sum(rate(http_server_requests_total{job="pay",deployment_environment_name="prod",outcome="bad"}'
            "[{{.window}}]))"
        ),
        "sum:http.server.requests{service:pay,env:prod,outcome:bad}.as_count()",
    ),
    (
        "kpi: {env: prod, traffic: any, bad: {metric: shop.payments.failed}, total: {metric: shop.payments.attempted}}",
        'sum(rate(shop_payments_failed_total{job="pay",deployment_environment_name="prod"}[{{.window}}]))',
        "sum:shop.payments.failed{service:pay,env:prod}.as_count()",
    ),
    (
        "journey: {name: buy}",
        'sum(rate(sightline_journey_runs_total{journey="buy",outcome="passed"}[{{.window}}]))',
        "sum:sightline.journey.runs{journey:buy,outcome:passed}.as_count()",
    ),
    (
        "journey: {name: buy, within: 10s}",
        (
            'sum(rate(sightline_journey_duration_seconds_bucket{journey="buy",outcome="passed",le=~"10|10\\\\.0"}'
            "[{{.window}}]))"
        ),
        "count(v: v<=10):sightline.journey.duration{journey:buy,outcome:passed}.as_count()",
    ),
]


@pytest.mark.parametrize(("sli", "prometheus", "datadog"), SEMANTIC)
def test_telemetry_slis_have_queries_for_both_backends(sli: str, prometheus: str, datadog: str) -> None:
    """Both are exact."""
    answer = compiled(slo(sli), *BOTH)
    assert answer.findings == ()
    assert {mapping.kind for mapping in answer.mappings} == {Fidelity.EXACT}
    for backend, wanted in ((PROMETHEUS, prometheus), (DATADOG, datadog)):
        found = answer.slos[0].sli[backend]
        assert isinstance(found, Events)
        part = found.bad or found.good
        assert part is not None
        assert part.text == wanted


def test_long_windows_are_converted() -> None:
    """3d/6h at 1 becomes 48h/4h at 1.5, which uses the same 10 % of the budget. It is an error without rewrites."""
    text = slo(more="    windows: google\n")
    answer = compiled(text, DATADOG)
    assert [(finding.code, finding.severity) for finding in answer.findings] == [("SLO022", "warning")]
    assert answer.findings[0].message.endswith("a steady burn rate from 1 to 1.5 never alerts")
    assert answer.findings[0].note == "3d/6h at 1 → 2d/4h at 1.5: both use 10 % of the budget"
    assert [(each.long_s, each.short_s, each.burn_rate) for each in datadog_windows(answer.slos[0])][-1] == (
        48 * 3600,
        4 * 3600,
        1.5,
    )
    assert compiled(text, DATADOG, rewrites=False).broken
    assert codes(text, PROMETHEUS) == []


NIGHTLY = '{start: "2026-01-04T02:00", duration: 1h, rrule: FREQ=DAILY}'


@pytest.mark.parametrize(
    ("text", "backend", "kind", "fix"),
    [
        (slo(more="    period: 28d\n    windows: datadog\n"), DATADOG, Fidelity.UNSUPPORTED, "use 30d"),
        (slo('raw: {error_ratio_query: "a[{{.window}}]"}'), DATADOG, Fidelity.UNSUPPORTED, "query for datadog"),
        (slo("monitor: {ids: ['1']}"), PROMETHEUS, Fidelity.UNSUPPORTED, "query for prometheus"),
        (slo('raw: {error_ratio_query: "a[{{.window}}]"}'), PROMETHEUS, Fidelity.REWRITTEN, "events"),
        (slo(more="    guard: {min_events: 10}\n"), DATADOG, Fidelity.REWRITTEN, "guard"),
        (slo(more="    guard: {min_events: 10}\n"), PROMETHEUS, Fidelity.EXACT, ""),
        (slo(more=f"    maintenance: [{', '.join([NIGHTLY] * 3)}]\n"), DATADOG, Fidelity.UNSUPPORTED, "merge some"),
        (slo(more=f"    maintenance: [{NIGHTLY}]\n"), DATADOG, Fidelity.EXACT, ""),
        (slo(more=f"    maintenance: [{NIGHTLY[:-1]};BYHOUR=2}}]\n"), DATADOG, Fidelity.UNSUPPORTED, "only use"),
        (slo("monitor: {ids: ['1']}", objective=99.955), DATADOG, Fidelity.UNSUPPORTED, "99.95"),
        (slo(more="    by: [http.route]\n"), DATADOG, Fidelity.REWRITTEN, "per group"),
        (
            slo(more='    maintenance: [{start: "2026-01-04T02:00", duration: 1h, rrule: FREQ=MONTHLY}]\n'),
            PROMETHEUS,
            Fidelity.REWRITTEN,
            "UTC",
        ),
        (
            slo(more='    maintenance: [{start: "2026-01-04T02:00", duration: 5m, rrule: FREQ=HOURLY}]\n'),
            PROMETHEUS,
            Fidelity.UNSUPPORTED,
            "UTC",
        ),
        (
            slo(
                more='    maintenance: [{start: "2026-01-04T02:00", duration: 1h, rrule: FREQ=DAILY,'
                " timezone: Europe/Rome}]\n"
            ),
            PROMETHEUS,
            Fidelity.REWRITTEN,
            "daylight saving time",
        ),
    ],
)  # fmt: skip
def test_unsupported_parts_have_a_fix(text: str, backend: Backend, kind: Fidelity, fix: str) -> None:
    """For exact, converted and unsupported SLOs."""
    found = verdict(compiled(text).slos[0], backend)
    assert found.kind is kind
    assert fix in " ".join(reason.fix for reason in found.reasons)
    assert (compiled(text, backend).broken) == (kind is Fidelity.UNSUPPORTED)


SILENT = "    alerting: {page_alert: {disable: true}, ticket_alert: {disable: true}}\n"


def put_by(code: str, until: str = "") -> str:
    more = f', until: "{until}"' if until else ""
    return f"    suppress: [{{code: {code}, reason: it is a report and nothing else{more}}}]\n"


@pytest.mark.parametrize(
    ("more", "found"),
    [
        (SILENT, ["SLO016"]),
        (SILENT + put_by("SLO016"), []),
        (SILENT + put_by("SLO016", "2026-06-30"), []),
        (SILENT + put_by("SLO016", "2026-06-29"), ["SLO024"]),
        (SILENT + put_by("SLO016", "2026-02-31"), ["SLO024"]),
        (put_by("SLO016"), ["SLO023"]),
        (SILENT + put_by("SLO025"), ["SLO023", "SLO016"]),
    ],
)
def test_a_suppression_applies_until_its_last_day(more: str, found: list[str]) -> None:
    """Expired and unused suppressions are findings."""
    answer = compile_specs({"a.yaml": slo(more=more)}, Options(today=dt.date(2026, 6, 30)))
    assert sorted(finding.code for finding in answer.findings) == sorted(found)


@pytest.mark.parametrize(
    ("code", "form", "backends"),
    [("SLO028", "openslo", ()), ("SLO022", "datadog", (DATADOG,))],
)
def test_suppressions_of_other_outputs_are_not_unused(code: str, form: str, backends: tuple[Backend, ...]) -> None:
    """A suppression for one output format is not reported when another one is compiled."""
    guarded = "    guard: {min_events: 20}\n"
    asked = Options(output=form, backends=backends)
    assert code in {finding.code for finding in compile_specs({"a.yaml": slo(more=guarded)}, asked).findings}
    suppressed = {"a.yaml": slo(more=guarded + put_by(code))}
    for options in (asked, Options(), Options(output="prometheus", backends=(PROMETHEUS,))):
        found = {finding.code for finding in compile_specs(suppressed, options).findings}
        assert not found & {code, "SLO023"}
    idle = {"a.yaml": slo("monitor: {ids: ['1']}", more=SILENT + put_by("SLO022") + "")}
    assert "SLO023" in {finding.code for finding in compile_specs(idle, Options()).findings}


@pytest.mark.parametrize("label", ["service", "slo", "severity", "window", "long_window", "short_window"])
def test_reserved_labels_cannot_be_overridden(label: str) -> None:
    """An own label `window` would hide which alert fired."""
    assert codes(slo(more=f"    alerting: {{notify: ['@a'], page_alert: {{labels: {{{label}: x}}}}}}\n")) == ["SLO017"]


@pytest.mark.parametrize("objective", [0, 100, 100.5])
def test_invalid_objectives_are_reported(objective: float) -> None:
    """For every backend, and with windows that are converted for Datadog."""
    made = compile_specs(
        {"a.yaml": slo(objective=objective, more="    windows: google\n")}, Options(backends=tuple(Backend))
    )
    assert "SLO010" in {finding.code for finding in made.findings}


def test_a_window_that_datadog_cannot_reach_is_left_out() -> None:
    """1 over 3 days is reachable with an objective of 30 %, but not 1.5 over 48 hours."""
    answer = compiled(slo(objective=30, more="    windows: google\n" + put_by("SLO012")), DATADOG)
    (finding,) = [each for each in answer.findings if each.code == "SLO022"]
    assert "from 1 to 1.429" in finding.message
    assert {document.kind for document in answer.documents} == {"slo"}


def test_an_invalid_spec_cannot_be_suppressed() -> None:
    """For example an objective without an error budget."""
    assert sorted(codes(slo(objective=100, more=put_by("SLO010")))) == ["SLO010", "SLO023"]


def test_validate_reports_what_a_backend_does_not_support(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    """With --no-rewrites, conversions are errors."""
    spec = tmp_path / "a.yaml"
    spec.write_text(slo(more="    windows: google\n"))
    chosen = ["--backend", "prometheus", "--backend", "datadog", "--json"]
    assert run(["slo", "validate", str(spec), *chosen]) == 0
    (row,) = json.loads(capsys.readouterr().out)["data"]
    assert row["backends"] == {"prometheus": "exact", "datadog": "rewritten"}
    assert run(["slo", "validate", str(spec), "--no-rewrites", *chosen]) == 1


def test_the_shop_is_supported_by_both_backends() -> None:
    """Its SLOs for availability, latency, payments, shipments and journeys."""
    answer = compile_specs(read([str(SHOP)]), Options(backends=BOTH))
    assert answer.findings == ()
    converted = [(mapping.key, mapping.backend) for mapping in answer.mappings if mapping.kind is not Fidelity.EXACT]
    assert converted == [("fulfilment-fulfilment-time", "datadog")]  # its guard
    kinds = {(each.service, each.kind) for each in answer.slos}
    services = {"catalog", "cart", "orders", "payments", "fulfilment", "storefront"}
    assert kinds == {
        *((each, "http") for each in services),
        ("orders", "events"),
        ("payments", "kpi"),
        ("fulfilment", "kpi"),
        ("journeys", "journey"),
    }
    for service in services:
        names = {each.name for each in answer.slos if each.service == service}
        assert {"availability", "latency"} <= names
