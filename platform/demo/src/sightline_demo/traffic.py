"""The demo's traffic: a load test and its ledger."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

from sightline_core.errors import SightlineError
from sightline_core.exit_codes import ExitCode
from sightline_demo.context import RunContext, command
from sightline_demo.supervisor import ProcessSpec

USERS = 12


def start(context: RunContext, users: int = USERS) -> None:
    """Start the load test, without thresholds, because the fault makes requests fail."""
    context.load = context.supervisor.start(
        ProcessSpec(
            "load",
            command(
                "load", "run", "--target", context.ports.url("storefront"), "--users", str(users),
                "--rate", f"{context.options.rate:g}", "--seed", str(context.options.seed), "--as", "customer",
                "--ledger", str(ledger(context)), "--max-fail-ratio", "1", "--max-p95", "60000", "--json",
            ),
            context.env,
            context.folder / "logs" / "load.out",
            grace_s=25.0,
        )
    )  # fmt: skip
    context.load_started = context.clock()


def ledger(context: RunContext) -> Path:
    """Return the path of the ledger."""
    return context.folder / "ledger.jsonl"


def totals(context: RunContext) -> dict[str, Any]:
    """Return the totals of the ledger.

    Raises:
        SightlineError: the ledger cannot be read.
    """
    if not ledger(context).is_file():
        return {"visits": 0, "orders": 0, "left": 0, "emptied": 0, "declined": {}, "system_failures": {}, "revenue": {}}
    timeout = max(30.0, context.deadline - context.clock())
    done = context.sightline("load", "ledger", str(ledger(context)), "--json", timeout=timeout)
    if done.code not in {ExitCode.OK, ExitCode.NOTHING}:
        raise SightlineError(
            "cannot read the ledger of the load test", where=str(ledger(context)), why=done.stderr.strip()
        )
    result: dict[str, Any] = json.loads(done.stdout)["data"]
    return result


def stop(context: RunContext) -> int | None:
    """Stop the load test after its current visits; return its exit code, None if it was not running."""
    if context.load is None:
        return None
    code = context.supervisor.stop(context.load)
    context.load = None
    return code
