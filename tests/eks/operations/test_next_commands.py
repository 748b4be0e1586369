"""Which commands and notes a plan prints, for each state of the stack and each kind of change."""

import json
import re
from dataclasses import replace
from pathlib import Path

import pytest

from sightline_core.rendered_folder import write
from sightline_eks.infrastructure.parameters import DELEGATED, HUB_VPC, NAME_SERVERS
from sightline_eks.operations.changes import deployment
from sightline_eks.operations.changes.deployed_stack import Failure, Stack
from sightline_eks.operations.changes.deployment import DeployOptions, plan_deployment
from sightline_eks.render.files import MANIFEST
from tests.eks.effects.builders import build_env, resource, template
from tests.support.tables import table

pytestmark = pytest.mark.usefixtures("few_schemas")

WORDS = {
    "cloudformation deploy.*--disable-rollback": "deploy-keeping",
    "cloudformation deploy": "deploy",
    "update-stack --use-previous-template --disable-rollback": "retry",
    "--enable-termination-protection": "protect",
    "--no-enable-termination-protection": "unprotect",
    "Stacks.0..Outputs": "save",
    "s3 mb": "bucket",
}


@pytest.fixture(autouse=True)
def _no_replicas(monkeypatch):
    """To find them, all components of each fleet would be built."""
    monkeypatch.setattr(deployment, "render_replicas", lambda _: {})


def zone(name="a", vpc=1, **properties):
    return template(
        Vpc=resource("EC2::VPC", CidrBlock=vpc), Zone=resource("Route53::HostedZone", Name=name, **properties)
    )


SAME, UPDATED, REPLACED, REFUSED = zone(), zone(Comment="new"), zone("b"), zone(vpc=2)


def stack(status="UPDATE_COMPLETE", *, protected=True, **fields):
    return Stack(status, SAME, protected=protected, **fields)


def failed(reached="UPDATE_FAILED", reason="quota", **fields):
    resources = {"Vpc": {"ResourceStatus": "CREATE_COMPLETE"}, "Zone": {"ResourceStatus": reached}}
    return stack("UPDATE_FAILED", resources=resources, failures=(Failure("Zone", reached, reason),), **fields)


def plan(deployed, wanted=SAME, env=None, allowed=(), rendered=Path("missing/rendered")):
    options = DeployOptions(Path("specs"), rendered, allowed=allowed)
    return plan_deployment(env or build_env("prod"), json.dumps(wanted), deployed, options)


def abbreviate(planned):
    commands = (command for command in planned.commands if not command.startswith("mkdir"))
    return " ".join(next((WORDS[key] for key in WORDS if re.search(key, it)), it.split()[2]) for it in commands)


NO_REPLACEMENT = "Replacement type updates not supported on stack with disable-rollback."


@table(
    ("deployed", "wanted", "commands", "is_done"),
    {
        "no stack": (Stack(), SAME, "render deploy-keeping protect save", False),
        "no change": (stack(), SAME, "", True),
        "a change": (stack(), UPDATED, "render deploy save", False),
        "a replacement": (stack(), REPLACED, "render deploy save", False),
        "a refused change": (stack(), REFUSED, "", False),
        "no protection": (stack(protected=False), SAME, "protect", True),
        "AWS does not tell the protection": (stack(protected=None), SAME, "", True),
        "rolled back": (stack("UPDATE_ROLLBACK_COMPLETE"), UPDATED, "render deploy save", False),
        "busy": (stack("UPDATE_IN_PROGRESS"), SAME, "wait plan", False),
        "stuck": (stack("UPDATE_ROLLBACK_FAILED"), UPDATED, "continue-update-rollback wait plan", False),
        "an empty stack is left": (Stack("ROLLBACK_COMPLETE"), SAME, "unprotect delete-stack wait removal", False),
        "half deleted": (stack("DELETE_FAILED"), SAME, "removal", False),
        "an unknown state": (stack("PAUSED"), SAME, "describe-stack-events plan", False),
        "failed, and the same template": (failed(was_complete=True), SAME, "retry wait save", False),
        "failed, and a mended one": (failed(was_complete=True), UPDATED, "render deploy-keeping save", False),
        "failed, and unprotected": (failed(protected=None), UPDATED, "render deploy-keeping protect save", False),
        "failed, and a replacement": (failed(was_complete=True), REPLACED, "rollback-stack wait plan", False),
        "failed, and a refused change": (failed(was_complete=True), REFUSED, "rollback-stack wait plan", False),
        "failed, and its resources are not known": (
            stack("UPDATE_FAILED", was_complete=True),
            SAME,
            "retry wait save",
            False,
        ),
        "complete, after a failed clean-up": (stack(was_complete=True), REPLACED, "render deploy save", False),
        "never complete, and a replacement": (failed(), REPLACED, "removal", False),
        "AWS has refused the replacement": (failed(reason=NO_REPLACEMENT), SAME, "removal", False),
        "which is taken back": (failed(reason=NO_REPLACEMENT), REPLACED, "render deploy-keeping save", False),
        "what was not created is not replaced": (
            failed("CREATE_FAILED"),
            REPLACED,
            "render deploy-keeping save",
            False,
        ),
    },
)
def test_the_commands(deployed, wanted, commands, is_done):
    planned = plan(deployed, wanted)
    assert (abbreviate(planned), planned.is_done) == (commands, is_done)


@pytest.mark.parametrize(("allowed", "commands"), [("prod", "render deploy save"), ("nonprod", "")])
def test_an_override_turns_a_refusal_of_its_environment_into_a_warning(allowed, commands):
    planned = plan(stack(), REFUSED, allowed=(allowed,))
    assert (abbreviate(planned), [finding.is_error for finding in planned.findings]) == (commands, [not commands])


def test_missing_outputs_are_saved():
    assert abbreviate(plan(stack(), env=build_env("prod", deployed=()))) == "save"


@pytest.mark.parametrize(("size", "commands"), [(51_200, "render deploy save"), (51_201, "render bucket deploy save")])
def test_the_largest_template_of_a_request(size, commands):
    filling = "x" * (size - len(json.dumps(SAME | {"Description": ""})))
    assert abbreviate(plan(stack(), SAME | {"Description": filling})) == commands


@pytest.mark.parametrize(("rendered", "commands"), [(UPDATED, "deploy save"), (SAME, "render deploy save")])
def test_only_a_stale_template_is_rendered(rendered, commands, tmp_path):
    write(tmp_path, {"prod/aws/template.json": json.dumps(rendered)}, MANIFEST)
    assert abbreviate(plan(stack(), UPDATED, rendered=tmp_path)) == commands


@table(
    ("deployed", "expected"),
    {
        "complete": (stack(), {"Vpc": "keep", "Zone": "keep"}),
        "not created": (failed("CREATE_FAILED"), {"Vpc": "keep", "Zone": "create"}),
        "not updated": (failed("UPDATE_FAILED"), {"Vpc": "keep", "Zone": "update"}),
        "not known": (stack("UPDATE_FAILED"), {}),
    },
)
def test_only_a_complete_resource_is_kept(deployed, expected):
    assert {change.key: change.action for change in plan(deployed).plan.changes} == expected


def test_a_parameter_comes_from_the_outputs_and_else_from_the_stack():
    old = stack(parameters={HUB_VPC: "vpc-old"})
    assert plan(old).parameters[HUB_VPC] == "vpc-hub"
    assert plan(old, env=build_env("prod", deployed=())).parameters[HUB_VPC] == "vpc-old"
    assert f"ParameterKey={HUB_VPC},UsePreviousValue=true" in plan(failed(parameters=old.parameters)).commands[0]


READY = {DELEGATED: "true"}
SSM = SAME | {"Parameters": {"Ami": {"Type": "AWS::SSM::Parameter::Value<String>"}, "Size": {"Type": "String"}}}


@table(
    ("deployed", "wanted", "env", "starts"),
    {
        "all is well": (stack(parameters=READY), SAME, lambda: build_env("prod"), []),
        "no protection": (
            stack(parameters=READY, protected=False),
            SAME,
            lambda: build_env("prod"),
            ["The stack has no term"],
        ),
        "the hub is not deployed": (
            stack(parameters=READY),
            SAME,
            lambda: build_env("prod", deployed=()),
            [f"Unknown: {HUB_VPC}. Deploy `hub` first"],
        ),
        "the zone is new": (
            Stack(),
            SSM,
            lambda: build_env("prod"),
            [f"Unknown: {DELEGATED}. The certificate is left out"],
        ),
        "it is to be delegated": (
            stack(),
            SAME,
            lambda: replace(build_env("prod"), outputs={NAME_SERVERS: "ns"}),
            ["First delegate prod.sightline.example to ns"],
        ),
        "a hub before its spokes": (stack(), SAME, lambda: build_env("hub", deployed=()), ["Unknown: "]),
        "a value from SSM": (
            stack(parameters=READY),
            SSM,
            lambda: build_env("prod"),
            ["A deployment reads Ami from SSM"],
        ),
        "a busy stack says only that": (
            stack("UPDATE_IN_PROGRESS"),
            SSM,
            lambda: build_env("prod"),
            ["The stack is UPDATE_IN_PROGRESS"],
        ),
    },
)
def test_the_notes(deployed, wanted, env, starts):
    notes = plan(deployed, wanted, env()).notes
    assert len(notes) == len(starts), notes
    assert all(map(str.startswith, notes, starts, strict=False)), notes


def test_a_deployment_names_the_required_parameters_and_the_users_tags():
    env = build_env("prod")
    env = replace(env, spec=replace(env.spec, tags={"cost centre": "a=b"}))
    wanted = SAME | {"Parameters": {"Size": {"Type": "String"}, "Optional": {"Type": "String", "Default": ""}}}
    deploy = plan(stack(), wanted, env).commands[1]
    assert deploy.endswith(f"--parameter-overrides Size=UNKNOWN {HUB_VPC}=vpc-hub --tags 'cost centre=a=b'")
