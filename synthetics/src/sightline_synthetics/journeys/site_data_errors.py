"""Tells an exception on what the site has sent, such as `int("NaN")`, from a mistake in the journey's own data."""

from __future__ import annotations

import dis
import inspect
import os
import re
from pathlib import Path
from typing import TYPE_CHECKING, Any

from sightline_synthetics.journeys.failures import find_call

if TYPE_CHECKING:
    import asyncio
    from collections.abc import Iterable

    from sightline_synthetics.journeys.network import Network

_CLIENTS = frozenset({"requests", "httpx", "urllib", "urllib3", "http"})
_DATA = (str, bytes, dict, list, tuple, set)
_WRONG_TYPE = re.compile(
    r"\bNoneType\b|indices must be|not (?:subscriptable|iterable)|'(?:list|str)' .* attribute 'get'"
)
_LIBRARIES = ("<", str(Path(os.__file__).parent), str(Path(__file__).parents[1]))
_WORD = re.compile(r"\w+")


def is_about_site(error: BaseException, calls: Iterable[asyncio.Task[Any]], network: Network) -> bool:
    """Whether the expression that failed uses the page, or a value that may stem from the result of one of `calls`."""
    if network.contacted and (
        type(error).__module__.partition(".")[0] in _CLIENTS or isinstance(error, ConnectionError)
    ):
        return True
    of_type = isinstance(error, TypeError | AttributeError) and _WRONG_TYPE.search(str(error))
    if not (of_type or isinstance(error, ValueError | LookupError | ArithmeticError | StopIteration)):
        return False
    frames = inspect.getinnerframes(error.__traceback__, 0) if error.__traceback__ else []
    own = [info for info in frames if not info.filename.startswith(_LIBRARIES) and "-packages" not in info.filename]
    raiser = frames[-1].frame.f_globals.get("__name__", "") if frames else ""
    if not own or find_call(error) or raiser.partition(".")[0] in {"os", "playwright", "sightline_synthetics"}:
        return False
    results = [call.result() for call in calls if call.done() and not call.cancelled() and not call.exception()]
    read = [repr(result) for result in results if isinstance(result, (*_DATA, int, float))]
    words = {word for text in (*read, *(wait.url for wait in network.waits)) for word in _WORD.findall(text.lower())}

    def may_be_read(value: object) -> bool:
        own_words = _WORD.findall(repr(value).lower()) if isinstance(value, _DATA) else []
        return network.contacted or (network.answered > 0 and (not own_words or not words.isdisjoint(own_words)))

    operands = _list_operands(own[-1])
    return bool(read or network.contacted) if operands is None else any(map(may_be_read, operands))


def _list_operands(info: inspect.FrameInfo) -> list[object] | None:
    """Return the local variables of the expression that failed; None for a `raise` or an unpacking, which have none."""
    first, last, start, end = (number or 0 for number in info.positions or (0, 0, 0, 0))
    names: list[str] = []
    for code in dis.get_instructions(info.frame.f_code):
        line, _, column, _ = (number or 0 for number in code.positions or (0, 0, 0, 0))
        if code.positions == info.positions and code.opname.startswith(("RAISE", "UNPACK")):
            return None
        if (first, start) <= (line, column) <= (last, end) and re.search("LOAD_(FAST|DEREF)", code.opname):
            names += [code.argval] if isinstance(code.argval, str) else code.argval
    return [info.frame.f_locals.get(name) for name in names]
