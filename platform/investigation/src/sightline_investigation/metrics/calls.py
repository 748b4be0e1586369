"""Says whom a service calls, by the peer tags of its calls and by the map of services."""

import re
from collections import defaultdict
from collections.abc import Iterable
from dataclasses import dataclass, replace

import numpy as np

from sightline_investigation.metrics.series import ENTRIES, INNER, STATUS, Metrics, Peer, Series, add_series


@dataclass(frozen=True, slots=True)
class Call:
    """The calls of a service to a peer. Answers with status 4xx are among the errors of `series`.

    Attributes:
        measured: by the caller. Otherwise, `series` has all requests of the callee, whoever sent them.
    """

    caller: str
    peer: Peer
    series: Series
    measured: bool = True


def list_calls(metrics: Metrics, service: str) -> list[Call]:
    """Return the calls that a service waits for. Nobody waits for a consumer."""
    callees = sorted(callee for caller, callee in metrics.calls if caller == service)
    by_peer = defaultdict(list)
    for series in metrics.select(service, INNER):
        if series.peer:
            statuses = metrics.select(service, INNER, STATUS)
            own = (part for part in statuses if (part.operation, part.peer) == (series.operation, series.peer))
            failed = replace(series, errors=series.errors + _keep_refusals(series, own).errors)
            by_peer[_identify(metrics, series.peer, callees)].append(failed)
    calls = [Call(service, peer, add_series(parts)) for peer, parts in by_peer.items() if peer.name != service]
    for callee in callees:
        if Peer(callee, "service") not in by_peer and metrics.select(callee, ["server"]):
            refused = count_refusals(metrics, callee)
            series = replace(refused, errors=refused.errors + metrics.requests[callee].errors)
            calls.append(Call(service, Peer(callee, "service"), series, measured=False))
    return calls


def list_statuses(metrics: Metrics, call: Call) -> list[Series]:
    """Return the calls by the status that their caller saw."""
    callees = [callee for caller, callee in metrics.calls if caller == call.caller]
    statuses = metrics.select(call.caller, INNER, STATUS)
    return [series for series in statuses if series.peer and _identify(metrics, series.peer, callees) == call.peer]


def count_refusals(metrics: Metrics, service: str) -> Series:
    """Return the requests of a service, with those of status 4xx as errors: Datadog does not count them."""
    return _keep_refusals(metrics.requests[service], metrics.select(service, ENTRIES, STATUS))


def _keep_refusals(whole: Series, statuses: Iterable[Series]) -> Series:
    refused = (series.hits - series.errors for series in statuses if series.value.startswith("4"))
    return replace(whole, errors=sum(refused, np.zeros_like(whole.hits)))


def _identify(metrics: Metrics, peer: Peer, callees: list[str]) -> Peer:
    """Return the service behind a name such as `cart.shop.svc`, or gRPC's `shop.v1.cartservice`.

    `api.example.com` is `api` only if that is called.
    """
    label = peer.name.partition(".")[0]
    if peer.kind == "external" and peer.name in metrics.requests:
        return Peer(peer.name, "service")
    if peer.kind == "external" and label in metrics.requests and (label in callees or ".svc" in peer.name):
        return Peer(label, "service")
    for callee in callees if peer.kind == "external" else ():
        if _simplify(callee) == _simplify(peer.name.rpartition(".")[2]) and callee in metrics.requests:
            return Peer(callee, "service")
    return peer


def _simplify(name: str) -> str:
    return re.sub(r"[_-]|service$", "", name)
