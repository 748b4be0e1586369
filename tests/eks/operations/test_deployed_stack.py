"""What is read of a deployed stack: why it failed, what exists, and what deleted stacks have left."""

import pytest
from botocore import exceptions

from sightline_core.errors import SightlineError
from sightline_eks.operations.aws_reader import AwsError, AwsReader
from sightline_eks.operations.changes.deployed_stack import Stack, read_remains, read_stack
from tests.eks.fleets import environment
from tests.support.tables import table

NAME, TEMPLATE = "sightline-prod", {"Resources": {}}


@pytest.fixture
def answers(monkeypatch):
    """The answers of AWS by operation. An operation that is not there is refused."""
    answers = {"get_caller_identity": {"Account": "333333333333"}, "get_template": {"TemplateBody": TEMPLATE}}

    def get(_reader, _service, operation, **_):
        if operation not in answers:
            raise AwsError("AWS refused a request", why="denied")
        return answers[operation]

    monkeypatch.setattr(AwsReader, "get", get)
    return answers


def read(answers, status, events=None, reason=""):
    """`events` has the oldest first: `STATUS` of the stack, or `RESOURCE STATUS REASON`."""
    answers["describe_stacks"] = {"Stacks": [{"StackStatus": status, "StackStatusReason": reason}]}
    if events is not None:
        rows = [event.split(maxsplit=2) if " " in event else [NAME, event] for event in reversed(events)]
        keys = ("LogicalResourceId", "ResourceStatus", "ResourceStatusReason")
        answers["describe_stack_events"] = {"StackEvents": [dict(zip(keys, row, strict=False)) for row in rows]}
    return read_stack(environment("prod"), None)


CREATED = ["CREATE_IN_PROGRESS", "A CREATE_COMPLETE", "CREATE_COMPLETE"]
BROKEN = [*CREATED, "UPDATE_IN_PROGRESS", "A UPDATE_FAILED", "UPDATE_ROLLBACK_IN_PROGRESS"]
AGAIN = ["UPDATE_ROLLBACK_FAILED", "UPDATE_ROLLBACK_IN_PROGRESS"]


@table(
    ("status", "events", "failed", "was_complete"),
    {
        "the first failure": (
            "CREATE_FAILED",
            ["CREATE_IN_PROGRESS", "Z CREATE_COMPLETE", "A CREATE_FAILED", "B CREATE_FAILED"],
            "A",
            False,
        ),
        "not a cancelled creation": (
            "CREATE_FAILED",
            ["A CREATE_FAILED Resource creation cancelled", "B CREATE_FAILED"],
            "B",
            False,
        ),
        "nor a cancelled update": (
            "UPDATE_FAILED",
            ["A UPDATE_FAILED Resource update cancelled", "B UPDATE_FAILED"],
            "B",
            False,
        ),
        "not one of an earlier operation": (
            "UPDATE_FAILED",
            ["A CREATE_FAILED", "CREATE_FAILED", "UPDATE_IN_PROGRESS", "B UPDATE_FAILED"],
            "B",
            False,
        ),
        "of a deletion": ("DELETE_FAILED", [*BROKEN, "DELETE_IN_PROGRESS", "B DELETE_FAILED"], "B", True),
        "and that of a failed rollback": (
            "UPDATE_ROLLBACK_FAILED",
            [*BROKEN, "B UPDATE_FAILED", "C UPDATE_FAILED"],
            "A B",
            True,
        ),
        "of the last rollback": (
            "UPDATE_ROLLBACK_FAILED",
            [*BROKEN, "B UPDATE_FAILED", *AGAIN, "C UPDATE_FAILED"],
            "A C",
            True,
        ),
        "not if that succeeded": ("UPDATE_ROLLBACK_COMPLETE", [*BROKEN, "B UPDATE_FAILED", *AGAIN], "A", True),
        "a rolled back stack was complete": (
            "UPDATE_FAILED",
            ["UPDATE_ROLLBACK_COMPLETE", "A UPDATE_FAILED"],
            "A",
            True,
        ),
    },
)
def test_the_cause_of_a_failure(status, events, failed, was_complete, answers):
    stack = read(answers, status, events)
    assert (" ".join(failure.resource for failure in stack.failures), stack.was_complete) == (failed, was_complete)


UNLISTED = "Not checked: which resources exist: "


@table(
    ("status", "events", "reason", "resources", "starts"),
    {
        "healthy": ("UPDATE_COMPLETE", None, "", None, []),
        "an old resource stays": (
            "UPDATE_COMPLETE",
            ["A DELETE_FAILED in use."],
            "One could not be deleted.",
            None,
            ["A is DELETE_FAILED: in use."],
        ),
        "busy": ("CREATE_IN_PROGRESS", [], "", [], ["The stack is CREATE_IN_PROGRESS"]),
        "no event names a failure": (
            "CREATE_FAILED",
            [],
            "Quota",
            [],
            ["The stack is", "Not checked: which resource failed: the stack's events name none. Quota"],
        ),
        "no rights": (
            "CREATE_FAILED",
            None,
            "",
            None,
            ["The stack is", "Not checked: which resource failed: denied", UNLISTED + "denied"],
        ),
        "an update without resources": (
            "UPDATE_IN_PROGRESS",
            [],
            "",
            [],
            ["The stack is", UNLISTED + "AWS lists none"],
        ),
    },
)
def test_what_is_said(status, events, reason, resources, starts, *, answers):
    if resources is not None:
        answers["list_stack_resources"] = {"StackResourceSummaries": resources}
    said = list(read(answers, status, events, reason).describe())
    assert len(said) == len(starts), said
    assert all(map(str.startswith, said, starts, strict=False)), said


@pytest.mark.parametrize(
    ("status", "template"), [("CREATE_COMPLETE", TEMPLATE), ("REVIEW_IN_PROGRESS", {}), ("ROLLBACK_COMPLETE", {})]
)
def test_a_stack_without_resources_has_no_template(status, template, answers):
    assert read(answers, status).template == template


def test_the_resources_of_an_unfinished_stack_are_read(answers):
    answers["list_stack_resources"] = {
        "StackResourceSummaries": [{"LogicalResourceId": "A", "ResourceStatus": "UPDATE_FAILED"}]
    }
    assert list(read(answers, "UPDATE_FAILED").resources) == ["A"]
    assert read(answers, "UPDATE_COMPLETE").resources is None


def test_which_resources_exist():
    reached = [
        "CREATE_IN_PROGRESS",
        "CREATE_FAILED",
        "DELETE_COMPLETE",
        "CREATE_COMPLETE",
        "UPDATE_FAILED",
        "DELETE_FAILED",
    ]
    stack = Stack(resources={status: {"ResourceStatus": status} for status in reached})
    assert list(stack.list_created()) == reached[3:]


def test_another_account_and_a_foreign_stack_are_refused(answers):
    answers["get_template"] = {"TemplateBody": "Resources: {}"}
    with pytest.raises(SightlineError, match="not one of ours"):
        read(answers, "CREATE_COMPLETE")
    answers["get_caller_identity"] = {"Account": "222222222222"}
    with pytest.raises(SightlineError, match="not those of `prod`") as raised:
        read(answers, "CREATE_COMPLETE")
    assert "222222222222 (`nonprod`)" in raised.value.why


@table(
    ("deleted", "reached", "ended", "is_left"),
    {
        "created and retained": (NAME, "CREATE_COMPLETE", "DELETE_SKIPPED", True),
        "replaced and retained": (NAME, "UPDATE_COMPLETE", "DELETE_SKIPPED", True),
        "deleted": (NAME, "CREATE_COMPLETE", "DELETE_COMPLETE", False),
        "its name was taken": (NAME, "CREATE_FAILED", "DELETE_SKIPPED", False),
        "of another stack": (f"{NAME}-2", "CREATE_COMPLETE", "DELETE_SKIPPED", False),
    },
)
def test_what_a_deleted_stack_has_left(deleted, reached, ended, is_left, answers):
    bucket = {"ResourceType": "AWS::S3::Bucket", "PhysicalResourceId": "logs"}
    answers["describe_stacks"] = {}
    answers["list_stacks"] = {"StackSummaries": [{"StackName": deleted, "StackId": "old"}]}
    answers["describe_stack_events"] = {"StackEvents": [bucket | {"ResourceStatus": reached}]}
    answers["list_stack_resources"] = {"StackResourceSummaries": [bucket | {"ResourceStatus": ended}]}
    stack = read_remains(environment("prod"), None)
    assert stack.left == (("AWS::S3::Bucket", "logs"),) * is_left
    assert any("over 90 days ago" in text for text in stack.unread) == (deleted != NAME)


@pytest.mark.parametrize(
    ("cause", "message", "fix"),
    [
        (exceptions.NoCredentialsError(), "no AWS credentials", "use --profile"),
        (exceptions.ProfileNotFound(profile="x"), "unknown AWS profile", "list-profiles"),
        (exceptions.EndpointConnectionError(endpoint_url="x"), "cannot reach AWS", "check the network"),
        (exceptions.ClientError({"Error": {"Code": "AccessDenied"}}, "GetTemplate"), "cannot read", "allow cloudform"),
        (exceptions.ClientError({"Error": {"Code": "ExpiredToken"}}, "GetTemplate"), "cannot read", "aws sso login"),
    ],
)
def test_a_failed_request_says_what_to_do(cause, message, fix, monkeypatch):
    def fail(*_):
        raise AwsError("cannot ask AWS") from cause

    monkeypatch.setattr(AwsReader, "get", fail)
    with pytest.raises(SightlineError, match=message) as raised:
        read_stack(environment("prod"), None)
    assert fix in raised.value.help
