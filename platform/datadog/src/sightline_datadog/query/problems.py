"""Problems in a query, with their positions."""

from collections.abc import Callable
from dataclasses import dataclass

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic, Severity, Span, page

SYNTAX = Code(
    "DDQ001",
    "invalid query",
    "The query is invalid at this place. Datadog would reject it, or show nothing.",
    fix="Fix the marked place. Missing brackets and missing filters (`{*}` for none) are the usual causes.",
)
UNKNOWN_AGGREGATOR = Code(
    "DDQ002",
    "unknown aggregator",
    "The word before the first colon is not an aggregator.",
    fix=("Use avg, sum, min, max, count, last, median, stddev, count_nonzero, histogram, or a percentile such as p95."),
)
BAD_WINDOW = Code(
    "DDQ003",
    "invalid time window",
    "The window of a burn-rate alert must be a duration.",
    fix='Write minutes or hours in quotes, such as `"5m"` or `"1h"`.',
)


@dataclass(frozen=True, slots=True)
class Problem:
    """A problem in a query. `start` and `end` are offsets in characters, `end` is exclusive."""

    code: str
    message: str
    start: int
    end: int
    label: str = ""
    help: str = ""

    def bytes_of(self, text: str) -> tuple[int, int]:
        """Return start and end as offsets in the UTF-8 bytes of the text."""
        before = len(text[: self.start].encode("utf-8", "surrogatepass"))
        return before, before + len(text[self.start : self.end].encode("utf-8", "surrogatepass"))

    def diagnostic(self, place: Callable[[int, int], Span]) -> Diagnostic:
        """Return it as a finding; `place` maps offsets in the query to a span in its file."""
        span, url = place(self.start, self.end), page(self.code)
        return Diagnostic(self.code, Severity.ERROR, self.message, span, self.label, help=self.help, url=url)


class QuerySyntaxError(Exception):
    """Raised at the first syntax error. The public parse functions catch it and return its problem."""

    def __init__(self, problem: Problem) -> None:
        super().__init__(problem.message)
        self.problem = problem
