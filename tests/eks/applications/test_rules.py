"""Each change to the guide's application gives its finding, at the line of the change."""

import random
from ipaddress import IPv4Network

import pytest

from sightline_core.typed_values import dig
from sightline_core.yaml_document import load_all
from sightline_eks.checks.readers.yaml_node import Node
from sightline_eks.gitops.argocd_projects import APPLICATION_KINDS
from sightline_eks.model.component import VaultRole
from sightline_eks.model.reader import read_fleet
from sightline_eks.model.secret_injection import build_annotations, build_token_volume
from tests.eks.applications.examples import (
    CERTIFICATE,
    GUIDE,
    MANIFESTS,
    POLICY,
    WORKLOAD,
    check_files,
    list_codes,
    quote_line,
)
from tests.eks.fleets import copy_external_specs, environment
from tests.eks.infrastructure.stacks import vary
from tests.support import fast_yaml as yaml

EGRESS = "egress: [{to: [{podSelector: {}}]}]"
ALL_FILES = f"{MANIFESTS}---\n{POLICY}"


def allow(network, port):
    return f"egress: [{{to: [{{ipBlock: {{cidr: {network}}}}}], ports: [{{port: {port}}}]}}]"


def test_the_guide_is_right(tmp_path):
    results = check_files(tmp_path, {"all.yaml": ALL_FILES})
    assert (results.findings, results.checked) == ([], {"nonprod/billing": True})
    assert all(kind.partition("/")[2] in GUIDE for kind in APPLICATION_KINDS)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("old", "new", "code"),
    [
        ("kind: NetworkPolicy", "kind: Certificate", "EKS251"),
        ("apps/v1", "apps/v1beta2", "EKS251"),
        ("within-namespace", "default-deny", "EKS251"),
        ("within-namespace", "other, namespace: shop", "EKS251"),
        ("selector: {app: billing}", "type: NodePort", "EKS252"),
        ("ClassName: alb", "ClassName: nginx", "EKS253"),
        ("nonprod-ingress", "prod-ingress", "EKS253"),
        ("targetPort: http", "targetPort: 3000", "EKS253"),
        ("number: 80", "number: 81", "EKS253"),
        ("service: {name: billing", "service: {name: web", "EKS253"),
        ('"HTTPS": 443', '"HTTPS": 8443', "EKS253"),
        ('"HTTPS": 443', '"HTTP": 80', "EKS254"),
        ("nonprod-ingress", "nonprod-ingress, office", "EKS254"),
        (EGRESS, allow("10.1.250.0/24", 6379), "EKS255"),
        (EGRESS, allow("10.1.0.0/16", 5432), "EKS255"),
        (EGRESS, "egress: [{}]", "EKS255"),
        (EGRESS, allow("10.1.250.7/32", 5432), None),
        (EGRESS, allow("0.0.0.0/0", 443), None),
    ],
)
def test_a_change_is_reported_at_its_line(old, new, code, tmp_path):
    assert old in ALL_FILES
    results = check_files(tmp_path, {"all.yaml": ALL_FILES.replace(old, new)})
    assert list_codes(results) == ([code] if code else [])
    assert all(new in quote_line(results, finding) for finding in results.findings)


@pytest.mark.parametrize(
    ("fields", "advice"),
    [
        ({"public": True}, "`internet-facing`"),
        ({"public": True}, "`sightline-nonprod-ingress-public`"),
        ({"allow_from": (IPv4Network("10.9.0.0/16"),)}, "`sightline-nonprod-ingress-of-billing`"),
        ({"certificate": CERTIFICATE}, CERTIFICATE),
        ({"port": 3000}, "`port: 8080`"),
        ({"host": None}, "set `host`"),
        ({"host": "pay.nonprod.sightline.example"}, "remove `host`"),
    ],
)
def test_the_ingress_must_follow_the_spec(fields, advice, tmp_path):
    assert any(advice in finding.help for finding in check_files(tmp_path, {"all.yaml": MANIFESTS}, **fields).findings)


def test_a_public_ingress_in_an_existing_vpc_has_its_own_class(tmp_path):
    env = vary("nonprod", network={"vpc_id": "vpc-0123456789abcdef0"})
    text = MANIFESTS.replace("nonprod-ingress", "nonprod-ingress-public")
    findings = check_files(tmp_path, {"all.yaml": text}, env, public=True).findings
    assert [finding.help for finding in findings] == ["it must be `alb-public`", "it must be `internet-facing`"]


@pytest.mark.parametrize(("cpu", "codes"), [("16000m", []), ("16001m", ["EKS252"])])
def test_the_quota_may_be_filled(cpu, codes, tmp_path):
    assert list_codes(check_files(tmp_path, {"all.yaml": MANIFESTS.replace("100m", cpu)})) == codes


@pytest.mark.parametrize(
    ("policy", "codes"), [("", ["EKS255"]), (POLICY.replace(EGRESS, ""), ["EKS255"]), (POLICY, [])]
)
def test_a_service_needs_both_sides_of_a_policy(policy, codes, tmp_path):
    assert list_codes(check_files(tmp_path, {"app.yaml": WORKLOAD, "policy.yaml": policy}, host=None)) == codes


@pytest.mark.parametrize(("port", "codes"), [(5432, []), (3306, ["EKS255"])])
def test_a_database_needs_a_connection(port, codes, tmp_path):
    settings = (
        f"{{apiVersion: v1, kind: ConfigMap, metadata: {{name: db}}, data: {{url: 'a.rds.amazonaws.com:{port}'}}}}"
    )
    assert list_codes(check_files(tmp_path, {"all.yaml": MANIFESTS, "db.yaml": settings})) == codes


@pytest.fixture(scope="module")
def external(tmp_path_factory):
    return read_fleet(copy_external_specs(tmp_path_factory.mktemp("specs"))).fleet.environments[0]


def inject(env):
    objects = list(yaml.safe_load_all(ALL_FILES))
    pod = objects[0]["spec"]["template"]
    pod["metadata"]["annotations"] = build_annotations(env, VaultRole("billing", (), (), ()), {"key": "TEMPLATE"})
    pod["spec"] |= {"serviceAccountName": "billing", "volumes": [build_token_volume()]}
    objects.append({"apiVersion": "v1", "kind": "ServiceAccount", "metadata": {"name": "billing"}})
    return yaml.safe_dump_all(objects)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("old", "new", "codes"),
    [
        ("remove-jwt-after-reading", "remove_jwt_after_reading", []),
        ("auth-path", "unset", []),
        ("auth-type", "unset", ["EKS256"]),
        ("auth-config-path", "unset", ["EKS256"]),
        ("remove-jwt-after-reading", "unset", ["EKS256"]),
        ("token-volume-name", "unset", ["EKS256"]),
        ("audience: vault", "audience: sts", ["EKS256"]),
        ("path: token", "path: jwt", ["EKS256"]),
        ("name: api", "name: api\n        volumeMounts: [{name: vault-token, mountPath: /token}]", ["EKS256"]),
        ("role: billing", "role: shop", ["EKS257"]),
        ("serviceAccountName: billing", "serviceAccountName: api", ["EKS257", "EKS258"]),
        ("auth-type: jwt", "auth-type: aws", ["EKS257"]),
    ],
)
def test_a_pod_logs_in_to_a_vault_elsewhere(old, new, codes, external, tmp_path):
    text = inject(external)
    assert old in text
    assert list_codes(check_files(tmp_path, {"all.yaml": text.replace(old, new)}, external, vault=True)) == codes


@pytest.mark.parametrize(("name", "codes"), [("nonprod", []), ("prod", ["EKS256", "EKS257"])])
def test_a_pod_uses_its_own_environment_in_the_hubs_vault(name, codes, tmp_path):
    text = inject(environment(name)).replace("TEMPLATE", f'with secret "secret/data/{name}/billing/key"')
    assert list_codes(check_files(tmp_path, {"all.yaml": text}, vault=True)) == codes


@pytest.mark.slow
def test_no_value_of_a_wrong_type_stops_the_check(external, tmp_path):
    generator, text = random.Random(1), inject(external)
    for _ in range(60):
        documents, _ = load_all(text, "all.yaml")
        for document in documents:
            *parents, key = generator.choice(list(Node.of("", document).walk())[1:]).path
            dig(document.value, tuple(parents))[key] = generator.choice([None, -1, True, "x", [], [[1]], {"a": {}}])
        files = {"all.yaml": yaml.safe_dump_all(document.value for document in documents)}
        assert all(finding.span for finding in check_files(tmp_path, files, external, vault=True).findings)
