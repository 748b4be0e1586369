"""Makes queries for Datadog's trace metrics: https://docs.datadoghq.com/tracing/metrics/metrics_namespace/."""

from dataclasses import dataclass

from sightline_datadog.names import normalize_operation, normalize_service, normalize_tag

OUTGOING_KINDS = ("client", "producer")
NOT_OUTGOING = tuple(f"!span.kind:{kind}" for kind in OUTGOING_KINDS)
"""Negated, since Datadog does not document this tag and some spans lack it: `span.kind:server` may match nothing."""

# Stands for `*` while a tag is normalised, which keeps all letters.
_WILDCARD = "\N{LATIN LETTER BILABIAL CLICK}"


def build_resource_tag(resource: str) -> str:
    """Return the tag of a resource, with its wildcards: `resource_name:get_/admin/*` for `GET /admin/*`."""
    return normalize_tag(f"resource_name:{resource}".replace("*", _WILDCARD)).replace(_WILDCARD, "*")


@dataclass(frozen=True, slots=True)
class Spans:
    """The spans of a service's operation, grouped by the tags `by`. Without `resources`, all resources count."""

    service: str
    env: str
    operation: str
    resources: tuple[str, ...] = ()
    excluded: tuple[str, ...] = ()
    by: tuple[str, ...] = ()
    exclude_outgoing: bool = False

    def hits(self) -> str:
        """Return the query for the number of spans."""
        return self._query("sum", ".hits")

    def errors(self) -> str:
        """Return the query for the number of failed spans. It has no series until a span fails."""
        return self._query("sum", ".errors")

    def timed(self, within: float | None = None) -> str:
        """Return the query for the number of spans in the latency distribution, or of those up to `within` seconds."""
        # Datadog advises against mixing `count:` with thresholds: https://github.com/DataDog/documentation/pull/32140
        return self._query("count(v: v>=0)" if within is None else f"count(v: v<={within:.12g})", "")

    def _query(self, aggregator: str, suffix: str) -> str:
        grouped = f" by {{{','.join(self.by)}}}" if self.by else ""
        metric = f"trace.{normalize_operation(self.operation)}{suffix}"
        return f"{aggregator}:{metric}{{{self._filter()}}}{grouped}.as_count()"

    def _filter(self) -> str:
        scope = [normalize_tag(f"env:{self.env}"), f"service:{normalize_service(self.service)}"]
        included, excluded = (list(map(build_resource_tag, names)) for names in (self.resources, self.excluded))
        if self.exclude_outgoing:
            excluded += [f"span.kind:{kind}" for kind in OUTGOING_KINDS]
        if len(included) < 2:
            return ",".join([*scope, *included, *(f"!{tag}" for tag in excluded)])
        # Datadog refuses `,` and `!` in a filter with `OR`.
        return " AND ".join([*scope, f"({' OR '.join(included)})", *(f"NOT {tag}" for tag in excluded)])
