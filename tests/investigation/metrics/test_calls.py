"""Whom a service calls, and how series are chosen and added up."""

import pytest

from sightline_investigation.metrics.calls import count_refusals, list_calls
from sightline_investigation.metrics.series import Peer
from tests.investigation.metrics.builders import STEP, calls, serves, system
from tests.support.tables import table

BANK = serves("bank")


def address(name, kind="external"):
    return calls("web", Peer(name, kind))


@table(
    "items, expected",
    {
        "the name of a service": ([address("bank"), BANK], ["service bank"]),
        "its address in the cluster": ([address("bank.shop.svc"), BANK], ["service bank"]),
        "another address of a callee": ([address("bank.example"), BANK, "web>bank"], ["service bank"]),
        "an address that only resembles a service": ([address("bank.example"), BANK], ["external bank.example"]),
        "an address without a service": ([address("mail.shop.svc")], ["external mail.shop.svc"]),
        "a database with the name of a service": ([address("bank", "database"), BANK], ["database bank"]),
        "a database in the cluster": ([address("bank.svc", "database"), BANK], ["database bank.svc"]),
        "two addresses of one service": ([address("bank"), address("bank.svc"), BANK], ["service bank"]),
        "only in the map": ([calls("web"), BANK, "web>bank"], ["service bank, unmeasured"]),
        "another's callee": ([BANK, "jobs>bank"], []),
        "a consumer": ([serves("bank", role="consumer"), "web>bank"], []),
        "itself": ([address("web")], []),
    },
)
def test_whom_a_service_waits_for(items, expected):
    found = list_calls(system(serves("web"), *items), "web")
    assert [f"{call.peer.kind} {call.peer.name}{', unmeasured' * (not call.measured)}" for call in found] == expected


MEASURED = calls("web", "bank", failing=10)


@table(
    "items, errors",
    {
        "4xx is added": ([MEASURED, calls("web", "bank", hits=5, status="404")], 15),
        "unless it is an error already": ([MEASURED, calls("web", "bank", hits=5, failing=100, status="404")], 10),
        "other statuses are not": ([MEASURED, calls("web", "bank", hits=5, status="304")], 10),
        "nor those of another peer": ([MEASURED, calls("web", "db", hits=5, status="404")], 10),
        "nor of another operation": ([MEASURED, calls("web", "bank", hits=5, status="404", operation="grpc")], 10),
        "a callee's own count": (["web>bank", serves("bank", failing=10), serves("bank", hits=5, status="404")], 15),
    },
)
def test_refused_calls_count_as_failed(items, errors):
    (call,) = list_calls(system(*items), "web")
    assert call.series.errors[-1] == errors


def test_refusals_are_only_the_answers_with_4xx():
    statuses = (serves("bank", hits=5, status=status) for status in ("200", "401", "429", "500"))
    assert count_refusals(system(serves("bank", failing=30), *statuses), "bank").errors[-1] == 10


METRICS = system(
    serves("web"), serves("web", role="consumer", hits=10), calls("web", hits=7), calls("cron"),
    serves("web", hits=60, host="b"), serves("web", hits=40, host="a"),
    serves("web", role="consumer", hits=10, host="a"),
    calls("web", hits=7, host="a"), calls("web", hits=3, host="a", operation="grpc"),
    serves("bank"), "web>bank", "cron>bank", "edge>web", "bank>db",
)  # fmt: skip


def count(groups):
    return [(name, series.hits[0]) for name, series in groups.items()]


def test_requests_are_what_servers_and_consumers_receive():
    assert count(METRICS.requests) == [("bank", 100), ("web", 110)]
    assert count(METRICS.group("web", "host")) == [("a", 50), ("b", 60)]
    assert count(METRICS.group("web", "host", "grpc")) == [("a", 3)]


def test_callers_need_series_and_what_is_upstream_does_not():
    assert METRICS.list_callers("bank") == ["web"]
    assert METRICS.find_upstream(["bank"]) == ["bank", "cron", "web", "edge"]


@table(
    "filled, first, stride, size",
    {
        "no requests": ((), 0, 1, 20),
        "a late start": (range(6, 20), 6, 1, 14),
        "sent at every third interval": ((2, 5, 8, 14), 2, 3, 6),
        "three points may be so by chance": ((2, 5, 8), 2, 1, 18),
    },
)
def test_series_begin_with_their_first_request_and_have_the_step_at_which_they_were_sent(filled, first, stride, size):
    metrics = system(serves("web", hits=[number in filled for number in range(20)])).trim()
    assert (metrics.start, metrics.step, metrics.size) == (first * STEP, stride * STEP, size)
    assert (len(metrics.series[0].time_ms), metrics.series[0].hits.sum()) == pytest.approx((size, len(filled)))
    assert metrics.time_at(2) == (first + 2 * stride) * STEP
