"""Versions, dependencies and errors of one service."""

import json

import pytest

from sightline_local import reads
from tests.local.kit import NOW
from tests.local.test_reads import MS, chain, write
from tests.local.test_service_map import BANK, call


def test_overlapping_calls_share_their_time_within_the_request(store):
    def between(start, end, span):
        return {"start_ns": (NOW - 9) * 10**9 + start * MS, "duration_ns": (end - start) * MS, **span}

    prices, stock, mail = (call({"peer.service": name}, parent_id=1) for name in ("prices", "stock", "mail"))
    calls = [*[between(0, 200, prices)] * 3, between(100, 300, stock), between(950, 4000, mail)]
    write(store, [between(0, 1000, {}), *calls, *chain(2, NOW - 9, BANK, {})])
    page = reads.find_service(store, "web", NOW * 1000, 900)
    page |= reads.find_neighbours(store, "web", NOW * 1000, 900)
    times = {edge["to"]: edge["time_ms"] for edge in page["dependencies"]}
    assert times == pytest.approx({"prices": 175, "stock": 125, "mail": 50})
    assert (page["time_ms"], [edge["from"] for edge in page["callers"]]) == (1001, ["bank"])


@pytest.mark.slow
def test_versions_deployments_and_errors_of_one_environment(store):
    def fail(trace, message, **more):
        span = {"version": "2", "error": True, "tags": json.dumps({"error.message": message}), **more}
        return chain(trace, NOW - trace, span, {**span, "entry": False})

    write(store, [{"at": NOW - 5000}, {"at": NOW - 99}, *fail(80, "disk full", env="staging")])
    write(store, [*fail(30, "no order 7"), *fail(20, "no order 8f-ab"), *fail(10, None, status_code=503)])
    deployed = {"service": "Web", "env": "demo", "finished_at": (NOW - 40) * 10**9}
    others = ({}, {"env": "staging"}, BANK, {"finished_at": 1})
    dora = [{"attributes": deployed | other} for other in others]
    page = reads.find_service(store, "web", NOW * 1000, 900, env="demo", deployments=dora)
    versions = [(v["version"], v["requests"], v["errors"], NOW - v["first_seen"] / 1000) for v in page["versions"]]
    assert versions == [("2", 3, 3, 30), ("1", 1, 0, 5000)]
    assert [(NOW - each["at"] / 1000, each["source"]) for each in page["deployments"]] == [(40, "dora"), (30, "spans")]
    groups = [(group["error"], group["traces"], int(group["trace_id"], 16)) for group in page["error_groups"]]
    assert groups == [("no order 8f-ab", 2, 20), ("HTTP 503", 1, 10)]
    assert reads.find_service(store, "web", NOW * 1000, 900, env="staging")["deployments"] == []


def test_nothing_before_the_range_is_counted(store):
    write(store, [{"trace_lo": age, "at": NOW - age} for age in range(600, 700)])
    page = reads.find_service(store, "web", NOW * 1000, 647)
    assert [page["endpoints"][0]["requests"], sum(point[1] for point in page["points"])] == [48, 48]


def test_an_exception_is_one_group_with_its_endpoint(store):
    """These are the spans that ddtrace marks when a Flask view raises."""
    raised = {"error": True, "entry": False, "kind": "internal", "tags": '{"error.type": "KeyError"}', "parent_id": 1}
    for trace in (1, 2):
        request = {"resource": "GET /boom", "error": True, "status_code": 500, "duration_ns": 9 * MS}
        handler = {**raised, "resource": "flask.handle_user_exception", "duration_ns": 2 * MS}
        write(store, chain(trace, NOW - 9, request, {**raised, "resource": "/boom"}, handler))
    (group,) = reads.find_service(store, "web", NOW * 1000, 900)["error_groups"]
    assert [group[key] for key in ("error", "resource", "traces", "span_id")] == [
        "KeyError",
        "GET /boom",
        2,
        f"{2:016x}",
    ]
