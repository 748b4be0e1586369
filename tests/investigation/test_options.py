"""The options of `sightline investigate`."""

import contextlib
import json

import pytest
from hypothesis import given
from hypothesis import strategies as st

from sightline_core.cli import run
from sightline_investigation.cli import parse_time

NOW = 1_780_000_900_000


@pytest.mark.parametrize(
    "text",
    [
        *("15m", "-15m", "now-15m", "14m60s ago", "0.25h", "1780000000", "1780000000000"),
        *("2026-05-28T20:26:40Z", "2026-05-28 22:26:40+02:00", "2026-05-28 20:26:40 UTC"),
    ],
)
def test_the_forms_of_a_time(text):
    assert parse_time(text, NOW) == 1_780_000_000_000


@given(st.text("0123456789-:.+TZmhdw now") | st.datetimes().map(lambda moment: f"{moment}+23:00"))
def test_any_text_is_refused_or_a_time_that_the_database_can_hold(text):
    with contextlib.suppress(ValueError):
        assert 0 < parse_time(text, NOW) * 10**6 < 2**63


@pytest.mark.parametrize(
    ("arguments", "expected"),
    [
        ("--monitor 1 --service a", "use one of"),
        ("--service=", "is empty"),
        ("--files . --slo a", "--files cannot"),
        ("--baseline-files .", "needs --files"),
        ("--files . --baseline-files ./", "must differ"),
        ("--from 5m --to 10m", "before --to"),
        ("--from 2100-01-01T00:00Z", "in the past"),
        ("--from 2026-05-28T20:26", "time zone is missing"),
        ("--to 15", "not a time"),
        ("--format markdown", "either --json or --format"),
    ],
)
def test_wrong_options_are_errors(arguments, expected, capsys, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    assert run(["investigate", "--json", *arguments.split()]) == 2
    assert expected in json.loads(capsys.readouterr().out)["diagnostics"][0]["message"]
