"""The common part of `status` and `gate`: read the status of SLOs from Datadog or Prometheus."""

import os
import time
from collections.abc import Callable, Mapping, Sequence
from typing import TYPE_CHECKING, Any

import click

from sightline_core.console import Console
from sightline_core.lookup_indexes import group_by
from sightline_slo.commands._options import env_option

if TYPE_CHECKING:
    from sightline_datadog.transport import Transport
    from sightline_slo.commands._slo_selection import Selection
    from sightline_slo.status.model import SloStatus


def source_options(function: Callable[..., Any]) -> Callable[..., Any]:
    """Add the argument SPECS and the options --var, --env, --project and --prometheus."""
    for option in (
        click.option("--prometheus", metavar="URL", help="Read from this Prometheus server. Default: the project's."),
        click.option("--project", envvar="SIGHTLINE_PROJECT", help="Limit to objects with this ownership tag."),
        env_option,
        click.option("--var", "variables", multiple=True, metavar="NAME=VALUE", help="Set a variable. Repeatable."),
        click.argument("specs", nargs=-1),
    ):
        function = option(function)
    return function


def read_statuses(
    selection: Selection, console: Console, *, history: bool, burn_rates: bool, declared: bool
) -> tuple[list[SloStatus], str, int]:
    """Return the status of each selected SLO, worst first, the names of the sources and the Unix time.

    SLOs of SPECS that a source does not have are added as not found; with `declared`, those of the project too.

    Raises:
        SightlineError: a source did not answer, or the specs have errors.
    """
    from sightline_slo.commands._prometheus_selection import find_slos
    from sightline_slo.status import prometheus
    from sightline_slo.status.model import worst_first

    now = int(time.time())
    statuses: list[SloStatus] = []
    sources = []
    if selection.reads_datadog:
        expected = selection.list_declared(console) if declared or selection.specs else []
        statuses, host = _read_with_figures(selection, expected, console, now, history=history, burn_rates=burn_rates)
        sources.append(host)
    for found in find_slos(selection, console, now):
        statuses += [*prometheus.read(found.api, found.slos, now, history=history), *found.missing]
        sources.append("Prometheus")
    return worst_first(statuses), " and ".join(dict.fromkeys(sources)), now


def _read_with_figures(
    selection: Selection, declared: Sequence[SloStatus], console: Console, now: int, *, history: bool, burn_rates: bool
) -> tuple[list[SloStatus], str]:
    from sightline_datadog import settings
    from sightline_datadog.transport import ClientTransport
    from sightline_slo.status import datadog_ages, datadog_history

    target = settings.resolve(os.environ)
    transport = ClientTransport(target)
    statuses = datadog_ages.with_ages(read_datadog(transport, selection, declared), transport, now)
    if statuses and (history or burn_rates):
        statuses = datadog_history.with_history(statuses, transport, now, console.redraw, budgets=history)
    return [*statuses.values(), *list_missing(statuses, declared)], target.describe()


def read_datadog(transport: Transport, selection: Selection, declared: Sequence[SloStatus]) -> dict[str, SloStatus]:
    """Return the status of each selected SLO by its ID. With SPECS, these are only the `declared` ones."""
    from sightline_slo.status import datadog

    return _keep_selected(datadog.read(transport, *selection.owners), selection, declared)


def list_missing(statuses: Mapping[str, SloStatus], declared: Sequence[SloStatus]) -> list[SloStatus]:
    """Return the declared SLOs that the source does not have."""
    by_key = group_by(statuses.values(), lambda status: status.key)
    return [slo for slo in declared if not any(status.is_declared_as(slo) for status in by_key.get(slo.key, ()))]


def _keep_selected(
    statuses: Mapping[str, SloStatus], selection: Selection, declared: Sequence[SloStatus]
) -> dict[str, SloStatus]:
    by_key = group_by(declared, lambda status: status.key)
    return {
        slo_id: placed
        for slo_id, status in statuses.items()
        if (placed := selection.place(status))
        and (not selection.specs or any(map(placed.is_declared_as, by_key.get(status.key, ()))))
    }
