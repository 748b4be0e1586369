"""A webhook that runs after Kyverno's, and adds the image in a pod's annotation `sidecar` as a container."""

import base64
import json
import ssl
import threading
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from tests.support.servers.tls import Authority

_PATH = "/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations"


class _Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        review = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        request = review.pop("request")
        sidecar = {"name": "sidecar", "image": request["object"]["metadata"]["annotations"]["sidecar"]}
        patch = base64.b64encode(json.dumps([{"op": "add", "path": "/spec/containers/-", "value": sidecar}]).encode())
        review["response"] = {"uid": request["uid"], "allowed": True, "patchType": "JSONPatch", "patch": patch.decode()}
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        self.wfile.write(json.dumps(review).encode())


@contextmanager
def injector(cluster, folder):
    """Serve and register it."""
    authority, context = Authority(folder), ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(*authority.issue("injector", ["127.0.0.1"]))
    with ThreadingHTTPServer(("127.0.0.1", 0), _Handler) as server:
        server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        bundle = base64.b64encode(authority.ca.read_bytes()).decode()
        webhook = {
            "name": "sidecar.example.test",
            "clientConfig": {"url": f"https://127.0.0.1:{server.server_port}", "caBundle": bundle},
            "rules": [{"apiGroups": [""], "apiVersions": ["v1"], "resources": ["pods"], "operations": ["CREATE"]}],
            "matchConditions": [{"name": "asked", "expression": "has(object.metadata.annotations)"}],
            "admissionReviewVersions": ["v1"],
            "sideEffects": "None",
            "failurePolicy": "Ignore",
        }
        cluster.ask("POST", _PATH, {"metadata": {"name": "sidecar-injector"}, "webhooks": [webhook]}).expect()
        try:
            yield
        finally:
            cluster.ask("DELETE", f"{_PATH}/sidecar-injector")
            server.shutdown()
