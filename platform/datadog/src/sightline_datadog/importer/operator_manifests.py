"""Reads `DatadogMonitor` and `DatadogSLO`, as `buildMonitor` and `buildSLO` of the Datadog Operator convert them."""

import re
from collections.abc import Iterator
from dataclasses import replace
from decimal import Decimal
from difflib import get_close_matches
from typing import TYPE_CHECKING, Any

from sightline_datadog.documents import Kind
from sightline_datadog.importer.documents import ImportedObject, slug
from sightline_datadog.importer.resource_model import Resource
from sightline_datadog.importer.terraform_blocks import parse_number
from sightline_datadog.schema import validator
from sightline_datadog.schema.loader import schema
from sightline_datadog.schema.problems import ProblemType, SchemaProblem

if TYPE_CHECKING:
    from sightline_core.yaml_document import Path

_TEXT, _ANY = {"is": "text"}, {"is": "anything"}
_FILLED = {**_TEXT, "shortest": 1}
_QUANTITY = re.compile(r"([+-]?(?:\d+\.?\d*|\.\d+)(?:[eE][+-]?\d{1,2})?)([KMGTPE]i|[numkMGTPE]|)")
_FACTORS = {unit.strip(): Decimal(1000) ** power for power, unit in enumerate("num kMGTPE", -3)}
_FACTORS |= {f"{unit}i": Decimal(1024) ** power for power, unit in enumerate("KMGTPE", 1)}
_INT_OR_TEXT = {"is": "either", "members": [_TEXT, {"is": "integer"}]}


def _fields(others: str = "", /, needs: str = "", **typed: Any) -> dict[str, Any]:
    """Return the schema of a mapping. The types of `others` are the API's, which are checked after the conversion."""
    return {"is": "object", "has": dict.fromkeys(f"{others} {needs}".split(), _ANY) | typed, "needs": needs.split()}


_OPTIONS = _fields(
    "enableLogsSample escalationMessage evaluationDelay includeTags groupRetentionDuration groupbySimpleMonitor locked "
    "newGroupDelay noDataTimeframe notificationPresetName notifyAudit notifyBy notifyNoData onMissingData "
    "renotifyOccurrences renotifyStatuses requireFullWindow timeoutH",
    renotifyInterval={"is": "integer"},
    thresholds=_fields(
        critical=_TEXT, criticalRecovery=_TEXT, ok=_TEXT, unknown=_TEXT, warning=_TEXT, warningRecovery=_TEXT
    ),
    thresholdWindows=_fields("recoveryWindow triggerWindow"),
    schedulingOptions=_fields(
        customSchedule=_fields(recurrence=_fields("rrule timezone start")),
        evaluationWindow=_fields("dayStarts hourStarts monthStarts"),
    ),
)
_ALERTS = "metric query event log process rum trace-analytics slo event-v2 audit error-tracking"
_SPECS = {
    "DatadogMonitor": _fields(
        "priority restrictedRoles tags controllerOptions",
        needs="name message query type",
        message=_FILLED,
        type={**_TEXT, "among": ["service check", "composite", *(f"{name} alert" for name in _ALERTS.split())]},
        options=_OPTIONS,
    ),
    "DatadogSLO": _fields(
        "description groups monitorIDs tags query controllerOptions",
        needs="name type timeframe targetThreshold",
        targetThreshold=_INT_OR_TEXT,
        warningThreshold=_INT_OR_TEXT,
        timeSlice=_fields(needs="query comparator threshold", threshold=_INT_OR_TEXT),
    ),
}
"""The fields of the Operator's CRDs."""


def read_manifest(manifest: Any, path: Path = ()) -> Iterator[Resource]:
    """Yield the resource of a manifest, or those of a `List`."""
    fields = manifest if isinstance(manifest, dict) else {}
    kind, metadata = str(fields.get("kind") or ""), fields.get("metadata")
    if kind.endswith("List") and isinstance(fields.get("items"), list):
        for number, item in enumerate(fields["items"]):
            yield from read_manifest(item, (*path, "items", number))
        return
    names = [str(metadata[key]) for key in ("namespace", "name") if isinstance(metadata, dict) and metadata.get(key)]
    resource = Resource("/".join([kind or "manifest", *names]), path, fields)
    misspelt = get_close_matches(kind.lower(), [name.lower() for name in _SPECS], cutoff=0.88)
    if kind in {"DatadogDashboard", "DatadogGenericResource"}:
        yield replace(resource, reason=f"{kind} is not supported; `sightline datadog import ID` reads it from Datadog")
    elif not misspelt and (kind or "datadoghq.com" not in str(fields.get("apiVersion"))):
        yield replace(resource, reason="not a monitor or an SLO", harmless=True)
    elif issues := _validate(kind, fields):
        yield replace(resource, issues=issues)
    else:
        spec = _to_snake_case(fields["spec"])
        omitted = ["controllerOptions"] if spec.pop("controller_options", None) else []
        spec["id"] = (fields.get("status") or {}).get("id")
        converted = (Kind.SLO, _slo(spec)) if kind == "DatadogSLO" else (Kind.MONITOR, _monitor(spec))
        yield replace(resource, converted=ImportedObject(*converted, slug("-".join(names))), omitted=omitted)


def _validate(kind: str, manifest: dict[str, Any]) -> list[SchemaProblem]:
    shape = _fields(
        needs="apiVersion kind metadata spec",
        apiVersion={**_TEXT, "among": ["datadoghq.com/v1alpha1"]},
        kind={**_TEXT, "among": list(_SPECS)},
        metadata={**_fields(needs="name"), "rest": _ANY},
        spec=_SPECS.get(kind, _ANY),
        status={"is": "mapping"},
    )
    if issues := validator.make(shape, schema().node).check(manifest, validator.Mode.STRICT):
        return issues
    spec = manifest["spec"]
    sliced = spec["type"] == "time_slice"
    if sliced != bool(spec.get("timeSlice")) or (sliced and (spec.get("query") or spec.get("monitorIDs"))):
        fix = "`time_slice` takes only `timeSlice`, `metric` takes `query`, and `monitor` takes `monitorIDs`"
        return [SchemaProblem(ProblemType.WORD, "the type does not match the fields", fix, ("spec", "type"))]
    return []


def _to_snake_case(fields: dict[str, Any]) -> dict[str, Any]:
    return {
        re.sub(r"[A-Z]+", r"_\g<0>", name).lower(): _to_snake_case(value) if isinstance(value, dict) else value
        for name, value in fields.items()
        if value is not None
    }


def _monitor(spec: dict[str, Any]) -> dict[str, Any]:
    options = spec.get("options", {})
    if thresholds := options.get("thresholds"):
        options["thresholds"] = {name: parse_number(text, "number") for name, text in thresholds.items()}
    if schedule := options.get("scheduling_options", {}).get("custom_schedule"):
        schedule["recurrences"] = [schedule.pop("recurrence")]
    return spec


def _slo(spec: dict[str, Any]) -> dict[str, Any]:
    threshold = {"timeframe": spec.pop("timeframe"), "target": _parse_quantity(spec.pop("target_threshold"))}
    if "warning_threshold" in spec:
        threshold["warning"] = _parse_quantity(spec.pop("warning_threshold"))
    if condition := spec.pop("time_slice", None):
        queries = [{"data_source": "metrics", "name": "query1", "query": condition["query"]}]
        condition["query"] = {"formulas": [{"formula": "query1"}], "queries": queries}
        spec["sli_specification"] = {"time_slice": condition | {"threshold": _parse_quantity(condition["threshold"])}}
    return {**spec, "thresholds": [threshold]}


def _parse_quantity(value: Any) -> Any:
    """Convert a Kubernetes quantity, in which 99.9 may be `99900m`. Invalid ones stay, for `check` to report."""
    match = _QUANTITY.fullmatch(str(value))
    return float(Decimal(match[1]) * _FACTORS[match[2]]) if match else value
