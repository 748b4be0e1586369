"""Makes the PromQL that counts a service's requests in OpenTelemetry's standard metrics."""

import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field

from sightline_slo.promql import escape_pattern
from sightline_slo.sloth.go.formats import quote
from sightline_slo.telemetry.spellings import ENV_ATTRIBUTES, Matcher, Spelling

_PLAIN_NAME = re.compile(r"[A-Za-z_][A-Za-z0-9_]*")
_PLAIN_METRIC = re.compile(r"[A-Za-z_:][A-Za-z0-9_:]*")


@dataclass(frozen=True, slots=True)
class OtelRequests:
    """The requests that `otel:` counts. The fields are those of the spec; an empty `*_label` is the spelling's."""

    spelling: Spelling
    service: str
    within_s: float | None = None
    env: str | None = None
    routes: tuple[str, ...] = ()
    exclude_routes: tuple[str, ...] = ()
    where: Mapping[str, str] = field(default_factory=dict)
    by: tuple[str, ...] = ()
    service_label: str = ""
    env_label: str = ""
    route_label: str = ""
    native: bool = False

    @property
    def counter(self) -> str:
        """The metric that counts all requests."""
        if self.within_s is None and self.spelling.calls:
            return self.spelling.calls
        return self.spelling.histogram if self.native else f"{self.spelling.histogram}_count"

    @property
    def group_labels(self) -> list[str]:
        """The labels of `by`, in which `service`, `env` and `version` mean the same as for `http:`."""
        known = {"service": self._service_label, "env": self._env_label, "version": "service.version"}
        return [self.spelling.label(known.get(name, name)) for name in self.by]

    @property
    def _service_label(self) -> str:
        return self.service_label or self.spelling.service

    @property
    def _env_label(self) -> str:
        return self.env_label or ENV_ATTRIBUTES[0]

    def list_filters(self) -> list[tuple[str, Matcher]]:
        """Return the matchers that select all requests, each with the field of the spec that it comes from."""
        filters = [("service", _match_service(self._service_label, self.service))]
        filters += [("metric", matcher) for matcher in self.spelling.served]
        if self.env is not None:
            filters.append(("env", (self._env_label, "=", self.env)))
        filters += [("where", (name, "=", value)) for name, value in self.where.items()]
        route_labels = (self.route_label,) if self.route_label else self.spelling.routes
        if self.routes:
            filters.append(("routes", (route_labels[0], "=~", _build_pattern(self.routes))))
        if self.exclude_routes:
            filters += [("exclude_routes", (name, "!~", _build_pattern(self.exclude_routes))) for name in route_labels]
        return filters

    def total_query(self) -> str:
        """Return the query for all requests per second."""
        return self._count(())

    def good_query(self) -> str:
        """Return the query for the requests per second that succeed or, with `within_s`, that are fast enough."""
        if self.within_s is None:
            return self._count(self.spelling.succeeded)
        bound = self.within_s * self.spelling.units_per_second
        if self.native:
            # If all durations are 0, as rounded ones can be, Prometheus puts half of them below a lower bound of 0.
            return f"histogram_fraction(-Inf, {bound:.12g}, {self._build_query(self.counter, ())}) * {self._count(())}"
        return self._build_query(f"{self.spelling.histogram}_bucket", [match_bound(bound)])

    def select(self, metric: str, matchers: Iterable[Matcher]) -> str:
        """Return a selector, with the attributes spelled as this metric's labels."""
        return format_selector(metric, [(self.spelling.label(name), sign, value) for name, sign, value in matchers])

    def _count(self, further: Iterable[Matcher]) -> str:
        query = self._build_query(self.counter, further)
        return f"histogram_count({query})" if self.counter == self.spelling.histogram else query

    def _build_query(self, metric: str, further: Iterable[Matcher]) -> str:
        matchers = [matcher for _, matcher in self.list_filters()]
        selector = self.select(metric, [*matchers, *further])
        grouped = f" by ({', '.join(map(format_name, self.group_labels))}) " if self.by else ""
        return f"sum{grouped}(rate({selector}[{{{{.window}}}}]))"


def format_selector(metric: str, matchers: Iterable[Matcher]) -> str:
    """Return a selector. Names with dots are quoted, which requires Prometheus 3."""
    parts = [format_matcher(*matcher) for matcher in matchers]
    if _PLAIN_METRIC.fullmatch(metric):
        return f"{metric}{{{','.join(parts)}}}"
    return f"{{{','.join([quote(metric), *parts])}}}"


def format_matcher(name: str, operator: str, value: str) -> str:
    """Return a matcher, whose name and value stay text."""
    return f"{format_name(name)}{operator}{_format_value(value)}"


def format_name(name: str) -> str:
    """Return the name of a label as PromQL requires it."""
    return name if _PLAIN_NAME.fullmatch(name) else quote(name)


def _format_value(value: str) -> str:
    # Two braces would begin a template, such as {{.window}}.
    return quote(value).replace("{{", r"\x7b\x7b")


def _build_pattern(routes: Iterable[str]) -> str:
    """Return a regular expression for routes, in which `*` stands for any text."""
    return "|".join(".*".join(map(escape_pattern, route.split("*"))) for route in routes)


def _match_service(label: str, service: str) -> Matcher:
    if label in {"job", "exported_job"}:
        # The job of a service with `service.namespace` is `namespace/name`.
        return label, "=~", f"{escape_pattern(service)}|.+/{escape_pattern(service)}"
    return label, "=", service


def match_bound(bound: float) -> Matcher:
    """Return the matcher for the label `le` of a histogram bucket."""
    text = f"{bound:.12g}"
    if "." in text:
        return "le", "=", text
    # The bucket of 1 has the label "1.0" if Prometheus 3 scraped it, and "1" if it was sent by OTLP.
    return "le", "=~", rf"{text}|{text}\.0"
