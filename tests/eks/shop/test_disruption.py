"""In production, nothing moves the shop's stores to save money, or while Vault is down."""

import json
import os
import re
import subprocess
from pathlib import Path

import pytest

from sightline_eks.components import karpenter, shop
from sightline_eks.model.component import INJECTION
from tests.eks.fleets import SPECS, environment
from tests.eks.infrastructure.stacks import vary
from tests.support.servers import commands
from tests.support.servers.fixtures import require
from tests.support.servers.kube_apiserver import controller_manager, kube_apiserver
from tests.support.waiting import wait_until

RUNBOOK = SPECS.parents[1] / "docs/runbooks/eks/hub-down.md"


def build_pool(env):
    (part,) = karpenter.build(env)
    return part.manifests["nodes.yaml"][1]["spec"]


def test_only_empty_nodes_are_consolidated_and_all_are_still_rotated():
    pool, (part,) = build_pool(environment("prod")), shop.build(environment("prod"))
    assert pool["disruption"]["consolidationPolicy"] == "WhenEmpty"
    assert (pool["disruption"]["budgets"], pool["template"]["spec"]["expireAfter"]) == ([{"nodes": "10%"}], "720h")
    assert "do-not-disrupt" not in str(part)
    for env in (environment("nonprod"), vary("prod", shop=None)):
        assert build_pool(env)["disruption"]["consolidationPolicy"] == "WhenEmptyOrUnderutilized"


@pytest.mark.parametrize(("name", "kept"), [("prod", {"postgres", "redis"}), ("nonprod", set())])
def test_the_stores_stay_off_spot_instances(name, kept):
    (part,) = shop.build(vary(name, karpenter={"spot": True}))
    patches = part.manifests["patches.yaml"]
    assert {patch["metadata"]["name"] for patch in patches if "'NotIn', 'values': ['spot']" in str(patch)} == kept


@pytest.mark.known_harm
@pytest.mark.real_servers
def test_the_runbook_pauses_evictions_and_ends_only_its_own_pause(tmp_path):
    require("etcd", "kube-apiserver", "kube-controller-manager", "kubectl")
    blocks = re.findall(r"(?s)```sh\n(.*?)```", RUNBOOK.read_text())
    *pause, resume = (block for block in blocks if "vault-outage" in block)
    with kube_apiserver(tmp_path / "api", within=180) as api, controller_manager(api, tmp_path / "controllers", 180):
        path = f"{Path(commands.need('kubectl')).parent}:{os.environ['PATH']}"
        variables = {"PATH": path, "HOME": str(tmp_path), "KUBECONFIG": str(api.kubeconfig(tmp_path / "config"))}

        def run(script):
            command = ["sh", "-ec", f"ENV=$(kubectl config current-context)\n{script}"]
            return subprocess.run(command, env=variables, check=True, stdout=subprocess.PIPE, text=True).stdout

        def evict():
            eviction = {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "postgres"}}
            return api.ask("POST", "/api/v1/namespaces/shop/pods/postgres/eviction", eviction).status

        def list_held_nodes():
            nodes = json.loads(run("kubectl get nodes -o json"))["items"]
            return [node["metadata"]["name"] for node in nodes if "do-not-disrupt" in str(node["metadata"])]

        for name, annotations in {"held": {"karpenter.sh/do-not-disrupt": "true"}, "plain": {}}.items():
            metadata = {"name": name, "labels": {"karpenter.sh/nodepool": karpenter.POOL}, "annotations": annotations}
            api.ask("POST", "/api/v1/nodes", {"metadata": metadata}).expect()
        api.ask("POST", "/api/v1/namespaces", {"metadata": {"name": "shop", "labels": INJECTION}}).expect()
        wait_until(lambda: run("kubectl -n shop get serviceaccounts -o name"), "the service account")
        run("kubectl -n shop run postgres --image postgres")
        ready = '{"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}}'
        run(f"kubectl -n shop patch pod postgres --subresource status -p '{ready}'")

        run("\n".join(pause))
        run("kubectl -n shop wait pdb/vault-outage --for=jsonpath='{.status.currentHealthy}'=1")
        assert (evict(), list_held_nodes()) == (429, ["held", "plain"])
        run(resume)
        assert (evict(), list_held_nodes()) == (201, ["held"])
