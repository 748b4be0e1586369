"""Today's code finds in a release's stored data all that the release found in it.

The readers import all areas, so only the tests that run them import them.
"""

import json
import shutil
from contextlib import contextmanager

import pytest

from tests.released.comparing import list_differences
from tests.released.releases import FOLDERS, HERE, find_file

pytestmark = pytest.mark.slow
each_release = pytest.mark.parametrize("release", FOLDERS[1:], ids=lambda folder: folder.name)
CONTENTS = [
    pytest.param(release, file, id=f"{release.name}-{file.stem}")
    for release in FOLDERS
    for name in sorted({file.name for file in HERE.glob("*/contents/*.jsonl")})
    if (file := find_file(release, f"contents/{name}"))
]


def each_stored(name):
    """Run a test with the `file` of each release that has written it."""
    files = sorted(HERE.glob(f"*/stored/{name}"))
    assert files
    return pytest.mark.parametrize("file", files, ids=[file.relative_to(HERE).parts[0] for file in files])


@pytest.mark.parametrize(("release", "file"), CONTENTS)
def test_stored_data_is_read_whole(release, file):
    from tests.released.read_stored import read

    recorded = dict(map(json.loads, file.read_text().splitlines()))
    assert list(list_differences(recorded, read(file.stem, release))) == []


@each_release
def test_the_backend_serves_each_kind_of_stored_object(release):
    from tests.local.kit import running
    from tests.released.read_stored import unpacked

    with unpacked(release) as folder, running(folder) as backend:
        paths = json.loads((folder / "backend.json").read_text())["paths"]
        assert {path: backend.send("api", "GET", path).status for path in paths} == dict.fromkeys(paths, 200)


@each_release
def test_a_runner_sends_the_stored_spool_and_finds_its_evidence(release):
    from sightline_synthetics.journeys.evidence_folder import EvidenceStore
    from tests.released.read_stored import NOW, RUN, unpacked
    from tests.synthetics.delivery.kit import Clock, serve_intake

    with unpacked(release) as folder, serve_intake(Clock(NOW + 120)) as intake:
        with intake.open(folder / "runner/spool.db") as outbox:
            outbox.flush(final=True)
        assert (intake.total("runs"), intake.total("skipped"), len(intake.logs)) == (2, 1, 2)
        evidence = EvidenceStore(folder / "runner/evidence", keep_s=3600)
        log = evidence.locate_run("buy", RUN, NOW) / "try-1/console.log"
        evidence.prune(NOW)
        assert log.read_text() == "error: no such cart\n"
        evidence.prune(NOW + 7200)
        assert not log.exists()


@each_stored("watch/incidents.json")
def test_a_watcher_resumes_the_stored_incidents_and_sends_the_waiting_messages(file, tmp_path):
    """Standard output has had these messages, and does not get them again."""
    from werkzeug import Response

    from tests.investigation.watch.test_command import watching
    from tests.local.kit import running, until
    from tests.support.mock_server import MockServer

    stored = json.loads(file.read_text())
    messages = [queued["message"] for queued in stored["outbox"]]
    state = shutil.copytree(file.parent, tmp_path / "state")
    with running(tmp_path / "backend") as backend, MockServer(lambda _: Response()) as chat:
        host = backend.addresses["api"]
        (state / file.name).write_text(json.dumps(stored | {"host": host}))
        with watching(tmp_path, f"--state={state}", f"--notify={chat.url}", "--source=local", DD_HOST=host):
            until(lambda: len(chat.requests) >= len(messages), 60)
    received = [json.loads(request.get_data()) for request in chat.requests[: len(messages)]]
    for field in ("id", "kind", "at", "title", "links"):
        assert [message[field] for message in received] == [message[field] for message in messages]
    assert f"resuming {len(stored['incidents'])} open incidents" in (tmp_path / "err").read_text()
    assert [message["id"] for message in messages if message["title"] in (tmp_path / "out").read_text()] == []


@each_stored("kpis.sql")
def test_a_relay_counts_each_stored_kpi_on_postgresql_once(file, postgres_url, monkeypatch):
    """1 cart was sent, 10 were numbered, and 100 were only committed. A new row must get an ID after theirs."""
    from tests.service.kpi_kit import CARTS, count, open_team

    with contextmanager(open_team)(postgres_url, monkeypatch) as team:
        team.sql(file.read_text())
        store = team.start()
        assert sum(store.totals().values()) == 1
        store.add(CARTS, 1000)
        assert count(store) == 1111
