"""Changes by hand to the access entries and RBAC objects of a rendered environment are found."""

import copy
import datetime as dt

import pytest

from sightline_eks.access.rules import check_access
from sightline_kube.manifests import Bundle
from tests.eks.access.rbac import bind, give, make_role, rule
from tests.eks.access.specs import DEBUGGER, TODAY, WAIVER, Files, describe_policy, grant, parse, read_nonprod, role

DEVELOPER = "sightline:developer"
NODE_ROLE = {
    "Type": "AWS::IAM::Role",
    "Properties": {
        "AssumeRolePolicyDocument": {"Statement": [{"Principal": {"Service": "ec2.amazonaws.com"}}]},
        "ManagedPolicyArns": ["arn:aws:iam::aws:policy/AmazonEKSWorkerNodePolicy"],
    },
}


@pytest.fixture(scope="module")
def clean(tmp_path_factory):
    grants = grant("developer"), grant("debugger", namespaces=["shop"])
    files = Files(
        read_nonprod(tmp_path_factory.mktemp("specs"), *grants, personas={"debugger": DEBUGGER}, waivers=[WAIVER])
    )
    nodes = {"Type": "EC2_LINUX", "PrincipalArn": {"Fn::GetAtt": ["NodeRole", "Arn"]}}
    files.resources |= {"NodeRole": NODE_ROLE, "nodes": {"Type": "AWS::EKS::AccessEntry", "Properties": nodes}}
    return files


@pytest.fixture
def files(clean):
    return copy.deepcopy(clean)


def codes(files):
    return " ".join(sorted({each.code for each in files.check()}))


def test_rendered_files_are_clean_until_the_day_after_a_waiver(files):
    """The last day of a waiver counts."""
    assert files.check() == []
    assert [each.code for each in files.check(TODAY + dt.timedelta(days=1))] == ["EKS023"]


@pytest.mark.parametrize(
    ("name", "change", "expected"),
    [
        ("developer", {"PrincipalArn": role("other")}, "EKS301"),
        ("developer", {"KubernetesGroups": [DEVELOPER, "sightline:break-glass"]}, "EKS301"),
        ("developer", {"KubernetesGroups": {"Ref": "Groups"}}, "EKS301"),
        ("developer", {"KubernetesGroups": []}, "EKS301"),
        ("developer", {"Username": "kube-admin"}, "EKS301"),
        ("developer", {"Type": "EC2_LINUX"}, "EKS301"),
        ("developer", {"AccessPolicies": [describe_policy("AmazonEKSClusterAdminPolicy")]}, "EKS302"),
        ("developer", {"AccessPolicies": [describe_policy("AmazonEKSEditPolicy", "namespace")]}, "EKS302"),
        ("developer", {"AccessPolicies": {"Fn::If": ["A", [], []]}}, "EKS302"),
        ("break-glass", {"PrincipalArn": "arn:aws:iam::999999999999:root"}, "EKS301 EKS302"),
        ("break-glass", {"AccessPolicies": []}, "EKS302"),
        ("break-glass", {"AccessPolicies": [describe_policy("AmazonEKSClusterAdminPolicy", "namespace")]}, "EKS302"),
        ("nodes", {"PrincipalArn": role("other")}, "EKS301"),
        ("nodes", {"Type": "STANDARD"}, "EKS301"),
        ("nodes", {"KubernetesGroups": ["sightline:break-glass"]}, "EKS301"),
        ("NodeRole", {"AssumeRolePolicyDocument": {"Statement": [{"Principal": {"AWS": "*"}}]}}, "EKS301"),
    ],
)
def test_a_changed_access_entry_is_found(files, name, change, expected):
    """An entry may have only what its grants give it."""
    files.entry(name).update(change)
    assert codes(files) == expected


def test_a_missing_entry_and_an_identity_provider_are_found(files):
    """The grants and the entries must be the same in both directions."""
    files.resources["break-glass"] = {"Type": "AWS::EKS::IdentityProviderConfig"}
    assert [each.message for each in files.check()] == [
        f"{role('break-glass')} has a grant, but no access entry",
        "an identity provider lets users in without a grant",
    ]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("added", "expected"),
    [
        ([bind("cluster-admin", DEVELOPER)], "EKS304"),
        ([bind("admin", DEVELOPER, "shop")], "EKS304"),
        ([bind("edit", "shop/cart", "shop")], "EKS304"),
        ([bind("cluster-admin", "velero/velero")], "EKS304"),
        ([bind("argocd-application-controller", DEVELOPER)], "EKS304"),
        ([bind("view", "system:authenticated")], "EKS303 EKS304"),
        ([bind("sightline:developer", "system:serviceaccounts")], "EKS303"),
        ([bind("sightline:developer", "user system:anonymous")], "EKS303"),
        ([bind("cluster-admin", "user sightline:break-glass")], "EKS303 EKS304"),
        ([bind("sightline:debugger", DEVELOPER, "shop", "Role")], "EKS306 EKS307"),
        ([bind("sightline:developer", "shop/cart", "shop", "Role")], "EKS308"),
        (
            [make_role("a", rule("get", "pods"), labels={"rbac.authorization.k8s.io/aggregate-to-view": "true"})],
            "EKS305",
        ),
        ([make_role("sightline:developer") | {"aggregationRule": {"clusterRoleSelectors": [{}]}}], "EKS305"),
        ([make_role("system:basic-user", rule("get", "secrets"))], "EKS305"),
        ([make_role("sightline:developer", rule("get", "secrets"))], "EKS306 EKS307"),
        (give(DEVELOPER, rule("get", "pods/log"), namespace="velero"), "EKS306"),
        (give(DEVELOPER, rule("delete", "persistentvolumeclaims"), namespace="shop"), "EKS306"),
        (give(DEVELOPER, {"nonResourceURLs": ["/debug/*"], "verbs": ["get"]}), "EKS306"),
        (give(DEVELOPER, rule("*", "pods"), namespace="shop"), "EKS306 EKS307"),
        (give(DEVELOPER, rule("get", "*/exec", "*"), namespace="shop"), "EKS306 EKS307"),
        (give(DEVELOPER, rule("get", "secrets", resourceNames=["one"]), namespace="shop"), "EKS306 EKS307"),
        (give(DEVELOPER, rule("patch", "namespaces"), namespace="shop"), "EKS306 EKS307"),
        (give("sightline:debugger:shop", rule("create", "pods/exec"), namespace="velero"), "EKS306"),
        (give("shop/cart", rule("get", "secrets", resourceNames=["one"]), namespace="shop"), "EKS308"),
        (give("shop/cart", rule("list", "configmaps")), "EKS308"),
        (give("velero/default", rule("list", "configmaps")), "EKS308"),
        (give("velero/velero", rule("list", "secrets"), namespace="velero"), "EKS308"),
        (give("velero/velero", rule("get", "secrets", resourceNames=["one"])), "EKS308"),
        (give("velero/velero", rule("get", "secrets", resourceNames=["one"]), namespace="velero"), ""),
        (give("argocd/argocd-agent-agent", rule("list", "secrets")), "EKS308"),
        (give("argocd/argocd-agent-agent", rule("create", "pods"), namespace="argocd"), "EKS308"),
        (give("argocd/argocd-agent-agent", rule("list", "secrets"), namespace="argocd"), ""),
        (give("velero/velero", rule("list", "nodes")), ""),
        (give("shop/cart", rule("get", "configmaps"), namespace="shop"), ""),
        (give("sightline:break-glass", rule("create", "serviceaccounts/token"), namespace="vault"), ""),
        ([bind("system:auth-delegator", "vault/vault")], ""),
    ],
)
def test_added_objects_are_checked(files, added, expected):
    """Each is found by the rules that it breaks, and harmless ones pass."""
    files.objects += added
    assert codes(files) == expected


def test_an_added_verb_is_named_at_its_rule(files):
    """The finding says who may now do what, and where."""
    files.find("ClusterRole", "developer")["rules"][0]["verbs"].append("delete")
    (found,) = files.check()
    assert found.message == f"{DEVELOPER} may delete namespaces in the whole cluster, but its persona may not"
    assert found.span.file == "rbac.json"


@pytest.mark.parametrize("persona", ["break-glass", "developer"])
def test_a_removed_binding_is_found(files, persona):
    """The matrix must not promise more than the cluster gives."""
    files.objects.remove(files.find("ClusterRoleBinding", persona))
    assert codes(files) == "EKS306"


def test_a_declared_escalation_still_needs_its_waiver(files):
    """Editing access.yaml together with the roles is not enough."""
    del files.declaration["waivers"]
    assert codes(files) == "EKS307"


def test_objects_of_the_wrong_shape_give_findings(files):
    """Nothing raises."""
    files.find("Role", "developer")["rules"] = [None, {"verbs": "get", "resources": [{}]}]
    files.find("RoleBinding", "debugger").update(roleRef=[], subjects=["someone", {"name": ["a"]}])
    files.resources |= {"a": None, "b": {"Type": "AWS::EKS::AccessEntry", "Properties": {"AccessPolicies": [1]}}}
    assert codes(files) == "EKS301 EKS302 EKS303 EKS304 EKS306"


@pytest.mark.parametrize("declaration", [None, parse("grants: 3", "access.yaml"), parse("[]", "access.yaml")])
def test_nothing_passes_without_a_valid_declaration(declaration):
    """A missing or broken access.yaml is an error."""
    assert {each.code for each in check_access(Bundle(()), None, declaration, TODAY)} == {"EKS300"}
