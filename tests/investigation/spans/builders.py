"""Facts about parts that grew. A part is written `time web`, or `failure web>bank` for calls."""

from sightline_investigation.model import Change, ChangeEvent, Window
from sightline_investigation.spans.facts import Connection, Facts
from sightline_investigation.spans.failures import Failures
from sightline_investigation.spans.findings import Finding, Part
from sightline_investigation.spans.places import Confinement, Place

DEPENDENCIES = {"db": "database", "cache": "cache", "cache2": "cache", "api.example": "external"}
SIGNALS = {"failure": "errors", "time": "latency", "repeats": "calls", "wait": "latency"}


def part(text):
    return Part(*text.replace(">", " ").split())


def grew(text, before=10, after=100, score=5, signal=None):
    own = part(text)
    change = Change(own.owner, signal or SIGNALS[own.kind], text, before, after, "ms", score, "GET /")
    return Finding(change, part=own)


def uses(text, calls=100, operation="GET /"):
    """Return a connection, such as `web>db`, that would have had 100 calls before."""
    return Connection(*text.split(">"), calls, 100, [operation])


def places(*texts):
    return frozenset(Place(*text.split()) for text in texts)


def gather(*items, failures=None, proven=(), untested=(), unanswered=(), released=(), **fields):
    """Return the facts of findings, their names, and connections. Failures and places are those of the first.

    The `released` services got version 2 just when all parts began to grow.
    """
    findings = [grew(item) if isinstance(item, str) else item for item in items if not isinstance(item, Connection)]
    parts = {finding.part: finding for finding in findings}
    first = findings[0].part
    flags = {part(text): {"unanswered": True} for text in unanswered} | ({first: failures} if failures else {})
    usual = {
        "parts": parts,
        "failures": {own: Failures(total=4, **flags.get(own, {})) for own in parts if own.kind == "failure"},
        "confinements": dict.fromkeys(parts, Confinement(places(), places()))
        | {first: Confinement(places(*proven), places(*untested))},
        "connections": [item for item in items if isinstance(item, Connection)],
        "dependencies": DEPENDENCIES,
        "loads": {},
        "pods": {"web-1": "web", "bank-1": "bank"},
        "changes": [ChangeEvent("release", 1000, service, value="2", seen=True) for service in released],
        "onsets": dict.fromkeys(parts, Window(0, 2000)),
        "starved": (),
    }
    return Facts(**usual | fields)


def name_owner(origin):
    """Return the service, with a question mark if it is not certain."""
    return origin and origin.finding.change.service + "?" * (not origin.certain)


class Sample:
    """Gives the same rows for every query."""

    def __init__(self, *rows):
        self.found = list(rows)

    def rows(self, _sql, **_):
        return self.found
