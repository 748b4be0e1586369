"""The AWS keys, bucket, roles and endpoints that a cluster requires.

Actions: https://docs.aws.amazon.com/service-authorization/latest/reference/list_awskeymanagementservice.html and
https://docs.aws.amazon.com/AmazonS3/latest/API/API_PutObject.html (permissions).
"""

from dataclasses import replace

from sightline_aws.needs import AwsNeeds, Bucket, Endpoint, Grant, Key, Role
from sightline_vault.model.cluster import VaultClusterSpec
from sightline_vault.model.derived_names import Naming

SEAL = ("kms:Encrypt", "kms:Decrypt", "kms:DescribeKey")
"""The permissions of a server for the seal's key: https://developer.hashicorp.com/vault/docs/configuration/seal/awskms"""
PROBE = ("kms:Encrypt", "kms:Decrypt")
STORE = ("kms:GenerateDataKey", "kms:Decrypt")
"""The permissions that S3 requires of the caller to write an object in parts, and to read it."""
FETCH = ("kms:Decrypt",)


def needs(spec: VaultClusterSpec) -> AwsNeeds:
    """Return the AWS resources of a cluster. The old key is included during a migration."""
    seal, snapshots, store_key = spec.seal, spec.snapshots, Naming(spec).store_key
    days = seal.deletion_window_days
    # Only a replica of the seal's key unseals a snapshot in another region. A key cannot become multi-Region later, so
    # it is one even without `replica_region`.
    keys = [
        Key(seal.key, f"seal of {spec.name}", deletion_window_days=days, multi_region=True),
        Key(store_key, "encryption of the snapshots in S3", deletion_window_days=days),
    ]
    if seal.retired_key:
        keys.append(replace(keys[0], name=seal.retired_key, why="old key of the seal, required for old snapshots"))
    bucket = Bucket(
        snapshots.bucket,
        "Raft snapshots",
        store_key,
        lock_days=snapshots.lock_days,
        expire_days=snapshots.keep_days,
        replica_region=snapshots.replica_region,
    )
    endpoints = (Endpoint("kms", "seal, KMS probe and restore drill"), Endpoint("s3", "snapshots"))
    return AwsNeeds(spec.name, tuple(keys), (bucket,), _roles(spec), endpoints)


def _roles(spec: VaultClusterSpec) -> tuple[Role, ...]:
    naming, snapshots = Naming(spec), spec.snapshots
    storing = f"key/{naming.store_key}"
    listing = Grant(f"bucket/{snapshots.bucket}", ("s3:ListBucket",))
    objects = f"bucket/{snapshots.bucket}/{snapshots.prefix}*"
    locks = ("s3:PutObjectRetention", "s3:GetObjectRetention")
    # Without `s3:DeleteObjectVersion`: a delete only adds a marker, and the bucket's lifecycle deletes the versions.
    writes = ("s3:PutObject", "s3:GetObject", *locks, "s3:DeleteObject", "s3:AbortMultipartUpload")
    accounts = {
        naming.service_account: ("servers: seal and unseal", _on_seal(spec, SEAL)),
        naming.snapshot_account: (
            "snapshot job: upload, verify, and decrypt the sealed checksums",
            (Grant(objects, writes), listing, Grant(storing, STORE), *_on_seal(spec, FETCH)),
        ),
        naming.drill_account: (
            "restore drill: download a snapshot, and unseal the temporary server",
            (Grant(objects, ("s3:GetObject",)), listing, Grant(storing, FETCH), *_on_seal(spec, SEAL)),
        ),
        naming.probe_account: ("KMS probe: encrypt and decrypt", _on_seal(spec, PROBE)),
    }
    return tuple(Role(name, why, spec.namespace, name, grants) for name, (why, grants) in accounts.items())


def _on_seal(spec: VaultClusterSpec, actions: tuple[str, ...]) -> tuple[Grant, ...]:
    # The old key keeps all actions: until the rollout, the running pods encrypt with it, for each snapshot and probe.
    return tuple(Grant(f"key/{key}", actions) for key in (spec.seal.key, spec.seal.retired_key) if key)
