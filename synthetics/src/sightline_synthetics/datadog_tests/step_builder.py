"""Collects the steps that one call becomes, and the reasons why they are not exact."""

import json
import re
from typing import TYPE_CHECKING, Any
from urllib.parse import urlsplit

from sightline_synthetics.datadog_tests.model import Json, UnsupportedError
from sightline_synthetics.datadog_tests.variables import VARIABLE, Values
from sightline_synthetics.journeys.addresses import resolve

if TYPE_CHECKING:
    from sightline_synthetics.datadog_tests.locators import Element

_ONLY_PYTHON = re.compile(r"\(\?[P#aiLmsux(>]|\\[AZ]|[*+?}]\+")


class Draft:
    """The steps of one call. Its methods raise UnsupportedError for what Datadog cannot do."""

    def __init__(self, values: Values) -> None:
        self.values = values
        self.steps: list[Json] = []
        self.notes: list[str] = []
        self.locator = ""

    def add(self, step_type: str, **params: Any) -> None:
        """Add a step."""
        self.steps.append({"type": step_type, "params": params})

    def add_script(self, code: str, element: Element | None = None, *, step_type: str = "assertFromJavascript") -> None:
        """Add a step that runs JavaScript, which has the variable `element`."""
        self.notes.append("it runs as JavaScript in the page, which the site's Content-Security-Policy must allow")
        self.add(step_type, code=code, **({"element": self.find(element)} if element else {}))

    def text(self, text: str) -> str:
        """Return a text of the journey, with variables."""
        return self.values.fill(text, self.notes)

    def script_text(self, text: str) -> str:
        """Return a text of the journey as an expression of JavaScript."""
        return write_script_text(self.text(text))

    def url(self, url: str) -> str:
        """Return a URL of the journey as an absolute one, with variables."""
        if not re.match(r"https?://", url, re.IGNORECASE):
            url = resolve(self.values.target, url)
        if not re.match(r"https?://", url, re.IGNORECASE):
            raise UnsupportedError("Datadog only opens http:// and https://")
        password = urlsplit(url).password
        filled = self.text(url)
        if password is not None and f":{password}@" in filled:
            raise UnsupportedError("the URL has a password; read it with `visit.secret`")
        return filled

    def pattern(self, pattern: re.Pattern[str]) -> str:
        """Return the source of a regular expression that means the same in JavaScript, without its flags."""
        if _ONLY_PYTHON.search(pattern.pattern):
            raise UnsupportedError("the regular expression has syntax that JavaScript lacks")
        # Without the escapes of `re.escape`, which hide a secret or a value of the site.
        plain = re.sub(r"\\(\W)", r"\1", pattern.pattern)
        if not self.values.is_constant(pattern.pattern) and self.text(plain) != plain:
            raise UnsupportedError("a regular expression cannot have a variable")
        return pattern.pattern

    def find(self, element: Element | None) -> Json:
        """Return the parameter `element`."""
        if element is None or element.locator is None:
            raise UnsupportedError(element.why if element else "it has no element")
        return self.locate(element.locator.type, self.fill_locator(element.locator.value, element))

    def locate(self, locator_type: str, value: str) -> Json:
        """Return the parameter `element` for a CSS selector or an XPath."""
        self.locator = value
        return {"userLocator": {"failTestOnCannotLocate": True, "values": [{"type": locator_type, "value": value}]}}

    def fill_locator(self, locator: str, element: Element) -> str:
        """Return a locator of the element with variables."""
        if element.why:
            self.notes.append(element.why)
        for text in element.texts:
            filled = self.text(text)
            if filled != text and (text not in locator or "translate(" in locator):
                raise UnsupportedError("the locator has a variable, but no CSS or XPath form that could hold it")
            locator = locator.replace(text, filled)
        if self.values.has_secret(locator):
            raise UnsupportedError("the only locator that was found has a secret in it; give the element a test ID")
        return locator


def write_script_text(text: str) -> str:
    """Return an expression of JavaScript for a text with variables."""
    parts = VARIABLE.split(text)
    written = [f"vars.{part}" if index % 2 else json.dumps(part) for index, part in enumerate(parts) if part]
    return " + ".join(written) or '""'
