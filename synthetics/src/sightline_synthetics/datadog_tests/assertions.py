"""Compiles `expect` and `wait_for`.

JavaScript is the last resort, because a site's Content-Security-Policy can forbid it. So a count, an absence and a
title become conditions of XPath on the root element, which is present only if they hold.
"""

import json
import re
from typing import TYPE_CHECKING

from sightline_synthetics.datadog_tests.model import UnsupportedError
from sightline_synthetics.datadog_tests.step_builder import Draft, write_script_text
from sightline_synthetics.datadog_tests.xpath import quote

if TYPE_CHECKING:
    from sightline_synthetics.datadog_tests.events import Call
    from sightline_synthetics.datadog_tests.locators import Element

Expected = str | re.Pattern[str]
_STATES = {
    "checked": '(element.checked ?? element.getAttribute("aria-checked") === "true")',
    "disabled": """element.matches(':disabled, [aria-disabled="true"]')""",
    "enabled": """!element.matches(':disabled, [aria-disabled="true"]')""",
    "editable": 'element.matches(":read-write")',
    "focused": "(element === document.activeElement)",
}
_FLAGS = {re.IGNORECASE: "i", re.MULTILINE: "m", re.DOTALL: "s"}


def is_assertion(call: Call) -> bool:
    """Whether a call only checks something."""
    return call.owner.endswith("Assertions") or call.method in {"wait_for", "wait_for_url"}


def compile_assertion(call: Call, draft: Draft) -> None:
    """Add the steps of an assertion.

    Raises:
        UnsupportedError: Datadog cannot check this.
    """
    given = call.arguments
    holds = not call.method.startswith("not_")
    name = re.sub(r"^(?:not_)?to_(?:be_|have_)?", "", call.method)
    if call.method == "wait_for":
        name = given.get("state", "visible")
    elif call.method.startswith(("to_be_", "not_to_be_")) and given.get(name) is False:  # to_be_checked(checked=False)
        holds = not holds
    if name in {"url", "wait_for_url"}:
        _check_url(call, draft, holds=holds)
    elif name == "title":
        _check_title(given["title_or_reg_exp"], draft, holds=holds)
    elif call.element is None:
        raise UnsupportedError("Datadog has no such assertion")
    elif name in {"visible", "attached", "hidden", "detached"}:
        is_there = holds == (name in {"visible", "attached"})
        _check_presence(call.element, draft, is_there=is_there, seen=name in {"visible", "hidden"})
    elif name == "count":
        _check_count(call.element, draft, f"{'=' if holds else '!='}{given['count']}")
    else:
        _check_element(name, call, call.element, draft, holds=holds)


def _check_element(name: str, call: Call, element: Element, draft: Draft, *, holds: bool) -> None:
    given, sign = call.arguments, "" if holds else "!"
    expected = given.get("expected", given.get("value", given.get("id")))
    if isinstance(expected, list | tuple) or element.count != 1:
        raise UnsupportedError("Datadog checks one element at a time")
    if name in _STATES and not given.get("indeterminate"):
        draft.add_script(f"return {sign}{_STATES[name]};", element)
    elif name == "empty" and element.tag in {"input", "textarea"}:
        draft.add_script(f"return {sign}!element.value;", element)
    elif name == "empty":
        draft.add("assertElementContent", element=draft.find(element), check="isEmpty" if holds else "notIsEmpty")
    elif name in {"text", "contain_text"}:
        _check_text(call, element, draft, whole=name == "text", holds=holds)
    elif name == "value":
        draft.add_script(f"return {sign}{_compare('element.value', given['value'], draft)};", element)
    elif name in {"attribute", "id", "class"}:
        attribute, fold = given.get("name", name), bool(given.get("ignore_case"))
        if expected is None:
            draft.add_script(f"return {sign}element.hasAttribute({json.dumps(attribute)});", element)
        elif check := _choose_check(expected, draft, whole=True, holds=holds, fold=fold):
            draft.add("assertElementAttribute", element=draft.find(element), attribute=attribute, **check)
        else:
            subject = f'(element.getAttribute({json.dumps(attribute)}) ?? "")'
            draft.add_script(f"return {sign}{_compare(subject, expected, draft, fold=fold)};", element)
    else:
        raise UnsupportedError("Datadog has no such assertion")


def _check_text(call: Call, element: Element, draft: Draft, *, whole: bool, holds: bool) -> None:
    expected, fold = call.arguments["expected"], bool(call.arguments.get("ignore_case"))
    if isinstance(expected, str) and not draft.values.has_secret(expected):
        expected = " ".join(expected.split())
    check = _choose_check(expected, draft, whole=whole, holds=holds, fold=fold)
    if check is None:
        subject = r'element.textContent.replace(/\s+/g, " ").trim()'
        comparison = _compare(subject, expected, draft, whole=whole, fold=fold)
        draft.add_script(f"return {'' if holds else '!'}{comparison};", element)
        return
    shown = element.text.strip()
    if holds and isinstance(expected, str) and (shown != expected if whole else expected not in shown):
        draft.notes.append("the text as shown differs in white space or case, which Datadog may not ignore")
    draft.add("assertElementContent", element=draft.find(element), **check)


def _check_presence(element: Element, draft: Draft, *, is_there: bool, seen: bool) -> None:
    if is_there:
        if seen:
            draft.notes.append("Datadog checks that the element is present, not that it is visible")
        draft.add("assertElementPresent", element=draft.find(element))
    elif element.count or element.hidden_twins:
        hidden = "!each.checkVisibility({visibilityProperty: true})"
        draft.add_script(f"return {_select_all(element, draft)}.every((each) => {hidden});")
    else:
        if seen:
            draft.notes.append("the test requires the element to be absent, as it was in this run, not only hidden")
        _check_count(element, draft, "=0")


def _check_count(element: Element, draft: Draft, comparison: str) -> None:
    if element.hidden_twins or element.by_element:
        raise UnsupportedError("no CSS selector or XPath counts the same elements")
    if element.xpath:
        condition = f"count({draft.fill_locator(element.xpath, element)}){comparison}"
        draft.add("assertElementPresent", element=draft.locate("xpath", f"/html[{condition}]"))
    else:
        draft.add_script(f"return {_select_all(element, draft)}.length {comparison.replace('=', '== ')};")


def _select_all(element: Element, draft: Draft) -> str:
    """Return an expression of JavaScript for the array of the elements."""
    locator = draft.find(element)["userLocator"]["values"][0]
    text = write_script_text(locator["value"])
    if locator["type"] == "css":
        return f"[...document.querySelectorAll({text})]"
    snapshot = f"document.evaluate({text}, document, null, XPathResult.ORDERED_NODE_SNAPSHOT_TYPE)"
    return f"((found) => Array.from({{length: found.snapshotLength}}, (_, i) => found.snapshotItem(i)))({snapshot})"


def _check_url(call: Call, draft: Draft, *, holds: bool) -> None:
    expected = call.arguments.get("url_or_reg_exp", call.arguments.get("url"))
    fold = bool(call.arguments.get("ignore_case"))
    if isinstance(expected, str) and call.method == "wait_for_url" and re.search(r"[*{]", expected):
        draft.add("assertCurrentUrl", check="matchRegex", value=_convert_glob(expected, draft))
    elif isinstance(expected, str) and not fold:
        draft.add("assertCurrentUrl", check="equals" if holds else "notEquals", value=draft.url(expected))
    elif not isinstance(expected, re.Pattern):
        raise UnsupportedError("Datadog supports only a case-sensitive string or regular expression for the URL")
    elif check := _choose_check(expected, draft, whole=True, holds=holds, fold=fold):
        draft.add("assertCurrentUrl", **check)
    else:
        draft.add_script(f"return {'' if holds else '!'}{_compare('location.href', expected, draft, fold=fold)};")


def _convert_glob(glob: str, draft: Draft) -> str:
    url = glob if glob.startswith("*") else draft.url(glob)
    if draft.text(glob) != glob:
        raise UnsupportedError("a pattern of URLs cannot have a variable")
    forms = {"**": ".*", "*": "[^/]*"}

    def convert(match: re.Match[str]) -> str:
        if match[0].startswith("{"):
            return "(" + "|".join(map(re.escape, match[0][1:-1].split(","))) + ")"
        return forms.get(match[0], f"\\{match[0]}")

    return "^" + re.sub(r"\*\*|\*|\{[^}]*\}|[.?+^$()\[\]|]", convert, url) + "$"


def _check_title(expected: Expected, draft: Draft, *, holds: bool) -> None:
    if isinstance(expected, str):
        condition = (
            f"normalize-space(head/title){'=' if holds else '!='}{quote(' '.join(draft.text(expected).split()))}"
        )
        draft.add("assertElementPresent", element=draft.locate("xpath", f"/html[{condition}]"))
    else:
        draft.add_script(f"return {'' if holds else '!'}{_compare('document.title', expected, draft)};")


def _choose_check(expected: Expected, draft: Draft, *, whole: bool, holds: bool, fold: bool) -> dict[str, str] | None:
    """Return `check` and `value`; None if Datadog has no such check."""
    if isinstance(expected, str) and not fold:
        checks = ("equals", "notEquals") if whole else ("contains", "notContains")
        return {"check": checks[not holds], "value": draft.text(expected)}
    if isinstance(expected, re.Pattern) and holds and not fold and not _write_flags(expected, fold=False):
        return {"check": "matchRegex", "value": draft.pattern(expected)}
    return None


def _compare(subject: str, expected: Expected, draft: Draft, *, whole: bool = True, fold: bool = False) -> str:
    """Return a comparison in JavaScript that can be negated by `!`."""
    if isinstance(expected, re.Pattern):
        flags = _write_flags(expected, fold=fold)
        return f'new RegExp({json.dumps(draft.pattern(expected))}, "{flags}").test({subject})'
    text = draft.script_text(expected)
    if fold:
        subject, text = f"{subject}.toLowerCase()", f"({text}).toLowerCase()"
    return f"({subject} === {text})" if whole else f"{subject}.includes({text})"


def _write_flags(pattern: re.Pattern[str], *, fold: bool) -> str:
    flags = pattern.flags | (re.IGNORECASE if fold else 0)
    return "".join(letter for flag, letter in _FLAGS.items() if flags & flag)
