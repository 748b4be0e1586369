"""The cluster's file: strict, located, all findings together; and the names that follow from it."""

from pathlib import Path
from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from sightline_core.diagnostics import ordered
from sightline_vault.model import Naming, VaultClusterSpec, read_spec, read_spec_file
from tests.support import fast_yaml as yaml

HUB = Path(__file__).resolve().parents[3] / "platform" / "vault" / "clusters" / "hub.yaml"


def hub() -> dict[str, Any]:
    """Return the hub's file as plain values, to be changed."""
    found: dict[str, Any] = yaml.safe_load(HUB.read_text())
    return found


def told(document: Any) -> list[str]:
    """Return what is said of a document."""
    spec, findings = read_spec(yaml.safe_dump(document, sort_keys=False), "cluster.yaml")
    assert (spec is None) == bool(findings)
    return [finding.message for finding in findings]


def changed(path: tuple[str | int, ...], value: Any) -> dict[str, Any]:
    """Return the hub with one value changed."""
    document = hub()
    place: Any = document
    for step in path[:-1]:
        place = place[step]
    place[path[-1]] = value
    return document


def test_the_hub_is_read_whole() -> None:
    """What the repository ships has no findings and keeps what it says."""
    spec, findings = read_spec_file(HUB)
    assert findings == []
    assert isinstance(spec, VaultClusterSpec)
    assert (spec.nodes, spec.seal.key, spec.policies[0].paths["secret/data/payments/*"]) == (
        5,
        "sightline-vault-hub-seal",
        ("read",),
    )


@pytest.mark.parametrize(
    ("path", "value", "message"),
    [
        (("nodes",), 4, "unsupported number of servers 4"),
        (("zones",), ["a", "b"], "2 zones for 5 servers: losing one zone can lose the quorum"),
        (("zones",), ["a", "a", "a"], "1 zones for 5 servers: losing one zone can lose the quorum"),
        (("name",), "Vault", "`Vault` is not a DNS label"),
        (("software", "digest"), "latest", "invalid digest `latest`"),
        (("software", "version"), "latest", "invalid version `latest`"),
        (("clusters", 1, "local"), True, "exactly one cluster must have `local: true`"),
        (("clusters", 1, "pod_cidrs"), ["0.0.0.0/0"], "CIDR too broad: 0.0.0.0/0"),
        (("clusters", 1, "api_cidrs"), [], "missing CIDRs"),
        (("network", "kms_cidrs"), ["10.0.0.1/8"], "10.0.0.1/8 has host bits set"),
        (("audit",), [{"name": "stdout", "kind": "stdout"}], "only one audit device"),
        (
            ("audit", 0, "path"),
            "/vault/data/audit.log",
            "the audit file /vault/data/audit.log is not on the audit volume",
        ),
        (
            ("audit", 1),
            {"name": "b", "kind": "file", "path": "/vault/audit/b.log"},
            "all audit devices write to the same volume",
        ),
        (("certificates", "renew_before"), "24h", "invalid renewal time of the certificate"),
        (("certificates", "duration"), "soon", "invalid duration `soon`"),
        (("seal", "deletion_window_days"), 3, "unsupported deletion window of 3 days"),
        (("seal", "retired_key"), "sightline-vault-hub-seal", "the previous key is the current key"),
        (("recovery_threshold",), 4, "invalid recovery threshold 4 for 3 operators"),
        (("recovery_threshold",), 1, "invalid recovery threshold 1 for 3 operators"),
        (("snapshots", "keep_days"), 30, "snapshots are locked for 30 days, but kept for 30"),
        (("snapshots", "schedule"), "hourly", "invalid cron schedule `hourly`"),
        (("snapshots", "schedule"), "0 * * * 1-7", "invalid cron schedule `0 * * * 1-7`"),
        (("snapshots", "drill_schedule"), "0 4 31 2 *", "invalid cron schedule `0 4 31 2 *`"),
        (("autopilot",), {"min_quorum": 1}, "invalid min_quorum 1 for 5 servers"),
        (("roles", 0, "service_accounts"), ["*"], "the role payments allows any of `service_accounts`"),
        (("roles", 0, "namespaces"), [], "the role payments allows any of `namespaces`"),
        (("roles", 0, "policies"), ["paymnets"], "unknown policy paymnets"),
        (("roles", 0, "cluster"), "staging", "unknown cluster staging"),
        (("roles", 0, "max_ttl"), "1m", "ttl 15m is longer than max_ttl 1m"),
        (("transit", 0, "mount"), "secret", "no mount secret of type transit"),
        (("pki_roles", 0, "mount"), "nowhere", "no mount nowhere of type pki"),
        (("policies", 0, "name"), "root", "root is reserved by Vault"),
        (("policies", 0, "paths"), {"secret/*": ["write"]}, "unknown capability write"),
        (("mounts", 1, "path"), "secret", "duplicate secret under mounts"),
    ],
)
def test_unsafe_values_are_refused(path: tuple[str | int, ...], value: Any, message: str) -> None:
    """Each case is one change of a valid file."""
    assert any(each.startswith(message) for each in told(changed(path, value)))


@pytest.mark.parametrize(
    ("path", "value", "message"),
    [
        (("nodse",), 5, "unknown field `nodse`"),
        (("nodes",), "5", "`nodes` must be an integer"),
        (("nodes",), True, "`nodes` must be an integer"),
        (("seal",), [], "`seal` must be a mapping with key"),
        (("audit",), {}, "`audit` must be a list"),
        (("audit", 0, "kind"), "flie", "invalid value `flie` for `kind`"),
        (("version",), "sightline/vault-cluster/v9", "unsupported version `sightline/vault-cluster/v9`"),
        (("quotas", 0, "rate"), "many", "`rate` must be a number"),
        (("clients", 0, "labels"), ["a"], "`labels` must be a mapping"),
        (("clients", 0, "labels"), {"app": 5}, "`app` must be a string"),
    ],
)
def test_unknown_fields_and_wrong_types_are_refused(path: tuple[str | int, ...], value: Any, message: str) -> None:
    """A field that is unknown, or of another type, is named."""
    assert any(each.startswith(message) for each in told(changed(path, value)))


def test_every_finding_comes_at_once_with_its_place() -> None:
    """Three mistakes give three findings, each at its own line."""
    text = HUB.read_text().replace("nodes: 5", "nodse: 5").replace("lock_days: 30", "lock_days: x")
    text = text.replace("region: eu-central-1\n", "")
    spec, findings = read_spec(text, "hub.yaml")
    assert spec is None
    lines = text.splitlines()
    assert [lines[each.span.line - 1].split(":")[0].strip() for each in ordered(findings) if each.span] == [
        "version",
        "nodse",
        "lock_days",
    ]


@pytest.mark.parametrize("text", ["", "[]", "5", "a: [", "---\na: 1\n---\nb: 2\n", "\x00"])
def test_a_file_that_is_not_a_spec_is_reported(text: str) -> None:
    """An empty file, another kind of value, two documents: findings, never a traceback."""
    spec, findings = read_spec(text, "cluster.yaml")
    assert spec is None
    assert findings


@pytest.mark.slow
@settings(max_examples=60)
@given(
    st.recursive(
        st.none() | st.booleans() | st.integers() | st.text(max_size=5),
        lambda inner: (
            st.lists(inner, max_size=3)
            | st.dictionaries(
                st.sampled_from(["nodes", "seal", "audit", "clusters", "network", "x"]), inner, max_size=4
            )
        ),
        max_leaves=12,
    )
)
def test_no_document_makes_it_fail(document: Any) -> None:
    """Whatever YAML holds gives a spec or findings."""
    assert told(document)


def test_names_follow_from_the_spec() -> None:
    """Another name, namespace or size changes every name that is made of it."""
    spec, _ = read_spec(
        yaml.safe_dump(hub() | {"name": "keep", "namespace": "safe", "nodes": 3, "zones": ["a", "b", "c"]}), "x"
    )
    assert spec is not None
    names = Naming(spec)
    assert names.pods == ("keep-0", "keep-1", "keep-2")
    assert names.api(1) == "https://keep-1.keep-internal.safe.svc:8200"
    assert names.cluster(2) == "https://keep-2.keep-internal.safe.svc:8201"
    assert {names.server_name(each) for each in range(3)} <= set(names.dns_names)
    assert not [name for name in names.dns_names if "vault" in name and name != "vault.sightline.example"]
    assert names.labels["app.kubernetes.io/instance"] == "keep"


@pytest.mark.parametrize(("nodes", "spare"), [(3, 1), (5, 2), (7, 3)])
def test_max_unavailable_keeps_the_quorum(nodes: int, spare: int) -> None:
    """The rest is still a majority, and with one more away it would not be."""
    spec, _ = read_spec(yaml.safe_dump(hub() | {"nodes": nodes}), "x")
    assert spec is not None
    assert Naming(spec).max_unavailable == spare
    assert nodes - spare > nodes / 2 >= nodes - spare - 1


@pytest.mark.parametrize(
    ("path", "value", "message"),
    [
        (("team",), "&", "Datadog does not support the tag `team:&`"),
        (("seal", "key"), "../seal", "AWS does not support the name `../seal`"),
        (("snapshots", "bucket"), "My Bucket", "AWS does not support the name `My Bucket`"),
        (("region",), "Frankfurt", "AWS does not support the name `Frankfurt`"),
        (("storage", "class_name"), "GP3", "Kubernetes does not support the name `GP3`"),
        (("clients", 0, "namespace"), "R&D", "Kubernetes does not support the name `R&D`"),
    ],
)
def test_a_name_that_an_output_cannot_carry_is_a_finding(path, value, message):
    """Rendering would fail, or write another name."""
    assert told(changed(path, value)) == [message]


@pytest.mark.parametrize(
    ("team", "kept"), [("R&D Payments", "r_d_payments"), ("größe", "gr_e"), ("shop/payments", "shop_payments")]
)
def test_a_tag_is_used_as_datadog_stores_it(team, kept):
    """A warning names the form, and every output has it."""
    spec, findings = read_spec(yaml.safe_dump(changed(("team",), team)), "cluster.yaml")
    assert [finding.help for finding in findings] == [f"write `{kept}`"]
    assert f"team:{kept}" in Naming(spec).tags
