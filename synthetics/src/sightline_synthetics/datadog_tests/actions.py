"""Compiles what a journey does to a page."""

import ast
import math
import re
from collections.abc import Callable
from typing import TYPE_CHECKING

from sightline_datadog.checks.browser_steps import MAX_WAIT_S, MODIFIERS
from sightline_synthetics.datadog_tests.model import Json, UnsupportedError
from sightline_synthetics.datadog_tests.variables import VARIABLE

if TYPE_CHECKING:
    from sightline_synthetics.datadog_tests.events import Call
    from sightline_synthetics.datadog_tests.step_builder import Draft

_WITHOUT_EFFECT = frozenset({"timeout", "no_wait_after", "strict"})
_NOT_TEXT = frozenset({"button", "checkbox", "color", "file", "image", "radio", "range", "reset", "submit"})
_TYPED_IN_LOCAL_FORMAT = frozenset({"date", "datetime-local", "month", "time", "week"})


def _open(call: Call, draft: Draft) -> None:
    _note_options(call, draft, "url", "wait_until")
    draft.add("goToUrl", value=draft.url(call.arguments["url"]))


def _reload(_call: Call, draft: Draft) -> None:
    draft.add("refresh")


def _click(call: Call, draft: Draft) -> None:
    given = call.arguments
    if given.get("trial"):
        raise UnsupportedError("Datadog has no trial click")
    count = 2 if call.method == "dblclick" else given.get("click_count", 1)
    kind = {("left", 1): "primary", ("left", 2): "double", ("right", 1): "contextual"}.get(
        (given.get("button", "left"), count)
    )
    if kind is None or given.get("modifiers"):
        raise UnsupportedError("Datadog has only left, double and right clicks, without keys")
    if call.method == "tap":
        draft.notes.append("the tap becomes a click")
    _note_options(call, draft, "button", "click_count")
    draft.add("click", element=draft.find(call.element), **({} if kind == "primary" else {"clickType": kind}))


def _check(call: Call, draft: Draft) -> None:
    wanted = call.arguments.get("checked", call.method == "check")
    _note_options(call, draft, "checked")
    if call.element and call.element.checked == wanted:
        draft.notes.append("the box already was in this state, so the test does not click it")
    else:
        draft.notes.append("the test clicks the box whatever its state is")
        draft.add("click", element=draft.find(call.element))


def _type(call: Call, draft: Draft) -> None:
    given, element = call.arguments, call.element
    text = given.get("value", given.get("text", ""))
    if element and element.input_type in _NOT_TEXT | _TYPED_IN_LOCAL_FORMAT:
        raise UnsupportedError(f"Datadog types keys, which cannot set an input of type `{element.input_type}` reliably")
    value = draft.text(text)
    if element and element.input_type == "password" and VARIABLE.sub("", value) and not draft.values.is_constant(text):
        raise UnsupportedError("a password would be written to the test; read it with `visit.secret`")
    _note_options(call, draft, "value", "text", "delay")
    options = {"appendToContent": True} if call.method not in {"fill", "clear"} else {}
    delay = {"delay": round(given["delay"])} if given.get("delay") else {}
    draft.add("typeText", element=draft.find(element), value=value, **options, **delay)


def _press(call: Call, draft: Draft) -> None:
    *modifiers, key = re.split(r"(?<=[^+])\+", call.arguments["key"].replace("ControlOrMeta", "Control"))
    if not set(modifiers) <= set(MODIFIERS):
        raise UnsupportedError(f"Datadog holds only the keys {', '.join(MODIFIERS)}")
    element = call.element
    if element is not None and not element.focused:
        if element.tag not in {"input", "textarea"} or element.input_type in _NOT_TEXT:
            raise UnsupportedError("Datadog presses keys only on the element that has the focus; use `click`")
        draft.notes.append("the test clicks the field first, to give it the focus")
        draft.add("click", element=draft.find(element))
    _note_options(call, draft, "key")
    key = re.sub(r"^(?:Key|Digit)(.)$", lambda match: match[1].lower(), key)
    draft.add("pressKey", value=key, **({"modifiers": modifiers} if modifiers else {}))


def _hover(call: Call, draft: Draft) -> None:
    _note_options(call, draft)
    draft.add("hover", element=draft.find(call.element))


def _select(call: Call, draft: Draft) -> None:
    if len(call.result) != 1:
        raise UnsupportedError("Datadog selects exactly one option")
    value = call.result[0]
    if call.arguments.get("value") in (value, [value]):
        value = draft.text(value)
    elif draft.values.has_secret(value):
        raise UnsupportedError("the value of the option has a secret in it; select it by that value")
    else:
        draft.notes.append("the option is selected by the value that it had in this run, not by its label or index")
    draft.add("selectOption", element=draft.find(call.element), value=value)


def _drag(call: Call, draft: Draft) -> None:
    _note_options(call, draft, "target")
    draft.add("drag", element=draft.find(call.element))
    draft.add("drop", element=draft.find(call.destination))


def _scroll(call: Call, draft: Draft) -> None:
    draft.notes.append("the test scrolls the page, not the element under the pointer")
    draft.add("scroll", x=round(call.arguments["delta_x"]), y=round(call.arguments["delta_y"]))


def _sleep(call: Call, draft: Draft) -> None:
    seconds = call.arguments["timeout"] / 1000
    whole = min(math.ceil(seconds), MAX_WAIT_S)
    if whole != seconds:
        draft.notes.append(f"Datadog waits whole seconds, at most {MAX_WAIT_S}")
    draft.add("wait", value=whole)


def _wait_for_load(call: Call, draft: Draft) -> None:
    """Datadog waits for the page to load before each step."""
    if call.arguments.get("state") == "networkidle":
        draft.notes.append("Datadog waits until the page has loaded, not until the network is idle")


def _download(call: Call, draft: Draft) -> None:
    _note_options(call, draft)
    draft.add("assertFileDownload", file={"nameCheck": {"type": "notIsEmpty", "value": ""}})


def compile_file_name(condition: ast.expr, file: Json, draft: Draft) -> bool:
    """If a condition states the name of a download, let the parameter `file` check it; return whether it does."""
    match condition:
        case ast.Compare(ast.Attribute(_, "suggested_filename"), [ast.Eq()], [ast.Constant(str(name))]):
            file["nameCheck"] = {"type": "equals", "value": draft.text(name)}
            return True
    return False


def _leave_to_datadog(why: str) -> Callable[[Call, Draft], None]:
    return lambda _call, draft: draft.notes.append(why)


def _note_options(call: Call, draft: Draft, *compiled: str) -> None:
    for name in sorted(call.arguments.keys() - _WITHOUT_EFFECT - set(compiled)):
        draft.notes.append(f"the option `{name}` is left out")


ACTIONS: dict[str, Callable[[Call, Draft], None]] = {
    "Page.goto": _open,
    "Page.expect_download": _download,
    "Page.reload": _reload,
    "Page.wait_for_timeout": _sleep,
    "Page.wait_for_load_state": _wait_for_load,
    "Page.expect_navigation": _leave_to_datadog("Datadog waits for navigations by itself, whatever their URL"),
    "Page.expect_popup": _leave_to_datadog("Datadog follows new tabs by itself"),
    "Page.set_default_timeout": _leave_to_datadog("the steps have the timeouts of the journey's budgets"),
    "Page.set_default_navigation_timeout": _leave_to_datadog("the steps have the timeouts of the journey's budgets"),
    "BrowserContext.expect_page": _leave_to_datadog("Datadog follows new tabs by itself"),
    "Locator.scroll_into_view_if_needed": _leave_to_datadog("Datadog scrolls to an element only when it uses it"),
    "Locator.hover": _hover,
    "Locator.select_option": _select,
    "Locator.drag_to": _drag,
    "Mouse.wheel": _scroll,
    **dict.fromkeys(("Locator.click", "Locator.dblclick", "Locator.tap"), _click),
    **dict.fromkeys(("Locator.check", "Locator.uncheck", "Locator.set_checked"), _check),
    **dict.fromkeys(("Locator.fill", "Locator.clear", "Locator.type", "Locator.press_sequentially"), _type),
    **dict.fromkeys(("Keyboard.type", "Keyboard.insert_text"), _type),
    **dict.fromkeys(("Locator.press", "Keyboard.press"), _press),
}
"""How each call is compiled, by its class and method."""
