"""The events of SLOs in Prometheus by version, from the counters and native histograms that their specs name."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cache
from typing import TYPE_CHECKING

from sightline_core.lookup_indexes import group_by
from sightline_slo.canary import histograms, promql
from sightline_slo.canary import labels as known
from sightline_slo.canary.environments import OtherEnvironmentError, is_same_env, names_other_stage
from sightline_slo.canary.indicators import (
    JOURNEYS,
    Indicator,
    Layout,
    Line,
    Range,
    SlowRequests,
    UnsplittableError,
    add_terms,
)
from sightline_slo.canary.model import Process, Question, Trace
from sightline_slo.canary.promql import Selector
from sightline_slo.model import Backend, Events, Slo
from sightline_slo.promql import escape_pattern
from sightline_slo.status.model import find_env

if TYPE_CHECKING:
    from sightline_slo.status.prometheus_api import PrometheusApi
    from sightline_slo.status.prometheus_slos import Group

LATE_S = 30
_PLACES = ("job", *known.ENV_LABELS, *known.PLACE_LABELS)


@dataclass
class PrometheusSource:
    """A server with Prometheus' API. `env` is the environment to keep if a counter has several."""

    api: PrometheusApi
    env: str = ""
    name: str = "Prometheus"
    late_s: int = LATE_S

    def make_indicator(self, spec: Slo, external_labels: Group = ()) -> Indicator:
        """Return what a spec counts. In a central store, `external_labels` select the series of its own server."""
        sli = spec.sli[Backend.PROMETHEUS]
        tags = tuple(f"{key}:{value}" for key, value in spec.labels.items())
        place = spec.environment or find_env(tags, " ".join(query.text for query in sli.queries))
        indicator = Indicator(spec.key, place, frozenset({spec.service, *spec.service_tags}), self, spec.budget)
        if spec.kind == "journey":
            return replace(indicator, problem=JOURNEYS)
        if not isinstance(sli, Events):
            return replace(indicator, problem="it does not count events")
        further = tuple((name, "=~", f"{escape_pattern(value)}|") for name, value in external_labels)
        try:
            total = promql.list_terms(sli.total, further)
            counted = promql.list_terms(sli.bad or sli.good, further)
        except UnsplittableError as error:
            return replace(indicator, problem=str(error))
        bad = counted if sli.bad else add_terms(total, counted, -1)
        selectors = [selector for selector in (*bad, *total) if isinstance(selector, Selector)]
        jobs = {value for selector in selectors for *how, value in selector.matchers if how == ["job", "="]}
        first = next((selector for selector in total if isinstance(selector, Selector)), None)
        if first is None:
            return replace(indicator, problem="its total counts nothing")
        requests = promql.select_requests(first)
        if timed := histograms.select_timed(requests):
            indicator = replace(indicator, timed={timed: 1}, seconds=histograms.list_second_terms(timed))
        indicator = replace(indicator, counted=histograms.name_bad(bad))
        return replace(indicator, bad=bad, total=total, measured=frozenset(jobs), requests={requests: 1})

    def spell(self, version: str) -> str:
        """Return a version as a label has it."""
        return version

    def find_layout(self, query: Selector, question: Question, now: int) -> Layout:
        """See `Source.find_layout`."""
        series = [labels for labels, _ in self.api.instant(promql.list_series(query), now)]
        options = known.list_version_options(query.metric, question.version)
        instances: tuple[str, ...] = known.INSTANCE_LABELS
        of_caller = any(map(known.is_of_caller, series))
        if of_caller:
            options = [option for option in options if all(map(known.describes_callee, option))] or [("dst_pod",)]
            instances = tuple(filter(known.describes_callee, instances))
        if question.version_label:
            options = [(question.version_label,)]
        details: tuple[str, ...] = (*_PLACES, *known.ROUTE_LABELS, *known.STATUS_LABELS)
        if of_caller or known.is_of_proxy(query.metric):
            details += known.DESTINATION_LABELS
        groups = {tuple(labels.get(name) for name in (*details, *instances)) for labels in series}
        versions = known.choose_version_labels(series, options, question.version)
        layout = Layout(versions or options[0], details, instances, len(groups))
        layout = replace(layout, from_proxy=known.is_of_proxy(query.metric))
        if any(known.read_version(labels, versions) == question.version for labels in series):
            return layout
        targets = []
        if of_caller:
            series = [{name: labels[name] for name in labels if known.describes_callee(name)} for labels in series]
        elif series and not layout.from_proxy:
            targets = [labels for labels, _ in self.api.instant(promql.list_targets(query), now)]
        of_targets = known.choose_version_labels(targets, options, question.version)
        has_version = any(known.read_version(labels, of_targets) == question.version for labels in targets)
        if of_targets and (has_version or not versions):
            return replace(layout, versions=of_targets, from_target_info=True)
        if holder := known.find_holder(series, question.version) or known.find_holder(targets, question.version):
            return replace(layout, advice=f"use --version-label {holder}, which has it", is_hopeless=True)
        if versions or layout.versions == known.NGINX_LABELS:
            return layout
        return replace(layout, advice=known.suggest_labels(series, targets))

    def read(self, queries: Sequence[Selector], times: Range, layout: Layout) -> list[Line]:
        """See `Source.read`."""
        texts = [(selector, promql.count_events(selector, times.step, layout)) for selector in queries]
        return self._read(texts, times, layout)

    def read_processes(self, indicator: Indicator, question: Question, times: Range, layout: Layout) -> list[Process]:
        """See `Source.read_processes`. A restart is a reset of the counters."""
        del question
        selector = next(iter(indicator.requests))
        if not isinstance(selector, Selector) or not known.is_of_process(selector.metric):
            return []
        layout = replace(layout, details=_PLACES, instances=known.INSTANCE_LABELS)
        # A collector repeats the counts of a dead process for minutes, so only their increase shows that it lives.
        reports = self.read([selector], times, layout)
        resets = self._read([(selector, promql.find_resets(selector, times.step, layout))], times, layout, reports)
        resets_by_instance = group_by(resets, lambda line: (line.version, line.instance))
        processes = []
        for key, lines in group_by(reports, lambda line: (line.version, line.instance)).items():
            seconds = [second for line in lines for second in line.points]
            # Each series shows a restart with its next event, which may be much later for a rare one.
            own = (tuple(sorted(line.points)) for line in resets_by_instance.get(key, ()))
            restarts = min(own, key=lambda times: (-len(times), times), default=())
            processes.append(Process(*key, min(seconds), max(seconds), restarts))
        return processes

    def select_slow(self, indicator: Indicator, end: int, find_limit: Callable[[float], float]) -> SlowRequests | None:
        """See `Source.select_slow`."""
        timed = next(selector for selector in indicator.timed if isinstance(selector, Selector))
        return histograms.select_slow(self.api, timed, end, find_limit)

    def find_trace(self, indicator: Indicator, question: Question, times: Range, endpoint: str) -> Trace | None:
        """Return None, because Prometheus has no traces."""
        del indicator, question, times, endpoint
        return None

    def _read(
        self, queries: Sequence[tuple[Selector, str]], times: Range, layout: Layout, like: Sequence[Line] = ()
    ) -> list[Line]:
        """Return the lines of this environment, or of that which the lines `like` have."""
        lines = []
        possible = []
        # Cached, so that all lines share one number for each step.
        find_start = cache(lambda second: second - times.step)
        for selector, query in queries:
            selected = {value for _, operator, value in selector.matchers if operator == "="}
            for labels, values in self.api.matrix(query, times.start + times.step, times.end, times.step):
                if points := {find_start(second): value for second, value in values if value > 0}:
                    lines.append(_make_line(selector, labels, points, layout))
                    stated = known.pick_label(labels, known.ENV_LABELS)
                    # A namespace, or an environment that the SLO asks for, need not have the name of `self.env`.
                    if (not stated or stated in selected) and not names_other_stage(lines[-1].env, self.env):
                        possible.append(lines[-1])
        if envs := {line.env for line in like}:
            return [line for line in lines if line.env in envs]
        if not self.env or not lines:
            return lines
        if any(is_same_env(line.env, self.env) for line in lines):
            return [line for line in lines if not line.env or is_same_env(line.env, self.env)]
        if not possible:
            raise OtherEnvironmentError((line.env for line in lines), self.env)
        return possible


def _make_line(selector: Selector, labels: Mapping[str, str], points: Mapping[int, float], layout: Layout) -> Line:
    version = known.read_version(labels, layout.versions)
    instance = known.read_instance(labels, layout.instances)
    status = known.read_status(labels)
    return Line(selector, version, known.read_route(labels), known.read_env(labels), points, status, instance)
