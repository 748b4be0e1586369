"""Step 6: summary and memory."""

from collections.abc import Sequence
from typing import TYPE_CHECKING

from sightline_demo import memory_usage
from sightline_demo.step_result import Check, StepResult
from sightline_demo.supervisor import find_run_processes

if TYPE_CHECKING:
    from sightline_demo.context import RunContext

TITLE = "summary"
LIMITS_MB = {"otel": 700.0, "ddtrace": 900.0, "mixed": 900.0}
"""The targets that `benchmarks/demo.py` checks."""


def measure_memory(context: RunContext, own_pid: int) -> list[memory_usage.Row]:
    """Measure the memory of all processes, including the demo itself; call it during the traffic."""
    roots = {item.name: item.process.pid for item in context.supervisor.running}
    # The demo comes last, because all others descend from it.
    rows = memory_usage.table(
        {**roots, "guardian": context.supervisor.guardian_pid},
        find_run_processes(context.supervisor.run_id),
    )
    return [*rows, *memory_usage.measure_process("demo", own_pid)]


def run(context: RunContext, earlier: Sequence[StepResult], rows: Sequence[memory_usage.Row]) -> StepResult:
    """Collect the values of the summary. Memory is reported, and never fails the step."""
    return StepResult(
        6,
        TITLE,
        (Check("all steps passed", all(item.held for item in earlier)),),
        facts={
            "memory": {
                "how": memory_usage.HOW,
                "total_mb": round(memory_usage.total_mb(rows), 1),
                "limit_mb": LIMITS_MB[context.options.telemetry],
                "rows": [{"name": row.name, "processes": row.processes, "pss_mb": row.pss_mb} for row in rows],
            }
        },
    )
