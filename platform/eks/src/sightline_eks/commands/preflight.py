"""Check that an AWS account is ready for an environment's stack, before or after it is deployed.

It reads the identity, roles, quotas, instance types, versions, and the VPC with its subnets, routes and security
groups. It changes nothing. Exit code 1 if a check fails, 2 if AWS cannot be asked, and 3 if nothing fails but something
could not be checked.
"""

from pathlib import Path

import click

from sightline_core.console import Console
from sightline_eks.commands._options import folder_argument, json_option, one_env_option
from sightline_eks.commands._reasons import print_report
from sightline_eks.commands._specs import load_specs


@click.command("preflight", help=__doc__)
@folder_argument
@one_env_option
@click.option("--profile", metavar="NAME", help="The AWS profile; default: the credentials of the environment.")
@json_option
def command(folder: Path, name: str, profile: str | None, *, as_json: bool) -> int:
    """Print the report."""
    from sightline_eks.infrastructure.synthesis import render_template
    from sightline_eks.operations.aws_reader import AwsReader
    from sightline_eks.operations.preflight.account import Account
    from sightline_eks.operations.preflight.checklist import check_account

    console = Console.detect()
    specs = load_specs(folder, console, as_json=as_json)
    (env,) = specs.fleet.select([name])
    report = check_account(Account(env, AwsReader(env.spec.region, profile), render_template))
    print_report(env.name, report, specs, console, as_json=as_json)
    return report.exit_code
