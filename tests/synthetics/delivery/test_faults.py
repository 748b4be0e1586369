"""The intake and the disk fail, one way at a time."""

import json
import sqlite3
import subprocess
import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path

import pytest

from sightline_core.errors import SightlineError
from sightline_synthetics.delivery import Outbox
from sightline_synthetics.delivery.items import KEPT, Item, Kind, State
from sightline_synthetics.delivery.spool import KEEP_S, Spool
from sightline_synthetics.results import Cause
from tests.synthetics.delivery.kit import BUY, DURATIONS, HOUR, LOGS, LOSE, SERIES, START, Clock, Intake, make_result

pytestmark = pytest.mark.slow


def add_runs(outbox: Outbox, number: int, ended: float = START) -> list[str]:
    """Add passed runs, and return their IDs."""
    results = [make_result(Cause.PASSED, ended) for _ in range(number)]
    for result in results:
        outbox.add(BUY, result)
    return [result.run_id for result in results]


def arrived(intake: Intake) -> tuple[float, int, int]:
    """Return the number of runs by the counts, the durations and the logs."""
    return intake.total("runs"), len(intake.durations), len(intake.logs)


def test_runs_of_the_same_second_do_not_replace_each_other(intake: Intake, path: Path) -> None:
    """Neither in one spool, before and after a flush, nor in those of two runners; the same run counts once."""
    result = make_result(Cause.PASSED, START)
    with intake.open(path) as one, intake.open(path.with_name("other.db")) as other:
        for outbox in (one, other, one):
            add_runs(outbox, 2)
            one.add(BUY, result)
            outbox.flush()
    assert arrived(intake) == (7, 7, 7)


def test_a_run_that_ends_during_a_request_is_counted(intake: Intake, path: Path) -> None:
    with intake.open(path) as outbox:

        def add_another(route: str, body: bytes) -> None:
            if route == SERIES and b"journey.runs" in body and not intake.total("runs"):
                add_runs(outbox, 1)

        intake.rule = add_another
        add_runs(outbox, 1)
        outbox.flush()
    assert arrived(intake) == (2, 2, 2)


def test_several_users_of_one_spool_send_each_item_once(intake: Intake, path: Path) -> None:
    def work(_: int) -> None:
        with intake.open(path) as outbox:
            for _ in range(4):
                add_runs(outbox, 1)
                outbox.flush()
            outbox.flush(final=True)

    with ThreadPoolExecutor(3) as pool:
        list(pool.map(work, range(3)))
    assert arrived(intake) == (12, 12, 12)


@pytest.mark.parametrize("status", [403, 404, 429, 500, 502, 503, 504])
def test_an_error_of_the_intake_loses_nothing(intake: Intake, path: Path, clock: Clock, status: int) -> None:
    """Durations are not risked while the server fails."""
    intake.rule = lambda _route, _body: status
    with intake.open(path) as outbox:
        add_runs(outbox, 2)
        for _ in range(3):
            clock.now += 20
            (line,) = outbox.flush().describe()
            assert f"answers {status}" in line
        assert ("DD_API_KEY" in line) == (status == 403)
        intake.rule = lambda _route, _body: None
        assert outbox.flush(final=True).describe() == []
    assert arrived(intake) == (2, 2, 2)


def test_retry_after_is_obeyed_and_stops_no_other_route(intake: Intake, path: Path, clock: Clock) -> None:
    intake.rule, intake.headers = lambda route, _body: 429 if route == LOGS else None, {"Retry-After": "90"}
    with intake.open(path) as outbox:
        add_runs(outbox, 1)
        outbox.flush()
        intake.rule = lambda _route, _body: None
        clock.now += 89
        outbox.flush(final=True)
        assert arrived(intake) == (1, 1, 0)
        clock.now += 1
        outbox.flush()
    assert arrived(intake) == (1, 1, 1)


def test_large_batches_are_split_and_a_poison_record_is_set_aside(intake: Intake, path: Path) -> None:
    """It is reported once, and stays local with the reason."""
    intake.rule = lambda _route, body: 413 if len(body) > 3000 else 400 if b"poison" in body else None
    poison = make_result(Cause.PASSED, START, error="poison")
    with intake.open(path) as outbox:
        add_runs(outbox, 4)
        outbox.add(BUY, poison)
        add_runs(outbox, 4)
        assert outbox.flush().describe() == [
            "rejected by the intake, kept locally: 1 log of buy; see `sightline journeys spool`"
        ]
        assert outbox.flush().describe() == []
    assert arrived(intake) == (9, 9, 8)
    with closing(Spool(path)) as spool:
        assert [(item.runs, "answers 400" in item.why) for item in spool.list_items(KEPT)] == [(poison.run_id, True)]


def test_rejected_gauges_hold_back_no_counts(intake: Intake, path: Path) -> None:
    intake.rule = lambda _route, body: 400 if b"journey.failing" in body else None
    with intake.open(path) as outbox:
        add_runs(outbox, 1)
        assert "gauges" in outbox.flush().describe()[0]
    assert arrived(intake) == (1, 1, 1)


def test_the_newest_go_first_after_an_outage(intake: Intake, path: Path, clock: Clock) -> None:
    with intake.open(path) as outbox:
        clock.now += 54 * 60
        runs = [add_runs(outbox, 1, START + minute * 60)[0] for minute in range(55)]
        outbox.flush()
    assert b"journey.failing" in intake.requests[0][1]
    assert intake.logs[0]["run"]["run_id"] == runs[-1]
    first, rest = (json.loads(body)["series"] for route, body in intake.requests if route == DURATIONS)
    assert (first[0]["points"][0][0], rest[0]["points"][0][0]) == (clock.now, START)


def test_a_duration_without_a_response_is_named_and_not_repeated(intake: Intake, path: Path) -> None:
    intake.rule = lambda route, _body: LOSE if route == DURATIONS else None
    with intake.open(path) as outbox:
        add_runs(outbox, 1)
        assert [(each.state, each.kind) for each in outbox.flush().given_up] == [(State.UNCONFIRMED, Kind.DURATION)]
        assert outbox.flush(final=True).describe() == []
    assert arrived(intake) == (1, 1, 1)


def test_kill_9_during_a_request_doubles_nothing(intake: Intake, path: Path) -> None:
    """The killed process had the turn to send, and the next one gets it."""
    with intake.open(path) as outbox:
        add_runs(outbox, 3)
    code = (
        "import sys, pathlib; from sightline_synthetics.delivery import Outbox\n"
        f"with Outbox.open(pathlib.Path(sys.argv[1]), {{'DD_HOST': sys.argv[2]}}, clock=lambda: {START}) as outbox:\n"
        "    outbox.flush()"
    )
    started = threading.Event()

    def kill(route: str, _body: bytes) -> str | None:
        if route != DURATIONS:
            return None
        started.wait()
        process.kill()
        return LOSE

    intake.rule = kill
    with subprocess.Popen([sys.executable, "-c", code, path, intake.url]) as process:
        started.set()
    assert process.returncode == -9
    intake.rule = lambda _route, _body: None
    with intake.open(path) as outbox:
        assert [(each.state, each.total) for each in outbox.flush().given_up] == [(State.UNCONFIRMED, 3)]
    assert arrived(intake) == (3, 3, 3)


def run_sql(outbox: Outbox, statement: str) -> None:
    """Change the outbox's own connection, to make SQLite fail as on a broken disk."""
    outbox._storage.file._connection.execute(statement)


def test_with_a_full_disk_results_go_out_from_memory(intake: Intake, path: Path) -> None:
    """The history goes on, so the monitors still page; what waits is saved when there is room again."""
    with intake.open(path) as outbox:
        outbox.add(BUY, make_result(Cause.FAILED, START))
        run_sql(outbox, "PRAGMA max_page_count = 1")
        outbox.add(BUY, make_result(Cause.FAILED, START, error="x" * 20_000))
        assert "database or disk is full" in outbox.flush().describe()[0]
        assert (arrived(intake), intake.total("failing")) == ((2, 2, 2), 1)
        intake.rule = lambda _route, _body: 503
        outbox.add(BUY, make_result(Cause.FAILED, START, error="x" * 20_000))
        outbox.flush()
        run_sql(outbox, "PRAGMA max_page_count = 100000")
    intake.rule = lambda _route, _body: None
    with intake.open(path) as outbox:
        assert outbox.flush().describe() == []
    assert (arrived(intake), len(intake.events)) == ((3, 3, 3), 1)


def test_what_cannot_be_marked_is_sent_once(intake: Intake, path: Path) -> None:
    """Also not by another user of the spool, whose writes succeed."""
    with intake.open(path) as outbox, intake.open(path) as other:
        add_runs(outbox, 2)
        run_sql(outbox, "PRAGMA query_only = ON")
        intake.rule = lambda route, _body: 503 if route == DURATIONS else None
        outbox.flush()
        intake.rule = lambda _route, _body: None
        outbox.flush(final=True)
        other.flush()
        assert arrived(intake) == (2, 2, 2)
        run_sql(outbox, "PRAGMA query_only = OFF")
        assert (outbox.flush().waiting, other.flush().waiting) == (0, 0)
    assert arrived(intake) == (2, 2, 2)


@pytest.mark.parametrize("name", ["spool.db", "spool.db/below"])
def test_an_unusable_file_hides_no_result_and_is_left_alone(intake: Intake, path: Path, name: str) -> None:
    path.write_text("no database\n" * 100)
    with intake.open(path.parent / name) as outbox:
        add_runs(outbox, 1)
        assert "cannot use the send queue" in outbox.flush().describe()[0]
    assert (arrived(intake), path.read_text()) == ((1, 1, 1), "no database\n" * 100)


def test_a_full_spool_drops_the_oldest_and_counts_them(intake: Intake, path: Path) -> None:
    results = [make_result(Cause.PASSED, START - 60 + second, error="x" * 8000) for second in range(60)]
    with intake.open(path, max_bytes=500_000) as outbox:
        for result in results:
            outbox.add(BUY, result)
        dropped = {each.kind: each.total for each in outbox.flush(final=True).given_up if each.state is State.DROPPED}
    assert path.stat().st_size < 550_000
    assert 0 < dropped[Kind.LOG] == 60 - len(intake.logs)
    assert results[-1].run_id in intake.count_logs()


def test_what_stayed_local_is_deleted_after_a_week_and_still_counted(intake: Intake, path: Path, clock: Clock) -> None:
    with intake.open(path) as outbox:
        add_runs(outbox, 2)
        clock.now += KEEP_S + HOUR
        outbox.flush()
    with closing(Spool(path)) as spool:
        assert spool.list_items(list(State)) == []
        assert [(each.state, each.total) for each in spool.count()] == [(State.EXPIRED, 2)] * 3


def test_a_spool_of_a_later_release_is_refused(intake: Intake, path: Path) -> None:
    Spool(path).close()
    with closing(sqlite3.connect(path)) as connection, connection:
        connection.execute("UPDATE spool SET version = 2")
    with pytest.raises(SightlineError, match="later release"), intake.open(path):
        pass


def test_a_large_old_spool_expires_in_batches_and_loses_no_count(path: Path) -> None:
    with closing(Spool(path)) as spool:
        spool.add([Item(Kind.LOG, str(number), START, "{}", "buy", "eu") for number in range(2500)])
        for totals in ({State.EXPIRED: 2000, State.WAITING: 500}, {State.EXPIRED: 2500}):
            spool.expire(START + 72 * HOUR)
            assert {tally.state: tally.total for tally in spool.count()} == totals
