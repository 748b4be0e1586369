"""The manual's example works against the local backend, and widgets show the right numbers there."""

import re
import time
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

import pytest

from sightline_core.cli import run
from sightline_dashboards.widgets import value
from tests.console.backend import ROOT, Backend, running
from tests.support.waiting import wait_until

pytestmark = pytest.mark.slow
PAGE = (ROOT / "docs/dashboards/README.md").read_text()


@pytest.fixture(scope="module")
def backend(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Backend]:
    with running(tmp_path_factory.mktemp("manual") / "data") as started:
        yield started


def read_value(backend: Backend, definition: Mapping[str, Any]) -> list[float]:
    """Return what the backend computes for a widget over the last hour."""
    (request,), now = definition["requests"], int(time.time()) * 1000
    queries = [{**query, "query": query["query"].replace("$env", "env:dev")} for query in request["queries"]]
    attributes = {"queries": queries, "formulas": request["formulas"], "from": now - 3_600_000, "to": now}
    answer = backend.ask("/api/v2/query/scalar", {"data": {"type": "scalar_request", "attributes": attributes}})
    return [number for column in answer["data"]["attributes"]["columns"] for number in column["values"]]


def test_the_first_dashboard(backend: Backend, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Files and commands are used as they are printed. The KPI is summed, and a second plan is empty."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("DD_HOST", backend.api)
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))
    Path("boards").mkdir()
    for name, text in re.findall(r"`(boards/\w+\.py)`[^\n]*:\n\n```python\n(.*?)```", PAGE, re.DOTALL):
        Path(name).write_text(text)
    (project,) = re.findall(r"```yaml\n(.*?)```", PAGE, re.DOTALL)
    Path("sightline.yaml").write_text(project)
    monkeypatch.delenv("SIGHTLINE_NO_PROJECT")
    commands = [line.split() for line in re.findall(r"^sightline (.*)", PAGE, re.MULTILINE)]
    assert [run(command) for command in [*commands, commands[1]]] == [0, 1, 0, 0]
    backend.counts(
        "bookings.confirmed", ["env:dev", "traffic:customer"], [(int(time.time()) - ago, 2) for ago in (100, 400, 700)]
    )
    (listed,) = backend.ask("/api/v1/dashboard")["dashboards"]
    group = backend.ask(f"/api/v1/dashboard/{listed['id']}")["widgets"][0]["definition"]
    wait_until(lambda: read_value(backend, group["widgets"][0]["definition"]) == [6])


def test_a_steady_gauge_shows_its_level(backend: Backend) -> None:
    """Three points of 7 are 7, not 21."""
    points = [{"timestamp": int(time.time()) - ago, "value": 7} for ago in (100, 400, 700)]
    backend.ask("/api/v2/series", {"series": [{"metric": "vans.parked", "type": 3, "points": points}]})
    wait_until(lambda: read_value(backend, value("Parked", {"a": "sum:vans.parked{*}"}, "a").definition) == [7])
