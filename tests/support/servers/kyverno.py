"""Kyverno's admission controller as a process beside an API server, which calls its webhooks over loopback."""

import re
import subprocess
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING, Any

from tests.support.servers import commands, ports
from tests.support.servers.json_requests import ask
from tests.support.servers.process import Server
from tests.support.servers.program import CHECKOUT, need

if TYPE_CHECKING:
    from tests.support.servers.kube_apiserver import KubeApiServer
    from tests.support.servers.tuf_mirror import TufMirror

_MODULE = "github.com/kyverno/kyverno"
_POLICIES = "/apis/kyverno.io/v1/clusterpolicies"
_WEBHOOKS = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations"


@dataclass(frozen=True)
class Kyverno:
    """A running Kyverno. `server.kill()` leaves its webhooks registered, as a crash does."""

    cluster: KubeApiServer
    server: Server
    kubectl: commands.Command
    metrics_url: str

    def read_metrics(self) -> str:
        """Return what Prometheus would scrape."""
        return ask("GET", self.metrics_url).body.decode()

    def apply(self, objects: Sequence[Mapping[str, Any]]) -> None:
        """Apply policies, and wait for them."""
        for each in objects:
            self.cluster.ask("PATCH", f"{_locate(each)}?fieldManager=test&force=true", each).expect()
        self.wait_for(objects)

    def wait_for(self, objects: Sequence[Mapping[str, Any]]) -> None:
        """Wait until Kyverno calls its policies ready. The API server may need a moment more."""
        for each in objects:
            if "kyverno" in each["apiVersion"]:
                self.server.until(partial(self._is_ready, each), 90, f"load {each['metadata']['name']}")

    def start(self) -> None:
        """Start it, also after it has ended, and wait until its webhooks answer."""
        self.server.start()
        self.server.until(self._is_answering, 120)

    def _is_answering(self) -> bool:
        rule = {"name": "a", "match": {"resources": {"kinds": ["Pod"]}}, "validate": {"deny": {}}}
        policy = {"apiVersion": "kyverno.io/v1", "kind": "ClusterPolicy", "metadata": {"name": "a"}}
        return (
            self.cluster.ask("GET", f"{_WEBHOOKS}/kyverno-policy-validating-webhook-cfg").ok
            and self.cluster.ask("POST", f"{_POLICIES}?dryRun=All", policy | {"spec": {"rules": [rule]}}).ok
        )

    def _is_ready(self, policy: Mapping[str, Any]) -> bool:
        status = self.cluster.ask("GET", _locate(policy)).expect().get("status", {})
        conditions = status.get("conditionStatus", status).get("conditions", [])
        return any(each["type"] in {"Ready", "WebhookConfigured"} and each["status"] == "True" for each in conditions)


def _locate(manifest: Mapping[str, Any]) -> str:
    plural = re.sub("y$", "ie", manifest["kind"].lower()) + "s"
    return f"/apis/{manifest['apiVersion']}/{plural}/{manifest['metadata']['name']}"


def read_version(program: str = "kyverno") -> str:
    """Return the version that a folder of tests/support/tools pins, such as 1.18.2."""
    text = (CHECKOUT / "tests/support/tools" / program / "go.mod").read_text()
    return str(re.findall(rf"{re.escape(_MODULE)} v(\S+)", text)[0])


def find_source(program: str = "kyverno") -> Path | None:
    """Return the folder with Kyverno's `config/crds`: beside the program, or in Go's module cache."""
    beside = Path(need(program)).parent
    if (beside / "config" / "crds").is_dir():
        return beside
    try:
        cache = subprocess.run(["go", "env", "GOMODCACHE"], capture_output=True, text=True, check=False).stdout.strip()
    except FileNotFoundError:
        return None
    source = Path(cache) / f"{_MODULE}@v{read_version(program)}"
    return source if source.is_dir() else None


@contextmanager
def kyverno(
    cluster: KubeApiServer, folder: Path, tuf: TufMirror, *options: str, program: str = "kyverno"
) -> Iterator[Kyverno]:
    """Install Kyverno's definitions in a cluster of the test's own, and run it with the Sigstore of `tuf`."""
    folder.mkdir(parents=True, exist_ok=True)
    config = cluster.kubeconfig(folder / "kubeconfig")
    kubectl = commands.kubectl(folder, config)
    source = find_source(program)
    assert source, f"no definitions of {program}: run `make tools`"
    done = kubectl.run("create", "--validate=false", "--recursive", f"--filename={source}/config/crds", within=300)
    assert done.returncode == 0, done.stderr
    cluster.namespace("kyverno")
    webhooks, metrics = ports.free(2)
    command = [need(program), f"--kubeconfig={config}", f"--serverIP=127.0.0.1:{webhooks}", "--disableLogColor"]
    command += ["--webhookServerHost=127.0.0.1", f"--webhookServerPort={webhooks}", "--tlsKeyAlgorithm=ECDSA"]
    command += ["--metricsHost=127.0.0.1", f"--metricsPort={metrics}", "--controllerRuntimeMetricsAddress=0"]
    command += ["--caSecretName=ca", "--tlsSecretName=tls", "--enableTuf", f"--tufMirror={tuf.url}"]
    command += [f"--tufRoot={tuf.root}", *options]
    names = ("NAMESPACE", "SERVICEACCOUNT_NAME", "DEPLOYMENT", "POD_NAME")
    environment = {f"KYVERNO_{name}": "kyverno" for name in names}
    environment |= {"INIT_CONFIG": "kyverno", "METRICS_CONFIG": "kyverno-metrics", "AWS_EC2_METADATA_DISABLED": "true"}
    server = Server(program, command, folder, environment)
    made = Kyverno(cluster, server, kubectl, f"http://127.0.0.1:{metrics}/metrics")
    try:
        made.start()
        yield made
    finally:
        server.kill()
        server.close()
