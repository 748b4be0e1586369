"""Controls for access to the node: processes, namespaces, paths, ports and volumes."""

from collections.abc import Iterator

from sightline_core.rules import Finding
from sightline_core.typed_values import dig, items, mapping
from sightline_kube.pods import PodTemplate
from sightline_kube.podsecurity.control_model import Profile, contexts, control

_HOST_PROCESS = ("windowsOptions", "hostProcess")


@control(
    "PSS001",
    "Windows HostProcess",
    "The container runs in the Windows host's session with all its rights. Forbidden by the baseline "
    "profile of the Pod Security Standards.",
    fix="Remove `hostProcess`.",
    id="windowsHostProcess",
    reason="hostProcess",
    profile=Profile.BASELINE,
)
def check_host_process(pod: PodTemplate) -> Iterator[Finding]:
    """Report `hostProcess: true`."""
    for context in contexts(pod):
        if context.get(*_HOST_PROCESS) is True:
            yield Finding(
                f"{context.who} is a Windows HostProcess container", context.at(*_HOST_PROCESS), help="remove it"
            )


_HOST_NAMESPACES = ("hostNetwork", "hostPID", "hostIPC")


@control(
    "PSS002",
    "host namespaces",
    "The pod uses the host's network, process or IPC namespace. Network policies do not apply to it. "
    "Forbidden by the baseline profile.",
    fix="Remove the field.",
    id="hostNamespaces",
    reason="host namespaces",
    profile=Profile.BASELINE,
)
def check_host_namespaces(pod: PodTemplate) -> Iterator[Finding]:
    """Report each namespace that is shared with the node."""
    for field in _HOST_NAMESPACES:
        if pod.get("spec", field) is True:
            yield Finding(f"the pod uses the host namespace by `{field}`", pod.at("spec", field), help="remove it")


@control(
    "PSS005",
    "hostPath volume",
    "A hostPath volume gives access to the files of the node and of other pods. Forbidden by the baseline profile.",
    fix="Use an emptyDir, a persistentVolumeClaim or a projected volume.",
    id="hostPathVolumes",
    reason="hostPath volumes",
    profile=Profile.BASELINE,
)
def check_host_path(pod: PodTemplate) -> Iterator[Finding]:
    """Report each `hostPath` volume."""
    for index, volume in enumerate(items(pod.get("spec", "volumes"))):
        if dig(volume, ("hostPath",)) is not None:
            place = pod.at("spec", "volumes", index, "hostPath")
            yield Finding(f"the volume {dig(volume, ('name',))} is a hostPath", place, help="use another volume")


@control(
    "PSS006",
    "host port",
    "A host port bypasses the pod's network policies, and two such pods cannot share a node. "
    "Forbidden by the baseline profile.",
    fix="Remove `hostPort`, and use a Service.",
    id="hostPorts",
    reason="hostPort",
    profile=Profile.BASELINE,
)
def check_host_ports(pod: PodTemplate) -> Iterator[Finding]:
    """Report each host port. With `hostNetwork`, the API server makes every port one."""
    on_node = pod.get("spec", "hostNetwork") is True
    for container in pod.containers():
        for index, port in enumerate(items(container.get("ports"))):
            number = dig(port, ("hostPort",)) or (dig(port, ("containerPort",)) if on_node else None)
            if number:
                place = container.at("ports", index, "hostPort" if dig(port, ("hostPort",)) else "containerPort")
                yield Finding(f"container {container.name} uses the host port {number}", place, help="use a Service")


HANDLERS = (
    ("livenessProbe",),
    ("readinessProbe",),
    ("startupProbe",),
    ("lifecycle", "postStart"),
    ("lifecycle", "preStop"),
)


@control(
    "PSS007",
    "host in a probe or lifecycle hook",
    "A probe or lifecycle hook has a `host`. The kubelet sends the request from the node, so the "
    "pod's author can reach what the node can. Forbidden by the baseline profile since v1.34.",
    fix="Remove `host`; the default is the pod itself.",
    id="hostProbesAndHostLifecycle",
    reason="probe or lifecycle host",
    profile=Profile.BASELINE,
)
def check_probe_host(pod: PodTemplate) -> Iterator[Finding]:
    """Report each `host` in probes and lifecycle hooks."""
    for container in pod.containers():
        for place in HANDLERS:
            for way in ("httpGet", "tcpSocket"):
                host = container.get(*place, way, "host")
                if host:
                    message = f"the {place[-1]} of container {container.name} has the host {host}"
                    yield Finding(
                        message, container.at(*place, way, "host"), help="remove it; the default is the pod itself"
                    )


_VOLUME_TYPES = frozenset(
    {
        *{"configMap", "csi", "downwardAPI", "emptyDir", "ephemeral", "image", "persistentVolumeClaim", "projected"},
        "secret",
    }
)


@control(
    "PSS101",
    "forbidden volume type",
    "The restricted profile of the Pod Security Standards only allows volumes from the API and "
    "claims, not shares, disks or host paths.",
    fix="Use a persistentVolumeClaim.",
    id="restrictedVolumes",
    reason="restricted volume types",
    profile=Profile.RESTRICTED,
    overrides="hostPathVolumes",
)
def check_volume_types(pod: PodTemplate) -> Iterator[Finding]:
    """Report all other volume types. A volume without a type is an emptyDir."""
    for index, volume in enumerate(items(pod.get("spec", "volumes"))):
        kinds = [key for key, value in mapping(volume).items() if key != "name" and value is not None]
        for kind in kinds if not _VOLUME_TYPES.intersection(kinds) else ():
            place = pod.at("spec", "volumes", index, kind)
            yield Finding(
                f"the volume {dig(volume, ('name',))} has the forbidden type {kind}",
                place,
                help="use a persistentVolumeClaim or an emptyDir",
            )
