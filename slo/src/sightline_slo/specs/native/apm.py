"""Reads `apm:` of `sli:`, whose queries are made from Datadog's trace metrics."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Any

from sightline_slo.model import Backend, Events, Query
from sightline_slo.specs import codes
from sightline_slo.specs.native.telemetry import check_measure
from sightline_slo.telemetry.traces import Spans, build_resource_tag

if TYPE_CHECKING:
    from collections.abc import Mapping

    from sightline_core.spec import Spec
    from sightline_slo.model import Sli
    from sightline_slo.specs.native.spec import ApmSpec

_METRIC = re.compile(r"trace\.(.+?)(?:\.hits|\.errors)?")


def read_apm(spec: Spec[Any], part: ApmSpec, service: str, by: tuple[str, ...]) -> Mapping[Backend, Sli] | None:
    """Return how `apm:` is measured; report errors and return None if it cannot be."""
    if not check_measure(spec, part):
        return None
    if metric := _METRIC.fullmatch(part.operation):
        message = f"`{part.operation}` is a metric, not an operation"
        spec.report(codes.BAD_FORM, message, spec.span(part, "operation"), help=f"write `{metric[1]}`")
        return None
    excluded = set(map(build_resource_tag, part.exclude_resources))
    for resource in part.resources:
        if build_resource_tag(resource) in excluded:
            message = f"the resource `{resource}` is both included and excluded"
            spec.report(codes.EITHER_OR, message, spec.span(part, "resources"), help="remove it from one list")
            return None
    spans = Spans(part.service or service, part.env, part.operation, part.resources, part.exclude_resources, by)
    span = spec.key_span(part)

    def query(text: str) -> Query:
        return Query(text, lambda _start, _end: span)

    if part.within is None:
        return {Backend.DATADOG: Events(query(spans.errors()), None, query(spans.hits()))}
    return {Backend.DATADOG: Events(None, query(spans.timed(part.within)), query(spans.timed()))}
