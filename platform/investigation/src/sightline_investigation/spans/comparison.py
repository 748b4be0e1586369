"""Runs all comparisons of a window with its baseline, and says which could not be made."""

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace

from sightline_investigation.change_events import list_changed, list_searched, list_suspects, merge_changes
from sightline_investigation.history import History, Periods
from sightline_investigation.model import Change, ChangeEvent, Gap, Question, Requests, Window
from sightline_investigation.ranking import HIGH_ERROR_RATIO, MAX_SCORE, MIN_SCORE, Ranking
from sightline_investigation.resource_usage import compare_usage
from sightline_investigation.spans import services
from sightline_investigation.spans.attribution import Attribution, attribute
from sightline_investigation.spans.behaviour_changes import compare_steps
from sightline_investigation.spans.duckdb_tables import MS, Database
from sightline_investigation.spans.durations import compare_durations
from sightline_investigation.spans.errors import compare_errors, find_origins
from sightline_investigation.spans.facts import read_facts
from sightline_investigation.spans.findings import Finding
from sightline_investigation.spans.instances import find_restarts
from sightline_investigation.spans.logs import compare_untraced_logs, load_logs
from sightline_investigation.spans.parts import compare_parts, split_work
from sightline_investigation.spans.precedence import Evidence, normalize_route, weigh
from sightline_investigation.spans.sample import Totals, leave_out, list_calls, load_sample
from sightline_investigation.spans.seen_changes import SEARCHED, find_new_values, find_surges
from sightline_investigation.triggers import REPORT_DELAY_MS

COMMON_SLOWDOWN = 2
"""If most services are slower by this factor, they share a cause that no span shows."""
_SURGE_WEIGHT = 0.7
"""Of the slowest service's score: a surge that only one service cannot take is second to it."""
_RELEASE_SCORE = 0.9
"""A release that changes nothing is no cause."""
_MIN_COVERAGE_S = 5
"""Less data says nothing about a rate."""
_MIN_COVERED = 0.9
"""Files that cover this share of the window lack only the pauses between requests."""
_MIN_ANSWERED = 20
"""Fewer calls do not show that a service's spans are missing."""
_MAX_SILENT_SERVICES = 3
"""More than these are a fault of the collector, which the first ones show."""


@dataclass(frozen=True, slots=True)
class Explanation:
    """The ranking, the findings behind its shares, and the services that changed outside of the requests."""

    ranking: Ranking
    findings: Sequence[Finding]
    elsewhere: Sequence[str]


@dataclass(frozen=True, slots=True)
class Comparison:
    """All changes of an environment. Its databases are open inside `analysis.compare`.

    `has_baseline` is false if there is none, or if it has the failures of the alert, too. `searched` says where
    `changes` were looked for; they include those after the window. `explanations` keeps the answers so far. `restarts`
    are apart from the other changes: a crash looks the same, so they do not decide whose a fault is.
    """

    source: Database
    sample: Database
    env: str
    history: History
    periods: Periods
    window_s: float
    coverage: Mapping[bool, services.Coverage]
    totals: Mapping[tuple[str, bool], Totals]
    calls: frozenset[tuple[str, str]]
    evidence: Sequence[Evidence]
    missing: Sequence[Gap]
    attribution: Attribution
    has_baseline: bool
    searched: tuple[str, ...]
    changes: Sequence[ChangeEvent]
    explanations: dict[Question, Explanation] = field(default_factory=dict)
    restarts: Sequence[ChangeEvent] = ()

    @property
    def changed(self) -> set[str]:
        """The services that have a new version, flag or setting, whenever the fault began."""
        return list_changed(change for change in self.changes if change.at < self.periods.window.end + REPORT_DELAY_MS)

    def count_requests(self, service: str, *, during: bool = True) -> Requests:
        """Return all requests of a service in the window, or in the baseline."""
        totals = self.totals.get((service, during))
        if totals is None:
            return Requests(0, 0, 0, None)
        seconds = self.window_s if during else self.coverage[False].seconds
        rate = totals.requests / seconds
        return Requests(totals.requests, totals.errors, rate, totals.latency_ms, totals.abandoned, totals.refused)


def compare_periods(
    source: Database, sample: Database, question: Question, history: History, periods: Periods, *, live: bool
) -> Comparison:
    """Fill the empty database `sample` from `source`, and compare the periods."""
    window, env = periods.window, source.parameters["env"]
    gaps = []
    leave_out(source, periods.left_out)
    totals = load_sample(source, sample, live=live)
    logged = load_logs(source, sample)
    usages = services.read_usage(source)
    traced = services.measure_coverage(source, "input_spans", "start_ns")
    coverage = traced or services.measure_coverage(source, "input_logs", "at_ns")
    window_s = window.seconds
    if not live and True in coverage and _MIN_COVERAGE_S <= coverage[True].seconds < _MIN_COVERED * window_s:
        window_s = coverage[True].seconds
        gaps.append(Gap("window", f"the data covers {window_s:.0f} of its {window.seconds:.0f} seconds"))
    find_origins(sample, question.services)
    split_work(sample)
    findings, slowdown = compare_durations(sample)
    # A surge comes first if it slows most services, and else after the one that cannot take it.
    slowest = max((finding.change.score for finding in findings), default=0)
    surge_score = MAX_SCORE if slowdown >= COMMON_SLOWDOWN else _SURGE_WEIGHT * slowest
    findings += [*compare_errors(sample), *compare_steps(sample), *map(Finding, compare_usage(usages))]
    if baseline := coverage.get(False):
        findings += compare_untraced_logs(sample, baseline.seconds, window_s)
        findings += services.compare_traffic(
            sample, totals, baseline.seconds, window_s, periods.healthy_end, surge_score=surge_score
        )
    is_ongoing = question.symptom == "errors" and not _names_cause(findings)
    if is_ongoing:
        ongoing = [item for item in compare_errors(sample, changed_only=False) if item.change.after >= HIGH_ERROR_RATIO]
        findings = [item for item in findings if item.change.signal not in {"errors", "no_answer"}] + ongoing
        is_ongoing = _names_cause(ongoing)
        if is_ongoing and baseline:
            gaps.append(Gap("baseline", "the errors are too few or too old to show a change; this is where they begin"))
    if baseline or question.symptom == "latency":
        findings = _add_small_rises(sample, findings, is_common=slowdown >= COMMON_SLOWDOWN)
    findings = _prefer_new_routes(findings, periods)
    until = max(window.end, history.data.end)
    seen = list(find_new_values(source, periods, until))
    if baseline:
        seen += find_surges(sample, totals, baseline.seconds, window_s)
    changes = merge_changes(question, seen, env, Window(window.start, until))
    suspects = list_suspects(changes, periods)
    releases = [change for change in suspects if change.kind == "release" and (change.service, True) in totals]
    findings += [_measure_release(sample, release) for release in releases]

    measured = {side for usage in usages for side, values in ((False, usage.before), (True, usage.after)) if values}
    gaps += [*_find_gap("traces", traced), *_find_gap("logs", logged), *_find_gap("CPU and memory", measured)]
    gaps += _list_sample_gaps(sample) if traced else ()
    if slowdown >= COMMON_SLOWDOWN:
        gaps.append(Gap("hosts", f"most services are {slowdown:.1f} times slower; check what they share"))
    calls = list_calls(sample)
    attribution = attribute(sample, read_facts(sample, findings, suspects, periods), findings, calls, window_s)
    evidence = weigh(sample, attribution.findings, calls)
    return Comparison(
        source,
        sample,
        env,
        history,
        periods,
        window_s,
        coverage,
        totals,
        calls,
        evidence,
        gaps,
        attribution,
        bool(baseline) and not is_ongoing,
        list_searched(question, SEARCHED),
        changes,
        restarts=list(find_restarts(sample, window, changes)),
    )


def _prefer_new_routes(findings: Sequence[Finding], periods: Periods) -> list[Finding]:
    """Return, of a part that an earlier fault has spoilt too, only the findings on the routes of the new one."""
    routes = {normalize_route(route) for _, route in periods.routes} if periods.earlier else set()
    new = [finding for finding in findings if finding.is_clear and normalize_route(finding.change.operation) in routes]
    parts = {finding.part for finding in new} - {None}
    return [finding for finding in findings if finding.part not in parts or finding in new]


def _add_small_rises(sample: Database, findings: Sequence[Finding], *, is_common: bool) -> list[Finding]:
    """Return the findings with their clarity, and one for each other part that grew, unless all parts did."""
    clarities, result = {}, list(findings)
    known = {finding.part for finding in findings}
    for finding in compare_parts(sample):
        clarities[finding.part] = finding.clarity
        if finding.part not in known and not is_common:
            result.append(finding)
    return [replace(finding, clarity=clarities.get(finding.part, 0)) for finding in result]


def _measure_release(sample: Database, release: ChangeEvent) -> Finding:
    """Return how many requests a release serves: by their version if spans have it, else by their time."""
    shares = dict(
        sample.rows(
            "SELECT during, avg(if($seen, version IS NOT DISTINCT FROM $version, start_ns >= $at)::INT) FROM spans "
            "WHERE entry AND counted AND service = $service GROUP BY ALL",
            service=release.service,
            seen=release.seen,
            version=release.value,
            at=release.at * MS,
        )
    )
    text = f"requests served by the new version {release.value}" if release.seen else "requests after a deployment"
    figures = shares.get(False), shares.get(True, 0)
    return Finding(Change(release.service, "version", text, *figures, "ratio", _RELEASE_SCORE))


def _names_cause(findings: Sequence[Finding]) -> bool:
    return any(finding.change.score >= MIN_SCORE for finding in findings)


def _find_gap(signal: str, periods: Collection[bool]) -> Iterator[Gap]:
    if not periods:
        yield Gap(signal, "none found")
    elif len(periods) == 1:
        yield Gap(signal, f"none in the {'baseline' if True in periods else 'window'}")


def _list_sample_gaps(sample: Database) -> Iterator[Gap]:
    ((versions, statuses, rate),) = sample.rows(
        "SELECT bool_or(version <> ''), bool_or(error OR kind <> 'internal'), (SELECT min(rate) FROM rates) FROM spans"
    )
    if not versions:
        yield Gap("versions", "no span has one")
    if not statuses:
        yield Gap("errors", "no span has a kind or has failed, so failures may not be marked")
    if rate < 1:
        yield Gap("traces", f"all but the impact is estimated from a sample of {100 * rate:.2g} % or more")
    for (service,) in sample.rows(
        "SELECT peer FROM spans WHERE kind = 'client' AND NOT error AND peer IS NOT NULL GROUP BY ALL "
        f"HAVING count_if(during) >= {_MIN_ANSWERED} AND avg((called IS NULL)::INT) FILTER (during) "
        f"> 0.5 + avg((called IS NULL)::INT) FILTER (NOT during) ORDER BY ALL LIMIT {_MAX_SILENT_SERVICES}"
    ):
        yield Gap("traces", f"{service} answers, but its spans are missing")
