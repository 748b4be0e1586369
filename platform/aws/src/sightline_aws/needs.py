"""The AWS resources that a component needs: keys, buckets, roles and endpoints.

A component declares them as `AwsNeeds`. `cloudformation` makes a template of that value; other tools read its JSON.
"""

from dataclasses import asdict
from typing import Annotated

from sightline_core.json_output import dumps
from sightline_core.spec import Doc, Pattern, spec_class

VERSION = "sightline/aws-needs/v1"


@spec_class
class Key:
    """A symmetric KMS key with the alias `alias/NAME`; `deletion_window_days` is 7 to 30.

    A `multi_region` key gets a replica in the region of the buckets' replicas. An existing key cannot become one.
    """

    name: Annotated[str, Doc("The key gets the alias alias/NAME.")]
    why: str
    rotation: bool = True
    deletion_window_days: Annotated[int, Doc("From 7 to 30.")] = 30
    multi_region: Annotated[bool, Doc("Whether it gets a replica in `replica_region`. It cannot change later.")] = False


@spec_class
class Bucket:
    """A private, versioned S3 bucket that is encrypted by `key`, the name of a declared key.

    Versions cannot be deleted for `lock_days` (object lock in compliance mode; 0 = no lock). The component deletes
    its objects after `expire_days` (0 = never), and the bucket's lifecycle then removes their versions. Objects are
    replicated to `replica_region`.
    """

    name: str
    why: str
    key: Annotated[str, Doc("The name of the declared key that encrypts it.")]
    lock_days: Annotated[int, Doc("The days for which nobody can delete a new version (S3 Object Lock).")] = 0
    expire_days: Annotated[int, Doc("The age at which the component deletes objects; above `lock_days`.")] = 0
    replica_region: Annotated[str, Doc("A second region, to which S3 copies the objects.")] = ""


@spec_class
class Grant:
    """Allowed actions on a resource: `key/NAME`, `bucket/NAME` (the bucket) or `bucket/NAME/PREFIX*` (its objects)."""

    on: Annotated[str, Doc("key/NAME, bucket/NAME, or bucket/NAME/PREFIX* for its objects.")]
    actions: Annotated[tuple[str, ...], Doc("IAM actions without wildcards, such as s3:GetObject.")]

    @property
    def resource(self) -> str:
        """`key/NAME` or `bucket/NAME`. The name of a key may contain `/`."""
        return "/".join(self.on.split("/")[:2]) if self.on.startswith("bucket/") else self.on

    @property
    def objects(self) -> str:
        """The pattern of the objects, in the syntax of IAM; empty for a key or the bucket itself."""
        return self.on[len(self.resource) + 1 :]


@spec_class
class Role:
    """An IAM role for the pods of a service account, by EKS Pod Identity."""

    name: str
    why: str
    namespace: str
    service_account: str
    grants: tuple[Grant, ...]


@spec_class
class Endpoint:
    """A VPC endpoint of a service such as `kms`, which network policies can allow."""

    service: Annotated[str, Doc("Such as s3 or kms. List each service that a grant uses.")]
    why: str


@spec_class
class AwsNeeds:
    """All AWS resources of a component."""

    component: Annotated[str, Pattern(".+", help="name the component")]
    keys: tuple[Key, ...] = ()
    buckets: tuple[Bucket, ...] = ()
    roles: tuple[Role, ...] = ()
    endpoints: tuple[Endpoint, ...] = ()

    @property
    def replica_region(self) -> str:
        """The region of the buckets' replicas; empty if there are none."""
        return next((bucket.replica_region for bucket in self.buckets if bucket.replica_region), "")


def render(needs: AwsNeeds) -> str:
    """Return the needs as JSON for `reader.read_needs`."""
    return dumps({"version": VERSION, **asdict(needs)})
