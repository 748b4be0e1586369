"""Makes a browser test or a multistep API test of a journey's recorded steps."""

from __future__ import annotations

import math
from typing import TYPE_CHECKING, Any
from urllib.parse import urlsplit

from sightline_datadog.checks.browser_steps import LONGEST_WAIT_S
from sightline_synthetics.compiling.common_fields import complete
from sightline_synthetics.compiling.model import Compiled, Item, StepReport, approximated, unsupported

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping

    from sightline_synthetics.compiling.model import Destination, Json
    from sightline_synthetics.journeys.model import Journey

_DEVICES = ((600, "mobile_small"), (1100, "tablet"), (math.inf, "laptop_large"))
"""Datadog's devices, each with the width in pixels below which it is the nearest."""
_GIVE_ACCESS = frozenset({"client_certificates", "extra_http_headers", "http_credentials", "proxy", "storage_state"})
_EXAMPLE_UUID = "00000000-0000-4000-8000-000000000000"


def compile_journey(journey: Journey, target: str, observed: Mapping[str, Any], destination: Destination) -> Compiled:
    """Return the test of a journey; `observed` is the `Translation` of a run that passed, as JSON."""
    report = tuple(StepReport(step["name"], tuple(map(Item.from_json, step["items"]))) for step in observed["report"])
    steps: list[Json] = observed["steps"]
    variables = [
        {"type": "text", "name": name, "pattern": "{{ uuid }}", "example": _EXAMPLE_UUID} for name in observed["uuids"]
    ]
    settings = [*_list_access(journey, target)]
    if observed["uses_page"]:
        start = next((step for step in steps if step["type"] not in {"runApiTest", "wait"}), None)
        if start is None or start["type"] != "goToUrl":
            return Compiled(name=journey.name, error="its first page is not opened by a compiled `goto`", steps=report)
        if not any(step["type"].startswith(("assert", "runApiTest")) for step in steps):
            return Compiled(name=journey.name, error="none of its checks can be compiled; use `expect`", steps=report)
        address = start["params"]["value"]
        body = _write_browser_test(journey, steps, start, variables, observed["width"])
        settings += _list_browser_settings(journey, body, has_step_budgets=observed["has_step_budgets"])
    elif steps:
        address = steps[0]["request"]["url"]
        config = {"steps": steps, **({"configVariables": variables} if variables else {})}
        body = {"type": "api", "subtype": "multi", "config": config}
    else:
        return Compiled(name=journey.name, error="none of its requests can be compiled", steps=report)
    secrets = tuple(observed["secrets"])
    compiled = Compiled(name=journey.name, body=body, steps=report, settings=tuple(settings), secrets=secrets)
    return complete(journey, compiled, destination, address=address)


def _write_browser_test(journey: Journey, steps: list[Json], start: Json, variables: list[Json], width: int) -> Json:
    timeout = min(math.ceil(journey.budget_s), LONGEST_WAIT_S)
    device = next(name for limit, name in _DEVICES if (width or math.inf) <= limit)
    options = {"device_ids": [f"chrome.{device}"], "initialNavigationTimeout": start.get("timeout", timeout)}
    if journey.context.get("ignore_https_errors"):
        options["ignoreServerCertificateError"] = True
    # Datadog opens the first page by itself. After requests, which may prepare it, it is opened again.
    rest = steps[1:] if steps[0] is start else steps
    request = {"method": "GET", "url": start["params"]["value"]}
    return {
        "type": "browser",
        "config": {"request": request, "assertions": [], "variables": variables},
        "options": options,
        "steps": [step if step["type"] == "wait" else {"timeout": timeout, **step} for step in rest],
    }


def _list_browser_settings(journey: Journey, body: Json, *, has_step_budgets: bool) -> Iterator[Item]:
    if journey.device or "viewport" in journey.context:
        device = body["options"]["device_ids"][0]
        yield approximated("device", f"{journey.device or 'the viewport'} becomes Datadog's nearest device, {device}")
    if has_step_budgets:
        yield approximated("budget_s", "a step's budget is the timeout of each of its parts, not of their sum")


def _list_access(journey: Journey, target: str) -> Iterator[Item]:
    if urlsplit(target).username:
        yield unsupported("target", "the user and password of the URL are never written to a test", needed=True)
    if journey.ca_file:
        yield unsupported("ca_file", "only a private location can trust a private CA", needed=True)
    if journey.client_certificate:
        yield unsupported("client_certificate", "a private key is never written to a test", needed=True)
    for name in sorted(journey.context.keys() - {"viewport", "ignore_https_errors"}):
        yield unsupported(f"context.{name}", "this option of the browser is left out", needed=name in _GIVE_ACCESS)
