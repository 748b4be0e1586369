"""The local backend refuses what `check` refuses, in Datadog's words, and keeps serving what it stored before."""

import json
import re
import time
import uuid

import pytest

from sightline_datadog.documents import Kind
from sightline_datadog.sync.endpoints import ENDPOINTS
from tests.datadog.refusals import GROUPED, REFUSALS, SIZE, dashboard, monitor, slo
from tests.local.kit import running
from tests.support.waiting import wait_until

MONITORS = "/api/v1/monitor"


def send(backend, method, path, body):
    answer = backend.send("api", method, path, json.dumps(body).encode())
    return answer.status, json.loads(answer.data)


def resolve(document, ids):
    """Return the body with IDs for its references, and a name that no other has."""
    text = re.sub(r'"\$\{monitor:(\w+)\}"', lambda match: ids[match[1]], json.dumps(document.body))
    body = json.loads(re.sub(r"\$\{\w+:(\w+)\}", lambda match: ids[match[1]], text))
    return body | ({"name": uuid.uuid4().hex} if "name" in body else {})


def path_of(document):
    return ENDPOINTS[document.kind].path + (f"/{document.body['type']}" if document.kind is Kind.SYNTHETICS else "")


def create(backend, document, ids=None):
    return ENDPOINTS[document.kind].unwrap(backend.api("POST", path_of(document), resolve(document, ids)))["id"]


@pytest.mark.slow
@pytest.mark.parametrize("refusal", REFUSALS, ids=lambda refusal: refusal.name)
def test_create_update_and_validate_refuse_alike(backend, refusal):
    """The twin is created; the refused document is neither created, nor valid, nor does it change the twin."""
    ids = {}
    for document in refusal.beside:
        ids[document.key] = create(backend, document, ids)
    path = path_of(refusal.refused)
    own = f"{path}/{create(backend, refusal.accepted, ids)}"
    before = backend.api("GET", own)
    body = resolve(refusal.refused, ids)
    calls = [("POST", path), ("PUT", own)]
    if refusal.refused.kind is Kind.MONITOR:
        calls += [("POST", f"{path}/validate"), ("POST", f"{own}/validate")]
    for method, where in calls:
        status, answer = send(backend, method, where, body)
        assert status == 400, (method, where)
        # An update to another type is refused for that reason.
        if not where.startswith(own) or body.get("type") == refusal.accepted.body.get("type"):
            assert refusal.answer in answer["errors"][0]
    assert backend.api("GET", own) == before


def test_the_type_of_a_monitor_cannot_change(backend):
    """DataDog/terraform-provider-datadog#718. The two names of metric monitors are one type."""
    own = f"{MONITORS}/{create(backend, monitor())}"
    other = monitor(str(create(backend, monitor())), "composite").body
    for method, path in (("PUT", own), ("POST", f"{own}/validate")):
        assert send(backend, method, path, other) == (400, {"errors": ["Monitor type change not allowed"]})
        assert send(backend, method, path, monitor(kind="metric alert").body)[0] == 200


def test_the_layout_of_a_dashboard_cannot_change(backend):
    """grosser/kennel#346. Either layout is valid by itself."""
    create(backend, dashboard("free"))
    own = f"/api/v1/dashboard/{create(backend, dashboard('ordered'))}"
    status, answer = send(backend, "PUT", own, dashboard("free").body)
    assert (status, answer["errors"]) == (400, ["Dashboard layout_type change not allowed"])
    assert backend.api("PUT", own, dashboard("ordered", title="Mail").body)["title"] == "Mail"


def test_what_only_check_refuses_is_stored(backend):
    """Datadog takes an unknown field, an odd tag, an empty description, and a burn rate that cannot be exceeded."""
    slo_id = create(backend, slo(tags=["1 odd"], description="", colour="red"))
    query = f'burn_rate("{slo_id}").over("30d").long_window("1h").short_window("5m") > 10'
    assert create(backend, monitor(query, "slo alert"))


def test_a_query_with_a_mixed_filter_is_an_error(backend):
    """As in a monitor; otherwise a query that is tried here first would fail only at Datadog."""
    window = f"/api/v1/query?from={int(time.time()) - 60}&to={int(time.time())}&query="
    refused = backend.send("api", "GET", window + "avg:a{b:c,d%20IN%20(e,f)}")
    assert b"cannot be mixed with" in refused.data
    assert backend.api("GET", window + "avg:a{b:c%20AND%20d%20IN%20(e,f)}")["status"] == "ok"


@pytest.mark.costly_except("change0")
@pytest.mark.slow
@pytest.mark.parametrize(
    "change",
    [
        {"query": SIZE.replace("env:prod", "env:prod,(queue:mail OR queue:sms)")},
        {"options": {"new_group_delay": 1, "silenced": {}}},
        {"options": {"renotify_occurrences": 1, "silenced": {}}},
        {"query": GROUPED, "options": {"notify_by": ["queue", "host"], "silenced": {}}},
        {"type": "service check", "query": '"queue.up".over("*").last(1).count_by_status()'},
    ],
)
def test_a_stored_monitor_outlives_a_new_rule(tmp_path, change):
    """After a restart it is listed and alerts. It can be muted, corrected and deleted, but not edited otherwise."""
    with running(tmp_path) as before:
        number = create(before, monitor())
        before.backend.objects.put("monitor", number, before.backend.objects.get("monitor", number) | change)
    with running(tmp_path, evaluate_every_s=0.05) as backend:
        own = f"{MONITORS}/{number}"
        (stored,) = backend.api("GET", MONITORS)
        assert send(backend, "POST", f"{MONITORS}/validate", stored)[0] == 400
        tags = ["env:prod", "queue:mail"]
        sent = {"host": "a", "host_name": "a", "tags": tags}
        points = [[time.time() - 30, 90]]
        backend.api("POST", "/api/v1/series", {"series": [{"metric": "queue.size", "points": points, **sent}]})
        backend.api(
            "POST", "/api/v1/check_run", [{"check": "queue.up", "status": 2, "timestamp": points[0][0], **sent}]
        )
        wait_until(lambda: backend.api("GET", own)["overall_state"] == "Alert")
        muted = backend.api("PUT", own, {"options": stored["options"] | {"silenced": {"*": None}}})
        assert (muted["options"]["silenced"], muted["query"]) == ({"*": None}, stored["query"])
        backend.api("POST", "/api/v1/downtime", {"scope": ["*"], "monitor_id": int(number)})
        assert backend.api("GET", f"{own}?with_downtimes=true")["matching_downtimes"]
        assert send(backend, "PUT", own, {"name": "other", "options": muted["options"]})[0] == 400
        valid = SIZE if stored["type"] == "query alert" else '"queue.up".by("*").last(1).count_by_status()'
        backend.api("PUT", own, {"query": valid, "options": {}})
        assert backend.api("DELETE", own) == {"deleted_monitor_id": int(number)}
