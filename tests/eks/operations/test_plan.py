"""A plan ends with the commands that deploy it, and says why it cannot ask AWS."""

import json
import socket
from pathlib import Path

import pytest

from sightline_core.cli import run
from sightline_core.errors import SightlineError
from sightline_eks.commands._specs import Specs
from sightline_eks.operations.changes.deployed_stack import Stack, read_stack
from sightline_eks.operations.changes.deployment import DeployOptions, plan_deployment
from tests.eks.fleets import SPECS, environment
from tests.eks.operations.aws import use_credentials

TEMPLATE = {"Parameters": {"HubVpcId": {"Type": "String"}}, "Resources": {"Vpc": {"Type": "AWS::EC2::VPC"}}}


@pytest.fixture
def plan(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    places = DeployOptions(Path("my specs"), Path("my specs/rendered"), "admin")
    return lambda stack, **more: plan_deployment(environment("prod"), json.dumps(TEMPLATE | more), stack, places)


def test_the_commands_of_a_first_deployment(plan):
    """The template is rendered first, as the folder lacks it; the missing parameter is named and stays visible."""
    planned, account = plan(Stack()), "--region eu-central-1 --profile admin"
    assert planned.commands == (
        "sightline eks render 'my specs' --env prod",
        (
            f"aws cloudformation deploy {account} --stack-name sightline-prod --template-file "
            "'my specs/rendered/prod/aws/template.json' --capabilities CAPABILITY_NAMED_IAM "
            "--disable-rollback --parameter-overrides HubVpcId=UNKNOWN"
        ),
        (
            f"aws cloudformation update-termination-protection {account} --stack-name sightline-prod "
            "--enable-termination-protection"
        ),
        "mkdir -p 'my specs/outputs'",
        (
            f"aws cloudformation describe-stacks {account} --stack-name sightline-prod --query 'Stacks[0].Outputs' "
            "--output json > 'my specs/outputs/prod.tmp' && grep -q OutputKey 'my specs/outputs/prod.tmp' "
            "&& mv 'my specs/outputs/prod.tmp' 'my specs/outputs/prod.json'"
        ),
    )
    assert planned.notes[0].startswith("Unknown: HubVpcId. Deploy `hub` first")


def test_a_large_template_goes_through_a_bucket(plan):
    """CloudFormation takes 51,200 bytes in a request."""
    _, bucket, deploy, *_ = plan(Stack(), Description="x" * 51_200).commands
    assert bucket.endswith("s3://sightline-prod-stacks-333333333333")
    assert "--s3-bucket sightline-prod-stacks-333333333333" in deploy


def test_an_update_may_roll_back(plan):
    """CloudFormation replaces no resource in an update that cannot."""
    (deploy,) = (command for command in plan(Stack("CREATE_COMPLETE")).commands if "cloudformation deploy" in command)
    assert "--disable-rollback" not in deploy


@pytest.mark.usefixtures("few_schemas")
def test_another_network_is_not_deployable(plan):
    """A cluster cannot move to another VPC."""
    old, new = ({"Vpc": {"Type": "AWS::EC2::VPC", "Properties": {"CidrBlock": f"10.{n}.0.0/16"}}} for n in (2, 3))
    planned = plan(Stack("CREATE_COMPLETE", {"Resources": old}), Resources=new)
    assert planned.commands == ()
    assert planned.notes[0].startswith("Not deployable: it would replace Vpc.")


def test_a_failed_stack_is_named(plan):
    """After a failed creation it must be deleted first."""
    assert "stack-failed.md" in plan(Stack("ROLLBACK_COMPLETE")).notes[0]


def test_several_environments_need_one_run_each(monkeypatch, capsys):
    """The error comes before anything is asked."""
    use_credentials(monkeypatch, None)
    monkeypatch.setattr(
        "sightline_eks.commands.plan.load_specs", lambda *_, **__: Specs(environment("hub").fleet, [], {})
    )
    assert run(["eks", "plan", str(SPECS)]) == 2
    assert "--env hub --profile PROFILE" in capsys.readouterr().err


@pytest.mark.slow
@pytest.mark.parametrize(
    ("account", "profile", "message"),
    [(None, None, "no AWS credentials"), (None, "x", "unknown AWS profile"), ("3" * 12, None, "cannot reach AWS")],
)
def test_errors_of_the_environment(monkeypatch, account, profile, message):
    """The endpoint is a port of this test that accepts nothing."""
    use_credentials(monkeypatch, account)
    monkeypatch.setenv("NO_PROXY", "127.0.0.1")
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        monkeypatch.setenv("AWS_ENDPOINT_URL", f"http://127.0.0.1:{closed.getsockname()[1]}")
        with pytest.raises(SightlineError, match=message):
            read_stack(environment("prod"), profile)
