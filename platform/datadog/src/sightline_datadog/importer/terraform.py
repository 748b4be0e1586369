"""Converts the resources of a Terraform plan or state to what Datadog's provider sends."""

import json
from collections.abc import Callable, Mapping
from copy import deepcopy
from dataclasses import replace
from typing import Any

from sightline_core.yaml_document import Path
from sightline_datadog.documents import Kind
from sightline_datadog.external_tools import MARKER
from sightline_datadog.importer.documents import ImportedObject, slug
from sightline_datadog.importer.resource_model import Resource
from sightline_datadog.importer.terraform_blocks import Block, blocks, first_block, list_remaining, take
from sightline_datadog.importer.terraform_state import MODULE, find_resources
from sightline_datadog.normalise.common import without
from sightline_datadog.schema.problems import ProblemType, SchemaProblem

_VARIABLES = {
    "event_query": "Event",
    "cloud_cost_query": "Cost",
    "data_quality_query": "DataQuality",
    "aggregate_augmented_query": "AggregateAugmented",
    "aggregate_filtered_query": "AggregateFiltered",
    "data_jobs_query": "DataJobs",
}
"""The blocks of a monitor's `variables` in the order in which the provider sends them, and their schemas."""
_UNSUPPORTED = {
    "datadog_dashboard": (Kind.DASHBOARD, "its widget blocks are not converted, unlike datadog_dashboard_json"),
    "datadog_dashboard_v2": (Kind.DASHBOARD, "its widget blocks are not converted, unlike datadog_dashboard_json"),
    "datadog_powerpack": (Kind.POWERPACK, "its widget blocks are not converted"),
    "datadog_synthetics_test": (Kind.SYNTHETICS, "only HTTP tests are converted"),
    "datadog_slo_correction": (Kind.SLO_CORRECTION, "this type is not converted"),
    "datadog_monitor_notification_rule": (Kind.NOTIFICATION_RULE, "this type is not converted"),
}
"""The resources that can be imported from Datadog instead, and why."""

_TARGETS = {
    "targetjsonpath": "v1.SyntheticsAssertionJSONPathTargetTarget",
    "targetjsonschema": "v1.SyntheticsAssertionJSONSchemaTargetTarget",
    "targetxpath": "v1.SyntheticsAssertionXPathTargetTarget",
}
_MONITOR_DEFAULTS = {"require_full_window": True, "no_data_timeframe": 10}
"""The provider's defaults that differ from the API's. A plan or state has them, a configuration does not."""


def read_configuration(resource_type: str, attributes: Mapping[str, Any]) -> dict[str, Any]:
    """Return the body that the provider sends for a monitor or an SLO in a `.tf.json` file."""
    defaults = _MONITOR_DEFAULTS if resource_type == "datadog_monitor" else {}
    given = _as_blocks({**defaults, **attributes})
    _, body = _monitor(given) if resource_type == "datadog_monitor" else _slo(given)
    return body


def _as_blocks(attributes: Mapping[str, Any]) -> Block:
    """Return attributes as a state has them, with each nested block in a list."""
    converted: Block = {}
    for name, value in attributes.items():
        inner = blocks([value] if isinstance(value, dict) else value)
        converted[name] = [_as_blocks(block) for block in inner] or value
    return converted


def read_resources(content: Mapping[str, Any], *, hide: bool) -> list[Resource]:
    """Return the Datadog resources of a plan or state; with `hide`, their objects have no sensitive values.

    Raises:
        ValueError: the plan failed, or the content is not what Terraform writes.
    """
    if content.get("errored"):
        raise ValueError("`terraform plan` failed, so the plan is incomplete")
    resources = []
    try:
        for entry, module, resource in find_resources(content):
            # A deposed object is the old one of a replacement.
            if entry.get("mode") == "data" or entry.get("deposed") or entry.get("deposed_key"):
                continue
            if entry["type"].startswith("datadog_"):
                index = "" if entry.get("index") is None else entry["index"]
                key = slug("-".join([*map("".join, MODULE.findall(module)), entry["name"], str(index)]))
                resources.append(resource if resource.reason else _convert(resource, entry["type"], key, hide=hide))
            elif entry["type"].endswith("_manifest") and MARKER.search(str(resource.values)):
                resources.append(Resource(resource.address, resource.path, reason="use the manifest's own file"))
    except (AttributeError, KeyError, TypeError) as error:
        raise ValueError(f"not a plan or state as Terraform writes it ({error!r})") from error
    return resources


def _convert(resource: Resource, resource_type: str, key: str, *, hide: bool) -> Resource:
    attributes = deepcopy(dict(resource.values))
    identity = str(attributes.pop("id", None) or "")
    hidden = [*resource.unknown, *(resource.sensitive if hide else ())]
    for path in hidden:
        _remove(attributes, path)
    convert = _CONVERTERS.get(resource_type)
    if converted := convert and convert(attributes):
        imported = ImportedObject(converted[0], {**converted[1], "id": identity}, key)
        return replace(resource, converted=imported, omitted=list(dict.fromkeys(list_remaining(attributes))))
    if resource_type in _UNSUPPORTED:
        kind, why = _UNSUPPORTED[resource_type]
        reason = f"{why}; `sightline datadog import {kind}:{identity or 'ID'} --out DIR` reads it from Datadog"
        return Resource(resource.address, resource.path, reason=reason)
    if convert is None:
        return Resource(resource.address, resource.path, reason="unsupported type", harmless=True)
    invalid = SchemaProblem(
        ProblemType.TYPE, "must be a JSON object", "use `jsonencode`", (resource_type.split("_")[1],)
    )
    return resource if hidden else replace(resource, issues=[invalid])


def _remove(block: Any, path: Path) -> None:
    """Remove an attribute; for an element of a list, the whole list."""
    if not any(isinstance(step, str) for step in path):
        block.clear()
    elif isinstance(block, list):
        for inner in blocks(block):  # from all blocks, because those of a set have no index
            _remove(inner, path[1:])
    elif len(path) > 1 and isinstance(block.get(path[0]), dict | list):
        _remove(block[path[0]], path[1:])
    else:
        block.pop(path[0], None)


def _monitor(given: Block) -> tuple[Kind, dict[str, Any]]:
    # Unlike elsewhere, `false` is what the provider sends for these.
    options: dict[str, Any] = {
        name: False for name in ("require_full_window", "enable_logs_sample") if given.get(name) is False
    }
    window = first_block(first_block(given.get("scheduling_options")).get("evaluation_window"))
    on_the_hour = window.get("hour_starts") == 0 and not window.get("day_starts") and not window.get("month_starts")
    options |= take(given, "v1.MonitorOptions", skip=("variables",))
    # The provider has defaults for these, which it does not send in these cases.
    if options.get("on_missing_data"):
        options.pop("no_data_timeframe", None)
    if "custom_schedule" in options.get("scheduling_options", {}):
        options = without(options, ("no_data_timeframe", "notify_no_data")) | {"require_full_window": False}
    if on_the_hour:
        options.setdefault("scheduling_options", {}).setdefault("evaluation_window", {})["hour_starts"] = 0
    variables = [
        take(query, f"v1.MonitorFormulaAndFunction{name}QueryDefinition")
        for attribute, name in _VARIABLES.items()
        for query in blocks(first_block(given.get("variables")).get(attribute))
    ]
    if variables:
        options["variables"] = variables
    return Kind.MONITOR, {**take(given, "v1.Monitor"), "options": options}


def _slo(given: Block) -> tuple[Kind, dict[str, Any]]:
    body = take(given, "v1.ServiceLevelObjectiveRequest", skip=("sli_specification",))
    specification = first_block(given.get("sli_specification"))
    if slices := first_block(specification.get("time_slice")):
        body["sli_specification"] = {"time_slice": _time_slice(slices)}
    elif count := first_block(specification.get("count")):
        names = [f"{events}_events_formula" for events in ("good", "bad", "total")]
        formulas = {name: {"formula": count.pop(name)} for name in names if count.get(name)}
        body["sli_specification"] = {"count": {**formulas, "queries": _metric_queries(count.get("queries"))}}
    return Kind.SLO, body


def _time_slice(given: Block) -> dict[str, Any]:
    query = first_block(given.get("query"))
    formulas = [take(formula, "v1.SLOFormula") for formula in blocks(query.get("formula"))]
    condition = take(given, "v1.SLOTimeSliceCondition", skip=("query",))
    return {"query": {"formulas": formulas, "queries": _metric_queries(query.get("query"))}, **condition}


def _metric_queries(given: Any) -> list[dict[str, Any]]:
    metrics = [metric for block in blocks(given) for metric in blocks(block.get("metric_query"))]
    return [take(metric, "v1.FormulaAndFunctionMetricQueryDefinition") for metric in metrics]


def _downtime(given: Block) -> tuple[Kind, dict[str, Any]]:
    # Unlike older resources, this one has its single blocks as mappings.
    given.update({name: [value] for name, value in given.items() if isinstance(value, dict)})
    body = take(given, "v2.DowntimeCreateRequestAttributes", skip=("monitor_identifier",))
    for attribute, field, name in (
        ("monitor_identifier", "monitor_identifier", "MonitorIdentifierTags"),
        ("monitor_identifier", "monitor_identifier", "MonitorIdentifierId"),
        ("one_time_schedule", "schedule", "ScheduleOneTimeCreateUpdateRequest"),
        ("recurring_schedule", "schedule", "ScheduleRecurrencesCreateRequest"),
    ):
        if taken := take(first_block(given.get(attribute)), f"v2.Downtime{name}"):
            body[field] = taken
    return Kind.DOWNTIME, body


def _json(kind: Kind, attribute: str) -> Callable[[Block], tuple[Kind, dict[str, Any]] | None]:
    def convert(given: Block) -> tuple[Kind, dict[str, Any]] | None:
        try:
            body = json.loads(given.pop(attribute))
        except KeyError, TypeError, ValueError:
            return None
        return (kind, body) if isinstance(body, dict) else None

    return convert


def _synthetics(given: Block) -> tuple[Kind, dict[str, Any]] | None:
    """Take the body of an HTTP test out of its attributes; return None for any other test."""
    if given.get("type") != "api" or given.get("subtype") not in {"http", None, ""}:
        return None
    request = take(first_block(given.get("request_definition")), "v1.SyntheticsTestRequest")
    for name in ("headers", "query"):
        if values := given.pop(f"request_{name}", None):
            request[name] = values
    return Kind.SYNTHETICS, {
        "subtype": "http",
        "message": "",
        **take(given, "v1.SyntheticsAPITest"),
        "config": {"request": request, "assertions": [_assertion(block) for block in blocks(given.get("assertion"))]},
        "options": take(first_block(given.get("options_list")), "v1.SyntheticsTestOptions"),
    }


def _assertion(given: Block) -> dict[str, Any]:
    if given.get("type") == "javascript":
        return take(given, "v1.SyntheticsAssertionJavascript")
    assertion = take(given, "v1.SyntheticsAssertionTarget")
    if str(assertion.get("target")).isdecimal():
        # Terraform's state has every target as a string, but Datadog expects numbers.
        assertion["target"] = int(assertion["target"])
    for name, reference in _TARGETS.items():
        if target := take(first_block(given.get(name)), reference):
            assertion["target"] = target
    return assertion


_CONVERTERS: dict[str, Callable[[Block], tuple[Kind, dict[str, Any]] | None]] = {
    "datadog_monitor": _monitor,
    "datadog_monitor_json": _json(Kind.MONITOR, "monitor"),
    "datadog_service_level_objective": _slo,
    "datadog_dashboard_json": _json(Kind.DASHBOARD, "dashboard"),
    "datadog_downtime_schedule": _downtime,
    "datadog_synthetics_test": _synthetics,
}
