"""`sightline/v1` is read strictly, as its JSON Schema describes."""

import json
import re

import jsonschema
import pytest
import yaml

from sightline_core.cli import run
from sightline_core.spec import json_schema
from sightline_slo.compiler import Options, compile_specs
from sightline_slo.model import Backend, Events, Monitors, Ratio, TimeSlice
from sightline_slo.specs.native.spec import VERSION, FileSpec
from sightline_slo.specs.variables import allow_variables
from tests.slo.native.texts import FULL, codes, compiled, slo

FREE = {"team", "env", "tier", "area", "board", "urgency", "call", "outcome"}
"""Keys whose names are the author's own."""

KEYS = [
    (number, found[0].start(1), found[1])
    for number, line in enumerate(FULL.splitlines())
    for at in [re.finditer(r"(?:^ *(?:- )?|[{,] ?)([a-z_]+): ?", line)]
    for found in ((match, match[1]) for match in at)
    if found[1] not in FREE
]

SCHEMA = json_schema(FileSpec, f"SLOs of a service, {VERSION}", version=VERSION)


def test_a_spec_with_every_field_is_read() -> None:
    """With each kind of SLI and backend, and one unused suppression. Only the first SLO names recipients."""
    answer = compiled(FULL)
    assert [finding.code for finding in answer.findings] == ["SLO023", *["SLO048"] * 5]
    kinds = {each.kind: {backend: type(sli) for backend, sli in each.sli.items()} for each in answer.slos}
    both = dict.fromkeys(Backend, Events)
    assert kinds == {
        "http": both,
        "kpi": both,
        "journey": both,
        "events": both,
        "raw": {Backend.PROMETHEUS: Ratio},
        "time_slice": dict.fromkeys(Backend, TimeSlice),
        "monitor": {Backend.DATADOG: Monitors},
    }
    first, second = answer.slos[:2]
    assert (first.owner, second.owner) == ("payments", "checkout")
    assert (first.period, second.period) == ("30d", "7d")
    assert first.description == "Answered in prod."
    assert [window.budget_percent for window in first.windows] == [2, 10]
    assert [window.burn_rate for window in first.windows] == [14.4, 3]
    assert (len(first.maintenance), len(second.maintenance)) == (2, 1)
    assert first.maintenance[0].start == 1772326800  # two in the morning in Rome is one in UTC


@pytest.mark.slow
@pytest.mark.parametrize(("line", "column", "key"), KEYS)
def test_every_misspelt_field_is_reported(line: int, column: int, key: str) -> None:
    """At its location, with the right name as a suggestion."""
    lines = FULL.splitlines()
    lines[line] = f"{lines[line][:column]}{key}x{lines[line][column + len(key) :]}"
    findings = compile_specs({"a.yaml": "\n".join(lines)}).findings
    if key == "version":  # without it nothing else is read
        assert [finding.code for finding in findings] == ["SLO001"]
        return
    unknown = [finding for finding in findings if finding.code == "SLO002"]
    assert [(each.span.line, each.span.column) for each in unknown if each.span] == [(line + 1, column + 1)]
    assert unknown[0].help == f"did you mean `{key}`?"


def test_numbers_without_a_unit_get_advice_to_add_one() -> None:
    """Quotes alone would not fix a duration, and would leave the unit of a rate unclear."""
    tests = '    tests: [{name: a, traffic: 500, errors: "20%x1h", expect: {page: none}}]\n'
    answer = compile_specs({"a.yaml": slo("http: {measure: latency, within: 300}", more=tests)})
    assert [finding.help for finding in answer.findings] == [
        "use a duration such as 300ms or 2s",
        "add a unit, such as 500/m",
    ]


@pytest.mark.slow
def test_the_schema_accepts_a_valid_spec() -> None:
    """It is a valid JSON Schema itself."""
    jsonschema.Draft202012Validator.check_schema(SCHEMA)
    jsonschema.validate(yaml.safe_load(FULL), SCHEMA)


def test_the_schema_is_printed(capsys: pytest.CaptureFixture[str]) -> None:
    """`sightline schema slo --json-schema` gives it on standard output."""
    assert run(["schema", "slo", "--json-schema"]) == 0
    assert json.loads(capsys.readouterr().out) == allow_variables(
        json_schema(FileSpec, f"SLOs of a service, {VERSION}", version=VERSION)
    )


@pytest.mark.parametrize(
    ("text", "code"),
    [
        (slo("{}"), "SLO005"),
        (slo("http: {}\n      kpi: {total: {metric: shop.carts.created}, within: 1s}"), "SLO005"),
        (slo("http:"), "SLO004"),
        (slo("http: {measure: latency}"), "SLO005"),
        (slo("http: {within: 1s}"), "SLO005"),
        (slo("http: {measure: latency, within: 310ms}"), "SLO019"),
        (slo("http: {measure: latency, within: 3 s}"), "SLO009"),
        (slo("http: {traffic: friends}"), "SLO018"),
        (slo("http: {}", more="    by: [colour]\n"), "SLO019"),
        (slo("kpi: {total: {metric: shop.carts.created}, within: 1s}"), "SLO019"),
        (slo("kpi: {bad: {metric: shop.carts.lost}, total: {metric: shop.carts.created}}"), "SLO019"),
        (slo("journey: {name: '${which}'}"), "SLO007"),
        (slo(more="    period: 1.5d\n"), "SLO009"),
        (slo(more="    period: 14d\n"), "SLO027"),
        (slo(more="    guard: {}\n"), "SLO005"),
        (slo(more="    guard: {min_events: 0}\n"), "SLO004"),
        (slo(more="    guard: {min_events: 1.5}\n"), "SLO004"),
        (slo(more="    labels: {team: 1}\n"), "SLO004"),
        (slo(more="    windows: []\n"), "SLO004"),
        (slo(more="    windows: 5\n"), "SLO004"),
        (slo(more="    maintenance: [{start: noon, duration: 1h}]\n"), "SLO020"),
        (slo(more='    maintenance: [{start: "2026-01-01", duration: 1h, rrule: FREQ=SOMETIMES}]\n'), "SLO020"),
        (slo(more='    maintenance: [{start: "2026-01-01", duration: 1h, rrule: FREQ=SECONDLY}]\n'), "SLO020"),
        (slo(more='    maintenance: [{start: "2026-01-01", duration: 1h, rrule: FREQ=DAILY;INTERVAL=0}]\n'), "SLO020"),
        (slo(more="    suppress: [{code: SLO016, reason: because}]\n"), "SLO018"),
        (slo(objective=".nan"), "SLO004"),
        (slo(objective="null"), "SLO004"),
    ],
)  # fmt: skip
def test_each_error_has_one_code(text: str, code: str) -> None:
    """One error results in one finding."""
    assert codes(text) == [code]


def test_an_invalid_slo_does_not_hide_errors_of_others() -> None:
    """The other SLOs are still checked."""
    text = slo(objective="lots") + slo(objective=100).partition("slos:\n")[2].replace("success", "other")
    answer = compiled(text)
    assert [finding.code for finding in answer.findings] == ["SLO004", "SLO010"]
    assert [each.key for each in answer.slos] == ["pay-other"]


def test_variables_of_the_command_override_those_of_the_file() -> None:
    """In queries, labels and texts."""
    answer = compile_specs({"a.yaml": FULL}, Options(variables={"env": "test"}))
    assert answer.slos[0].description == "Answered in test."
    datadog = answer.slos[3].sli[Backend.DATADOG]
    assert isinstance(datadog, Events)
    assert datadog.total.text == "sum:all{env:test}.as_count()"
