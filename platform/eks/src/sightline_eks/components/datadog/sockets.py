"""How a pod reaches the agent of its node. The restricted profile forbids a hostPath, so a CSI driver mounts it."""

from sightline_eks.model.component import Json

_FOLDER = "/var/run/datadog"
APM_SOCKET, DOGSTATSD_SOCKET = f"{_FOLDER}/apm.socket", f"{_FOLDER}/dsd.socket"
"""The paths on the node, and in a pod with `SOCKET_MOUNT`."""

# The folder has both sockets. A mounted socket would block the pod until the agent runs, and be dead after its restart.
SOCKET_VOLUME: Json = {
    "name": "datadog",
    "csi": {"driver": "k8s.csi.datadoghq.com", "readOnly": True, "volumeAttributes": {"type": "APMSocketDirectory"}},
}
SOCKET_MOUNT: Json = {"name": "datadog", "mountPath": _FOLDER, "readOnly": True}
SOCKET_VARIABLES = {"DD_TRACE_AGENT_URL": f"unix://{APM_SOCKET}", "DD_DOGSTATSD_URL": f"unix://{DOGSTATSD_SOCKET}"}
