"""Specs for the tests of AWS, and their deployment as the guide has it."""

from dataclasses import replace
from functools import cache
from pathlib import Path
from typing import TYPE_CHECKING, Any

from sightline_vault.model import VaultClusterSpec, read_spec_file
from sightline_vault.render.output_files import render_aws

if TYPE_CHECKING:
    from tests.support.servers.cloudformation import Account

HUB = Path(__file__).resolve().parents[3] / "platform/vault/clusters/hub.yaml"
FIRST, SECOND = "eu-central-1", "eu-west-1"
ADMIN, OTHER_ADMIN = "arn:aws:iam::123456789012:role/admin", "arn:aws:iam::123456789012:user/team/grace"
PARAMETERS = {"ClusterName": "hub", "KeyAdministrators": f"{ADMIN},{OTHER_ADMIN}"}
NO_MOTO = "moto comes with the development dependencies"


@cache
def hub() -> VaultClusterSpec:
    spec, findings = read_spec_file(HUB)
    assert spec is not None, findings
    return spec


def with_snapshots(spec: VaultClusterSpec, **changes: Any) -> VaultClusterSpec:
    return replace(spec, snapshots=replace(spec.snapshots, **changes))


def moving(spec: VaultClusterSpec, key: str = "Team/new_seal") -> VaultClusterSpec:
    """Return the cluster while it is moved to another key."""
    return replace(spec, seal=replace(spec.seal, key=key, retired_key=spec.seal.key))


def unusual() -> VaultClusterSpec:
    """Return the largest template: long names with all characters that AWS allows, during a migration."""
    spec = replace(hub(), name="v" * 40, seal=replace(hub().seal, key="/Team_1//" + "k" * 241))
    return moving(with_snapshots(spec, bucket="1.example." + "b" * 53, prefix='a "b"/{c}/ü/'), "/Team_1//" + "K" * 241)


def template(spec: VaultClusterSpec) -> str:
    return render_aws(spec)["aws/cloudformation.json"]


def deploy(account: Account, spec: VaultClusterSpec) -> dict[str, str]:
    """Deploy the second region, the first, then the replicas of the keys; return the outputs of the first."""
    text, second = template(spec), spec.snapshots.replica_region
    if second:
        account.deploy(text, spec.name, second, **PARAMETERS)
    outputs = account.deploy(text, spec.name, spec.region, **PARAMETERS)
    if second:
        account.deploy(
            text, spec.name, second, **dict(each.split("=") for each in outputs["ReplicaParameters"].split())
        )
    return outputs
