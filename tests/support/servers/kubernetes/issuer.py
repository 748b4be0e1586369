"""The stand-in for cert-manager: it writes the Secret of each Certificate of the cluster's one ClusterIssuer.

As with cert-manager, a certificate is issued again if its Secret is deleted or its spec changes. It is not renewed
by age: it is valid for a day, as the authority is.
"""

import base64
from typing import TYPE_CHECKING, Any

from tests.support.servers.kubernetes import facts
from tests.support.servers.tls import Authority

if TYPE_CHECKING:
    from tests.support.servers.kube_apiserver import KubeApiServer

_API = "/apis/cert-manager.io/v1"
_APPLY = "?fieldManager=cert-manager&force=true"


def create_issuer(api: KubeApiServer) -> bool:
    """Create the ClusterIssuer; return False while its kind is not served yet."""
    issuer = {"apiVersion": "cert-manager.io/v1", "kind": "ClusterIssuer", "metadata": {"name": facts.CLUSTER_ISSUER}}
    path = f"{_API}/clusterissuers/{facts.CLUSTER_ISSUER}"
    if not api.ask("PATCH", path + _APPLY, {**issuer, "spec": {"ca": {"secretName": facts.CLUSTER_ISSUER}}}).ok:
        return False
    return api.ask("PATCH", f"{path}/status{_APPLY}", {**issuer, "status": _describe_ready(1)}).ok


def issue_certificates(api: KubeApiServer, authority: Authority) -> None:
    """Issue the certificates that are due. A request that is refused is repeated by the next call."""
    for certificate in api.ask("GET", f"{_API}/certificates").json.get("items", []):
        metadata, spec = certificate["metadata"], certificate["spec"]
        if (spec["issuerRef"].get("kind"), spec["issuerRef"]["name"]) != ("ClusterIssuer", facts.CLUSTER_ISSUER):
            continue
        secret = f"/api/v1/namespaces/{metadata['namespace']}/secrets/{spec['secretName']}"
        ready = _describe_ready(metadata["generation"])
        if certificate.get("status") == ready and api.ask("GET", secret).ok:
            continue
        if api.ask("PATCH", secret + _APPLY, _describe_secret(spec, authority)).ok:
            status = f"{_API}/namespaces/{metadata['namespace']}/certificates/{metadata['name']}/status"
            api.ask(
                "PATCH", status + _APPLY, {key: certificate[key] for key in ("apiVersion", "kind")} | {"status": ready}
            )


def _describe_ready(generation: int) -> dict[str, Any]:
    return {"conditions": [{"type": "Ready", "status": "True", "observedGeneration": generation}]}


def _describe_secret(spec: dict[str, Any], authority: Authority) -> dict[str, Any]:
    crt, key = authority.issue("issued", [*spec.get("dnsNames", []), *spec.get("ipAddresses", [])])
    files = {"tls.crt": crt, "tls.key": key, "ca.crt": authority.ca}
    return {
        "apiVersion": "v1",
        "kind": "Secret",
        "metadata": {"name": spec["secretName"], **spec.get("secretTemplate", {})},
        "type": "kubernetes.io/tls",
        "data": {name: base64.b64encode(path.read_bytes()).decode() for name, path in files.items()},
    }
