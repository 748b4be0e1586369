"""Sends the message of `sightline investigate --test-message`."""

import time
from collections.abc import Sequence

from sightline_core.console import Console
from sightline_core.errors import SightlineError
from sightline_core.exit_codes import ExitCode
from sightline_core.json_output import dumps, envelope
from sightline_datadog.intake import SendResult
from sightline_investigation.model import Summary
from sightline_investigation.watch.command import NOTIFY_VARIABLE
from sightline_investigation.watch.model import Message
from sightline_investigation.watch.receivers import Receiver

_TITLE = "Test message from Sightline: this is not an incident"
_SUMMARY = Summary(
    impact="None. A real message says here what users suffer.",
    cause="Somebody ran sightline investigate --test-message.",
    action="Nothing. Messages about incidents will arrive here.",
)


def check_receivers(receivers: Sequence[Receiver], env: str, console: Console, *, as_json: bool) -> ExitCode:
    """Send a test message once to each receiver, and print the answers. It fails unless all accept the message.

    Raises:
        SightlineError: there is no receiver.
    """
    if not receivers:
        fix = f"give a URL with --notify or in {NOTIFY_VARIABLE}, or use --event"
        raise SightlineError("there is no receiver", where="--test-message", help=fix)
    message = _build_message(env, time.time_ns() // 10**6)
    results = []
    for receiver in receivers:
        answer = receiver.send(message)
        is_accepted = answer.outcome is SendResult.TAKEN
        results.append({"name": receiver.name, "accepted": is_accepted, "why": answer.why})
        if not as_json:
            verdict = "accepted; check that the message appears" if is_accepted else f"failed: {answer.why}"
            console.out(f"{receiver.name}: {verdict}")
    if as_json:
        console.out(dumps(envelope({"receivers": results})), end="")
    return ExitCode.OK if all(result["accepted"] for result in results) else ExitCode.FAILED


def _build_message(env: str, now: int) -> Message:
    text = "\n".join(f"{label}: {part}" for label, part in _SUMMARY.parts)
    return Message(f"test-{now}", "test", "test", now, env, _TITLE, text, (), None, (), summary=_SUMMARY)
