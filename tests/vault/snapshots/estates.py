"""A real cluster by the hub's spec, with a bucket and keys at moto, ready for the snapshot commands."""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, replace
from pathlib import Path
from typing import TYPE_CHECKING, Any

from sightline_signing.key_files import FileSigner, generate
from sightline_vault.client import Connection, Secret, VaultClient
from sightline_vault.model import Naming, VaultClusterSpec
from sightline_vault.render.yaml_format import spec_text
from tests.vault.configuration.canned import hub

if TYPE_CHECKING:
    from tests.support.servers.moto import Moto
    from tests.support.servers.vault import VaultNode
    from tests.support.servers.vault_cluster import VaultCluster


@dataclass
class Estate:
    """The cluster, its spec (also as a file), the signing key, and the common options of the commands."""

    cluster: VaultCluster
    spec: VaultClusterSpec
    folder: Path
    key: FileSigner
    environ: dict[str, str]
    seal_key: str

    @property
    def model(self) -> str:
        return str(self.folder / "cluster.yaml")

    @property
    def signing(self) -> list[str]:
        return [f"--key={self.folder / 'key.pem'}", f"--folder={self.folder}", "--statsd=none"]

    @property
    def trusting(self) -> list[str]:
        return [f"--public-key={self.folder / 'key.pem.pub'}"]

    @property
    def asking(self) -> list[str]:
        nodes: list[VaultNode] = self.cluster.nodes
        return [*(f"--address={node.site.api}" for node in nodes), f"--ca-file={nodes[0].site.ca}"]

    def client(self) -> VaultClient:
        sites = [node.site for node in self.cluster.nodes]
        return VaultClient(Connection(tuple(site.api for site in sites), sites[0].ca), Secret(self.cluster.root))


@contextmanager
def estate(folder: Path, moto: Moto, *, count: int = 1, version: str = "") -> Iterator[Estate]:
    """Serve a cluster that holds what the spec asks for, audited into a folder of the test."""
    from sightline_vault.testing import KmsSeal, by_model
    from tests.support.servers.moto import CREDENTIALS, REGION
    from tests.support.servers.vault_cluster import vault_cluster

    name = f"sightline-{folder.name}".lower().replace("_", "-")[:60]
    base = hub()
    spec = replace(
        base,
        region=REGION,
        software=replace(base.software, version=version or base.software.version),
        seal=replace(base.seal, key=f"{name}-seal"),
        snapshots=replace(base.snapshots, bucket=name, replica_region="us-east-1"),
    )
    seal_key = moto.create_key()
    moto.kms("CreateAlias", AliasName=Naming(spec).seal_key, TargetKeyId=seal_key)
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "cluster.yaml").write_text(spec_text(spec))
    s3 = s3_client(moto)
    s3.create_bucket(
        Bucket=name, ObjectLockEnabledForBucket=True, CreateBucketConfiguration={"LocationConstraint": REGION}
    )
    key = generate(folder / "key.pem")
    environ = {**CREDENTIALS, "AWS_ENDPOINT_URL": moto.url, "AWS_EC2_METADATA_DISABLED": "true"}
    with vault_cluster(folder / "vault", KmsSeal(moto.url, seal_key), count=count, render=by_model(spec)) as cluster:
        made = Estate(cluster, spec, folder, key, environ, seal_key)
        fill(made)
        yield made


def fill(made: Estate) -> None:
    """Make the mounts, policies and an audit device."""
    ask = made.cluster.ask
    for mount in made.spec.mounts:
        ask("POST", f"sys/mounts/{mount.path}", {"type": mount.type, "options": dict(mount.options)}).expect()
    for policy in made.spec.policies:
        ask("PUT", f"sys/policies/acl/{policy.name}", {"policy": 'path "x" {capabilities=["read"]}'}).expect()
    split_recovery_key(made.cluster)
    audit = made.folder / "audit"
    audit.mkdir()
    ask("PUT", "sys/audit/file", {"type": "file", "options": {"file_path": str(audit / "audit.log")}}).expect()


def split_recovery_key(cluster: VaultCluster) -> None:
    """Split the recovery key as a ceremony does: two of three shares are needed from now on."""
    begun = cluster.ask("PUT", "sys/rekey-recovery-key/init", {"secret_shares": 3, "secret_threshold": 2}).expect()
    body = {"key": cluster.recovery_key(), "nonce": begun["nonce"]}
    response = cluster.ask("PUT", "sys/rekey-recovery-key/update", body).expect()
    assert response["complete"], response
    cluster.recovery_keys = response["keys_base64"]


def s3_client(moto: Moto, region: str = "eu-west-1") -> Any:
    """Return boto3's client of moto's S3."""
    import boto3  # type: ignore[import-untyped]  # boto3 ships none

    return boto3.client(
        "s3", endpoint_url=moto.url, region_name=region, aws_access_key_id="testing", aws_secret_access_key="testing"
    )
