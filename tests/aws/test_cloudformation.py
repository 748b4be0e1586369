"""The template of any component: its names, and what happens to resources that have no replica."""

import json
import re

import pytest

from sightline_aws import cloudformation
from sightline_aws.names import identifier, replica_bucket
from sightline_aws.needs import AwsNeeds, Bucket, Grant, Key, Role

MIXED = AwsNeeds(
    "shop",
    keys=(Key("administrators", "a parameter has this name"), Key("data", "data"), Key("logs", "logs", rotation=False)),
    buckets=(Bucket("shop-data", "data", "data", replica_region="eu-west-1"), Bucket("shop-logs", "logs", "logs")),
    roles=(
        Role(
            "app",
            "both",
            "shop",
            "app",
            (Grant("bucket/shop-data/*", ("s3:GetObject",)), Grant("key/logs", ("kms:Decrypt",))),
        ),
        Role("logger", "only logs", "shop", "logger", (Grant("bucket/shop-logs/*", ("s3:PutObject",)),)),
    ),
)


def test_similar_names_have_different_identifiers() -> None:
    """Logical IDs and Sids have only letters and digits, but aliases that differ in anything else do not collide."""
    names = ["a-b", "a_b", "a/b", "a.b", "A-b", "a-B", "a--b", "ab", "a-1", "a1", "-", "_", "x" * 250, "x" * 249]
    made = {identifier(name) for name in names}
    assert len(made) == len(names)
    assert all(re.fullmatch("[A-Za-z0-9]{1,80}", each) for each in made)


def test_identifiers_never_change() -> None:
    """With another logical ID, CloudFormation would create another key, and move the alias to it."""
    assert [identifier(each) for each in ("vault-seal", "Team/vault_seal")] == ["VaultSeal", "TeamVaultSeald571cfcb"]


def test_the_replica_of_a_long_name_has_a_valid_name() -> None:
    """It has at most 63 characters, no dot beside a hyphen, and differs for each bucket."""
    names = [f"{'a' * length}.{'b' * (61 - length)}{last}" for length in range(30, 50) for last in "cd"]
    made = {replica_bucket(name, "ap-southeast-1") for name in names}
    assert len(made) == len(names)
    assert all(len(each) <= 63 and ".-" not in each for each in made)
    assert replica_bucket("data", "eu-west-1") == "data-eu-west-1"


def test_the_file_is_the_template() -> None:
    """The shorter layout changes no value."""
    assert json.loads(cloudformation.render(MIXED, "eu-central-1")) == cloudformation.template(MIXED, "eu-central-1")


@pytest.mark.slow
def test_the_second_region_has_only_what_is_replicated() -> None:
    """Other buckets, their keys, and roles that only use those are in the first region alone."""
    pytest.importorskip("moto", reason="moto comes with the development dependencies")
    from tests.support.servers.cloudformation import ACCOUNT, in_process

    text = cloudformation.render(MIXED, "eu-central-1")
    given = {"ClusterName": "shop", "KeyAdministrators": f"arn:aws:iam::{ACCOUNT}:role/admin"}
    with in_process() as account:
        account.create_cluster("shop", "eu-central-1")
        second = account.deploy(text, "shop", "eu-west-1", **given)
        first = account.deploy(text, "shop", "eu-central-1", **given)
    assert set(second) == {"DataKeyArn", "ShopDataBucketArn", "AppRoleArn"}
    only_first = {"AdministratorsKeyArn", "LogsKeyArn", "ShopLogsBucketArn", "ShopDataCopierArn", "LoggerRoleArn"}
    assert set(first) == set(second) | only_first
