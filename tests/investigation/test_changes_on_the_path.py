"""From spans and from metrics, a change is the trigger only if the fault began with it.

The system has the shape of Jaeger's HotROD: `web` calls `customer`, then `driver` by gRPC, then `route` three times.
"""

import json

import numpy as np
import pytest

from sightline_investigation.metrics.analysis import analyse
from sightline_investigation.model import ChangeEvent, Question
from tests.investigation.metrics.builders import STEP, calls, serves, system
from tests.investigation.traces import END, ONSET, Telemetry, call, node
from tests.support.tables import table

RPC = {"rpc.service": "rides.DriverService"}


def visit(*, web="1", customer="1", sql_ms=30, fails=False, driver=True, port=81, tags=()):
    query = node("mysql", "SELECT", sql_ms, kind="client", version=customer, tags={"peer.service": "mysql"})
    error = "bad ID" * fails
    served = node("customer", "/customer", 2, query, version=customer, error=error, tags=dict(tags))
    steps = [call("web", "customer:81", served, version=web, error=error)]
    if port != 81:
        error = "connection refused"
        steps = [call("web", f"customer:{port}", version=web, error=error)]
    elif not driver:
        error = "unavailable"
        steps.append(call("web", "", tags=RPC, version=web, error=error))
    elif not fails:
        found = node("driver", "Find", 20, version="1")
        steps.append(call("web", "", found, version=web, tags=RPC | {"server.address": "driver"}))
        steps.append(call("web", "route", node("route", "/route", 5, version="1"), version=web))
    return node("web", "/dispatch", 2, *steps, version=web, error=error and "500")


def reported(kind, service, seconds=0, onset=ONSET):
    return ChangeEvent(kind, (onset + seconds) * 1000, service)


def name_answer(report):
    """Return `customer: flag customer`, with a question mark if the cause is only possible."""
    cause = report.causes[0]
    name = cause.service + "?" * (cause.confidence == "possible")
    return f"{name}: {cause.trigger.kind} {cause.trigger.service}" if cause.trigger else name


def evaluated(**result):
    fields = {f"feature_flag.result.{key}": value for key, value in result.items()}
    event = {"attributes": {"feature_flag.key": "new-ids", **fields}}
    return {"events": json.dumps([event])}


@pytest.mark.slow
@table(
    "before, after, changes, expected",
    {
        "a release has a wrong address": ({}, {"web": "2", "port": 99}, [], "web: release web"),
        "a release never starts": ({}, {"driver": False}, [reported("release", "driver")], "driver: release driver"),
        "a gRPC service is dead": ({}, {"driver": False}, [reported("release", "route", -5)], "driver"),
        "a release has a slow query": ({}, {"customer": "2", "sql_ms": 300}, [], "customer?: release customer"),
        "a query is slow by itself": ({}, {"sql_ms": 300}, [], "mysql"),
        "a flag is reported": ({}, {"fails": True}, [reported("flag", "customer", -20)], "customer: flag customer"),
        "a flag is on the spans": (
            {"tags": evaluated(variant="off")}, {"tags": evaluated(variant="on"), "fails": True},
            [], "customer: flag customer",
        ),
        "its value may be a secret": (
            {"tags": evaluated(value="db://old")}, {"tags": evaluated(value="db://new"), "fails": True}, [], "customer"
        ),
        "its provider fails": (
            {"tags": evaluated(value=True)}, {"tags": evaluated(value=False, reason="error"), "fails": True},
            [], "customer",
        ),
        "the caller's setting breaks its callee": (
            {}, {"fails": True}, [reported("configuration", "web")], "web?: configuration web"
        ),
        "the caller's flag is merely near": ({}, {"fails": True}, [reported("flag", "web", -40)], "customer"),
    },
)  # fmt: skip
def test_the_cause_and_its_trigger_in_spans(before, after, changes, expected):
    report = Telemetry(visit(**before), visit(**after)).ask("web", start=ONSET * 1000, reported_changes=tuple(changes))
    assert name_answer(report) == expected


@pytest.mark.slow
@pytest.mark.parametrize("seconds", [-40, 20])
def test_a_release_of_the_failing_service_shortly_before_or_after_the_onset_is_listed_apart(seconds):
    telemetry = Telemetry()
    for second in range(-300, END - ONSET, 2):
        telemetry.add(visit(customer="2" if second >= seconds else "1", fails=second >= 0), [ONSET + second])
    report = telemetry.ask("web", start=ONSET * 1000)
    assert name_answer(report) == "customer"
    assert [(row.service, row.value, row.previous) for row in report.nearby_changes] == [("customer", "2", "1")]
    assert "oll back" not in report.causes[0].action


@pytest.mark.slow
def test_a_service_that_slows_and_refuses_under_more_traffic_has_that_trigger():
    def busy(number):
        error = "503" * (number % 2)
        return node("web", "/", 1, call("web", "bank", node("bank", "/", 900, error=error), error=error), error=error)

    calm = node("web", "/", 1, call("web", "bank", node("bank", "/", 20)))
    report = Telemetry(calm).add(busy, np.arange(ONSET, END, 0.5)).ask("web", start=ONSET * 1000, symptom="errors")
    assert (name_answer(report), report.causes[0].measure) == ("bank: traffic web", "errors")


@pytest.mark.slow
def test_a_rise_of_traffic_is_the_trigger_of_its_bottleneck():
    telemetry = Telemetry(visit()).add(visit(sql_ms=900), np.arange(ONSET, END, 0.5))
    report = telemetry.ask("web", start=ONSET * 1000)
    assert name_answer(report) == "mysql: traffic web"
    assert abs(report.causes[0].trigger.at - ONSET * 1000) <= 2000


MAP = "web>customer", "web>driver", "web>route"
START_S = 10 * STEP // 1000
STOPS = {"hits": (100, 0)}


def measured(*, customer=(), driver=(), route=(), http=(), grpc=(), web=(("failing", 100),)):
    """Calls have no peer tags, as when all services run on one host."""
    return [
        serves("web", **dict(web)),
        serves("customer", operation="http.server.request", **dict(customer)),
        serves("driver", operation="grpc.server.request", **dict(driver)),
        serves("route", operation="http.server.request", **{"hits": 300} | dict(route)),
        calls("web", operation="http.client.request", **{"hits": 400} | dict(http)),
        calls("web", operation="grpc.client.request", **dict(grpc)),
        *MAP,
    ]


NO_ROUTE = {"hits": (300, 0)}
NOTHING_ARRIVES = measured(
    customer=STOPS, driver=STOPS, route=NO_ROUTE, http={"hits": (400, 100), "failing": 100}, grpc=STOPS
)
NO_DRIVER = measured(driver=STOPS, route=NO_ROUTE, http={"hits": (400, 100)}, grpc={"failing": 100})
FAILING = measured(customer={"failing": 50}, http={"failing": 12.5}, web={"failing": 50})
SLOW = {"hits": (100, 800), "ms": (20, 5000)}
OVERLOADED = measured(
    customer=SLOW, driver=STOPS, route=NO_ROUTE, grpc=STOPS, web=SLOW | {"failing": 100},
    http={"hits": (400, 800), "ms": (5, 5000), "failing": 100},
)  # fmt: skip


def released(service, interval=10):
    old = [100] * interval + [0] * (20 - interval)
    return serves(service, hits=old, version="1"), serves(service, hits=[100 - hits for hits in old], version="2")


def in_metrics(kind, service, seconds=0):
    return reported(kind, service, seconds, onset=START_S)


@table(
    "items, changes, expected",
    {
        "a release has a wrong address": ([*NOTHING_ARRIVES, *released("web")], [], "web: release web"),
        "the first step is dead, or another": (NOTHING_ARRIVES, [], "customer?"),
        "the caller's release had worked": ([*NOTHING_ARRIVES, *released("web", 8)], [], "customer?"),
        "a gRPC service is dead": (NO_DRIVER, [], "driver?"),
        "its release never starts": (NO_DRIVER, [in_metrics("release", "driver")], "driver: release driver"),
        "the last step is dead": (measured(route=NO_ROUTE, http={"failing": 75}), [], "route"),
        "a flag": (FAILING, [in_metrics("flag", "customer", -20)], "customer: flag customer"),
        "a release after the onset": ([*FAILING, *released("customer", 11)], [], "customer"),
        "the caller's setting": (FAILING, [in_metrics("configuration", "web")], "web?: configuration web"),
        "traffic": (OVERLOADED, [], "customer?: traffic web"),
    },
)
def test_the_cause_and_its_trigger_in_metrics(items, changes, expected):
    report = analyse(system(*items), Question(("web",), start=START_S * 1000, reported_changes=tuple(changes)))
    assert (name_answer(report), len(report.causes)) == (expected, 1)


def test_a_library_with_a_name_of_its_own_is_the_bottleneck():
    metrics = system(*OVERLOADED, serves("mysql", **SLOW), libraries=frozenset({"mysql"}))
    assert name_answer(analyse(metrics, Question(("web",), start=START_S * 1000))) == "mysql: traffic web"


@table("seconds, verdict", {"in the window": (200, "unchanged"), "after its last point": (310, "unknown")})
def test_a_change_that_the_data_does_not_cover_yet_is_not_called_harmless(seconds, verdict):
    question = Question(("web",), start=START_S * 1000, reported_changes=(in_metrics("flag", "web", seconds),))
    assert analyse(system(*measured(web={})), question).verdict == verdict
