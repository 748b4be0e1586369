"""`version: datadog/v1`: the fields of Sloth's specs, with Datadog queries."""

from collections.abc import Mapping
from dataclasses import field
from typing import Annotated

from sightline_core.diagnostics import Diagnostic
from sightline_core.spec import Each, Range, read_spec, spec_class
from sightline_core.spec import Spec as ParsedSpec
from sightline_core.yaml_document import Located, Path
from sightline_slo.model import Backend, Places, Slo, Spec
from sightline_slo.specs import Context
from sightline_slo.specs.common import locate_labels, read_tests
from sightline_slo.specs.native.alerting import read_alerts, read_budget_alert, read_delay
from sightline_slo.specs.native.sli import read_events
from sightline_slo.specs.native.spec import CODES, AlertingSpec, CountsSpec, Duration, Name, TestSpec
from sightline_slo.specs.variables import fill
from sightline_slo.windows import DATADOG, catalogues

VERSION = "datadog/v1"


@spec_class
class SliSpec:
    """Queries that count events."""

    events: CountsSpec


@spec_class
class SloSpec:
    """One SLO."""

    name: Name
    objective: float
    sli: SliSpec
    description: str = ""
    period: Duration | None = None
    labels: Mapping[str, str] = field(default_factory=dict)
    alerting: AlertingSpec = AlertingSpec()
    tests: Annotated[tuple[TestSpec, ...], Range(least=1)] = ()


@spec_class
class FileSpec:
    """A file of SLOs."""

    service: Name
    slos: Annotated[tuple[SloSpec, ...], Each(), Range(least=1)]
    labels: Mapping[str, str] = field(default_factory=dict)
    vars: Mapping[str, str] = field(default_factory=dict)


def read(document: Located, context: Context, findings: list[Diagnostic]) -> Spec | None:
    """Return the valid SLOs of a file; see `Reader.read`."""

    def is_query(path: Path) -> bool:
        return str(path[-1]).endswith("_query")

    filled = fill(document, context.variables, findings, where=is_query)
    spec = read_spec(FileSpec, filled, findings, CODES, version=VERSION, nulls=True)
    if spec is None:
        return None
    slos = tuple(_slo(spec, slo, context) for slo in spec.value.slos)
    return Spec(VERSION, slos, spec.value.labels, document.span.file)


def _slo(spec: ParsedSpec[FileSpec], slo: SloSpec, context: Context) -> Slo:
    period_s = slo.period or context.default_period_s
    table = catalogues()[DATADOG].get(period_s)
    places = Places(
        spec.span(slo),
        spec.span(slo, "name"),
        spec.span(slo, "objective"),
        spec.span(slo, "period"),
        locate_labels(spec, spec.value, slo),
    )
    tests = read_tests(spec, slo.tests, context.variables)
    return Slo(
        spec.value.service,
        slo.name,
        float(slo.objective),
        period_s,
        slo.description.strip(),
        {**spec.value.labels, **slo.labels},
        {Backend.DATADOG: read_events(spec, slo.sli.events)},
        "events",
        slo.alerting.name or slo.name,
        read_alerts(spec, slo.alerting),
        table.windows if table else (),
        lambda: places,
        budget_alert=read_budget_alert(slo.alerting),
        tests=tests,
        skipped_tests=len(slo.tests) - len(tests),
        evaluation_delay_s=read_delay(spec, slo.alerting),
    )
