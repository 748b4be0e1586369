"""Each address in the specs resolves, and its port is open."""

from dataclasses import replace

import pytest
from hypothesis import given
from hypothesis import strategies as st

from sightline_aws.needs import AwsNeeds, Endpoint
from sightline_eks.infrastructure.needs import list_endpoints
from sightline_eks.infrastructure.ports import ANYWHERE, list_rules
from sightline_eks.model.reader import read_fleet
from sightline_eks.model.remote_hosts import find_host, find_port
from sightline_eks.validation import endpoints
from sightline_eks.validation.addresses import check_addresses
from tests.eks.fleets import component, copy_specs, environment, sample
from tests.eks.infrastructure.stacks import vary
from tests.support import fast_yaml as yaml


def share(fleet, **fields):
    return replace(fleet, shared=replace(fleet.shared, **fields))


def write_versions(folder, chart, image, version="12.1.0"):
    table = {
        "version": "sightline/eks-versions/v1",
        "charts": {"velero": {"repository": chart, "chart": "velero", "version": version, "source": "ours"}},
        "images": {"velero": {"repository": image, "tag": "v1", "source": "ours"}},
    }
    (folder / "versions.yaml").write_text(yaml.safe_dump(table))
    return folder


@given(st.sampled_from(["", "oci://", "https://", "ssh://git@"]), st.integers(0, 70_000), st.text())
def test_the_path_changes_neither_host_nor_port(scheme, port, path):
    address = f"{scheme}Acme.com:{port}/{path}"
    assert (find_host(address), find_port(address)) == ("acme.com", port if 0 < port < 2**16 else None)


def test_the_default_ports():
    addresses = ["git@acme.com:1234/a", "ssh://acme.com/a", "http://acme.com", "oci://acme.com/a", "acme.com/a", ""]
    assert list(map(find_port, addresses)) == [22, 22, 80, 443, 443, 443]


@pytest.mark.known_harm
@pytest.mark.slow
def test_each_port_is_open_for_those_who_need_it(tmp_path):
    rules = [{"name": "ours", "images": ["apps.acme.com:5002/*"], "signers": ["release"]}]
    copy_specs(tmp_path, signing={"rules": rules, "admission": {"exempt": ["others.acme.com:5003/a"]}})
    write_versions(tmp_path, "oci://charts.acme.com:8444/a", "mirror.acme.com:5001/velero")
    (env,) = share(read_fleet(tmp_path).fleet, registry="acme.com:5050/a").select(["prod"])

    def list_ports(name):
        return {port for flow in component(env, name).flows if flow.target.name == "internet" for port in flow.ports}

    opened = {rule.port.number for rule in list_rules(env) if (rule.group, rule.peer) == ("nodes", ANYWHERE)}
    assert opened == {443, 5001, 5002, 5003, 5050, 8444}
    assert (list_ports("argocd"), list_ports("kyverno")) == ({443, 8444}, {443, 5002, 5050})


def test_invalid_ports_and_ranges_in_the_table_of_versions(tmp_path):
    result = read_fleet(write_versions(copy_specs(tmp_path), "https://acme.com:x", "acme.com:0/a", "12.*"))
    lines = (tmp_path / "versions.yaml").read_text().splitlines()
    assert [(finding.code, lines[finding.span.line - 1].split()[1]) for finding in result.findings] == [
        ("EKS001", "https://acme.com:x"),
        ("EKS062", "12.*"),
        ("EKS001", "acme.com:0/a"),
    ]


@pytest.mark.known_harm
@pytest.mark.slow
@pytest.mark.parametrize(
    ("field", "value", "text"),
    [
        ("registry", "acme.com:65536/a", "invalid port"),
        ("internal_domain", "cluster.local", "its own Services"),
        ("internal_domain", "hub.svc.cluster.local", "its own Services"),
        ("internal_domain", "eks.amazonaws.com", "hides names of amazonaws.com"),
        ("internal_domain", "compute.internal", "hides eu-central-1.compute.internal"),
        ("internal_domain", "ecr.aws", "hides public.ecr.aws"),
        ("internal_domain", "jetstack.io", "hides charts.jetstack.io"),
        ("internal_domain", "sigstore.dev", "hides tuf-repo-cdn.sigstore.dev"),
    ],
)
def test_an_address_that_cannot_work(field, value, text):
    (finding,) = check_addresses(share(sample(), **{field: value}))
    assert text in finding.message
    assert finding.span == sample().locate_shared(field)


@pytest.mark.slow
def test_only_whole_labels_count():
    assert list(check_addresses(share(sample(), internal_domain="mycluster.local"))) == []


@pytest.mark.slow
def test_the_services_of_endpoints():
    """That of IAM has no region in its name."""
    names = ("secretmanager", "ecr", "iam", "sqs", "cassandra", *list_endpoints(environment("hub")))
    needs = AwsNeeds("ours", endpoints=(Endpoint("cloudwatch", "metrics"),))
    findings = list(endpoints.check_endpoints(replace(vary("prod", network={"endpoints": names}), needs=(needs,))))
    assert [finding.message.split("`")[1] for finding in findings] == ["secretmanager", "ecr", "iam", "cloudwatch"]
    assert findings[0].help == "did you mean `secretsmanager`?"


def test_endpoints_are_not_checked_without_the_list(monkeypatch):
    monkeypatch.setattr(endpoints, "read_services", frozenset)
    (finding,) = endpoints.check_endpoints(vary("prod", network={"endpoints": ("sqs",)}))
    assert "not checked" in finding.message
