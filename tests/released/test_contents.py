"""Today's code finds in a release's stored data all that the release found in it.

The readers import all areas, so only the tests that run them import them.
"""

import gzip
import json
import shutil
from contextlib import contextmanager

import pytest

from tests.released.comparing import list_differences
from tests.released.releases import FOLDERS, HERE, find_file
from tests.support.servers.fixtures import require
from tests.support.servers.prometheus import PROGRAMS
from tests.support.waiting import wait_until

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


EXIT_CODES = {
    "verify blob signed/release/shop.txt --policy signed/signing.yaml --offline": 0,
    "verify blob pod.yaml --policy signed/signing.yaml --offline": 1,
    "verify release signed/release --version 1.2.0 --policy signed/signing.yaml --offline": 0,
    "slsa level signed/release/shop.txt --policy signed/signing.yaml --offline": 0,
    "compliance verify --config compliance/compliance.yaml": 0,
    "compliance status iso27001:A.5.24 --config compliance/compliance.yaml": 1,
    "compliance diff --config compliance/compliance.yaml": 1,
    "secops explain user/ada": 0,
    "secops replay trail.jsonl --state secops-state": 3,
    "secops feedback list --all": 0,
    "journeys slots --state runner": 0,
    "journeys spool --state runner": 1,
    "load ledger ledger.jsonl": 0,
}
"""The second run of the evidence has a failed check, the detector has seen the log, and the spool has unsent items."""


@each_release
def test_signatures_and_evidence_verify_and_commands_open_the_stored_states(release, monkeypatch):
    from sightline_compliance.commands import _options
    from sightline_compliance.project.time_values import parse_time
    from sightline_core.cli import run
    from tests.released.read_stored import AT, unpacked

    monkeypatch.setattr(_options, "read_clock", lambda: parse_time(AT))
    with unpacked(release):
        assert {command: run(command.split()) for command in EXIT_CODES} == EXIT_CODES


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
    from tests.local.kit import running
    from tests.support.mock_server import MockServer

    stored = json.loads(file.read_text())
    messages = [queued["message"] for queued in stored["outbox"]]
    state = shutil.copytree(file.parent, tmp_path / "state")
    with running(tmp_path / "backend") as backend, MockServer(lambda _: Response()) as chat:
        host = backend.addresses["api"]
        (state / file.name).write_text(json.dumps(stored | {"host": host}))
        with watching(tmp_path, f"--state={state}", f"--notify={chat.url}", "--source=local", DD_HOST=host):
            wait_until(lambda: len(chat.requests) >= len(messages))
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


@pytest.mark.real_servers
@each_stored("prometheus/series.txt.gz")
def test_each_environment_keeps_its_budget_in_the_stored_series(file):
    """The server has no counters, so the budget can only come from what the release's rules recorded."""
    from tests.project.prometheus.projects import call
    from tests.released.read_stored import NOW, unpacked
    from tests.released.series import OUTAGES, serve_series

    def read_budget(file):
        (slo,) = json.loads(file.read_text())["data"]["slos"]
        return slo["budget_remaining"]

    require(*PROGRAMS[2])
    with unpacked(file.parents[2]) as folder, serve_series(folder / "prometheus", NOW):
        project = folder / "prometheus"
        for env in OUTAGES:
            assert call(project, f"slo status --env {env} --json -o today.json") == 0
            stored = read_budget(project / f"status.{env}.json")
            assert read_budget(project / "today.json") == pytest.approx(stored, rel=0.05)


@each_stored("audit.json.gz")
def test_the_stored_report_of_an_audit_fits_todays_report(file, tmp_path):
    """Written again, it has all that it had, and as a baseline it knows all of its faults."""
    from sightline_audit.audit.baseline import read_baseline
    from sightline_audit.audit.model import Entry, Report, Service
    from sightline_audit.audit.text import format_json
    from sightline_audit.health.findings import Finding, Health
    from sightline_audit.health.record import read_time
    from sightline_audit.health.replay import Agreement, Replay

    def parse_finding(verdict, *, accepted=False, **fields):
        return Finding(Health(verdict), **fields, is_accepted=accepted)

    def parse_entry(verdict, findings, replay, *, dead_page=False, **fields):
        fields.pop("status", None)  # the entry derives it
        findings = tuple(parse_finding(**row) for row in findings)
        replay = replay and Replay(**replay | {"agreement": Agreement(replay["agreement"])})
        entry = Entry(**fields, findings=findings, replay=replay, is_meant_to_page=dead_page)
        assert entry.health == verdict
        return entry

    stored = json.loads(gzip.decompress(file.read_bytes()))
    data = stored["data"]
    entries = [parse_entry(**entry) for entry in data["entries"]]
    services = [Service(**service) for service in data["unwatched_services"]]
    report = Report(data["source"], read_time(data["at"]), entries, services, data["left_out"], data["complete"])
    written = json.loads(format_json(report))
    written["data"]["causes"] = data.get("causes")  # they summarise details that the entries do not store
    assert list(list_differences(stored, written)) == []
    (tmp_path / "audit.json").write_text(json.dumps(stored))
    faulty = {(entry.kind, entry.id) for entry in entries if entry.health.is_fault}
    assert faulty
    assert read_baseline(tmp_path / "audit.json").entries.keys() == faulty
