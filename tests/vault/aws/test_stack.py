"""The template's resources are created in moto, updated, and read back with boto3."""

import json
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from sightline_vault.model import Naming, VaultClusterSpec
from tests.support.servers.cloudformation import Account, in_process, serving
from tests.vault.aws.clusters import (
    FIRST,
    NO_MOTO,
    PARAMETERS,
    SECOND,
    deploy,
    hub,
    moving,
    template,
    unusual,
    with_snapshots,
)

pytestmark = pytest.mark.slow


@pytest.fixture
def account() -> Iterator[Account]:
    pytest.importorskip("moto", reason=NO_MOTO)
    with in_process() as made:
        made.create_cluster("hub", FIRST)
        yield made


def key_of(account: Account, alias: str, region: str = FIRST) -> Any:
    return account.client("kms", region).describe_key(KeyId=f"alias/{alias}")["KeyMetadata"]


@pytest.mark.parametrize("spec", [hub(), unusual()], ids=["hub", "unusual"])
def test_all_resources_are_read_back(account: Account, spec: VaultClusterSpec) -> None:
    """Keys, both buckets with all their settings, the replication, and a role for each service account."""
    outputs, naming = deploy(account, spec), Naming(spec)
    for alias in (spec.seal.key, naming.store_key):
        key = key_of(account, alias)
        assert key["Arn"] in outputs.values()
        assert account.client("kms", FIRST).get_key_rotation_status(KeyId=key["KeyId"])["KeyRotationEnabled"]
    s3 = account.client("s3", FIRST)
    (rule,) = s3.get_bucket_replication(Bucket=spec.snapshots.bucket)["ReplicationConfiguration"]["Rules"]
    assert rule["DeleteMarkerReplication"] == {"Status": "Enabled"}
    assert rule["SourceSelectionCriteria"] == {"SseKmsEncryptedObjects": {"Status": "Enabled"}}
    replica = rule["Destination"]["Bucket"].rpartition(":")[2]
    assert s3.get_bucket_location(Bucket=replica)["LocationConstraint"] == SECOND
    for bucket, region in ((spec.snapshots.bucket, FIRST), (replica, SECOND)):
        _check_bucket(s3, bucket, key_of(account, Naming(with_snapshots(spec, bucket=bucket)).store_key, region)["Arn"])
    names = (naming.service_account, naming.snapshot_account, naming.drill_account, naming.probe_account)
    roles = account.associations("hub", FIRST)
    assert set(roles) == {(spec.namespace, name) for name in names}
    assert len(set(roles.values())) == 4


def _check_bucket(s3: Any, name: str, key: str) -> None:
    assert s3.get_bucket_versioning(Bucket=name)["Status"] == "Enabled"
    lock = s3.get_object_lock_configuration(Bucket=name)["ObjectLockConfiguration"]
    assert lock["Rule"]["DefaultRetention"].items() >= {"Mode": "COMPLIANCE", "Days": 30}.items()
    (rule,) = s3.get_bucket_encryption(Bucket=name)["ServerSideEncryptionConfiguration"]["Rules"]
    assert rule["ApplyServerSideEncryptionByDefault"] == {"SSEAlgorithm": "aws:kms", "KMSMasterKeyID": key}
    assert list(s3.get_public_access_block(Bucket=name)["PublicAccessBlockConfiguration"].values()) == [True] * 4
    uploads, deleted = s3.get_bucket_lifecycle_configuration(Bucket=name)["Rules"]
    assert uploads["AbortIncompleteMultipartUpload"] == {"DaysAfterInitiation": 1}
    # `prune` leaves a version and a marker. Without `Days`, the snapshots that it keeps do not expire.
    assert deleted["NoncurrentVersionExpiration"] == {"NoncurrentDays": 1}
    assert deleted["Expiration"] == {"ExpiredObjectDeleteMarker": True}


def test_a_cluster_in_the_second_region_can_unseal(account: Account) -> None:
    """What the seal encrypted is decrypted there, under the same alias, by roles that `Recovery` gives to its pods."""
    deploy(account, hub())
    alias = Naming(hub()).seal_key
    sealed = account.client("kms", FIRST).encrypt(KeyId=alias, Plaintext=b"root key")["CiphertextBlob"]
    assert account.client("kms", SECOND).decrypt(KeyId=alias, CiphertextBlob=sealed)["Plaintext"] == b"root key"
    account.create_cluster("hub", SECOND)
    assert account.associations("hub", SECOND) == {}
    account.deploy(template(hub()), hub().name, SECOND, Recovery="true")
    first, second = (account.associations("hub", each) for each in (FIRST, SECOND))
    assert set(first) == set(second)
    assert not set(first.values()) & set(second.values())


@pytest.mark.known_harm
def test_a_migration_keeps_the_old_key(account: Account) -> None:
    """The old key stays the same one in both regions, and is still enabled after it has left the spec."""
    deploy(account, hub())
    old, roles = key_of(account, hub().seal.key)["KeyId"], account.associations("hub", FIRST)
    spec = moving(hub())
    deploy(account, spec)
    new = key_of(account, spec.seal.key)["KeyId"]
    assert new != old
    assert [key_of(account, hub().seal.key, each)["KeyId"] for each in (FIRST, SECOND)] == [old, old]
    deploy(account, replace(spec, seal=replace(spec.seal, retired_key="")))
    for region in (FIRST, SECOND):
        assert key_of(account, spec.seal.key, region)["KeyId"] == new
        assert account.client("kms", region).describe_key(KeyId=old)["KeyMetadata"]["KeyState"] == "Enabled"
    assert account.associations("hub", FIRST) == roles


def test_a_replica_can_be_added_later(account: Account) -> None:
    """No resource is replaced, and the existing key gets a replica."""
    deploy(account, with_snapshots(hub(), replica_region=""))
    key = key_of(account, hub().seal.key)["KeyId"]
    deploy(account, hub())
    assert key_of(account, hub().seal.key, SECOND)["KeyId"] == key


@pytest.mark.parametrize(
    ("region", "given", "message"),
    [
        ("us-east-1", {}, "--region eu-central-1 or eu-west-1"),
        (FIRST, {"KeyAdministrators": "arn:aws:iam::123456789012:root"}, "IAM roles or users"),
        (FIRST, {"KeyAdministrators": "arn:aws:sts::123456789012:assumed-role/admin/ada"}, "IAM roles or users"),
        (FIRST, {"ClusterName": "arn:aws:eks:eu-central-1:123456789012:cluster/hub"}, "not its ARN"),
    ],
)
def test_a_wrong_region_or_parameter_creates_nothing(
    account: Account, region: str, given: dict[str, str], message: str
) -> None:
    """The message says what is right."""
    with pytest.raises(Exception, match=message):
        account.deploy(template(hub()), "vault", region, **PARAMETERS | given)
    assert account.client("kms", region).list_keys()["Keys"] == []


@pytest.mark.parametrize(
    ("resource", "message"),
    [
        ({"Type": "AWS::RDS::DBInstance", "Properties": {}}, "the type AWS::RDS::DBInstance would be skipped"),
        ({"Type": "AWS::S3::Bucket", "Properties": {"BucketName": "one", "Colour": []}}, "Colour would be skipped"),
        ({"Type": "AWS::S3::Bucket", "Properties": {"BucketName": {"Ref": "One"}}}, "Circular dependency"),
    ],
)
def test_the_adapter_skips_nothing(account: Account, resource: dict[str, Any], message: str) -> None:
    """Otherwise the other tests could pass without the resource."""
    with pytest.raises(Exception, match=message):
        account.deploy(json.dumps({"Resources": {"One": resource}}), "one", FIRST)


@pytest.mark.costly
def test_the_adapter_is_also_a_server(tmp_path: Path) -> None:
    """As the aws CLI and pods need it."""
    pytest.importorskip("moto", reason=NO_MOTO)
    with serving(tmp_path) as moto:
        served = Account(moto.url)
        served.create_cluster("hub", FIRST)
        deploy(served, hub())
        assert len(served.associations("hub", FIRST)) == 4
