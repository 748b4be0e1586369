"""The commands of `sightline datadog`: output, effects and exit codes."""

import json
from pathlib import Path
from typing import Any

import pytest

from sightline_core.cli import run
from sightline_datadog.document_files import write
from sightline_datadog.documents import Document, Kind
from tests.datadog.organisation import Organisation, install
from tests.datadog.test_sync import board, monitor, slo

DOCUMENTS = [slo(), monitor(), board()]


@pytest.fixture
def there(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> Organisation:
    """Return an organisation in memory where Datadog's would be, beyond this machine."""
    made = install(monkeypatch, tmp_path)
    for name, value in {"SITE": "datadoghq.eu", "API_KEY": "a", "APP_KEY": "b"}.items():
        monkeypatch.setenv(f"DD_{name}", value)
    written(tmp_path, DOCUMENTS)
    return made


def written(folder: Path, documents: list[Document]) -> None:
    for old in (folder / "build").glob("*.json"):
        old.unlink()
    write(folder / "build", documents)


def datadog(*words: str) -> int:
    return run(["datadog", *words])


def answer(capsys: pytest.CaptureFixture[str]) -> Any:
    return json.loads(capsys.readouterr().out)


def test_plan_apply_and_apply_again(there: Organisation, tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    """A saved plan is applied once; after that there are no changes left."""
    assert datadog("plan", "build", "--out", "plan.json") == 1
    assert "3 to create" in capsys.readouterr().out
    assert there.writes == 0
    assert datadog("apply", "plan.json", "--yes") == 0
    assert len(there.marks()) == 3
    assert datadog("plan", "build") == 0
    writes = there.writes
    assert datadog("apply", "plan.json", "--yes", "--json") == 0
    assert there.writes == writes
    assert (tmp_path / "plan.json").stat().st_size > 1000


def test_apply_requires_confirmation(there: Organisation, capsys: pytest.CaptureFixture[str]) -> None:
    """Without a terminal and --yes, a remote target is not changed."""
    assert datadog("plan", "build", "--out", "plan.json") == 1
    assert datadog("apply", "plan.json") == 2
    assert "--yes" in capsys.readouterr().err
    assert there.writes == 0


def test_a_stale_or_edited_plan_is_exit_one(
    there: Organisation, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    """The finding says what is wrong, also as JSON, and nothing is changed."""
    assert datadog("plan", "build", "--out", "plan.json") == 1
    there.request("POST", "/api/v1/slo", body={**slo().body, "description": "by hand"})
    capsys.readouterr()
    assert datadog("apply", "plan.json", "--yes") == 1
    assert "slo pay has the name of an unmanaged object" in capsys.readouterr().err
    file = tmp_path / "plan.json"
    file.write_text(file.read_text().replace("hello", "hullo"))
    assert datadog("apply", "plan.json", "--yes", "--json") == 1
    assert [diagnostic["code"] for diagnostic in answer(capsys)["diagnostics"]] == ["DDP004"]
    assert there.writes == 1


def test_drift_finds_manual_changes(there: Organisation, capsys: pytest.CaptureFixture[str]) -> None:
    """Changed, deleted and undeclared objects are drift; without any the exit code is 0."""
    assert datadog("push", "build", "--yes") == 0
    assert datadog("drift", "build") == 0
    next(iter(there.objects[Kind.MONITOR].values()))["options"]["notify_no_data"] = True
    there.objects[Kind.DASHBOARD].clear()
    capsys.readouterr()
    assert datadog("drift", "build") == 1
    text = capsys.readouterr().out
    assert text.startswith("Differences (in Datadog → in your files):\n")
    assert '+ dashboard shop  "board shop" (missing in Datadog)' in text
    assert "1 missing in Datadog, 1 changed, 0 not in the documents, 1 unchanged" in text
    assert datadog("drift", "build", "--json") == 1
    changes = answer(capsys)["data"]["changes"]
    assert [(each["kind"], each["action"]) for each in changes] == [("monitor", "update"), ("dashboard", "create")]
    assert changes[0]["fields"][0]["path"] == "options.notify_no_data"


def test_destroy_deletes_only_the_project(there: Organisation, capsys: pytest.CaptureFixture[str]) -> None:
    """Without --yes or a terminal it only shows the plan.

    Dashboards are deleted first, other objects are kept, and the second run finds nothing.
    """
    assert datadog("push", "build", "--yes") == 0
    there.request("POST", "/api/v1/monitor", body={**monitor().body, "query": "avg(last_5m):avg:a{*} > 1"})
    capsys.readouterr()
    assert datadog("destroy") == 2
    shown, _, error = capsys.readouterr().err.partition("3 to delete")
    assert '- monitor pay-fast  "mon pay-fast"' in shown
    assert "review the plan above, then use --yes" in error
    assert len(there.marks()) == 3
    assert datadog("destroy", "--yes", "--json") == 0
    outcomes = answer(capsys)["data"]["outcomes"]
    assert [outcome["kind"] for outcome in outcomes] == ["dashboard", "monitor", "slo"]
    assert there.marks() == []
    assert len(there.objects[Kind.MONITOR]) == 1
    assert datadog("destroy", "--yes") == 3


def test_destroy_one_kind(there: Organisation) -> None:
    """With --kind dashboard, only dashboards are deleted."""
    assert datadog("push", "build", "--yes") == 0
    assert datadog("destroy", "--kind", "dashboard", "--yes") == 0
    assert sorted(mark.kind for mark in there.marks()) == ["monitor", "slo"]


def test_an_object_in_use_is_not_deleted(
    there: Organisation, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    """If Datadog says that a dashboard uses an SLO, the reason is printed and the SLO is kept."""
    assert datadog("push", "build", "--yes") == 0
    (identity,) = there.objects[Kind.SLO]
    monkeypatch.setattr(there, "blocked", {identity: ["SLO is referenced in dashboard: abc-def-ghi"]})
    assert datadog("destroy", "--yes") == 1
    assert "referenced in dashboard: abc-def-ghi" in capsys.readouterr().err
    assert [mark.kind for mark in there.marks()] == ["slo"]


def test_plan_against_a_snapshot(
    there: Organisation, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    """The plan is the same as a live one but needs no keys; the snapshot has no authors."""
    gate = Document(Kind.GATE, "shop", {"service": "shop", "env": "prod", "identifier": "default", "dry_run": False})
    written(tmp_path, [*DOCUMENTS, gate])
    assert datadog("push", "build", "--yes") == 0
    (made,) = there.objects[Kind.SLO].values()
    made["creator"] = {"email": "somebody@example.com"}
    written(tmp_path, [slo(target=99.9), monitor(), board(), slo("new"), gate])
    capsys.readouterr()
    assert datadog("plan", "build", "--json") == 1
    live = answer(capsys)["data"]
    assert datadog("snapshot", "build", "--out", "snapshot.json") == 0
    assert datadog("snapshot", "--out", "whole.json") == 0, "without documents it holds the gate that a rule names, too"
    assert "somebody" not in (tmp_path / "snapshot.json").read_text()
    asked = there.requests
    for name in ("SITE", "API_KEY", "APP_KEY"):
        monkeypatch.delenv(f"DD_{name}")
    capsys.readouterr()
    assert datadog("plan", "build", "--snapshot", "snapshot.json", "--json") == 1
    captured = capsys.readouterr()
    offline = json.loads(captured.out)["data"]
    assert "less than an hour old" in captured.err
    assert datadog("plan", "build", "--snapshot", "whole.json", "--json") == 1
    assert there.requests == asked
    for found in (offline, answer(capsys)["data"]):
        assert (found["counts"], found["changes"]) == (live["counts"], live["changes"])


@pytest.mark.parametrize(
    ("text", "said"),
    [("{", "invalid snapshot"), ('{"format": "other"}', "invalid snapshot"), (None, "does not cover")],
    ids=["broken", "other", "of another project"],
)
def test_an_unusable_snapshot_is_refused(
    there: Organisation, tmp_path: Path, text: str | None, said: str, capsys: pytest.CaptureFixture[str]
) -> None:
    """The exit code is 2, and the help has the command that takes a new one."""
    assert datadog("snapshot", "--project", "bank", "--out", "snapshot.json") == 0
    if text is not None:
        (tmp_path / "snapshot.json").write_text(text)
    assert datadog("plan", "build", "--snapshot", "snapshot.json") == 2
    stderr = capsys.readouterr().err
    assert said in stderr
    assert "sightline datadog snapshot" in stderr
    assert there.writes == 0


def test_a_target_without_matches_is_exit_three(there: Organisation, capsys: pytest.CaptureFixture[str]) -> None:
    """The help shows the form of a target."""
    assert datadog("plan", "build", "--target", "monitor.none") == 3
    assert "KIND.KEY" in capsys.readouterr().err
    assert datadog("push", "build", "--target", "monitor.pay*", "--yes") == 0
    assert sorted(mark.kind for mark in there.marks()) == ["monitor", "slo"]


def test_too_many_deletions_are_not_applied(
    there: Organisation, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    """The plan is printed with the finding; --allow-deletes applies it."""
    written(tmp_path, [slo(f"s{number}") for number in range(8)])
    assert datadog("push", "build", "--yes") == 0
    written(tmp_path, [slo("s0")])
    capsys.readouterr()
    assert datadog("push", "build", "--yes") == 1
    captured = capsys.readouterr()
    assert "7 to delete" in captured.out
    assert "DDP001" in captured.err
    assert datadog("push", "build", "--yes", "--allow-deletes", "7") == 0
    assert len(there.marks()) == 1
    assert datadog("plan", "build", "--allow-deletes", "some") == 2


def test_unchanged_dashboards_are_cached(there: Organisation, tmp_path: Path) -> None:
    """The second plan only reads the lists, unless the cache is broken or --no-cache is set."""
    assert datadog("push", "build", "--yes") == 0
    (made,) = there.objects[Kind.DASHBOARD].values()
    made["modified_at"] = "2026-01-01T00:00:00.000000+00:00"

    def reads(*words: str) -> int:
        before = there.requests
        assert datadog("plan", "build", *words) == 0
        return there.requests - before

    assert [reads(), reads(), reads("--no-cache"), reads()] == [10, 9, 10, 9]
    made["modified_at"] = "2026-01-01T00:00:01.000000+00:00"
    assert [reads(), reads()] == [10, 9]
    (file,) = (tmp_path / "cache").rglob("*.json")
    file.write_text("[]")
    assert [reads(), reads()] == [10, 9]


def test_an_empty_list_after_a_deletion_is_accepted(there: Organisation, tmp_path: Path) -> None:
    """If a push deleted the last object of a kind, creating one again needs no option; otherwise it does."""
    assert datadog("push", "build", "--yes") == 0
    written(tmp_path, [board()])
    assert datadog("plan", "build", "--allow-empty") == 1, "it names an SLO that goes"
    written(tmp_path, [slo(), monitor()])
    assert datadog("push", "build", "--yes", "--allow-empty") == 0
    assert there.objects[Kind.DASHBOARD] == {}
    written(tmp_path, DOCUMENTS)
    assert datadog("push", "build", "--yes") == 0
    there.objects[Kind.DASHBOARD].clear()
    assert datadog("push", "build", "--yes") == 1
    assert datadog("push", "build", "--yes", "--allow-recreate") == 0
    assert datadog("destroy", "--yes") == 0
    assert datadog("push", "build", "--yes") == 0
