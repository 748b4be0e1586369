"""Whether a signal is connected: whether its data would have arrived, had the application produced any.

The backend notes a mark for what arrives in a test: the signal, the name of a metric, and the ID of a span. Where that
leaves a doubt, a probe is sent through the application's own clients. The backend notes its mark, and discards it.
"""

from __future__ import annotations

import gc
from typing import TYPE_CHECKING

from sightline_testing.errors import FixtureError

if TYPE_CHECKING:
    from sightline_testing.session import Session

_HELP = (
    "let the application send its {signal} in this test as it does in production. If it sends them only on failures, "
    "cause one and call `sightline.clear()` first"
)


def require_signal(session: Session, what: str, signal: str, metric: str, *, is_local: bool, was_sent: bool) -> None:
    """Raise a `FixtureError` that begins with `what` unless a signal is connected.

    `metric` is the name that was asked for, if any. Unless the application `is_local`, a probe proves nothing.
    The signal `was_sent` if the same programs have delivered it in an earlier test.
    """
    __tracebackhide__ = True
    if not _find_problem(session, signal, metric, is_local=is_local, was_sent=was_sent):
        return
    gc.collect()  # a client that an earlier test has mocked may be garbage
    if problem := _find_problem(session, signal, metric, is_local=is_local, was_sent=was_sent):
        message = f"{what}, but the signal `{signal}` is not connected"
        raise FixtureError(message, why=problem, help=_HELP.format(signal=signal))


def _find_problem(session: Session, signal: str, metric: str, *, is_local: bool, was_sent: bool) -> str:
    if name := session.mocks.find_replaced(signal):
        return f"the test has replaced `{name}` with a mock"
    if metric and _has_arrived(session, f"metric:{metric}"):
        return ""
    has_data = was_sent or _has_arrived(session, signal)
    if not has_data and not is_local:
        return f"no {signal} have arrived in this test, and the clients of another process cannot be probed"
    if signal == "logs":
        return session.logs.explain_loss(has_data=has_data)
    return _probe(session, signal, metric, has_data=has_data)


def _probe(session: Session, signal: str, metric: str, *, has_data: bool) -> str:
    senders = session.tracers.probe(signal, metric, has_data=has_data)
    for sender in senders:
        if not sender.is_connected and not _has_arrived(session, *sender.marks):
            return f"what {sender.name} sends does not reach the backend"
    # A probe tests the tracer, but not whether the application's requests are instrumented.
    if signal == "spans" and not has_data and session.connection.call("has_traffic"):
        return "the test has caused logs or metrics, but no span; check that its requests are instrumented"
    if has_data or senders:
        return ""
    return f"no {signal} have arrived in this test, and the application uses no client that could send them"


def _has_arrived(session: Session, *marks: str) -> bool:
    return bool(session.connection.call("has_arrived", marks=marks))
