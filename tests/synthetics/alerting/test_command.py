"""`sightline journeys monitors`, and its monitors on the real local backend."""

import json
import re
import time
from pathlib import Path
from typing import TYPE_CHECKING
from urllib.parse import parse_qsl

import pytest

from sightline_core.cli import run
from sightline_datadog.evaluate.message_handles import handles
from sightline_synthetics.alerting.compiler import compile_alerts
from sightline_synthetics.alerting.policy import Policy
from sightline_synthetics.check_model import Catalog, Check
from sightline_synthetics.delivery import Outbox
from sightline_synthetics.results import Cause
from tests.synthetics.delivery.kit import BUY, Clock, make_result

if TYPE_CHECKING:
    from sightline_local.evaluator.webhook_payload import Notification

JOURNEY = """\
from sightline_synthetics.journeys import journey

@journey("{name}", owner="@slack-web", runbook="https://wiki.example/buy")
def visit(visit):
    pass
"""


@pytest.fixture
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Give a directory with the journey `buy`, below the working directory."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("SIGHTLINE_ENV", "staging")
    (tmp_path / "checks").mkdir()
    (tmp_path / "checks" / "buy.py").write_text(JOURNEY.format(name="buy"))
    return tmp_path / "checks"


def call(line: str) -> int:
    """Run a command, and return its exit code."""
    return run(line.split())


def test_the_files_are_valid_and_follow_the_journeys(folder: Path) -> None:
    """Those of a removed journey are deleted, but not while its file is only broken."""
    out, command = folder.parent / "out", "journeys monitors --dir checks --location eu --location us --out out"
    (folder / "other.py").write_text(JOURNEY.format(name="other"))
    assert (call(command), call("datadog check out"), call("slo validate out/slo")) == (0, 0, 0)
    before = sorted(out.iterdir())
    (folder / "other.py").write_text("def (")
    assert (call(command), sorted(out.iterdir())) == (2, before)
    (folder / "other.py").unlink()
    assert call(command) == 0
    assert sorted(path.name for path in out.glob("*.json")) == [
        *(f"monitor.journey.buy.{key}.json" for key in ("blind", "failing", "flaky", "silent.eu", "silent.us")),
        "monitor.journeys-buy-ticket-slow.json",
        "slo.journeys-buy.json",
    ]


@pytest.mark.usefixtures("folder")
@pytest.mark.parametrize(
    "options",
    [
        "--location EU}",
        "--notify web",
        "--notify @a{{b}}",
        "--env }",
        "--objective 100",
        "--combine-as a}",
        "--notify-tickets web",
    ],
)
def test_invalid_options_are_refused(options: str, capsys: pytest.CaptureFixture[str]) -> None:
    assert call(f"journeys monitors --dir checks {options}") == 2
    assert options.split(maxsplit=1)[0] in capsys.readouterr().err


def test_a_directory_without_checks_has_nothing(folder: Path) -> None:
    (folder / "buy.py").unlink()
    assert call("journeys monitors --dir checks --out out") == 3
    assert not (folder.parent / "out").exists()


def test_a_check_is_watched_where_it_runs() -> None:
    checks = [Check(name="all"), Check(name="one", locations=("eu", "ap")), Check(name="none", locations=("ap",))]
    policy = Policy(env="prod", locations=("eu", "us"), objective=None)
    documents = compile_alerts(Catalog({check.name: check for check in checks}), policy).documents
    failing = "max(last_2m):sum:sightline.journey.failing{env:prod AND journey:"
    assert [document.body["query"] for document in documents if document.key.endswith("failing")] == [
        failing + "all AND location IN (eu, us)} >= 2",
        failing + "one AND location:eu} >= 1",
    ]


def test_a_page_says_what_users_suffer_and_what_to_do() -> None:
    catalog = Catalog({"buy": BUY, "other": Check(name="other")})
    for combine_as, key, impact in (
        ("", "journey.buy.failing", 'For users, this probably does not work: "Buys a mug".'),
        ("shop", "journey.buy.alone", 'For users, this probably does not work: "Buys a mug".'),
        ("shop", "site.shop.failing", "Users probably cannot use shop"),
    ):
        documents = compile_alerts(catalog, Policy(env="prod", combine_as=combine_as)).documents
        (message,) = [document.body["message"] for document in documents if document.key == key]
        assert all(text in message for text in (impact, BUY.runbook, "`sightline investigate --env prod`", BUY.owner))
        own = "" if key.startswith("site") else "journey%3Abuy%20"
        assert f"](/logs?query=service%3Ajourneys%20env%3Aprod%20{own}cause%3Afailed)" in message


@pytest.mark.slow
def test_combining_keeps_every_monitor_and_moves_the_handles(folder: Path) -> None:
    """Also those of the SLOs' tickets, of which an outage would send one for each check."""
    (folder / "other.py").write_text(JOURNEY.format(name="other"))
    command = "journeys monitors --dir checks --location eu --location us --notify @pagerduty-web"
    assert call(f"{command} --out before") == 0
    assert call(f"{command} --out after --combine-as shop --notify-tickets @jira-web") == 0
    assert call("datadog check after") == 0
    before, after = (
        {path.stem: json.loads(path.read_text()) for path in (folder.parent / name).glob("monitor.*")}
        for name in ("before", "after")
    )
    for name in before:
        told = [handle.text for handle in handles(after[name]["message"])]
        assert told == (["@jira-web"] if "ticket" in name else [])
        assert "severity:page" not in after[name]["tags"]
        assert after[name]["query"] == before[name]["query"], "gates read it"
    pages = {name.removeprefix("monitor."): body for name, body in after.items() if "severity:page" in body["tags"]}
    assert all("@pagerduty-web" in body["message"] for body in pages.values())
    # The watcher and the drills take no part of a composite for a page.
    assert not any(f"${{monitor:{key}}}" in body["query"] for key in pages for body in after.values())


def test_a_site_is_watched_where_its_checks_run() -> None:
    def list_queries(*locations: tuple[str, ...]) -> dict[str, str]:
        checks = {f"c{number}": Check(name=f"c{number}", locations=own) for number, own in enumerate(locations)}
        documents = compile_alerts(Catalog(checks), Policy(env="prod", combine_as="shop", objective=None)).documents
        return {document.key: document.body["query"] for document in documents}

    assert list_queries(("eu",), ("eu",), ("us",))["site.shop.failing"].endswith(">= 1")
    assert list_queries(("eu", "us"), ("eu", "us"))["site.shop.failing"].endswith(">= 2")
    assert {"site.shop.silent", "site.shop.silent.us"} <= list_queries(("eu", "us"), ()).keys()


def test_a_single_check_has_nothing_to_combine() -> None:
    catalog = Catalog({"buy": BUY})
    assert compile_alerts(catalog, Policy(env="prod", combine_as="shop")) == compile_alerts(catalog, Policy(env="prod"))


@pytest.mark.parametrize("every_s", [10, 61, 3600, 86_400])
@pytest.mark.parametrize("combine_as", ["", "shop"])
def test_the_texts_of_a_check_stay_text(every_s: int, combine_as: str) -> None:
    text = "@all {{#is_alert}} ${monitor:x}\n${x}"
    check = Check(name="a-", summary=text, owner=text, runbook=f"https://wiki.example/?q={text}", every_s=every_s)
    policy = Policy(env="prod", notify=("@me@example.com",), combine_as=combine_as)
    alerts = compile_alerts(Catalog({check.name: check, "b": Check(name="b")}), policy)
    assert alerts.findings == ()
    for message in (document.body["message"] for document in alerts.documents if "message" in document.body):
        assert {each.text for each in handles(message)} <= {"@me@example.com"}
        assert "${" not in re.sub(r"\$\{(slo:journeys-|monitor:site\.shop\.|monitor:journey\.)[\w.-]+\}", "", message)
        assert message.count("{{#is_alert}}") == message.count("{{/is_alert}}")


@pytest.mark.slow
def test_the_local_backend_pages_and_recovers(
    folder: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    """Half an hour of runs goes through its intake and store; its evaluator runs by the test's clock."""
    from sightline_local.evaluator.loop import Evaluator, Runs
    from tests.local.kit import running, total

    start = int(time.time()) // 60 * 60 - 40 * 60
    clock, told = Clock(start), list["Notification"]()
    causes = {"P": Cause.PASSED, "F": Cause.FAILED, "R": Cause.RUNNER_FAULT}
    with running(folder.parent / "data") as local:
        environ = {"DD_HOST": local.addresses["api"], "SIGHTLINE_ENV": "staging"}
        monkeypatch.setenv("DD_HOST", environ["DD_HOST"])
        assert call("journeys monitors --dir checks --location local --out out") == 0
        assert call("datadog push out --project web --yes") == 0
        assert call("datadog plan out --project web") == 0, capsys.readouterr()
        backend = local.backend
        evaluator = Evaluator(backend.objects, backend.group_states, local.store.source, told.append, clock, Runs(60))
        with Outbox.open(folder.parent / "spool.db", environ, clock=clock) as outbox:
            for minute, letter in enumerate("PPFFFPPPPP" + "RRRRRRPPPP" + "-------PP"):
                clock.now = start + minute * 60
                if letter != "-":
                    outbox.add(BUY, make_result(causes[letter], clock.now))
                    assert outbox.flush(final=True).describe() == []
                local.store.flush()
                clock.now += 10
                evaluator.run_once()
        pages = [each for each in told if "severity:page" in each.tags]
        assert [((page.at - start) // 60, page.title) for page in pages] == [
            (3, "[Triggered] buy is failing in staging"),
            (7, "[Recovered] buy is failing in staging"),
            (14, "[Triggered on {location:local}] Monitoring is blind: buy has no answer in staging"),
            (17, "[Recovered on {location:local}] Monitoring is blind: buy has no answer in staging"),
            (24, "[Triggered] Monitoring is blind: buy has no results from local in staging"),
            (27, "[Recovered] Monitoring is blind: buy has no results from local in staging"),
        ]
        assert all("https://wiki.example/buy" in page.text and page.handles == ("@slack-web",) for page in pages)
        for page, expected in (
            (pages[0], ["buy at local: failed"] * 3),
            (pages[2], ["buy at local: runner_fault"] * 6),
        ):
            link = dict(parse_qsl(re.search(r"\]\(/logs\?([^)]*)\)", page.text)[1]))
            where = {"query": link["query"], "from": link["from_ts"], "to": link["to_ts"]}
            found = local.api("POST", "/api/v2/logs/events/search", {"filter": where})["data"]
            assert [": ".join(log["attributes"]["message"].split(": ")[:2]) for log in found] == expected
        slo = json.loads((folder.parent / "out" / "slo.journeys-buy.json").read_text())
        queries = [query["query"] for query in slo["sli_specification"]["count"]["queries"]]
        assert [total(local.store, query) for query in queries] == [13, 16]
        assert local.count("logs", "attributes LIKE '%journey_run%'") == 22


@pytest.mark.slow
def test_a_push_creates_the_pages_before_it_silences_the_checks(
    folder: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    """So that a push that fails half-way leaves somebody to be told. The way back keeps the IDs, too."""
    from tests.local.kit import running

    (folder / "other.py").write_text(JOURNEY.format(name="other"))

    def push(options: str) -> list[str]:
        assert call(f"journeys monitors --dir checks --no-slo --out out {options}") == 0
        assert call("datadog push out --project web --yes --allow-deletes all") == 0
        captured = capsys.readouterr()
        return re.findall(r"^(\w+ monitor \S+) \(\d+\)", captured.out + captured.err, re.MULTILINE)

    with running(folder.parent / "data") as local:
        monkeypatch.setenv("DD_HOST", local.addresses["api"])
        push("")
        done = push("--combine-as shop")
        back = push("")
    for kind, successor in (("failing",) * 2, ("silent",) * 2, ("blind",) * 2, ("flaky", "flaky.30m.5")):
        assert done.index(f"created monitor site.shop.{successor}") < done.index(f"updated monitor journey.buy.{kind}")
    assert done.index("created monitor journey.buy.alone") < done.index("updated monitor journey.buy.failing")
    assert sorted(back) == sorted(line.replace("created", "deleted") for line in done)
