"""Which objects are read for a plan, and what a snapshot and the cache keep of them."""

from dataclasses import replace
from datetime import datetime, timedelta

import pytest

from sightline_core.errors import SightlineError
from sightline_datadog.documents import Kind
from sightline_datadog.sync.cache import Cache
from sightline_datadog.sync.listing import list_entries
from sightline_datadog.sync.remote import read_remote
from sightline_datadog.sync.snapshot import Snapshot, drop_unrelated, take
from tests.datadog.sync.builders import Api, declared, remote
from tests.support.tables import table

BOARDS, GATES = "GET /api/v1/dashboard", "GET /api/v2/deployment_gates"
BOARD = declared("dashboard a", title="Ours")
NOW = 1_800_000_000


def boards(answer=None, **entry):
    entry = {"id": "d", "title": "Other", **entry}
    return Api({BOARDS: {"dashboards": [entry]}, f"{BOARDS}/d": answer or {**entry, "widgets": []}})


@table(
    ("entry", "document", "project", "whole"),
    {
        "ours": ({"description": "sightline:shop:dashboard:b"}, BOARD, "shop", True),
        "another project's": ({"description": "sightline:other:dashboard:a"}, BOARD, "shop", False),
        "any project's": ({"description": "sightline:other:dashboard:a"}, BOARD, None, True),
        "unmanaged": ({}, BOARD, None, False),
        "of the same title": ({"title": "Ours"}, BOARD, "shop", True),
        "imported": ({}, replace(BOARD, id="d"), "shop", True),
        "shortened": ({"description": "A long…"}, BOARD, "shop", True),
        "shortened with dots": ({"description": "A long..."}, BOARD, "shop", True),
    },
)
def test_which_dashboards_are_read_whole(entry, document, project, whole):
    (found,) = read_remote(boards(**entry), [document], [Kind.DASHBOARD], project=project)
    assert ("widgets" in found.body) is whole


def test_a_dashboard_that_vanished_is_left_out_and_a_restricted_one_is_an_error():
    assert read_remote(boards(404, title="Ours"), [BOARD], [Kind.DASHBOARD]) == []
    with pytest.raises(SightlineError, match=r"cannot read dashboard d \(Ours\)"):
        read_remote(boards(403, title="Ours"), [BOARD], [Kind.DASHBOARD])


def test_of_further_kinds_only_the_lists_are_read_and_may_fail():
    api = boards(description="sightline:shop:dashboard:a")
    assert [found.id for found in read_remote(api, [], [], others=[Kind.DASHBOARD, Kind.SLO], workers=1)] == ["d"]
    assert api.log == ["GET /api/v1/slo", BOARDS]
    with pytest.raises(SightlineError, match="cannot list slos"):
        read_remote(api, [declared("monitor a", query="${slo:a}")], [], others=[Kind.SLO])


def test_a_monitor_is_complete_in_its_list_and_only_declared_metrics_are_read():
    api = Api({"GET /api/v1/monitor": [{"id": 1, "name": "a"}]})
    documents = [declared("monitor a", name="a"), declared("metric m")]
    assert [found.id for found in read_remote(api, documents, [Kind.MONITOR])] == ["1"]
    assert api.log == ["GET /api/v1/monitor", "GET /api/v2/metrics/m/tags"]


def test_a_dashboard_that_is_no_longer_listed_leaves_the_cache():
    cache = Cache(None, lambda: NOW)
    cache.put(Kind.DASHBOARD, "gone", 1, {})
    assert cache.get(Kind.DASHBOARD, "gone", 1) == {}
    read_remote(boards(), [], [Kind.DASHBOARD], cache=cache)
    assert cache.get(Kind.DASHBOARD, "gone", 1) is None


def test_gates_come_with_their_rules_and_ended_downtimes_are_left_out():
    downtimes = [
        {"id": status, "attributes": {"status": status}} for status in ("active", "scheduled", "ended", "canceled")
    ]
    rules = {"data": {"attributes": {"rules": [{"id": "r"}]}}}
    api = Api({GATES: {"data": [{"id": "g"}]}, f"{GATES}/g/rules": rules, "GET /api/v2/downtime": {"data": downtimes}})
    assert [found.id for found in read_remote(api, [], [Kind.GATE, Kind.DOWNTIME])] == ["active", "scheduled", "g", "r"]


@table(
    ("kind", "size", "wrap", "parameter", "values"),
    {
        "monitors by page": (Kind.MONITOR, 1000, list, "page", ["0", "1"]),
        "SLOs by offset": (Kind.SLO, 1000, lambda page: {"data": page}, "offset", ["0", "1000"]),
        "tests by page": (Kind.SYNTHETICS, 100, lambda page: {"tests": page}, "page_number", ["0", "1"]),
        "dashboards by offset": (Kind.DASHBOARD, 100, lambda page: {"dashboards": page}, "start", ["0", "100"]),
        "gates by cursor": (
            Kind.GATE,
            2,
            lambda page: {"data": page, "meta": {"page": {"next_cursor": "c" if len(page) == 2 else None}}},
            "page[cursor]",
            [None, "c"],
        ),
    },
)
def test_a_list_ends_at_its_first_short_page(*, kind, size, wrap, parameter, values):
    api = Api({}, default=(wrap([{"id": 1, "name": "a"}] * count) for count in (size, size - 1)))
    assert len(list(list_entries(api, kind))) == 2 * size - 1
    assert [query.get(parameter) for query in api.queries] == values


@pytest.mark.parametrize("answer", [{}, [{"id": 1}]])
def test_the_answer_of_another_server_is_no_list(answer):
    with pytest.raises(SightlineError, match="cannot list monitors"):
        list(list_entries(Api({}, default=answer), Kind.MONITOR))


@pytest.mark.parametrize(("modified", "reads"), [(NOW - 4.9, 2), (NOW - 5, 1), ((NOW - 5) * 1000, 1)])
def test_a_dashboard_is_cached_five_seconds_after_its_change(tmp_path, modified, reads):
    api = boards(title="Ours", modified_at=modified)
    for _ in range(2):
        read_remote(api, [BOARD], [Kind.DASHBOARD], cache=Cache(tmp_path / "cache.json", lambda: NOW))
    assert api.log.count(f"{BOARDS}/d") == reads


def test_the_cache_counts_the_objects_of_a_project(tmp_path):
    cache = Cache(tmp_path / "cache.json")
    marks = [remote("slo a").mark, remote("slo b").mark, remote("slo c", project="other").mark, None]
    cache.record_counts("shop", [remote("monitor a").mark, remote("dashboard a").mark], [Kind.MONITOR, Kind.DASHBOARD])
    cache.record_counts("shop", marks, [Kind.SLO, Kind.MONITOR])
    assert cache.last_counts("shop") == {Kind.SLO: 2, Kind.MONITOR: 0, Kind.DASHBOARD: 1}
    cache.update_counts("shop", created=[Kind.MONITOR], deleted=[Kind.SLO, Kind.DASHBOARD, Kind.DASHBOARD])
    assert Cache(tmp_path / "cache.json").last_counts("shop") == {Kind.SLO: 1, Kind.MONITOR: 1, Kind.DASHBOARD: 0}


def test_a_snapshot_has_no_bodies_of_others():
    objects = [
        remote("slo a", "10", name="ours"),
        remote("slo b", "9", project="old", name="moved"),
        remote("slo c", "3", project="other", name="theirs"),
        remote("slo", "4", name="unmanaged"),
        remote("deployment_gate", "5", service="shared"),
    ]
    taken = take(objects, target="", project="shop", kinds=[], at="", former=["old"])
    assert [(found.id, bool(found.body)) for found in taken.objects] == [
        ("5", True),
        ("4", False),
        ("9", True),
        ("10", True),
    ]
    assert [found.id for found in drop_unrelated(objects, [(Kind.SLO, "unmanaged")])] == ["10", "9", "3", "4"]
    assert [found.id for found in drop_unrelated(objects, [])] == ["10", "9", "3", "5"]


@pytest.mark.parametrize(("minutes", "age"), [(59, "less than an hour"), (60, "1 h"), (2879, "47 h"), (2880, "2 days")])
def test_the_age_of_a_snapshot(minutes, age):
    taken_at = "2026-01-01T00:00:00+00:00"
    now = datetime.fromisoformat(taken_at) + timedelta(minutes=minutes)
    assert Snapshot("", "shop", taken_at, (), ()).age(now) == f"{age} old"
