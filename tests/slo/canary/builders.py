"""Traffic by the minute, and a source that holds it in memory."""

from dataclasses import dataclass, field

from sightline_slo.canary.analysis import analyse
from sightline_slo.canary.indicators import Indicator, Layout, Line, SlowRequests
from sightline_slo.canary.model import Question, Trace

NOW = 1_800_000_000
STALL_MS = 2000


@dataclass(frozen=True)
class Traffic:
    """So many requests and failures in each minute, from `first` to `last` minutes ago.

    The `rejected` ones are answered with `status`. The `stalled` ones take `STALL_MS`, and the others `ms`.
    """

    version: str
    first: int
    last: int
    total: int
    bad: int = 0
    endpoint: str = "/pay"
    env: str = ""
    instance: str = "pod"
    rejected: int = 0
    ms: int = 40
    status: str = "4xx"
    stalled: int = 0

    def list_minutes(self, now=NOW):
        return [now - 60 * ago for ago in range(self.first, self.last - 1, -1)]


def stable(total=900, bad=4, first=80, last=1, **fields):
    return Traffic("1.0", first, last, total, bad, **fields)


def new(total=100, bad=0, first=15, last=1, **fields):
    return Traffic("1.1", first, last, total, bad, **fields)


@dataclass
class Memory:
    traffic: list
    processes: list = field(default_factory=list)
    name: str = "memory"
    late_s: int = 0
    requests: list = field(default_factory=list)

    def spell(self, version):
        return version

    def find_layout(self, _query, _question, _now):
        return Layout(instances=("instance",), size=len(self.traffic))

    def read(self, queries, times, layout):
        self.requests.append(list(queries))
        lines = []
        for part in self.traffic:
            counts = {("total", "2xx"): part.total - part.rejected, ("total", part.status): part.rejected}
            counts |= {("bad", "5xx"): part.bad, ("stalled", "2xx"): part.stalled}
            counts["ms", "2xx"] = (part.total - part.stalled) * part.ms + part.stalled * STALL_MS
            seconds = [second // times.step * times.step for second in part.list_minutes()]
            for (query, status), count in counts.items():
                if count and query in queries:
                    points = dict.fromkeys(seconds, count)
                    instance = part.instance if layout.instances else ""
                    lines.append(Line(query, part.version, part.endpoint, part.env, points, status, instance))
        return lines

    def read_processes(self, _indicator, _question, _times, _layout):
        return self.processes

    def select_slow(self, _indicator, _end, find_limit):
        return SlowRequests(find_limit(0.1), {"stalled": 1})

    def find_trace(self, _indicator, _question, _times, endpoint):
        self.requests.append("trace")
        return Trace(f"of {endpoint}", "")


def indicator(*traffic, key="billing-availability", budget=0.005, place="", services=("billing",), **fields):
    source = Memory(list(traffic), fields.pop("processes", []))
    fields = {"requests": {"total": 1}, "timed": {"total": 1}, "seconds": {"ms": 0.001}, **fields}
    return Indicator(key, place, frozenset(services), source, budget, {"bad": 1}, {"total": 1}, **fields)


def look(*indicators, since_minutes=60, is_last=True, version="1.1", **fields):
    return analyse(indicators, Question("billing", version, NOW - 60 * since_minutes, **fields), NOW, is_last=is_last)
