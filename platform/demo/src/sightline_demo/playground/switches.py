"""Switches the faults of the shop, and reports each switch as the change of a feature flag."""

import json
from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import UTC, datetime
from typing import TYPE_CHECKING, Any

from sightline_core.errors import SightlineError
from sightline_core.http_client import HttpClient, is_http_url, secret_variable
from sightline_datadog.change_events import Change
from sightline_demo.playground.faults import FAULTS, Fault
from sightline_local.web.reported_changes import find_reported_changes

if TYPE_CHECKING:
    from sightline_local.backend import Backend

PROJECT_TAG = "sightline_project:shop"
AUTHOR = "demo"
_STATES = {True: "on", False: "off"}


@dataclass(frozen=True, slots=True)
class Period:
    """When a fault was on, in Unix seconds. `end` is None while it is."""

    fault: Fault
    start: int
    end: int | None = None


@dataclass(frozen=True, slots=True)
class Shop:
    """The environment of the shop's telemetry, the addresses of its services, and the token of their switches."""

    env: str
    urls: Mapping[str, str]
    token: str = field(repr=False)

    def switch(self, fault: Fault, *, on: bool) -> None:
        """Start or stop a fault.

        Raises:
            SightlineError: its service does not answer, or refuses.
        """
        if on:
            self._request("PUT", fault.service, f"/{fault.name}", {"ratio": fault.ratio, "delay_ms": fault.delay_ms})
        else:
            self._request("DELETE", fault.service, f"/{fault.name}")

    def list_active(self) -> list[Fault]:
        """Ask the services which faults are on, whoever started them.

        Raises:
            SightlineError: a service does not answer, or refuses.
        """
        states = {service: json.loads(self._request("GET", service, ""))["faults"] for service in self.urls}
        return [fault for fault in FAULTS if states[fault.service].get(fault.name)]

    def describe_change(self, fault: Fault, at: float, *, on: bool) -> dict[str, Any]:
        """Return the body of the event that reports a switch."""
        moment = datetime.fromtimestamp(at, UTC)
        states = {"value": _STATES[on], "previous": _STATES[not on]}
        change = Change(
            "feature_flag", fault.name, moment, (fault.service,), self.env, author=AUTHOR, tags=(PROJECT_TAG,), **states
        )
        return change.body()

    def _request(self, method: str, service: str, path: str, body: object = None) -> str:
        response = HttpClient(service, help="check that it is running").request(
            method,
            f"{self.urls[service]}/admin/faults{path}",
            headers={"authorization": f"Bearer {self.token}", "content-type": "application/json"},
            body=None if body is None else json.dumps(body).encode(),
        )
        if not response.ok:
            raise SightlineError(
                f"{service} refused the request with status {response.status}",
                help="give the services and the backend the same SIGHTLINE_ADMIN_TOKEN",
            )
        return response.text


def read_shop(environ: Mapping[str, str]) -> Shop:
    """Return the shop that the variables of its services describe.

    Raises:
        SightlineError: a variable is missing.
    """
    variables = {fault.service: f"SIGHTLINE_{fault.service.upper()}_URL" for fault in FAULTS}
    missing = [name for name in variables.values() if not is_http_url(environ.get(name, ""))]
    missing += [name for name in ("SIGHTLINE_ENV", "SIGHTLINE_ADMIN_TOKEN") if not environ.get(name)]
    if missing:
        raise SightlineError(
            "missing or invalid variables of the shop",
            where=", ".join(missing),
            help="use the same values as the services; without the shop, use `sightline local serve`",
        )
    urls = {service: environ[name].rstrip("/") for service, name in variables.items()}
    return Shop(environ["SIGHTLINE_ENV"], urls, secret_variable(environ, "SIGHTLINE_ADMIN_TOKEN"))


def list_periods(backend: Backend, env: str) -> list[Period]:
    """Return when faults were on, in the order of their starts. The reported changes also survive a restart."""
    by_name = {fault.name: fault for fault in FAULTS}
    periods: list[Period] = []
    for change in find_reported_changes(backend, 0, backend.now_s() * 1000):
        fault = by_name.get(change.name)
        if fault is None or change.env != env:
            continue
        running = next((period for period in periods if period.fault is fault and period.end is None), None)
        if change.value == _STATES[True] and running is None:
            periods.append(Period(fault, change.at // 1000))
        elif change.value == _STATES[False] and running is not None:
            periods[periods.index(running)] = Period(fault, running.start, change.at // 1000)
    return periods
