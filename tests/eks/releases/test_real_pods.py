"""The guide's release with kubelets: the judge runs from its image, and reads the traffic of real pods in Prometheus.

Three copies of the guide's Rollout are released at the same time, and nobody acts on them afterwards.
docs/development/canary.md lists what differs from the guide.
"""

import json
import shutil
import time
from contextlib import ExitStack, closing
from pathlib import Path

import pytest

from tests.eks.api_server.objects import load
from tests.eks.fleets import component
from tests.eks.releases.examples import MANIFESTS, build_production, list_objects
from tests.support.servers import program
from tests.support.servers.kubernetes import facts
from tests.support.servers.kubernetes.cluster import Cluster
from tests.support.servers.kubernetes.programs import SYSTEM_PATH, explain_missing, find_images
from tests.support.servers.kubernetes.user import User
from tests.support.servers.process import Server
from tests.support.waiting import wait_until

pytestmark = [pytest.mark.docker, pytest.mark.timeout(2400)]
ARCHIVE = find_images() / "sightline-canary.tar"
APPLICATION = Path(__file__).with_name("application.py").read_text()
SERVICES = ("good", "failing", "crashing")
"""Each is named after the behaviour of its version 1.1.0. Its version 1.0.0 is good."""
JUDGE = "sightline-canary"
PROMETHEUS = f"{facts.NODES[0].address}:9090"
HISTORY_S = 180
SPEC = """\
version: sightline/v1
service: SERVICE
slos:
  - name: availability
    objective: 99
    sli:
      events:
        prometheus:
          error_query: sum(rate(http_requests_total{job="SERVICE",code=~"5.."}[{{.window}}]))
          total_query: sum(rate(http_requests_total{job="SERVICE"}[{{.window}}]))
    alerting: {page_alert: {disable: true}, ticket_alert: {disable: true}}
"""
SCRAPING = """\
global: {scrape_interval: 15s}
scrape_configs: [{job_name: pods, file_sd_configs: [{files: [pods.json]}]}]
"""


def apply(user, *objects):
    (user.folder / "objects.json").write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": objects}))
    user.run("kubectl apply --server-side --filename objects.json")


def read(user, kind):
    return user.read(f"kubectl -n billing get {kind} --output json")["items"]


def start(user, stack, name, *command):
    server = Server(name, ["/usr/bin/env", *user.cluster.enter_node(*command)], user.folder)
    stack.enter_context(closing(server))
    server.start()


def install_judge(user, image):
    """Apply production's objects, with the pod and the specs that `render` writes for Prometheus."""
    production = build_production(user.folder / "specs")
    objects = [manifest for name in ("namespaces", JUDGE) for manifest in list_objects(component(production, name))]
    (user.folder / "slos.yaml").write_text("---\n".join(SPEC.replace("SERVICE", service) for service in SERVICES))
    options = f"--namespace {JUDGE} --image {image} --env prod --specs slos.yaml --prometheus http://{PROMETHEUS}"
    rendered = {manifest["kind"]: manifest for manifest in load(user.run(f"sightline canary render {options}"))}
    (deployment,) = (manifest for manifest in objects if manifest["kind"] == "Deployment")
    deployment["spec"]["template"] = rendered["Deployment"]["spec"]["template"]
    apply(user, *objects, rendered["ConfigMap"])
    user.run(f"kubectl -n {JUDGE} rollout status deployment/{JUDGE} --timeout 5m")


def deploy(user, image, service, version, behaviour):
    """Apply the guide's objects under the name of a service, and a Service."""
    account, rollout = load(MANIFESTS.replace("billing", service).replace("1.0.0", version))
    pod = rollout["spec"]["template"]["spec"]
    pod["containers"][0] |= {"image": image, "command": ["python", "-c", APPLICATION, behaviour]}
    # The image names its user, and `runAsNonRoot` needs a number.
    pod["securityContext"]["runAsUser"] = 10001
    spec = {"selector": {"app": service}, "ports": [{"port": 80, "targetPort": "http"}]}
    objects = (account, rollout, {"apiVersion": "v1", "kind": "Service", "metadata": {"name": service}, "spec": spec})
    for manifest in objects:
        manifest["metadata"]["namespace"] = "billing"
    apply(user, *objects)


def list_targets(pods):
    """Return the pods for Prometheus, because that of `make tools` is built without Kubernetes' discovery."""
    targets = []
    for pod in pods:
        if pod["status"]["phase"] == "Running":
            service, version = read_release(pod)
            labels = {"job": service, "version": version, "pod": pod["metadata"]["name"]}
            targets.append({"targets": [f"{pod['status']['podIP']}:8080"], "labels": labels})
    return targets


def read_release(pod):
    return tuple(pod["metadata"]["labels"][f"tags.datadoghq.com/{name}"] for name in ("service", "version"))


def wait_for_rollouts(user, deadline_s):
    """Keep the targets current until each Rollout has ended with one version; return the restarts of each pod seen."""
    restarts = {}

    def look():
        rollouts = read(user, "rollouts")
        pods = read(user, "pods")
        (user.folder / "pods.new").write_text(json.dumps(list_targets(pods)))
        (user.folder / "pods.new").rename(user.folder / "pods.json")
        for pod in pods:
            for container in pod["status"].get("containerStatuses", ()):
                restarts[pod["metadata"]["name"]] = container["restartCount"]
        return all(map(has_ended, rollouts)) and len(set(map(read_release, pods))) == len(SERVICES)

    wait_until(look, lambda: read(user, "rollouts"), deadline_s=deadline_s, pause=lambda _: time.sleep(5))
    return restarts


def has_ended(rollout):
    status = rollout.get("status", {})
    is_current = status.get("observedGeneration") == str(rollout["metadata"]["generation"])
    return is_current and status.get("phase") in {"Healthy", "Degraded"}


@pytest.fixture
def user(tmp_path):
    """The user of a new cluster with Argo Rollouts' kinds."""
    reasons = [
        explain_missing(),
        program.missing("rollouts-controller", "prometheus"),
        "" if shutil.which("curl", path=SYSTEM_PATH) else "no curl on this machine",
        "" if ARCHIVE.is_file() else f"no {ARCHIVE} (see docs/development/testing.md)",
    ]
    if any(reasons):
        pytest.skip(f"optional: {'; '.join(filter(None, reasons))}")
    cluster = Cluster(tmp_path / "cluster")
    cluster.up()
    try:
        user = User(cluster, tmp_path)
        for definition in (Path(program.need("rollouts-controller")).parent / "manifests/crds").glob("*-crd.yaml"):
            user.run(f"kubectl create --filename {definition}")
        user.run("kubectl wait --for condition=Established customresourcedefinitions --all")
        yield user
        print(user.describe("billing"), user.describe(JUDGE))  # noqa: T201 - pytest shows it after a failure
    finally:
        cluster.down()


def release(user):
    """Release version 1.1.0 of each service under traffic; return the restarts of each pod."""
    image = "@".join(user.cluster.load(ARCHIVE).popitem())
    (user.folder / "prometheus.yml").write_text(SCRAPING)
    with ExitStack() as stack:
        start(user, stack, "controller", program.need("rollouts-controller"), "--leader-elect=false")
        start(user, stack, "prometheus", program.need("prometheus"), f"--web.listen-address={PROMETHEUS}")
        # The judge ends at its start if Prometheus does not answer.
        install_judge(user, image)
        for service in SERVICES:
            deploy(user, image, service, "1.0.0", "good")
        wait_for_rollouts(user, 300)
        for service in SERVICES:
            url = f"http://{service}.billing.svc/invoices?number=[1-100000]"
            start(user, stack, service, "curl", "--silent", "--rate", "5/s", "--max-time", "1", url)
        time.sleep(HISTORY_S)
        for service in SERVICES:
            deploy(user, image, service, "1.1.0", service)
        return wait_for_rollouts(user, 1200)


def test_only_the_good_version_is_promoted(user):
    restarts = release(user)
    answers = {}
    for run in read(user, "analysisruns"):
        last = run["status"]["metricResults"][0]["measurements"][-1]
        answer = json.loads(last["value"])
        answers[answer["service"]] = answer
        print(run["metadata"]["creationTimestamp"], last["finishedAt"], answer["summary"])  # noqa: T201 - for `-rP`
    phases = {rollout["metadata"]["name"]: rollout["status"]["phase"] for rollout in read(user, "rollouts")}
    assert phases == {"good": "Healthy", "failing": "Degraded", "crashing": "Degraded"}
    running = set(map(read_release, read(user, "pods")))
    assert running == {("good", "1.1.0"), ("failing", "1.0.0"), ("crashing", "1.0.0")}

    # An error of the judge would also abort a release.
    assert [answers[service]["verdict"] for service in SERVICES] == ["no_worse", "worse", "worse"]
    assert "more failed requests" in answers["failing"]["summary"]
    assert "has restarted" in answers["crashing"]["summary"]
    assert answers["crashing"]["slos"][0]["new"]["bad"] == 0
    ((pod, count),) = ((pod, count) for pod, count in restarts.items() if count)
    assert pod.startswith("crashing-")
    assert count >= 2
