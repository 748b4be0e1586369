"""Removes card numbers, secrets and e-mail addresses from logs and spans.

5.4 % of decimal span IDs and 10 % of nanosecond timestamps pass the Luhn check. So fields known to contain IDs, times
or durations are not searched for card numbers; all others are.
"""

import re
from functools import lru_cache

from sightline_core.outputs.urls import mask_logins

CARD, TOKEN, EMAIL, SECRET = "[card]", "[token]", "[email]", "[redacted]"

MIN_CARD_NUMBER = 10**11
KNOWN_NUMERIC = frozenset(
    {
        "trace_id",
        "span_id",
        "dd.trace_id",
        "dd.span_id",
        "timestamp",
        "duration_ms",
        "messaging.message.id",
        "messaging.redis.stream.id",
    }
)

_SECRET_KEYS = re.compile(
    r"(?i)(^|[._-])(password|passwd|secret|api[_-]?key|app[_-]?key|authorization|cookie|set-cookie|cvv|cvc|pan|"
    r"card[_-]?number|token|traffic[_-]?key|x-sightline-traffic)$"
)
# `key=value` as in URLs, and `"key": "value"` as in JSON and headers; the latter without words common in prose.
_PAIR = re.compile(
    r"(?i)((?<![a-z0-9])(?:(?:password|passwd|secret|token|api[_-]?key|app(?:lication)?[_-]?key|signature|sig|cvv|cvc|"
    r"session)[\"']?\s?=|(?:password|passwd|client[_-]secret|[a-z]{1,20}[_-]token|api[_-]?key|app(?:lication)?[_-]?key|"
    r"cvv|cvc)[\"']?\s?:)\s?[\"']?)((?<=\")[^\"]+|(?<=')[^']+|[^&\s\"',;}]+)"
)
_COOKIE = re.compile(r"(?i)\b((?:set-)?cookie:)\s?[^\r\n]+")
_TRAFFIC = re.compile(r"\b(?:synthetic|load)\.\d{1,20}\.[0-9a-f]{64}\b")
_BEARER = re.compile(r"(?i)\b(bearer|basic|token)\s+[a-z0-9._~+/=-]{8,}")
_JWT = re.compile(r"\beyJ[A-Za-z0-9_-]{6,4000}\.[A-Za-z0-9_-]{4,8000}\.[A-Za-z0-9_-]*")
_KEYED = re.compile(r"\b(?:sk|pk|rk)_(?:live|test)_[A-Za-z0-9]{8,}|\bgh[pousr]_[A-Za-z0-9]{20,}|\bAKIA[0-9A-Z]{16}\b")
# One of these occurs in any match of the patterns above but `_LOGIN`, so that most text is searched only once.
# In lower case: a search that ignores case is several times slower.
_WORDS = re.compile(
    r"bearer|basic|token|eyj|_live_|_test_|gh[pousr]_|akia|passw|secret|ap[ip](?:lication)?[_-]?key|sig|cv[vc]|session|cookie|load\.|synth"
)
# Limited lengths: otherwise the search takes quadratic time for some inputs.
_EMAIL = re.compile(r"[A-Za-z0-9._%+-]{1,64}(?:@|%40)[A-Za-z0-9-]{1,63}(?:\.[A-Za-z0-9-]{1,63})+")
# A look-ahead, because candidates may overlap ("2024 4111 1111 ...").
_BETWEEN = r"(?:[ +.\u00a0-]|%20)"  # separators between the groups of a card number
_CANDIDATE = re.compile(
    rf"(?<!\d)(?=((?:\d{{13,19}}|\d{{4}}({_BETWEEN})\d{{4}}\2\d{{4}}\2\d{{1,7}}|\d{{4}}({_BETWEEN})\d{{6}}\3\d{{4,5}})(?!\d)))"
)
_LONG = re.compile(rf"\d(?:{_BETWEEN}?\d){{12}}")
_NO_DIGIT = re.compile(r"%20|\D")
_HEX = frozenset("0123456789abcdefABCDEF-")
_HEX_LETTERS = frozenset("abcdefABCDEF")
_MIN_CARD_DIGITS = 13
_ID_LENGTH = 24  # hex digits of this length are a trace ID or a UUID, not a card number
_MAX_CLEAN, _MAX_CLEAN_LENGTH = 4096, 256
_clean: set[str] = set()  # most texts recur, such as hosts and routes; one with a secret is never kept


def text(value: str) -> str:
    """Return `value` without card numbers, secrets and e-mail addresses."""
    if value in _clean:
        return value
    cleaned = _scrub(value)
    if cleaned == value and len(value) <= _MAX_CLEAN_LENGTH:
        if len(_clean) >= _MAX_CLEAN:
            _clean.clear()
        _clean.add(value)
    return cleaned


def _scrub(value: str) -> str:
    if "@" in value or not value.isascii() or _WORDS.search(value.lower()):
        value = _PAIR.sub(lambda match: f"{match[1]}{SECRET}", value)
        value = mask_logins(_COOKIE.sub(lambda match: f"{match[1]} {SECRET}", value), SECRET)
        value = _BEARER.sub(lambda match: f"{match[1]} {TOKEN}", value)
        value = _KEYED.sub(TOKEN, _TRAFFIC.sub(TOKEN, _JWT.sub(TOKEN, value)))
    if "@" in value or "%40" in value:
        value = _EMAIL.sub(EMAIL, value)
    if len(value) >= _MIN_CARD_DIGITS and _LONG.search(value):
        value = _remove_cards(value)
    return value


def field(key: str, value: object, *, depth: int = 8) -> object:
    """Scrub the value of a log field, including nested values; what JSON does not support becomes text."""
    if isinstance(value, str):
        return attribute(key, value)
    if isinstance(value, (dict, list, tuple, set, frozenset)):
        if not depth:
            return "..."  # a cycle, or nested too deep to read
        if isinstance(value, dict):
            return {(name := as_text(label)): field(name, item, depth=depth - 1) for label, item in value.items()}
        return [field(key, item, depth=depth - 1) for item in value]
    if isinstance(value, (int, float)):
        return number(key, value) if value > MIN_CARD_NUMBER else value
    return value if value is None else attribute(key, as_text(value))


def as_text(value: object) -> str:
    """Return `value` as text, also if its own `__str__` fails."""
    try:
        return value.decode("utf-8", "backslashreplace") if isinstance(value, bytes) else str(value)
    except Exception as error:  # noqa: BLE001 - a log line must not be lost for one of its values
        return f"<{type(value).__name__}: {type(error).__name__} in __str__>"


def number(key: str, value: float) -> float | str:
    """Scrub a number: return it, or a placeholder if it is a card number."""
    if value != value // 1 or value >= 10**20:
        return value
    whole = str(int(value))
    cleaned = attribute(key, whole)
    return value if cleaned == whole else cleaned


def attribute(key: str, value: str) -> str:
    """Scrub the value of an attribute: fields known to be IDs or times are kept, secrets replaced."""
    if key in KNOWN_NUMERIC:
        return value
    if _is_secret(key):
        return SECRET
    return value if value in _clean else text(value)


@lru_cache(maxsize=1024)
def _is_secret(key: str) -> bool:
    return _SECRET_KEYS.search(key) is not None


def luhn(digits: str) -> bool:
    """Whether a string of digits passes the Luhn check."""
    total = 0
    for index, digit in enumerate(reversed(digits)):
        value = int(digit)
        if index % 2:
            value = value * 2 - 9 if value > 4 else value * 2
        total += value
    return total % 10 == 0


def _remove_cards(value: str) -> str:
    parts: list[str] = []
    done = 0
    for match in _CANDIDATE.finditer(value):
        start, end = match.span(1)
        digits = _NO_DIGIT.sub("", match[1])
        if start >= done and _has_card_prefix(digits) and luhn(digits) and not _is_part_of_id(value, start, end):
            parts += (value[done:start], CARD)
            done = end
    return "".join((*parts, value[done:]))


def _has_card_prefix(digits: str) -> bool:
    """Whether length and prefix are those of a card network; current timestamps have other prefixes."""
    size, two, four = len(digits), int(digits[:2]), int(digits[:4])
    return (
        (two // 10 == 4 and size in {13, 16, 19})
        or (size == 16 and (51 <= two <= 55 or 2221 <= four <= 2720))
        or (size == 15 and two in {34, 37})
        or (size == 14 and two in {30, 36, 38, 39})
        or (16 <= size <= 19 and two in {35, 60, 62, 64, 65, 81})
        or (two in {50, 56, 57, 58, 63, 67, 68})
    )


def _is_part_of_id(value: str, start: int, end: int) -> bool:
    while start > 0 and value[start - 1] in _HEX:
        start -= 1
    while end < len(value) and value[end] in _HEX:
        end += 1
    return end - start >= _ID_LENGTH and not _HEX_LETTERS.isdisjoint(value[start:end])
