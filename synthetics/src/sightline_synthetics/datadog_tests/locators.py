"""Finds a CSS selector or an XPath that matches exactly the elements of a locator in the live page."""

from dataclasses import asdict, dataclass
from functools import cache
from importlib.resources import files
from typing import Any

from playwright.sync_api import Error, Locator

from sightline_synthetics.datadog_tests.selector_candidates import (
    Candidate,
    list_candidates,
    list_texts,
    split_selector,
)

_TRIES = 3


@dataclass(frozen=True, slots=True, kw_only=True)
class Element:
    """What a locator matched at one moment.

    Args:
        locator: matches the same elements; None if there is no such locator, and `why` says why.
        why: why the locator is missing, or does not say what the journey's says.
        xpath: an XPath that says what the journey's locator says; empty if there is none.
        texts: what the journey wrote in its locator.
        by_element: `locator` is made of the attributes or the position of the element.
        count: how many elements matched. The remaining fields describe the first one.
        hidden_twins: nothing matched, but `locator` matches elements, such as hidden ones with the role.
    """

    locator: Candidate | None = None
    why: str = ""
    xpath: str = ""
    texts: tuple[str, ...] = ()
    count: int = 0
    hidden_twins: bool = False
    by_element: bool = False
    tag: str = ""
    input_type: str = ""
    text: str = ""
    checked: bool = False
    focused: bool = False


def locate(locator: Locator, *, translate: bool = True) -> Element:
    """Resolve a locator as the page is now; without `translate`, only by the attributes or position of its element."""
    # Playwright has no public way to read a locator's selector and frame.
    inner: Any = locator._impl_obj  # noqa: SLF001
    selector, frame = inner._selector, inner._frame  # noqa: SLF001
    if frame.parent_frame is not None or any(engine == "control" for engine, _ in split_selector(selector)):
        return Element(why="the element is in an iframe, which a CSS selector or XPath cannot enter")
    candidates = list_candidates(selector) if translate else []
    for _ in range(_TRIES):
        try:
            # In a document that is still arriving, a candidate may be unique only so far.
            locator.page.wait_for_load_state("domcontentloaded")
            result = locator.evaluate_all(_read_script(), [asdict(candidate) for candidate in candidates])
        except Error:  # the page navigated
            continue
        texts = tuple(list_texts(selector)) if translate else ()
        return _describe(result, texts) if result["count"] else _describe_absent(result, candidates, selector, texts)
    return Element(why="the page closed or kept navigating while the element was looked up")


@cache
def _read_script() -> str:
    return files(__package__).joinpath("locating.js").read_text(encoding="utf-8")


def _describe(result: dict[str, Any], texts: tuple[str, ...]) -> Element:
    best = result.get("best")
    if best is None:
        why = "no CSS selector or XPath matches the same elements, as in a shadow root"
    elif best.get("by") == "position":
        why = "the element is found by its position, which a change of the layout breaks; give it a test ID"
    elif "by" in best:
        why = f"the element is found by its `{best['by']}`, because the journey's locator has no CSS or XPath form"
    else:
        why = ""
    return Element(
        locator=best and Candidate(best["type"], best["value"]),
        why=why,
        xpath=result.get("xpath") or "",
        texts=texts,
        count=result["count"],
        by_element=best is not None and "by" in best,
        tag=result["tag"],
        input_type=result["inputType"],
        text=result["text"],
        checked=result["checked"],
        focused=result["focused"],
    )


def _describe_absent(
    result: dict[str, Any], candidates: list[Candidate], selector: str, texts: tuple[str, ...]
) -> Element:
    if result.get("widestCount") is None:
        return Element(why="the locator has no CSS or XPath form, and there is no element to derive one from")
    widest = candidates[-1]
    is_literal = all(engine in {"css", "xpath", "testid"} for engine, _ in split_selector(selector))
    return Element(
        locator=widest,
        why="" if is_literal else "there was no element against which the locator could be verified",
        xpath=widest.value if widest.type == "xpath" else "",
        texts=texts,
        hidden_twins=result["widestCount"] > 0,
    )
