"""What a journey did in one run. It has secrets, and never leaves the browser's worker process."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    import ast

    from sightline_synthetics.datadog_tests.locators import Element

OUTSIDE_STEPS = "(no step)"


@dataclass(frozen=True, slots=True, kw_only=True)
class Event:
    """Something that happened in the journey's step `step`, at `file:line`."""

    step: str = OUTSIDE_STEPS
    place: str = ""


@dataclass(frozen=True, slots=True, kw_only=True)
class Call(Event):
    """A call of Playwright that returned.

    Args:
        owner: the class, such as `Locator`. `page.click(selector)` and the like are recorded as calls of a locator.
        arguments: those that were given, by their names.
        element: the element that it concerned.
        destination: the element that it dragged to.
        budget_s: that of the step.
        in_other_tab: the page is not the one that the journey started with.
    """

    owner: str
    method: str
    arguments: Mapping[str, Any] = field(default_factory=dict)
    result: Any = None
    element: Element | None = None
    destination: Element | None = None
    budget_s: float | None = None
    in_other_tab: bool = False


@dataclass(frozen=True, slots=True, kw_only=True)
class Request(Event):
    """A request by `page.request`, and its response. `json` is None unless the response is JSON."""

    method: str
    url: str
    arguments: Mapping[str, Any] = field(default_factory=dict)
    status: int = 200
    json: Any = None
    has_cookies: bool = False


@dataclass(frozen=True, slots=True)
class ResponsePart:
    """A response, or with `is_json` its parsed body; `request` counts the requests of the run from 0."""

    request: int
    is_json: bool = False


@dataclass(frozen=True, slots=True, kw_only=True)
class Assert(Event):
    """Python's `assert`, with the variables that hold responses. `expect(response).to_be_ok()` is one too."""

    condition: ast.expr
    responses: Mapping[str, ResponsePart] = field(default_factory=dict)


@dataclass(frozen=True, slots=True, kw_only=True)
class Unseen(Event):
    """Python whose effect the recorded calls do not show."""

    what: str
    why: str
