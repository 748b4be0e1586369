"""The checks on plain manifests."""

from datetime import timedelta

import pytest

from sightline_compliance.checking import NotConfiguredError
from sightline_core.errors import SightlineError
from tests.compliance.operations.company.violations import BILLING, VIOLATIONS
from tests.compliance.operations.company.writing import append_text, replace_text, write, write_review
from tests.compliance.operations.running import NOW, change_section, run

HEAD = "metadata: {name: billing, namespace: billing}"
REFERENCE = "{name: DB_PASSWORD, valueFrom: {secretKeyRef: {name: billing, key: password}}}"


def bind(root, subject, role):
    head = "apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRoleBinding, metadata: {name: more}"
    append_text(
        root, BILLING, f"---\n{{{head}, roleRef: {{kind: ClusterRole, name: {role}}}, subjects: [{subject}]}}\n"
    )


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("", "no workload"),
        ("{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}", "no workload"),
        ("a: [", "cannot examine"),
        ("image: {{ .Values.image }}", "cannot examine"),
        ("- 1", "cannot examine"),
    ],
)
def test_manifests_that_show_nothing_do_not_pass(root, text, message):
    """Silence of the rules is no evidence."""
    write(root, BILLING, text)
    with pytest.raises(SightlineError, match=message):
        run("workload-hardening", root)


def test_an_empty_folder_does_not_pass(root):
    """The error names the folder."""
    (root / "operations" / BILLING).unlink()
    with pytest.raises(SightlineError, match="no files found"):
        run("images-pinned", root)


def test_a_suppression_is_shown_and_fails_its_own_check_when_it_expires(root):
    """It does not move to the check of all other errors."""
    VIOLATIONS["images-pinned"](root, NOW)
    reason = "annotations: {sightline/suppress-KUBE010: a vendor's tag (until 2026-06-20)}"
    replace_text(root, BILLING, HEAD, f"{HEAD[:-1]}, {reason}}}")
    result = run("images-pinned", root)
    assert (result.problems, result.summary.endswith("1 suppression")) == ([], True)
    assert result.facts["suppressed"][0].endswith(
        "KUBE010 of Deployment/billing (accepted until 2026-06-20: a vendor's tag)"
    )
    later = NOW + timedelta(days=6)
    assert "expired on 2026-06-20" in run("images-pinned", root, later).problems[0]
    assert run("cluster-baseline", root, later).problems == []


@pytest.mark.parametrize(
    ("name", "value", "is_secret"),
    [
        ("PGPASSWORD", "canary-1", True),
        ("DD_APP_KEY", "canary-1", True),
        ("UPSTREAM", "hvs." + "canary-1" + "qW7eR4tY" * 3, True),
        ("stripe_api_key", "canary-1", True),
        ("DATABASE_URL", "postgres://app:canary-1@db/app", True),
        ("DATABASE_URL", "postgres://app:$(DB_PASSWORD)@db/app", False),
        ("DB_PASSWORD", "vault:secret/data/db#password", False),
        ("API_TOKEN", "/var/run/secrets/token", False),
        ("AUTOMOUNT_TOKEN", "false", False),
        ("TOKEN_TTL", "1h", False),
    ],
)
def test_a_credential_in_a_variable_is_found_and_not_repeated(root, name, value, is_secret):
    """References and switches are no credentials."""
    replace_text(root, BILLING, REFERENCE, f'{{name: {name}, value: "{value}"}}')
    result = run("manifest-secrets", root)
    assert (len(result.problems), "canary-1" in repr(result)) == (is_secret, False)


def test_a_policy_that_allows_everything_restricts_nothing(root):
    """The pod is selected by a policy, so no rule of `kube check` reports it."""
    replace_text(root, BILLING, "  ingress:", "  egress: [{}]\n  ingress:")
    (problem,) = run("network-policies", root).problems
    assert problem.endswith("NetworkPolicy/billing allows all egress")


@pytest.mark.parametrize("flows", ["version: sightline/flows/v1\nflows: []\n", "a: ["])
def test_flows_that_differ_or_are_unreadable_fail_the_check_of_policies_alone(root, flows):
    """The declaration may be among the manifests."""
    write(root, "kubernetes/flows.yaml", flows)
    change_section(
        root, lambda section: section["clusters"]["billing"].update(flows="operations/kubernetes/flows.yaml")
    )
    assert "(FLOW00" in run("network-policies", root).problems[0]
    assert run("cluster-baseline", root).problems == []


def test_an_autoscaler_decides_the_replicas_and_only_critical_services_need_two(root):
    """The Deployment's own number no longer counts."""
    target = "spec: {minReplicas: 1, maxReplicas: 9, scaleTargetRef: {kind: Deployment, name: billing}}"
    append_text(
        root, BILLING, f"---\n{{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, {HEAD}, {target}}}\n"
    )
    assert "fewer than 2 replicas" in run("workload-redundancy", root).problems[0]
    change_section(root, lambda section: section["services"]["billing"].update(critical=False))
    with pytest.raises(NotConfiguredError, match="no critical workload"):
        run("workload-redundancy", root)


def test_a_workload_that_is_administrator_is_reported_and_needs_approval(root):
    """No role of the manifests is too broad, as `cluster-admin` is built in."""
    bind(root, "{kind: ServiceAccount, name: ci, namespace: tools}", "cluster-admin")
    assert run("workload-permissions", root).problems == ["billing: ServiceAccount tools/ci is cluster-admin"]
    grant = "{cluster: billing, holder: ServiceAccount/tools/ci, role: cluster-admin}"
    assert run("access-review", root).problems == [f"not approved: {grant}"]


@pytest.mark.parametrize(("days", "problem"), [(180, None), (181, "older than 180d"), (-3, "in the future")])
def test_a_review_counts_for_a_limited_time(root, days, problem):
    """A date in the future would never expire."""
    write_review(root, NOW - timedelta(days=days))
    assert [problem in each for each in run("access-review", root).problems] == [True] * bool(problem)


def test_an_invalid_review_is_an_error_at_its_place(root):
    """Nothing counts as approved."""
    replace_text(root, "access-review.yaml", "holder:", "who:")
    with pytest.raises(SightlineError, match="invalid access review") as raised:
        run("access-review", root)
    assert raised.value.where.startswith("operations/access-review.yaml:")


@pytest.mark.parametrize(
    ("peer", "is_open"),
    [
        ("{ipBlock: {cidr: 0.0.0.0/0}}", True),
        ("{namespaceSelector: {}}", True),
        ("{ipBlock: {cidr: 0.0.0.0/0, except: [10.0.0.0/8]}}", False),
        ("{namespaceSelector: {}, podSelector: {matchLabels: {app: dns}}}", False),
    ],
)
def test_a_rule_that_names_everybody_restricts_nothing(root, peer, is_open):
    """It is as open as a rule without peers."""
    replace_text(root, BILLING, "  ingress:", f"  egress: [{{to: [{peer}]}}]\n  ingress:")
    assert sum(problem.endswith("allows all egress") for problem in run("network-policies", root).problems) == is_open
