"""Each state of a stack gets a true verdict, its failed resource, and commands that lead to a healthy stack."""

import json
import shutil
from pathlib import Path

import botocore.session
import pytest

from sightline_core.plan.changes import Action
from sightline_eks.operations.aws_reader import AwsReader
from sightline_eks.operations.changes.deployed_stack import Failure, read_remains, read_stack
from sightline_eks.operations.changes.deployment import DeployOptions, plan_deployment
from sightline_eks.operations.changes.removal import plan_removal
from sightline_eks.operations.changes.stack_states import STATES
from sightline_eks.operations.preflight.account import Account
from sightline_eks.operations.preflight.resources import check_stack
from tests.eks.fleets import environment
from tests.eks.operations.aws import run_printed, use_credentials
from tests.support.servers.stack_failures import FailingStack, serving

pytestmark = pytest.mark.slow

SESSION = botocore.session.get_session()
OPTIONS = DeployOptions(Path("specs"), Path("specs/rendered"))
QUOTA = "The limit of hosted zones is reached"
HEALTHY = {"CREATE_COMPLETE", "UPDATE_COMPLETE", "IMPORT_COMPLETE"}
ROLLED_BACK = {"UPDATE_ROLLBACK_COMPLETE", "IMPORT_ROLLBACK_COMPLETE"}


def make_template(zone="zone", comment="", first="first"):
    """A new `Name` replaces a hosted zone, in AWS as in the stand-in."""
    kind = "AWS::Route53::HostedZone"
    resources = {
        "Cluster": {"Type": "AWS::Events::EventBus", "Properties": {"Name": "prod"}},
        "First": {"Type": kind, "Properties": {"Name": first}},
        "Zone": {"Type": kind, "Properties": {"Name": zone, "HostedZoneConfig": {"Comment": comment}}},
        "Last": {"Type": kind, "Properties": {"Name": "last"}},
    }
    return {"Parameters": {"HubVpcId": {"Type": "String"}}, "Resources": resources}


@pytest.fixture
def aws(monkeypatch, tmp_path):
    monkeypatch.chdir(tmp_path)
    stack = FailingStack("sightline-prod", "333333333333")
    with serving(stack) as stack.url:
        use_credentials(monkeypatch, stack.account)
        monkeypatch.setenv("AWS_ENDPOINT_URL", stack.url)
        monkeypatch.setenv("NO_PROXY", "127.0.0.1")
        yield stack


def deploy(aws, *, fails=False, disable_rollback=False, **fields):
    aws.faults = {"Zone": QUOTA} if fails else {}
    aws.deploy(make_template(**fields), {"HubVpcId": "vpc-1"}, disable_rollback=disable_rollback)


def plan(**fields):
    env = environment("prod")
    return plan_deployment(env, json.dumps(make_template(**fields)), read_stack(env, None), OPTIONS)


def preflight():
    (reason,) = check_stack(Account(environment("prod"), AwsReader("eu-central-1", None), str))
    return reason


def test_each_state_of_aws_has_an_entry():
    """A new botocore with a new state fails here."""
    assert set(SESSION.get_service_model("cloudformation").shape_for("StackStatus").enum) == STATES.keys() - {""}


@pytest.mark.parametrize("status", [status for status, state in STATES.items() if state.verdict == "busy"])
def test_a_waiter_ends_with_the_operation(status):
    """The CLI would otherwise poll for an hour."""
    end = status.removesuffix("_IN_PROGRESS").removesuffix("_COMPLETE_CLEANUP") + "_COMPLETE"
    for step in STATES[status].steps:
        waiter = SESSION.get_waiter_model("cloudformation").get_waiter(step.split()[1].title().replace("-", ""))
        assert end in {acceptor.expected for acceptor in waiter.acceptors}


def test_only_a_complete_stack_is_green(aws):
    """The template is the spec's in each state, also in one that AWS may add."""
    deploy(aws)
    for aws.status in sorted({*STATES, "PAUSED_COMPLETE"} - {"", "DELETE_COMPLETE", "REVIEW_IN_PROGRESS"}):
        planned = plan()
        assert planned.is_done == (aws.status in HEALTHY | ROLLED_BACK), aws.status
        assert planned.commands, aws.status
        wanted = "ok" if aws.status in HEALTHY else "warning" if aws.status in ROLLED_BACK else "fail"
        assert preflight().status == wanted, aws.status


def test_what_was_not_created_is_not_kept(aws):
    """AWS returns the whole template of a creation that stopped at its third resource."""
    deploy(aws, fails=True, disable_rollback=True)
    aws.events.insert(
        1, {**aws.events[1], "LogicalResourceId": "Last", "ResourceStatusReason": "Resource creation cancelled"}
    )
    aws.events.insert(3, aws.events[1])
    planned = plan()
    assert [change.key for change in planned.plan.of(Action.CREATE)] == ["Zone", "Last"]
    assert planned.stack.failures == (Failure("Zone", "CREATE_FAILED", QUOTA),)
    assert f"Zone is CREATE_FAILED: {QUOTA}." in preflight().text


def test_the_failure_is_that_of_the_last_operation(aws):
    """An older failure and a later one of the rollback are not its cause, and the events fill several pages."""
    aws.faults = {"First": "an old fault"}
    aws.deploy(make_template(), {"HubVpcId": "vpc-1"}, disable_rollback=True)
    deploy(aws, disable_rollback=True)
    aws.stuck = {"First": "it cannot go back"}
    deploy(aws, fails=True, comment="new")
    aws.events[1:1] = [{"LogicalResourceId": "Last", "ResourceStatus": "UPDATE_COMPLETE"}] * 250
    assert [(each.resource, each.reason) for each in plan().stack.failures] == [("Zone", QUOTA), *aws.stuck.items()]
    aws.stuck = {}
    aws.answer("ContinueUpdateRollback", {})
    assert plan().stack.failures == (Failure("Zone", "UPDATE_FAILED", QUOTA),)
    assert not plan(comment="new").is_done


def test_an_update_that_could_not_delete_says_so(aws):
    """The stack is UPDATE_COMPLETE, and the old resource still costs money."""
    deploy(aws)
    deploy(aws, zone="other")
    aws.events.insert(
        1, {"LogicalResourceId": "Zone", "ResourceStatus": "DELETE_FAILED", "ResourceStatusReason": "in use"}
    )
    aws.reason = "Update successful. One or more resources could not be deleted."
    assert "Zone is DELETE_FAILED: in use." in plan(zone="other").notes
    assert preflight().status == "warning"


def test_missing_rights_are_named(aws):
    """Nothing counts as existing then, and no rollback is printed that might delete the stack."""
    deploy(aws)
    deploy(aws, fails=True, disable_rollback=True, comment="new")
    aws.denied = {"DescribeStackEvents", "ListStackResources"}
    planned = plan(zone="other")
    assert [note.rpartition(" ")[2] for note in planned.notes[1:3]] == ["DescribeStackEvents.", "ListStackResources"]
    assert not planned.plan.of(Action.KEEP)
    assert planned.commands == ("sightline eks removal specs --env prod",)


def test_a_refused_replacement_can_be_taken_back(aws):
    """The stack was never complete, so no rollback is possible."""
    deploy(aws, fails=True, disable_rollback=True)
    deploy(aws, disable_rollback=True, first="replaced")
    assert plan(first="replaced").commands == ("sightline eks removal specs --env prod",)
    assert any("--disable-rollback" in command for command in plan().commands)


def fail_creation(aws):
    deploy(aws, fails=True, disable_rollback=True)


def fail_creation_twice(aws):
    fail_creation(aws)
    fail_creation(aws)


def fail_update(aws):
    deploy(aws)
    deploy(aws, fails=True, disable_rollback=True, comment="new")


def roll_back_creation(aws):
    deploy(aws, fails=True)
    aws.protected = True


def roll_back_update(aws):
    deploy(aws)
    deploy(aws, fails=True, comment="new")


def fail_rollback_of_creation(aws):
    aws.stuck = {"First": "in use"}
    roll_back_creation(aws)


def fail_rollback_of_update(aws):
    aws.stuck = {"First": "in use"}
    roll_back_update(aws)


def fail_deletion(aws):
    deploy(aws)
    aws.stuck = {"First": "in use"}
    aws.delete()


@pytest.mark.long
@pytest.mark.timeout(600)
@pytest.mark.skipif(not shutil.which("aws"), reason="optional: the aws CLI is not installed")
@pytest.mark.parametrize(
    ("fail", "status", "fields"),
    [
        (fail_creation, "CREATE_FAILED", {}),
        (fail_creation_twice, "UPDATE_FAILED", {"comment": "mended"}),
        (fail_creation_twice, "UPDATE_FAILED", {"first": "replaced"}),
        (fail_update, "UPDATE_FAILED", {"first": "replaced"}),
        (roll_back_creation, "ROLLBACK_COMPLETE", {}),
        (roll_back_update, "UPDATE_ROLLBACK_COMPLETE", {"comment": "new"}),
        (fail_rollback_of_creation, "ROLLBACK_FAILED", {}),
        (fail_rollback_of_update, "UPDATE_ROLLBACK_FAILED", {"comment": "new"}),
        (fail_deletion, "DELETE_FAILED", {}),
    ],
)
def test_the_printed_commands_lead_to_a_healthy_stack(aws, fail, status, fields):
    """The aws CLI runs them once the cause is mended. It skips those of EKS, which the stand-in lacks."""
    fail(aws)
    assert aws.status == status
    aws.faults, aws.stuck = {}, {}
    file = OPTIONS.rendered / "prod/aws/template.json"
    file.parent.mkdir(parents=True)
    file.write_text(json.dumps(make_template(**fields)))
    for _ in range(2):
        commands = list(plan(**fields).commands)
        if " removal " in commands[-1] and len(commands) == 1:
            env = environment("prod")
            steps = plan_removal(env, read_remains(env, None), OPTIONS)
            commands = next(step.commands for step in steps if step.text.startswith("Delete the stack"))
        for command in commands:
            if command.startswith(("aws ", "mkdir ")):
                done = run_printed(command, aws.url)
                assert done.returncode == 0, (command, done.stderr)
        if plan(**fields).is_done:
            break
    assert (aws.status in HEALTHY, aws.protected, aws.template) == (True, True, make_template(**fields))
    assert "OutputKey" in Path("specs/outputs/prod.json").read_text()


@pytest.mark.skipif(not shutil.which("aws"), reason="optional: the aws CLI is not installed")
def test_a_failed_creation_saves_no_outputs(aws):
    """A pasted block goes on after the deployment has failed, and a file with `null` would stop every command."""
    fail_creation(aws)
    run_printed("\n".join(plan().commands[-2:]), aws.url)
    assert [file.name for file in Path("specs/outputs").iterdir()] == ["prod.tmp"]
