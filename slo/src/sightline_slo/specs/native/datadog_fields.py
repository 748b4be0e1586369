"""Reads the fields of `sightline/v1` that only shape Datadog's objects: timeframes, monitors and the service's tag."""

import re
from typing import TYPE_CHECKING, Any

from sightline_core.durations import format_duration
from sightline_core.variables import parse_value
from sightline_datadog.names import normalize_service
from sightline_slo.model import AlertMonitor, Timeframe
from sightline_slo.specs import codes

if TYPE_CHECKING:
    from sightline_core.spec import Spec
    from sightline_core.yaml_document import Path
    from sightline_slo.specs.native.spec import FileSpec, SloSpec


def read_timeframes(spec: Spec[Any], slo: SloSpec, period_s: int) -> tuple[Timeframe, ...]:
    """Return the further timeframes; report a repeated period, and a warning that is not above its objective."""
    timeframes = [Timeframe(format_duration(period_s), slo.objective, slo.warning)]
    for part in slo.timeframes:
        if any(part.period == other.period for other in timeframes):
            message = f"the SLO already has the period {part.period}"
            spec.report(codes.BAD_FORM, message, spec.span(part, "period"), help="remove this timeframe")
        timeframes.append(
            Timeframe(part.period, slo.objective if part.objective is None else part.objective, part.warning)
        )
    for owner, timeframe in zip((slo, *slo.timeframes), timeframes, strict=True):
        if timeframe.warning is not None and not timeframe.objective < timeframe.warning < 100:
            message = f"the warning {timeframe.warning:g} is not between the objective {timeframe.objective:g} and 100"
            fix = "a warning comes before the objective is missed, such as 99.95 for 99.9"
            spec.report(codes.BAD_FORM, message, spec.span(owner, "warning"), help=fix)
    return tuple(timeframes[1:])


def read_monitors(spec: Spec[Any], slo: SloSpec) -> dict[str, AlertMonitor]:
    """Return the texts and options of monitors by their names."""
    monitors = {}
    for name, part in slo.monitors.items():
        options = _parse_filled(spec, part.options, (*spec.path(part), "options"))
        thresholds = options.pop("thresholds", {})
        if not isinstance(thresholds, dict) or "critical" in thresholds:
            message = "`thresholds` must be a mapping without `critical`"
            fix = "the alert's own `burn_rate` or `used` is the critical threshold"
            spec.report(codes.BAD_FORM, message, spec.span(part, "options", "thresholds"), help=fix)
            continue
        if part.comparator and name == "traffic":
            message = "the alert on missing traffic has no `comparator`"
            spec.report(codes.BAD_FORM, message, spec.span(part, "comparator"), help="remove it")
        if part.warning is not None:
            thresholds["warning"] = part.warning
        if name == "page" and (thresholds or part.comparator):
            message = "the combined page has no thresholds and no `comparator`"
            fix = "set them for each window, such as page-fast"
            spec.report(codes.BAD_FORM, message, spec.key_span(slo, "monitors", name), help=fix)
        priority = 0 if isinstance(part.priority, str) else part.priority
        monitors[name] = AlertMonitor(part.name, part.message, priority, thresholds, options, part.comparator)
    return monitors


def _parse_filled(spec: Spec[Any], value: Any, path: Path) -> Any:
    """Return a copy of options, in which variables give numbers and booleans."""
    if isinstance(value, dict):
        return {name: _parse_filled(spec, inner, (*path, name)) for name, inner in value.items()}
    return parse_value(value) if path in spec.document.filled else value


def find_apm_name(head: FileSpec) -> str:
    """Return the file's `service` as its SLOs spell it in APM, or else as it is."""
    names = (normalize_service(slo.sli.apm.service or head.service) for slo in head.slos if slo.sli.apm)
    return next((name for name in names if _is_spelling(name, head.service)), head.service)


def name_service(head: FileSpec, slo: SloSpec, apm_name: str) -> tuple[str, ...]:
    """Return the names of an SLO's service in Datadog, first that in APM; empty if it is just the file's.

    A file's `service` can only spell `billing_api` as `billing-api`, so `apm_name` replaces it, also in the file's
    other SLOs. If it is another name altogether, it stays as the second: notifications may be routed by it.
    """
    if given := slo.service_tag or head.service_tag:
        return (normalize_service(given),)
    own = normalize_service(slo.sli.apm.service or head.service) if slo.sli.apm else apm_name
    if own == head.service:
        return ()
    return (own,) if _is_spelling(own, head.service) else (own, apm_name)


def _is_spelling(name: str, service: str) -> bool:
    return re.sub("[^a-z0-9]+", "-", name).strip("-") == service
