"""Renders the configuration of a cluster for servers on one machine, for tests."""

from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Protocol

from sightline_vault.model.cluster import VaultClusterSpec
from sightline_vault.render.server import Place, Places, text


@dataclass(frozen=True)
class Site:
    """The addresses and files of a server.

    `server_name` is a name in its certificate, beside `host`; `folder` is empty before the first start.
    """

    name: str
    host: str
    api_port: int
    cluster_port: int
    folder: Path
    crt: Path
    key: Path
    ca: Path
    server_name: str

    @property
    def api(self) -> str:
        """The API address."""
        return f"https://{self.host}:{self.api_port}"

    @property
    def cluster(self) -> str:
        """The cluster address, for other servers."""
        return f"https://{self.host}:{self.cluster_port}"

    @property
    def data(self) -> Path:
        """The folder of the Raft storage."""
        return self.folder / "data"


@dataclass(frozen=True)
class KmsSeal:
    """The key of the seal, and the endpoint of a KMS mock."""

    endpoint: str
    key_id: str
    region: str = "eu-west-1"


class Render(Protocol):
    """Renders the configuration of a server as HCL or JSON."""

    def __call__(self, site: Site, peers: Sequence[Site], seal: KmsSeal) -> str:
        """Return the configuration; `peers` are the other servers."""


def by_model(spec: VaultClusterSpec) -> Render:
    """Return a function that renders the configuration of the chart for a site.

    The audit logs are in the site's folder, below `audit`.
    """

    def render(site: Site, peers: Sequence[Site], seal: KmsSeal) -> str:
        return text(spec, 0, at_sites([site, *peers], seal))

    return render


def at_sites(sites: Sequence[Site], seal: KmsSeal) -> Places:
    """Return the places of the sites. The audit logs are in the folder of the first one."""
    return Places(
        tuple(_place(site) for site in sites),
        registered=False,
        audit=str(sites[0].folder / "audit"),
        seal_endpoint=seal.endpoint,
        seal_key=seal.key_id,
        seal_region=seal.region,
    )


def _place(site: Site) -> Place:
    return Place(
        node=site.name,
        listen=f"{site.host}:{site.api_port}",
        listen_cluster=f"{site.host}:{site.cluster_port}",
        api=site.api,
        cluster=site.cluster,
        server_name=site.server_name,
        certificate=str(site.crt),
        key=str(site.key),
        authority=str(site.ca),
        data=str(site.data),
    )
