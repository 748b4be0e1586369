"""Plays a compiled test with Playwright, as Datadog's documentation describes its steps.

It knows nothing of the compiler: it gets the document, and finds each element by its CSS selector or XPath in the DOM.
"""

from __future__ import annotations

import json
import re
import time
import uuid
from typing import TYPE_CHECKING, Any

from playwright.sync_api import Error

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping

    from playwright.sync_api import Browser, ElementHandle, Page

VIEWPORTS = {"laptop_large": (1440, 1100), "tablet": (768, 1020), "mobile_small": (320, 550)}
FIND = """({type, value}) => {
  if (type === "css") return [...document.querySelectorAll(value)];
  const found = document.evaluate(value, document, null, XPathResult.ORDERED_NODE_SNAPSHOT_TYPE);
  return Array.from({length: found.snapshotLength}, (_, index) => found.snapshotItem(index));
}"""
CHECKS: dict[str, Callable[[str, str], object]] = {
    "equals": lambda found, value: found == value,
    "notEquals": lambda found, value: found != value,
    "contains": lambda found, value: value in found,
    "notContains": lambda found, value: value not in found,
    "matchRegex": lambda found, value: re.search(value, found),
    "isEmpty": lambda found, _: not found,
    "notIsEmpty": lambda found, _: found,
}


def replay(test: Mapping[str, Any], browser: Browser, *, impatient_at: str = "", **secrets: str) -> None:
    """Raise AssertionError with the name of the step that fails. The step `impatient_at` waits only shortly."""
    made = test["config"].get("variables", test["config"].get("configVariables", ()))
    variables = secrets | {each["name"]: str(uuid.uuid4()) for each in made if each.get("pattern") == "{{ uuid }}"}
    width, height = VIEWPORTS[test["options"].get("device_ids", ["chrome.tablet"])[0].removeprefix("chrome.")]
    with browser.new_context(viewport={"width": width, "height": height}) as context:
        page = context.new_page()
        if test["type"] == "api":
            for step in test["config"].get("steps") or [test["config"]]:
                _send(page, _fill(step, variables), variables)
            return
        page.goto(_fill(test["config"]["request"]["url"], variables))
        for step in test["steps"]:
            deadline = time.monotonic() + (0.5 if step["name"] == impatient_at else 20)
            while not _try(page, step["type"], _fill(step["params"], variables), variables):
                assert time.monotonic() < deadline, step["name"]
                page.wait_for_timeout(50)


def _fill(value: Any, variables: Mapping[str, str]) -> Any:
    return json.loads(re.sub(r"\{\{ (\w+) \}\}", lambda found: variables[found[1]], json.dumps(value)))


def _try(page: Page, kind: str, params: dict[str, Any], variables: dict[str, str]) -> bool:
    try:
        page.wait_for_load_state()
        element = None
        if "element" in params:
            found = page.evaluate_handle(FIND, params["element"]["userLocator"]["values"][0]).get_properties()
            if len(found) != 1:
                return False
            element = found["0"].as_element()
        return (
            _check(page, kind, params, element, variables)
            if kind.startswith("assert")
            else (_act(page, kind, params, element, variables))
        )
    except Error as error:
        if "navigat" not in str(error) and "context" not in str(error):
            raise
        return False


def _run_script(page: Page, code: str, element: ElementHandle | None, variables: Mapping[str, str]) -> Any:
    return page.evaluate(f"([vars, element]) => {{ {code} }}", [variables, element])


def _check(page: Page, kind: str, params: dict[str, Any], element: Any, variables: Mapping[str, str]) -> bool:
    if kind == "assertElementPresent":
        return True
    if kind == "assertFromJavascript":
        return bool(_run_script(page, params["code"], element, variables))
    found = {
        "assertCurrentUrl": lambda: page.url,
        "assertElementContent": lambda: element.inner_text().strip(),
        "assertElementAttribute": lambda: element.get_attribute(params["attribute"]) or "",
    }[kind]()
    return bool(CHECKS[params["check"]](found, params.get("value", "")))


def _act(page: Page, kind: str, params: dict[str, Any], element: Any, variables: dict[str, str]) -> bool:
    value: Any = params.get("value")
    if kind == "typeText":
        if not params.get("appendToContent"):
            element.fill("")
        element.focus()
        page.keyboard.press("End")
        page.keyboard.type(value)
    elif kind.startswith("extract"):
        found = _run_script(page, params["code"], element, variables) if "code" in params else element.inner_text()
        variables[params["variable"]["name"]] = found
    else:
        click = {"double": {"click_count": 2}, "contextual": {"button": "right"}}.get(params.get("clickType", ""), {})
        {
            "goToUrl": lambda: page.goto(value),
            "refresh": page.reload,
            "click": lambda: element.click(**click),
            "hover": element and element.hover,
            "pressKey": lambda: page.keyboard.press("+".join([*params.get("modifiers", ()), value])),
            "selectOption": lambda: element.select_option(value=value),
            "drag": lambda: (element.hover(), page.mouse.down()),
            "drop": lambda: (element.hover(), page.mouse.up()),
            "scroll": lambda: page.mouse.wheel(params["x"], params["y"]),
            "wait": lambda: page.wait_for_timeout(value * 1000),
            "runApiTest": lambda: _send(page, params["request"]["config"], variables),
        }[kind]()
    return True


def _send(page: Page, step: dict[str, Any], variables: dict[str, str]) -> None:
    request = step["request"]
    body = request["body"].encode() if "body" in request else None
    response = page.request.fetch(request["url"], method=request["method"], headers=request.get("headers"), data=body)
    for each in step["assertions"]:
        operator, target = each["operator"], each["target"]
        found = str(response.status) if each["type"] == "statusCode" else response.text()
        if each["type"] == "header":
            found = response.headers[each["property"]]
        if operator == "validatesJSONPath":
            operator, target, found = target["operator"], target["targetValue"], _follow(found, target["jsonPath"])
        check = {"is": "equals", "isNot": "notEquals", "matches": "matchRegex", "contains": "contains"}
        assert each["type"] == "responseTime" or CHECKS[check[operator]](found, str(target)), (each, found)
    for each in step.get("extractedValues", ()):
        variables[each["name"]] = _follow(response.text(), each["parser"]["value"])


def _follow(body: str, path: str) -> str:
    value = json.loads(body)
    for key in re.findall(r"\w+", path):
        value = value[int(key)] if isinstance(value, list) else value[key]
    return value if isinstance(value, str) else json.dumps(value)
