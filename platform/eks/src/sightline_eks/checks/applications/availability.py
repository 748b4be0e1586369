"""Rules for what drops requests while an application's pods are replaced."""

import re
from collections.abc import Iterator
from dataclasses import replace

from sightline_core.diagnostics import Severity
from sightline_core.rules import Finding, rule
from sightline_eks.checks.applications.backends import Backend, list_backends, list_servers, list_targets
from sightline_eks.checks.applications.folder import Folder
from sightline_eks.checks.applications.workloads import find_workload, list_containers
from sightline_eks.checks.expectations import flag
from sightline_eks.checks.manifests.workloads import find_pod
from sightline_eks.checks.readers.yaml_node import Node
from sightline_kube.manifests import Manifest
from sightline_kube.pods import PodTemplate
from sightline_kube.replicas import count_replicas, find_replicas

_MIN_SLEEP_S = 5
_DEFAULT_GRACE_S = 30
_SLEEP = re.compile(r"\bsleep\s+([0-9]{1,9})(m?)")
_ONLY_SLEEP = re.compile(r"(\S*sh -c )?\S*sleep [0-9.]+s?")
_DELAY = re.compile(r"deregistration_delay\.timeout_seconds\s*=\s*([0-9]{1,9})")


@rule(
    "EKS271",
    "pod stops before it is drained",
    "The load balancer sends requests for some seconds after a pod is told to stop. A `preStop` hook must keep the "
    "server running for at least 5 seconds. `terminationGracePeriodSeconds` must be longer than that hook, and no "
    "shorter than a deregistration delay that you set.",
    fix="Add `lifecycle: {preStop: {sleep: {seconds: 20}}}`, and set `terminationGracePeriodSeconds: 40`.",
    severity=Severity.WARNING,
)
def check_draining(folder: Folder) -> Iterator[Finding]:
    """Check the pods behind a load balancer. A hook that does more than sleep is trusted."""
    for backend, pod in list_targets(folder):
        if finding := _check_hook(pod, folder.app.port) or _check_delay(backend, pod):
            yield replace(finding, subject=pod.owner)


@rule(
    "EKS272",
    "no pod is left to serve",
    "In production, a Service with one pod has none when that pod fails or its node is replaced. The strategy "
    "`Recreate`, or a `maxUnavailable` of all pods, leaves none in every release. A workload with a persistent "
    "volume, or a StatefulSet, is reported only behind a load balancer.",
    fix="Set `replicas`, or the autoscaler's minimum, to 2 or more, and use a rolling update.",
    severity=Severity.WARNING,
)
def check_replicas(folder: Folder) -> Iterator[Finding]:
    """Count the pods behind each Service. A workload that is scaled to zero is stopped on purpose."""
    published = {backend.name.text for backend in list_backends(folder)}
    for service in folder.bundle.of("Service") if folder.env.spec.production else ():
        pods = [pod for pod in list_servers(folder, service) if service.name in published or not _has_state(pod)]
        workloads = (find_workload(folder, pod) for pod in pods if pod.owner.kind != "DaemonSet")
        running = [workload for workload in workloads if count_replicas(folder.bundle, workload)]
        if len(running) == 1 and (finding := _check_workload(folder, running[0])):
            yield replace(finding, subject=running[0])


def _check_hook(pod: PodTemplate, port: int) -> Finding | None:
    containers = list_containers(pod)
    servers = [one for one in containers if any(entry["containerPort"].number == port for entry in one["ports"])]
    servers = servers or containers
    hook = next(filter(None, (server["lifecycle.preStop"] for server in servers)), None)
    if hook is None:
        message = f"{pod.owner} has no `preStop` hook, so each release drops requests"
        place = servers[0]["name"] if servers else find_pod(pod)
        return Finding(message, place.span, help="add `lifecycle: {preStop: {sleep: {seconds: 20}}}`")
    command = " ".join(hook["exec.command"].texts)
    sleeps = _SLEEP.findall(command)
    seconds = hook["sleep.seconds"].number or sum(int(number) * (60 if unit else 1) for number, unit in sleeps)
    if (hook["sleep"] or _ONLY_SLEEP.fullmatch(command)) and seconds < _MIN_SLEEP_S:
        return flag(hook, f"waits {seconds} s, while requests still arrive", "wait 20 seconds")
    if seconds >= (grace := _find_grace(pod)):
        fix = f"set `terminationGracePeriodSeconds: {seconds + 20}`"
        return flag(hook, f"leaves the server no time to stop, as the pod is killed after {grace} s", fix)
    return None


def _check_delay(backend: Backend, pod: PodTemplate) -> Finding | None:
    """AWS's default of 300 seconds says nothing about the requests, but a delay that a team has chosen does."""
    attributes = backend.find_setting("target-group-attributes")
    delay = _DELAY.search(attributes.text)
    if delay and int(delay[1]) > (grace := _find_grace(pod)):
        fix = "shorten the delay, or raise `terminationGracePeriodSeconds`"
        return flag(attributes, f"gives requests {delay[1]} s to end, but {pod.owner} is killed after {grace} s", fix)
    return None


def _find_grace(pod: PodTemplate) -> int:
    seconds = find_pod(pod)["spec.terminationGracePeriodSeconds"].number
    return _DEFAULT_GRACE_S if seconds is None else seconds


def _has_state(pod: PodTemplate) -> bool:
    has_claim = any(volume["persistentVolumeClaim"] for volume in find_pod(pod)["spec.volumes"])
    return has_claim or pod.owner.kind == "StatefulSet"


def _check_workload(folder: Folder, workload: Manifest) -> Finding | None:
    count = count_replicas(folder.bundle, workload)
    strategy = Node.of_object(workload)["spec.strategy"]
    if strategy["type"].text == "Recreate":
        return flag(strategy["type"], "stops all pods in each release", "use `RollingUpdate`, with 2 or more replicas")
    if count == 1:
        owner, key = find_replicas(folder.bundle, workload)
        message = f"{workload} may run as a single pod in production"
        return Finding(message, Node.of_object(owner)["spec"][key].span, help=f"set `{key}: 2` in {owner}")
    most = strategy["rollingUpdate.maxUnavailable"] or strategy["canary.maxUnavailable"]
    if most.text == "100%" or (most.number or 0) >= count:
        return flag(most, "lets a release stop all pods", "set it to 0")
    return None
