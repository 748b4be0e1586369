"""A trail's basic and advanced event selectors in one form, and whether some selectors include others.

https://docs.aws.amazon.com/awscloudtrail/latest/userguide/filtering-data-events.html
"""

import re
from collections.abc import Iterator
from typing import Literal

import msgspec

Condition = dict[str, list[str]]
"""The values of each operator. An event must match one that selects, if there is any, and none that excludes."""
Selector = dict[str, Condition]
"""An event must meet the condition of each field."""

MANAGEMENT: Selector = {"eventCategory": {"equals": ["Management"]}}
_SELECTING = ("equals", "startsWith", "endsWith")
_EXCLUDING = ("notEquals", "notStartsWith", "notEndsWith")
_PREFIX = re.compile(r"arn:[\w-]+:(?:lambda|dynamodb|s3|s3:::|s3:::[^/]+/.*)")
"""In a basic selector, a whole service and a folder in S3 are prefixes. The ARN of a function or table is exact."""


class _Part(msgspec.Struct, rename="camel", forbid_unknown_fields=True):
    """A field that AWS adds later may narrow a selector, so it makes the request unreadable."""


class _Resources(_Part):
    type: str
    values: list[str] = []


class _Basic(_Part):
    read_write_type: Literal["All", "ReadOnly", "WriteOnly"] = "All"
    include_management_events: bool = True
    data_resources: list[_Resources] = []
    exclude_management_event_sources: list[str] = []


class _Advanced(_Part):
    field_selectors: list[dict[str, str | list[str]]]
    name: str = ""


class _Request(_Part):
    trail_name: str
    event_selectors: list[_Basic] = []
    advanced_event_selectors: list[_Advanced] = []


def read_selectors(parameters: object) -> list[Selector]:
    """Return the selectors of a request of `PutEventSelectors`; raise a ValueError if any is not understood."""
    request = msgspec.convert(parameters, _Request)
    if bool(request.event_selectors) == bool(request.advanced_event_selectors):
        raise ValueError("a request has either basic or advanced selectors")
    selectors = [selector for basic in request.event_selectors for selector in _read_basic(basic)]
    return selectors + [_read_advanced(advanced) for advanced in request.advanced_event_selectors]


def includes(new: list[Selector], old: list[Selector]) -> bool:
    """Whether the new selectors certainly log every event that the old ones did."""
    halves = (half for selector in old if selector not in new for half in _split_reads_from_writes(selector))
    return all(any(_covers(selector, half) for selector in new) for half in halves)


def _read_basic(basic: _Basic) -> Iterator[Selector]:
    access: Selector = {}
    if basic.read_write_type != "All":
        access["readOnly"] = {"equals": ["true" if basic.read_write_type == "ReadOnly" else "false"]}
    if basic.include_management_events:
        yield MANAGEMENT | access | {"eventSource": {"notEquals": basic.exclude_management_event_sources}}
    for resources in basic.data_resources:
        data = access | {"eventCategory": {"equals": ["Data"]}, "resources.type": {"equals": [resources.type]}}
        for arn in resources.values:
            operator = "startsWith" if _PREFIX.fullmatch(arn) else "equals"
            # Both `arn:aws:s3` and `arn:aws:s3:::` mean all buckets.
            value = arn.removesuffix(":::") if arn.split(":")[2:] == ["s3", "", "", ""] else arn
            yield data | {"resources.ARN": {operator: [value]}}


def _read_advanced(advanced: _Advanced) -> Selector:
    selector: Selector = {}
    for part in advanced.field_selectors:
        field = msgspec.convert(part.get("field"), str)
        condition = msgspec.convert({key: part[key] for key in part if key != "field"}, Condition)
        if field in selector or not any(condition.values()) or condition.keys() - {*_SELECTING, *_EXCLUDING}:
            raise ValueError("a field is repeated, or has no known operator")
        selector[field] = condition
    if "eventCategory" not in selector:
        raise ValueError("a selector has no category")
    return selector


def _split_reads_from_writes(selector: Selector) -> list[Selector]:
    if "readOnly" in selector:
        return [selector]
    return [selector | {"readOnly": {"equals": [value]}} for value in ("true", "false")]


def _covers(new: Selector, old: Selector) -> bool:
    return all(_is_as_wide(condition, old.get(field, {})) for field, condition in new.items())


def _is_as_wide(new: Condition, old: Condition) -> bool:
    if any(set(new.get(operator, ())).difference(old.get(operator, ())) for operator in _EXCLUDING):
        return False
    if not any(map(new.get, _SELECTING)):
        return True
    selected = [(operator, value) for operator in _SELECTING for value in old.get(operator, ())]
    return bool(selected) and all(_selects(new, operator, value) for operator, value in selected)


def _selects(condition: Condition, operator: str, value: str) -> bool:
    """Whether a condition selects all that an operator with a value does."""
    if operator != "endsWith" and value.startswith(tuple(condition.get("startsWith", ()))):
        return True
    if operator != "startsWith" and value.endswith(tuple(condition.get("endsWith", ()))):
        return True
    return operator == "equals" and value in condition.get("equals", ())
