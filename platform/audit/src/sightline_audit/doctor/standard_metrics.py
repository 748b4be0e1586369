"""Finds out why an SLO has no data in Prometheus, from the standard metrics of OpenTelemetry that the server has."""

from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from itertools import product
from typing import TYPE_CHECKING

from sightline_audit.doctor.verdicts import Verdict
from sightline_core.suggestions import suggestion
from sightline_slo.promql import escape_pattern
from sightline_slo.telemetry.otel import OtelRequests, format_matcher, format_name
from sightline_slo.telemetry.spellings import (
    DEFAULT_METRIC,
    ENV_ATTRIBUTES,
    SERVICE_ATTRIBUTES,
    SPELLINGS,
    Matcher,
)

if TYPE_CHECKING:
    from sightline_slo.model import Slo
    from sightline_slo.status.prometheus_api import PrometheusApi

MAX_LISTED = 20
Problem = tuple[str, str]
"""What is wrong, and how to fix it."""


def check_standard_metrics(server: Server, slo: Slo) -> Verdict | None:
    """Return a failure if the server's standard metrics explain an SLO's lack of data.

    Raises:
        SightlineError: the server does not answer a query.
    """
    problem = None
    if slo.otel is not None:
        problem = _explain_otel(server, slo.otel)
    elif slo.kind == "http" and slo.requests is not None:
        problem = _explain_http(server, slo.requests.service, slo.requests.within_s)
    return None if problem is None else Verdict("failed", "data", *problem)


@dataclass(frozen=True, slots=True)
class Server:
    """The series that a server has in a time range. No query is sent twice."""

    api: PrometheusApi
    start: int
    end: int
    answers: dict[str, list[str]] = field(default_factory=dict)

    def list_values(self, selector: str, label: str) -> list[str]:
        """Return the values of a label, with an empty one if a series lacks it."""
        query = f"count by ({format_name(label)}) (last_over_time({selector}[{max(self.end - self.start, 1)}s]))"
        if query not in self.answers:
            self.answers[query] = sorted(labels.get(label, "") for labels, _ in self.api.instant(query, self.end))
        return self.answers[query]

    def has_metric(self, name: str) -> bool:
        """Whether one of the standard metrics has a series. One query asks for all of them."""
        names = [f"{histogram}{suffix}" for histogram in SPELLINGS for suffix in ("", "_count")]
        names += [spelling.calls for spelling in SPELLINGS.values() if spelling.calls]
        # Without wildcards, the server can look the names up in its index.
        matcher = format_matcher("__name__", "=~", "|".join(map(escape_pattern, dict.fromkeys(names))))
        return name in self.list_values(f"{{{matcher}}}", "__name__")

    def list_label(self, requests: OtelRequests, metric: str, matchers: Sequence[Matcher], attribute: str) -> list[str]:
        """Return the values of an attribute in the series that match."""
        values = self.list_values(requests.select(metric, matchers), requests.spelling.label(attribute))
        return [value for value in values if value]

    def has_series(self, requests: OtelRequests, metric: str, matchers: Sequence[Matcher]) -> bool:
        """Whether a series matches."""
        return bool(self.list_values(requests.select(metric, matchers), "__name__"))

    def has_service(self, requests: OtelRequests, metric: str) -> bool:
        """Whether a metric has a series of the service."""
        return self.has_metric(metric) and self.has_series(requests, metric, _list_matchers(requests)[:1])


def _list_matchers(requests: OtelRequests) -> list[Matcher]:
    return [matcher for _, matcher in requests.list_filters()]


def _explain_http(server: Server, service: str, within_s: float | None) -> Problem | None:
    # A service with Sightline's telemetry has the standard histogram, too, so its SLO lacks data for another reason.
    default = OtelRequests(SPELLINGS[DEFAULT_METRIC], service, within_s)
    found = _find_service(server, default)
    if found is None or server.list_label(found, found.counter, _list_matchers(found), "traffic"):
        return None
    message = f"`http:` needs Sightline's telemetry, but `{service}` has the standard `{found.counter}`"
    fields = _format_changes(default, found)
    return message, "replace `http:` by `otel:`" + (f", with {fields}" if fields else "")


def _explain_otel(server: Server, requests: OtelRequests) -> Problem | None:
    if not server.has_service(requests, requests.counter):
        return _explain_service(server, requests)
    matchers = _list_matchers(requests)
    if not server.has_series(requests, requests.counter, matchers):
        return _explain_filters(server, requests)
    if requests.within_s is not None:
        return None if requests.native else _explain_bound(server, requests, requests.within_s)
    if server.has_series(requests, requests.counter, [*matchers, *requests.spelling.succeeded]):
        return None
    status = requests.spelling.label(requests.spelling.succeeded[0][0])
    message = f"every request in `{requests.counter}` counts as failed"
    if server.list_label(requests, requests.counter, matchers, "status_class"):
        return message, "the service has Sightline's telemetry, which sends no status codes: replace `otel:` by `http:`"
    return message, f"unless the service is down, check that its series have the label `{status}`"


def _find_service(server: Server, requests: OtelRequests) -> OtelRequests | None:
    """Return the requests in the first spelling, and with the first label, in which the server has the service."""
    # Span metrics in seconds and in milliseconds share their counter of calls; only the histogram tells them apart.
    forms = list(product((requests.native, not requests.native), SPELLINGS.values()))
    forms.sort(key=lambda form: not server.has_metric(form[1].histogram + ("" if form[0] else "_count")))
    for native, spelling in forms:
        for attribute in dict.fromkeys((spelling.service, *SERVICE_ATTRIBUTES)):
            label = "" if attribute == spelling.service else spelling.label(attribute)
            candidate = replace(requests, spelling=spelling, service_label=label, native=native)
            if server.has_service(candidate, candidate.counter):
                return candidate
    return None


def _format_changes(written: OtelRequests, found: OtelRequests) -> str:
    lines = []
    if found.spelling != written.spelling:
        lines.append(f"`metric: {found.spelling.histogram}`")
    if found.native != written.native:
        lines.append(f"`native: {str(found.native).lower()}`")
    if found.service_label != written.service_label:
        lines.append(f"`service_label: {found.service_label or found.spelling.label(found.spelling.service)}`")
    return " and ".join(lines)


def _explain_service(server: Server, requests: OtelRequests) -> Problem:
    """Explain why the SLO's metric has no series of its service."""
    missing = f"`{requests.counter}` has no series of `{requests.service}`"
    found = _find_service(server, requests)
    if found is not None:
        series = found.select(found.counter, _list_matchers(found)[:1])
        return f"{missing}, but the server has `{series}`", f"write {_format_changes(requests, found)} in `otel:`"
    for native, spelling in product((requests.native, not requests.native), (requests.spelling, *SPELLINGS.values())):
        other = replace(requests, spelling=spelling, native=native)
        label = requests.service_label or spelling.service
        if server.has_metric(other.counter) and (names := server.list_label(other, other.counter, [], label)):
            message = f"{missing}; `{spelling.label(label)}` of `{other.counter}` is {_format_values(names)}"
            return message, suggestion(requests.service, names, "set `service` in `otel:` to the name that it sends")
    message = "the server has none of OpenTelemetry's standard metrics of requests"
    fix = "check that the service has served a request, and that its metrics reach this server"
    return message, f"{fix}; for other metrics, write your own queries in `sli.events`"


def _explain_filters(server: Server, requests: OtelRequests) -> Problem | None:
    """Name the first filter that leaves no series, and the values that its label has."""
    before: list[Matcher] = []
    for name, matcher in requests.list_filters():
        if not server.has_series(requests, requests.counter, [*before, matcher]):
            return _explain_filter(server, requests, name, matcher[0], before)
        before.append(matcher)
    return None


def _explain_filter(
    server: Server, requests: OtelRequests, name: str, attribute: str, before: Sequence[Matcher]
) -> Problem:
    label = requests.spelling.label(attribute)
    missing = f"`{name}` selects no series of `{requests.service}` in `{requests.counter}`"
    if values := server.list_label(requests, requests.counter, before, attribute):
        fix = (
            "only server spans count; use `events:` for others" if name == "metric" else f"correct `{name}` in `otel:`"
        )
        return f"{missing}; `{label}` is {_format_values(values)}", fix
    missing += f", which have no label `{label}`"
    alternatives = {"env": ("env_label", ENV_ATTRIBUTES), "routes": ("route_label", requests.spelling.routes)}
    label_field, attributes = alternatives.get(name, ("", ()))
    for other in attributes:
        if server.list_label(requests, requests.counter, before, other):
            return missing, f"write `{label_field}: {requests.spelling.label(other)}` in `otel:`"
    if name == "env":
        settings = "Prometheus' `otlp.promote_resource_attributes` or the span metrics' `dimensions`"
        fix = f"add `{ENV_ATTRIBUTES[0]}` to {settings}"
        return missing, f"{fix}, or name another label in `env_label`"
    return missing, "send that attribute, or select by a label that the series have"


def _explain_bound(server: Server, requests: OtelRequests, within_s: float) -> Problem | None:
    buckets = f"{requests.spelling.histogram}_bucket"
    texts = server.list_label(requests, buckets, _list_matchers(requests), "le")
    bounds_ms = sorted({round(float(text) * 1000 / requests.spelling.units_per_second, 6) for text in texts})
    # A spec can only name whole milliseconds.
    usable = [int(bound) for bound in bounds_ms if bound > 0 and bound.is_integer()]
    within_ms = round(within_s * 1000)
    if within_ms in usable:
        return None
    message = f"`{buckets}` has no bucket at {within_ms}ms, so every request counts as slow"
    if not usable:
        return message, "send the histogram with explicit buckets, and do not drop its `_bucket` series"
    nearest = min(usable, key=lambda bound: abs(bound - within_ms))
    bounds = ", ".join(f"{bound}ms" for bound in usable)
    return f"{message}; its bounds are {bounds}", f"write `within: {nearest}ms`, or add a bucket where it is measured"


def _format_values(values: Sequence[str]) -> str:
    listed = ", ".join(f"`{value}`" for value in values[:MAX_LISTED])
    return listed if len(values) <= MAX_LISTED else f"{listed} and {len(values) - MAX_LISTED} more"
