"""Every action has a meaning, and Vault's actions have no names that users chose."""

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from sightline_secops.knowledge.actions import describe_action, name_cloudtrail_action
from sightline_secops.knowledge.vault_paths import name_action
from sightline_secops.model.events import SOURCES


@pytest.mark.parametrize(
    ("source", "name", "action"),
    [
        ("lambda.amazonaws.com", "UpdateFunctionCode20150331v2", "lambda:UpdateFunctionCode"),
        ("cloudfront.amazonaws.com", "UpdateDistribution2020_05_31", "cloudfront:UpdateDistribution"),
        ("s3.amazonaws.com", "ListObjectsV2", "s3:ListObjectsV2"),
    ],
)
def test_api_versions_are_removed(source, name, action):
    """Only a date is a version."""
    assert name_cloudtrail_action(source, name) == action


@pytest.mark.parametrize(
    ("source", "action", "does"),
    [
        ("cloudtrail", "lambda:UpdateFunctionCode20150331v2", "replaces the code of a function"),
        ("cloudtrail", "rds:DescribeDBProxyTargets", "reads DB proxy targets in rds"),
        ("cloudtrail", "glue:BatchDeleteTable", "deletes table in glue"),
        ("cloudtrail", "new:FrobnicateWidget", "calls Frobnicate on widget in new"),
        ("kubernetes", "patch clusterrolebindings.rbac.authorization.k8s.io", "grants a role in the whole cluster"),
        ("kubernetes", "create roles.iam.example.com", "creates roles.iam.example.com"),
        ("kubernetes", "get pods/exec", "runs a command in a container"),
        ("vault", "create sys/policies/acl/*", "writes a policy"),
        ("sign-in", "sign-in", "signs in"),
    ],
)
def test_words(source, action, does):
    """Other spellings find their row, and actions without one are described by their name."""
    assert describe_action(source, action, writes=True).does == does


def test_unknown_actions_are_ranked_by_verb_and_service():
    """Removing a defence is worse than changing an identity, and both are worse than work in any other service."""
    actions = ("guardduty:DeleteWidget", "iam:CreateWidget", "new:CreateWidget", "new:GetWidget")
    risks = [describe_action("cloudtrail", action, writes=True).risk for action in actions]
    assert risks == sorted(set(risks), reverse=True)
    assert (
        describe_action("kubernetes", "delete k8sallowedrepos.constraints.gatekeeper.sh", writes=True).risk == risks[0]
    )


def test_writes_decides_for_an_unknown_verb():
    """The event knows whether it changed something."""
    read, write = (describe_action("cloudtrail", "new:Frobnicate", writes=each) for each in (False, True))
    assert read.risk < write.risk


@pytest.mark.parametrize(
    ("request_", "action"),
    [
        (("read", "team/apps/data/shop/database", "kv", "team/apps/"), "read kv/*"),
        (("read", "old/shop/database", "generic", "old/"), "read kv/*"),
        (("list", "apps/metadata/shop/", "kv", "apps/"), "list kv/*"),
        (("delete", "apps/metadata/shop", "kv", "apps/"), "delete kv/metadata/*"),
        (("read", "old/shop/metadata/key", "kv", ""), "read kv/*"),
        (("update", "auth/staff/login/user-17", "userpass", "auth/staff/"), "update auth/userpass/login/*"),
        (("update", "auth/eks/blue/login", "kubernetes", ""), "update auth/kubernetes/login"),
        (("update", "auth/staff/login/user-17", "", ""), "update auth/unknown/login/*"),
        (("update", "auth/own/login", "plugin", "auth/own/"), "update auth/plugin/login"),
        (("update", "auth/ci/role/login/secret-id", "approle", "auth/ci/"), "update auth/approle/role/*/secret-id"),
        (("update", "crypto/decrypt/cards", "transit", "tenant/crypto/"), "update transit/decrypt/*"),
        (("update", "tenant/sys/policy/admin", "ns_system", "tenant/sys/"), "update sys/policy/*"),
        (("update", "sys/auth/eks/blue/tune", "system", "sys/"), "update sys/auth/*/tune"),
        (("delete", "sys/audit/file/" + "x" * 9000, "", ""), "delete sys/audit/*"),
        (("list", "auth/token/accessors/", "token", "auth/token/"), "list auth/token/accessors"),
        (("read", "sys/storage/new/feature", "system", "sys/"), "read sys/storage/*"),
        (("read", "no/such/mount", "", ""), "read unknown/*"),
    ],
)
def test_vault_actions(request_, action):
    """Mounts with any name or depth, namespaces and older servers give the same action."""
    assert name_action(*request_) == action


SEGMENTS = st.sampled_from(["sys", "auth", "role", "keys", "login", "tune", "config", "data", "", "*", "CHOSEN", "\n"])


@pytest.mark.slow
@settings(max_examples=150, derandomize=True, deadline=None)
@given(st.lists(SEGMENTS, max_size=7), st.sampled_from(["", "kv", "transit", "approle", "system"]), st.integers(0, 3))
def test_vault_actions_have_no_chosen_names(segments, kind, depth):
    """Wherever a name is in the path or the mount, it is not in the action."""
    mount = "".join(f"{segment}/" for segment in segments[:depth])
    assert "CHOSEN" not in name_action("read", "/".join(segments), kind, mount)


@pytest.mark.slow
@settings(max_examples=100, derandomize=True, deadline=None)
@given(st.sampled_from(SOURCES), st.text("aB :/.2", max_size=12), st.booleans())
def test_any_action_has_a_meaning(source, action, writes):
    """An action that means nothing is not risky."""
    meaning = describe_action(source, action, writes)
    assert meaning.does
    assert 0 < meaning.risk <= 0.1
