"""What a run has sent, which monitors it has fed, its cardinality, and its repeated queries."""

from collections.abc import Sequence
from dataclasses import asdict, dataclass
from typing import TYPE_CHECKING, Any

from sightline_core.errors import SightlineError
from sightline_core.project.spec import CardinalitySpec, NPlusOneSpec
from sightline_core.quantities import count_of, join_names
from sightline_testing.coverage_results import EXCLUDE, PROJECT_EXCLUDE, Result, State, Summary, summarize
from sightline_testing.run.repeated_queries import RepeatedQueries, find_repeated_queries
from sightline_testing.server.cardinality import Cardinality, measure_cardinality
from sightline_testing.server.host import Run

if TYPE_CHECKING:
    from sightline_testing.server.project import TestedProject

_LOST = "metrics came too fast, so some were lost and not checked; let the DogStatsD client buffer or aggregate them"
_NO_TRACER = (
    "no spans and no metrics arrived; the command must start its tracer, and flush it before it ends. "
    "In Python, `ddtrace-run` and `opentelemetry-instrument` do both. "
    "Sightline's library needs its extra `telemetry-otel` and SIGHTLINE_TELEMETRY=otel, or the same for ddtrace"
)


@dataclass(frozen=True, slots=True)
class Report:
    """`coverage` is a text if it was not measured, and then says why. `notes` are lines on the telemetry as a whole.

    `last_error` is the line of the command's output that says why it ended.
    """

    spans: int
    logs: int
    services: Sequence[str]
    coverage: Summary | str
    cardinality: Cardinality
    repeated: RepeatedQueries
    notes: Sequence[str]
    has_lost_metrics: bool = False
    last_error: str | None = None

    @property
    def has_telemetry(self) -> bool:
        """Whether any span or custom metric has arrived."""
        return bool(self.spans or self.cardinality.metrics)

    def explain_failure(self, check: str) -> str:
        """Say why the check `coverage`, `cardinality` or `n-plus-one` fails; empty if it passes."""
        if check == "n-plus-one":
            return self.repeated.explain_failure()
        if check == "cardinality":
            return self.cardinality.explain_failure() or (_LOST if self.has_lost_metrics else "")
        if isinstance(self.coverage, str):
            return "the coverage was not measured"
        return self.coverage.explain_failure(PROJECT_EXCLUDE)

    def describe(self) -> list[str]:
        """Return the lines for the terminal."""
        spans = count_of(self.spans, "span") + (f" of {join_names(self.services)}" if self.services else "")
        metrics = count_of(len(self.cardinality.metrics), "custom metric")
        lines = [f"received {spans}; {count_of(self.logs, 'log')}; {metrics}", *self.notes]
        if isinstance(self.coverage, str):
            lines.append(f"coverage not measured: {self.coverage}")
        else:
            lines += self.coverage.lines
        if self.cardinality.metrics:
            lines += self.cardinality.describe()
        return [*lines, *self.repeated.describe()]

    def as_json(self) -> dict[str, Any]:
        """Return the data of `--report`."""
        coverage: dict[str, Any] = {"error": self.coverage, "queries": []}
        if not isinstance(self.coverage, str):
            coverage = {"error": None, "queries": list(map(_format_result, self.coverage.results))}
        received = {"spans": self.spans, "logs": self.logs, "services": self.services, "notes": self.notes}
        checks = {"cardinality": asdict(self.cardinality), "n_plus_one": self.repeated.as_json()}
        return {"received": received, "coverage": coverage, **checks}


def build_report(run: Run, project: TestedProject | str, warnings: Sequence[str]) -> Report:
    """Measure the stored telemetry. `project` is a text if there is none, and then says why."""
    store = run.store
    ((spans, services),) = store.rows("SELECT count(*), coalesce(list_sort(list(DISTINCT service)), []) FROM spans")
    ((logs,),) = store.rows("SELECT count(*) FROM logs")
    series = store.list_series()
    notes = [f"warning: {warning}" for warning in dict.fromkeys(warnings) if warning]
    if not spans and not series:
        notes.append(f"warning: {_NO_TRACER}")
    if isinstance(project, str):
        cardinality = measure_cardinality(series, CardinalitySpec(), ())
        repeated = find_repeated_queries(store, NPlusOneSpec())
        return Report(spans, logs, services, project, cardinality, repeated, notes)
    coverage = _measure_coverage(run, project)
    with_percentiles = project.list_metrics_with_percentiles() if series and not isinstance(coverage, str) else set()
    cardinality = measure_cardinality(series, project.limits, with_percentiles)
    repeated = find_repeated_queries(store, project.n_plus_one)
    notes += _describe_envs(run)
    return Report(spans, logs, services, coverage, cardinality, repeated, notes)


def describe_error(error: SightlineError) -> str:
    """Return an error in one line."""
    return ": ".join(filter(None, [error.where, error.message, error.why])) + (f"; {error.help}" if error.help else "")


def _measure_coverage(run: Run, project: TestedProject) -> Summary | str:
    from sightline_testing.server.coverage import measure

    try:
        results = [Result(**row) for row in measure(run.store, project.declared)]
    except SightlineError as error:
        return describe_error(error)
    return summarize(results, dict.fromkeys(run.exclusions, EXCLUDE) | project.exclusions)


def _describe_envs(run: Run) -> list[str]:
    rule = run.store.env_rule
    changed = [f"env:{env}" for env in sorted(run.store.sent_envs) if rule.apply(env) != env]
    if rule.is_set or not changed:
        return []
    return [f"note: {join_names(changed)} counted as env:{rule.env}; --set-env gives the command DD_ENV={rule.env}"]


def _format_result(result: Result) -> dict[str, str]:
    return {"object": result.user, "query": result.query, "state": State(result.state).label, "detail": result.detail}
