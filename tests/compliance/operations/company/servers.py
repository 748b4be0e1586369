"""Datadog, the console and Vault as one loopback server, whose answers tests may change.

Each set of answers has an address of its own, so a copy of the company keeps its answers until a change gives it new
ones. `vault-answers.json` was recorded from Vault 1.21.0, but for the configuration of the auth method, which only a
pod can write.
"""

import copy
import json
import re
from datetime import timedelta
from functools import cache
from pathlib import Path

from sightline_datadog import document_files
from sightline_datadog.ownership import marked
from tests.support.mock_server import ANY_PATH, MockServer, json_response

HERE = Path(__file__).parent
MONITORS, SLOS, RULES = "GET /api/v1/monitor", "GET /api/v1/slo/search", "GET /api/v2/monitor/notification_rule"
GATES, INCIDENTS = "GET /api/v2/deployment_gates", "GET /api/local/v1/security/incidents"
_ANSWERS = []


def _respond(request):
    _, number, path = request.path.split("/", 2)
    answers, query = _ANSWERS[int(number)], request.args
    body = answers.get(f"{'LIST' if 'list' in query else request.method} /{path}")
    if path == "api/v1/query" and body is None:
        body = {"series": _select_series(answers.get(re.search(r":([\w.]+)\{", query["query"])[1], []), query)}
    if path == "api/v1/monitor" and isinstance(body, list) and query.get("with_downtimes") != "true":
        body = [monitor | {"matching_downtimes": []} for monitor in body]
    return json_response({"errors": []}, 404) if body is None else json_response(body)


def _select_series(answer, query):
    """A metric's answer is its series, or its values by Unix seconds, of which those in the range are returned."""
    if isinstance(answer, list):
        return answer
    return [{"pointlist": [[1000 * at, value] for at, value in answer.items() if at >= int(query["from"])]}]


@cache
def _start():
    server = MockServer()
    for method in ("GET", "LIST"):
        server.expect_request(ANY_PATH, method).respond_with_handler(_respond)
    server.poll_interval_s = 60  # it is never stopped
    server.start()
    return server.url


def serve(answers):
    """Return the address of these answers."""
    _ANSWERS.append(answers)
    return f"{_start()}/{len(_ANSWERS) - 1}"


def change_answers(root, change):
    """Point a company at a changed copy of its answers."""
    file = root / "compliance.yaml"
    text = file.read_text()
    address = re.compile(rf"{re.escape(_start())}/(\d+)")
    answers = copy.deepcopy(_ANSWERS[int(address.search(text)[1])])
    change(answers)
    file.write_text(address.sub(serve(answers), text))


def make_series(scope, *values):
    return [{"scope": scope, "pointlist": [[1000.0 * index, value] for index, value in enumerate(values)]}]


def make_slo(service, state="ok"):
    status = {"timeframe": "30d", "state": state, "target": 99.5, "status": 99.9 if state == "ok" else 98.0}
    attributes = {"name": f"{service}-availability", "all_tags": [f"service:{service}"], "overall_status": [status]}
    return {"data": {"id": service, "attributes": attributes}}


def make_incident(name, received, verdict_after=None, status="raised"):
    triage = verdict_after and {"verdict": "expected", "at": (received + verdict_after).timestamp()}
    return {"id": name, "status": status, "received_at": received.timestamp(), "triage": triage}


def make_answers(now, services):
    """Return the answers of a company in which all is well."""
    (document,), _, _ = document_files.read([HERE / "files/monitors"])
    gates = [{"id": name, "attributes": {"service": name, "env": "prod", "dry_run": False}} for name in services]
    rules = {
        f"{GATES}/{name}/rules": {"data": {"attributes": {"rules": [{"id": "1", "gate_id": name, "dry_run": False}]}}}
        for name in services
    }
    incidents = [
        make_incident("judged", now - timedelta(days=3), timedelta(hours=2)),
        make_incident("new", now - timedelta(hours=1)),
        make_incident("quiet", now - timedelta(days=9), status="shadow"),
    ]
    return {
        **json.loads((HERE / "vault-answers.json").read_text()),
        **rules,
        MONITORS: [{"id": 1, "overall_state": "OK", **marked(document, "shop")}],
        RULES: {"data": []},
        SLOS: {"data": {"attributes": {"slos": [make_slo(name) for name in services]}}},
        GATES: {"data": gates},
        INCIDENTS: {"incidents": incidents},
        "vault.audit.events": make_series("env:prod", 120, None, 80),
        "ntp.offset": make_series("host:node-1", 0.004) + make_series("host:node-2", -0.02),
        "sightline.secops.shadow": make_series("env:prod", 1, 0),
        "sightline.secops.events": make_series("log:cloudtrail", 900, 1100),
    }
