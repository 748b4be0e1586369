"""One real Vault server for a module that changes all of it."""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING

from sightline_vault.client import Connection, Secret, VaultClient
from sightline_vault.model import VaultClusterSpec
from sightline_vault.model.cluster import AuditDevice
from tests.support.servers.fixtures import require
from tests.vault.configuration.canned import hub

if TYPE_CHECKING:
    from tests.support.servers.moto import Moto
    from tests.support.servers.vault import VaultNode
    from tests.support.servers.vault_cluster import VaultCluster


@contextmanager
def one_node(folder: Path, moto: Moto) -> Iterator[VaultCluster]:
    """Serve one, unsealed by moto's KMS."""
    require("vault")
    from sightline_vault.testing import KmsSeal
    from tests.support.servers import vault_cluster as servers

    with servers.vault_cluster(folder, KmsSeal(moto.url, moto.create_key()), count=1) as made:
        yield made


def root_client(cluster: VaultCluster) -> VaultClient:
    """Return a client of all nodes, as root."""
    sites = [node.site for node in cluster.nodes]
    return VaultClient(Connection(tuple(site.api for site in sites), sites[0].ca), Secret(cluster.root))


def model_for(node: VaultNode) -> VaultClusterSpec:
    """Return the hub's spec for a server that runs in no pod: audit where it may write, no CA of a pod."""
    spec = hub()
    ca = next(cluster.ca for cluster in spec.clusters if cluster.ca)
    clusters = tuple(replace(cluster, local=False, ca=ca) for cluster in spec.clusters)
    # Not to stdout: a failing test shows the end of the server's log.
    audit = tuple(AuditDevice(each.name, "file", str(node.site.folder / f"{each.name}.log")) for each in spec.audit)
    return replace(spec, clusters=clusters, audit=audit)
