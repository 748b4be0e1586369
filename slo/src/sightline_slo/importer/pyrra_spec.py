"""The fields of Pyrra's `kind: ServiceLevelObjective`."""

from collections.abc import Mapping
from dataclasses import field
from typing import Annotated, Any, ClassVar, Literal

from sightline_core.durations import Form
from sightline_core.spec import Named, Pattern, spec_class
from sightline_slo.files.kubernetes import MetadataSpec
from sightline_slo.specs import codes

PROMETHEUS = Form(("ms", "s", "m", "h", "d", "w", "y"), "[0-9]{1,9}", several=True)
"""https://prometheus.io/docs/prometheus/latest/querying/basics/#float-literals-and-time-durations."""
_DURATION = f"(?:{PROMETHEUS.pattern})+"
Window = Annotated[str, Pattern(_DURATION, help="write it such as 28d", code=codes.BAD_DURATION)]
Latency = Annotated[str, Pattern(_DURATION, help="write it such as 200ms", code=codes.BAD_DURATION)]


@spec_class
class QuerySpec:
    """A metric selector."""

    metric: str


@spec_class
class RatioSpec:
    """The share of failed requests."""

    errors: QuerySpec
    total: QuerySpec
    grouping: tuple[str, ...] = ()


@spec_class
class LatencySpec:
    """The share of fast requests, measured by a classic histogram."""

    success: QuerySpec
    total: QuerySpec
    grouping: tuple[str, ...] = ()


@spec_class
class NativeLatencySpec:
    """The share of fast requests, measured by a native histogram."""

    total: QuerySpec
    latency: Latency
    grouping: tuple[str, ...] = ()


@spec_class
class GaugeSpec:
    """A gauge that is 1 for success and 0 for failure."""

    metric: str
    grouping: tuple[str, ...] = ()


@spec_class
class IndicatorSpec:
    """The indicator, one of four kinds."""

    ONE_OF: ClassVar = ("ratio", "latency", "latencyNative", "bool_gauge")

    ratio: RatioSpec | None = None
    latency: LatencySpec | None = None
    latency_native: NativeLatencySpec | None = None
    bool_gauge: Annotated[GaugeSpec | None, Named("bool_gauge")] = None


@spec_class
class AlertingSpec:
    """The settings of the alerts."""

    disabled: bool = False
    burnrates: bool = True
    absent: bool = True
    name: str = "ErrorBudgetBurn"
    absent_name: str = ""
    severities: Mapping[str, str] = field(default_factory=dict)


@spec_class
class ObjectiveSpec:
    """The field `spec`."""

    target: Annotated[str, Pattern(r"[0-9]+(\.[0-9]+)?", help='write it such as "99.9"')]
    window: Window
    indicator: IndicatorSpec
    description: str = ""
    alerting: AlertingSpec = AlertingSpec()
    partial_response_strategy: Annotated[str, Named("partial_response_strategy")] = ""
    performance_over_accuracy: bool = False
    rule_output: Mapping[str, Any] = field(default_factory=dict)


@spec_class
class ObjectSpec:
    """The Kubernetes object."""

    # Outside of Kubernetes, Pyrra reads files without the group, too.
    api_version: Literal["pyrra.dev/v1alpha1", "v1alpha1"]
    kind: Literal["ServiceLevelObjective"]
    metadata: MetadataSpec
    spec: ObjectiveSpec
