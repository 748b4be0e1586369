"""Turns the events of one run into Datadog's steps, and says of each event how exact that is."""

import functools
import json
import math
from collections.abc import Sequence
from dataclasses import dataclass, field, replace

from sightline_datadog.checks.browser_steps import MAX_WAIT_S
from sightline_synthetics.datadog_tests import requests
from sightline_synthetics.datadog_tests.actions import ACTIONS, compile_file_name
from sightline_synthetics.datadog_tests.assertions import compile_assertion, is_assertion
from sightline_synthetics.datadog_tests.events import OUTSIDE_STEPS, Assert, Call, Event, Request, Unseen
from sightline_synthetics.datadog_tests.model import Fidelity, Item, Json, StepReport, UnsupportedError
from sightline_synthetics.datadog_tests.step_builder import Draft
from sightline_synthetics.datadog_tests.variables import VARIABLE, Values

_READS = frozenset({
    "all", "all_inner_texts", "all_text_contents", "aria_snapshot", "bounding_box", "content", "cookies", "count",
    "element_handle", "element_handles", "get_attribute", "inner_html", "inner_text", "input_value", "query_selector",
    "query_selector_all", "storage_state", "text_content", "title", "url",
})  # fmt: skip
_ONLY_EVIDENCE = frozenset({"screenshot", "pdf", "highlight", "bring_to_front"})
_ONLY_WAIT = ("expect_", "wait_for_")
_SCRIPTS = {"input_value": "element.value", "title": "document.title", "url": "location.href"}
_MAX_NAME_LENGTH = 120


@dataclass(frozen=True, slots=True)
class Translation:
    """A journey's steps as Datadog takes them.

    Args:
        uses_page: the steps are those of a browser test; otherwise of a multistep API test.
        secrets: the global variables that they refer to.
        uuids: the variables that need a new UUID in each run.
        access: the headers and the credentials of the browser, as fields of a request.
        has_step_budgets: a step of the journey has a budget of its own.
    """

    steps: list[Json]
    report: list[StepReport]
    uses_page: bool
    secrets: list[str]
    uuids: list[str]
    access: Json
    has_step_budgets: bool = False


@dataclass(slots=True)
class _Entry:
    """An event and its steps. A later event may add to them: an assertion, or the extraction of a value."""

    event: Event
    what: str
    draft: Draft
    error: str = ""
    needed: bool = False
    compiled: list[str] = field(default_factory=list)


def translate(events: Sequence[Event], values: Values, context: Json) -> Translation:
    """Return the steps and the report of a run; `context` has the options of its browser."""
    calls = [event for event in events if isinstance(event, Call)]
    uses_page = any(call.method != "wait_for_timeout" for call in calls)
    translator = _Translator(values, context, uses_page=uses_page)
    for event in events:
        translator.add(event)
    steps, access = translator.list_steps(), requests.compile_access(context, values)
    used = set(VARIABLE.findall(text := json.dumps([steps, access])))
    secrets = sorted(name for name in values.secrets if name in used or f"vars.{name}" in text)
    has_step_budgets = any(call.budget_s for call in calls)
    return Translation(steps, translator.write_report(), uses_page, secrets, values.uuids, access, has_step_budgets)


class _Translator:
    def __init__(self, values: Values, context: Json, *, uses_page: bool) -> None:
        self._values, self._context = values, context
        self._uses_page = uses_page
        self._entries: list[_Entry] = []
        self._requests: list[_Entry] = []
        self._has_cookies = uses_page

    def add(self, event: Event) -> None:
        entry = _Entry(event, "", Draft(self._values))
        try:
            if isinstance(event, Call):
                self._add_call(event, entry)
            elif isinstance(event, Request):
                self._add_request(event, entry)
            elif isinstance(event, Assert):
                self._add_assert(event, entry)
            elif isinstance(event, Unseen):
                entry.what = event.what
                entry.draft.notes.append(event.why)
        except UnsupportedError as error:
            entry.error = str(error)
            entry.draft.steps.clear()
        self._entries.append(entry)

    def _add_call(self, call: Call, entry: _Entry) -> None:
        entry.what = call.method
        if call.in_other_tab:
            entry.draft.notes.append("it is in another tab, which Datadog chooses by itself")
        if is_assertion(call):
            compile_assertion(call, entry.draft)
        elif call.method in _READS or call.method.startswith("is_"):
            entry.draft.notes.append("Python reads from the page; what it does with the value does not run at Datadog")
            self._remember(call, entry)
        elif not self._uses_page:
            raise UnsupportedError("the steps of an API test follow each other without waiting")
        elif action := ACTIONS.get(f"{call.owner}.{call.method}"):
            entry.needed = True
            action(call, entry.draft)
        elif call.method not in _ONLY_EVIDENCE:
            is_listener = call.method in {"on", "once"} and call.arguments.get("event") != "dialog"
            entry.needed = not is_listener and not call.method.startswith(_ONLY_WAIT) and call.method != "close"
            self._remember(call, entry)
            raise UnsupportedError(f"`{call.owner}.{call.method}` has no step that does the same at Datadog")

    def _remember(self, call: Call, entry: _Entry) -> None:
        is_located = call.element is not None and call.element.locator is not None
        if isinstance(call.result, str) and (is_located or call.method in {"title", "url"}):
            self._values.remember(call.result, functools.partial(_extract_from_page, call, entry.draft))
        else:
            for _, text in requests.list_leaves(call.result):
                self._values.remember(text)

    def _add_request(self, request: Request, entry: _Entry) -> None:
        entry.what, entry.needed = request.method, True
        self._requests.append(entry)
        step: Json = {"subtype": "http", "assertions": []}
        try:
            step["request"] = requests.compile_request(request, entry.draft, self._context)
        finally:
            can_extract = "request" in step and not self._uses_page
            for path, text in reversed(list(requests.list_leaves(request.json))):  # of equal values, the first counts
                self._values.remember(text, functools.partial(_extract_from_json, step, path) if can_extract else None)
        if self._has_cookies:
            entry.draft.notes.append("Datadog may send this request without the cookies that the journey has")
        self._has_cookies |= request.has_cookies
        entry.draft.steps.append(step)

    def _add_assert(self, statement: Assert, entry: _Entry) -> None:
        entry.what = "assert"
        downloads = [step for other in self._entries for step in other.draft.steps if "file" in step.get("params", ())]
        if len(downloads) == 1 and compile_file_name(statement.condition, downloads[0]["params"]["file"], entry.draft):
            return
        for number, assertion in requests.compile_assert(statement, entry.draft):
            steps = self._requests[number].draft.steps
            if not steps:
                raise UnsupportedError("its request is not compiled")
            if assertion not in steps[0]["assertions"]:
                steps[0]["assertions"].append(assertion)
            entry.compiled.append(assertion["type"])

    def list_steps(self) -> list[Json]:
        steps = []
        for entry in self._entries:
            for step in entry.draft.steps:
                finished = self._finish_request(entry, step) if "subtype" in step else step
                entry.compiled.append(finished.get("type", "http"))
                steps.append({"name": self._name(entry), **finished, **self._choose_options(entry, finished)})
        return steps

    def _finish_request(self, entry: _Entry, step: Json) -> Json:
        if isinstance(entry.event, Request) and not any(
            assertion["type"] == "statusCode" for assertion in step["assertions"]
        ):
            # An error answer fails a journey, but Datadog checks only what it is told to.
            status = entry.event.status
            expected = ("matches", r"^[23]\d\d$") if status < 400 else ("is", status)
            step["assertions"].insert(0, requests.write_assertion("statusCode", *expected))
        if not self._uses_page:
            return step
        request = dict(step["request"])
        options = {name: request.pop(name) for name in ("follow_redirects", "allow_insecure") if name in request}
        config = {"request": request, "assertions": step["assertions"]}
        return {"type": "runApiTest", "params": {"request": {"subtype": "http", "config": config, "options": options}}}

    def _choose_options(self, entry: _Entry, step: Json) -> Json:
        options: Json = {}
        call = entry.event
        if isinstance(call, Call) and call.method != "wait_for_timeout":
            if seconds := call.arguments.get("timeout", 0) / 1000 or call.budget_s:
                options["timeout"] = min(math.ceil(seconds), MAX_WAIT_S)
            if not self._values.secrets.isdisjoint(VARIABLE.findall(json.dumps(step))):
                options["noScreenshot"] = True
        return options

    def _name(self, entry: _Entry) -> str:
        event = entry.event
        texts = event.element.texts[-1:] if isinstance(event, Call) and event.element else ()
        what = " ".join([entry.what.replace("_", " "), *(f'"{self._values.hide(text)}"' for text in texts)])
        name = what if event.step == OUTSIDE_STEPS else f"{self._values.hide(event.step)}: {what}"
        return " ".join(name.replace("${", "$ {").replace("{{", "{ {").split())[:_MAX_NAME_LENGTH]

    def write_report(self) -> list[StepReport]:
        steps: list[StepReport] = []
        for entry in self._entries:
            name, item = self._values.hide(entry.event.step), _describe(entry)
            if not steps or steps[-1].name != name:
                steps.append(StepReport(name, ()))
            # A line of Python that runs again says nothing new.
            if entry.draft.steps or item not in steps[-1].items:
                steps[-1] = replace(steps[-1], items=(*steps[-1].items, item))
        return steps


def _describe(entry: _Entry) -> Item:
    item = Item(what=entry.what, place=entry.event.place)
    if entry.error:
        return replace(item, fidelity=Fidelity.UNSUPPORTED, why=(entry.error,), needed=entry.needed)
    why = tuple(dict.fromkeys(entry.draft.notes))
    fidelity = Fidelity.APPROXIMATED if why else Fidelity.EXACT
    return replace(item, fidelity=fidelity, why=why, compiled=tuple(entry.compiled), locator=entry.draft.locator)


def _extract_from_page(call: Call, draft: Draft, variable: str) -> None:
    if call.method in {"inner_text", "text_content"}:
        draft.add("extractVariable", element=draft.find(call.element))
    else:
        value = _SCRIPTS.get(call.method) or f"element.getAttribute({json.dumps(call.arguments.get('name'))})"
        draft.add_script(f"return {value};", call.element, step_type="extractFromJavascript")
    draft.steps[-1]["params"]["variable"] = {"name": variable, "example": ""}


def _extract_from_json(step: Json, path: str, variable: str) -> None:
    value = {"name": variable, "type": "http_body", "parser": {"type": "json_path", "value": path}}
    step.setdefault("extractedValues", []).append(value)
