"""Makes the CloudFormation resources of one region.

Each resource only refers to those before it: roles, keys, buckets, then the roles' policies. So there is no cycle,
although keys and roles name each other. Roles get their names from CloudFormation, which makes them unique in the
account. No suffix of a logical ID ends with another one, so the IDs of different kinds cannot collide.

https://docs.aws.amazon.com/AWSCloudFormation/latest/TemplateReference/aws-template-resource-type-ref.html
"""

from collections.abc import Iterator
from dataclasses import dataclass
from functools import cached_property
from typing import TYPE_CHECKING, Any

from sightline_aws import iam, policies
from sightline_aws.names import bucket_key, identifier, replica_bucket

if TYPE_CHECKING:
    from sightline_aws.needs import AwsNeeds, Bucket, Key, Role

Json = dict[str, Any]
Resources = Iterator[tuple[str, Json]]

_RETAINED = {"DeletionPolicy": "Retain", "UpdateReplacePolicy": "Retain"}
# These have fixed names: if a failed first deployment left them behind, the next one would fail, too.
_RETAINED_ONCE_CREATED = {"DeletionPolicy": "RetainExceptOnCreate", "UpdateReplacePolicy": "Retain"}
_PUBLIC_ACCESS = ("BlockPublicAcls", "BlockPublicPolicy", "IgnorePublicAcls", "RestrictPublicBuckets")
_LIFECYCLE = {
    "Id": "deleted-objects",
    "Status": "Enabled",
    # Current versions never expire, so the last objects stay when their writer stops. S3 waits for a version's lock.
    "NoncurrentVersionExpiration": {"NoncurrentDays": 1},
    "ExpiredObjectDeleteMarker": True,
}
_UPLOADS = {
    "Id": "incomplete-uploads",
    "Status": "Enabled",
    "AbortIncompleteMultipartUpload": {"DaysAfterInitiation": 1},
}


@dataclass(frozen=True, slots=True)
class Host:
    """What the resources take from the template that contains them.

    Args:
        cluster: the name of the cluster.
        cluster_arn: its ARN.
        administrators: the ARNs of those who manage the keys and buckets.
        administration: their actions on a key.
        has_cluster: the condition under which the cluster exists, for needs with replicas; empty = always.
    """

    cluster: iam.Text
    cluster_arn: iam.Text
    administrators: list[str] | Json
    administration: tuple[str, ...] = iam.ADMINISTRATION
    has_cluster: str = ""


PARAMETERS = Host(
    {"Ref": "ClusterName"},
    {"Fn::Sub": "arn:${AWS::Partition}:eks:${AWS::Region}:${AWS::AccountId}:cluster/${ClusterName}"},
    {"Ref": "KeyAdministrators"},
    has_cluster="HasCluster",
)
"""The templates of `cloudformation`."""


@dataclass(frozen=True)
class Stack:
    """The resources in `region`; if that is the region of the replicas, `primary_region` is the other one."""

    needs: AwsNeeds
    region: str
    primary_region: str = ""
    host: Host = PARAMETERS

    def resources(self) -> Json:
        """Return the resources by their logical IDs."""
        return dict(
            [
                *(made for key in self.needs.keys for made in self._key(key)),
                *(made for bucket in self.needs.buckets for made in self._bucket(bucket)),
                *(made for role in self.needs.roles for made in self._role(role)),
            ]
        )

    @cached_property
    def _arns(self) -> policies.Arns:
        needs, host = self.needs, self.host
        resources = {f"key/{key.name}": self._key_arn(key) for key in needs.keys}
        resources |= {f"bucket/{bucket.name}": arn_of(f"{identifier(bucket.name)}Bucket") for bucket in needs.buckets}
        replication = {
            bucket.name: _arn("iam", "", f"role{_replication_path(bucket)}*")
            if self.primary_region
            else arn_of(f"{identifier(bucket.name)}Copier")
            for bucket in needs.buckets
            if bucket.replica_region
        }
        roles = {role.name: arn_of(f"{identifier(role.name)}Role") for role in needs.roles}
        account = _arn("iam", "", "root") if self.primary_region else None
        return policies.Arns(
            self.region, resources, roles, host.administrators, replication, account, host.administration
        )

    def _is_replica(self, key: Key) -> bool:
        return bool(self.primary_region) and key.multi_region

    def _key_arn(self, key: Key) -> Json:
        name = identifier(key.name)
        # All replicas of a key have its ID. Unlike an attribute, this can be used before the replica exists.
        return _arn("kms", self.region, f"key/${{{name}KeyId}}") if self._is_replica(key) else arn_of(f"{name}Key")

    def _alias(self, key: str) -> str:
        """Return the alias of a key. The own key of a replica is named after the replica."""
        if self.primary_region and not any(other.name == key and other.multi_region for other in self.needs.keys):
            return bucket_key(self._bucket_name(next(bucket for bucket in self.needs.buckets if bucket.key == key)))
        return key

    def _bucket_name(self, bucket: Bucket) -> str:
        return replica_bucket(bucket.name, self.region) if self.primary_region else bucket.name

    def _key(self, key: Key) -> Resources:
        name = identifier(key.name)
        properties = {
            "Description": key.why,
            "PendingWindowInDays": key.deletion_window_days,
            "KeyPolicy": policies.key_policy(self.needs, key, self._arns),
        }
        if self._is_replica(key):
            kind, target, alias = "KMS::ReplicaKey", f"{name}KeyReplica", f"{name}AliasReplica"
            properties["PrimaryKeyArn"] = _arn("kms", self.primary_region, f"key/${{{name}KeyId}}")
            when = {"Condition": f"{name}Replicated"}
        else:
            kind, target, alias, when = "KMS::Key", f"{name}Key", f"{name}Alias", {}
            properties |= {"EnableKeyRotation": key.rotation, "MultiRegion": key.multi_region}
        yield target, _resource(kind, properties, **when, **_RETAINED)
        named = {"AliasName": f"alias/{self._alias(key.name)}", "TargetKeyId": {"Ref": target}}
        yield alias, _resource("KMS::Alias", named, **when, **_RETAINED_ONCE_CREATED)

    def _bucket(self, bucket: Bucket) -> Resources:
        name = identifier(bucket.name)
        # Without an S3 Bucket Key, so that the key policy decides about each request.
        encryption = {"SSEAlgorithm": "aws:kms", "KMSMasterKeyID": self._arns.resources[f"key/{bucket.key}"]}
        properties: Json = {
            "BucketName": self._bucket_name(bucket),
            "VersioningConfiguration": {"Status": "Enabled"},
            "BucketEncryption": {"ServerSideEncryptionConfiguration": [{"ServerSideEncryptionByDefault": encryption}]},
            "PublicAccessBlockConfiguration": dict.fromkeys(_PUBLIC_ACCESS, True),
            "OwnershipControls": {"Rules": [{"ObjectOwnership": "BucketOwnerEnforced"}]},
            "LifecycleConfiguration": {"Rules": [_UPLOADS, _LIFECYCLE] if bucket.expire_days else [_UPLOADS]},
        }
        if bucket.lock_days:
            rule = {"DefaultRetention": {"Mode": "COMPLIANCE", "Days": bucket.lock_days}}
            properties["ObjectLockEnabled"] = True
            properties["ObjectLockConfiguration"] = {"ObjectLockEnabled": "Enabled", "Rule": rule}
        if bucket.replica_region and not self.primary_region:
            properties["ReplicationConfiguration"] = _replication(bucket)
            yield from self._copier(bucket)
        yield f"{name}Bucket", _resource("S3::Bucket", properties, **_RETAINED)
        document = policies.bucket_policy(self.needs, bucket, self._arns, self._alias(bucket.key))
        attached = {"Bucket": {"Ref": f"{name}Bucket"}, "PolicyDocument": document}
        yield f"{name}BucketPolicy", _resource("S3::BucketPolicy", attached, **_RETAINED_ONCE_CREATED)

    def _copier(self, bucket: Bucket) -> Resources:
        name = f"{identifier(bucket.name)}Copier"
        trust = {"Effect": "Allow", "Principal": {"Service": "s3.amazonaws.com"}, "Action": "sts:AssumeRole"}
        role = {
            "Description": f"replication of {bucket.name} to {bucket.replica_region}",
            "Path": _replication_path(bucket),
            "AssumeRolePolicyDocument": iam.document([trust]),
        }
        yield name, _resource("IAM::Role", role)
        document = policies.replication_policy(
            bucket,
            self.region,
            source=_bucket_arn(bucket.name),
            key=self._arns.resources[f"key/{bucket.key}"],
            replica=_bucket_arn(replica_bucket(bucket.name, bucket.replica_region)),
            keys=_arn("kms", bucket.replica_region, "key/*"),
        )
        yield f"{name}Policy", _permissions(name, document)

    def _role(self, role: Role) -> Resources:
        when = {"Condition": self.host.has_cluster} if self.needs.replica_region and self.host.has_cluster else {}
        return make_pod_role(role, role.why, iam.role_policy(role, self._arns.resources), self.host, **when)


def make_pod_role(role: iam.Pods, why: str, policy: Json | None, host: Host, **when: str) -> Resources:
    """Yield a role, its policy, and its association with a service account, which has the attributes `when`."""
    name = f"{identifier(role.name)}Role"
    trust = iam.trust_policy(role, {"Ref": "AWS::AccountId"}, host.cluster_arn)
    yield name, _resource("IAM::Role", {"Description": why, "AssumeRolePolicyDocument": trust})
    if policy:
        yield f"{name}Policy", _permissions(name, policy)
    association = {
        "ClusterName": host.cluster,
        "Namespace": role.namespace,
        "ServiceAccount": role.service_account,
        "RoleArn": arn_of(name),
    }
    yield f"{name}Association", _resource("EKS::PodIdentityAssociation", association, **when)


def arn_of(logical_id: str) -> Json:
    """Return the ARN of a resource of the stack."""
    return {"Fn::GetAtt": [logical_id, "Arn"]}


def _replication(bucket: Bucket) -> Json:
    replica = replica_bucket(bucket.name, bucket.replica_region)
    key = _arn("kms", bucket.replica_region, f"alias/{bucket_key(replica)}")
    rule = {
        "Id": "replica",
        "Status": "Enabled",
        "Priority": 1,
        "Filter": {"Prefix": ""},
        # Nothing else deletes in the replica. Its versions keep their locks.
        "DeleteMarkerReplication": {"Status": "Enabled"},
        "SourceSelectionCriteria": {"SseKmsEncryptedObjects": {"Status": "Enabled"}},
        "Destination": {"Bucket": _bucket_arn(replica), "EncryptionConfiguration": {"ReplicaKmsKeyID": key}},
    }
    return {"Role": arn_of(f"{identifier(bucket.name)}Copier"), "Rules": [rule]}


def _replication_path(bucket: Bucket) -> str:
    """Return the path of the role that copies a bucket. The replica's policies know the role by it."""
    return f"/sightline/replication/{bucket.name}/"


def _permissions(role: str, document: Json) -> Json:
    return _resource("IAM::Policy", {"PolicyName": "sightline", "Roles": [{"Ref": role}], "PolicyDocument": document})


def _resource(kind: str, properties: Json, **attributes: str) -> Json:
    return {"Type": f"AWS::{kind}", **attributes, "Properties": properties}


def _arn(service: str, region: str, resource: str) -> Json:
    """Return an ARN in the stack's account. `resource` is substituted, so it must not have free text."""
    return {"Fn::Sub": f"arn:${{AWS::Partition}}:{service}:{region}:${{AWS::AccountId}}:{resource}"}


def _bucket_arn(name: str) -> Json:
    return {"Fn::Sub": f"arn:${{AWS::Partition}}:s3:::{name}"}
