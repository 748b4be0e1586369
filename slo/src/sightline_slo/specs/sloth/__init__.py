"""Reads Sloth's `version: prometheus/v1` and `kind: PrometheusServiceLevel`, which has the same fields in camel case.

Unknown fields are errors here. `sightline_slo.sloth` reads the specs as Sloth does.
"""

from collections.abc import Mapping
from dataclasses import field, replace
from typing import TYPE_CHECKING, Annotated, Any, ClassVar

from sightline_core.diagnostics import Diagnostic
from sightline_core.spec import Each, Named, Pattern, Range, read_spec, spec_class
from sightline_core.spec import Spec as ParsedSpec
from sightline_core.yaml_document import Located, Path
from sightline_slo.files.kubernetes import MetadataSpec
from sightline_slo.model import Alert, Backend, Events, KubernetesMeta, Places, Ratio, Severity, Sli, Slo, Spec, Window
from sightline_slo.sloth.go.formats import as_text
from sightline_slo.specs import codes
from sightline_slo.specs.common import locate_labels
from sightline_slo.specs.native.sli import call_plugin, describe_slo, read_query
from sightline_slo.specs.native.spec import CODES, PluginSpec, RawSpec
from sightline_slo.windows import DATADOG, GOOGLE, catalogues

if TYPE_CHECKING:
    from sightline_slo.specs import Context

METRICSQL = "sloth.dev/contrib/validate_victoria_metrics/v1"
"""Specs with this plugin have queries in VictoriaMetrics' MetricsQL instead of PromQL."""

Strings = Mapping[str, str]
SlothName = Annotated[
    str,
    Pattern(
        "[A-Za-z0-9][-A-Za-z0-9_.]*[A-Za-z0-9]",
        "Sloth requires at least two characters",
        "use letters, digits, `-`, `_` and `.`, with a letter or a digit at both ends",
        codes.BAD_NAME,
    ),
]

VERSION = "prometheus/v1"

CRD_VERSION = "sloth.slok.dev/v1/PrometheusServiceLevel"


@spec_class
class ChainedSpec:
    """A plugin in a chain, with any configuration."""

    id: str
    config: Any = None
    priority: float | None = None


@spec_class
class ChainSpec:
    """A chain of SLO plugins, which only `sightline slo sloth` runs."""

    override_previous: Annotated[bool, Named("overridePrevious")] = False
    chain: tuple[ChainedSpec, ...] = ()


@spec_class
class CountsSpec:
    """PromQL that counts events."""

    error_query: str
    total_query: str


@spec_class
class SliSpec:
    """The service level indicator."""

    ONE_OF: ClassVar = ("events", "raw", "plugin")

    events: CountsSpec | None = None
    raw: RawSpec | None = None
    plugin: PluginSpec | None = None


@spec_class
class AlertSpec:
    """The alerts of one severity."""

    disable: bool = False
    labels: Strings = field(default_factory=dict)
    annotations: Strings = field(default_factory=dict)


@spec_class
class AlertingSpec:
    """The alerts of an SLO."""

    name: str = ""
    labels: Strings = field(default_factory=dict)
    annotations: Strings = field(default_factory=dict)
    page_alert: AlertSpec = field(default_factory=AlertSpec)
    ticket_alert: AlertSpec = field(default_factory=AlertSpec)


@spec_class
class SloSpec:
    """One SLO."""

    name: SlothName
    objective: float
    sli: SliSpec
    alerting: AlertingSpec
    description: str = ""
    labels: Strings = field(default_factory=dict)
    plugins: ChainSpec = field(default_factory=ChainSpec)


@spec_class
class HeadSpec:
    """A service and its SLOs."""

    service: SlothName
    slos: Annotated[tuple[SloSpec, ...], Each(), Range(least=1)]
    labels: Strings = field(default_factory=dict)
    slo_plugins: ChainSpec = field(default_factory=ChainSpec)


def choose_windows(context: Context, period_s: int) -> tuple[Window, ...]:
    """Return the windows of a period: Google's, as in Sloth, unless other ones were set with `--windows`."""
    table = context.catalogue.get(period_s)
    if table is None or table.catalogue == DATADOG:
        table = catalogues()[GOOGLE].get(period_s)
    return table.windows if table else ()


def _slo(spec: ParsedSpec[Any], head: HeadSpec, slo: SloSpec, context: Context) -> Slo:
    kind, sli = _sli(spec, head, slo, context)
    inherited = () if slo.plugins.override_previous else head.slo_plugins.chain
    metricsql = any(plugin.id == METRICSQL for plugin in (*inherited, *slo.plugins.chain))
    alerts = _alerts(slo.alerting)
    if not slo.alerting.name and any(alert.enabled for alert in alerts.values()):
        span = spec.span(slo, "alerting")
        spec.report(codes.MISSING_KEY, "missing field `name`: Sloth requires it for alerts", span, help="add `name:`")
    at = spec.span(slo)
    labels = locate_labels(spec, head, slo)
    sli_at = spec.key_span(slo, "sli", kind)
    places = Places(at, spec.span(slo, "name"), spec.span(slo, "objective"), at.narrowed(0, 1), labels, sli_at)
    return Slo(
        head.service,
        slo.name,
        float(slo.objective),
        context.default_period_s,
        slo.description.strip(),
        {**head.labels, **slo.labels},
        {} if sli is None else {Backend.PROMETHEUS: sli},
        kind,
        slo.alerting.name or slo.name,
        alerts,
        choose_windows(context, context.default_period_s),
        lambda: places,
        metricsql=metricsql and sli is not None,
    )


def _sli(spec: ParsedSpec[Any], head: HeadSpec, slo: SloSpec, context: Context) -> tuple[str, Sli | None]:
    """Return the kind of SLI and the SLI; None for a plugin if no directory of plugins was set."""
    part = slo.sli
    if part.events is not None:
        bad, total = (read_query(spec, part.events, name) for name in ("error_query", "total_query"))
        return "events", Events(bad, None, total)
    if part.raw is not None:
        return "raw", Ratio(read_query(spec, part.raw, "error_ratio_query"))
    if part.plugin is None or not context.plugins:
        return "plugin", None
    meta = describe_slo(head.service, slo.name, slo.objective)
    return "plugin", call_plugin(spec, part.plugin, meta, {**head.labels, **slo.labels}, context.plugins)


def _alerts(part: AlertingSpec) -> dict[Severity, Alert]:
    return {
        severity: Alert(not own.disable, {**part.labels, **own.labels}, {**part.annotations, **own.annotations})
        for severity, own in ((Severity.PAGE, part.page_alert), (Severity.TICKET, part.ticket_alert))
    }


def read(document: Located, context: Context, findings: list[Diagnostic]) -> Spec | None:
    """Return the SLOs of a file or of a Kubernetes object; see `Reader.read`."""
    if document.value.get("version") != VERSION:
        return _read_object(document, context, findings)
    spec = read_spec(
        HeadSpec, _convert_labels(_without_extensions(document)), findings, CODES, version=VERSION, nulls=True
    )
    if spec is None:
        return None
    slos = tuple(_slo(spec, spec.value, slo, context) for slo in spec.value.slos)
    return Spec(VERSION, slos, spec.value.labels, document.span.file)


def _without_extensions(document: Located) -> Located:
    """Return a document without `x-name:`, under which users write parts that they repeat by aliases."""
    kept = {name: value for name, value in document.value.items() if not name.startswith("x-")}
    return replace(document, value=kept) if len(kept) < len(document.value) else document


def _convert_labels(document: Located) -> Located:
    """Convert numbers and booleans in labels, annotations and options to strings, as Sloth does."""
    changed: list[Path] = []

    def text(value: Any, path: Path) -> Any:
        if isinstance(value, dict):
            return {name: text(item, (*path, name)) for name, item in value.items()}
        if isinstance(value, list):
            return [text(item, (*path, index)) for index, item in enumerate(value)]
        if isinstance(value, str) or not {"labels", "annotations", "options"} & set(path[-2:-1]):
            return value
        changed.append(path)
        return "" if value is None else as_text(value)

    value = text(document.value, ())
    return document.changed(value, changed) if changed else document


@spec_class
class ObjectSpec:
    """The Kubernetes object."""

    spec: HeadSpec
    api_version: str = ""
    kind: str = ""
    metadata: MetadataSpec | None = None


def _read_object(document: Located, context: Context, findings: list[Diagnostic]) -> Spec | None:
    spec = read_spec(ObjectSpec, document, findings, CODES, camel=True, nulls=True)
    if spec is None:
        return None
    head, own = spec.value.spec, spec.value.metadata
    meta = None if own is None else KubernetesMeta(own.name, own.namespace, own.labels, own.annotations)
    slos = tuple(_slo(spec, head, slo, context) for slo in head.slos)
    return Spec(CRD_VERSION, slos, head.labels, document.span.file, meta)
