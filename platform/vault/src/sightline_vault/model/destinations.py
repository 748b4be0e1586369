"""The ports and networks behind the addresses in a spec. Network policies cannot name hosts."""

import ipaddress
import re
from dataclasses import dataclass
from typing import TYPE_CHECKING
from urllib.parse import urlsplit

from sightline_vault.model.derived_names import HTTPS_PORT

if TYPE_CHECKING:
    from sightline_vault.model.cluster import Cluster, Network, VaultClusterSpec

_HTTP_PORT = 80
_MAX_PORT = 65535


@dataclass(frozen=True, slots=True)
class Socket:
    """The receiver of an audit device: one address as a CIDR, or the Datadog Agent if that is empty."""

    port: int
    cidr: str = ""


def list_api_ports(cluster: Cluster) -> tuple[int, ...]:
    """Return the ports of a cluster's API server: that of its URL, and for the local one also that of its Service."""
    url = urlsplit(cluster.api)
    port = url.port or (_HTTP_PORT if url.scheme == "http" else HTTPS_PORT)
    return tuple(sorted({port, HTTPS_PORT} if cluster.local else {port}))


def parse_socket(address: str, network: Network) -> Socket | None:
    """Return the receiver at `HOST:PORT`; None unless the host is an IP address, localhost or the Datadog Agent."""
    host, _, port = address.rpartition(":")
    if not re.fullmatch(r"[0-9]{1,5}", port) or not 0 < int(port) <= _MAX_PORT:
        return None
    agent = rf"[\w-]*datadog[\w-]*\.{re.escape(network.datadog_namespace)}(\.svc(\..+)?)?"
    if re.fullmatch(agent, host):
        return Socket(int(port))
    try:
        ip = ipaddress.ip_address("127.0.0.1" if host == "localhost" else host.strip("[]"))
    except ValueError:
        return None
    return Socket(int(port), f"{ip}/{ip.max_prefixlen}")


def find_sockets(spec: VaultClusterSpec) -> dict[str, Socket]:
    """Return the receivers outside of the servers' pods, by the name of the audit device."""
    sockets = {
        device.name: parse_socket(device.address, spec.network) for device in spec.audit if device.kind == "socket"
    }
    return {
        name: socket
        for name, socket in sockets.items()
        if socket and not (socket.cidr and ipaddress.ip_network(socket.cidr).is_loopback)
    }
