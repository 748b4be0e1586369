"""SLOs and rules for the compatibility with Sloth. Plugins get these objects, and may change them."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Any

SLI_METRIC = "slo:sli_error:ratio_rate"
INFO_METRIC = "sloth_slo_info"
ID, NAME, SERVICE, WINDOW = "sloth_id", "sloth_slo", "sloth_service", "sloth_window"
DEFAULT_PERIOD_MS = 30 * 86_400_000


class SlothError(Exception):
    """An error that Sloth reports on standard error, with exit code 1."""


class SlothCrashError(Exception):
    """An error that crashes Sloth, with exit code 2: an OpenSLO objective without a target."""


@dataclass(slots=True)
class AlertMeta:
    """The alert of one severity."""

    disable: bool = True
    name: str = ""
    labels: Mapping[str, str] = field(default_factory=dict)
    annotations: Mapping[str, str] = field(default_factory=dict)


@dataclass(slots=True)
class PluginUse:
    """A plugin in a chain. Plugins with a negative priority run before the default ones."""

    id: str
    config: Any = None
    priority: int = 0


@dataclass(slots=True)
class Slo:
    """One SLO. `events` holds the error and the total query, `raw` the query of an error ratio."""

    id: str
    name: str
    service: str
    description: str
    objective: float
    period_ms: int
    labels: dict[str, str]
    events: tuple[str, str] | None = None
    raw: str | None = None
    page: AlertMeta = field(default_factory=AlertMeta)
    ticket: AlertMeta = field(default_factory=AlertMeta)
    override_plugins: bool = False
    plugins: list[PluginUse] = field(default_factory=list)


@dataclass(slots=True)
class KubernetesMeta:
    """The metadata of a Kubernetes object. Missing labels and annotations are None."""

    name: str = ""
    namespace: str = ""
    labels: dict[str, str] | None = None
    annotations: dict[str, str] | None = None


@dataclass(slots=True)
class Spec:
    """The SLOs of one document. `needs_check` is set if Sightline's strict reader may have findings."""

    mode: str
    version: str
    slos: list[Slo]
    kubernetes: KubernetesMeta | None = None
    needs_check: bool = False


@dataclass(slots=True)
class Rule:
    """A recording rule, if `record` is set, or an alerting rule, if `alert` is set."""

    record: str = ""
    alert: str = ""
    expr: str = ""
    for_ms: int = 0
    labels: dict[str, str] = field(default_factory=dict)
    annotations: dict[str, str] = field(default_factory=dict)


@dataclass(slots=True)
class Group:
    """A group of rules; the default name is set after all plugins have run."""

    name: str = ""
    interval_ms: int = 0
    rules: list[Rule] = field(default_factory=list)


@dataclass(slots=True)
class Rules:
    """All rules of an SLO."""

    sli: Group = field(default_factory=Group)
    metadata: Group = field(default_factory=Group)
    alerts: Group = field(default_factory=Group)
    extra: list[Group] = field(default_factory=list)

    @property
    def groups(self) -> list[Group]:
        """The groups that have rules, in the order of the file."""
        return [group for group in (self.sli, self.metadata, self.alerts, *self.extra) if group.rules]


@dataclass(frozen=True, slots=True)
class Pair:
    """The two windows of an alert in milliseconds, and its threshold: the burn rate `factor`."""

    short_ms: int
    long_ms: int
    budget_percent: float
    factor: float


@dataclass(frozen=True, slots=True)
class Windows:
    """The four pairs of windows for an SLO period."""

    period_ms: int
    page_quick: Pair
    page_slow: Pair
    ticket_quick: Pair
    ticket_slow: Pair

    @property
    def all_ms(self) -> list[int]:
        """All windows without duplicates, the shortest first."""
        pairs = (self.page_quick, self.page_slow, self.ticket_quick, self.ticket_slow)
        return sorted({window_ms for pair in pairs for window_ms in (pair.short_ms, pair.long_ms)})


@dataclass(slots=True)
class Info:
    """The labels of `sloth_slo_info` about the generator."""

    version: str
    mode: str
    spec: str


@dataclass(slots=True)
class Request:
    """The input of a plugin."""

    info: Info
    slo: Slo
    windows: Windows
    kubernetes: KubernetesMeta | None = None


@dataclass(slots=True)
class Result:
    """An SLO after all plugins, and its rules."""

    slo: Slo
    rules: Rules


Process = Callable[[Request, Rules], None]
SliPlugin = Callable[[dict[str, str], dict[str, str], dict[str, str]], str]
