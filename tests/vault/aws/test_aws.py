"""The files below `aws/`."""

import json
from dataclasses import replace

import pytest

from sightline_aws.names import identifier
from sightline_aws.reader import read_needs
from sightline_aws.simulation import Request, Verdict, verdict
from sightline_vault.aws import needs
from sightline_vault.model import VaultClusterSpec
from sightline_vault.render.output_files import render_aws
from tests.vault.aws.clusters import hub, moving, template, unusual, with_snapshots

SPECS = {
    "hub": hub(),
    "one region": with_snapshots(hub(), replica_region=""),
    "moving": moving(hub()),
    "unusual": unusual(),
    "china": with_snapshots(replace(hub(), region="cn-north-1"), replica_region="cn-northwest-1"),
}
each_spec = pytest.mark.parametrize("spec", SPECS.values(), ids=SPECS.keys())


@each_spec
def test_needs_are_read_back_without_a_finding(spec: VaultClusterSpec) -> None:
    """Other tools get an equal value, and no grant in it is too broad."""
    assert read_needs(render_aws(spec)["aws/needs.json"], "needs.json") == (needs(spec), [])


@each_spec
def test_the_template_can_be_deployed_without_a_bucket_or_named_roles(spec: VaultClusterSpec) -> None:
    """It is within the limit of `deploy`, needs only CAPABILITY_IAM, and names no partition."""
    text = template(spec)
    assert len(text.encode()) <= 51_200
    assert '"RoleName"' not in text
    assert "arn:aws:" not in text


@each_spec
def test_keys_and_buckets_outlive_the_stack(spec: VaultClusterSpec) -> None:
    """Neither the deletion of the stack nor a replacement deletes one."""
    kinds = {"AWS::KMS::Key", "AWS::KMS::ReplicaKey", "AWS::S3::Bucket"}
    found = [each for each in json.loads(template(spec))["Resources"].values() if each["Type"] in kinds]
    assert {(each["DeletionPolicy"], each["UpdateReplacePolicy"]) for each in found} == {("Retain", "Retain")}


@pytest.mark.costly_except("hub")
@pytest.mark.slow
@each_spec
def test_cfn_lint_has_no_finding(spec: VaultClusterSpec) -> None:
    """Not even an informational one, in any of the template's regions."""
    api = pytest.importorskip("cfnlint.api", reason="cfn-lint comes with the development dependencies")
    regions = [each for each in (spec.region, spec.snapshots.replica_region) if each]
    assert api.lint(template(spec), config=api.ManualArgs(regions=regions, include_checks=["I"])) == []


def test_each_policy_is_a_file_with_placeholders() -> None:
    """For other tools than CloudFormation. Any alias gives a valid file name."""
    files = render_aws(moving(hub()))
    policy = json.loads(files[f"aws/keys/{identifier('Team/new_seal')}.json"])
    assert verdict(policy, Request("${role/vault}", "kms:Decrypt")) is Verdict.ALLOWED
    assert verdict(policy, Request("${administrators}", "kms:Decrypt")) is Verdict.DENIED
    assert json.loads(files["aws/roles/vault.json"])["Statement"][0]["Resource"] == "${key/Team/new_seal}"
    assert len(files) == 2 + 3 + 1 + 2 * 4
    assert max(map(len, render_aws(moving(hub(), "k" * 250)))) < 100


@pytest.mark.slow
def test_s3_is_reached_by_its_regional_name(monkeypatch: pytest.MonkeyPatch) -> None:
    """Only that name resolves to the interface endpoint that the network policies allow. No request is sent."""
    from sightline_vault.snapshots.aws import client

    for name in ("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"):
        monkeypatch.setenv(name, "testing")
    monkeypatch.setenv("AWS_IGNORE_CONFIGURED_ENDPOINT_URLS", "true")
    assert client("s3", "us-east-1").meta.endpoint_url == "https://s3.us-east-1.amazonaws.com"
