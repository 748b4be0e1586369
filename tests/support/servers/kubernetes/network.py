"""The cluster's network: a bridge in the control plane's namespace, and a namespace for each node.

The control plane routes between the pods of different nodes. No link leads to the machine's own network.
"""

from pathlib import Path

from tests.support.servers.kubernetes import facts
from tests.support.servers.kubernetes.programs import run


def connect() -> None:
    """Build the network. The caller must be in new network and mount namespaces."""
    # `ip netns` keeps its namespaces in /run, and iptables its lock.
    run("mount", "-t", "tmpfs", "tmpfs", "/run")
    commands = [
        "link set lo up",
        f"address add {facts.AWS}/32 dev lo",
        f"address add {facts.DNS}/32 dev lo",
        "link add vpc type bridge",
        f"address add {facts.CONTROL_PLANE}/24 dev vpc",
        "link set vpc up",
    ]
    for node in facts.NODES:
        commands += [
            f"netns add {node.name}",
            f"link add {node.name} type veth peer name eth0 netns {node.name}",
            f"link set {node.name} master vpc up",
            f"route add {node.pod_cidr} via {node.address}",
        ]
    run("ip", "-batch", "-", stdin="\n".join(commands))
    forward_packets()


def attach(node: facts.Node) -> None:
    """Give a node its address and route. The caller must be in the node's network namespace."""
    commands = [
        "link set lo up",
        f"address add {node.address}/24 dev eth0",
        "link set eth0 up",
        f"route add default via {facts.CONTROL_PLANE}",
    ]
    run("ip", "-batch", "-", stdin="\n".join(commands))
    forward_packets()


def forward_packets() -> None:
    """Make this network namespace a router; the setting is not the machine's."""
    Path("/proc/sys/net/ipv4/ip_forward").write_text("1")


def describe_pod_network(node: facts.Node) -> dict[str, object]:
    """Return a node's CNI configuration. Without a bridge, all packets of a pod pass kube-proxy's rules."""
    addresses = {"type": "host-local", "subnet": node.pod_cidr, "routes": [{"dst": "0.0.0.0/0"}]}
    return {"cniVersion": "1.0.0", "name": "pods", "plugins": [{"type": "ptp", "ipam": addresses}]}
