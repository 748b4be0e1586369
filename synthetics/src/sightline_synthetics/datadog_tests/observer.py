"""Records what a journey does, in the browser's worker process, by wrapping the public methods of Playwright."""

import ast
import functools
import inspect
import json
import sys
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import asdict
from pathlib import Path
from types import FrameType
from typing import Any, Self
from unittest.mock import patch

from playwright import sync_api
from playwright.sync_api import APIResponse, Error, Locator

from sightline_core.http_client import find_origin
from sightline_synthetics.datadog_tests.events import (
    OUTSIDE_STEPS,
    Assert,
    Call,
    Event,
    Request,
    ResponsePart,
    Unseen,
)
from sightline_synthetics.datadog_tests.locators import Element, locate
from sightline_synthetics.datadog_tests.python_trace import PythonTrace, find_journey_frame, is_journey_code
from sightline_synthetics.datadog_tests.translation import translate
from sightline_synthetics.datadog_tests.variables import Values
from sightline_synthetics.journeys.own_headers import is_private
from sightline_synthetics.journeys.trace_headers import is_blocked
from sightline_synthetics.library_internals import require_internals

_CLASSES = (
    "Page", "Frame", "Locator", "Keyboard", "Mouse", "Touchscreen", "ElementHandle", "BrowserContext",
    "LocatorAssertions", "PageAssertions", "APIResponseAssertions", "APIResponse", "Browser", "APIRequest",
)  # fmt: skip
_ONLY_DESCRIBE = frozenset({
    "locator", "filter", "nth", "and_", "or_", "describe", "frame", "frame_locator", "within", "text", "body",
    "dispose",
})  # fmt: skip
_METHODS = ("fetch", "get", "post", "put", "patch", "delete", "head")
_CHANGE_ELEMENT = frozenset({
    "check", "clear", "click", "dblclick", "drag_to", "fill", "hover", "press", "press_sequentially", "select_option",
    "set_checked", "tap", "type", "uncheck",
})  # fmt: skip
_READ_ELEMENT = frozenset({"get_attribute", "inner_text", "input_value", "text_content", "wait_for"})


class Observer:
    """The observer of `run_observed`. Its `data` are the journey's steps as Datadog takes them, without secrets."""

    def __init__(self, visit: Any) -> None:
        # Before the journey runs: it could catch a later error, and its test would then lack a step.
        locator = visit.page.locator("html")
        require_internals("playwright", locator, "_impl_obj._selector", "_impl_obj._frame.parent_frame")
        require_internals("playwright", sync_api.expect(locator), "_impl_obj._actual_locator")
        require_internals("playwright", visit.context, "_impl_obj._options")
        self._visit = visit
        self._events: list[Event] = []
        self._responses: list[tuple[object, ResponsePart]] = []
        self._budgets: dict[str, float | None] = {}
        self._python = PythonTrace(self._record_unseen, self._record_assert)
        self._patches = ExitStack()
        self._busy = False
        self._options = dict(visit.context._impl_obj._options)  # noqa: SLF001 - no public way back
        if headers := visit.own_headers.find_for(visit.context):
            self._options["extraHTTPHeaders"] = [{"name": name, "value": value} for name, value in headers.items()]
        self._options |= {"storageState": True} if any(visit.context.storage_state().values()) else {}

    def __enter__(self) -> Self:
        for kind in (*(getattr(sync_api, name) for name in _CLASSES), type(self._visit.page.clock)):
            owner = kind.__name__
            for name, method in list(vars(kind).items()):
                if inspect.isfunction(method) and not name.startswith(("_", "get_by_")) and name not in _ONLY_DESCRIBE:
                    self._patch(kind, name, self._watch(name, method, functools.partial(self._call, owner)))
        self._patch(sync_api.Page, "url", property(self._watch_url(vars(sync_api.Page)["url"].fget)))
        requests = self._visit.context.request
        for name in _METHODS:
            self._patch(requests, name, self._watch(name, getattr(requests, name), self._request))
        self._patch(type(self._visit), "step", self._watch_step(type(self._visit).step))
        self._python.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._python.stop()
        self._patches.close()

    def data(self) -> dict[str, Any]:
        """Return the `Translation` as JSON, and the options of the browser's context."""
        values = Values(self._visit.target, self._visit.secrets, list(self._python.sources.values()))
        # Only these values, because the others may be secret.
        public = {name: value if name == "viewport" else bool(value) for name, value in self._options.items()}
        translation = translate(self._events, values, {**self._options, "origins": self._visit.network.origins})
        exposed_to = self._list_third_parties() if any(map(is_private, translation.access.get("headers", ()))) else []
        return {**asdict(translation), "context": public, "exposed_to": exposed_to}

    def _list_third_parties(self) -> list[str]:
        """Return the other origins that a page or a redirect has led to."""
        visit = self._visit
        asked = {event.url.partition("?")[0] for event in self._events if isinstance(event, Request)}
        urls = {wait.url for wait in visit.network.waits if wait.url.partition("?")[0] not in asked}
        sent = {find_origin(url) for url in urls if not is_blocked(url, visit.block)}
        return sorted(sent - visit.network.origins.names)

    def _patch(self, holder: object, name: str, value: object) -> None:
        self._patches.enter_context(patch.object(holder, name, value))

    def _watch(self, name: str, method: Callable[..., Any], record: Callable[..., Any]) -> Callable[..., Any]:
        @functools.wraps(method)
        def watched(*args: Any, **kwargs: Any) -> Any:
            caller = sys._getframe(1)  # noqa: SLF001 - documented
            # The runner's calls are not the journey's, except for the one that stands for its `time.sleep`.
            is_runner = caller.f_globals.get("__name__", "").startswith("sightline_") and name != "wait_for_timeout"
            frame = None if self._busy or is_runner else find_journey_frame(caller)
            if frame is None:
                return method(*args, **kwargs)
            where = self._describe(frame)
            self._busy = True
            try:
                return record(name, lambda: method(*args, **kwargs), args, kwargs, where=where)
            except Error, AssertionError:
                why = "it failed and the journey went on; it is left out"
                self._events.append(Unseen(what=name, why=why, **where))
                raise
            finally:
                self._busy = False

        return watched

    def _watch_url(self, read: Callable[[Any], str]) -> Callable[[Any], str]:
        def watched(page: Any) -> str:
            url, caller = read(page), sys._getframe(1)  # noqa: SLF001 - documented
            if is_journey_code(caller):
                self._events.append(Call(owner="Page", method="url", result=url, **self._describe(caller)))
            return url

        return watched

    def _watch_step(self, step: Callable[..., Any]) -> Callable[..., Any]:
        def watched(visit: object, name: str, **options: Any) -> Any:
            self._budgets[name] = options.get("budget_s")
            return step(visit, name, **options)

        return watched

    def _call(self, owner: str, name: str, run: Callable[[], Any], args: Any, kwargs: Any, *, where: Any) -> Any:
        subject = args[0]
        if owner.startswith("APIResponse"):
            return self._use_response(subject, name, run(), where)
        arguments = _name_arguments(type(subject), name, args[1:], kwargs)
        locator = subject if owner == "Locator" else None
        if owner == "LocatorAssertions":
            locator = Locator(subject._impl_obj._actual_locator)  # noqa: SLF001 - no public way back
        elif owner in {"Page", "Frame"} and "selector" in arguments and not name.startswith(("query", "eval")):
            owner, locator = "Locator", subject.locator(arguments.pop("selector"))
            name = "wait_for" if name == "wait_for_selector" else name
        element = destination = None
        if locator is not None and name in _CHANGE_ELEMENT:
            # Before the action, which may remove the element or leave the page.
            element = _locate_one(locator, arguments, wait=True)
            destination = _locate_one(arguments["target"], arguments, wait=True) if name == "drag_to" else None
        elif owner == "Keyboard" and name in {"type", "insert_text"}:
            element = locate(self._visit.page.locator(":focus"), translate=False)
        result = run()
        if locator is not None and name in _READ_ELEMENT:
            element = _locate_one(locator, arguments, wait=False)
        elif locator is not None and owner == "LocatorAssertions":
            element = locate(locator)
        page = locator.page if locator is not None else subject if owner == "Page" else self._visit.page
        call = Call(
            owner=owner,
            method=name,
            arguments=arguments,
            result=result,
            element=element,
            destination=destination,
            budget_s=self._budgets.get(where["step"]),
            in_other_tab=page != self._visit.page,
            **where,
        )
        if name == "expect_download":
            return self._record_after_block(call)
        self._events.append(call)
        return result

    @contextmanager
    def _record_after_block(self, call: Call) -> Iterator[object]:
        with call.result as value:
            yield value
        self._events.append(call)

    def _request(self, name: str, run: Callable[[], APIResponse], args: Any, kwargs: Any, *, where: Any) -> APIResponse:
        response = run()
        arguments = {key: value for key, value in kwargs.items() if value is not None}
        url = args[0] if args else arguments.pop("url", None) or arguments.pop("url_or_request")
        method = arguments.pop("method", "get" if name == "fetch" else name).upper()
        body = None
        with suppress(ValueError, Error):
            body = json.loads(response.body())
        count = sum(isinstance(event, Request) for event in self._events)
        self._responses.append((response, ResponsePart(count)))
        self._events.append(
            Request(
                method=method,
                url=url if isinstance(url, str) else url.url,
                arguments=arguments,
                status=response.status,
                json=body,
                has_cookies=bool(self._visit.context.cookies()),
                **where,
            )
        )
        return response

    def _use_response(self, subject: Any, name: str, result: Any, where: Any) -> Any:
        inner = subject._impl_obj  # noqa: SLF001 - no public way back from an assertion
        wanted = getattr(inner, "_actual", inner)
        part = next(
            (part for response, part in self._responses if getattr(response, "_impl_obj", None) is wanted), None
        )
        if name == "json" and part is not None and isinstance(result, dict | list):
            self._responses.append((result, ResponsePart(part.request, is_json=True)))
        elif name.endswith("to_be_ok"):
            condition = ast.parse("not response.ok" if name.startswith("not") else "response.ok", mode="eval").body
            self._events.append(Assert(condition=condition, responses={"response": part} if part else {}, **where))
        return result

    def _record_unseen(self, frame: FrameType, what: str, why: str) -> None:
        self._events.append(Unseen(what=what, why=why, **self._describe(frame)))

    def _record_assert(self, frame: FrameType, condition: ast.expr) -> None:
        variables = frame.f_locals.items()
        responses = {name: part for name, value in variables for response, part in self._responses if response is value}
        self._events.append(Assert(condition=condition, responses=responses, **self._describe(frame)))

    def _describe(self, frame: FrameType) -> dict[str, Any]:
        place = f"{Path(frame.f_code.co_filename).name}:{frame.f_lineno}"
        return {"step": self._visit.current_step or OUTSIDE_STEPS, "place": place}


def _name_arguments(kind: type, name: str, args: tuple[Any, ...], kwargs: dict[str, Any]) -> dict[str, Any]:
    names = list(inspect.signature(getattr(kind, name)).parameters)[1:]
    given = dict(zip(names, args, strict=False)) | kwargs
    return {key: value for key, value in given.items() if value is not None}


def _locate_one(locator: Locator, arguments: dict[str, Any], *, wait: bool) -> Element:
    """Resolve the element of an action. If several match, `page.click(selector)` takes the first."""
    if wait:
        locator.first.wait_for(state="attached", timeout=arguments.get("timeout"))
    element = locate(locator)
    return locate(locator.first) if element.count > 1 else element
