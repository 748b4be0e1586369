"""Check that a cluster runs what its spec says.

It reads nodes, add-ons, Argo CD's Applications, pods with a Vault agent, and Datadog's agents. It changes nothing and
reads no Secret; the persona `viewer` is enough. Exit code 1 if a check fails, 2 if the cluster cannot be reached, and
3 if nothing fails but something could not be checked.
"""

import datetime as dt
from pathlib import Path

import click

from sightline_core.console import Console
from sightline_eks.commands._options import context_option, folder_argument, json_option, one_env_option
from sightline_eks.commands._reasons import print_report
from sightline_eks.commands._specs import load_specs


@click.command("status", help=__doc__)
@folder_argument
@one_env_option
@context_option
@json_option
def command(folder: Path, name: str, *, context: str, as_json: bool) -> int:
    """Print the report."""
    from sightline_eks.bootstrap.kubectl import Cluster
    from sightline_eks.operations.status.checklist import check_cluster
    from sightline_eks.operations.status.cluster_reader import ClusterReader

    console = Console.detect()
    specs = load_specs(folder, console, as_json=as_json)
    (env,) = specs.fleet.select([name])
    report = check_cluster(ClusterReader(env, Cluster(context or env.name)), folder, dt.datetime.now(dt.UTC))
    print_report(env.name, report, specs, console, as_json=as_json)
    return report.exit_code
