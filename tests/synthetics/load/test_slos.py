"""SLOs become thresholds of the endpoints that they cover."""

from pathlib import Path

import pytest

from sightline_core.errors import SightlineError
from sightline_synthetics.load.measurements import Tally
from sightline_synthetics.load.settings import LoadSettings
from sightline_synthetics.load.slos import read_objectives
from sightline_synthetics.load.verdict import Run, Verdict, evaluate

TIMES = {"GET /items/[id]": 100, "GET /items/search?q=a": 200, "POST /items": 400, "GET /health": 800}
FAST = "measure: latency, within: 300ms"
APM = f"env: prod, operation: flask.request, {FAST}"
MONITOR = "{monitor: {ids: [1]}}"


def check(folder: Path, *slis: str, service: str = "") -> Verdict:
    slos = [f"- name: s{number}\n  objective: 99.9\n  sli: {sli}\n" for number, sli in enumerate(slis)]
    (folder / "slo.yaml").write_text("version: sightline/v1\nservice: ${name}\nslos:\n" + "".join(slos))
    settings = LoadSettings(slos=(str(folder),), slo_service=service, slo_vars=("name=desk",), max_fail_ratio=1)
    tally = Tally()
    for endpoint, ms in TIMES.items():
        method, name = endpoint.split()
        tally.add_request(0, method, name, ms, error="500" * (method == "POST"))
    return evaluate(Run(settings, tally, objectives=read_objectives(settings)))


@pytest.mark.parametrize(
    ("sli", "measured"),
    [
        (f"{{http: {{{FAST}}}}}", [800]),
        (f"{{http: {{{FAST}, route: '/items/:sku'}}}}", [100]),
        (f"{{http: {{{FAST}, route: /items/search}}}}", [200]),
        (f"{{http: {{{FAST}, method: POST}}}}", [400]),
        (f"{{http: {{{FAST}, method: GET}}}}\n  by: [http.route]", [800, 100, 200]),
        (f"{{apm: {{{APM}, resources: ['GET /items/*']}}}}", [200]),
        (f"{{apm: {{{APM}, resources: ['GET items/<int:pk>']}}}}", [100]),
        (f"{{apm: {{{APM}, resources: [get_/items/_id]}}}}", [100]),
        (f"{{apm: {{{APM}, exclude_resources: [GET /health]}}}}", [400]),
        (f"{{apm: {{{APM}, exclude_resources: [get_/health, 'post_*']}}}}", [200]),
    ],
)
def test_an_slo_applies_to_its_requests(tmp_path: Path, sli: str, measured: list[int]) -> None:
    verdict = check(tmp_path, sli)
    assert [result.measured for result in verdict.checks] == measured
    assert (verdict.checks[0].limit.text, verdict.code) == ("p99.9 <= 300 ms (SLO desk-s0)", int(max(measured) > 300))


def test_each_slo_is_checked_or_named(tmp_path: Path) -> None:
    verdict = check(tmp_path, "{http: {}}", MONITOR, "{http: {service: db}}", "{http: {route: /b}}", service="desk")
    assert verdict.reasons == ("all requests: fail_ratio 25.00%, limit 0.10% (SLO desk-s0), set by --slo",)
    assert verdict.notes == (
        "SLO desk-s1: no threshold: an SLI of the kind `monitor` names no requests",
        "SLO desk-s2: no threshold: it is about the service db",
        "SLO desk-s3: not checked: no endpoint matches `* /b`",
    )


def test_an_slo_with_exclusions_is_not_said_to_be_about_all_requests(tmp_path: Path) -> None:
    verdict = check(tmp_path, f"{{apm: {{{APM}, exclude_resources: [GET /health]}}}}")
    assert verdict.reasons[0].startswith("all but GET /health: p99.9 400 ms")


def test_an_slo_replaces_no_default(tmp_path: Path) -> None:
    (tmp_path / "slo.yaml").write_text(
        "version: sightline/v1\nservice: desk\nslos:\n- {name: up, objective: 90, sli: {http: {}}}\n"
    )
    settings = LoadSettings(slos=(str(tmp_path),))
    tally = Tally()
    for number in range(100):
        tally.add_request(0, "GET", "/", 1, error="500" * (number < 3))
    verdict = evaluate(Run(settings, tally, objectives=read_objectives(settings)))
    assert verdict.reasons == ("all requests: fail_ratio 3.00%, limit 1.00%, set by the default of --max-fail-ratio",)


def test_a_run_does_not_pass_with_no_slo_checked(tmp_path: Path) -> None:
    assert check(tmp_path, "{http: {route: /b}}").code == 2


@pytest.mark.parametrize(
    ("slis", "message"),
    [
        ([MONITOR], "no SLO gives a threshold"),
        (["{http: {}}", "{http: {service: db}}"], "several services"),
        (["{http: {}}", "{http: {measure: latency}}"], "invalid SLOs"),
    ],
)
def test_unusable_specs_are_refused(tmp_path: Path, slis: list[str], message: str) -> None:
    with pytest.raises(SightlineError, match=message):
        check(tmp_path, *slis)
