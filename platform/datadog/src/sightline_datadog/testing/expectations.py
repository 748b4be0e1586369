"""Compares the result of a test with its expectations."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from typing import TYPE_CHECKING

from sightline_core.diagnostics import Span
from sightline_datadog.testing.notation import format_time

if TYPE_CHECKING:
    from sightline_datadog.testing.model import Expectation, ExpectedNotification, ExpectedState
    from sightline_datadog.testing.simulation import MonitorRun, SentNotification, SimulationResult


@dataclass(frozen=True, slots=True)
class Problem:
    """An expectation that was not met: what was expected at a second of the test, and the actual result."""

    monitor: str
    at: int
    wanted: str
    came: str
    span: Span = field(compare=False)

    def __str__(self) -> str:
        return f"{self.monitor}: expected {self.wanted}; {self.came}"


def check_expectations(outcome: SimulationResult) -> list[Problem]:
    """Return the expectations that were not met, in the order of the file."""
    problems: list[Problem] = []
    for expectation in outcome.case.expectations:
        problems += _check(expectation, outcome.runs[expectation.monitor], outcome.case.begins)
    return problems


def _check(expectation: Expectation, run: MonitorRun, begins: int) -> Iterator[Problem]:
    if expectation.group is not None and expectation.group not in run.changes:
        groups = ", ".join(sorted(",".join(change) for change in run.changes if change)) or "none"
        what = f"the group {','.join(expectation.group)}"
        yield Problem(expectation.monitor, 0, what, f"no such group; groups: {groups}", expectation.span)
        return
    if expectation.not_evaluated != bool(run.unevaluated):
        yield Problem(expectation.monitor, 0, *_describe_evaluation(run), expectation.span)
        if run.unevaluated:
            return
    for state in expectation.states:
        yield from _check_states(expectation, state, run, begins)
    yield from _check_never(expectation, run, begins)
    if expectation.notifications is not None:
        yield from _check_notifications(expectation, expectation.notifications, run, begins)


def _describe_evaluation(run: MonitorRun) -> tuple[str, str]:
    if run.unevaluated:
        return "an evaluation", f"not evaluated: {run.unevaluated}"
    return "no evaluation", "it was evaluated"


def _check_states(expectation: Expectation, state: ExpectedState, run: MonitorRun, begins: int) -> Iterator[Problem]:
    start, end = begins + state.start, begins + state.end
    for at in [start, *(moment for moment in run.moments(expectation.group) if start < moment <= end)]:
        came = run.state(expectation.group, at)
        if came is not state.state:
            until = f" until {format_time(state.end)}" if end > start else ""
            what = f"{state.state} at {format_time(state.start)}{until}"
            yield Problem(
                expectation.monitor, at - begins, what, f"was {came} at {format_time(at - begins)}", state.span
            )
            return


def _check_never(expectation: Expectation, run: MonitorRun, begins: int) -> Iterator[Problem]:
    chosen = run.changes.items() if expectation.group is None else [(expectation.group, run.changes[expectation.group])]
    for group, changes in chosen:
        for change in changes:
            if change.state in expectation.never:
                whose = f" ({','.join(group)})" if group and expectation.group is None else ""
                came = f"was {change.state} at {format_time(change.at - begins)}{whose}"
                yield Problem(expectation.monitor, change.at - begins, f"never {change.state}", came, expectation.span)
                break


def _check_notifications(
    expectation: Expectation, expected: Iterable[ExpectedNotification], run: MonitorRun, begins: int
) -> Iterator[Problem]:
    left = [sent for sent in run.notifications if not sent.notification.muted and _concerns(expectation, sent)]
    for wanted in expected:
        match = next((sent for sent in left if not list(_differences(wanted, sent, begins))), None)
        if match is not None:
            left.remove(match)
            continue
        near = next((sent for sent in left if _in_time(wanted, sent, begins)), None)
        came = "there was none"
        if near is not None:
            left.remove(near)
            came = "; ".join(_differences(wanted, near, begins))
        yield Problem(expectation.monitor, wanted.start, f"a notification {_describe(wanted)}", came, wanted.span)
    for sent in left:
        at = sent.notification.at - begins
        came = f"notification at {format_time(at)}: `{sent.message.title}`"
        yield Problem(
            expectation.monitor, at, "no other notification" if expected else "no notification", came, expectation.span
        )


def _concerns(expectation: Expectation, sent: SentNotification) -> bool:
    # With `notify_by`, a notification has only some of the group's tags.
    return expectation.group is None or set(sent.notification.group) <= set(expectation.group)


def _in_time(wanted: ExpectedNotification, sent: SentNotification, begins: int) -> bool:
    return wanted.start <= sent.notification.at - begins <= wanted.end


def _differences(wanted: ExpectedNotification, sent: SentNotification, begins: int) -> Iterator[str]:
    if not _in_time(wanted, sent, begins):
        yield f"it was sent at {format_time(sent.notification.at - begins)}"
    if wanted.state is not None and sent.notification.after is not wanted.state:
        yield f"its state is {sent.notification.after}"
    whole = f"{sent.message.title}\n{sent.message.text}"
    for text in wanted.contains:
        if text not in whole:
            yield f"it does not contain `{text}`: {sent.message.title}: {sent.message.text}"
    handles = [handle.text for handle in sent.message.handles]
    for handle in wanted.handles:
        if handle not in handles:
            yield f"it notifies {', '.join(handles) or 'nobody'}, not {handle}"


def _describe(wanted: ExpectedNotification) -> str:
    state = f"for {wanted.state} " if wanted.state else ""
    at = (
        format_time(wanted.start)
        if wanted.start == wanted.end
        else f"{format_time(wanted.start)}..{format_time(wanted.end)}"
    )
    return f"{state}at {at}"
