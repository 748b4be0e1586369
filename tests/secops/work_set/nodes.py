"""Stand-ins for the scheduler and the kubelets. They send real requests, but run no container."""

import ssl
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import TYPE_CHECKING, Any

from tests.support.servers.tls import Authority

if TYPE_CHECKING:
    from tests.secops.work_set.cluster import Cluster

NODES = {f"node-{number}": f"10.40.0.{10 + number}" for number in (1, 2, 3)}
SCHEDULER = "system:kube-scheduler"


class _Kubelet(BaseHTTPRequestHandler):
    """Gives empty logs, and accepts a stream (exec, port-forward) only to close it."""

    protocol_version = "HTTP/1.1"

    def do_GET(self) -> None:
        self.send_response(101 if "Upgrade" in self.headers else 200)
        for name in ("Connection", "Upgrade", "X-Stream-Protocol-Version"):
            if name in self.headers:
                self.send_header(name, self.headers[name])
        self.end_headers()
        self.close_connection = True

    do_POST = do_GET

    def log_message(self, *_: Any) -> None:
        pass


@contextmanager
def serve_kubelet(folder: Path) -> Iterator[int]:
    """Serve on loopback, and give the port."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(*Authority(folder).issue("kubelet", ["127.0.0.1"]))
    with ThreadingHTTPServer(("127.0.0.1", 0), _Kubelet) as server:
        server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield server.server_port
        finally:
            server.shutdown()


def tend_pods(cluster: Cluster) -> None:
    """Bind and start the new pods, and remove those that were told to stop."""
    for pod in cluster.api.ask("GET", "/api/v1/pods").json["items"]:
        metadata = pod["metadata"]
        path = f"/api/v1/namespaces/{metadata['namespace']}/pods/{metadata['name']}"
        node = pod["spec"].get("nodeName")
        if not node:
            nodes = cluster.api.ask("GET", "/api/v1/nodes?fieldSelector=spec.unschedulable=false").json["items"]
            node = cluster.random.choice(nodes)["metadata"]["name"]
            if affinity := pod["spec"].get("affinity"):  # A daemon set names the node.
                terms = affinity["nodeAffinity"]["requiredDuringSchedulingIgnoredDuringExecution"]["nodeSelectorTerms"]
                node = terms[0]["matchFields"][0]["values"][0]
            binding = {"metadata": {"name": metadata["name"]}, "target": {"kind": "Node", "name": node}}
            cluster.send(SCHEDULER, "kube-scheduler/v1.34.3", "POST", f"{path}/binding", binding)
        kubelet = (f"system:node:{node}", "kubelet/v1.34.3")
        if "deletionTimestamp" in metadata:
            cluster.send(*kubelet, "DELETE", f"{path}?gracePeriodSeconds=0")
        elif pod["status"]["phase"] == "Pending":
            status: dict[str, Any] = {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}
            if "job-name" in metadata.get("labels", {}):
                status = {"phase": "Succeeded"}
            cluster.send(*kubelet, "PATCH", f"{path}/status", {"status": status})
