"""Parses sign-ins in the JSON log of any service that uses Datadog's standard attributes.

https://docs.datadoghq.com/standard-attributes/
"""

from collections.abc import Mapping
from functools import cache
from typing import Any

from sightline_secops.events.sources.actors import Actor, name_anonymous, name_person
from sightline_secops.events.sources.fields import derive_id, read_time
from sightline_secops.events.sources.parse_result import ParseResult
from sightline_secops.knowledge.marks import find_marks
from sightline_secops.model.events import MAX_TEXT, Event, Outcome

TIMES = ("timestamp", "@timestamp", "time", "date", "ts", "_timestamp", "asctime")
_OUTCOMES: dict[str, Outcome] = {"success": "ok", "failure": "denied", "throttled": "throttled", "error": "failed"}
_SIGN_OUTS = ("logout", "signout", "logoff")


def is_sign_in(record: Mapping[str, Any]) -> bool:
    """Return whether a line of a log is an attempt to sign in."""
    if _get(record, "evt.category") != "authentication":
        return False
    name = _get(record, "evt.name")
    return not (isinstance(name, str) and "".join(filter(str.isalpha, name[:64].lower())).endswith(_SIGN_OUTS))


def parse(record: Mapping[str, Any], origin: str) -> ParseResult:
    """Return the event of a sign-in.

    Raises:
        ValueError: A field is missing or has another type.
    """
    time = read_time(next((record[key] for key in TIMES if key in record), None), "timestamp")
    outcome = _OUTCOMES.get(_get_text(record, "evt.outcome").lower())
    if outcome is None:
        raise ValueError("invalid sign-in record: `evt.outcome` is neither success nor failure")
    address = _get_text(record, "network.client.ip")
    account = _get_text(record, "usr.id") or _get_text(record, "usr.email") or _get_text(record, "usr.name")
    service = _get_text(record, "service") or _get_text(record, "dd.service")
    if not account or (outcome != "ok" and _get(record, "usr.exists") in (False, "false")):
        actor = name_anonymous(address)
    else:
        # Anybody can type the name of a role or a service account into a form. These names all have a colon.
        actor = Actor(name_person(f"sign-in:{account}" if ":" in account else account), "person", service)
    event_id = derive_id(record)
    event = Event(
        time,
        "sign-in",
        event_id,
        actor.name,
        actor.kind,
        actor.group,
        "sign-in",
        writes=False,
        outcome=outcome,
        target=account,
        place=service,
        address=address,
        marks=find_marks("sign-in", "sign-in", record),
        agent=_get_text(record, "http.useragent"),
        origin=origin,
    )
    # With whole seconds, equal lines may well be separate attempts.
    return ParseResult(event, event_id if time % 1 or _get(record, "dd.trace_id") or "trace_id" in record else "")


def _get(record: Mapping[str, Any], name: str) -> object:
    """Return an attribute, whether its name has dots or it is nested."""
    if name in record:
        return record[name]
    first, rest = _split(name)
    value = record.get(first)
    for key in rest:
        value = value.get(key) if isinstance(value, dict) else None
    return value


@cache
def _split(name: str) -> tuple[str, list[str]]:
    first, *rest = name.split(".")
    return first, rest


def _get_text(record: Mapping[str, Any], name: str) -> str:
    value = _get(record, name)
    if isinstance(value, str):
        return value[:MAX_TEXT]
    if value is None:
        return ""
    if isinstance(value, bool) or not isinstance(value, int):
        raise ValueError(f"invalid sign-in record: `{name}` is not a text")  # noqa: TRY004 - the input is wrong, not the caller
    return str(value)[:MAX_TEXT]
