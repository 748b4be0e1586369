"""How long the monitors of an SLO wait for metrics that reach Datadog late.

Without a delay, the short window of a burn-rate alert on such a metric is always empty, and the alert never fires.
"""

from collections.abc import Mapping

from sightline_datadog.late_metrics import RECOMMENDED_DELAY_S, get_lateness_s
from sightline_slo.model import AlertMonitor, Backend, Severity, Sli, Slo, Window

MAX_DELAY_S = 86400


def list_late_metrics(sli: Sli | None) -> list[str]:
    """Return the metrics in the Datadog queries of an SLI that arrive late."""
    if sli is None:
        return []
    # Imported here because specs without Datadog queries do not need the parser.
    from sightline_datadog.query import parse_metric_query, tree

    expressions = [parse_metric_query(query.text)[0] for query in sli.queries]
    metrics = [part.metric for expression in expressions if expression for part in tree.queries(expression)]
    return [metric for metric in metrics if get_lateness_s(metric)]


def choose_delay_s(sli: Sli | None, given_s: int | None) -> int:
    """Return how long the monitors on the Datadog queries of an SLI wait: as the spec says, or else the default."""
    if given_s is not None:
        return given_s
    return RECOMMENDED_DELAY_S if list_late_metrics(sli) else 0


def choose_window_delay_s(slo: Slo, window: Window) -> int:
    """Return how long the monitors of a window wait. An option under `monitors:` overrides the SLO's delay."""
    names = [f"{window.severity}-{window.name}"]
    if window.severity is Severity.PAGE:
        names.append("page")
    for name in names:
        if (own_s := find_own_delay_s(slo.monitors, name)) is not None:
            return own_s
    return choose_delay_s(slo.sli.get(Backend.DATADOG), slo.evaluation_delay_s)


def find_own_delay_s(monitors: Mapping[str, AlertMonitor], name: str) -> int | None:
    """Return the delay among the options that `monitors:` gives one monitor; None without a valid one."""
    delay_s = monitors[name].options.get("evaluation_delay") if name in monitors else None
    return delay_s if isinstance(delay_s, int) and 0 <= delay_s <= MAX_DELAY_S else None


def estimate_lateness_s(slo: Slo) -> int:
    """Return how late the points of an SLO arrive. A spec that sets a delay knows better than the table."""
    if slo.evaluation_delay_s is not None:
        return slo.evaluation_delay_s
    return max(map(get_lateness_s, list_late_metrics(slo.sli.get(Backend.DATADOG))), default=0)
