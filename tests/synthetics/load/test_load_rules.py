"""The settings of a load test, and what the command refuses."""

import socket
from pathlib import Path

import pytest

from sightline_core import cli
from sightline_core.errors import SightlineError
from sightline_synthetics.load.launcher import build_environment
from sightline_synthetics.load.settings import LoadSettings


def test_settings_are_passed_by_the_environment() -> None:
    """The settings that locust reads are those of the command line."""
    given = LoadSettings(
        seed=-9, rate=0.5, visits=3, ledger="/a b", traffic="load", report_json=True, think=1.5, duration=0.001,
        thresholds=("GET /a;b,c: p95 <= 3ms", "max < 1s"), user_classes=("A", "B"),
    )  # fmt: skip
    assert LoadSettings.from_env(given.as_env()) == given
    assert LoadSettings.from_env({}) == LoadSettings()


def test_the_environment_overrides_the_locustfile_and_adds_thresholds() -> None:
    own = LoadSettings(rate=5, shape="ramp", thresholds=("max < 1s",))
    given = {"SIGHTLINE_LOAD_RATE": "0", "SIGHTLINE_LOAD_DURATION": "1m30s", "SIGHTLINE_LOAD_THRESHOLDS": "p50 < 9ms"}
    expected = LoadSettings(shape="ramp", duration=90, thresholds=("max < 1s", "p50 < 9ms"))
    assert LoadSettings.from_env(given, own) == expected


@pytest.mark.parametrize(
    ("name", "value", "advice"),
    [
        ("RATE", "nan", "a number from 0"),
        ("RATE", "-1", "a number from 0"),
        ("VISITS", "1.5", "a whole number"),
        ("MAX_FAIL_RATIO", "5", "from 0 to 1"),
        ("MAX_P95_MS", "inf", "a number of 0 or more"),
        ("DURATION", "soon", "such as 90s"),
        ("SHAPE", "wave", "one of steady, ramp"),
        ("RUN_ID", "a\r\nx-evil: 1", "printable"),
    ],
)
def test_an_invalid_variable_is_named(name: str, value: str, advice: str) -> None:
    with pytest.raises(SightlineError) as raised:
        LoadSettings.from_env({f"SIGHTLINE_LOAD_{name}": value})
    assert raised.value.where == f"SIGHTLINE_LOAD_{name}"
    assert advice in raised.value.help


def test_locust_gets_no_settings_of_vendors_or_its_own() -> None:
    """DD_*, OTEL_* and LOCUST_* variables are removed, and so are settings that the command line does not have."""
    environ = {"DD_API_KEY": "x", "OTEL_X": "y", "LOCUST_HOST": "z", "SIGHTLINE_LOAD_RATE": "9", "PATH": "/bin"}
    env = build_environment(environ, LoadSettings(seed=4).as_env({"seed"}))
    assert env == {"PATH": "/bin", "SIGHTLINE_LOAD_SEED": "4"}


@pytest.mark.parametrize(
    ("options", "message"),
    [
        ("", "Missing option '--target'"),
        ("-f missing.py", "does not exist"),
        ("-f a,b.py", "have no comma"),
        ("-f team.py --threshold p95<3", "not a time with its unit"),
        ("-f team.py --tag=--master", "as an option"),
        ("-f team.py --as load", "set SIGHTLINE_TRAFFIC_KEY"),
        ("-f team.py --workers 2 --processes 2", "exclude each other"),
        ("-f team.py --workers 2 --listen 5557", "not HOST:PORT"),
        ("-f team.py --workers 2 --listen 127.0.0.1:{busy}", "cannot listen for workers"),
        ("-f team.py --target http://me:secret@127.0.0.1:{closed}", "no response from the target\n  --> http://127"),
    ],
)
def test_the_command_refuses_before_it_starts_locust(
    options: str, message: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.delenv("SIGHTLINE_TRAFFIC_KEY", raising=False)
    for name in ("team.py", "a,b.py"):
        (tmp_path / name).touch()
    with socket.create_server(("127.0.0.1", 0)) as busy, socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        words = options.format(busy=busy.getsockname()[1], closed=closed.getsockname()[1]).split()
        assert cli.run(["load", "run", *words]) == 2
    assert message in capsys.readouterr().err
