"""The user's part of Vault's spec: what it may say, and where its mistakes are reported."""

import json
from dataclasses import replace

import pytest

from sightline_eks.loader import load
from sightline_eks.model.versions import Image, Versions
from sightline_eks.vault.pending_spec import format_spec
from sightline_vault.model import read_spec
from tests.eks.fleets import copy_specs, sample
from tests.eks.vault.rendering import OPERATORS, complete_with

KEY = OPERATORS[0]["pgp_key"]
SECRET_KEY = "-----BEGIN PGP PRIVATE KEY BLOCK-----\n\nc2VjcmV0\n-----END PGP PRIVATE KEY BLOCK-----\n"


def place(findings):
    return [(finding.code, finding.span.line, finding.span.column) for finding in findings]


def write_role(cluster, policy, name="billing"):
    return (
        f"roles: [{{name: {name}, cluster: {cluster}, service_accounts: [a], namespaces: [a], policies: [{policy}]}}]"
    )


def test_operators_are_all_that_a_user_must_write():
    """The rest has defaults, or follows from the fleet."""
    spec, findings = complete_with("")
    assert findings == []
    assert (spec.nodes, spec.region, spec.administrators.groups) == (3, "eu-central-1", ("sightline:break-glass",))


def test_the_users_fields_and_entries_stay_beside_the_fleets():
    """Also inside of a section that both fill."""
    spec, findings = complete_with(
        "nodes: 5\nstorage: {data_gib: 50}\nsnapshots: {keep_days: 90}\nadministrators: {ttl: 20m}\n"
        "mounts: [{path: transit, type: transit}]\nalerts: {page: ['@me']}",
        shared=replace(sample().shared, notify=("@team",)),
    )
    assert findings == []
    assert (spec.nodes, spec.storage.data_gib, spec.storage.class_name) == (5, 50, "gp3-encrypted")
    assert (spec.snapshots.keep_days, spec.snapshots.bucket) == (90, "sightline-hub-vault-111111111111")
    assert (spec.administrators.ttl, spec.alerts.page, spec.alerts.ticket) == ("20m", ("@me",), ("@team",))
    assert [mount.path for mount in spec.mounts] == ["transit", "secret", "sightline"]


def test_a_seal_can_be_migrated_to_a_second_key():
    """Its alias starts with that of the first."""
    spec, _ = complete_with("seal: {key: sightline-hub-vault-seal-2, retired_key: sightline-hub-vault-seal}")
    assert spec.seal.key == "sightline-hub-vault-seal-2"


@pytest.mark.parametrize(
    ("text", "code", "column"),
    [
        ("region: eu-central-1", "EKS010", 1),
        ("clusters: []", "EKS010", 1),
        ("software: 3", "EKS010", 1),
        ("seal: {key: mine}", "EKS010", 8),
        ("snapshots: {bucket: mine}", "EKS010", 13),
        ("storage: {encrypted: false}", "EKS010", 11),
        ("administrators: {users: [me]}", "EKS010", 18),
        ("mounts: [{path: /secret/, type: kv}]", "EKS010", 17),
        ("policies: [{name: PROD.secret-sample, paths: {'*': [read]}}]", "EKS010", 19),
        (write_role("prod", "x", "Secret-Sample"), "EKS010", 16),
        (write_role("hub", "x", "datadog"), "EKS010", 16),
        ("node: 3", "VLT001", 1),
        ("storage: big", "VLT001", 10),
        ("roles: {}", "VLT001", 8),
        ("mounts: [7]", "VLT001", 10),
        ("alerts: 1", "VLT001", 9),
        ("operators: 2", "VLT001", 12),
        ("nodes: 4", "VLT002", 8),
        ("snapshots: {keep_days: 5}", "VLT002", 24),
        (f"operators: {json.dumps(OPERATORS[:1])}", "VLT002", 12),
        (write_role("staging", "prod.secret-sample"), "VLT002", 34),
        (write_role("nonprod", "prod.secret-sample"), "EKS012", 94),
    ],
    ids=lambda value: str(value)[:30],
)
def test_a_mistake_is_one_error_at_its_place(text, code, column):
    """Whether the platform finds it or Vault's own checks."""
    spec, findings = complete_with(text)
    assert (spec, place(findings)) == (None, [(code, 2, column)])


@pytest.mark.slow
def test_loading_reports_the_findings_with_the_users_file(tmp_path):
    """So no command renders a spec with errors."""
    reading = load(copy_specs(tmp_path, vault={"nodes": 4}))
    assert reading.fleet is None
    assert [(each.code, each.span.file) for each in reading.findings] == [("VLT002", str(tmp_path / "vault.yaml"))]


@pytest.mark.parametrize(
    ("path", "crosses"),
    [
        *((path, True) for path in ("*", "sec*", "secret/*", "/secret/data/*", "secret/+/+/db", "secret/data/pro*")),
        *((path, True) for path in ("secret/data/prod/a/b", "secret/metadata/hub/", "+/destroy/prod/db")),
        *((path, False) for path in ("secret/data/nonprod/*", "secret/+/nonprod/db", "secret/data/production/*")),
        *((path, False) for path in ("secret/data/shared/*", "transit/encrypt/prod/*", "secret/data/+")),
    ],
)
def test_a_role_of_nonprod_reaches_no_secret_of_another_environment(path, crosses):
    """By any wildcard. The same path may be denied, or allowed to a role of the hub."""
    for cluster, capability in (("nonprod", "read"), ("nonprod", "deny"), ("hub", "read")):
        policy = f"policies: [{{name: own, paths: {{'{path}': [{capability}]}}}}]"
        _, findings = complete_with(f"{write_role(cluster, 'own')}\n{policy}")
        expected = crosses and (cluster, capability) == ("nonprod", "read")
        assert [finding.code for finding in findings if finding.is_error] == (["EKS012"] if expected else [])


@pytest.mark.parametrize("tag", ["latest", "1.21.6"])
def test_an_image_that_cannot_run_is_reported_with_its_origin(tag):
    """1.21.6 needs IPC_LOCK: the servers could do without, but no injected agent."""
    table = sample().versions.updated(Versions(images={"vault": Image("docker.io/hashicorp/vault", tag, "test")}))
    spec, (finding,) = complete_with("", versions=table)
    assert (spec, finding.code) == (None, "EKS011")
    assert "table of versions" in finding.help


def complete_with_file(folder, entry="pgp_key_file: ada.asc"):
    return complete_with(f"operators:\n- {{name: ada, {entry}}}\n- {json.dumps(OPERATORS[1])}", folder / "vault.yaml")


def test_a_key_is_read_from_a_file_beside_the_spec(tmp_path):
    """Also one that was written on Windows."""
    (tmp_path / "ada.asc").write_bytes(KEY.replace("\n", "\r\n").encode())
    spec, findings = complete_with_file(tmp_path)
    assert (spec.operators[0].pgp_key, findings) == (KEY, [])


def test_a_key_file_that_does_not_exist_yet_is_pending(tmp_path):
    """All is rendered, but Vault's commands refuse the spec."""
    spec, findings = complete_with_file(tmp_path)
    assert [(finding.code, finding.is_error) for finding in findings] == [("EKS013", False)]
    text = format_spec(sample(), spec)
    assert "# PENDING: the key of ada" in text
    assert "missing field `pgp_key`" in [each.message for each in read_spec(text, "cluster.yaml")[1]]


@pytest.mark.parametrize(
    ("entry", "content"),
    [
        ("pgp_key_file: ada.asc", SECRET_KEY),
        ("pgp_key_file: ada.asc", KEY + SECRET_KEY + KEY),
        ("pgp_key_file: ada.asc", "\x00\x99"),
        ("pgp_key_file: .", ""),
        ('pgp_key_file: "a\\0"', ""),
        ("pgp_key_file: [ada.asc]", KEY),
        ("pgp_key_file: ada.asc, pgp_key: x", KEY),
        (f"pgp_key: {json.dumps(SECRET_KEY)}", ""),
    ],
    ids=lambda value: ascii(value[:24]),
)
def test_nothing_but_one_public_key_is_rendered(tmp_path, entry, content):
    """A secret key would end in the repository."""
    (tmp_path / "ada.asc").write_text(content)
    spec, findings = complete_with_file(tmp_path, entry)
    assert (spec, place(findings)) == (None, [("EKS013", 3, 15)])
