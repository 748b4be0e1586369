"""`vault rollout` against a real API server that also holds the servers and pods of others."""

import os
import subprocess
import uuid
from pathlib import Path
from types import SimpleNamespace

import pytest
import yaml

from sightline_core.cli import run
from sightline_vault.commands import rollout
from sightline_vault.model import Naming
from sightline_vault.render.yaml_format import spec_text
from sightline_vault.rollout.kubectl import Kubectl
from tests.support.servers.fixtures import require
from tests.support.servers.program import need
from tests.vault.chart.clusters import hub

pytestmark = pytest.mark.real_servers


@pytest.fixture
def cluster(kube_apiserver, tmp_path, monkeypatch):
    """The chart's StatefulSet with one outdated server, and three other pods that have its labels."""
    require("kubectl", "helm")
    spec, file = hub(namespace=f"rollout-{uuid.uuid4().hex[:8]}", nodes=3), tmp_path / "cluster.yaml"
    file.write_text(spec_text(spec))
    assert run(["vault", "render", str(file), "--out", str(tmp_path / "out")]) == 0
    command = [need("helm"), "template", "chart", "--values=values.yaml", f"--namespace={spec.namespace}"]
    chart = subprocess.check_output([*command, "--show-only=templates/statefulset.yaml"], cwd=tmp_path / "out")
    (tmp_path / "kubectl").symlink_to(Path(need("kubectl")).absolute())
    monkeypatch.setenv("PATH", f"{tmp_path}{os.pathsep}{os.defpath}")
    monkeypatch.setenv("HOME", str(tmp_path))
    monkeypatch.setenv("KUBECONFIG", str(kube_apiserver.kubeconfig(tmp_path / "config")))
    monkeypatch.setattr(rollout, "_health_check", lambda *_: lambda: "")
    kube_apiserver.namespace(spec.namespace)
    kube_apiserver.service_account(spec.namespace, "default")
    pods, owner = f"/api/v1/namespaces/{spec.namespace}/pods", yaml.safe_load(chart)

    def create(path, body, status):
        made = kube_apiserver.ask("POST", path, body).expect()
        return kube_apiserver.ask(
            "PUT", f"{path}/{body['metadata']['name']}/status", made | {"status": status}
        ).expect()

    def add_pod(name, revision, uid=""):
        state = {"controller-revision-hash": revision, "vault-active": str(name == "vault-0").lower()}
        controller = {"apiVersion": "apps/v1", "kind": "StatefulSet", "name": "vault", "uid": uid, "controller": True}
        metadata = {"name": name, "labels": Naming(spec).labels | state, "ownerReferences": [controller] if uid else []}
        body = {"metadata": metadata, "spec": {"containers": [{"name": "main", "image": "none"}]}}
        create(pods, body, {"conditions": [{"type": "Ready", "status": "True"}]})

    def list_pods():
        return {
            (pod["metadata"]["name"], pod["metadata"]["uid"]) for pod in kube_apiserver.ask("GET", pods).json["items"]
        }

    def roll(*options):
        """Return the exit code, and the pods that were deleted."""
        status = {"replicas": 3, "observedGeneration": 1, "updateRevision": "new"}
        uid = create(f"/apis/apps/v1/namespaces/{spec.namespace}/statefulsets", owner, status)["metadata"]["uid"]
        for name, revision in (("vault-0", "new"), ("vault-1", "new"), ("vault-2", "old")):
            add_pod(name, revision, uid)
        for name, controller in (("vault-debug", ""), ("vault-copy-1", ""), ("vault-7", "another")):
            add_pod(name, "old", controller)
        before, delete = list_pods(), Kubectl.delete

        def delete_and_replace(self, pod):
            delete(self, pod)
            add_pod(pod, "new", uid)
            # As another terminal might. No such context exists, so kubectl would fail without a request.
            subprocess.run(["kubectl", "config", "set", "current-context", "other"], check=True, capture_output=True)

        monkeypatch.setattr(Kubectl, "delete", delete_and_replace)
        code = run(["vault", "rollout", str(file), "--within=5", *options])
        return code, [name for name, _ in before - list_pods()]

    return SimpleNamespace(template=owner["spec"]["template"]["metadata"], roll=roll)


def test_only_its_own_outdated_pods_are_announced_and_deleted(cluster, capsys):
    assert cluster.roll() == (0, ["vault-2"])
    announcement = capsys.readouterr().err.partition("restarting it")[0]
    assert "/vault in context " in announcement
    assert "to restart: vault-2\n" in announcement


@pytest.mark.parametrize(
    ("options", "result"), [([], (2, [])), (["--check"], (1, [])), (["--adopt"], (0, ["vault-2"]))]
)
def test_the_servers_of_another_chart_must_be_adopted(cluster, capsys, options, result):
    del cluster.template["annotations"]
    assert cluster.roll(*options) == result
    assert "not from Sightline's chart" in capsys.readouterr().err


@pytest.mark.known_harm
def test_the_servers_of_another_environment_are_refused(cluster, capsys):
    cluster.template["labels"]["tags.datadoghq.com/env"] = "staging"
    assert cluster.roll() == (2, [])
    assert "its `env` is `staging`" in capsys.readouterr().err
