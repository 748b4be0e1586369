"""Translates the ports of Services to those of their pods, which network policies apply to."""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_kube.flows.ports import NONE, Ports
from sightline_kube.shapes import dig

if TYPE_CHECKING:
    from collections.abc import Sequence

    from sightline_kube.manifests import Manifest
    from sightline_kube.pods import PodTemplate


def translated(service: Manifest, pods: Sequence[PodTemplate], wanted: Ports) -> tuple[Ports, Ports]:
    """Return the pods' ports for some ports of a Service, and those that the Service does not have."""
    led, rest = NONE, wanted
    for port in service.items("spec", "ports"):
        number, target = dig(port, ("port",)), dig(port, ("targetPort",))
        protocol = str(dig(port, ("protocol",)) or "TCP")
        if not isinstance(number, int):
            continue
        own = Ports(((protocol, number, number),))
        if own & wanted:
            rest -= own
            led |= _at_pods(protocol, target if target is not None else number, pods)
    return led, rest


def _at_pods(protocol: str, target: object, pods: Sequence[PodTemplate]) -> Ports:
    if isinstance(target, int):
        return Ports(((protocol, target, target),))
    return Ports.of(
        (protocol, number, number)
        for pod in pods
        for name, same, number in pod.ports()
        if name == target and same == protocol
    )
