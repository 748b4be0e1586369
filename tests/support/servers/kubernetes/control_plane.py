"""The process that runs the cluster. `cluster.up` starts it in the cluster's folder.

It stops nothing: when it ends, so does its PID namespace, and with it every process and mount of the cluster.
"""

import dataclasses
import json
import os
import secrets
import sys
import time
from contextlib import ExitStack, suppress
from pathlib import Path

from tests.support.servers import cloudformation, commands
from tests.support.servers.json_requests import ask
from tests.support.servers.kube_apiserver import KubeApiServer, controller_manager, kube_apiserver
from tests.support.servers.kubernetes import addons, cgroups, facts, images, issuer, network
from tests.support.servers.kubernetes.programs import locate
from tests.support.servers.process import Server
from tests.support.servers.tls import Authority

_WITHIN = 180
_COREFILE = """\
cluster.local in-addr.arpa {{
    bind {address}
    kubernetes cluster.local in-addr.arpa {{
        kubeconfig {kubeconfig}
        pods insecure
    }}
    cache 30
    errors
}}
. {{
    bind {address}
    template ANY ANY {{
        rcode NXDOMAIN
    }}
}}
"""
"""As in EKS, but no name outside the cluster exists."""


def start_api_server(stack: ExitStack, folder: Path) -> KubeApiServer:
    """Start etcd and the API server, and write the user's kubeconfig."""
    token = secrets.token_hex(16)
    arguments = ["--bind-address=0.0.0.0", f"--advertise-address={facts.CONTROL_PLANE}"]
    arguments += [f"--service-cluster-ip-range={facts.SERVICE_CIDR}", "--endpoint-reconciler-type=lease"]
    arguments += ["--kubelet-preferred-address-types=InternalIP"]
    api = stack.enter_context(
        kube_apiserver(
            folder / "api",
            arguments=arguments,
            names=[facts.CONTROL_PLANE, facts.API_SERVICE, "kubernetes.default.svc.cluster.local"],
            accounts=[f"{token},{facts.USER},{facts.USER},{facts.GROUP}"],
            port=443,
            within=_WITHIN,
        )
    )
    api.kubeconfig(folder / "kubeconfig", token)
    return dataclasses.replace(api, url=api.url.replace("127.0.0.1", facts.CONTROL_PLANE))


def start_services(folder: Path, kubeconfig: Path) -> list[Server]:
    """Start the scheduler, DNS and the nodes."""
    corefile = folder / "Corefile"
    corefile.write_text(_COREFILE.format(address=facts.DNS, kubeconfig=kubeconfig))
    scheduler = [locate("kube-scheduler"), f"--kubeconfig={kubeconfig}", "--leader-elect=false", "--secure-port=0"]
    servers = [
        Server("kube-scheduler", scheduler, folder / "scheduler"),
        Server("coredns", [locate("coredns"), "-conf", str(corefile)], folder / "dns"),
    ]
    for node in facts.NODES:
        command = ["/usr/bin/env", "nsenter", f"--net=/run/netns/{node.name}", "unshare", "--mount", "--uts"]
        command += [sys.executable, "-m", f"{__package__}.node", "isolate", node.name, str(kubeconfig)]
        servers.append(Server(node.name, command, folder / node.name, os.environ))
    for server in servers:
        server.start()
    return servers


def prepare_nodes(api: KubeApiServer, folder: Path, servers: list[Server]) -> None:
    """Wait until each node takes pods, and give it the pause image and its volumes."""

    def takes_pods(name: str) -> bool:
        node = api.ask("GET", f"/api/v1/nodes/{name}")
        ready = node.ok and any(
            (each["type"], each["status"]) == ("Ready", "True") for each in node.json["status"]["conditions"]
        )
        return ready and not node.json["spec"].get("taints")

    pause = images.build_pause(folder / "pause")
    for node in facts.NODES:
        (server,) = (each for each in servers if each.name == node.name)
        server.until(lambda name=node.name: takes_pods(name), _WITHIN)
        # kube-proxy is healthy once it has written its rules.
        server.until(lambda address=node.address: ask("GET", f"http://{address}:10256/healthz").ok, _WITHIN)
        images.load(server.folder, pause)
        for volume in addons.VOLUMES:
            (server.folder / volume.lstrip("/")).mkdir(parents=True)


def prepare_account(account: cloudformation.Account) -> None:
    """Create the cluster's entry in EKS, and the user's role."""
    account.create_cluster(facts.NAME, facts.REGION)
    principal = {"AWS": f"arn:aws:iam::{cloudformation.ACCOUNT}:root"}
    trust = {
        "Version": "2012-10-17",
        "Statement": [{"Effect": "Allow", "Principal": principal, "Action": "sts:AssumeRole"}],
    }
    account.client("iam", facts.REGION).create_role(RoleName=facts.GROUP, AssumeRolePolicyDocument=json.dumps(trust))


def install_addons(api: KubeApiServer, folder: Path, kubeconfig: Path, aws: dict[str, str]) -> None:
    """Create the objects that the user finds in the cluster."""
    items = [addons.describe_administrators(), *addons.describe_storage(), *addons.describe_cert_manager()]
    items += addons.describe_pod_identity(aws)
    manifests = json.dumps({"apiVersion": "v1", "kind": "List", "items": items})
    created = commands.kubectl(folder / "api", kubeconfig).run("create", "--filename=-", stdin=manifests)
    if created.returncode:
        sys.exit(created.stderr)
    api.server.until(lambda: issuer.create_issuer(api), _WITHIN, "serve cert-manager's kinds")


def serve(folder: Path) -> None:
    """Start the cluster, write `aws.json` when it is ready, and issue certificates until a part of it ends."""
    network.connect()
    with ExitStack() as stack:
        api = start_api_server(stack, folder)
        kubeconfig = api.kubeconfig(folder / "api" / "kubeconfig")
        servers = [api.server, *start_services(folder, kubeconfig)]
        servers.append(stack.enter_context(controller_manager(api, folder / "controllers", _WITHIN)))
        aws = stack.enter_context(cloudformation.serving(folder / "moto", _WITHIN, host=facts.AWS))
        prepare_account(cloudformation.Account(aws.url))
        environment = facts.build_aws_environment(aws.url)
        install_addons(api, folder, kubeconfig, environment)
        prepare_nodes(api, folder, servers)
        authority = Authority(folder / "issuer", facts.CLUSTER_ISSUER)
        (folder / "aws.new").write_text(json.dumps(environment))
        (folder / "aws.new").rename(folder / "aws.json")
        while not (ended := [server for server in (*servers, aws.server) if not server.running]):
            # On a busy machine, the API server may answer too late.
            with suppress(OSError):
                issuer.issue_certificates(api, authority)
            time.sleep(2)
        sys.exit(f"{ended[0].name} ended:\n{ended[0].tail()}")


def main(step: str) -> None:
    """Join the cluster's cgroups, then serve in new namespaces."""
    folder = Path.cwd()
    if step == "serve":
        serve(folder)
        return
    cgroups.join({name: Path(path) for name, path in json.loads((folder / "cgroups.json").read_text()).items()})
    unshare = ["unshare", "--net", "--mount", "--pid", "--fork", "--mount-proc", "--kill-child"]
    # The shell stays as process 1, and reaps the orphans.
    first = ["sh", "-c", '"$@"; exit', "sh", sys.executable, "-m", __spec__.name, "serve"]
    os.execvp("unshare", [*unshare, *first])  # noqa: S606 - no shell is wanted


if __name__ == "__main__":
    main(*sys.argv[1:])
