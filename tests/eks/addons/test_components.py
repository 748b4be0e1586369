"""The add-ons follow the specs."""

import pytest

from sightline_eks.component_registry import components_of
from tests.eks.fleets import component, copy_specs, environment, fleet_of


@pytest.fixture(scope="module")
def other(tmp_path_factory):
    """The sample `nonprod` as production in another region, with its own nodes and without a zone."""
    changes = {
        "production": True,
        "revision": "v1.0.0",
        "region": "us-west-2",
        "network": {"cidr": "10.1.0.0/16"},
        "shop": {},
        "karpenter": {"cpu_limit": 17, "instance_categories": ["m", "m"], "ami": "al2023@v20260625"},
    }
    return fleet_of(copy_specs(tmp_path_factory.mktemp("specs"), nonprod=changes)).select(["nonprod"])[0]


def read_nodes(env):
    node_class, pool = (each["spec"] for each in component(env, "karpenter").manifests["nodes.yaml"])
    required = {each["key"].partition("/")[2]: each["values"] for each in pool["template"]["spec"]["requirements"]}
    return node_class, pool, required


@pytest.mark.slow
def test_the_nodes_are_those_of_the_spec(other):
    """Without an AMI in the spec, that of the table is pinned."""
    node_class, pool, required = read_nodes(other)
    assert (node_class["amiSelectorTerms"], pool["limits"]) == ([{"alias": "al2023@v20260625"}], {"cpu": "17"})
    assert (required["instance-category"], required["capacity-type"]) == (["m"], ["on-demand"])
    node_class, _, required = read_nodes(environment("nonprod"))
    assert node_class["amiSelectorTerms"] == [{"alias": f"al2023@{other.fleet.versions.amis['al2023'].version}"}]
    assert "spot" in required["capacity-type"]


def test_production_loses_no_pod_and_no_volume_by_force(other):
    """That follows `production`, not the name."""
    for env, careful in ((other, True), (environment("nonprod"), False)):
        (storage_class,) = component(env, "storage").manifests["storage-class.yaml"]
        assert ("terminationGracePeriod" not in read_nodes(env)[1]["template"]["spec"]) == careful
        assert (storage_class["reclaimPolicy"] == "Retain") == careful
        assert bool(component(env, "velero").needs.buckets[0].lock_days) == careful


def test_external_dns_needs_a_zone_and_deletes_nothing_in_production(other):
    """Without a zone, its role would refer to nothing."""
    assert "external-dns" not in [each.name for each in components_of(other)]
    policies = [component(environment(name), "external-dns").release.values["policy"] for name in ("nonprod", "prod")]
    assert policies == ["sync", "upsert-only"]


@pytest.mark.parametrize("name", ["aws-load-balancer-controller", "karpenter", "velero"])
def test_an_addon_is_told_its_own_region(other, name):
    """Pods cannot ask the instance metadata, and the hub may be elsewhere."""
    part = component(other, name)
    assert "us-west-2" in str(part.release.values)
    assert other.fleet.hub.spec.region not in str((part.release.values, part.pod_roles))


def test_velero_leaves_out_the_namespace_of_vault():
    """Vault has its own snapshots."""
    hub = environment("hub")
    namespace, schedules = component(hub, "vault").namespace.name, component(hub, "velero").release.values["schedules"]
    assert {namespace in schedule["template"]["excludedNamespaces"] for schedule in schedules.values()} == {True}


def test_certificates_have_their_controller():
    """Without cert-manager, the pods of two add-ons would wait for their Secrets."""
    assert all(component(env, "cert-manager") for env in environment("hub").fleet.environments)
