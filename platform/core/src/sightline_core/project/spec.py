"""The fields of `sightline.yaml`."""

from collections.abc import Mapping
from dataclasses import field
from typing import Annotated, Literal

from sightline_core.spec import Doc, Named, Pattern, Range, Scalar, as_duration, spec_class

VERSION = "sightline/project/v1"
NAME = r"[A-Za-z0-9_.-]+"
NAME_HELP = "use letters, digits and _ . -"
KINDS = (
    "service", "slo", "slo_correction", "monitor", "synthetics", "downtime", "notification_rule", "powerpack",
    "dashboard", "deployment_rule",
)  # fmt: skip
"""What `moved` and `removed` can name: a service, and the kinds of Datadog's objects that have an ownership mark."""
_ADDRESS = rf"(?:{'|'.join(KINDS)})\.\S+"
_ADDRESS_HELP = f"use KIND.KEY, such as slo.billing-availability; the kinds are {', '.join(KINDS)}"


Name = Annotated[str, Pattern(NAME, help=NAME_HELP)]
Location = Annotated[str, Pattern(r"[^\\\x00]+", help="use a path relative to this file, with / between folders")]
Locations = Location | tuple[Location, ...]
Seconds = Annotated[int, as_duration("use a duration such as 10m")]
NameSuffix = Annotated[
    str | None, Doc("Added to the names of SLOs and their alerts. Default: the environment, if there are several.")
]
Address = Annotated[str, Pattern(_ADDRESS, help=_ADDRESS_HELP)]
MovedAddress = Annotated[str, Pattern(rf"{_ADDRESS}|project\.{NAME}", help=f"{_ADDRESS_HELP} and project")]
SeriesLimit = Annotated[int, Range(least=0)]
Variables = Annotated[Mapping[str, Scalar], Doc("The values of ${name} in SLOs, monitors, dashboards and their tests.")]


@spec_class
class PrometheusSpec:
    """Prometheus, or a server with its API, such as Mimir, Thanos or VictoriaMetrics."""

    url: Annotated[str, Doc("The part before /api, such as http://localhost:9090.")]
    headers: Annotated[Mapping[str, Scalar], Doc("Sent with each request, such as a tenant's X-Scope-OrgID.")] = field(
        default_factory=dict
    )
    token_variable: Annotated[
        str,
        Pattern(r"[A-Za-z_][A-Za-z0-9_]*", help="use the name of an environment variable, without $"),
        Doc("The environment variable with the token. Default: SIGHTLINE_<SERVER>_TOKEN, if it is set."),
    ] = ""
    user: Annotated[Scalar, Doc("For basic authentication, with the token as the password.")] = Scalar("")


@spec_class
class LinkedServerSpec(PrometheusSpec):
    """Jaeger's query service, or one replica of Alertmanager."""

    public_url: Annotated[str, Doc("Its address for browsers, to which messages link. Default: `url`.")] = ""


Replicas = LinkedServerSpec | tuple[LinkedServerSpec, ...]


@spec_class
class EnvironmentSpec:
    """An environment."""

    project: Annotated[Name, Doc("The project name that owns its objects. Default: <name>-<environment>.")] = ""
    vars: Variables = field(default_factory=dict)
    prometheus: Annotated[PrometheusSpec | None, Doc("Its server. Default: the project's.")] = None
    jaeger: Annotated[LinkedServerSpec | None, Doc("Its Jaeger. Default: the project's.")] = None
    alertmanager: Annotated[Replicas, Doc("Its Alertmanager. Default: the project's.")] = ()


@spec_class
class PartSpec:
    """A file or folder whose objects are pushed."""

    path: Annotated[Location, Doc("Relative to this file.")]
    project: Annotated[str, Doc("The project name that owns its objects, such as journeys-${env}.")] = ""
    environments: Annotated[tuple[str, ...], Range(least=1), Doc("Only in these environments. Default: all.")] = ()


@spec_class
class SlosSpec(PartSpec):
    """SLO specs, with the options of `sightline slo push`."""

    backend: Annotated[Literal["datadog", "prometheus"], Doc("`sightline render` writes those for Prometheus.")] = (
        "datadog"
    )
    include: Annotated[tuple[str, ...], Doc("Regular expressions: only read files whose path matches.")] = ()
    exclude: Annotated[tuple[str, ...], Doc("Regular expressions: skip files whose path matches.")] = ()
    plugins: Annotated[tuple[Location, ...], Doc("Folders of SLI plugins.")] = ()
    windows: Annotated[tuple[Location, ...], Doc("Custom alert windows (Sloth's AlertWindows).")] = ()
    default_period: Annotated[Seconds, Doc("The period of SLOs without one. Default: 30d.")] = 30 * 86400
    name_suffix: NameSuffix = None


@spec_class
class GateSpec:
    """Datadog's deployment gates for all SLOs, with the options of `sightline slo gates`."""

    env: Annotated[str, Doc("The environment of the deployments. Default: ${env}.")] = "${env}"
    environments: Annotated[tuple[str, ...], Range(least=1), Doc("Only in these environments. Default: all.")] = ()
    identifier: Annotated[Name, Doc("Tells several gates of one service and environment apart.")] = "default"
    severities: Annotated[
        tuple[Literal["page", "ticket"], ...], Range(least=1), Doc("The alerts that fail a gate.")
    ] = ("page",)
    watch: Annotated[Seconds, Doc("The time without alerts that is required, such as 10m. 0 is a single check.")] = 0
    warmup: Annotated[Seconds, Doc("How long to wait before watching, such as 2m.")] = 0
    allow_no_data: Annotated[bool, Doc("Whether a monitor without data passes.")] = False
    dry_run: Annotated[bool, Doc("Whether the gate only reports, and stops no deployment.")] = False


@spec_class
class DashboardsSpec(PartSpec):
    """A folder of dashboards in Python."""

    source: Annotated[str, Doc("The name of the folder in Datadog. Default: its repository and path.")] = ""


@spec_class
class JourneysSpec(PartSpec):
    """A folder of journeys and probes, with the options of `sightline journeys monitors`."""

    env: Annotated[str, Doc("The tag `env` of the runners. Default: ${env}.")] = "${env}"
    locations: Annotated[tuple[str, ...], Doc("The locations that have a runner. Default: those of each check.")] = ()
    min_locations_failed: Annotated[int, Range(least=1), Doc("Page if this many locations fail, or all of fewer.")] = 2
    notify: Annotated[tuple[str, ...], Doc("The handles that the alerts notify. A variable may give several.")] = ()
    objective: Annotated[float, Range(above=0), Doc("The objective of each check's SLO, in percent.")] = 99.0
    slo: Annotated[bool, Doc("Whether each check gets an SLO.")] = True
    name_suffix: NameSuffix = None
    combine_as: Annotated[str, Doc("Page once for all checks, as the site with this name.")] = ""
    notify_tickets: Annotated[tuple[str, ...], Doc("Who gets the tickets of the SLOs.")] = ()


@spec_class
class PlatformSpec:
    """The specs that `sightline check` passes to the check of their area."""

    compliance: Locations = ()
    eks: Locations = ()
    kube: Locations = ()
    signing: Locations = ()
    vault: Locations = ()


@spec_class
class MoveSpec:
    """A new name of an object, a service or the project."""

    old: Annotated[MovedAddress, Named("from"), Doc("Such as slo.billing-uptime, service.billing or project.billing.")]
    new: Annotated[MovedAddress, Named("to"), Doc("The new name, of the same kind.")]


@spec_class
class CoverageSpec:
    """Which monitors and SLOs the tests must feed."""

    exclude: Annotated[tuple[str, ...], Doc("Patterns of the keys and metrics that tests cannot feed.")] = ()


@spec_class
class CardinalitySpec:
    """Limits for the series of custom metrics in one run of the tests, as Datadog counts them."""

    max_series: Annotated[SeriesLimit | None, Doc("The limit for all metrics together.")] = None
    max_series_per_metric: Annotated[SeriesLimit | None, Doc("The limit for a metric without its own.")] = None
    metrics: Annotated[
        Mapping[str, SeriesLimit], Doc("Limits by name or pattern. The tags of these metrics are accepted.")
    ] = field(default_factory=dict)


@spec_class
class AcceptedQuerySpec:
    """A known N+1 query."""

    endpoint: Annotated[str, Doc("The endpoint or task as the report names it, or a pattern with *.")]
    table: Annotated[str, Doc("The table that the report names, or a pattern with *.")]


@spec_class
class NPlusOneSpec:
    """Which repeated queries fail `sightline run --fail-on n-plus-one`."""

    min_count: Annotated[int, Range(least=2), Doc("So many equal SQL reads in one request or task are a finding.")] = 10
    accept: Annotated[tuple[AcceptedQuerySpec, ...], Doc("The findings that are listed, but do not fail.")] = ()


@spec_class
class ProjectSpec:
    """The whole file."""

    name: Annotated[Name, Doc("The project name, which marks its objects in Datadog.")]
    vars: Variables = field(default_factory=dict)
    environments: Annotated[Mapping[str, EnvironmentSpec], Doc("By name, which is also ${env}.")] = field(
        default_factory=dict
    )
    prometheus: Annotated[PrometheusSpec | None, Doc("The server of the SLOs with `backend: prometheus`.")] = None
    jaeger: Annotated[LinkedServerSpec | None, Doc("The traces in which `investigate` finds causes.")] = None
    alertmanager: Annotated[Replicas, Doc("The alerts that `investigate` explains. List each replica.")] = ()
    prometheus_rule_labels: Annotated[
        Mapping[str, Scalar],
        Doc("The labels of PrometheusRule objects, such as {release: monitoring}. Values may have variables."),
    ] = field(default_factory=dict)
    slos: Annotated[Location | SlosSpec | tuple[Location | SlosSpec, ...], Doc("SLO specs.")] = ()
    gates: Annotated[GateSpec | tuple[GateSpec, ...], Doc("Datadog's deployment gates for the SLOs.")] = ()
    monitors: Annotated[
        Location | PartSpec | tuple[Location | PartSpec, ...],
        Doc("Datadog documents of any kind and their *.test.yaml, with subfolders."),
    ] = ()
    dashboards: Annotated[
        Location | DashboardsSpec | tuple[Location | DashboardsSpec, ...], Doc("Dashboards in Python.")
    ] = ()
    journeys: Annotated[
        Location | JourneysSpec | tuple[Location | JourneysSpec, ...], Doc("Journeys and probes, for their monitors.")
    ] = ()
    external: Annotated[Locations, Doc("Terraform plans, Operator manifests and their tests. Never pushed.")] = ()
    platform: Annotated[PlatformSpec, Doc("Specs of the platform. Never pushed.")] = field(default_factory=PlatformSpec)
    moved: Annotated[tuple[MoveSpec, ...], Doc("New names. The objects keep their IDs in Datadog.")] = ()
    removed: Annotated[
        tuple[Address, ...], Doc("Reviewed deletions, such as service.search, which need no --allow-deletes.")
    ] = ()
    repository: Annotated[str, Doc("The name that objects record. Default: that of the Git remote `origin`.")] = ""
    coverage: Annotated[CoverageSpec, Doc("For `sightline run` and pytest.")] = field(default_factory=CoverageSpec)
    cardinality: Annotated[CardinalitySpec, Doc("Limits for custom metrics.")] = field(default_factory=CardinalitySpec)
    n_plus_one: Annotated[NPlusOneSpec, Doc("The limit for repeated queries.")] = field(default_factory=NPlusOneSpec)
