"""Who may do what: asked of the policies as moto returns them after the deployment, in both regions."""

import datetime as dt
import io
import json
import time
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

import pytest

from sightline_aws.simulation import Request, Verdict, verdict
from sightline_vault.model import Naming
from tests.support.servers.cloudformation import ACCOUNT, Account, in_process
from tests.vault.aws.clusters import (
    ADMIN,
    FIRST,
    NO_MOTO,
    OTHER_ADMIN,
    SECOND,
    deploy,
    hub,
    moving,
    template,
    with_snapshots,
)

pytestmark = pytest.mark.slow

SPEC = moving(hub())
EVERYTHING = {"Statement": {"Effect": "Allow", "Action": "*", "Resource": "*"}}
ADMINS = {"admin", "other admin"}
SERVER, SNAPSHOT, DRILL, PROBE = "vault", "vault-snapshot", "vault-drill", "vault-kms-probe"
HEADER = "s3:x-amz-server-side-encryption-aws-kms-key-id"


@dataclass(frozen=True)
class Region:
    """The ARN and policy of each resource and of each principal. People have an IAM policy that allows everything."""

    name: str
    account: Account
    resources: dict[str, tuple[str, Any]]
    principals: dict[str, tuple[str, Any]]

    def who_may(self, action: str, on: str, context: dict[str, str] | None = None) -> set[str]:
        """Combine the policies as IAM does within an account. `on` is a resource, or `bucket/OBJECT`."""
        name, slash, rest = on.partition("/")
        arn, policy = self.resources[name]
        found = set()
        for who, (principal, own_policy) in self.principals.items():
            keys = {"aws:SecureTransport": "true", "aws:PrincipalArn": principal, **(context or {})}
            own, direct, by_account = (
                verdict(document, Request(asking, action, arn + slash + rest, keys))
                for document, asking in (
                    (own_policy, principal),
                    (policy, principal),
                    (policy, f"arn:aws:iam::{ACCOUNT}:root"),
                )
            )
            # An IAM policy only counts for a key if the key policy allows the account.
            delegated = own is Verdict.ALLOWED and (name == "bucket" or by_account is Verdict.ALLOWED)
            if Verdict.DENIED not in {own, direct} and (direct is Verdict.ALLOWED or delegated):
                found.add(who)
        return found

    @property
    def bucket(self) -> str:
        return self.resources["bucket"][0].rpartition(":")[2]

    @property
    def through_s3(self) -> dict[str, str]:
        arn = f"{self.resources['bucket'][0]}/raft/a"
        return {"kms:ViaService": f"s3.{self.name}.amazonaws.com", "kms:EncryptionContext:aws:s3:arn": arn}


@pytest.fixture(scope="module")
def regions() -> Iterator[dict[str, Region]]:
    pytest.importorskip("moto", reason=NO_MOTO)
    with in_process() as account:
        for each in (FIRST, SECOND):
            account.create_cluster("hub", each)
        deploy(account, SPEC)
        account.deploy(template(SPEC), SPEC.name, SECOND, Recovery="true")
        replication = account.client("s3", FIRST).get_bucket_replication(Bucket=SPEC.snapshots.bucket)
        copier = replication["ReplicationConfiguration"]["Role"]
        buckets = {FIRST: SPEC.snapshots.bucket, SECOND: f"{SPEC.snapshots.bucket}-{SECOND}"}
        yield {name: _read(account, name, bucket, copier) for name, bucket in buckets.items()}


@pytest.fixture(params=[FIRST, SECOND])
def region(regions: dict[str, Region], request: pytest.FixtureRequest) -> Region:
    return regions[request.param]


def _read(account: Account, region: str, bucket: str, copier: str) -> Region:
    kms, iam = account.client("kms", region), account.client("iam", region)
    policy = account.client("s3", region).get_bucket_policy(Bucket=bucket)["Policy"]
    resources = {"bucket": (f"arn:aws:s3:::{bucket}", json.loads(policy))}
    store = Naming(with_snapshots(SPEC, bucket=bucket)).store_key
    for name, alias in {"seal": SPEC.seal.key, "retired": SPEC.seal.retired_key, "store": store}.items():
        arn = kms.describe_key(KeyId=f"alias/{alias}")["KeyMetadata"]["Arn"]
        resources[name] = arn, json.loads(kms.get_key_policy(KeyId=arn, PolicyName="default")["Policy"])
    people = {"admin": ADMIN, "other admin": OTHER_ADMIN, "engineer": f"arn:aws:iam::{ACCOUNT}:role/engineer"}
    principals = {name: (arn, EVERYTHING) for name, arn in people.items()}
    roles = {name: arn for (_, name), arn in account.associations("hub", region).items()} | {"replication": copier}
    for name, arn in roles.items():
        found = iam.get_role_policy(RoleName=arn.rpartition("/")[2], PolicyName="sightline")
        principals[name] = arn, found["PolicyDocument"]
    return Region(region, account, resources, principals)


@pytest.mark.parametrize("key", ["seal", "retired"])
def test_only_the_pods_use_the_seal(region: Region, key: str) -> None:
    """The old key of a migration works as before, because the running pods still encrypt with it."""
    assert region.who_may("kms:Encrypt", key) == {SERVER, DRILL, PROBE}
    assert region.who_may("kms:Decrypt", key) == {SERVER, DRILL, PROBE, SNAPSHOT}
    assert region.who_may("kms:DescribeKey", key) == {SERVER, DRILL, *ADMINS}
    for action in ("GenerateDataKey", "ReEncryptFrom", "ReEncryptTo"):
        assert region.who_may(f"kms:{action}", key) == set()


@pytest.mark.parametrize("key", ["seal", "retired", "store"])
def test_only_administrators_manage_a_key_and_within_limits(region: Region, key: str) -> None:
    """They have what CloudFormation's handlers call, and pass the lockout safety check, which asks for PutKeyPolicy."""
    reading = ("GetKeyPolicy", "GetKeyRotationStatus", "ListResourceTags")
    changing = ("PutKeyPolicy", "UpdateKeyDescription", "EnableKeyRotation", "EnableKey", "DisableKey", "TagResource")
    for action in (*reading, *changing, "UntagResource", "CreateAlias", "UpdateAlias", "DeleteAlias"):
        assert region.who_may(f"kms:{action}", key) == ADMINS, action
    window = "kms:ScheduleKeyDeletionPendingWindowInDays"
    assert region.who_may("kms:ScheduleKeyDeletion", key, {window: "30"}) == ADMINS
    assert region.who_may("kms:ScheduleKeyDeletion", key, {window: "7"}) == set()
    assert region.who_may("kms:PutKeyPolicy", key, {"kms:BypassPolicyLockoutSafetyCheck": "true"}) == set()
    assert region.who_may("kms:CreateGrant", key) == region.who_may("kms:DisableKeyRotation", key) == set()


def test_the_seal_is_replicated_to_one_region(regions: dict[str, Region]) -> None:
    """A replica has its own policy, so one in another region would get around this one."""
    assert regions[FIRST].who_may("kms:ReplicateKey", "seal", {"kms:ReplicaRegion": SECOND}) == ADMINS
    assert regions[FIRST].who_may("kms:ReplicateKey", "seal", {"kms:ReplicaRegion": "us-east-1"}) == set()


def test_the_key_of_the_snapshots_works_only_through_s3(region: Region) -> None:
    """Replication decrypts in the first region, and encrypts in the second."""
    reads, writes = ({"replication"}, set[str]()) if region.name == FIRST else (set[str](), {"replication"})
    assert region.who_may("kms:Decrypt", "store", region.through_s3) == {SNAPSHOT, DRILL, *reads}
    assert region.who_may("kms:GenerateDataKey", "store", region.through_s3) == {SNAPSHOT, *writes}
    assert region.who_may("kms:Encrypt", "store", region.through_s3) == writes
    for action in ("Decrypt", "Encrypt", "GenerateDataKey"):
        assert region.who_may(f"kms:{action}", "store") == set()


@pytest.mark.parametrize(
    ("action", "on", "context", "expected"),
    [
        ("GetObject", "bucket/raft/a", {}, {SNAPSHOT, DRILL}),
        ("GetObject", "bucket/raft/a", {"aws:SecureTransport": "false"}, set()),
        ("GetObject", "bucket/other/a", {}, set()),
        ("PutObject", "bucket/raft/a", {}, {SNAPSHOT}),
        ("PutObject", "bucket/raft/a", {HEADER: "alias/another"}, set()),
        ("PutObject", "bucket/other/a", {}, set()),
        ("PutObjectRetention", "bucket/raft/a", {}, {SNAPSHOT}),
        ("DeleteObject", "bucket/raft/a", {}, {SNAPSHOT}),
        ("DeleteObjectVersion", "bucket/raft/a", {}, set()),
        ("BypassGovernanceRetention", "bucket/raft/a", {}, set()),
        ("DeleteBucket", "bucket", {}, set()),
        ("DeleteBucketPolicy", "bucket", {}, ADMINS),
        ("PutBucketPolicy", "bucket", {}, ADMINS),
        ("PutBucketObjectLockConfiguration", "bucket", {}, ADMINS),
        ("PutBucketVersioning", "bucket", {}, ADMINS),
        ("PutBucketPublicAccessBlock", "bucket", {}, ADMINS),
        ("PutEncryptionConfiguration", "bucket", {}, ADMINS),
        ("PutLifecycleConfiguration", "bucket", {}, ADMINS),
        ("PutReplicationConfiguration", "bucket", {}, ADMINS),
    ],
)
def test_the_bucket(region: Region, action: str, on: str, context: dict[str, str], expected: set[str]) -> None:
    """Objects are for the jobs, below the prefix; settings are for the administrators, as CloudFormation needs."""
    assert region.who_may(f"s3:{action}", on, context) == expected


def test_replication_reads_the_first_bucket_and_writes_the_second(regions: dict[str, Region]) -> None:
    """With the locks and the delete markers, and not the other way round. Its rule names the replica's key."""
    first, second = regions[FIRST], regions[SECOND]
    for action in ("GetObjectVersionForReplication", "GetObjectVersionAcl", "GetObjectRetention", "GetObjectLegalHold"):
        assert "replication" in first.who_may(f"s3:{action}", "bucket/raft/a")
    assert "replication" in first.who_may("s3:GetReplicationConfiguration", "bucket")
    for action in ("s3:ReplicateObject", "s3:ReplicateDelete"):
        assert second.who_may(action, "bucket/raft/a") == {"replication"}
        assert first.who_may(action, "bucket/raft/a") == set()
    found = first.account.client("s3", FIRST).get_bucket_replication(Bucket=first.bucket)
    (rule,) = found["ReplicationConfiguration"]["Rules"]
    key = rule["Destination"]["EncryptionConfiguration"]["ReplicaKmsKeyID"]
    assert (
        first.account.client("kms", SECOND).describe_key(KeyId=key)["KeyMetadata"]["Arn"]
        == second.resources["store"][0]
    )


def test_a_role_trusts_one_service_account_of_one_cluster(region: Region) -> None:
    """Not another namespace, service account or cluster."""
    for name in (SERVER, SNAPSHOT, DRILL, PROBE):
        role = region.account.client("iam", region.name).get_role(
            RoleName=region.principals[name][0].rpartition("/")[2]
        )
        pod = {
            "aws:SourceAccount": ACCOUNT,
            "aws:SourceArn": f"arn:aws:eks:{region.name}:{ACCOUNT}:cluster/hub",
            "aws:RequestTag/kubernetes-namespace": SPEC.namespace,
            "aws:RequestTag/kubernetes-service-account": name,
        }
        found = [
            verdict(
                role["Role"]["AssumeRolePolicyDocument"], Request("pods.eks.amazonaws.com", "sts:AssumeRole", "*", each)
            )
            for each in (pod, *(pod | {key: f"{value}2"} for key, value in pod.items()))
        ]
        assert found == [Verdict.ALLOWED, *[Verdict.SILENT] * 4]


_WRITE = ("s3:PutObject", "s3:PutObjectRetention")
ACTIONS = {
    "PutObject": _WRITE,
    "CreateMultipartUpload": _WRITE,
    "UploadPart": ("s3:PutObject",),
    "CompleteMultipartUpload": ("s3:PutObject",),
    "HeadObject": ("s3:GetObject", "s3:GetObjectRetention"),
    "ListObjectsV2": ("s3:ListBucket",),
}
"""The permissions for the operations of S3 that have another name:
https://docs.aws.amazon.com/AmazonS3/latest/userguide/using-with-s3-policy-actions.html"""


class _Failing(io.BytesIO):
    def read(self, size: int | None = -1) -> bytes:
        if found := super().read(size):
            return found
        raise OSError("the file is gone")


def test_the_jobs_may_make_the_calls_of_their_code_and_no_others(region: Region) -> None:
    """The calls are recorded. The toolbox has the snapshot job's role, and only lists and reads, like the drill."""
    from sightline_vault.seal.probe import probe
    from sightline_vault.snapshots.aws import PART, S3Store

    calls: list[tuple[str, dict[str, Any]]] = []

    def record(params: dict[str, Any], model: Any, **_: Any) -> None:
        calls.append((model.name, dict(params)))

    def check(who: str) -> set[str]:
        used = set()
        for operation, given in calls:
            on = f"bucket/{given['Key']}" if "Key" in given else "bucket"
            for action in ACTIONS.get(operation, (f"s3:{operation}",)):
                assert who in region.who_may(
                    action, on, {HEADER: given["SSEKMSKeyId"]} if "SSEKMSKeyId" in given else {}
                )
                used.add(action)
        return used

    def granted(who: str, service: str) -> set[str]:
        return {one for each in region.principals[who][1]["Statement"] for one in each["Action"] if service in one}

    s3, kms = (region.account.client(each, region.name) for each in ("s3", "kms"))
    for client in (s3, kms):
        client.meta.events.register("provide-client-params", record)
    try:
        alias = Naming(with_snapshots(SPEC, bucket=region.bucket)).store_key
        store, ended = S3Store(region.bucket, region.name, f"alias/{alias}", s3), dt.datetime.now(dt.UTC)
        store.put("raft/small", io.BytesIO(b"x"), ended)
        store.put("raft/large", io.BytesIO(bytes(PART + 1)), ended)
        with pytest.raises(OSError, match="gone"):
            store.put("raft/aborted", _Failing(bytes(PART + 1)), ended)
        store.delete("raft/large")
        writing = len(calls)
        assert [b"".join(store.get(each.key)) for each in store.list("raft/")] == [b"x"]
        assert check(SNAPSHOT) == granted(SNAPSHOT, "s3:")
        del calls[:writing]
        assert check(DRILL) == granted(DRILL, "s3:")
        calls.clear()
        assert probe(lambda: kms, Naming(SPEC).seal_key, time.time).ok
        assert {f"kms:{operation}" for operation, _ in calls} == granted(PROBE, ":")
    finally:
        for client in (s3, kms):
            client.meta.events.unregister("provide-client-params", record)
