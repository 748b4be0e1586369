"""The fields that all compiled tests have: name, message, tags, schedule and the rule of the alert."""

import ipaddress
import json
from dataclasses import replace
from typing import TYPE_CHECKING
from urllib.parse import urlsplit

from sightline_datadog.names import normalize_tag
from sightline_synthetics.alerting.policy import HANDLE, escape_text, escape_url
from sightline_synthetics.datadog_tests.model import Compiled, Destination, Item, Json, approximated

if TYPE_CHECKING:
    from sightline_synthetics.check_model import Check

MIN_INTERVAL_S = {"browser": 60, "api": 30}
MAX_FAILURE_DURATION_S = 7200
"""The largest `min_failure_duration`."""


def complete(check: Check, compiled: Compiled, destination: Destination, *, address: str, retry: bool) -> Compiled:
    """Add the common fields to a test that asks `address`.

    It is paused if it lacks something that it needs, and refused if the ID of a global variable is unknown.
    """
    if compiled.body is None:
        return compiled
    if lacking := [f"--global-variable {name}=ID" for name in compiled.secrets if name not in destination.variable_ids]:
        return replace(compiled, body=None, error=f"Datadog needs the ID of each secret; add {' '.join(lacking)}")
    every_s = max(check.every_s, MIN_INTERVAL_S[compiled.body["type"]])
    settings = list(compiled.settings)
    if every_s != check.every_s:
        settings.append(approximated("every", f"Datadog runs such a test at most every {every_s} s"))
    settings += _check_reach(check, destination, address)
    options = {
        "tick_every": every_s,
        "retry": {"count": int(retry), "interval": 300},
        # Two failed runs, from two places where there are several, as in the monitors of journeys.
        "min_failure_duration": min(every_s, MAX_FAILURE_DURATION_S),
        "min_location_failed": min(2, len(destination.locations)),
    }
    config = dict(compiled.body["config"])
    for name in compiled.secrets:
        # The steps of a browser test have a list of their own.
        for key, part in (("configVariables", "config"), ("variables", "steps")):
            if name in json.dumps(compiled.body.get(part)):
                variable = {"type": "global", "name": name, "id": destination.variable_ids[name]}
                config[key] = [*config.get(key, ()), variable]
    owners = [normalize_tag(f"owner:{check.owner.removeprefix('@')}")] if check.owner else []
    body: Json = {
        **compiled.body,
        "name": check.name,
        "message": _write_message(check),
        "tags": sorted({f"journey:{check.name}", *check.tags, *owners}),
        "locations": sorted(destination.locations),
        "status": "paused" if any(item.needed for item in (*compiled.items, *settings)) else "live",
        "config": config,
        "options": options | compiled.body.get("options", {}),
    }
    return replace(compiled, body=body, settings=tuple(settings))


def _write_message(check: Check) -> str:
    summary, runbook = escape_text(check.summary), escape_url(check.runbook)
    owner = check.owner if HANDLE.fullmatch(check.owner) else escape_text(check.owner)
    lines = [summary, runbook and f"Runbook: {runbook}", owner and f"Owner: {owner}"]
    return "\n\n".join(line for line in lines if line)


def _check_reach(check: Check, destination: Destination, address: str) -> list[Item]:
    items = []
    if check.locations:
        labels = ", ".join(check.locations)
        items.append(approximated("locations", f"{labels}: labels of runners; the test runs at those of --location"))
    host = urlsplit(address).hostname or ""
    if _is_private(host) and not all(location.startswith("pl:") for location in destination.locations):
        items.append(approximated("target", f"Datadog's locations cannot reach {host}; use a private one (pl:…)"))
    return items


def _is_private(host: str) -> bool:
    try:
        return not ipaddress.ip_address(host).is_global
    except ValueError:
        return bool(host) and ("." not in host or host.endswith((".localhost", ".local", ".internal", ".svc")))
