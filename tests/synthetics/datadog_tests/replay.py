"""Plays a compiled test with Playwright, as Datadog's documentation describes its steps.

It knows nothing of the compiler: it gets the document, and finds each element by its CSS selector or XPath in the DOM.
"""

import re
from collections.abc import Callable, Mapping
from functools import partial
from typing import Any

from playwright.sync_api import Browser, ElementHandle, Error, Page

from tests.support.waiting import wait_until
from tests.synthetics.datadog_tests.api_runner import fill, read_variables, run_test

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
    of_request = read_variables(test["config"].get("configVariables"), secrets)
    if test["type"] == "api":
        run_test(test, of_request)
        return
    variables = read_variables(test["config"]["variables"], secrets)
    request = fill(test["config"]["request"], variables | of_request)
    width, height = VIEWPORTS[test["options"]["device_ids"][0].removeprefix("chrome.")]
    login = request.get("basicAuth")
    with browser.new_context(
        viewport={"width": width, "height": height},
        extra_http_headers=request.get("headers"),
        http_credentials=login and {"username": login["username"], "password": login["password"]},
    ) as context:
        page = context.new_page()
        page.on("download", lambda download: variables.update(downloaded=download.suggested_filename))
        page.goto(request["url"])

        def attempt(step: Mapping[str, Any]) -> bool:
            return _try(page, step["type"], fill(step["params"], variables), variables)

        def pause(seconds: float) -> None:
            page.wait_for_timeout(seconds * 1000)

        for step in test["steps"]:
            if step["name"] != impatient_at:
                wait_until(partial(attempt, step), step["name"], pause=pause)
            elif not attempt(step):
                # It is expected to fail, so it gets only one more chance.
                pause(0.5)
                assert attempt(step), step["name"]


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
    if kind == "assertFileDownload":
        name = params["file"]["nameCheck"]
        return "downloaded" in variables and bool(CHECKS[name["type"]](variables["downloaded"], name["value"]))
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
            "runApiTest": lambda: run_test(params["request"], variables),
        }[kind]()
    return True
