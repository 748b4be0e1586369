"""Reads the exceptions of journeys: their kind, their element, and a short message."""

import inspect
import json
import re
import traceback
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any

from playwright.sync_api import Error as PlaywrightError

from sightline_core.errors import SightlineError
from sightline_synthetics.journeys.observations import Kind

_MAX_MESSAGE_LENGTH = 1000
_MAX_LINES = 10
RUNNER_NETWORK = re.compile(
    r"ERR_(?:INTERNET_DISCONNECTED|NETWORK_CHANGED|NETWORK_IO_SUSPENDED|INSUFFICIENT_RESOURCES|OUT_OF_MEMORY|"
    r"PROXY_CONNECTION_FAILED|FILE_NO_SPACE)|\b(?:EMFILE|ENFILE|ENOMEM|ENOSPC|ENOBUFS|ENETDOWN)\b"
)
"""Errors of this machine, not of the server."""
_MISUSE = re.compile(
    r"while parsing (?:css )?selector|not a valid (?:XPath expression|selector)|Unknown engine|Malformed selector|"
    r"InvalidSelectorError|strict mode violation|Unknown key|Element is not an? <|Not a checkbox or radio button|"
    r"Cannot type text into|Malformed value|Node is not an|^[\w.]+: (?:SyntaxError|ReferenceError)|[Ii]nvalid URL|"
    r"ERR_(?:UNSAFE_PORT|INVALID_URL|UNKNOWN_URL_SCHEME)|ERR_ABORTED at (?!https?:)|Protocol \S+ not supported|"
    r"value must be a string|has been closed|does not support tap|^(?:[\w.]+: )?[\w.\[\]]+: expected "
)
_NONE_AS_TEXT = re.compile(r'get_by_\w+\("null[is]"')
"""What Playwright makes of `get_by_text(None)`."""
_TIMEOUT = re.compile(r"(?:Timeout|with timeout) (\d+(?:\.\d+)?)ms")
_ELEMENT = re.compile(r"(?m)^\s*- (?:\d+ . )?waiting for ((?:locator|get_by_\w+|frame_locator)\(.*\)(?:\.\w+)?)")
_SELECTOR = re.compile(r"selector=(['\"])(.*)\1>$")


class OverBudgetError(BaseException):
    """The time of a journey or of a step is up. Not an `Exception`, so that the journey's code does not catch it."""


@dataclass(frozen=True, slots=True)
class Call:
    """A call of Playwright's API: the object, the name of its method, and the arguments."""

    receiver: Any
    method: str
    arguments: Mapping[str, Any]


def find_call(error: BaseException) -> Call | None:
    """Return the call of Playwright in which the exception was raised, if any."""
    for frame, _ in traceback.walk_tb(error.__traceback__):
        if frame.f_globals.get("__name__", "").startswith("playwright.sync_api") and "self" in frame.f_locals:
            code = frame.f_code
            names = code.co_varnames[1 : code.co_argcount + code.co_kwonlyargcount]
            return Call(frame.f_locals["self"], code.co_name, {name: frame.f_locals.get(name) for name in names})
    return None


def flatten(error: BaseException) -> list[BaseException]:
    """Return the exceptions of a group, such as those of `expect.soft`, or the one that is no group."""
    if isinstance(error, BaseExceptionGroup):
        return [part for member in error.exceptions for part in flatten(member)]
    return [error]


def classify(error: BaseException) -> Kind:
    """Return the kind of an exception. What Playwright reports is the target's fault, unless it is known not to be."""
    call = find_call(error)
    if isinstance(error, OverBudgetError):
        return Kind.WAIT
    starts = isinstance(error, PlaywrightError) and call and call.method.startswith(("launch", "connect"))
    if isinstance(error, MemoryError) or starts:
        return Kind.RUNNER
    if isinstance(error, SightlineError) or (call and _lacks_argument(call)):
        return Kind.MISUSE
    if isinstance(error, PlaywrightError) or (
        isinstance(error, AssertionError) and (call or "\nCall log:" in str(error))
    ):
        return _classify_message(error)
    # `response.json()` of an answer that is not JSON, and `pytest.fail`.
    if isinstance(error, AssertionError | json.JSONDecodeError) or type(error).__name__ == "Failed":
        return Kind.ASSERTION
    return Kind.EXCEPTION


def read_timeout(error: BaseException) -> float | None:
    """Return for how many seconds Playwright waited before it raised this exception."""
    match = _TIMEOUT.search(str(error))
    return float(match[1]) / 1000 if match else None


def find_element(error: BaseException) -> str | None:
    """Return the locator that Playwright waited for."""
    if match := _ELEMENT.search(str(error)):
        return match[1]
    call = find_call(error)
    if call is None or not (isinstance(error, OverBudgetError) or read_timeout(error)):
        return None
    if "to_have_title" in call.method or "to_have_url" in call.method:
        return "page"
    selector = _SELECTOR.search(repr(call.receiver))
    return selector[2] if selector else call.arguments.get("selector")


def summarise(error: BaseException, redact: Callable[[str], str] = str) -> str:
    """Return the first lines of an exception and its element, without Playwright's logs; `redact` sees them whole."""
    text = _cut_logs(redact(str(error)))
    if isinstance(error, SightlineError):
        text = redact("; ".join(filter(None, (error.message, error.where, error.why, error.help))))
    noise = ("╔", "║", "╚", "    at ", "Actual value: None")
    lines = [line.strip() for line in text.splitlines() if line.strip() and not line.startswith(noise)]
    whole = "\n".join(lines)
    message = "\n".join(lines[:_MAX_LINES])[:_MAX_MESSAGE_LENGTH]
    message += "" if message == whole else " …"
    if not isinstance(error, PlaywrightError | OverBudgetError | SightlineError) and not find_call(error):
        message = f"{type(error).__name__}: {message}" if message else _quote_line(error, redact)
    element = find_element(error)
    if element and element != "page" and redact(element) not in message:
        message += f"\nwaiting for {redact(element)}"
    return message


def _lacks_argument(call: Call) -> bool:
    """Whether a required argument is None, as for a variable that is not set."""
    method = getattr(type(call.receiver), call.method, None)
    parameters = inspect.signature(method).parameters.values() if inspect.isfunction(method) else ()
    required = [item.name for item in parameters if item.default is item.empty and item.annotation is not Any]
    return not call.method.startswith("_") and any(call.arguments.get(name, "") is None for name in required)


def _classify_message(error: BaseException) -> Kind:
    # Only Playwright's own words count, not the text of the page that they quote.
    words = re.sub(r"(?ms)^Actual value:.*?(?=^Error: |\Z)", "", _cut_logs(str(error)))
    if RUNNER_NETWORK.search(words):
        return Kind.RUNNER
    if _MISUSE.search(words) or _NONE_AS_TEXT.search(find_element(error) or ""):
        return Kind.MISUSE
    return Kind.WAIT if read_timeout(error) or "TIMED_OUT" in words else Kind.ASSERTION


def _quote_line(error: BaseException, redact: Callable[[str], str]) -> str:
    """Describe an exception without a message, such as a plain `assert`, by its line of code."""
    frames = traceback.extract_tb(error.__traceback__)
    line = frames[-1].line if frames else ""
    return f"{type(error).__name__}: {redact(line)}" if line else type(error).__name__


def _cut_logs(text: str) -> str:
    return re.split(r"\n(?:Call log|Browser logs|=+ logs =+)", text, maxsplit=1)[0].strip()
