"""The parameters of a browser test's steps, which Datadog's specification only calls `object`.

What each type of step takes is what Datadog's Terraform provider sends for it.
"""

from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING, Any

from sightline_core.diagnostics import Severity
from sightline_core.rules import rule
from sightline_core.suggestions import suggestion
from sightline_datadog.checks import RuleProblem
from sightline_datadog.documents import Document, Kind

if TYPE_CHECKING:
    from sightline_core.yaml_document import Path
    from sightline_datadog.document_fields import DocumentIndex

PARAMETERS = {
    "assertCurrentUrl": ("check value", ""),
    "assertElementAttribute": ("element attribute check value", ""),
    "assertElementContent": ("element check value", ""),
    "assertElementPresent": ("element", ""),
    "assertEmail": ("email", ""),
    "assertFileDownload": ("file", ""),
    "assertFromJavascript": ("code", "element"),
    "assertPageContains": ("value", ""),
    "assertPageLacks": ("value", ""),
    "assertRequests": ("requests", ""),
    "click": ("element", "clickType clickWithJavascript"),
    "drag": ("element", "options"),
    "drop": ("element", "options"),
    "extractFromEmailBody": ("pattern variable", ""),
    "extractFromJavascript": ("code variable", "element"),
    "extractVariable": ("element variable", ""),
    "goToEmailLink": ("value", ""),
    "goToUrl": ("value", ""),
    "hover": ("element", ""),
    "playSubTest": ("subtestPublicId", "playingTabId"),
    "pressKey": ("value", "modifiers"),
    "refresh": ("", ""),
    "runApiTest": ("request", ""),
    "scroll": ("", "element x y"),
    "selectOption": ("element value", ""),
    "typeText": ("element", "value appendToContent delay"),
    "uploadFiles": ("element files", "withClick"),
    "wait": ("value", ""),
}
"""The required and the optional parameters by the type of the step."""
CHECKS = (
    "equals", "notEquals", "contains", "notContains", "startsWith", "notStartsWith", "greater", "lower",
    "greaterEquals", "lowerEquals", "matchRegex", "between", "isEmpty", "notIsEmpty",
)  # fmt: skip
MODIFIERS = ("Alt", "Control", "Meta", "Shift")
MAX_WAIT_S = 300
_WITHOUT_VALUE = ("isEmpty", "notIsEmpty", "between")
_TYPES: dict[str, tuple[tuple[type, ...], str]] = {
    "a string": ((str,), "attribute check clickType code subtestPublicId"),
    "a string or a number": ((str, int, float), "value playingTabId"),
    "a number": ((int, float), "delay x y"),
    "true or false": ((bool,), "appendToContent clickWithJavascript withClick"),
    "a list": ((list,), "files modifiers"),
    "a mapping": ((dict,), "element email file options pattern request requests variable"),
}
_EXPECTED = {name: (types, words) for words, (types, names) in _TYPES.items() for name in names.split()}


@rule(
    "DDC039",
    "invalid parameters of a browser step",
    "A step of a browser test lacks a parameter that its type needs, or has one with an invalid value, so it cannot "
    "run. A parameter that is unknown for the type is a warning.",
    fix="Follow the help.",
)
def check_browser_steps(document: Document, _among: DocumentIndex) -> Iterator[RuleProblem]:
    """Check the parameters of each step by its type. Unknown types are reported by the schema."""
    if document.kind is not Kind.SYNTHETICS or document.body.get("type") != "browser":
        return
    for index, step in enumerate(document.body.get("steps") or ()):
        if isinstance(step, dict) and step.get("type") in PARAMETERS:
            path = ("steps", index, "params") if step.get("params") is not None else ("steps", index)
            given = {name: value for name, value in (step.get("params") or {}).items() if value is not None}
            yield from _check_parameters(step["type"], given, path)


def _check_parameters(step_type: str, given: Mapping[str, Any], path: Path) -> Iterator[RuleProblem]:
    required, optional = (names.split() for names in PARAMETERS[step_type])
    known = required + optional
    takes = f"`{step_type}` takes {', '.join(known) or 'no parameters'}"
    for name in required:
        if name not in given and not (name == "value" and given.get("check") in _WITHOUT_VALUE):
            yield RuleProblem(f"missing parameter `{name}` of the step `{step_type}`", takes, path)
    for name, value in given.items():
        if name not in known:
            # Only a warning: Datadog's recorder stores more than its Terraform provider knows.
            message = f"unknown parameter `{name}` of the step `{step_type}`"
            yield RuleProblem(message, suggestion(str(name), known, takes), (*path, name), severity=Severity.WARNING)
        elif type(value) not in _EXPECTED[name][0]:
            yield RuleProblem(f"invalid parameter `{name}`", f"use {_EXPECTED[name][1]}", (*path, name))
        else:
            yield from _check_value(step_type, name, value, (*path, name))


def _check_value(step_type: str, name: str, value: Any, path: Path) -> Iterator[RuleProblem]:
    if name == "element":
        yield from _check_element(value, path)
    elif name == "check" and value not in CHECKS:
        yield RuleProblem(
            f"unknown check `{value}`", suggestion(value, CHECKS, f"available: {', '.join(CHECKS)}"), path
        )
    elif name == "modifiers":
        for index, key in enumerate(value):
            if key not in MODIFIERS:
                yield RuleProblem(f"unknown modifier `{key}`", f"available: {', '.join(MODIFIERS)}", (*path, index))
    elif name == "variable" and not value.get("name"):
        yield RuleProblem("variable without a name", "add `name`", path)
    elif step_type == "wait" and not isinstance(value, str) and not 0 <= value <= MAX_WAIT_S:
        yield RuleProblem(f"invalid wait of {value} s", f"use seconds, at most {MAX_WAIT_S}", path)
    elif step_type == "goToUrl" and not str(value).lower().startswith(("http://", "https://", "{{")):
        yield RuleProblem(f"invalid URL `{value}`", "start it with http://, https:// or a variable", path)


def _check_element(element: Mapping[str, Any], path: Path) -> Iterator[RuleProblem]:
    locator = element.get("userLocator")
    values = locator.get("values") if isinstance(locator, dict) else None
    if not values or not isinstance(values, list):
        if not element.get("multiLocator"):
            fix = 'add `"userLocator": {"values": [{"type": "css", "value": "#pay"}]}`'
            yield RuleProblem("element without a locator", fix, path)
        return
    for index, value in enumerate(values):
        place = (*path, "userLocator", "values", index)
        if not isinstance(value, dict) or not isinstance(value.get("value"), str) or not value["value"].strip():
            yield RuleProblem("locator without a value", 'write `{"type": "css", "value": "#pay"}`', place)
        elif value.get("type") not in ("css", "xpath"):
            place = (*place, "type") if "type" in value else place
            yield RuleProblem(f"unknown type of locator `{value.get('type')}`", "use `css` or `xpath`", place)
