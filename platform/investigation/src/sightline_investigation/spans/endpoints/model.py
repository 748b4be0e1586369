"""The answer about one endpoint. Durations are in milliseconds, and moments in Unix milliseconds."""

from dataclasses import dataclass
from typing import Literal

type PartKind = Literal["query", "cache", "message", "call", "connection", "template", "own"]


@dataclass(frozen=True, slots=True)
class Part:
    """Something on which requests spend time.

    Attributes:
        name: a statement without its values, a call's operation, a template, or the span with own time. It is None
            for a connection, and for the own time that is in no larger span.
        callee: the service, host or store, as the service map names it; `callee_title` has a store's kind.
        table: the main table of a query.
        is_read: it is SQL that only reads a table.
        is_endpoint: `name` is an endpoint of the service `callee`.
        key: tells statements apart whose short forms are equal.
    """

    kind: PartKind
    name: str | None = None
    callee: str | None = None
    callee_title: str | None = None
    table: str | None = None
    is_read: bool = False
    is_endpoint: bool = False
    key: int = 0


@dataclass(frozen=True, slots=True)
class Example:
    """A span, with hexadecimal IDs."""

    trace_id: str
    span_id: str


@dataclass(frozen=True, slots=True)
class Repeat:
    """A query or call that requests of one endpoint make many times.

    Attributes:
        times: the highest number in one request, which is that of the `example`.
        requests: the number of those that repeat it.
        origins: the templates or spans in which it arises, the most frequent first; not the request's own span.
    """

    service: str
    endpoint: str
    part: Part
    times: int
    requests: int
    origins: tuple[str, ...]
    example: Example


@dataclass(frozen=True, slots=True)
class PartTime:
    """What a part takes of some requests.

    Attributes:
        mean_ms: its time in a request. Parts that run at the same moment share it, so all add up to a request's mean.
        calls: its spans in a request; None for own time.
        p95_ms: of one call; of own time or a template, of its time in one request.
        example: a span of it in a request that spends the median time on it.
    """

    part: Part
    share: float
    mean_ms: float
    total_ms: float
    calls: float | None
    p95_ms: float
    example: Example
    repeat: Repeat | None = None


@dataclass(frozen=True, slots=True)
class Difference:
    """A part's time and calls in a request, in two groups of requests."""

    part: Part
    before_ms: float
    after_ms: float
    before_calls: float | None
    after_calls: float | None


@dataclass(frozen=True, slots=True)
class Contrast:
    """The mean durations of two groups of requests, and their parts, the largest rise first."""

    before_ms: float
    after_ms: float
    parts: tuple[Difference, ...]
    example: Example


@dataclass(frozen=True, slots=True)
class Version:
    """All requests that one version has served. `name` is None for those without a version."""

    name: str | None
    requests: int
    errors: int
    total_ms: float
    p50_ms: float
    p95_ms: float
    first_seen: int
    last_seen: int


@dataclass(frozen=True, slots=True)
class Endpoint:
    """The division of the requests of one `version`.

    Attributes:
        summary: sentences, in which names are between backticks.
        versions: all with requests, the newest first.
        analysed: the number of the version's requests on which `parts` rest; fewer than all if they are a sample.
        release: the requests of `baseline`, then those of `version`.
        slowest: the usual requests, then the slowest; None if there are too few.
    """

    service: str
    endpoint: str
    summary: tuple[str, ...]
    version: Version
    baseline: Version | None
    versions: tuple[Version, ...]
    analysed: int
    parts: tuple[PartTime, ...]
    release: Contrast | None
    slowest: Contrast | None
