"""Finds an application's Rollouts, and the workload and the containers of a pod template."""

from sightline_eks.checks.applications.folder import Folder
from sightline_eks.checks.manifests.workloads import find_pod
from sightline_eks.checks.readers.yaml_node import Node
from sightline_kube.manifests import Manifest
from sightline_kube.pods import PodTemplate


def list_rollouts(folder: Folder) -> list[Manifest]:
    """Return the Rollouts of Argo Rollouts. OpenKruise has a kind of the same name."""
    return [rollout for rollout in folder.bundle.of("Rollout") if rollout.group == "argoproj.io"]


def find_workload(folder: Folder, pod: PodTemplate) -> Manifest:
    """Return the object that runs the pods: the Rollout whose `workloadRef` names their owner, or else that owner."""
    for rollout in list_rollouts(folder):
        target = rollout.mapping("spec", "workloadRef")
        if (target.get("kind"), target.get("name")) == (pod.owner.kind, pod.owner.name):
            return rollout
    return pod.owner


def list_containers(pod: PodTemplate) -> list[Node]:
    """Return the containers that run as long as the pod."""
    return [find_pod(pod).child(*container.path) for container in pod.containers(running=True)]
