"""Reads a Terraform state (version 4) or the output of `terraform show -json`."""

from __future__ import annotations

import json
from copy import deepcopy
from typing import TYPE_CHECKING, Any

from sightline_datadog.documents import Kind
from sightline_datadog.importing.compose import slug
from sightline_datadog.importing.imported_object import ImportedObject
from sightline_datadog.importing.terraform_blocks import blocks, first_block, list_remaining, take
from sightline_datadog.importing.terraform_synthetics import test_body

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator, Mapping

    Attributes = dict[str, Any]

_VARIABLES = {
    "event_query": "Event",
    "cloud_cost_query": "Cost",
    "data_quality_query": "DataQuality",
    "aggregate_augmented_query": "AggregateAugmented",
    "aggregate_filtered_query": "AggregateFiltered",
    "data_jobs_query": "DataJobs",
}
"""The blocks of a monitor's `variables` in the order in which the provider sends them, and their schemas."""


def is_state(content: Any) -> bool:
    """Whether the content of a file is a Terraform state."""
    return (
        isinstance(content, dict) and "terraform_version" in content and ("resources" in content or "values" in content)
    )


def read_terraform(content: Mapping[str, Any]) -> tuple[list[ImportedObject], list[str]]:
    """Return the objects of a state, and messages about the resources and attributes that are not imported."""
    found, skipped = [], []
    for resource_type, name, original in _resources(content):
        attributes = deepcopy(original)
        identity = str(attributes.pop("id", None) or "")
        convert = _CONVERTERS.get(resource_type)
        converted = convert(attributes) if convert else None
        if converted is None:
            skipped.append(f"{resource_type}.{name} not imported")
            continue
        kind, body = converted
        found.append(ImportedObject(kind, {**body, "id": identity}, slug(name)))
        if remaining := dict.fromkeys(list_remaining(attributes)):
            skipped.append(f"{resource_type}.{name}: attributes not imported: {', '.join(remaining)}")
    return found, skipped


def _resources(content: Mapping[str, Any]) -> Iterator[tuple[str, str, Attributes]]:
    """Yield the type, name and attributes of every managed Datadog resource."""
    for each in content.get("resources") or ():
        if each.get("mode") == "managed" and str(each.get("type")).startswith("datadog_"):
            for instance in each["instances"]:
                index = instance.get("index_key")
                yield each["type"], each["name"] + ("" if index is None else f"-{index}"), instance["attributes"]
    yield from _module((content.get("values") or {}).get("root_module") or {})


def _module(module: Mapping[str, Any]) -> Iterator[tuple[str, str, Attributes]]:
    for each in module.get("resources") or ():
        if each.get("mode") == "managed" and str(each.get("type")).startswith("datadog_"):
            index = each.get("index")
            yield each["type"], each["name"] + ("" if index is None else f"-{index}"), each["values"]
    for child in module.get("child_modules") or ():
        yield from _module(child)


def _monitor(given: Attributes) -> tuple[Kind, dict[str, Any]]:
    # Unlike elsewhere, `false` is what the provider sends for these.
    options: dict[str, Any] = {
        name: False for name in ("require_full_window", "enable_logs_sample") if given.get(name) is False
    }
    window = first_block(first_block(given.get("scheduling_options")).get("evaluation_window"))
    on_the_hour = window.get("hour_starts") == 0 and not window.get("day_starts") and not window.get("month_starts")
    options |= take(given, "v1.MonitorOptions", skip=("variables",))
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


def _slo(given: Attributes) -> tuple[Kind, dict[str, Any]] | None:
    body = take(given, "v1.ServiceLevelObjectiveRequest", skip=("sli_specification",))
    if specification := first_block(given.get("sli_specification")):
        slices = first_block(specification.get("time_slice"))
        if not slices:
            return None
        body["sli_specification"] = {"time_slice": _time_slice(slices)}
    return Kind.SLO, body


def _time_slice(given: Attributes) -> dict[str, Any]:
    query = first_block(given.get("query"))
    formulas = [take(formula, "v1.SLOFormula") for formula in blocks(query.get("formula"))]
    queries = [
        take(metric, "v1.FormulaAndFunctionMetricQueryDefinition")
        for block in blocks(query.get("query"))
        for metric in blocks(block.get("metric_query"))
    ]
    condition = take(given, "v1.SLOTimeSliceCondition", skip=("query",))
    return {"query": {"formulas": formulas, "queries": queries}, **condition}


def _json(kind: Kind, attribute: str) -> Callable[[Attributes], tuple[Kind, dict[str, Any]] | None]:
    def convert(given: Attributes) -> tuple[Kind, dict[str, Any]] | None:
        try:
            body = json.loads(given.pop(attribute))
        except (KeyError, TypeError, ValueError):
            return None
        return (kind, body) if isinstance(body, dict) else None

    return convert


def _synthetics(given: Attributes) -> tuple[Kind, dict[str, Any]] | None:
    body = test_body(given)
    return (Kind.SYNTHETICS, body) if body else None


_CONVERTERS: dict[str, Callable[[Attributes], tuple[Kind, dict[str, Any]] | None]] = {
    "datadog_monitor": _monitor,
    "datadog_monitor_json": _json(Kind.MONITOR, "monitor"),
    "datadog_service_level_objective": _slo,
    "datadog_dashboard_json": _json(Kind.DASHBOARD, "dashboard"),
    "datadog_synthetics_test": _synthetics,
}
