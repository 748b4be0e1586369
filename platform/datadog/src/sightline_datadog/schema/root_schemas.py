"""Maps each kind of document to its schema in Datadog's specifications."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from sightline_datadog.documents import Kind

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


def root(kind: Kind, body: Mapping[str, Any]) -> str | None:
    """Return the name of the schema of a body; None if its type is unknown."""
    roots = ROOTS[kind]
    return roots.get("") or roots.get(str(body.get(BY_TYPE)))
