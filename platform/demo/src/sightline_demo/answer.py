"""Asks `sightline investigate` for the cause of the alert."""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_core.exit_codes import ExitCode
from sightline_demo.outcome import Check

if TYPE_CHECKING:
    from sightline_demo.context import RunContext

TIMEOUT_S = 60.0


def investigate(context: RunContext, monitor_id: str) -> tuple[Check, list[str]]:
    """Return whether the command names the service with the fault, and the lines of the command and its answer."""
    arguments = ("investigate", "--monitor", monitor_id)
    env = {"DD_HOST": context.ports.url("api"), "COLUMNS": str(context.console.width), "NO_COLOR": "1"}
    done = context.sightline(*arguments, "--source", "local", timeout=TIMEOUT_S, env=env)
    lines = (done.stdout or done.stderr or "no output").splitlines()
    named = done.code == ExitCode.OK and "payments" in lines[0].split()
    return Check("the investigation names payments", named, lines[0]), [f"$ sightline {' '.join(arguments)}", *lines]
