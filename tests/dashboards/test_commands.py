"""The commands `sightline dashboards`."""

import json
from pathlib import Path

import pytest

from sightline_core.cli import run
from sightline_dashboards.compiler import compile_boards
from sightline_datadog.document_files import read
from sightline_datadog.documents import Kind
from sightline_datadog.ownership import read_mark
from tests.datadog.remote import Remote
from tests.datadog.test_sync import push as push_documents
from tests.datadog.test_sync import slo

SHOWN = (
    "payments-payment-success",
    "orders-checkout-availability",
    "orders-checkout-latency",
    "storefront-availability",
)


def test_list_and_compile(capsys: pytest.CaptureFixture[str]) -> None:
    """Text and JSON contain the same dashboards."""
    assert run(["dashboards", "list"]) == 0
    assert capsys.readouterr().out.splitlines() == ["shop"]
    assert run(["dashboards", "list", "--json"]) == 0
    assert json.loads(capsys.readouterr().out)["data"] == ["shop"]
    assert run(["dashboards", "compile", "shop"]) == 0
    plain = json.loads(capsys.readouterr().out)
    assert run(["dashboards", "compile", "--json"]) == 0
    assert json.loads(capsys.readouterr().out) == plain
    assert [each["key"] for each in plain["data"]] == ["shop"]


def test_compile_writes_files(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    """`sightline datadog` can read the files; nothing is printed without --json."""
    assert run(["dashboards", "compile", "--out", str(tmp_path / "build")]) == 0
    assert capsys.readouterr().out == ""
    documents, findings, _ = read([tmp_path / "build"])
    assert findings == []
    assert [(each.key, each.body) for each in documents] == [(each.key, each.body) for each in compile_boards()[0]]


def test_an_unknown_dashboard(capsys: pytest.CaptureFixture[str]) -> None:
    """The error suggests the right name."""
    assert run(["dashboards", "compile", "shpo"]) == 2
    assert "did you mean `shop`?" in capsys.readouterr().err


def test_a_dashboard_needs_its_slos(remote: Remote, capsys: pytest.CaptureFixture[str]) -> None:
    """Without its SLOs, the push is refused and sends nothing; with them, it creates the dashboard."""
    assert run(["dashboards", "push", "--project", "shop"]) == 1
    err = capsys.readouterr().err
    assert err.count("error[DDC001]") == len(SHOWN)
    assert "push the slo together with it, or earlier" in err
    assert remote.writes == 0
    push_documents(remote, [slo(key) for key in SHOWN], (Kind.SLO,))
    assert run(["dashboards", "plan", "--project", "shop"]) == 1
    assert run(["dashboards", "push", "--project", "shop", "--json"]) == 0
    assert [
        each["action"] for each in json.loads(capsys.readouterr().out.partition("unchanged\n")[2])["data"]["outcomes"]
    ] == ["create"]
    (board,) = remote.objects["dashboard"].values()
    mark = read_mark(Kind.DASHBOARD, board)
    assert mark is not None
    assert str(mark) == "sightline:shop:dashboard:shop"
    assert "${" not in json.dumps(board)
    assert run(["dashboards", "plan", "--project", "shop"]) == 0
    assert len(remote.objects["slo"]) == len(SHOWN)
