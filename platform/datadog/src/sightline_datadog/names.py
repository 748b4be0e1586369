"""Names and tags as Datadog stores them: what an intake writes, and what a query must ask for.

The rules are those of the Agent: https://github.com/DataDog/datadog-agent, `pkg/trace/traceutil/normalize`. They are
described in https://docs.datadoghq.com/getting_started/tagging/ and https://docs.datadoghq.com/metrics/custom_metrics/.
"""

import re
import unicodedata
from functools import lru_cache

MAX_TAG_LENGTH = 200
MAX_METRIC_LENGTH = 200
MAX_SERVICE_LENGTH = 100
MAX_OPERATION_LENGTH = 100
MAX_RESOURCE_LENGTH = 5000
UNNAMED_SERVICE = "unnamed-service"
UNNAMED_OPERATION = "unnamed_operation"

# An underscore is only kept in front of another character that is kept.
_KEPT = r"(?:[a-z0-9./:-]|_(?=[a-z0-9./:-]))*"
_PLAIN_TAG = re.compile(rf"(?=[a-z:]){_KEPT}")
_PLAIN_VALUE = re.compile(_KEPT)
_MARKS = frozenset("./:-")
_LETTER = re.compile(r"[A-Za-z]")
_PLAIN_NAME = re.compile(r"(?:[A-Za-z0-9]|(?<!_)[._])*")
_OTHER = re.compile(r"[^A-Za-z0-9.]+")


@lru_cache(maxsize=65536)
def normalize_tag(tag: str) -> str:
    """Return a `key:value` tag as it is stored: `team:R&D Payments` is `team:r_d_payments`.

    It is empty if the tag has no letter, such as `123`: then it is not stored.
    """
    if len(tag) <= MAX_TAG_LENGTH and _PLAIN_TAG.fullmatch(tag):
        return tag
    return _rewrite(tag, begins_with_letter=True)


@lru_cache(maxsize=65536)
def normalize_tag_value(value: str) -> str:
    """Return the value of a tag as it is stored. Unlike a tag, it may begin with a digit."""
    if len(value) <= MAX_TAG_LENGTH and _PLAIN_VALUE.fullmatch(value):
        return value
    return _rewrite(value, begins_with_letter=False)


def normalize_resource(resource: str) -> str:
    """Return a span's resource as the tag `resource_name` of trace metrics spells it."""
    return normalize_tag(f"r:{resource}")[2:]


@lru_cache(maxsize=65536)
def normalize_metric(name: str) -> str:
    """Return the name of a metric as it is stored: `queue size/max` is `queue_size_max`. Case is kept.

    It is empty if the name is not stored, because it has no letter or more than 200 characters.
    """
    return _normalize_name(name) if len(name) <= MAX_METRIC_LENGTH else ""


@lru_cache(maxsize=4096)
def normalize_service(service: str) -> str:
    """Return the service of a span as it is stored."""
    return normalize_tag_value(_cut(service, MAX_SERVICE_LENGTH)) or UNNAMED_SERVICE


@lru_cache(maxsize=4096)
def normalize_operation(name: str) -> str:
    """Return the operation name of a span as it is stored; its trace metrics have the same name."""
    return _normalize_name(_cut(name, MAX_OPERATION_LENGTH)) or UNNAMED_OPERATION


def _normalize_name(name: str) -> str:
    first = _LETTER.search(name)
    if first is None:
        return ""
    made = name[first.start() :]
    if not _PLAIN_NAME.fullmatch(made):
        made = _OTHER.sub("_", made).replace("_.", ".").replace("._", ".")
    return made.removesuffix("_")


def _rewrite(text: str, *, begins_with_letter: bool) -> str:
    made: list[str] = []
    length = read = 0
    for character in text:
        width, lower = _width(character), character.lower()
        # Some letters become longer in lower case; the Agent keeps these.
        kept = lower if _width(lower) == width else character
        category = unicodedata.category(kept[0])
        read += width
        if category.startswith("L") or kept == ":":
            made.append(kept)
        elif begins_with_letter and not length:
            continue
        elif category == "Nd" or kept in _MARKS:
            made.append(kept)
        elif not made or made[-1] != "_":
            made.append("_")
        length += 1
        if length >= MAX_TAG_LENGTH or read >= 2 * MAX_TAG_LENGTH:
            break
    return "".join(made).removesuffix("_")


def _width(text: str) -> int:
    return len(text.encode(errors="replace"))


def _cut(text: str, limit: int) -> str:
    """Return at most `limit` bytes of a text, without splitting a character."""
    return (
        text if len(text) <= limit and text.isascii() else text.encode(errors="replace")[:limit].decode(errors="ignore")
    )
