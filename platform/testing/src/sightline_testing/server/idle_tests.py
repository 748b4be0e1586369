"""Recognises a test that has done nothing, although gauges have arrived.

OpenTelemetry exports its up-down counters and observable gauges for as long as the process lives. One request leaves
`http.server.active_requests` in every later test.
"""

from collections.abc import Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from sightline_datadog.evaluate.states import State
from sightline_testing.server.monitors import Monitor, list_sources

if TYPE_CHECKING:
    from sightline_testing.results import MonitorResult
    from sightline_testing.server.scenario import Traffic

_REASON = "the test has sent no telemetry, only gauges that this monitor does not read; make requests first"


def is_idle(traffics: Sequence[Traffic], monitors: Sequence[Monitor]) -> bool:
    """Whether a test and its baseline have only gauges, and have changed none that one of the monitors reads."""
    if any(traffic.has_requests for traffic in traffics):
        return False
    changed = {name for traffic in traffics for name in traffic.changed_gauges}
    return not any(_reads(monitor, changed) for monitor in monitors)


def withhold_quiet(result: MonitorResult, monitor: Monitor, traffics: Sequence[Traffic]) -> MonitorResult:
    """Return the result of a monitor in an idle test: it is not called quiet unless it reads one of the gauges."""
    gauges = {name for traffic in traffics for name in traffic.gauges}
    if result.after_s is not None or result.state == State.NOT_EVALUATED or _reads(monitor, gauges):
        return result
    return replace(result, state=State.NOT_EVALUATED, reason=_REASON)


def _reads(monitor: Monitor, metrics: set[str]) -> bool:
    return any(metric in metrics for _, metric in list_sources(monitor))
