"""Decides from a test run whether a tag would have ever more values in production.

Values are as Datadog stores them: in lowercase, and with `_` for characters such as `@` and `?`.
"""

import re
from collections.abc import Mapping
from typing import NamedTuple

MAX_BOUNDED = 300
"""More values than there are countries."""
MAX_POOL = 20
"""So many addresses or numbers are taken for a fixed set, such as of servers, if they recur."""
MIN_POOL_USES = 3
MIN_GROWING = 20
MIN_GROWING_WORDS = 40
"""A suite that tries each of its routes or error kinds once also has a new value in each request."""
_NEW_SHARE = 0.7
_MANY = 100
_PROCESS_KEY = re.compile(r"version|runtime[-_]id|service\.instance\.id|git\..*")
_BOUNDED_KEY = re.compile(
    r"(.*[._-])?(partition|shard|cpu|core|worker|bucket|le|quantile|hour|minute|status|status_?code|country|currency)"
    r"([._-]?(id|code))?"
)
_ID_KEY = re.compile(r"(.*[._-])?(id|uuid|guid)|(user|order|request|session|customer|account|trace)(id)?")
_DIGIT = re.compile(r"(?<![/._]v)\d")
"""Not the version in a route such as `/v2/orders`."""


class _Shape(NamedTuple):
    name: str
    pattern: str
    min_values: int
    can_be_pool: bool = False


_SHAPES = (
    _Shape("raw paths", r"/(\d+|[0-9a-f-]{32,36})(/|_|$)", 3),
    _Shape("UUIDs", r"[0-9a-f]{8}([-_][0-9a-f]{4}){3}[-_][0-9a-f]{12}", 2),
    _Shape("times", r"\d{4}-\d\d-\d\d[t_]\d\d:\d\d|^1\d{9}(\d{3}){0,3}(\.\d+)?$", 2),
    _Shape("IDs", r"(?<![a-z0-9])(?=[a-z0-9]{16})([a-z]*\d){4}", 2),
    _Shape(
        "IP addresses",
        r"(?<![\w.])\d{1,3}(\.\d{1,3}){3}(?![\w.])|^([0-9a-f]{0,4}:){3,7}[0-9a-f]+$",
        5,
        can_be_pool=True,
    ),
    _Shape(
        "email addresses", r"^[\w.-]+_[a-z0-9.-]+\.(com|org|net|edu|io|example|test|[a-z]{2})$", 5, can_be_pool=True
    ),
    _Shape("arbitrary numbers", r"(?<!\d)\d{4,}(?<!00)(?!\d)", 8, can_be_pool=True),
)


def explain_unbounded(key: str, uses: Mapping[str, float]) -> str:
    """Describe the values of an unbounded tag; empty if it seems bounded. `uses` says how often each was sent."""
    count = len(uses)
    if count <= MAX_POOL and _PROCESS_KEY.fullmatch(key):
        return ""  # a value for each process of the tests
    is_bounded_key = _BOUNDED_KEY.fullmatch(key)
    is_pool = is_bounded_key or (count <= MAX_POOL and sum(uses.values()) >= MIN_POOL_USES * count)
    for shape in _SHAPES:
        matching = [value for value in uses if re.search(shape.pattern, value)]
        if len(matching) >= shape.min_values and not (shape.can_be_pool and is_pool):
            return f"{count} values, with {shape.name} such as {min(matching)}"
    numbered = list(filter(_DIGIT.search, uses))
    if _ID_KEY.fullmatch(key) and len(numbered) >= 3 and not is_pool:
        return f"{count} values, with IDs such as {min(numbered)}"
    if count > MAX_BOUNDED or (not is_bounded_key and _is_growing(uses, len(numbered))):
        return f"{count} values that grow with the requests, such as {min(uses)}"
    return ""


def _is_growing(uses: Mapping[str, float], numbered: int) -> bool:
    """Whether most requests bring a new value. A count of amounts hides the requests, so many numbers are enough."""
    if numbered >= _MANY:
        return True
    is_enough = numbered >= MIN_GROWING or len(uses) >= MIN_GROWING_WORDS
    sent_once = sum(1 for count in uses.values() if 0 < count <= 1)
    return is_enough and sent_once >= _NEW_SHARE * len(uses)
