"""The options of a run."""

from dataclasses import dataclass
from pathlib import Path
from typing import Literal

Mode = Literal["otel", "ddtrace", "mixed"]
SERVICES = ("catalog", "payments", "cart", "orders", "fulfilment", "storefront")
WARM_UP_S = 60.0
QUICK_WARM_UP_S = 10.0


@dataclass(frozen=True, slots=True)
class Options:
    """The options of a run.

    Args:
        telemetry: the tracer of the services; `mixed` alternates.
        fault: whether to run the step with the fault.
        at_least_s: the minimum duration of the traffic.
        stay: whether to keep running after the steps until interrupted.
        free_ports: use free ports instead of the default ones.
        seed: random seed of the traffic.
        rate: visits per second.
        folder: the directory of data and logs.
        warm_up_s: duration of the traffic before the first check.
        quick: end the fault when its cause is found, and do not wait for the alert to resolve.
        playground: the backend has a generated history, and the page with the fault switches.
    """

    telemetry: Mode
    fault: bool
    at_least_s: float
    stay: bool
    free_ports: bool
    seed: int
    rate: float
    folder: Path
    warm_up_s: float = WARM_UP_S
    quick: bool = False
    playground: bool = False

    def mode_of(self, service: str) -> str:
        """Return the tracer of a service."""
        if self.telemetry != "mixed":
            return self.telemetry
        return ("otel", "ddtrace")[SERVICES.index(service) % 2]
