"""Which existing objects a plan may overwrite, and which paths it may use."""

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from sightline_core.cli import run
from sightline_vault.configuration.plan_request import PlanRequest
from sightline_vault.configuration.policy_text import to_text
from sightline_vault.configuration.provider_base import VaultField
from sightline_vault.model import read_spec
from sightline_vault.model.policy_paths import find_overlaps
from sightline_vault.render.output_files import render_all
from tests.support import fast_yaml as yaml
from tests.vault.configuration.canned import ROLE, Canned, mounted
from tests.vault.model.test_cluster import changed
from tests.vault.model.test_defaults import minimal, read

ROLES = "auth/kubernetes/hub/role"
SNAPSHOT = {"sys/storage/raft/snapshot": ["read"], "sys/storage/raft/autopilot/state": ["read"]}
ADMIN = {
    "*": ["create", "read", "update", "patch", "delete", "list", "sudo"],
    "sys/leases/lookup": ["list", "update", "sudo"],
}
RELEASED = {
    "snapshot": ("vault-snapshot", 600, SNAPSHOT | {"secret/data/sightline/canary": ["create", "update"]}),
    "metrics": ("vault", 3600, {"sys/metrics": ["read"]}),
    "admin": ("vault-admin", 3600, ADMIN),
}
"""The account, TTL and rules that 5abf7925 derives. 862d970 derived none, but its example has the same `snapshot`."""


def released():
    vault = Canned(
        {"sys/auth": {"kubernetes/hub/": mounted("kubernetes", "pods of hub")}},
        {ROLES: list(RELEASED), "sys/policies/acl": list(RELEASED)},
    )
    for name, (account, ttl, paths) in RELEASED.items():
        vault.get[f"sys/policies/acl/{name}"] = {"policy": to_text(paths)}
        vault.get[f"{ROLES}/{name}"] = ROLE | {
            "bound_service_account_names": [account],
            "bound_service_account_namespaces": ["vault"],
            "token_policies": [name],
            "token_ttl": ttl,
            "token_max_ttl": ttl,
        }
    return vault


def problems(vault, **fields):
    text = yaml.safe_dump(minimal(administrators={"users": ["ada"], "ttl": "2h"}, **fields))
    request = PlanRequest("cluster.yaml", text, read_spec(text, "cluster.yaml")[0])
    return [problem.code for problem in request.build_plan(vault).problems]


def test_the_objects_of_earlier_releases_are_ours():
    assert problems(released()) == []


@pytest.mark.parametrize(
    ("path", "fields"),
    [
        (f"{ROLES}/metrics", {"bound_service_account_names": ["prometheus"]}),
        (f"{ROLES}/metrics", {"audience": ""}),
        (f"{ROLES}/snapshot", {"bound_service_account_namespaces": ["backup"]}),
        (f"{ROLES}/snapshot", {"token_ttl": 60, "token_max_ttl": 60}),
        (f"{ROLES}/admin", {"token_ttl": 60}),
        (f"{ROLES}/admin", {"token_policies": ["admin", "billing"]}),
        (f"{ROLES}/admin", {"token_bound_cidrs": ["10.0.0.0/8"]}),
        ("sys/policies/acl/snapshot", {"policy": to_text(SNAPSHOT | {"secret/data/*": ["create", "update"]})}),
        ("sys/policies/acl/admin", {"policy": to_text(ADMIN | {"sys/seal": ["deny"]})}),
    ],
)
def test_a_similar_object_is_not_ours(path, fields):
    vault = released()
    vault.get[path] |= fields
    assert problems(vault) == ["VLT206"]


@pytest.mark.parametrize(("description", "is_ours"), [("pods of hub", True), ("set up by hand", False)])
def test_roles_of_another_namespace_are_ours_only_in_a_vault_that_we_configured(description, is_ours):
    vault = released()
    vault.get["sys/auth"] = {"kubernetes/hub/": mounted("kubernetes", description)}
    for name in RELEASED:
        vault.get[f"{ROLES}/{name}"] |= {"bound_service_account_namespaces": ["secrets"]}
    assert problems(vault).count("VLT206") == (0 if is_ours else len(RELEASED) + 1)  # and the auth method


@pytest.mark.parametrize(
    ("table", "path", "codes"),
    [
        ("sys/auth", "kubernetes/", ["VLT207"]),
        ("sys/auth", "kubernetes/hub/old/", ["VLT207"]),
        ("sys/auth", "kubernetes/hub2/", []),
        ("sys/mounts", "sightline/old/", ["VLT207"]),
        ("sys/audit", "file/old/", ["VLT207"]),
    ],
)
def test_a_mount_below_or_above_another_one_is_refused(table, path, codes):
    assert problems(Canned({table: {path: mounted("kubernetes", "")}})) == codes


def test_a_second_quota_for_a_path_is_refused():
    vault = Canned({"sys/quotas/rate-limit/global": {"rate": 5}}, {"sys/quotas/rate-limit": ["global"]})
    assert problems(vault) == ["VLT207"]


def test_init_refuses_overlapping_mounts_before_it_connects(tmp_path, capsys):
    file = tmp_path / "cluster.yaml"
    file.write_text(yaml.safe_dump(minimal(mounts=[{"path": path, "type": "kv"} for path in ("a", "a/b", "sys")])))
    assert run(["vault", "init", str(file), f"--to={tmp_path}/keys", "--example", "--address=https://127.0.0.1:1"]) == 1
    assert capsys.readouterr().err.count("error[VLT207]") == 2


@pytest.mark.slow
@settings(max_examples=50, derandomize=True)
@given(st.lists(st.lists(st.sampled_from(["a", "ab"]), min_size=1, max_size=3).map("/".join), max_size=5))
def test_mounts_overlap_if_one_is_a_prefix_of_the_other(mounts):
    found = dict(find_overlaps(mounts))
    for index, mount in enumerate(mounts):
        others = [old for old in mounts[:index] if f"{old}/".startswith(f"{mount}/") or mount.startswith(f"{old}/")]
        assert found.get(index) in (others or [None])


def test_all_rendered_files_use_the_auth_path():
    spec, findings = read(changed(("clusters", 0, "auth_path"), "auth/eks/main/"))
    text = "".join(render_all(spec).values())
    assert findings == []
    assert "kubernetes/hub" not in text
    assert all(use in text for use in ("--login-mount=eks/main", '"auth/eks/main"', "auth_path: eks/main"))


@pytest.mark.parametrize("path", ["kubernetes", "kubernetes/prod", "token", "/", "a/../b", "a b"])
def test_a_bad_auth_path_is_refused_at_its_field(path):
    spec, findings = read(changed(("clusters", 0, "auth_path"), path))
    assert (spec, [field for field, _ in findings]) == (None, ["auth_path"])


def test_a_long_value_is_printed_where_it_differs():
    text = str(VaultField("names", ["a" * 200, "old"], ["a" * 200, "new"]))
    assert '"old"] → ' in text
    assert text.endswith('"new"]')
