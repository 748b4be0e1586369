"""The output formats that `--backend` selects, and functions that they share."""

import json
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass
from importlib import import_module
from typing import TYPE_CHECKING

from sightline_core.lookup_indexes import group_by
from sightline_core.outputs import log

if TYPE_CHECKING:
    from sightline_slo.model import Backend, Slo, Spec, TrafficAlert


@dataclass(frozen=True, slots=True)
class Loss:
    """What an output format does not support: a part that is left out, or, if `whole` is set, the SLO itself."""

    what: str
    whole: bool = False


@dataclass(frozen=True, slots=True)
class Output:
    """An output format.

    Args:
        backend: whose queries it contains; None for any.
        files: yields the name and text of each file.
        text: returns everything as one text, for standard output.
        losses: returns what the format does not support of an SLO, beyond what its backend does not.
    """

    backend: Backend | None
    files: Callable[[Sequence[Spec]], Iterator[tuple[str, str]]]
    text: Callable[[Sequence[Spec]], str]
    losses: Callable[[Slo], Iterable[Loss]] = lambda _slo: ()


FORMATS = {
    "prometheus": "prometheus.files:RULES",
    "prometheus-rule": "prometheus.files:OBJECTS",
    "alertmanager": "prometheus.alertmanager:OUTPUT",
    "grafana": "prometheus.grafana:OUTPUT",
    "datadog": "datadog.documents:OUTPUT",
    "terraform": "terraform:OUTPUT",
    "openslo": "openslo:OUTPUT",
}
"""The values of `--backend`, and where each `Output` is defined."""


def output(name: str) -> Output:
    """Return an output format."""
    module, _, variable = FORMATS[name].partition(":")
    output_format: Output = getattr(import_module(f"sightline_slo.backends.{module}"), variable)
    return output_format


def by_service(specs: Sequence[Spec]) -> dict[str, list[Slo]]:
    """Return the SLOs of each service, in order."""
    return group_by((slo for spec in specs for slo in spec.slos), lambda slo: slo.service)


def to_json(value: object) -> str:
    """Return JSON with sorted keys, so that the output is reproducible."""
    return log.json_text(json.dumps(value, indent=2, sort_keys=True, ensure_ascii=False)) + "\n"


def plain(value: float) -> float:
    """Convert whole numbers to integers: 6.0 to 6."""
    return int(value) if value == int(value) else value


def number(value: float) -> str:
    """Return all digits of a number, without `.0`."""
    return repr(plain(value))


def describe_silence(slo: Slo, alert: TrafficAlert) -> str:
    """Return the summary of the alert on missing events."""
    causes = "The service is down, nothing reaches it, or its telemetry is lost."
    return f"{slo.key} has counted no event for {alert.within}. {causes}"
