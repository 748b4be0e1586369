"""A webhook that runs after Kyverno's, and adds the image in a pod's annotation `sidecar` as a container."""

import base64
import json
from contextlib import contextmanager

from tests.support.mock_server import MockServer, json_response
from tests.support.servers.tls import Authority
from tests.support.socket_server import create_tls

_PATH = "/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations"


def _inject(http_request):
    review = http_request.json
    request = review.pop("request")
    sidecar = {"name": "sidecar", "image": request["object"]["metadata"]["annotations"]["sidecar"]}
    patch = base64.b64encode(json.dumps([{"op": "add", "path": "/spec/containers/-", "value": sidecar}]).encode())
    review["response"] = {"uid": request["uid"], "allowed": True, "patchType": "JSONPatch", "patch": patch.decode()}
    return json_response(review)


@contextmanager
def injector(cluster, folder):
    """Serve and register it."""
    authority = Authority(folder)
    with MockServer(_inject, tls=create_tls(authority.issue("injector", ["127.0.0.1"]))) as server:
        bundle = base64.b64encode(authority.ca.read_bytes()).decode()
        webhook = {
            "name": "sidecar.example.test",
            "clientConfig": {"url": server.url, "caBundle": bundle},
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
