"""`--backend terraform`: one JSON file with resources of Terraform's Datadog provider."""

import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from sightline_datadog.documents import Document, Kind
from sightline_datadog.evaluate.monitor_options import longest_window
from sightline_datadog.query import parse_monitor_query
from sightline_datadog.sync.metric_tags import new_configuration
from sightline_slo.backends.datadog.documents import documents
from sightline_slo.backends.output import Loss, Output, to_json
from sightline_slo.backends.support import combined_windows
from sightline_slo.model import Backend, Slo, Spec

_SLO, _MONITOR = "datadog_service_level_objective", "datadog_monitor"
_METRIC, _CORRECTION = "datadog_metric_tag_configuration", "datadog_slo_correction"
_REFERENCE = re.compile(r"\$\{(slo|monitor):([^}]+)\}")


def _files(specs: Sequence[Spec]) -> Iterator[tuple[str, str]]:
    """Yield the file, unless there are no resources."""
    text = _text(specs)
    if text:
        yield "slo.tf.json", text


def _text(specs: Sequence[Spec]) -> str:
    """Return all resources; an empty text if there are none."""
    slos = [slo for spec in specs for slo in spec.slos if Backend.DATADOG in slo.sli]
    resources: dict[str, dict[str, Any]] = {}
    for document in documents(slos):
        kind, body = build_resource(document)
        resources.setdefault(kind, {})[_name(document.key)] = _replace_references(body)
    if not resources:
        return ""
    provider = {"datadog": {"source": "DataDog/datadog"}}
    return to_json({"terraform": {"required_providers": provider}, "resource": resources})


def build_resource(document: Document) -> tuple[str, dict[str, Any]]:
    """Return the type and the attributes of a document's resource, which still has references such as `${slo:key}`."""
    body = dict(document.body)
    match document.kind:
        case Kind.METRIC:
            return _METRIC, {**(new_configuration(document.key, body) or {}), "metric_name": document.key}
        case Kind.SLO:
            return _SLO, _objective(body)
        case Kind.SLO_CORRECTION:
            return _CORRECTION, body
        case _:
            return _MONITOR, _monitor(body)


def _objective(body: Mapping[str, Any]) -> dict[str, Any]:
    resource = {key: body[key] for key in ("type", "name", "description", "tags", "thresholds", "timeframe")}
    resource |= {key: body[key] for key in ("target_threshold", "warning_threshold") if key in body}
    if "monitor_ids" in body:
        return {**resource, "monitor_ids": body["monitor_ids"]}
    specification = body["sli_specification"]
    if "count" in specification:
        count = specification["count"]
        inner: dict[str, Any] = {
            key: count[key]["formula"] for key in ("good_events_formula", "total_events_formula")
        } | {"queries": [{"metric_query": _metric_query(query)} for query in count["queries"]]}
        return {**resource, "sli_specification": {"count": inner}}
    sliced = specification["time_slice"]
    query = {
        "formula": {"formula_expression": sliced["query"]["formulas"][0]["formula"]},
        "query": [{"metric_query": _metric_query(query)} for query in sliced["query"]["queries"]],
    }
    return {**resource, "sli_specification": {"time_slice": {**sliced, "query": query}}}


def _metric_query(query: Mapping[str, str]) -> dict[str, str]:
    return {"data_source": query["data_source"], "name": query["name"], "query": query["query"]}


def _monitor(body: Mapping[str, Any]) -> dict[str, Any]:
    options = _list_api_defaults(body) | body["options"]
    resource = {key: body[key] for key in ("type", "name", "query", "message", "tags", "priority") if key in body}
    resource |= {key: options[key] for key in options if key != "thresholds"}
    if "thresholds" in options:
        resource["monitor_thresholds"] = options["thresholds"]
    # The provider would validate the query with the API, which fails while the SLO does not exist.
    return {**resource, "validate": False}


def _list_api_defaults(monitor: Mapping[str, Any]) -> dict[str, Any]:
    """Return the API's defaults of the options that have others in the provider's `resource_datadog_monitor.go`.

    With the provider's `require_full_window`, a count of errors is not evaluated until they fill most of its window.
    """
    defaults: dict[str, Any] = {"require_full_window": False}
    if monitor["options"].get("notify_no_data"):
        query, _ = parse_monitor_query(monitor["type"], monitor["query"])
        if window_s := longest_window(query):
            defaults["no_data_timeframe"] = 2 * window_s // 60
    return defaults


def _replace_references(value: Any) -> Any:
    """Replace our references by Terraform's, and escape other texts that Terraform would interpolate."""
    if isinstance(value, str):
        parts, end = [], 0
        for match in _REFERENCE.finditer(value):
            parts += [
                escape_interpolation(value[end : match.start()]),
                _reference(_SLO if match[1] == "slo" else _MONITOR, match[2]),
            ]
            end = match.end()
        return "".join([*parts, escape_interpolation(value[end:])])
    if isinstance(value, dict):
        return {key: _replace_references(inner) for key, inner in value.items()}
    if isinstance(value, list):
        return [_replace_references(inner) for inner in value]
    return value


def escape_interpolation(text: str) -> str:
    """Return a text that Terraform shows as it is."""
    return text.replace("${", "$${").replace("%{", "%%{")


def _reference(kind: str, key: str) -> str:
    return f"${{{kind}.{_name(key)}.id}}"


def _name(key: str) -> str:
    name = re.sub(r"[^A-Za-z0-9_-]", "_", key)
    return name if name[0].isalpha() else f"_{name}"


def _losses(slo: Slo) -> list[Loss]:
    """Terraform updates the parts before it creates their composite monitor, and deletes that before it does."""
    if not combined_windows(slo):
        return []
    return [Loss("the order of changes that keeps it paging while `alerting.combine` is turned on or off")]


OUTPUT = Output(Backend.DATADOG, _files, _text, _losses)
