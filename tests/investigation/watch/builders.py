"""Small alerts, reports, incidents and messages. Their times are given in seconds from 08:00:00 UTC."""

from zlib import crc32

from sightline_investigation.alert_groups import Alert, Symptom
from sightline_investigation.model import Cause, Report, Window
from sightline_investigation.watch.model import Incident, Message, TrackedAlert


def at(seconds):
    return 1_800_000_000_000 + round(seconds * 1000)


def alert(name, since=-600, *, ended=None, status=None, monitor=None, tracked=None, **symptom):
    """Return an alert about the service `name`. `tracked` has further fields of the result."""
    symptom = Symptom(**{"env": "prod", "service": name, "route": "", "kind": "errors", "has_requests": True} | symptom)
    return TrackedAlert(
        Alert(monitor or crc32(name.encode()), "*", name, at(since), symptom),
        status or ("Alert" if ended is None else "OK"),
        at(since) // 1000,
        None if ended is None else at(ended),
        **tracked or {},
    )


def likely(service, *affected):
    return Cause(service, f"Errors in {service}", 9, (), (*affected, service), share=1, confidence="likely")


def possible(service, share=None):
    return Cause(service, f"Errors in {service}", 2, (), share=share)


def report(*causes, **fields):
    return Report("cause" if causes else "unknown", "prod", Window(at(-600), at(-300)), None, causes=causes, **fields)


def incident(found, *alerts, **fields):
    """Return an incident that has just been checked. `found` is its report, its cause, or None."""
    found = found if isinstance(found, Report) else report(*filter(None, [found]))
    usual = {"id": "abc", "env": "prod", "opened_at": at(-300), "checked_at": at(0), "messages": 1}
    return Incident(alerts=list(alerts), report=found, **usual | fields)


def message(name="abc-1", **fields):
    usual = {"incident": "abc", "kind": "opened", "at": at(0), "env": "prod", "title": "Title", "text": "Text"}
    return Message(name, **usual | {"links": (), "cause": None, "alerts": ()} | fields)
