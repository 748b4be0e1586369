"""Runs `sightline investigate --watch` beside the backend, and reads its messages."""

import json
from collections.abc import Callable
from typing import Any

from sightline_demo.context import RunContext, command
from sightline_demo.step_result import Check
from sightline_demo.supervisor import ProcessSpec

MESSAGE_WITHIN_S = 120.0
_SHOWN_LINES = 4  # the impact, the cause, the action and the error
_LOG = "logs/watch.out"


def start(context: RunContext) -> None:
    """Start the watcher, which runs until the demo ends. The demo's page reads its events."""
    state = str(context.folder / "watch")
    arguments = ("--source", "local", "--interval", "2s", "--state", state, "--event", "--json")
    env = {**context.env, "DD_HOST": context.ports.url("api")}
    spec = ProcessSpec("watch", command("investigate", "--watch", *arguments), env, context.folder / _LOG)
    context.supervisor.start(spec)


def list_messages(context: RunContext) -> list[dict[str, Any]]:
    """Return the messages so far. The log also has the watcher's notes, and may end in half a line."""
    lines = (context.folder / _LOG).read_text(encoding="utf-8", errors="replace").split("\n")[:-1]
    return [json.loads(line) for line in lines if line.startswith("{")]


def check_cause(context: RunContext, monitor_id: str) -> Check:
    """Print the message that names payments as the cause of a monitor's page."""
    claim = "the watcher's message names payments"
    return _wait_for(context, monitor_id, claim, lambda message: (message["cause"] or {}).get("service") == "payments")


def check_recovery(context: RunContext, monitor_id: str) -> Check:
    """Print the message that ends the incident of a monitor's page."""
    claim = "the watcher reports the recovery"
    return _wait_for(context, monitor_id, claim, lambda message: message["kind"] == "recovered")


def _wait_for(context: RunContext, monitor_id: str, claim: str, matches: Callable[[dict[str, Any]], bool]) -> Check:
    messages: list[dict[str, Any]] = []

    def poll() -> bool:
        context.supervisor.require_alive()
        sent = list_messages(context)
        incidents = {
            item["incident"] for item in sent for alert in item["alerts"] if str(alert["monitor"]) == monitor_id
        }
        messages[:] = [item for item in sent if item["incident"] in incidents]
        return bool(messages) and matches(messages[-1])

    held = context.interrupt.wait_until(poll, timeout=MESSAGE_WITHIN_S, every=0.5)
    if not messages:
        return Check(claim, held=False, found=f"no message; see {context.folder / _LOG}")
    context.tell("the message of `sightline investigate --watch`:")
    context.quote(messages[-1]["title"], messages[-1]["text"], shown=_SHOWN_LINES if messages[-1].get("summary") else 1)
    return Check(claim, held, f"message {len(messages)} of the incident: {messages[-1]['title']}")
