"""The commands that need a server, against the local backend. Its CPU time is included."""

import json
import shutil
from collections.abc import Callable
from functools import partial

import datadog_plan
from slo_backtest import spec

from growth_cases.backend import add_metrics
from growth_cases.running import write_files
from growth_cases.serving import Server, on_backend


def push_documents(server: Server) -> None:
    tenth = max(server.count // 10, 1)
    documents = datadog_plan.documents(monitors=6 * tenth, slos=2 * tenth, dashboards=tenth, tests=tenth)
    write_files(
        server.folder, {f"in/{document.kind}.{document.key}.json": json.dumps(document.body) for document in documents}
    )
    server.run("datadog push in --project a --yes")


def push_slos(server: Server, minutes: int = 60) -> None:
    add_metrics(server, [(f"slo:{number}",) for number in range(server.count)], minutes)
    text = spec(server.count).replace("error_query: sum:failed", "good_query: sum:ok").replace("sum:tried", "sum:all")
    write_files(server.folder, {"in/slos.yaml": text})
    server.run("slo push in --project a --yes")
    server.evaluate()


def run_command(command: str, server: Server) -> None:
    shutil.rmtree(server.folder / "out", ignore_errors=True)
    server.run(command)


def push_again(group: str, server: Server) -> None:
    server.run("datadog destroy --project a --yes")
    server.run(f"{group} push in --project a --yes")


def build_cases(*commands: str) -> dict[str, Callable[[Server], object]]:
    return {command: partial(run_command, command) for command in commands}


DOCUMENT_CASES = build_cases(
    "datadog plan in --project a --no-cache",
    "datadog drift in --project a",
    "datadog snapshot --project a --out snapshot",
    "datadog import --all --out out",
) | {"datadog destroy, datadog push": partial(push_again, "datadog")}
SLO_CASES = build_cases(
    "slo plan in --project a",
    "slo drift in --project a",
    "slo status",
    "slo status in --history",
    "slo import datadog",
) | {"datadog destroy, slo push": partial(push_again, "slo")}
BACKTEST_CASES = build_cases("slo backtest in --history local --days 3 --backend datadog")
WORKLOADS = [
    on_backend("documents in the backend", 100, push_documents, DOCUMENT_CASES),
    on_backend("SLOs in the backend", 20, push_slos, SLO_CASES),
    on_backend("histories in the backend", 5, partial(push_slos, minutes=3 * 1440), BACKTEST_CASES),
]
