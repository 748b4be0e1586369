"""Plans the deployment of a stack: its changes, and the commands that make them."""

import json
import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

from sightline_core.diagnostics import Diagnostic, Severity
from sightline_core.outputs import shell
from sightline_core.plan.changes import Action, Plan
from sightline_core.rendered_folder import compare
from sightline_eks.infrastructure.needs import render_replicas
from sightline_eks.infrastructure.parameters import DELEGATED, HUB_VPC, NAME_SERVERS, list_parameters
from sightline_eks.model.component import Json
from sightline_eks.model.fleet import STACK_TAG, Environment
from sightline_eks.operations.changes.deployed_stack import Stack
from sightline_eks.operations.changes.effects.analysis import list_deployment_effects, list_findings
from sightline_eks.operations.changes.effects.model import Effect, Impact
from sightline_eks.operations.changes.stack_states import State
from sightline_eks.operations.changes.template_diff import ObjectChange, compare_templates
from sightline_eks.render.files import MANIFEST, TEMPLATE

_NO_VALUE = {"Ref": "AWS::NoValue"}

_MAX_TEMPLATE_BYTES = 51_200
"""CloudFormation reads a larger template only from S3."""
_FROM_SSM = "AWS::SSM::Parameter::"
_NO_REPLACEMENT = "Replacement type updates not supported"
"""AWS's reason for a replacement with `--disable-rollback`: https://github.com/aws/aws-cdk/issues/30546"""


@dataclass(frozen=True, slots=True)
class DeployOptions:
    """Where the files of a deployment are, the AWS profile to use, and the environments that ignore a refusal."""

    specs: Path
    rendered: Path
    profile: str | None = None
    allowed: tuple[str, ...] = ()

    def format_aws(self, env: Environment, *words: str | Path) -> str:
        """Return a command of the aws CLI in the environment's region."""
        return shell.command("aws", *words, *_name_account(env, self))

    def format_step(self, env: Environment, step: str) -> str:
        """Return a command of `aws cloudformation` for the environment's stack. `step` is split at its spaces."""
        return self.format_aws(env, "cloudformation", *step.split(), "--stack-name", env.prefix)

    def format_own(self, env: Environment, name: str) -> str:
        """Return a command of `sightline eks` that asks the environment's account."""
        profile = ("--profile", self.profile) if self.profile else ()
        return shell.command("sightline", "eks", name, self.specs, "--env", env.name, *profile)

    def list_steps(self, env: Environment, state: State) -> tuple[str, ...]:
        """Return the commands that go on from a state. The last one prints those that follow."""
        steps = (self.format_step(env, step) for step in state.steps)
        return (*steps, self.format_own(env, "removal" if state.needs_removal else "plan"))


@dataclass(frozen=True, slots=True)
class Deployment:
    """The plan of a stack.

    Args:
        env: its environment.
        status: the status of the deployed stack; empty if there is none.
        plan: the changes.
        parameters: the values that are known.
        unknown: the parameters without a value.
        notes: what to know or do first.
        commands: what deploys the stack and saves its outputs.
        findings: the changes that AWS refuses, or may refuse.
        stack: the deployed stack.
        effects: what the deployment does to the running cluster.
    """

    env: Environment
    status: str
    plan: Plan[ObjectChange]
    parameters: Mapping[str, str]
    unknown: tuple[str, ...]
    notes: tuple[str, ...]
    commands: tuple[str, ...]
    findings: tuple[Diagnostic, ...] = ()
    stack: Stack = field(default_factory=Stack)
    effects: tuple[Effect, ...] = ()

    @property
    def is_done(self) -> bool:
        """Whether the stack has the resources of the spec, and no operation is running or left halfway."""
        return self.plan.empty and self.stack.state.is_settled


def plan_deployment(env: Environment, text: str, stack: Stack, options: DeployOptions) -> Deployment:
    """Return what deploying the template `text` over a stack would do.

    Raises:
        SightlineError: The rendered folder cannot be read.
    """
    planned = _plan_changes(env, text, stack, options)
    notes, commands = planned.notes, planned.commands
    refused = {failure.resource for failure in stack.failures if _NO_REPLACEMENT in failure.reason}
    replaces = refused or planned.plan.of(Action.REPLACE)
    # The stack's template is the refused one, so taking the change back looks like another replacement.
    is_undone = any(change.key in refused and change.fields for change in planned.plan.pending)
    if stack.state.verdict in {"busy", "stuck"}:
        notes = ()
        commands = options.list_steps(env, stack.state)
    elif stack.state.verdict == "failed" and stack.was_complete and (replaces or not commands):
        notes = ("A failed stack cannot take this change, such as a replacement, so roll it back first.",)
        commands = options.list_steps(
            env, replace(stack.state, steps=("rollback-stack", "wait stack-rollback-complete"))
        )
    elif stack.state.verdict == "failed" and replaces and not is_undone:
        # https://docs.aws.amazon.com/AWSCloudFormation/latest/APIReference/API_RollbackStack.html
        way = "Undo that change until the stack is complete, or remove the stack and start again"
        danger = "`rollback-stack` deletes a stack that was never complete, and no event shows that this one was"
        notes += (f"A failed stack takes no update that replaces a resource. {way}. {danger}.",)
        commands = (options.format_own(env, "removal"),)
    return replace(planned, notes=(*stack.describe(), *notes), commands=commands, stack=stack)


def _plan_changes(env: Environment, text: str, stack: Stack, options: DeployOptions) -> Deployment:
    template, wanted = json.loads(text), list_parameters(env)
    # `aws cloudformation deploy` keeps the value of a parameter that it is not given.
    known = {name: value for name in wanted if (value := wanted[name] or stack.parameters.get(name))}
    unknown = tuple(name for name in wanted if name not in known)
    before, after = resolve(stack.template, stack.parameters), resolve(template, {**stack.parameters, **known})
    is_repeated = before == after
    before = _keep_created(before, stack)
    plan = Plan(tuple(_list_changes(before, after, stack)))
    effects = tuple(list_deployment_effects(env, before, after, options.rendered))
    findings = tuple(list_findings({env.name: effects}, env.fleet))
    refusals = tuple(f"Not deployable: {effect.text}." for effect in effects if effect.impact is Impact.REFUSED)
    if refusals and env.name not in options.allowed:
        return Deployment(env, stack.status, plan, known, unknown, refusals, (), findings, effects=effects)
    findings = tuple(replace(finding, severity=Severity.WARNING) for finding in findings)
    is_unfinished = stack.state.verdict in {"new", "failed"}
    commands: list[str] = []
    if stack.state.verdict == "failed" and is_repeated:
        # `deploy` may find no change in the same template, and then succeeds. AWS documents this way to retry.
        values = " ".join(f"ParameterKey={name},UsePreviousValue=true" for name in stack.parameters)
        retry = "update-stack --use-previous-template --disable-rollback --capabilities CAPABILITY_NAMED_IAM"
        commands.append(options.format_step(env, f"{retry} --parameters {values}" if values else retry))
        commands.append(options.format_step(env, "wait stack-update-complete"))
    elif is_unfinished or not plan.empty:
        commands += _list_deployment(env, text, options, known, keeps_failed=is_unfinished)
    if stack.protected is False or (is_unfinished and not stack.protected):
        protect = ("aws", "cloudformation", "update-termination-protection", *_name_account(env, options))
        commands.append(shell.command(*protect, "--stack-name", env.prefix, "--enable-termination-protection"))
    if is_unfinished or not plan.empty or not env.outputs:
        commands += _list_saving(env, options)
    notes = tuple(_list_notes(env, stack, template, unknown, options))
    return Deployment(env, stack.status, plan, known, unknown, notes, tuple(commands), findings, effects=effects)


def _keep_created(template: Json, stack: Stack) -> Json:
    """Return the deployed template without the resources that an unfinished operation has not created."""
    if stack.resources is None:
        return template
    created = stack.list_created()
    return template | {"Resources": {name: entry for name, entry in template["Resources"].items() if name in created}}


def _list_changes(before: Json, after: Json, stack: Stack) -> Iterator[ObjectChange]:
    """Yield the changes. In an unfinished stack, a resource is only kept if AWS says that it is complete."""
    for change in compare_templates(before, after):
        if change.action is not Action.KEEP or stack.state.is_settled:
            yield change
        elif stack.resources:
            status = stack.resources[change.key]["ResourceStatus"]
            yield change if status.endswith("_COMPLETE") else replace(change, action=Action.UPDATE, reason=status)


def _list_notes(
    env: Environment, stack: Stack, template: Json, unknown: tuple[str, ...], options: DeployOptions
) -> Iterator[str]:
    fleet = env.fleet
    if stack.protected is False and stack.template:
        yield "The stack has no termination protection."
    if unknown and env.spec.is_hub:
        yield (
            f"Unknown: {', '.join(unknown)}. The routes to those environments are left out; deploy the hub again once "
            f"they are deployed and their outputs are in {options.specs / 'outputs'}."
        )
    if HUB_VPC in unknown:
        outputs = options.specs / "outputs" / f"{fleet.hub.name}.json"
        yield f"Unknown: {HUB_VPC}. Deploy `{fleet.hub.name}` first, save {outputs}, and plan again."
    zone = env.spec.network.dns_zone
    if DELEGATED in unknown:
        yield f"Unknown: {DELEGATED}. The certificate is left out; delegate {zone} afterwards, and plan again."
    elif DELEGATED in list_parameters(env) and stack.parameters.get(DELEGATED) != "true":
        servers = env.outputs.get(NAME_SERVERS)
        yield f"First delegate {zone} to {servers}: the deployment waits until its certificate is validated."
    if env.shares_account:
        yield f"Not checked: the budget counts nothing until `{STACK_TAG}` is an active cost allocation tag in Billing."
    for path in render_replicas(env):
        yield f"Not planned: {options.rendered / path}. Deploy it to the replica's region before this stack."
    for name, parameter in template.get("Parameters", {}).items():
        if stack.template and parameter["Type"].startswith(_FROM_SSM):
            yield f"A deployment reads {name} from SSM again; a new value replaces what uses it."


def _list_deployment(
    env: Environment, text: str, options: DeployOptions, known: Mapping[str, str], *, keeps_failed: bool
) -> Iterator[str]:
    path, account = f"{env.name}/{TEMPLATE}", _name_account(env, options)
    differs = compare(options.rendered, {path: text}, MANIFEST)
    if differs.changed or differs.missing:
        yield shell.command("sightline", "eks", "render", options.specs, "--env", env.name)
    upload: tuple[str, ...] = ()
    if len(text.encode()) > _MAX_TEMPLATE_BYTES:
        bucket = env.bucket_name("stacks")
        upload = ("--s3-bucket", bucket)
        exists = shell.command("aws", "s3api", "head-bucket", *account, "--bucket", bucket)
        yield f"{exists} >/dev/null 2>&1 || " + shell.command("aws", "s3", "mb", *account, f"s3://{bucket}")
    # A missing value stays visible, and the pattern of the parameter refuses it.
    required = [name for name, spec in json.loads(text).get("Parameters", {}).items() if "Default" not in spec]
    values = [f"{name}={value}" for name, value in (dict.fromkeys(required, "UNKNOWN") | dict(known)).items()]
    yield shell.command(
        *("aws", "cloudformation", "deploy", *account, "--stack-name", env.prefix),
        "--template-file",
        options.rendered / path,
        *(*upload, "--capabilities", "CAPABILITY_NAMED_IAM"),
        # The cluster's deletion protection would stop a rollback halfway, and a failed stack requires the option.
        *(("--disable-rollback",) if keeps_failed else ()),
        *(("--parameter-overrides", *values) if values else ()),
        # Only the user's tags: a stack passes its tags to the node groups, whose names follow only these.
        *(("--tags", *map("=".join, env.spec.tags.items())) if env.spec.tags else ()),
    )


def _list_saving(env: Environment, options: DeployOptions) -> Iterator[str]:
    """Write through a second file: the shell empties its target first, and an empty one would stop all commands."""
    folder = options.specs / "outputs"
    file, unfinished = folder / f"{env.name}.json", folder / f"{env.name}.tmp"
    describe = shell.command(
        *("aws", "cloudformation", "describe-stacks", *_name_account(env, options), "--stack-name", env.prefix),
        *("--query", "Stacks[0].Outputs", "--output", "json"),
    )
    yield shell.command("mkdir", "-p", folder)
    # A stack that was never complete has no outputs, and the CLI then writes `null`.
    has_outputs = shell.command("grep", "-q", "OutputKey", unfinished)
    yield f"{describe} > {shell.command(unfinished)} && {has_outputs} && {shell.command('mv', unfinished, file)}"


def _name_account(env: Environment, options: DeployOptions) -> tuple[str, ...]:
    return ("--region", env.spec.region, *(("--profile", options.profile) if options.profile else ()))


def resolve(template: Json, parameters: Mapping[str, str]) -> Json:
    """Return the template as it is deployed with these parameters. One without a value or default stays a `Ref`."""
    declared = template.get("Parameters", {})
    defaults = {name: str(parameter["Default"]) for name, parameter in declared.items() if "Default" in parameter}
    scope = _Scope(
        defaults | {name: parameters[name] for name in declared if name in parameters}, template.get("Conditions", {})
    )
    sections = {
        section: {
            name: scope.fill({key: value for key, value in entry.items() if key != "Condition"})
            for name, entry in template.get(section, {}).items()
            if "Condition" not in entry or scope.holds(entry["Condition"])
        }
        for section in ("Resources", "Outputs")
    }
    return template | sections


@dataclass(frozen=True, slots=True)
class _Scope:
    parameters: Mapping[str, str]
    conditions: Json

    def holds(self, condition: Any) -> bool:
        match condition:
            case str(name) | {"Condition": name}:
                return self.holds(self.conditions[name])
            case {"Fn::Equals": [left, right]}:
                return bool(self.fill(left) == self.fill(right))
            case {"Fn::Not": [inner]}:
                return not self.holds(inner)
            case {"Fn::And": parts}:
                return all(map(self.holds, parts))
        return any(map(self.holds, condition["Fn::Or"]))

    def fill(self, value: Any) -> Any:
        match value:
            case {"Ref": str(name)}:
                return self.parameters.get(name, value)
            case {"Fn::If": [condition, then, otherwise]}:
                return self.fill(then if self.holds(condition) else otherwise)
            case {"Fn::Sub": str(text)}:
                return {"Fn::Sub": re.sub(r"\$\{(\w+)\}", lambda match: self.parameters.get(match[1], match[0]), text)}
            case dict():
                return {key: filled for key, item in value.items() if (filled := self.fill(item)) != _NO_VALUE}
            case list():
                return [filled for item in value if (filled := self.fill(item)) != _NO_VALUE]
        return value
