"""Show what deploying each stack would change, and the commands that deploy it.

The template of the spec is compared with that of the deployed stack; changes made outside of CloudFormation are not
seen. Nothing is changed. Each environment has its own account, so name one with --env, and its credentials with
--profile. Exit code 1 if there are changes, or if the stack has failed or is busy.
"""

from dataclasses import asdict
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from sightline_core.console import Console
from sightline_core.errors import SightlineError
from sightline_core.exit_codes import ExitCode
from sightline_eks.commands._options import RENDERED, allow_option, env_option, folder_argument, json_option
from sightline_eks.commands._specs import load_specs

if TYPE_CHECKING:
    from sightline_eks.operations.changes.deployment import Deployment


@click.command("plan", help=__doc__)
@folder_argument
@env_option
@click.option("--profile", metavar="NAME", help="The AWS profile; default: the credentials of the environment.")
@click.option("--offline", is_flag=True, help="Ask no account, and plan against an empty one.")
@allow_option
@json_option
def command(
    folder: Path,
    names: tuple[str, ...],
    profile: str | None,
    *,
    offline: bool,
    as_json: bool,
    allowed: tuple[str, ...] = (),
) -> int:
    """Print the plans."""
    from sightline_eks.infrastructure.synthesis import render_template
    from sightline_eks.operations.changes.deployed_stack import Stack, read_stack
    from sightline_eks.operations.changes.deployment import DeployOptions, plan_deployment

    console = Console.detect()
    specs = load_specs(folder, console, as_json=as_json)
    chosen = specs.fleet.select(names)
    if len(chosen) > 1 and not offline:
        raise SightlineError(
            "one set of credentials cannot plan several environments",
            why=f"{', '.join(env.name for env in chosen)} have accounts of their own",
            help=f"plan one at a time: --env {chosen[0].name} --profile PROFILE; or all without AWS: --offline",
        )
    stacks = [Stack() if offline else read_stack(env, profile) for env in chosen]
    options = DeployOptions(folder, folder / RENDERED, profile, allowed)
    deployments = [
        plan_deployment(env, render_template(env), stack, options) for env, stack in zip(chosen, stacks, strict=True)
    ]
    findings = [finding for deployment in deployments for finding in deployment.findings]
    if as_json:
        result = {"offline": offline, "environments": list(map(_summarise, deployments))}
        console.out(specs.format_json(result, findings), end="")
    else:
        for index, deployment in enumerate(deployments):
            if index:
                console.out("")
            _print(deployment, console, offline=offline)
        console.findings(findings, specs.sources)
    return ExitCode.OK if all(deployment.is_done for deployment in deployments) else ExitCode.FAILED


def _summarise(deployment: Deployment) -> dict[str, Any]:
    from sightline_eks.operations.changes.effects.printer import summarise_effects
    from sightline_eks.operations.changes.printer import summarise

    return {
        "name": deployment.env.name,
        "stack": deployment.env.prefix,
        "status": deployment.status or None,
        "verdict": deployment.stack.state.verdict,
        "failures": list(map(asdict, deployment.stack.failures)),
        **summarise(deployment.plan),
        "effects": summarise_effects(deployment.effects),
        "parameters": dict(deployment.parameters),
        "unknown": deployment.unknown,
        "notes": deployment.notes,
        "commands": deployment.commands,
    }


def _print(deployment: Deployment, console: Console, *, offline: bool) -> None:
    from sightline_core.plan.changes import Action
    from sightline_eks.operations.changes.effects.printer import format_effects
    from sightline_eks.operations.changes.printer import CHANGES, print_changes

    env = deployment.env
    state = "offline, as if the account were empty" if offline else deployment.status or "not deployed"
    title = f"{env.name}: stack {env.prefix} in {env.spec.account}, {env.spec.region} ({state})"
    # After a failure, AWS returns the template that was tried, so a resource that exists may still differ from it.
    is_settled = deployment.stack.state.is_settled
    kept = "unchanged" if is_settled else "known to exist"
    print_changes(title, deployment.plan, console, {**CHANGES, Action.KEEP: kept})
    for line in format_effects(env.name, deployment.effects):
        console.out(line)
    for note in deployment.notes:
        console.out(note)
    if deployment.commands:
        action = "save its outputs" if deployment.plan.empty else "deploy it and save its outputs"
        if not is_settled or (deployment.plan.empty and deployment.stack.protected is False):
            action = "go on"
        console.out(f"To {action}, with credentials of {env.spec.account}:")
        for line in deployment.commands:
            console.out(f"  {line}")
