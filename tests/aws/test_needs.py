"""The declaration of AWS resources: JSON, checks and policies."""

from dataclasses import replace

import pytest

from sightline_aws.iam import key_policy, role_policy, trust_policy
from sightline_aws.needs import AwsNeeds, Bucket, Endpoint, Grant, Key, Role, render
from sightline_aws.reader import read_needs

SEAL = Grant("key/seal", ("kms:Encrypt", "kms:Decrypt", "kms:DescribeKey"))
STORE = Grant("bucket/snapshots/vault/*", ("s3:PutObject", "s3:GetObject"))
NEEDS = AwsNeeds(
    "vault",
    keys=(Key("seal", "unseals"), Key("store", "encrypts snapshots", deletion_window_days=7)),
    buckets=(Bucket("snapshots", "snapshots", "store", lock_days=30, expire_days=90, replica_region="eu-west-1"),),
    roles=(
        Role("server", "unseals", "vault", "vault", (SEAL,)),
        Role(
            "snapshot",
            "stores",
            "vault",
            "snapshot",
            (STORE, Grant("bucket/snapshots", ("s3:ListBucket",)), replace(SEAL, on="key/store")),
        ),
    ),
    endpoints=(Endpoint("kms", "seal"), Endpoint("s3", "snapshots")),
)


def test_needs_are_read_back() -> None:
    """The JSON is read as equal needs, and is the same each time."""
    assert read_needs(render(NEEDS), "needs.json") == (NEEDS, [])
    assert render(NEEDS) == render(NEEDS)


def test_a_null_field_is_a_missing_one() -> None:
    """An empty list may be written as `keys:`."""
    assert read_needs("version: sightline/aws-needs/v1\ncomponent: a\nkeys:\n", "needs.yaml") == (AwsNeeds("a"), [])


@pytest.mark.parametrize(
    ("needs", "message"),
    [
        (replace(NEEDS, endpoints=NEEDS.endpoints[:1]), "no endpoint for"),
        (replace(NEEDS, keys=(*NEEDS.keys, NEEDS.keys[0])), "duplicate seal"),
        (replace(NEEDS, keys=(*NEEDS.keys, Key("no.dots", "x"))), "invalid name"),
        (replace(NEEDS, keys=(*NEEDS.keys, Key("aws/s3", "x"))), "invalid name"),
        (
            replace(NEEDS, buckets=(*NEEDS.buckets, Bucket("more", "x", "store", replica_region="eu-west-2"))),
            "another bucket is replicated to eu-west-1",
        ),
        (replace(NEEDS, keys=(*NEEDS.keys, Key("k", "x", deletion_window_days=31))), "deletion window of 31 days"),
        (replace(NEEDS, buckets=(Bucket("snapshots", "x", "gone"),)), "unknown key gone"),
        (replace(NEEDS, buckets=(replace(NEEDS.buckets[0], expire_days=30),)), "are locked for 30"),
        (replace(NEEDS, roles=(replace(NEEDS.roles[0], grants=()),)), "has no grants"),
        (replace(NEEDS, roles=(NEEDS.roles[0], replace(NEEDS.roles[0], name="again"))), "has another role already"),
    ],
)
def test_unsafe_needs_are_reported(needs: AwsNeeds, message: str) -> None:
    """Each finding has its position in the JSON."""
    read, findings = read_needs(render(needs), "needs.json")
    assert read == needs
    assert [finding.code for finding in findings] == ["NEED002"] * len(findings)
    assert any(message in finding.message for finding in findings)
    assert all(finding.span and finding.span.line > 1 for finding in findings)


@pytest.mark.parametrize(
    ("grant", "message"),
    [
        (Grant("key/gone", ("kms:Decrypt",)), "unknown resource"),
        (Grant("role/server", ("kms:Decrypt",)), "unknown resource"),
        (Grant("*", ("kms:Decrypt",)), "unknown resource"),
        (Grant("key/seal", ()), "has no actions"),
        (Grant("key/seal", ("*",)), "is too broad"),
        (Grant("key/seal", ("kms:*",)), "is too broad"),
        (Grant("key/seal", ("kms:Get*",)), "is too broad"),
        (Grant("key/seal", ("Decrypt",)), "is not an action"),
        (Grant("key/seal", ("s3:GetObject",)), "for a key"),
        (Grant("bucket/snapshots", ("kms:Decrypt",)), "for a bucket"),
    ],
)
def test_a_grant_has_explicit_actions_on_a_declared_resource(grant: Grant, message: str) -> None:
    """Wildcards, actions of other services and undeclared resources are refused."""
    needs = replace(NEEDS, roles=(replace(NEEDS.roles[0], grants=(grant,)),))
    _, (finding,) = read_needs(render(needs), "needs.json")
    assert message in finding.message


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("", "the file is empty"),
        ("a: 1\n---\nb: 2\n", "only one document is allowed"),
        ("[]", "must be a mapping"),
        ("version: v2\ncomponent: a\n", "version"),
        ("version: sightline/aws-needs/v1\n", "missing field `component`"),
        ("version: sightline/aws-needs/v1\ncomponent: a\nkeys: {}\n", "`keys` must be a list"),
        ("version: sightline/aws-needs/v1\ncomponent: a\nkeys: [{name: a}]\n", "missing field `why`"),
        (
            "version: sightline/aws-needs/v1\ncomponent: a\nkeys: [{name: a, why: b, rotation: 'yes'}]\n",
            "must be true or false",
        ),
        (
            "version: sightline/aws-needs/v1\ncomponent: a\nkeys: [{name: a, why: b, rotatoin: true}]\n",
            "unknown field `rotatoin`",
        ),
        ("version: sightline/aws-needs/v1\ncomponent: a\nkeys: [x]\n", "must be a mapping"),
    ],
)
def test_invalid_fields_are_reported(text: str, message: str) -> None:
    """No needs are returned."""
    needs, findings = read_needs(text, "needs.yaml")
    assert needs is None
    assert {finding.code for finding in findings} == {"NEED001"}
    assert any(message in finding.message for finding in findings)


def test_the_policy_of_a_role_has_its_grants() -> None:
    """Each grant is a statement with its actions and resource."""
    arns = {"bucket/snapshots": "arn:aws:s3:::snap", "key/store": "arn:aws:kms:eu-central-1:1:key/2"}
    document = role_policy(NEEDS.roles[1], arns)
    assert [(each["Effect"], each["Resource"], each["Action"]) for each in document["Statement"]] == [
        ("Allow", "arn:aws:s3:::snap/vault/*", ["s3:GetObject", "s3:PutObject"]),
        ("Allow", "arn:aws:s3:::snap", ["s3:ListBucket"]),
        ("Allow", "arn:aws:kms:eu-central-1:1:key/2", ["kms:Decrypt", "kms:DescribeKey", "kms:Encrypt"]),
    ]
    with pytest.raises(KeyError, match="key/seal"):
        role_policy(NEEDS.roles[0], arns)


def test_only_its_pods_can_assume_a_role() -> None:
    """Only Pod Identity, for one service account of one cluster."""
    (statement,) = trust_policy(NEEDS.roles[0], "123456789012", "arn:aws:eks:eu-central-1:123456789012:cluster/hub")[
        "Statement"
    ]
    assert statement["Principal"] == {"Service": "pods.eks.amazonaws.com"}
    assert statement["Condition"]["StringEquals"]["aws:RequestTag/kubernetes-service-account"] == "vault"
    assert statement["Condition"]["ArnEquals"]["aws:SourceArn"].endswith("cluster/hub")


def test_administrators_of_a_key_cannot_use_it() -> None:
    """Administrators have no action to use the key or to grant its use; roles have their grants."""
    document = key_policy(NEEDS, "seal", {"server": "arn:server", "snapshot": "arn:snapshot"}, ("arn:admin",))
    admin, use = document["Statement"]
    assert (use["Principal"], use["Action"]) == (
        {"AWS": "arn:server"},
        ["kms:Decrypt", "kms:DescribeKey", "kms:Encrypt"],
    )
    forbidden = {"kms:Encrypt", "kms:Decrypt", "kms:CreateGrant", "kms:GenerateDataKey", "kms:ReEncryptFrom", "kms:*"}
    assert not forbidden & set(admin["Action"])
    assert not [each for each in admin["Action"] if each.startswith(("kms:Create*", "kms:En*", "kms:De*"))]
