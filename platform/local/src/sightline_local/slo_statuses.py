"""The statuses of many SLOs, for the console and the API."""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from functools import partial
from typing import Any

from sightline_datadog.evaluate.errors import NotEvaluatedError
from sightline_datadog.evaluate.interface import Sources
from sightline_datadog.evaluate.metric_slo import Status
from sightline_datadog.evaluate.slos import Slo, read_slo, statuses
from sightline_local.store.query_batches import batch_queries


def compute_statuses(
    bodies: Sequence[Mapping[str, Any]], now: int, sources: Sources, *, primary_only: bool = False
) -> dict[str, list[Status] | str]:
    """Return by ID the status of each SLO in its timeframes, or the reason why it cannot be evaluated."""
    results: dict[str, list[Status] | str] = {}
    slos: list[Slo] = []
    for body in bodies:
        try:
            slo = read_slo(body)
        except NotEvaluatedError as error:
            results[body["id"]] = str(error)
            continue
        targets = tuple(target for target in slo.targets if not primary_only or target.timeframe == body["timeframe"])
        slos.append(replace(slo, targets=targets))
    batched = replace(sources, metrics=batch_queries(sources, slos, partial(statuses, now=now)))
    for slo in slos:
        try:
            results[slo.id] = statuses(slo, batched, now)
        except NotEvaluatedError as error:
            results[slo.id] = str(error)
    return results
