"""The template of an instance."""

import json

import pytest

from sightline_aws.simulation import Request, Verdict, verdict
from tests.signing.instance.examples import ADMINISTRATOR, PARAMETERS, PUBLISHER, REGION, render
from tests.support.servers import cloudformation

pytestmark = pytest.mark.real_servers


@pytest.fixture(scope="module")
def template(tmp_path_factory):
    return render(tmp_path_factory.mktemp("aws"), generations=[1, 2])["cloudformation.json"]


@pytest.fixture(scope="module")
def account(template):
    with cloudformation.in_process() as made:
        made.create_cluster("hub", REGION)
        made.deploy(template, "sigstore", REGION, **PARAMETERS)
        yield made


@pytest.mark.costly
def test_cfn_lint_has_no_finding(template):
    """And two generations need no bucket for the template."""
    from cfnlint import api

    assert api.lint(template, config=api.ManualArgs(regions=[REGION], include_checks=["I"])) == []
    assert len(template) < 51_200


@pytest.mark.costly
def test_each_key_signs_only_for_its_owner(account):
    """Not even administrators can sign a certificate or a timestamp, and the publisher cannot change the trust."""
    kms = account.client("kms", REGION)
    roles = {name: arn for (_, name), arn in account.associations("hub", REGION).items()}
    roles |= {"admin": ADMINISTRATOR, "publisher": PUBLISHER}
    owners = {name: {name} for name in ("fulcio-1", "fulcio-2", "tsa-1", "tsa-2")}
    for name, expected in (owners | {"tuf-root": {"admin"}, "tuf-online": {"admin", "publisher"}}).items():
        key = kms.describe_key(KeyId=f"alias/sigstore-{name}")["KeyMetadata"]
        policy = json.loads(kms.get_key_policy(KeyId=key["KeyId"], PolicyName="default")["Policy"])
        assert (key["KeySpec"], key["KeyUsage"]) == ("ECC_NIST_P256", "SIGN_VERIFY")
        assert {
            who for who, arn in roles.items() if verdict(policy, Request(arn, "kms:Sign")) is Verdict.ALLOWED
        } == expected
        assert verdict(policy, Request(ADMINISTRATOR, "kms:GetPublicKey")) is Verdict.ALLOWED


@pytest.mark.parametrize(
    ("who", "action", "vpc", "expected"),
    [
        ("anonymous", "s3:GetObject", "vpc-1", Verdict.ALLOWED),
        ("anonymous", "s3:GetObject", "vpc-2", Verdict.SILENT),
        ("anonymous", "s3:PutObject", "vpc-1", Verdict.SILENT),
        (PUBLISHER, "s3:PutObject", "vpc-2", Verdict.ALLOWED),
        (PUBLISHER, "s3:DeleteObject", "vpc-1", Verdict.SILENT),
    ],
)
def test_the_vpc_reads_the_tuf_repository_and_the_publisher_writes_it(account, who, action, vpc, expected):
    """Kyverno has no credentials for it."""
    policy = json.loads(account.client("s3", REGION).get_bucket_policy(Bucket="acme-sigstore-tuf")["Policy"])
    context = {"aws:SourceVpc": vpc, "aws:SecureTransport": "true"}
    assert verdict(policy, Request(who, action, "arn:aws:s3:::acme-sigstore-tuf/timestamp.json", context)) is expected


def test_no_role_deletes_a_copy_of_a_log_and_only_the_backup_writes(template):
    """The bucket keeps the versions that a backup replaces."""
    resources = json.loads(template)["Resources"]
    for role, expected in (("Backup", {"s3:PutObject"}), ("Restore", set())):
        statements = resources[f"Log{role}RolePolicy"]["Properties"]["PolicyDocument"]["Statement"]
        actions = {action for statement in statements for action in statement["Action"] if action.startswith("s3:")}
        assert actions - {"s3:GetObject", "s3:ListBucket"} == expected
