"""Probes become API tests without being run; and what the command does with wrong input."""

import json
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from click.testing import CliRunner

from sightline_core.errors import SightlineError
from sightline_datadog.checks import check
from sightline_datadog.document_files import read
from sightline_datadog.documents import Document, Kind
from sightline_synthetics.commands.compile import compile_tests
from sightline_synthetics.datadog_tests.earlier_tests import fill_destination
from sightline_synthetics.datadog_tests.model import Destination
from tests.support.tables import table
from tests.synthetics.datadog_tests.kit import read_tests

PROBES = """\
version: sightline/v1
probes:
  - name: api
    every: 10s
    budget: 5s
    tags: [api]
    http:
      url: /orders
      method: POST
      headers: {Authorization: "Bearer ${secret:api_token}"}
      body: "{}"
      expect:
        status: [200, 201]
        contains: open
        json: {"items[0].state": paid}
        headers: {Content-Type: json}
  - name: certificate
    tls: {min_days: 21}
  - name: name
    dns: {host: shop.example, resolver: 192.0.2.1, expect: [192.0.2.7]}
  - name: database
    tcp: {host: db.shop.example, port: 5432}
  - name: backup
    heartbeat: {period: 1d}
"""
ID = "76636cd1-0000-4aeb-9cfe-51366a8198a2"
OTHER_ID = "76636cd1-1111-4aeb-9cfe-51366a8198a2"
WITH_ID = ("--global-variable", f"API_TOKEN={ID}")


@pytest.fixture
def run(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Callable[..., Any]:
    monkeypatch.setenv("SIGHTLINE_TELEMETRY", "none")
    (tmp_path / "probes.yaml").write_text(PROBES)
    words = ["--dir", str(tmp_path), "--out", str(tmp_path / "out"), "--target", "https://shop.example:8443"]
    return lambda *more: CliRunner().invoke(compile_tests, [*words, *more], standalone_mode=False)


def test_each_type_of_probe(run: Any, tmp_path: Path) -> None:
    done = run(
        "--json", "--location", "aws:eu-west-1", "--location", "pl:office", "--global-variable", f"API_TOKEN={ID}"
    )
    assert done.return_value == 0, done.output
    tests = read_tests(tmp_path / "out")
    assert {name: (test["subtype"], test["config"]["request"]) for name, test in tests.items()} == {
        "api": (
            "http",
            {
                "method": "POST",
                "url": "https://shop.example:8443/orders",
                "headers": {
                    "accept": "*/*",
                    "authorization": "Bearer {{ API_TOKEN }}",
                    "content-type": "application/json",
                },
                "bodyType": "application/json",
                "persistCookies": True,
                "body": "{}",
                "timeout": 5,
            },
        ),
        "certificate": ("ssl", {"host": "shop.example", "port": 8443, "timeout": 10}),
        "database": ("tcp", {"host": "db.shop.example", "port": 5432, "timeout": 10}),
        "name": ("dns", {"host": "shop.example", "dnsServer": "192.0.2.1", "dnsServerPort": 53, "timeout": 10}),
    }
    assert [assertion["target"] for assertion in tests["api"]["config"]["assertions"]] == [
        "^(200|201)$",
        "open",
        {"jsonPath": "$.items[0].state", "operator": "is", "targetValue": "paid"},
        "json",
        5000,
    ]
    assert tests["api"]["config"]["configVariables"] == [{"type": "global", "name": "API_TOKEN", "id": ID}]
    assert [tests["api"]["options"][name] for name in ("tick_every", "min_location_failed")] == [30, 2]
    assert tests["certificate"]["config"]["assertions"][0]["target"] == 21
    assert check(read([tmp_path / "out"])[0]) == []
    assert json.loads(done.stdout)["data"]["steps"] == {"exact": 3, "approximated": 1, "unsupported": 1}


@pytest.mark.parametrize(("count", "codes"), [(10, []), (11, ["DDC040"])])
def test_the_limit_of_steps(run: Any, tmp_path: Path, count: int, codes: list[str]) -> None:
    run("api", *WITH_ID)
    test = read_tests(tmp_path / "out")["api"]
    del test["config"]["configVariables"]
    test |= {"subtype": "multi", "config": {"steps": [{"name": "ask", "subtype": "http", **test["config"]}] * count}}
    assert [finding.code for finding in check([Document(Kind.SYNTHETICS, "api", test)])] == codes


@pytest.mark.parametrize(
    "step", [None, 1, [], {}, {"request": 1}, {"assertions": 1}, {"subtype": "new", "request": "a"}]
)
def test_a_malformed_step_is_a_finding(step: object) -> None:
    for kind in ("api", "browser", "mobile"):
        assert check([Document(Kind.SYNTHETICS, "a", {"type": kind, "subtype": "multi", "config": {"steps": [step]}})])


def test_strict_writes_only_what_is_exact(run: Any, tmp_path: Path) -> None:
    done = run("--strict", "--global-variable", f"API_TOKEN={ID}")
    assert (done.return_value, list(read_tests(tmp_path / "out"))) == (1, ["api", "database", "name"])
    assert "certificate: not compiled: not every step is exact (--strict)" in done.stdout


def test_compiling_again_keeps_the_ids_and_locations_unless_others_are_given(run: Any, tmp_path: Path) -> None:
    run("api", "--location", "pl:office", *WITH_ID)
    first = read_tests(tmp_path / "out")
    assert (run("api").return_value, read_tests(tmp_path / "out")) == (0, first)
    run("api", "--location", "pl:home", "--global-variable", f"API_TOKEN={OTHER_ID}")
    test = read_tests(tmp_path / "out")["api"]
    assert (test["locations"], test["config"]["configVariables"][0]["id"]) == (["pl:home"], OTHER_ID)


def test_the_ids_of_a_browser_tests_steps_are_kept() -> None:
    variables = [{"type": "global", "name": "WORD", "id": ID}, {"type": "text", "name": "UUID_1"}, None]
    filled = fill_destination(Destination(locations=()), {"config": {"variables": variables}})
    assert filled == Destination(locations=("aws:us-east-2",), variable_ids={"WORD": ID})


def test_a_secret_without_an_id_writes_no_test(run: Any, tmp_path: Path) -> None:
    done = run()
    assert (done.return_value, "api" in read_tests(tmp_path / "out")) == (1, False)
    assert "add --global-variable API_TOKEN=ID" in done.stdout


@table(
    ("old", "new", "fix"),
    {
        "a renamed secret": ("api_token", "key", "add --global-variable KEY=ID\n"),
        "further secrets": ('"{}"', "${secret:one}${secret:two}", "add --global-variable ONE=ID --global-variable TWO"),
        "what would pause it": ("method: POST", "ca_file: ca.pem", "its live test stays"),
        "what has no test": ("contains: open", "contains: '{{ a }}'", "its live test stays"),
    },
)
def test_a_live_test_is_left_alone(run: Any, tmp_path: Path, old: str, new: str, fix: str) -> None:
    run("api", *WITH_ID)
    first = read_tests(tmp_path / "out")
    (tmp_path / "probes.yaml").write_text(PROBES.replace(old, new))
    done = run("api")
    assert (done.return_value, read_tests(tmp_path / "out")) == (1, first)
    assert fix in done.stdout


def test_a_test_that_was_never_live_is_written_as_paused(run: Any, tmp_path: Path) -> None:
    (tmp_path / "probes.yaml").write_text(PROBES.replace("min_days: 21", "ca_file: ca.pem"))
    assert [run("certificate").return_value for _ in range(2)] == [0, 0]
    assert read_tests(tmp_path / "out")["certificate"]["status"] == "paused"


@pytest.mark.parametrize("words", [["backup"], ["--tag", "nothing"]])
def test_nothing_to_write(run: Any, tmp_path: Path, words: list[str]) -> None:
    assert run(*words).return_value == 3
    assert not (tmp_path / "out").exists()


def test_a_broken_file_stops_only_itself(run: Any, tmp_path: Path) -> None:
    (tmp_path / "broken.py").write_text("def (")
    assert (run(*WITH_ID).return_value, run("api").return_value) == (2, 0)
    assert len(read_tests(tmp_path / "out")) == 4


@pytest.mark.parametrize(
    ("words", "message"),
    [
        (["--location", "frankfurt"], "such as aws:eu-central-1"),
        (["--global-variable", "API_TOKEN=hunter2"], "never its value"),
        (["apj"], "unknown journey"),
        (["--target", "shop.example"], "invalid URL"),
    ],
)
def test_wrong_input_writes_nothing(run: Any, tmp_path: Path, words: list[str], message: str) -> None:
    error = run(*words).exception
    text = str(error) if isinstance(error, SightlineError) else error.format_message()
    assert message in text
    assert "hunter2" not in text
    assert not (tmp_path / "out").exists()
