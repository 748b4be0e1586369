"""The evidence of runs: what is accepted, how it is served, and how much is kept."""

import time

import pytest

from sightline_local.store import Store
from sightline_local.store.journey_evidence import FILES
from sightline_local.store.retention import Retention
from tests.local.kit import running
from tests.local.run_records import record

RUN = "ab" * 16
PAGE = b"<!doctype html><script>window.owned = 1</script>"


def path_of(name, run_id=RUN):
    return f"/api/local/v1/runs/{run_id}/evidence/{name}"


@pytest.mark.parametrize("file", FILES)
def test_a_file_is_returned_as_sent_but_never_as_a_page(backend, file):
    for content in (b"first", PAGE, PAGE):
        assert backend.send("api", "PUT", path_of(f"try-1/{file}"), content, content_type="text/html").status == 200
    answer = backend.send("api", "GET", path_of(f"try-1/{file}"))
    assert answer.data == PAGE
    assert answer.headers["content-type"].split(";")[0] in {"image/png", "text/plain", "application/octet-stream"}
    assert answer.headers["x-content-type-options"] == "nosniff"
    assert answer.headers["content-security-policy"].startswith("sandbox;")


def test_a_run_lists_its_files_with_the_end_of_the_console_log(backend):
    sent = record("checkout", time.time(), "failed")
    run_id = sent["run"]["run_id"]
    backend.send("api", "PUT", path_of("try-2/console.log", run_id), b"x" * 100_000 + b"\xff last")
    backend.api("POST", "/api/v2/logs", [sent])
    backend.store.flush()
    (file,) = backend.api("GET", f"/api/local/v1/runs/{run_id}")["files"]
    assert (file["name"], file["size"], file["truncated"]) == ("try-2/console.log", 100_006, True)
    assert file["text"].endswith(" last")


@pytest.mark.parametrize(
    "path",
    [
        *map(path_of, ("try-1/page.html", "try-0/trace.zip", "trace.zip", "try-1/..%2F..%2Ftrace.zip")),
        path_of("try-1/trace.zip", "%2E%2E"),
    ],
)
def test_other_names_are_refused(backend, path):
    assert {backend.send("api", method, path, b"x").status for method in ("PUT", "GET")} <= {400, 404}
    assert not list(backend.store.directory.glob("trace.zip"))


def test_a_file_above_the_limit_is_refused_before_it_is_read(backend):
    path = path_of("try-3/trace.zip")
    assert backend.send("api", "PUT", path, None, content_length=str(32 * 2**20 + 1), connection="close").status == 413
    assert backend.send("api", "GET", path).status == 404


def test_the_key_is_required_and_a_failed_write_is_reported(tmp_path):
    path = path_of("try-1/trace.zip")
    with running(tmp_path, api_key="secret") as backend:
        assert [backend.send("api", method, path, b"x").status for method in ("PUT", "GET")] == [403, 403]
        # The runner recognises the local backend by this answer, also before any run.
        assert backend.send("api", "GET", "/api/local/v1/journeys", dd_api_key="secret").json()["journeys"] == []
        (tmp_path / "evidence").touch()
        assert backend.send("api", "PUT", path, b"x", dd_api_key="secret").status == 507
        (tmp_path / "evidence").unlink()
        assert backend.send("api", "PUT", path, b"x", dd_api_key="secret").status == 200


@pytest.mark.slow
def test_the_oldest_evidence_goes_first_also_after_a_restart(tmp_path, clock):
    clock.now = time.time()
    runs = [f"{number:032x}" for number in range(4)]
    for saved in (runs[:2], [runs[2], runs[2], runs[3]]):
        store = Store.open(tmp_path, clock=clock, retention=Retention(evidence_bytes=300_000))
        try:
            for run_id in saved:
                store.evidence.save(run_id, "try-1/trace.zip", b"x" * 100_000)
        finally:
            store.close()
    assert sorted(path.name for path in (tmp_path / "evidence").iterdir()) == runs[1:]


@pytest.mark.slow
def test_evidence_expires_with_the_logs(store, clock):
    old, new = "a" * 32, "b" * 32
    for run_id, hours in ((old, 2), (new, 47)):
        store.evidence.save(run_id, "try-1/console.log", b"x")
        clock.now += hours * 3600
    store.maintain()
    store.flush()
    assert (store.evidence.list_files(old), store.evidence.list_files(new)) == ({}, {"try-1/console.log": 1})
