"""The real controller of Argo Rollouts acts on the verdicts of the rendered server, with the guide's Rollout.

There are no pods: the test reports each ReplicaSet as available. The template's address is replaced by that of the
server, and its interval by a second.
"""

import json
import os
import subprocess
import threading
from contextlib import ExitStack
from pathlib import Path

import pytest
import yaml

pytest.importorskip("trustme", reason="trustme comes with the development dependencies")

from tests.slo.canary.builders import new, stable
from tests.slo.canary.conftest import RELEASES, send_spans
from tests.support.paths import SIGHTLINE
from tests.support.servers import commands, ports
from tests.support.servers.fixtures import require
from tests.support.servers.json_requests import ask
from tests.support.servers.kube_apiserver import kube_apiserver
from tests.support.servers.process import Server
from tests.support.servers.program import CHECKOUT, need
from tests.support.tables import table

pytestmark = pytest.mark.built_server
ARGO = "/apis/argoproj.io/v1alpha1/namespaces"
GUIDE = (CHECKOUT / "docs/slo/canary.md").read_text().split("```yaml\n")[1].partition("```")[0]


class Cluster:
    def __init__(self, api, folder, stack):
        self.api = api
        self.folder = folder
        self.stack = stack
        config = api.kubeconfig(folder / "kubeconfig")
        self.kubectl = commands.kubectl(folder, config)
        for definition in (Path(need("rollouts-controller")).parent / "manifests/crds").glob("*-crd.yaml"):
            self.apply(definition.read_text())

    def start_controller(self, token=""):
        config = self.api.kubeconfig(self.folder / "controller-kubeconfig", token)
        metrics, health = ports.free(2)
        command = [need("rollouts-controller"), f"--kubeconfig={config}", "--leader-elect=false"]
        self.controller = self.start("controller", [*command, f"--metricsPort={metrics}", f"--healthzPort={health}"])

    def start(self, name, command, **environment):
        server = Server(name, command, self.folder, environment)
        self.stack.callback(server.close)
        server.start()
        return server

    def apply(self, text):
        done = self.kubectl.run("apply", "--server-side", "--filename=-", stdin=text)
        assert (done.returncode, done.stderr) == (0, "")

    def install(self, namespace, source, *, wait="3m", is_served=True):
        """Apply what `render` writes, in a namespace that enforces `restricted`, and run its server."""
        self.api.namespace(namespace, "restricted")
        command = [SIGHTLINE, "canary", "render", "--namespace", namespace, "--image", "sightline:1", "--wait", wait]
        text = subprocess.run([*command, "--env", "prod"], cwd=self.folder, capture_output=True, text=True, check=True)
        address = f"127.0.0.1:{ports.free(1)[0]}"
        rendered = text.stdout.replace(f"sightline-canary.{namespace}.svc:4292", address)
        self.apply(rendered.replace("interval: 1m", "interval: 1s"))
        (deployment,) = (body for body in yaml.safe_load_all(rendered) if body["kind"] == "Deployment")
        (container,) = deployment["spec"]["template"]["spec"]["containers"]
        if is_served:
            command = [SIGHTLINE, *container["command"][1:], *container["args"], f"--listen={address}"]
            server = self.start(namespace, command, DD_HOST=source, PATH=os.environ["PATH"])
            server.until(lambda: ask("GET", f"http://{address}{container['readinessProbe']['httpGet']['path']}").ok)

    def wait_for(self, namespace, service, condition):
        """Return the status of a Rollout when it meets a condition."""
        found = {}

        def check():
            for replicas in self.api.ask("GET", f"/apis/apps/v1/namespaces/{namespace}/replicasets").expect()["items"]:
                names = ("replicas", "readyReplicas", "availableReplicas", "fullyLabeledReplicas")
                replicas["status"] = dict.fromkeys(names, replicas["spec"]["replicas"])
                path = f"/apis/apps/v1/namespaces/{namespace}/replicasets/{replicas['metadata']['name']}/status"
                self.api.ask("PUT", path, replicas)
            rollout = self.api.ask("GET", f"{ARGO}/{namespace}/rollouts/{service}").expect()
            found.clear()
            found.update(rollout.get("status", {}))
            return found.get("observedGeneration") == str(rollout["metadata"]["generation"]) and condition(found)

        self.controller.until(check, 150, f"move {service} on")
        return found

    def release(self, namespace, service, ready=lambda: None):
        """Deploy 1.0 and then 1.1; return the Rollout's last status, and that of its AnalysisRun."""
        text = GUIDE.replace("billing", service).replace("metadata:\n", f"metadata:\n  namespace: {namespace}\n", 1)
        self.apply(text.replace(": 1.1.0", ': "1.0"').replace(":1.1.0", ":1.0"))
        first = self.wait_for(namespace, service, lambda status: status.get("phase") == "Healthy")
        ready()
        self.apply(text.replace(": 1.1.0", ': "1.1"'))
        last = self.wait_for(namespace, service, lambda status: status["phase"] in {"Healthy", "Degraded", "Paused"})
        (analysis,) = self.api.ask("GET", f"{ARGO}/{namespace}/analysisruns").expect()["items"]
        return last["phase"], last["stableRS"] != first["stableRS"], analysis["status"]


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    require("etcd", "kube-apiserver", "kubectl", "rollouts-controller")
    folder = tmp_path_factory.mktemp("rollouts")
    with kube_apiserver(folder / "kube") as api, ExitStack() as stack:
        made = Cluster(api, folder, stack)
        api.namespace("argo-rollouts")
        made.start_controller()
        yield made


def list_verdicts(analysis):
    (result,) = analysis["metricResults"]
    return [json.loads(measured["value"])["verdict"] for measured in result["measurements"] if "value" in measured]


@table(
    ("service", "phase", "verdicts", "rollout", "is_promoted"),
    {
        "no worse promotes": ("good", "Successful", ["no_worse"], "Healthy", True),
        "worse aborts": ("failing", "Failed", ["worse"], "Degraded", False),
        "too little data pauses": ("quiet", "Inconclusive", ["too_little_data"] * 3, "Paused", False),
    },
)
def test_verdicts(cluster, releases, *, service, phase, verdicts, rollout, is_promoted):
    cluster.install(service, releases.addresses["api"])
    # The version must have had requests lately, however long the cluster took to start.
    recent = [new(1, first=1), stable(1, 0, first=1)]
    *found, analysis = cluster.release(service, service, lambda: send_spans(releases, service, recent))
    assert (analysis["phase"], list_verdicts(analysis), *found) == (phase, verdicts, rollout, is_promoted)


def test_a_verdict_after_undecided_looks_ends_the_run(cluster, releases):
    cluster.install("later", releases.addresses["api"], wait="100m")
    runs = f"{ARGO}/later/analysisruns"

    def send_after_a_look():
        cluster.controller.until(lambda: "too_little_data" in str(cluster.api.ask("GET", runs).json), 150)
        send_spans(releases, "staged", RELEASES["good"])

    sender = threading.Thread(target=send_after_a_look)
    sender.start()
    *found, analysis = cluster.release("later", "staged")
    sender.join()
    verdicts = list_verdicts(analysis)
    assert (analysis["phase"], *found) == ("Successful", "Healthy", True)
    assert (verdicts[-2:], verdicts.count("no_worse")) == (["too_little_data", "no_worse"], 1)


@table(("namespace", "is_served"), {"the source is down": ("source", True), "the server is down": ("server", False)})
def test_an_error_never_promotes(cluster, namespace, is_served):
    cluster.install(namespace, f"http://127.0.0.1:{ports.free(1)[0]}", wait="1m", is_served=is_served)
    *found, analysis = cluster.release(namespace, "good")
    assert (analysis["phase"], *found) == ("Error", "Degraded", False)
    assert ("502" in analysis["message"]) == is_served
