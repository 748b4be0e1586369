"""Loads the compiled specifications from `vendor.json`, and finds the schema of each document and field."""

import json
from collections.abc import Mapping, Sequence
from functools import cache
from pathlib import Path
from typing import Any

from sightline_datadog.documents import Kind
from sightline_datadog.schema import validator

Shape = dict[str, Any] | None
"""The compiled schema of a value; None if the specification does not describe it."""

WIDGET = "v1.WidgetDefinition"
FILE = Path(__file__).with_name("vendor.json")

BY_TYPE = "type"
"""The field that selects the schema if a kind has several."""

ROOTS: dict[Kind, dict[str, str]] = {
    Kind.METRIC: {"": "v2.MetricTagConfigurationCreateAttributes"},
    Kind.SLO: {"": "v1.ServiceLevelObjectiveRequest"},
    Kind.SLO_CORRECTION: {"": "v1.SLOCorrectionCreateRequestAttributes"},
    Kind.MONITOR: {"": "v1.Monitor"},
    Kind.SYNTHETICS: {
        "api": "v1.SyntheticsAPITest",
        "browser": "v1.SyntheticsBrowserTest",
        "mobile": "v1.SyntheticsMobileTest",
    },
    Kind.DOWNTIME: {"": "v2.DowntimeCreateRequestAttributes"},
    Kind.NOTIFICATION_RULE: {"": "v2.MonitorNotificationRuleAttributes"},
    Kind.POWERPACK: {"": "v2.PowerpackAttributes"},
    Kind.DASHBOARD: {"": "v1.Dashboard"},
    Kind.GATE: {"": "v2.CreateDeploymentGateParamsDataAttributes"},
    Kind.GATE_RULE: {"": "v2.CreateDeploymentRuleParamsDataAttributes"},
}

LENIENT = frozenset({"v1.Widget", "v2.PowerpackInnerWidgets", "v2.PowerpackGroupWidget"})
"""Inside of these, unknown fields and values are only warnings, because the specification of widgets is incomplete:
real dashboards have fields such as `color_order` and `order_reverse`, which it does not list."""


class Walker:
    """Resolves references and unions."""

    def __init__(self, types: dict[str, Any]) -> None:
        self._types = types

    def shape(self, given: Any, value: Any) -> Shape:
        """Return the schema that applies to a value; of a union, the member that matches it."""
        while isinstance(given, str):
            given = self._types[given]
        if given is None or given["is"] in {"anything", "mapping"}:
            return None
        if given["is"] != "either":
            return dict(given)
        return self._member(given, value)

    def _member(self, given: dict[str, Any], value: Any) -> Shape:
        candidates: Sequence[int] = range(len(given["members"]))
        if given.get("by") and isinstance(value, dict):
            matching = given["told"].get(str(value.get(given["by"])))
            candidates = candidates if matching is None else [*matching, *given["others"]]
        shapes = [self.shape(given["members"][index], value) for index in candidates]
        fitting = [shape for shape in shapes if shape is not None and fits(shape, value)]
        if not isinstance(value, dict):
            return fitting[0] if fitting else None
        # The member that has most of the value's fields.
        return max(fitting, key=lambda shape: len(value.keys() & shape["has"].keys()), default=None)


def fits(shape: Shape, value: Any) -> bool:
    """Whether a value has the type of a shape, regardless of its content."""
    if shape is None:
        return False
    wanted = {dict: "object", list: "list", str: "text", bool: "flag"}.get(type(value))
    return shape["is"] == wanted or (wanted is None and shape["is"] in {"number", "integer"})


class Schema:
    """The compiled specifications. Nodes are created when they are first needed."""

    def __init__(self, text: str) -> None:
        content = json.loads(text)
        self.release: str = content["release"]
        self._types: dict[str, Any] = content["types"]
        # Datadog also refuses a position that lacks a field: DataDog/terraform-provider-datadog#3750.
        self._firm = {"v1.WidgetLayout", *(name for name in self._types[WIDGET]["members"] if isinstance(name, str))}
        self.walker = Walker(self._types)
        self._made: dict[str, validator.Node] = {}

    def node(self, name: str) -> validator.Node:
        """Return the node of a schema by name."""
        node = self._made.get(name)
        if node is None:
            node = validator.make(self._types[name], self.node, lenient=name in LENIENT, firm=name in self._firm)
            self._made[name] = node
        return node


@cache
def schema() -> Schema:
    """Return the specifications that are part of this package."""
    return Schema(FILE.read_text(encoding="utf-8"))


def root(kind: Kind, body: Mapping[str, Any]) -> str | None:
    """Return the name of the schema of a body; None if its type is unknown."""
    roots = ROOTS[kind]
    return roots.get("") or roots.get(str(body.get(BY_TYPE)))
