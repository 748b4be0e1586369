"""All errors of a spec are reported together, with their locations."""

import re

import pytest
from hypothesis import given
from hypothesis import strategies as st

from sightline_slo.compiler import Options, compile_specs
from sightline_slo.model import Backend, Events
from tests.slo.specs import BAD, FULL, NOTIFY, TOTAL, spec

KEYS = [
    (number, found[2])
    for number, line in enumerate(FULL.splitlines(), 1)
    if (found := re.match(r"( *(?:- )?)([a-z_]+):", line))
]
FREE = {"team", "env", "tier", "area", "runbook", "urgency", "dashboard"}
"""Keys whose names are the author's own."""


def places(text: str, **others: str) -> list[tuple[str, int, int]]:
    """Return (code, line, column) of every finding of `a.yaml`, and of files by the names of `others`."""
    findings = compile_specs({"a.yaml": text} | {f"{name}.yaml": other for name, other in others.items()}).findings
    return [(finding.code, finding.span.line, finding.span.column) for finding in findings if finding.span is not None]


def test_a_spec_with_every_field_has_no_findings() -> None:
    """In the format `datadog/v1`."""
    assert places(FULL) == []


@pytest.mark.parametrize(("line", "key"), [each for each in KEYS if each[1] not in FREE])
def test_every_misspelt_field_is_reported(line: int, key: str) -> None:
    """At its location, with the right name as a suggestion."""
    lines = FULL.splitlines()
    lines[line - 1] = lines[line - 1].replace(f"{key}:", f"{key}x:", 1)
    findings = compile_specs({"a.yaml": "\n".join(lines)}).findings
    unknown = [each for each in findings if each.code == "SLO002" and each.span is not None and each.span.line == line]
    if key == "version":  # without it nothing else is read
        assert [finding.code for finding in findings] == ["SLO001"]
        return
    assert len(unknown) == 1
    assert unknown[0].span is not None
    assert unknown[0].span.column == lines[line - 1].index(f"{key}x:") + 1
    assert unknown[0].help == f"did you mean `{key}`?"


def test_all_errors_are_reported_together() -> None:
    """Errors of fields, values, queries and alerts in two files, in order."""
    first = spec("Success", objective="lots").replace("    sli:", "    colour: red\n    sli:")
    second = (
        spec("latency", objective=80, period="28d", bad="summ:a{*}.as_count()") + spec("more").partition("slos:\n")[2]
    )
    assert places(first, b=second.replace("total_query: " + TOTAL, "total_query: avg:a{*}", 1)) == [
        ("SLO006", 4, 11),
        ("SLO004", 5, 16),
        ("SLO002", 7, 5),
        ("SLO011", 6, 13),
        ("SLO014", 9, 22),
        ("SLO015", 10, 22),
    ]


@pytest.mark.parametrize(
    ("text", "found"),
    [
        ("", []),
        ("# nothing but a comment\n---\n...\n", []),
        ("null\n", [("SLO001", 1, 1)]),
        ("just words\n", [("SLO001", 1, 1)]),
        ("- a\n- list\n", [("SLO001", 1, 1)]),
        ("version: [datadog/v1]\n", [("SLO001", 1, 10)]),
        (spec(period="soon"), [("SLO009", 6, 13)]),
        ("version: datadog/v1\nservice: pay\nslos: []\n", [("SLO004", 3, 7)]),
        ("version: datadog/v1\nservice: pay\nslos: {a: 1}\n", [("SLO004", 3, 7)]),
        ("version: datadog/v1\nservice: pay\nslos: [1]\n", [("SLO004", 3, 8)]),
        ("version: datadog/v1\nservice: on\nslos:\n", [("SLO003", 1, 1), ("SLO004", 2, 10)]),
        (spec().replace("  - name", "\t- name"), [("CORE001", 4, 1)]),
        (spec(objective=".nan"), [("SLO004", 5, 16)]),
        (spec(objective="true"), [("SLO004", 5, 16)]),
        (spec(objective="0"), [("SLO010", 5, 16)]),
        (spec(objective="99.9999"), [("SLO010", 5, 16)]),
        (spec(bad="1 + 2"), [("SLO015", 9, 22)]),
        (spec(bad=f"'{BAD[:-1]}'"), [("SLO014", 9, 21 + len(BAD))]),
        (spec(more="    alerting:\n      notify: [someone]\n"), [("SLO008", 12, 16)]),
        (spec(more="    alerting:\n      labels: {severity: high}\n"), [("SLO017", 12, 16), ("SLO048", 4, 11)]),
        (spec(more="    alerting:\n      page_alert: {labels: {Team: X}}\n"), [("SLO017", 12, 29), ("SLO048", 4, 11)]),
        ("a: [x]\n" * 2, [("CORE002", 2, 1), ("SLO001", 1, 1)]),
    ],
)  # fmt: skip
def test_invalid_documents(text: str, found: list[tuple[str, int, int]]) -> None:
    """Empty, broken or unexpected ones are reported with code and location."""
    assert sorted(places(text)) == sorted(found)


def test_deep_nesting_is_reported() -> None:
    """Instead of a stack overflow."""
    assert [code for code, _, _ in places("[" * 5000 + "]" * 5000)] == ["CORE004"]


def test_the_suggested_objective_is_valid() -> None:
    """99.9999 has too many decimals, but 100 is no alternative."""
    (finding,) = compile_specs({"a.yaml": spec(objective=99.9999)}).findings
    assert finding.help == "write 99.999"


def test_anchors_and_aliases_are_supported() -> None:
    """Only merge keys are errors."""
    events = f"events: {{error_query: '{BAD}', total_query: '{TOTAL}'}}"
    text = spec(more=f"{NOTIFY}  - name: other\n    objective: 99\n    sli: &sli\n      {events}\n{NOTIFY}")
    text += "  - name: third\n    objective: 99\n    sli: *sli\n" + NOTIFY
    compiled = compile_specs({"a.yaml": text})
    assert compiled.findings == ()
    assert [slo.key for slo in compiled.slos] == ["pay-success", "pay-other", "pay-third"]


def test_all_documents_of_a_file_are_read() -> None:
    """The second one is checked, too."""
    compiled = compile_specs({"a.yaml": f"---\n{spec('one')}---\n# empty\n---\n{spec('two')}..."})
    assert [slo.key for slo in compiled.slos] == ["pay-one", "pay-two"]
    assert places(f"{spec('one')}---\n{spec('one')}") == [("SLO013", 16, 11)]


def test_windows_line_ends_do_not_change_locations() -> None:
    """Carriage returns are not counted."""
    text = spec(objective=100, bad="summ:a{*}.as_count()")
    assert places(text) == places(text.replace("\n", "\r\n"))


def test_duplicate_names_show_both_files() -> None:
    """The later one is reported, with the location of the first."""
    (finding,) = compile_specs({"a.yaml": spec(), "b.yaml": spec()}).findings
    assert finding.code == "SLO013"
    assert str(finding.span) == "b.yaml:4:11"
    assert [str(each.span) for each in finding.related] == ["a.yaml:4:11"]


def test_variables_of_the_command_override_those_of_the_file() -> None:
    """For `--var`."""
    (slo,) = compile_specs({"a.yaml": FULL}, Options(variables={"env": "staging"})).slos
    sli = slo.sli[Backend.DATADOG]
    assert isinstance(sli, Events)
    assert sli.good is not None
    assert sli.good.text == "sum:pay.good{env:staging}.as_count()"


@given(st.text(alphabet="version: datadog/v1\n- []{}slo&*!|>'\"#\t,\x00é%", max_size=120))
def test_any_text_is_read_without_a_crash(text: str) -> None:
    """It has documents, or findings with locations inside of the text."""
    compiled = compile_specs({"a.yaml": text})
    lines = text.count("\n") + text.count("\r") + 2
    assert all(finding.span is not None and finding.span.line <= lines for finding in compiled.findings)
    assert not (compiled.broken and compiled.documents)


@given(st.integers(0, len(FULL) - 1), st.sampled_from(["", "\t", ":", "{", "'", "x", "\n", "- "]))
def test_a_typo_causes_no_crash(at: int, put: str) -> None:
    """One added or removed character results in a spec or in findings with locations."""
    compiled = compile_specs({"a.yaml": FULL[:at] + put + FULL[at + 1 :]})
    assert bool(compiled.documents) != compiled.broken
    assert all(finding.span is not None for finding in compiled.findings)
