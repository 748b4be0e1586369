"""Install Argo CD into a new cluster, which then installs the rest.

Bootstrap the hub first. A spoke needs a connection to the hub, too. If a run fails, run it again. Once Argo CD manages
the cluster, a run only writes what is not in Git, such as renewed certificates. Each run first prints the objects and
fields that it will change.

With a hub elsewhere, give --certificates. That hub's cluster is neither read nor written.
"""

import datetime as dt
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from sightline_core.console import Console
from sightline_core.errors import SightlineError
from sightline_core.exit_codes import ExitCode
from sightline_core.option_types import DurationOption
from sightline_eks.commands._options import (
    RENDERED,
    context_option,
    folder_argument,
    json_option,
    one_env_option,
)
from sightline_eks.commands._specs import Specs, load_specs

if TYPE_CHECKING:
    from sightline_core.plan.changes import Plan
    from sightline_eks.bootstrap.preview import ObjectChange
    from sightline_eks.bootstrap.steps import Inputs, Step
    from sightline_eks.model.fleet import Environment

_FOLDER = click.Path(file_okay=False, path_type=Path)


@click.command("bootstrap", help=__doc__)
@folder_argument
@one_env_option
@context_option
@click.option("--hub-context", default="", metavar="NAME", help="The hub's context; default: the hub's name.")
@click.option("--certificates", type=_FOLDER, help="With a hub elsewhere: the folder with ENV.crt and ENV.key.")
@click.option("--rendered", type=_FOLDER, help="The rendered files; default: FOLDER/rendered.")
@click.option("--charts", type=_FOLDER, help="Take the charts from this directory, as `helm pull` saves them.")
@click.option(
    "--repository-credentials",
    type=click.Path(exists=True, dir_okay=False, path_type=Path),
    help="YAML with `username` and `password`, or `sshPrivateKey`, for Git. Default for a spoke: your own hub's.",
)
@click.option(
    "--timeout", "timeout_s", type=DurationOption(1, "day"), default="10m", help="For each wait; default: 10m."
)
@click.option("--reinstall", is_flag=True, help="Install from the working tree even if Argo CD manages the cluster.")
@click.option("--adopt", is_flag=True, help="Take over the objects in the plan that Sightline did not create.")
@click.option("--dry-run", is_flag=True, help="Print the steps. Needs no cluster and no tools.")
@click.option("--yes", is_flag=True, help="Do not ask for confirmation.")
@json_option
def command(
    name: str, rendered: Path | None, *, dry_run: bool, yes: bool, as_json: bool, adopt: bool = False, **options: Any
) -> int:
    """Check the preconditions, ask, and perform the steps."""
    from sightline_eks.bootstrap.kubectl import Cluster
    from sightline_eks.bootstrap.preconditions import check_revision, find_obstacles
    from sightline_eks.bootstrap.steps import Settings, check_options, plan_steps, prepare

    console, settings = Console.detect(), Settings(**options)
    specs = load_specs(settings.folder, console, as_json=as_json)
    (env,) = specs.fleet.select([name])
    check_options(env, settings)
    rendered = rendered or settings.folder / RENDERED
    obstacles, warning = list(find_obstacles(env, settings.folder, rendered)), check_revision(env, rendered)
    if dry_run:
        if warning:
            console.warn(warning)
        _print_steps(env, plan_steps(env), obstacles, specs, console, as_json=as_json)
        return ExitCode.OK
    if len(obstacles) > 1:
        raise SightlineError(f"cannot bootstrap `{env.name}`", why="\n".join(map(_describe, obstacles)))
    if obstacles:
        raise obstacles[0]

    plan, inputs = prepare(env, settings, dt.datetime.now(dt.UTC))
    if warning and any(step.component for step in plan.changes):
        console.warn(warning)
    for change in _review(env, plan, inputs, console, adopt=adopt, yes=yes).pending:
        if change.client_side:
            Cluster(change.context).keep_fields(*change.reference)
    for number, step in enumerate(plan.changes, 1):
        console.step(f"[{number}/{len(plan.changes)}] {step.name}")
        step.perform(inputs)
    notes = list(_list_next_steps(env, inputs))
    if as_json:
        console.out(specs.format_json(_summarise(env, plan) | {"done": True, "next": notes}), end="")
    else:
        console.notes("\n".join([f"bootstrapped {env.name}", *notes]))
    return ExitCode.OK


def _review(
    env: Environment, steps: Plan[Step], inputs: Inputs, console: Console, *, adopt: bool, yes: bool
) -> Plan[ObjectChange]:
    """Print what the steps will change, and return it if they may."""
    from sightline_core.plan.confirmation import confirm
    from sightline_core.plan.printer import PlanPrinter
    from sightline_eks.bootstrap.preview import LABELS, preview

    plan = preview(steps, inputs)
    refused = [f"{change.label} ({change.reason})" for change in plan.changes if change.foreign and not adopt]
    if yes or refused:
        console.notes(PlanPrinter(LABELS, console.paint).text(plan))
    else:
        target = f"{env.name} (account {env.spec.account}, context {inputs.cluster.context})"
        confirm(plan, target, console, LABELS, rebuild=lambda: preview(steps, inputs))
    if refused:
        raise SightlineError(
            "the bootstrap would change objects that Sightline did not create",
            why="\n".join(dict.fromkeys(refused)),
            help="nothing was changed; review the plan above, and use --adopt to take them over",
        )
    return plan


def _describe(obstacle: SightlineError) -> str:
    return obstacle.frame().removeprefix("error: ")


def _summarise(env: Environment, plan: Plan[Step]) -> dict[str, object]:
    return {"environment": env.name, "steps": [{"step": step.name, "note": step.reason} for step in plan.changes]}


def _print_steps(
    env: Environment,
    plan: Plan[Step],
    obstacles: Sequence[SightlineError],
    specs: Specs,
    console: Console,
    *,
    as_json: bool,
) -> None:
    if as_json:
        errors = [{"message": error.message, "why": error.why, "help": error.help} for error in obstacles]
        console.out(specs.format_json(_summarise(env, plan) | {"done": False, "obstacles": errors}), end="")
        return
    for number, step in enumerate(plan.changes, 1):
        console.out(f"{number:2}. {step.name} ({step.reason})")
    for obstacle in obstacles:
        console.notes(f"would be refused: {_describe(obstacle)}")


def _list_next_steps(env: Environment, inputs: Inputs) -> Iterator[str]:
    if env.spec.is_hub:
        yield "if outputs/ca.crt has changed: run `sightline eks render`, then commit and push"
    if inputs.hub and inputs.hub.issued.expires:
        when = "with new --certificates before then" if env.fleet.external else "in the 120 days before"
        yield f"its certificates expire at {inputs.hub.issued.expires}: run this again {when}"
    if env.fleet.external and inputs.repository is None:
        yield "the hub's credentials for Git are not copied: a private repository needs --repository-credentials once"
    yield f"Argo CD deploys `{env.spec.revision}`, which must have the rendered files of {env.name}"
    if env.spec.sync_windows:
        yield "it installs nothing while `sync_windows` forbids a sync"
    yield f"watch it with `kubectl --context {inputs.cluster.context} --namespace argocd get applications`"
