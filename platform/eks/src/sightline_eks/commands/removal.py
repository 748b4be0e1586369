"""Print the commands that remove an environment, and what stays. Deletes nothing.

The account is only read, and the steps are those that remain: after a failure, run this again. Commands that destroy
data are printed as comments, so that pasting does not run them. Exit code 1 if the stack has failed or is busy.
"""

import json
from dataclasses import asdict
from pathlib import Path

import click

from sightline_core.console import Console
from sightline_core.exit_codes import ExitCode
from sightline_eks.commands._options import RENDERED, folder_argument, json_option, one_env_option
from sightline_eks.commands._specs import load_specs


@click.command("removal", help=__doc__)
@folder_argument
@one_env_option
@click.option("--profile", metavar="NAME", help="The AWS profile; default: the credentials of the environment.")
@click.option("--offline", is_flag=True, help="Ask no account, and assume that the spec is deployed.")
@json_option
def command(folder: Path, name: str, profile: str | None, *, offline: bool, as_json: bool) -> int:
    """Print the steps."""
    from sightline_eks.infrastructure.synthesis import render_template
    from sightline_eks.operations.changes.deployed_stack import Stack, read_remains
    from sightline_eks.operations.changes.deployment import DeployOptions
    from sightline_eks.operations.changes.removal import plan_removal

    console = Console.detect()
    specs = load_specs(folder, console, as_json=as_json)
    (env,) = specs.fleet.select([name])
    if offline:
        stack = Stack(
            "CREATE_COMPLETE", json.loads(render_template(env)), unread=("whether the stack is this spec's.",)
        )
    else:
        stack = read_remains(env, profile)
    steps = list(plan_removal(env, stack, DeployOptions(folder, folder / RENDERED, profile)))
    status = None if offline else stack.status or None
    if as_json:
        result = {"name": env.name, "stack": env.prefix, "status": status, "offline": offline}
        console.out(specs.format_json(result | {"notes": [*stack.describe()], "steps": [*map(asdict, steps)]}), end="")
    else:
        state = "offline" if offline else status or "not deployed"
        console.out(f"{env.name}: stack {env.prefix} in {env.spec.account}, {env.spec.region} ({state})")
        console.out_lines("\n".join([*stack.describe(), "Nothing was deleted. To remove it, take one step at a time:"]))
        for number, step in enumerate(steps, 1):
            console.out_lines(f"\n{number}. {step.format()}")
    return ExitCode.OK if stack.state.is_settled else ExitCode.FAILED
