"""Writes flows in the format of `sightline kube flows`, which compares them with the policies."""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_core.indexes import group_by
from sightline_eks.model.component import Addresses, Pods
from sightline_kube.flows.declared import VERSION

if TYPE_CHECKING:
    from collections.abc import Collection, Sequence
    from ipaddress import IPv4Network

    from sightline_eks.model.component import Flow, Json


def declare(flows: Sequence[Flow], subjects: Collection[str]) -> Json:
    """Return the declaration of those flows that have an end in one of the namespaces `subjects`."""
    checked = [flow for flow in flows if _is_in(flow.source, subjects) or _is_in(flow.target, subjects)]
    ends = {end.name: end for flow in checked for end in (flow.source, flow.target)}
    pods = [end for end in ends.values() if isinstance(end, Pods)]
    networks = _separate([end for end in ends.values() if isinstance(end, Addresses)])
    peers: Json = {each.name: {"namespace": each.namespace, "labels": dict(each.labels)} for each in pods}
    peers |= {"+".join(names): {"cidrs": [str(each) for each in cidrs]} for names, cidrs in networks.items()}

    def name(end: Pods | Addresses) -> str | list[str]:
        if isinstance(end, Pods):
            # A selector also matches the pods that have further labels.
            found = [each.name for each in pods if _covers(end, each)]
        else:
            found = ["+".join(names) for names in networks if end.name in names]
        return found[0] if len(found) == 1 else sorted(found)

    listed = [
        {"from": name(flow.source), "to": name(flow.target), "ports": list(flow.ports), "why": flow.why}
        for flow in sorted(checked, key=lambda flow: (flow.source.name, flow.target.name))
    ]
    return {"version": VERSION, "subjects": sorted(subjects), "peers": dict(sorted(peers.items())), "flows": listed}


def _is_in(end: Pods | Addresses, namespaces: Collection[str]) -> bool:
    return isinstance(end, Pods) and end.namespace in namespaces


def _covers(wide: Pods, narrow: Pods) -> bool:
    return wide.namespace == narrow.namespace and wide.labels.items() <= narrow.labels.items()


def _separate(peers: Sequence[Addresses]) -> dict[tuple[str, ...], list[IPv4Network]]:
    """Group the networks by the peers that contain them, as the format gives each network to one peer."""

    def list_owners(network: IPv4Network) -> tuple[str, ...]:
        return tuple(sorted(peer.name for peer in peers if any(map(network.subnet_of, peer.cidrs))))

    return dict(group_by(sorted({each for peer in peers for each in peer.cidrs}), list_owners))
