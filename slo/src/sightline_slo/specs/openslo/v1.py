"""Reads `apiVersion: openslo/v1`."""

import re
from typing import cast

from sightline_core.diagnostics import Diagnostic
from sightline_core.spec import Spec as ParsedSpec
from sightline_core.spec import read_spec
from sightline_core.yaml_document import Located
from sightline_slo.model import Places, Slo, Spec
from sightline_slo.specs import Context, codes
from sightline_slo.specs.native.spec import CODES
from sightline_slo.specs.openslo.alerting import read_alerting
from sightline_slo.specs.openslo.references import Objects
from sightline_slo.specs.openslo.sli import read_sli
from sightline_slo.specs.openslo.spec import API, KINDS, ObjectiveSpec, SloObject, SloSpec

VERSION = f"{API}/SLO"
RUNBOOK = "sightline/runbook"
_NAME = re.compile("[a-z0-9]([a-z0-9-]*[a-z0-9])?")


def read(document: Located, context: Context, findings: list[Diagnostic]) -> Spec | None:
    """Return one SLO per objective of a `kind: SLO`. Other kinds are only checked."""
    kind = str(document.value["kind"])
    spec = read_spec(KINDS[kind], document, findings, CODES, camel=True, nulls=True)
    if spec is None or kind != "SLO":
        return None
    spec = cast("ParsedSpec[SloObject]", spec)
    objectives = spec.value.spec.objectives
    suffixes = [f"-{number}" for number in range(len(objectives))] if len(objectives) > 1 else [""]
    slos = [_read_slo(spec, context, objective, suffix) for objective, suffix in zip(objectives, suffixes, strict=True)]
    return Spec(VERSION, tuple(slo for slo in slos if slo is not None), {}, document.span.file)


def _read_slo(spec: ParsedSpec[SloObject], context: Context, objective: ObjectiveSpec, suffix: str) -> Slo | None:
    slo, meta, objects = spec.value.spec, spec.value.metadata, Objects(context)
    name = meta.name.removeprefix(f"{slo.service}-") + suffix
    before = len(spec.findings)
    for text, span in ((slo.service, spec.span(slo, "service")), (name, spec.span(meta, "name"))):
        if not _NAME.fullmatch(text):
            fix = "use lower-case letters, digits and -"
            spec.report(codes.BAD_NAME, f"invalid name `{text}`", span, help=fix)
    period_s = _read_period(spec, slo, context)
    measured = read_sli(spec, objects, objective)
    alert_name, alerts, windows = read_alerting(spec, objects, name, period_s)
    if measured is None or len(spec.findings) > before:
        return None
    kind, sources = measured
    # Rounded, because 0.999 * 100 is not exactly 99.9.
    percent = round((objective.target or 0) * 100, 9) if objective.target_percent is None else objective.target_percent
    places = _places(spec, objective)
    return Slo(
        service=slo.service,
        name=name,
        objective=float(percent),
        period_s=period_s,
        description=slo.description.strip(),
        labels={key: value if isinstance(value, str) else "_".join(value) for key, value in meta.labels.items()},
        sli=sources,
        kind=kind,
        alert_name=alert_name,
        alerts=alerts,
        windows=windows,
        placing=lambda: places,
        runbook=meta.annotations.get(RUNBOOK),
        averaged=slo.budgeting_method == "RatioTimeslices",
    )


def _places(spec: ParsedSpec[SloObject], objective: ObjectiveSpec) -> Places:
    slo, meta = spec.value.spec, spec.value.metadata
    objectives = spec.key_span(slo, "objectives")
    return Places(
        objectives,
        spec.span(meta, "name"),
        spec.span(objective, "target" if objective.target_percent is None else "targetPercent"),
        spec.span(slo.time_window[0], "duration") if slo.time_window else objectives,
        {name: spec.key_span(meta, "labels", name) for name in meta.labels},
        spec.key_span(slo, "indicatorRef" if slo.indicator is None else "indicator"),
    )


def _read_period(spec: ParsedSpec[SloObject], slo: SloSpec, context: Context) -> int:
    if not slo.time_window:
        return context.default_period_s
    first, *others = slo.time_window
    for extra in others:
        spec.report(codes.BAD_FORM, "only one time window is supported", spec.span(extra), help="remove the others")
    if first.calendar is not None or not first.is_rolling:
        fix = "set `isRolling: true`, and remove `calendar:`"
        spec.report(codes.BAD_FORM, "calendar periods are not supported", spec.span(first), help=fix)
    return first.duration
