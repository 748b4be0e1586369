"""A node: containerd, kube-proxy and a kubelet, which see their own /run, /var/lib, /var/log and cgroups.

`control_plane` runs this module in the node's network namespace and new mount and UTS namespaces.
"""

import json
import os
import socket
import sys
import time
from pathlib import Path

from tests.support.servers.kubernetes import cgroups, facts, network
from tests.support.servers.kubernetes.programs import SYSTEM_PATH, find_prefix, locate, run
from tests.support.servers.process import Server

SOCKET = "/run/containerd/containerd.sock"
_KUBELET_SYSCTLS = {
    "vm/overcommit_memory": 1,
    "vm/panic_on_oom": 0,
    "kernel/panic": 10,
    "kernel/panic_on_oops": 1,
    "kernel/keys/root_maxkeys": 1_000_000,
    "kernel/keys/root_maxbytes": 25_000_000,
}
"""A kubelet sets these for the whole machine. It gets files in their place."""

_CONTAINERD = """\
version = 2
[plugins."io.containerd.internal.v1.opt"]
path = "/var/lib/containerd/opt"
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "{pause}"
disable_apparmor = true
disable_hugetlb_controller = true
# No pod gets a better OOM score than the machine's own processes.
restrict_oom_score_adj = true
stats_collect_period = 60
cni = {{bin_dir = "{prefix}/lib/cni", conf_dir = "{folder}/cni"}}
"""


def isolate(node: facts.Node, folder: Path) -> None:
    """Replace all that a node would change on the machine."""
    socket.sethostname(node.name)
    network.attach(node)
    groups = cgroups.name_children(node.name)
    cgroups.join(groups)
    cgroups.mount_as_root(groups, folder / "cgroups")
    for target in ("run", "var/lib", "var/log"):
        (folder / target).mkdir(parents=True)
        run("mount", "--bind", folder / target, f"/{target}")
        run("mount", "--make-shared", f"/{target}")
    for name, value in _KUBELET_SYSCTLS.items():
        stand_in = folder / name.replace("/", ".")
        stand_in.write_text(f"{value}\n")
        run("mount", "--bind", stand_in, f"/proc/sys/{name}")


def describe_kubelet(node: facts.Node) -> dict[str, object]:
    """Return the kubelet's configuration."""
    return {
        "apiVersion": "kubelet.config.k8s.io/v1beta1",
        "kind": "KubeletConfiguration",
        "address": node.address,
        "authentication": {"anonymous": {"enabled": True}, "webhook": {"enabled": False}},
        "authorization": {"mode": "AlwaysAllow"},
        "containerRuntimeEndpoint": f"unix://{SOCKET}",
        "clusterDNS": [facts.DNS],
        "clusterDomain": "cluster.local",
        "resolvConf": "",
        "volumePluginDir": "/var/lib/kubelet/volume-plugins",
        "failSwapOn": False,
        "oomScoreAdj": 0,
        "maxOpenFiles": 16_384,
        # The disk and the memory are the machine's: their use says nothing about this node.
        "evictionHard": {"memory.available": "0%", "nodefs.available": "0%", "imagefs.available": "0%"},
        "imageGCHighThresholdPercent": 100,
        # A changed Secret reaches a pod after this time; the default is a minute.
        "syncFrequency": "20s",
    }


def serve(node: facts.Node, folder: Path, kubeconfig: str) -> None:
    """Run the node's programs until one of them ends."""
    (folder / "cni").mkdir()
    (folder / "cni" / "pods.conflist").write_text(json.dumps(network.describe_pod_network(node)))
    (folder / "containerd.toml").write_text(
        _CONTAINERD.format(pause=facts.PAUSE_IMAGE, prefix=find_prefix(), folder=folder)
    )
    (folder / "kubelet.json").write_text(json.dumps(describe_kubelet(node)))

    def start(name: str, *command: str) -> Server:
        server = Server(name, command, folder, {"PATH": SYSTEM_PATH})
        server.start()
        return server

    containerd = start("containerd", "/usr/bin/env", "containerd", "--config=containerd.toml")
    containerd.until(Path(SOCKET).exists)
    labels = f"topology.kubernetes.io/region={facts.REGION},topology.kubernetes.io/zone={node.zone}"
    kubelet = [f"--kubeconfig={kubeconfig}", "--config=kubelet.json", f"--node-ip={node.address}"]
    kubelet += [f"--node-labels={labels}", "--housekeeping-interval=60s"]
    # The size of the connection table is a setting of the whole machine; 0 leaves it alone.
    proxy = [f"--kubeconfig={kubeconfig}", "--proxy-mode=iptables", "--conntrack-max-per-core=0", "--oom-score-adj=0"]
    servers = [
        containerd,
        start("kubelet", locate("kubelet"), *kubelet),
        start("kube-proxy", locate("kube-proxy"), *proxy),
    ]
    while all(server.running for server in servers):
        time.sleep(1)
    sys.exit("\n".join(f"{server.name} ended:\n{server.tail()}" for server in servers if not server.running))


def main(step: str, name: str, kubeconfig: str) -> None:
    """Isolate the node, then serve in a cgroup namespace, which can only be made once the node is in its cgroups."""
    (node,) = (each for each in facts.NODES if each.name == name)
    if step == "serve":
        serve(node, Path.cwd(), kubeconfig)
    else:
        isolate(node, Path.cwd())
        again = [sys.executable, "-m", __spec__.name, "serve", name, kubeconfig]
        os.execvp("unshare", ["unshare", "--cgroup", *again])  # noqa: S606 - no shell is wanted


if __name__ == "__main__":
    main(*sys.argv[1:])
