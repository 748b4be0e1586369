"""The local backend: the pages of journeys that have run every minute."""

import uuid

from growth_cases import CaseError
from growth_cases.serving import Server, get_paths, on_backend

CONSOLE = "/api/local/v1"
WEEK_S = 7 * 86_400


def send_runs(server: Server, journeys: int) -> None:
    """Send a failed run of each journey."""
    steps = [{"name": f"step {number}", "start_ms": number, "duration_ms": 1} for number in range(8)]
    record = {"service": "journeys", "sightline.record": "journey_run", "env": "prod", "timestamp": server.now - 30}
    run = {"cause": "failed", "location": "local", "duration_ms": 900, "steps": steps, "error": "no"}
    check = {"summary": "A customer pays.", "every_s": 60, "tags": ["shop"], "owner": "@slack-shop"}
    runs = [run | {"journey": f"j{number}", "run_id": uuid.uuid4().hex} for number in range(journeys)]
    server.send("POST", "/api/v2/logs", [record | {"run": each, "check": check} for each in runs])
    server.backend.store.flush()
    server.ids = {"run": runs[0]["run_id"]}


def fill_runs(server: Server, journeys: int, days: int) -> None:
    """Store a run a minute of each journey, in the order of time as the intake does; one in 97 has failed."""
    send_runs(server, journeys)
    server.backend.store.rows(
        "INSERT INTO runs SELECT (? + n // ? * 60) * 1000, uuid(), 'j' || n % ?, 'prod', 'local', "
        "if(n % 97 = 0, 'failed', 'passed'), 800 + hash(n) % 900, NULL, NULL, (SELECT any_value(definition) FROM runs) "
        "FROM range(?) t(n)",
        (server.now - days * 86_400 - 60, journeys, journeys, journeys * days * 1440),
    )
    listed = server.send("GET", f"{CONSOLE}/journeys?window=86400")["journeys"]
    if len(listed) != journeys or listed[0]["good"] < 1400:
        raise CaseError("the runs are not listed")


CASES = {
    **get_paths(f"{CONSOLE}/journeys?window={WEEK_S}", f"{CONSOLE}/journeys/j0?window={WEEK_S}"),
    **get_paths(f"{CONSOLE}/journeys/j0/runs?cause=failed", f"{CONSOLE}/runs/{{run}}", f"{CONSOLE}/status?days=90"),
    "intake: records of runs": lambda server: send_runs(server, server.count),
}
WORKLOADS = [
    on_backend("journeys with 3 days of runs", 10, lambda server: fill_runs(server, server.count, 3), CASES),
    on_backend("days of runs of 10 journeys", 9, lambda server: fill_runs(server, 10, server.count), CASES),
]
