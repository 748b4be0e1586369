"""Follows an application's Ingresses to their Services and pods."""

import json
from collections.abc import Iterator
from dataclasses import dataclass, replace

from sightline_eks.checks.applications.folder import Folder
from sightline_eks.checks.manifests.workloads import resolve_port
from sightline_eks.checks.readers.yaml_node import Node
from sightline_eks.model.frontends import ALB_ANNOTATION
from sightline_kube.label_selectors import PodIndex
from sightline_kube.manifests import Manifest
from sightline_kube.pods import PodTemplate, templates

_ROLLOUT_SERVICES = ("stableService", "canaryService", "pingPong.pingService", "pingPong.pongService")


@dataclass(frozen=True, slots=True)
class Backend:
    """The name and the port of a Service to which an Ingress forwards, and that Service if the folder has it."""

    ingress: Node
    name: Node
    port: Node
    service: Manifest | None

    def find_port(self, wanted: Node) -> Node | None:
        """Return the Service's port of this name or number."""
        ports = Node.of_object(self.service)["spec.ports"] if self.service else ()
        return next((port for port in ports if wanted and wanted.text in {port["name"].text, port["port"].text}), None)

    def find_setting(self, name: str) -> Node:
        """Return an annotation of the target group. The Service's wins.

        https://github.com/kubernetes-sigs/aws-load-balancer-controller/blob/v3.5.0/pkg/ingress/model_build_target_group.go
        """
        path = ("metadata", "annotations", ALB_ANNOTATION + name)
        if self.service and self.service.get(*path) is not None:
            return Node.of_object(self.service).child(*path)
        return self.ingress.child(*path)


def list_backends(folder: Folder) -> Iterator[Backend]:
    """Yield the backends of all Ingresses, also those behind an action of the controller."""
    services = {service.name: service for service in folder.bundle.of("Service")}
    for ingress in folder.of("Ingress"):
        for node in (node for node in ingress["spec"].walk() if node.key == "service"):
            pairs = [(node["name"], node["port.name"] or node["port.number"])]
            if node["port.name"].text == "use-annotation":
                pairs = list(_follow_action(folder, ingress, node["name"].text))
            yield from (Backend(ingress, name, port, services.get(name.text)) for name, port in pairs)


def _follow_action(folder: Folder, ingress: Node, name: str) -> Iterator[tuple[Node, Node]]:
    for canary in (rollout["spec.strategy.canary"] for rollout in folder.of("Rollout")):
        # Argo Rollouts writes this action itself.
        routing = canary["trafficRouting.alb"]
        if routing and name == (routing["rootService"] or canary["stableService"]).text:
            yield from ((canary[key], routing["servicePort"]) for key in _ROLLOUT_SERVICES if canary[key])
            return
    annotation = ingress.child("metadata", "annotations", f"{ALB_ANNOTATION}actions.{name}")
    try:
        action = replace(annotation, value=json.loads(annotation.text))
    except ValueError:
        return
    for node in action.walk():
        fields = {entry.key.lower(): entry for entry in node.entries()}  # Go ignores the case of keys in JSON
        if "servicename" in fields:
            yield fields["servicename"], fields.get("serviceport", node["servicePort"])


def list_servers(folder: Folder, service: Manifest) -> list[PodTemplate]:
    """Return the pods behind a Service, except those of jobs, which often share their labels."""
    pods = PodIndex(templates(folder.bundle)).select_behind(service)
    return [pod for pod in pods if not pod.owner.kind.endswith("Job")]


def list_targets(folder: Folder) -> Iterator[tuple[Backend, PodTemplate]]:
    """Yield the pods that a load balancer reaches, which it can only on the application's port, with their backend."""
    for backend in list_backends(folder):
        if backend.service and (port := backend.find_port(backend.port)):
            pods = list_servers(folder, backend.service)
            yield from ((backend, pod) for pod in pods if resolve_port(port, pod) == folder.app.port)
