"""The demo's traffic: a load test and its ledger."""

import json
from pathlib import Path
from typing import Any

from sightline_core.errors import SightlineError
from sightline_core.exit_codes import ExitCode
from sightline_demo.context import RunContext, command
from sightline_demo.supervisor import ProcessSpec

USERS = 24
"""So many that customers keep arriving while others wait for a slow shop."""
FIRST_VISITS = 2
FIRST_SEED = 29
"""Of the first two visits with this seed, one pays and one leaves its cart."""
FIRST_WITHIN_S = 120.0


def start(context: RunContext, users: int = USERS) -> None:
    """Start the load test, without thresholds, because the fault makes requests fail."""
    arguments = _list_arguments(context, ledger(context), users, context.options.rate, context.options.seed)
    log = context.folder / "logs" / "load.out"
    context.load = context.supervisor.start(ProcessSpec("load", command(*arguments), context.env, log, grace_s=25.0))
    context.load_started = context.clock()


def add_rare_visits(context: RunContext) -> None:
    """Let one customer's card be declined and another leave a cart, and add both to the running test's ledger.

    Raises:
        SightlineError: the visits were not made, or the load test has not begun.
    """
    own = context.folder / "first-visits.jsonl"
    arguments = _list_arguments(context, own, users=FIRST_VISITS, rate=0, seed=FIRST_SEED)
    done = context.sightline(*arguments, "--visits", str(FIRST_VISITS), "--declined", "1", timeout=FIRST_WITHIN_S)
    if done.code != ExitCode.OK:
        raise SightlineError("the first customers could not shop", why=(done.stderr or done.stdout).strip())

    def has_begun() -> bool:
        context.supervisor.require_alive()
        return ledger(context).is_file() and ledger(context).stat().st_size > 0

    # The load test empties its ledger when it begins, and only appends to it afterwards.
    if not context.interrupt.wait_until(has_begun, timeout=FIRST_WITHIN_S):
        raise SightlineError("the load test did not start any visits", where=str(ledger(context)))
    with ledger(context).open("ab") as file:
        file.write(own.read_bytes())
    own.unlink()


def _list_arguments(context: RunContext, path: Path, users: int, rate: float, seed: int) -> list[str]:
    return [
        "load", "run", "--target", context.ports.url("storefront"), "--users", str(users), "--rate", f"{rate:g}",
        "--seed", str(seed), "--as", "customer", "--ledger", str(path), "--max-fail-ratio", "1", "--max-p95", "60000",
        "--json",
    ]  # fmt: skip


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
