"""The parameters of browser steps are checked by the type of the step."""

import json
from typing import Any

import pytest
import yaml

from sightline_datadog.checks import check
from sightline_datadog.documents import Document, Kind
from tests.support.conformance import conformance

TEST = {
    "type": "browser",
    "name": "pay",
    "message": "",
    "locations": ["aws:eu-west-1"],
    "config": {"request": {"method": "GET", "url": "https://shop.example/"}, "assertions": []},
    "options": {"tick_every": 300, "device_ids": ["chrome.laptop_large"]},
}


def element(kind: str = "css", value: object = "#pay") -> dict[str, Any]:
    return {"userLocator": {"values": [{"type": kind, "value": value}]}}


def findings_of(*steps: Any) -> list[str]:
    found = check([Document(Kind.SYNTHETICS, "pay", TEST | {"steps": list(steps)})])
    return [f"{each.severity} {each.code} {each.message}; {each.help}" for each in found]


@pytest.mark.parametrize(
    ("kind", "params", "expected"),
    [
        ("click", {}, "error DDC039 synthetics pay: missing parameter `element`"),
        ("click", {"element": "#pay"}, "invalid parameter `element`; use a mapping"),
        ("click", {"element": {}}, "element without a locator"),
        ("click", {"element": element("role")}, "unknown type of locator `role`"),
        ("click", {"element": element(value=" ")}, "locator without a value"),
        ("click", {"element": element(), "click_type": "double"}, "warning DDC039 synthetics pay: unknown parameter"),
        ("assertCurrentUrl", {"check": "contain", "value": "x"}, "did you mean `contains`?"),
        ("assertCurrentUrl", {"check": ["equals"], "value": "x"}, "invalid parameter `check`"),
        ("assertElementContent", {"element": element(), "check": "equals"}, "missing parameter `value`"),
        ("pressKey", {"value": "a", "modifiers": ["Ctrl"]}, "unknown modifier `Ctrl`"),
        ("typeText", {"element": element(), "delay": True}, "invalid parameter `delay`"),
        ("extractVariable", {"element": element(), "variable": {}}, "variable without a name"),
        ("wait", {"value": 5000}, "invalid wait of 5000 s"),
        ("goToUrl", {"value": "/cart"}, "invalid URL `/cart`"),
    ],
)
def test_a_mistake_is_one_finding(kind: str, params: dict[str, Any], expected: str) -> None:
    (finding,) = findings_of({"name": "step", "type": kind, "params": params})
    assert expected in finding


@pytest.mark.parametrize(
    ("kind", "params"),
    [
        ("click", {"element": {"multiLocator": {"ab": "/html"}, "url": "https://shop.example/"}}),
        ("assertElementContent", {"element": element("xpath", "//h1"), "check": "notIsEmpty"}),
        ("pressKey", {"value": "1", "modifiers": []}),
        ("goToUrl", {"value": "{{ START }}/cart"}),
        ("playSubTest", {"subtestPublicId": "${synthetics:pay}", "playingTabId": 0}),
        ("refresh", {}),
    ],
)
def test_a_right_step_has_no_finding(kind: str, params: dict[str, Any]) -> None:
    assert findings_of({"name": "step", "type": kind, "params": params}) == []


@pytest.mark.parametrize("step", [None, "click", {}, {"type": ["click"]}, {"type": "click", "params": []}])
def test_a_malformed_step_is_left_to_the_schema(step: Any) -> None:
    assert not [finding for finding in findings_of(step) if "DDC039" in finding]


def test_the_steps_that_datadog_has_returned_have_no_finding() -> None:
    steps = []
    for file in conformance("datadog", "cassettes", "synthetics").glob("*browser*.yaml"):
        for interaction in yaml.safe_load(file.read_text())["interactions"]:
            body = json.loads(interaction["response"]["body"]["string"] or "{}")
            steps += body.get("steps", ()) if body.get("type") == "browser" else ()
    assert steps
    assert findings_of(*steps) == []
