"""Follows one request to the span in which it failed or waited."""

from collections import defaultdict
from collections.abc import Mapping
from typing import NamedTuple


class Span(NamedTuple):
    """`trace` is the low half of its trace's ID, `service` the one that made it, and `message` that of its error."""

    trace: int
    id: int
    parent: int
    service: str
    resource: str
    start_ns: int
    duration_ns: int
    error: bool
    status: int | None
    message: str


Children = dict[tuple[int, int], list[Span]]


def list_children(spans: Mapping[Span, bool]) -> Children:
    """Return spans by trace and parent, a call with its caller's service. Each says if its parent's service made it."""
    children: Children = defaultdict(list)
    owners: dict[tuple[int, int], str] = {}
    # Parents first, since calls nest: Django's `defaultdb` has psycopg's `postgres` inside.
    for span in sorted(spans, key=lambda span: (span.start_ns, -span.duration_ns)):
        service = owners.get((span.trace, span.parent), span.service) if spans[span] else span.service
        owners[span.trace, span.id] = service
        children[span.trace, span.parent].append(span._replace(service=service))
    return children


def find_origin(request: Span, children: Children, *, slow: bool) -> Span:
    """Return the deepest failed span of a request (itself if none), or with `slow` the one with the most self time.

    An error below another service's successful span was handled there, and only counts if the request has not failed.
    """
    depths = {request: 0}
    pending = [request]
    while pending:
        parent = pending.pop()
        for child in children[parent.trace, parent.id]:
            handled = not slow and request.error and child.service != parent.service and not child.error
            # Work that starts after the response, such as a consumer's, did not affect it.
            if child not in depths and not handled and child.start_ns <= request.start_ns + request.duration_ns:
                depths[child] = depths[parent] + 1
                pending.append(child)

    def measure_self_time(span: Span) -> int:
        own, reached, end = span.duration_ns, span.start_ns, span.start_ns + span.duration_ns
        for child in sorted(children[span.trace, span.id], key=lambda child: child.start_ns):
            until = min(child.start_ns + child.duration_ns, end)
            own -= max(until - max(child.start_ns, reached), 0)
            reached = max(reached, until)
        return own

    if slow:
        return max(depths, key=measure_self_time)
    return max(
        (span for span in depths if span.error), key=lambda span: (depths[span], -span.start_ns), default=request
    )
