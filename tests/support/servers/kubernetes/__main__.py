"""Run the cluster by hand: `python -m tests.support.servers.kubernetes up|load|shell|down`, as root."""

import argparse
import os
import sys
from pathlib import Path

from sightline_core.errors import SightlineError
from tests.support.servers.kube_apiserver import ISSUER
from tests.support.servers.kubernetes import facts
from tests.support.servers.kubernetes.cluster import Cluster
from tests.support.servers.program import CHECKOUT

_FACTS = f"""\
name in EKS             {facts.NAME}
region                  {facts.REGION}
zones                   {", ".join(node.zone for node in facts.NODES)}
storage class           {facts.STORAGE_CLASS}
ClusterIssuer           {facts.CLUSTER_ISSUER}
service account issuer  {ISSUER}
nodes and pods          {facts.VPC_CIDR}
Services                {facts.SERVICE_CIDR}
API server              {facts.API_SERVICE}, {facts.CONTROL_PLANE}
AWS (moto)              {facts.AWS}
user                    {facts.USER}, in the group {facts.GROUP}
her IAM role            {facts.ROLE}
"""


def parse_arguments() -> argparse.Namespace:
    """Read the command line."""
    parser = argparse.ArgumentParser(f"python -m {__package__}", description="A Kubernetes of three nodes for tests.")
    parser.add_argument("--folder", type=Path, default=CHECKOUT / ".run" / "kubernetes", help="its state and logs")
    actions = parser.add_subparsers(dest="action", required=True)
    up = actions.add_parser("up", help="start an empty cluster with the images of these archives")
    up.add_argument("archives", type=Path, nargs="*")
    load = actions.add_parser("load", help="give the nodes the images of these archives, and print their digests")
    load.add_argument("archives", type=Path, nargs="+")
    shell = actions.add_parser("shell", help="run bash, or a command, as the cluster's user")
    shell.add_argument("command", nargs=argparse.REMAINDER)
    actions.add_parser("down", help="remove the cluster and its folder")
    return parser.parse_args()


def main() -> None:
    """Do what the command line asks."""
    arguments = parse_arguments()
    cluster = Cluster(arguments.folder.resolve())
    if arguments.action == "down":
        cluster.down()
    elif arguments.action == "shell":
        command = cluster.enter(*arguments.command or ["bash", "--norc"])
        os.execvp(command[0], command)  # noqa: S606 - the user's own command
    else:
        for archive in arguments.archives:
            if not archive.is_file():
                raise SightlineError("there is no such archive", where=str(archive))
        if arguments.action == "up":
            cluster.up()
            sys.stdout.write(_FACTS)
        for archive in arguments.archives:
            for name, digest in cluster.load(archive).items():
                sys.stdout.write(f"{'image':<24}{name}@{digest}\n")


if __name__ == "__main__":
    try:
        main()
    except SightlineError as error:
        sys.exit("\n".join(filter(None, [f"error: {error}", error.where, error.why, error.help])))
