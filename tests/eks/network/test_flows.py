"""The network policies allow exactly the declared flows."""

from ipaddress import IPv4Network

import pytest

from sightline_eks.loader import load
from sightline_eks.render.files import render_kubernetes
from sightline_kube.flows.checker import prove
from tests.eks.fleets import ENVIRONMENTS, SPECS, copy_specs, environment, fleet_of
from tests.support import fast_yaml as yaml


def prove_environment(env, *, mutate=False):
    files = render_kubernetes(env)
    ours = {name: text for name, text in files.items() if "/namespaces/" in name or "/network-policies/man" in name}
    manifests = {name: text for name, text in ours.items() if name.endswith(".yaml")}
    return prove(manifests, files[f"{env.name}/flows.yaml"], "flows.yaml", mutate=mutate)


@pytest.mark.slow
@pytest.mark.parametrize("name", ENVIRONMENTS)
def test_each_dropped_or_widened_rule_is_noticed(name):
    """Declared and computed flows are equal, and no change to one part of one policy leaves them so."""
    proof = prove_environment(environment(name), mutate=True)
    assert [finding.message for finding in proof.findings] == []
    assert proof.mutants > 300
    assert proof.unnoticed == 0


@pytest.mark.slow
@pytest.mark.parametrize("name", ENVIRONMENTS)
def test_no_pod_reaches_the_instance_metadata_or_another_environment(name):
    """Only Vault's servers, whose policies are in their chart, talk to other clusters' API servers."""
    env = environment(name)
    others = [spoke.spec.network.cidr for spoke in env.fleet.spokes if spoke is not env]
    peers = yaml.safe_load(render_kubernetes(env)[f"{name}/flows.yaml"])["peers"]
    networks = [IPv4Network(cidr) for peer in peers.values() for cidr in peer.get("cidrs", ())]
    metadata = IPv4Network("169.254.169.254/32")
    assert len(networks) > 10
    assert [network for network in networks if any(map(network.overlaps, (metadata, *others)))] == []


@pytest.mark.slow
def test_an_application_reaches_the_aws_resources_that_it_declares(tmp_path):
    """With the README's example. Its role needs a namespace that exists."""
    readme = (SPECS.parents[1] / "docs/eks/aws-policies.md").read_text()
    copy_specs(tmp_path, nonprod={"addons": {"needs": ["billing.yaml"]}})
    (tmp_path / "billing.yaml").write_text(readme.split("```yaml\n")[1].split("```")[0])
    assert [finding.help for finding in load(tmp_path).findings] == ["add it to `applications`"]
    with (tmp_path / "nonprod.yaml").open("a") as spec:
        spec.write("applications: [{name: billing, path: apps/billing}]\n")
    (env,) = fleet_of(tmp_path).select(["nonprod"])
    _, allow = yaml.safe_load_all(render_kubernetes(env)["nonprod/kubernetes/network-policies/manifests/billing.yaml"])
    blocks = {peer.get("ipBlock", {}).get("cidr") for rule in allow["spec"]["egress"] for peer in rule["to"]}
    assert {"169.254.170.23/32", *map(str, env.addresses.endpoints)} <= blocks


@pytest.mark.slow
def test_an_application_gets_dns_otlp_vault_and_its_ingress(tmp_path):
    """Its own policies add the rest."""
    applications = [{"name": "billing", "path": "apps/billing", "vault": True}]
    (env,) = fleet_of(copy_specs(tmp_path, nonprod={"applications": applications})).select(["nonprod"])
    text = render_kubernetes(env)["nonprod/kubernetes/network-policies/manifests/billing.yaml"]
    deny, allow = (each["spec"] for each in yaml.safe_load_all(text))
    assert deny == {"podSelector": {}, "policyTypes": ["Ingress", "Egress"]}
    assert {port["port"] for rule in allow["ingress"] for port in rule["ports"]} == {8080}
    assert {port["port"] for rule in allow["egress"] for port in rule["ports"]} == {53, 4317, 4318, 8200}
    assert prove_environment(env).findings == []
