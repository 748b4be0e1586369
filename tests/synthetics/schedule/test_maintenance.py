"""Maintenance windows, from their file to their times."""

import datetime as dt
import json
from pathlib import Path

import pytest

from sightline_core.cli import run
from sightline_core.diagnostic_printer import render
from sightline_synthetics.check_model import Check
from sightline_synthetics.schedule.maintenance import Maintenance, load_maintenance
from tests.support import check_pages

BUY = Check(name="buy", tags=("payments", "web"))


def load(folder: Path, fields: str) -> Maintenance:
    (folder / "maintenance.yaml").write_text(f"version: sightline/v1\nwindows:\n  - {{name: work, {fields}}}\n")
    return load_maintenance(folder, [BUY])


def utc(text: str) -> float:
    return dt.datetime.fromisoformat(f"{text}Z").timestamp()


@pytest.mark.parametrize(
    ("fields", "start", "end"),
    [
        ("start: 2027-01-09 22:00, end: 2027-01-10 02:00", "2027-01-09 22:00", "2027-01-10 02:00"),
        ("start: 2027-07-09T22:00, duration: 1h30m, timezone: Europe/Berlin", "2027-07-09 20:00", "2027-07-09 21:30"),
        ("start: 2027-01-09T22:00-05:00, duration: 1h, timezone: Asia/Tokyo", "2027-01-10 03:00", "2027-01-10 04:00"),
        ("at: 23:30, duration: 1h, days: [Saturday]", "2027-01-09 23:30", "2027-01-10 00:30"),
        ("at: 2:00:00, duration: 3d, days: [fri], timezone: Asia/Kolkata", "2027-01-07 20:30", "2027-01-10 20:30"),
        ("at: 02:00, duration: 1h, days_of_month: [-1]", "2028-02-29 02:00", "2028-02-29 03:00"),
        ("at: 02:00, duration: 1h, days: [tue], days_of_month: [11, 12, 13]", "2027-01-12 02:00", "2027-01-12 03:00"),
        # 02:30 is left out on the first of these days, and occurs twice on the second.
        ("at: 02:30, duration: 20m, days: [sun], timezone: Europe/Berlin", "2027-03-28 01:30", "2027-03-28 01:50"),
        ("at: 02:30, duration: 20m, days: [sun], timezone: Europe/Berlin", "2027-10-31 00:30", "2027-10-31 00:50"),
    ],
)  # fmt: skip
def test_a_window_is_open_from_its_start_to_before_its_end(tmp_path: Path, fields: str, start: str, end: str) -> None:
    (window,) = load(tmp_path, fields).windows
    times = (utc(start) - 86_400, utc(start) - 1, utc(start), utc(end) - 1, utc(end), utc(start) + 4 * 86_400)
    assert [window.is_open(time) for time in times] == [False, False, True, True, False, False]
    assert window.find_next(utc(start) - 3 * 86_400) == window.find_next(utc(end) - 1) == utc(start)


@pytest.mark.parametrize(
    ("fields", "applies"),
    [
        ("journeys: [buy]", True),
        ("journeys: [other]", False),
        ("tags: [api, web], locations: [eu]", True),
        ("tags: [api]", False),
        ("tags: [web], locations: [us]", False),
    ],
)
def test_a_window_needs_one_match_in_each_list(tmp_path: Path, fields: str, *, applies: bool) -> None:
    (window,) = load(tmp_path, f"at: 02:00, duration: 1h, {fields}").windows
    assert window.applies_to(BUY, "eu") is applies


@pytest.mark.parametrize(
    ("fields", "said"),
    [
        ("duration: 1h", "exactly one of `start`, `at`"),
        ("start: 2027-01-09, duration: 1d", "invalid date and time"),
        ("start: 2027-02-30 10:00, duration: 1d", "`2027-02-30 10:00`: day"),
        ("start: 2027-01-09 22:00", "exactly one of `end`, `duration`"),
        ("start: 2027-01-09 22:00, end: 2027-01-09 02:00", "does not end after"),
        ("start: 2027-01-09 22:00, duration: 1h, days: [mon]", "cannot have `days`"),
        ("at: 24:00, duration: 1h", "invalid time of day"),
        ("at: 1330, duration: 1h", "invalid time of day"),
        ("at: 02:00", "missing field `duration`"),
        ("at: 02:00, duration: 0m", "invalid duration"),
        ("at: 02:00, duration: 32d", "at most 31 days"),
        ("at: 02:00, end: 2027-01-09 02:00", "cannot have an `end`"),
        ("at: 02:00, duration: 1h, days: [sundy]", "did you mean `sunday`"),
        ("at: 02:00, duration: 1h, days_of_month: [0]", "invalid day of the month"),
        ("at: 02:00, duration: 1h, timezone: Europe/Berln", "did you mean `Europe/Berlin`"),
        ("at: 02:00, duration: 1h, journeys: []", "`journeys`"),
    ],
)
def test_mistakes_are_findings_and_stop_no_check(tmp_path: Path, fields: str, said: str) -> None:
    loaded = load(tmp_path, fields)
    (finding,) = loaded.findings
    assert (finding.code, loaded.windows) == ("SYN020", ())
    assert said in f"{finding.message} {finding.help}"


@pytest.mark.parametrize("ending", ["\r", "\r\n"])
def test_unquoted_times_are_read_with_any_line_ending(tmp_path: Path, ending: str) -> None:
    lines = ["version: sightline/v1", "windows:", "  - name: work", "    at: 22:30", "    duration: 1h", ""]
    (tmp_path / "maintenance.yaml").write_bytes(ending.join(lines).encode())
    (window,) = load_maintenance(tmp_path, []).windows
    assert window.find_next(utc("2027-01-09 12:00")) == utc("2027-01-09 22:30")


@pytest.mark.parametrize("code", ["SYN020", "SYN021"])
def test_the_pages_of_the_codes(code: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    file = Path("maintenance.yaml")
    file.write_text((check_pages.EXAMPLES / f"{code}.yaml").read_text())
    bad = load_maintenance(Path(), [])
    assert [finding.code for finding in bad.findings] == [code]
    check_pages.hold_answer(code, render(bad.findings, bad.sources, color=False))
    ((_, _, good),) = check_pages.good(code)
    file.write_text(good)
    assert load_maintenance(Path(), []).findings == ()


def test_the_command_shows_windows_and_unknown_names(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    command = ["journeys", "maintenance", "--dir", str(tmp_path)]
    assert run(command) == 3
    load(tmp_path, "start: 2999-01-09 22:00, duration: 1h, journeys: [buy]")
    assert run(command) == 0
    assert "work    planned  2999-01-09T22:00:00Z  2999-01-09T23:00:00Z  journeys buy" in capsys.readouterr().out
    load(tmp_path, "start: 2020-01-09 22:00, duration: 1h, tags: [web]")
    assert run([*command, "--json"]) == 0
    answer = json.loads(capsys.readouterr().out)
    assert (answer["data"][0]["state"], answer["diagnostics"][0]["code"]) == ("over", "SYN021")
    load(tmp_path, "at: noon")
    assert run(command) == 2
