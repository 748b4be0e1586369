"""What the personas may do, and how that is printed."""

import json

import pytest
from click.testing import CliRunner

from sightline_core import yaml_writer
from sightline_eks.access.api_resources import KNOWN
from sightline_eks.access.component import evaluate
from sightline_eks.access.entries import Entry, list_entries
from sightline_eks.access.escalations import ESCALATIONS, find_escalations
from sightline_eks.access.personas import read_builtin_personas
from sightline_eks.commands.access import command
from sightline_kube.checker import check_manifests
from tests.eks.access.specs import DEBUGGER, TODAY, WAIVER, grant, read_nonprod, render_access, role, write_specs

DEBUGGING = {"personas": {"debugger": DEBUGGER}, "waivers": [WAIVER | {"why": "a | b\n# <c>"}]}


@pytest.fixture(scope="module")
def env(tmp_path_factory):
    grants = [*map(grant, ("sre", "developer", "viewer", "ci")), grant("debugger", "developer", namespaces=["shop"])]
    return read_nonprod(tmp_path_factory.mktemp("specs"), *grants, **DEBUGGING)


@pytest.fixture(scope="module")
def matrix(env):
    return {each.group.removeprefix("sightline:"): each for each in evaluate(env, [render_access(env)])}


def test_a_role_has_one_entry(env):
    """It has the groups of all its grants, and only break-glass has an access policy."""
    assert list_entries(env)[:3] == (
        Entry(role("break-glass"), ("sightline:break-glass",), ("AmazonEKSClusterAdminPolicy",)),
        Entry(role("ci"), ("sightline:ci",)),
        Entry(role("developer"), ("sightline:debugger:shop", "sightline:developer")),
    )


@pytest.mark.parametrize(
    ("request_", "allowed"),
    [
        ("watch deployments.apps shop", "ci debugger:shop developer sre viewer"),
        ("get pods/log billing", "developer sre"),
        ("get pods/log velero", "sre"),
        ("delete pods shop", "debugger:shop developer sre"),
        ("list pods", "sre viewer"),
        ("create pods/exec shop", "debugger:shop"),
        ("create pods/exec billing", ""),
        ("create pods/eviction velero", "sre"),
        ("patch nodes", "sre"),
        ("patch deployments.apps shop", ""),
        ("list secrets shop", ""),
    ],
)
def test_who_may_do_what(matrix, request_, allowed):
    """Break-glass always may."""
    assert [name for name in matrix if matrix[name].allows(*request_.split())] == ["break-glass", *allowed.split()]


def test_only_break_glass_and_waivers_escalate(matrix):
    """No other built-in persona has a way to further rights."""
    found = {name: each.escalations for name, each in matrix.items() if each.escalations}
    assert found == {"break-glass": dict.fromkeys(ESCALATIONS, ()), "debugger:shop": {"exec": ("shell",)}}


def test_the_tables_name_only_known_resources():
    """A misspelt resource would give or find nothing."""
    permissions = [one for each in read_builtin_personas().values() for one in (*each.cluster, *each.namespaced)]
    assert {name for permission in permissions for name in permission.resources} <= KNOWN
    assert {name for escalation in ESCALATIONS.values() for name, _ in escalation.rights} <= KNOWN


@pytest.mark.parametrize(
    "line",
    [
        "watch secrets secrets",
        "deletecollection secrets secrets",
        "get pods/exec exec",
        "patch pods/ephemeralcontainers exec",
        "get services/proxy port-forward",
        "patch pods workloads",
        "create cronjobs.batch workloads",
        "create serviceaccounts/token tokens",
        "bind clusterroles.rbac.authorization.k8s.io rbac",
        "escalate roles.rbac.authorization.k8s.io rbac",
        "impersonate groups impersonate",
        "impersonate:user-info users.authentication.k8s.io impersonate",
        "get nodes/proxy nodes",
        "delete validatingwebhookconfigurations.admissionregistration.k8s.io admission",
        "update certificatesigningrequests.certificates.k8s.io/approval certificates",
        "create certificates.cert-manager.io certificates",
        "patch namespaces namespaces",
        "delete networkpolicies.networking.k8s.io network-policies",
        "create endpointslices.discovery.k8s.io traffic",
        "update configmaps configuration",
        "create persistentvolumes volumes",
        "patch appprojects.argoproj.io argo-cd",
        "patch ec2nodeclasses.karpenter.k8s.aws karpenter",
        "create backups.velero.io velero",
        "update datadogagents.datadoghq.com datadog",
        "create widgets.example.com custom-resources",
    ],
)
def test_a_right_is_an_escalation(line):
    """Each has the name that a waiver must give."""
    verb, resource, name = line.split()
    assert list(find_escalations([(resource, verb)])) == [name]


def test_the_objects_pass_the_checks_for_manifests(env):
    """A waived right is suppressed there, and nothing else is."""
    text = yaml_writer.dump(*render_access(env).manifests["rbac.yaml"])
    assert check_manifests({"rbac.yaml": text}, TODAY).findings == []
    assert text.count("suppress-KUBE020: waived by shell (until 2027-01-15)") == 1


def test_the_page_has_a_line_for_each_resource(env):
    """A waiver's reason stays text in its cell."""
    lines = render_access(env).files["nonprod/access.md"].splitlines()
    assert "| resource | ci | debugger:shop | developer | sre | viewer |" in lines
    assert "| nodes |  |  |  | read, patch, delete | read |" in lines
    assert "| pods/exec |  | get, create |  |" in lines[lines.index("## Also in the namespace shop") :]
    assert r"| shell | debugger | exec | 2027-01-15 | `a \| b # <c>` |" in lines


@pytest.mark.slow
def test_the_command_prints_escalations_and_fails_for_an_expired_waiver(tmp_path):
    """Text and JSON say the same; other environments are not affected."""
    expired = DEBUGGING | {"waivers": [WAIVER | {"until": "2020-01-01"}]}
    folder = write_specs(tmp_path, grant("debugger", namespaces=["kube-system"]), **expired)

    def run(*arguments):
        return CliRunner().invoke(command, [str(folder), *arguments], standalone_mode=False)

    text, data = run("--env", "nonprod"), json.loads(run("--json").stdout)
    assert text.return_value == 1
    assert "escalations: exec (waived by shell)" in text.stdout
    assert "the waiver `shell` expired on 2020-01-01" in text.stderr
    assert data["data"]["nonprod"][1]["escalations"] == {"exec": ["shell"]}
    assert [diagnostic["code"] for diagnostic in data["diagnostics"]] == ["EKS023"]
    assert run("--env", "prod").return_value == 0
