"""Makes a browser test or a multistep API test of a journey's recorded steps."""

import math
import re
from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING, Any

from sightline_datadog.checks.browser_steps import MAX_WAIT_S
from sightline_synthetics.datadog_tests.common_fields import complete
from sightline_synthetics.datadog_tests.model import (
    Compiled,
    Destination,
    Item,
    Json,
    StepReport,
    approximated,
    unsupported,
)

if TYPE_CHECKING:
    from sightline_synthetics.journeys.model import Journey

_DEVICES = ((600, "mobile_small"), (1100, "tablet"), (math.inf, "laptop_large"))
"""Datadog's devices, each with the width in pixels below which it is the nearest."""
_GIVE_ACCESS = frozenset({"client_certificates", "proxy", "storage_state"})
_HANDLED = frozenset({
    "accept_downloads", "base_url", "extra_http_headers", "http_credentials", "ignore_https_errors", "record_video",
    "no_default_viewport", "selector_engines", "test_id_attribute_name", "viewport",
})  # fmt: skip
_OF_DEVICES = frozenset({"device_scale_factor", "has_touch", "is_mobile", "screen", "user_agent"})
_MATCH_PATTERN = re.compile(r"(?:\*|https?)://(?:\*|(?:\*\.)?[^/*]+)/.*")
"""Datadog blocks by the match patterns of Chrome's extensions."""
_DEFAULT_VIEWPORT = {"width": 1280, "height": 720}
_EXAMPLE_UUID = "00000000-0000-4000-8000-000000000000"


def compile_journey(journey: Journey, observed: Mapping[str, Any], destination: Destination) -> Compiled:
    """Return the test of a journey; `observed` is the `Translation` of a run that passed, as JSON."""
    report = tuple(StepReport(step["name"], tuple(map(Item.from_json, step["items"]))) for step in observed["report"])
    steps: list[Json] = observed["steps"]
    variables = [
        {"type": "text", "name": name, "pattern": "{{ uuid }}", "example": _EXAMPLE_UUID} for name in observed["uuids"]
    ]
    settings = [*_list_access(journey, observed["context"]), *_list_fixtures_and_rules(journey)]
    if others := ", ".join(observed["exposed_to"]):
        why = f"Datadog cannot keep them from {others}; list each in `block`, or in `origins` to allow it"
        settings.append(unsupported("context.extra_http_headers", why, needed=True))
    if settings:
        note = approximated("settings", f"it may act differently: see {', '.join(item.what for item in settings)}")
        report = tuple(StepReport(step.name, (*step.items, note)) for step in report)
    if observed["uses_page"]:
        start = next((step for step in steps if step["type"] not in {"runApiTest", "wait"}), None)
        if start is None or start["type"] != "goToUrl":
            error = "its first page is not opened by a compiled `goto`; that of a fixture is not recorded"
            return Compiled(name=journey.name, error=error, steps=report)
        if not any(step["type"].startswith(("assert", "runApiTest")) for step in steps):
            return Compiled(name=journey.name, error="none of its checks can be compiled; use `expect`", steps=report)
        address = start["params"]["value"]
        body = _write_browser_test(journey, observed, start, variables)
        settings += _list_browser_settings(journey, body, observed)
    elif steps:
        address = steps[0]["request"]["url"]
        config = {"steps": steps, **({"configVariables": variables} if variables else {})}
        body = {"type": "api", "subtype": "multi", "config": config}
    else:
        return Compiled(name=journey.name, error="none of its requests can be compiled", steps=report)
    secrets = tuple(observed["secrets"])
    compiled = Compiled(name=journey.name, body=body, steps=report, settings=tuple(settings), secrets=secrets)
    return complete(journey, compiled, destination, address=address, retry=journey.retry)


def _write_browser_test(journey: Journey, observed: Mapping[str, Any], start: Json, variables: list[Json]) -> Json:
    steps, width = observed["steps"], observed["context"].get("viewport", _DEFAULT_VIEWPORT)["width"]
    timeout = min(math.ceil(journey.budget_s), MAX_WAIT_S)
    device = next(name for limit, name in _DEVICES if width <= limit)
    options = {"device_ids": [f"chrome.{device}"], "initialNavigationTimeout": start.get("timeout", timeout)}
    if observed["context"].get("ignoreHTTPSErrors"):
        options["ignoreServerCertificateError"] = True
    if patterns := list(filter(_MATCH_PATTERN.fullmatch, journey.block)):
        options["blockedRequestPatterns"] = patterns
    # Datadog opens the first page by itself. After requests, which may prepare it, it is opened again.
    rest = steps[1:] if steps[0] is start else steps
    request = {"method": "GET", "url": start["params"]["value"], **observed["access"]}
    return {
        "type": "browser",
        "config": {"request": request, "assertions": [], "variables": variables},
        "options": options,
        "steps": [step if step["type"] == "wait" else {"timeout": timeout, **step} for step in rest],
    }


def _list_browser_settings(journey: Journey, body: Json, observed: Mapping[str, Any]) -> Iterator[Item]:
    if journey.device or observed["context"].get("viewport") != _DEFAULT_VIEWPORT:
        device = body["options"]["device_ids"][0]
        yield approximated("device", f"{journey.device or 'the viewport'} becomes Datadog's nearest device, {device}")
    if observed["has_step_budgets"]:
        yield approximated("budget_s", "a step's budget is the timeout of each of its parts, not of their sum")


def _list_fixtures_and_rules(journey: Journey) -> Iterator[Item]:
    for name in journey.test.fixtures if journey.test else ():
        if name in {"base_url", "browser_context_args", "browser_type_launch_args"}:
            yield approximated(f"fixture {name}", "it does not run at Datadog; a proxy that it sets is left out")
        else:  # it may log in, mock a payment or clean up
            yield unsupported(f"fixture {name}", "what it does is not recorded; do that in the test", needed=True)
    if journey.fail_on:
        yield unsupported("fail_on", "Datadog fails a test only if a step fails")
    for pattern in journey.block:
        if not _MATCH_PATTERN.fullmatch(pattern):
            yield unsupported("block", f"Datadog cannot read `{pattern}`; write `*://HOST/PATH`", needed=True)
        elif "://*." in pattern:
            yield approximated("block", f"at Datadog, `{pattern}` also blocks the domain itself")


def _list_access(journey: Journey, context: Json) -> Iterator[Item]:
    if "httpCredentials" in context:
        yield approximated("context.http_credentials", "Datadog cannot limit the credentials to one origin")
    if journey.ca_file:
        yield unsupported("ca_file", "only a private location can trust a private CA", needed=True)
    if journey.client_certificate:
        yield unsupported("client_certificate", "a private key is never written to a test", needed=True)
    seen = {re.sub(r"(?<=[a-z])(?=[A-Z])|(?=[A-Z][a-z])", "_", name).lower() for name in context}
    for name in sorted(seen.difference(_OF_DEVICES if journey.device else ()).union(journey.context) - _HANDLED):
        yield unsupported(f"context.{name}", "this option of the browser is left out", needed=name in _GIVE_ACCESS)
