"""The values that a monitor compares with its thresholds, over time."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from sightline_datadog.evaluate.interface import Group, Sources
from sightline_datadog.evaluate.slo_alert import SloWatch
from sightline_local.store.query_batches import batch_queries

if TYPE_CHECKING:
    from sightline_datadog.evaluate.interface import MonitorResult
    from sightline_datadog.evaluate.monitor import Monitor


def evaluate_history(monitor: Monitor, sources: Sources, seconds: Sequence[int]) -> dict[Group, list[float | None]]:
    """Return the value of each group at each of the Unix seconds, as the evaluator computes it; None without data.

    A burn-rate alert has a group for each of its windows.
    """
    if isinstance(monitor.watch, SloWatch):
        metrics = batch_queries(sources, seconds, lambda second, recorder: monitor.evaluate(recorder, second))
        sources = replace(sources, metrics=metrics)
    lines: dict[Group, list[float | None]] = {}
    for position, second in enumerate(seconds):
        for group, value in _list_values(monitor.evaluate(sources, second)):
            lines.setdefault(group, [None] * len(seconds))[position] = value
    return lines


def _list_values(result: MonitorResult) -> Iterator[tuple[Group, float | None]]:
    for group, evaluation in result.groups.items():
        values = evaluation.values
        if evaluation.missing:
            continue
        if "value" in values:
            yield group, values["value"]
        elif "long" in values:
            for burn in (values["long"], values["short"]):
                yield (f"window:burn rate over {burn['window']}",), burn["burn_rate"]
