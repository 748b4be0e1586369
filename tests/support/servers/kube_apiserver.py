"""A real kube-apiserver over an etcd of its own: RBAC, pod security and bound service-account tokens, no nodes.

Without the controller manager a namespace has no `default` service account, `view`, `edit` and `admin` have no rules,
and nothing becomes a Pod by itself; `controller_manager` brings these.
"""

import json
import secrets
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from tests.support.servers import ports
from tests.support.servers.etcd import etcd
from tests.support.servers.json_requests import Answer, ask
from tests.support.servers.process import Server
from tests.support.servers.program import need
from tests.support.servers.tls import Authority, service_account_keys
from tests.support.waiting import DEADLINE_S, wait_until

ISSUER = "https://kubernetes.default.svc.cluster.local"


@dataclass(frozen=True)
class KubeApiServer:
    """A running API server. `token` is an administrator's; `folder` holds its keys."""

    url: str
    ca: Path
    token: str
    folder: Path
    server: Server

    def ask(self, method: str, path: str, body: object = None, *, token: str = "") -> Answer:
        """Send one request, as the administrator or by the token given."""
        kind = "application/apply-patch+yaml" if method == "PATCH" else "application/json"
        headers = {"Authorization": f"Bearer {token or self.token}", "Content-Type": kind}

        def send() -> Answer | None:
            answer = ask(method, self.url + path, body, headers=headers, ca=self.ca, timeout=DEADLINE_S)
            # The first list of a new custom resource is refused until its cache is filled. kubectl retries, too.
            return None if method == "GET" and answer.status == 429 else answer

        return wait_until(send, f"another status than 429 for {path}")

    def namespace(self, name: str, enforce: str = "privileged") -> None:
        """Make a namespace that enforces a profile of pod security."""
        labels = {"pod-security.kubernetes.io/enforce": enforce}
        self.ask("POST", "/api/v1/namespaces", {"metadata": {"name": name, "labels": labels}}).expect()

    def service_account(self, namespace: str, name: str) -> None:
        """Make a service account."""
        self.ask("POST", f"/api/v1/namespaces/{namespace}/serviceaccounts", {"metadata": {"name": name}}).expect()

    def token_of(self, namespace: str, name: str, audiences: Sequence[str] = (), seconds: int = 600) -> str:
        """Return a bound token of a service account, as a projected volume would hold it; 600 s is the least."""
        spec: dict[str, Any] = {"expirationSeconds": seconds} | ({"audiences": list(audiences)} if audiences else {})
        path = f"/api/v1/namespaces/{namespace}/serviceaccounts/{name}/token"
        return str(self.ask("POST", path, {"spec": spec}).expect()["status"]["token"])

    def bind(self, role: str, namespace: str, name: str) -> None:
        """Bind a cluster role to a service account, in the whole cluster."""
        subject = {"kind": "ServiceAccount", "namespace": namespace, "name": name}
        reference = {"apiGroup": "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": role}
        body = {"metadata": {"generateName": f"{name}-"}, "roleRef": reference, "subjects": [subject]}
        self.ask("POST", "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings", body).expect()

    def kubeconfig(self, path: Path, token: str = "") -> Path:
        """Write a kubeconfig for kubectl, helm or a controller; return its path."""
        cluster = {"server": self.url, "certificate-authority": str(self.ca)}
        content = {
            "apiVersion": "v1",
            "kind": "Config",
            "clusters": [{"name": "test", "cluster": cluster}],
            "users": [{"name": "test", "user": {"token": token or self.token}}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}],
            "current-context": "test",
        }
        path.touch(mode=0o600)
        path.write_text(json.dumps(content))
        return path


@contextmanager
def kube_apiserver(
    folder: Path,
    *,
    arguments: Sequence[str] = (),
    names: Sequence[str] = (),
    accounts: Sequence[str] = (),
    port: int = 0,
    issuer: str = ISSUER,
    within: float = DEADLINE_S,
) -> Iterator[KubeApiServer]:
    """Serve an empty cluster.

    `arguments` are added to the command (the last word on a flag is theirs), `names` to the certificate, and
    `accounts` to the token file, each as `TOKEN,USER,UID,GROUP`. Without `port`, it takes a free one.
    """
    folder.mkdir(parents=True, exist_ok=True)
    authority = Authority(folder / "tls")
    crt, key = authority.issue("apiserver", ["127.0.0.1", "localhost", "kubernetes.default.svc", *names])
    private, public = service_account_keys(folder / "tls")
    token = secrets.token_hex(16)
    tokens = folder / "tokens.csv"
    tokens.touch(mode=0o600)
    tokens.write_text("\n".join([f"{token},admin,admin,system:masters", *accounts, ""]))
    port = port or ports.free(1)[0]
    with etcd(folder / "etcd") as memory:
        command = [need("kube-apiserver"), f"--etcd-servers={memory}", f"--cert-dir={folder / 'run'}"]
        command += ["--bind-address=127.0.0.1", f"--secure-port={port}", f"--token-auth-file={tokens}"]
        command += [f"--tls-cert-file={crt}", f"--tls-private-key-file={key}", "--authorization-mode=Node,RBAC"]
        command += [f"--service-account-key-file={public}", f"--service-account-signing-key-file={private}"]
        command += [f"--service-account-issuer={issuer}", f"--api-audiences={issuer}", "--allow-privileged=true"]
        command += [f"--service-account-jwks-uri={issuer}/openid/v1/jwks"] if issuer != ISSUER else []
        # Without this, it looks for a default route, which `.make/offline` does not have.
        command += ["--advertise-address=127.0.0.1"]
        # An address of loopback cannot be an endpoint of the service `kubernetes`, so none is written.
        command += ["--service-cluster-ip-range=10.96.0.0/16", "--endpoint-reconciler-type=none", *arguments]
        server = Server("kube-apiserver", command, folder)
        made = KubeApiServer(f"https://127.0.0.1:{port}", authority.ca, token, folder, server)
        try:
            server.start()
            server.until(lambda: made.ask("GET", "/readyz").ok, within)
            yield made
        finally:
            server.close()


@contextmanager
def controller_manager(cluster: KubeApiServer, folder: Path, within: float = DEADLINE_S) -> Iterator[Server]:
    """Run the controllers beside an API server; ready once a new namespace gets its `default` service account."""
    folder.mkdir(parents=True, exist_ok=True)
    (port,) = ports.free(1)
    config = cluster.kubeconfig(folder / "kubeconfig")
    command = [need("kube-controller-manager"), f"--kubeconfig={config}", "--leader-elect=false"]
    command += ["--bind-address=127.0.0.1", f"--secure-port={port}", f"--cert-dir={folder / 'run'}"]
    command += [f"--root-ca-file={cluster.ca}", "--use-service-account-credentials=true"]
    command += [f"--service-account-private-key-file={cluster.folder / 'tls' / 'sa.key'}"]
    command += [f"--authentication-kubeconfig={config}", f"--authorization-kubeconfig={config}"]
    server = Server("kube-controller-manager", command, folder)
    try:
        server.start()
        account = "/api/v1/namespaces/default/serviceaccounts/default"
        server.until(lambda: cluster.ask("GET", account).ok, within)
        yield server
    finally:
        server.close()
