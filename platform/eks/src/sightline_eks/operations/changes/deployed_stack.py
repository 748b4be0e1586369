"""Reads a deployed stack, and why its last operation failed. No call changes anything."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING, Any

from botocore import exceptions  # type: ignore[import-untyped]  # botocore ships none

from sightline_core.errors import SightlineError
from sightline_eks.model.component import Json
from sightline_eks.operations.aws_reader import AwsError, AwsReader
from sightline_eks.operations.changes.stack_states import RUNBOOK, STATES, UNKNOWN, State

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment

_OFFLINE = "--offline plans against an empty account"
_WITHOUT_RESOURCES = {"REVIEW_IN_PROGRESS", "ROLLBACK_COMPLETE"}
_NOT_CREATED = {"CREATE_IN_PROGRESS", "CREATE_FAILED", "DELETE_COMPLETE"}
_STARTS = {"CREATE_IN_PROGRESS", "UPDATE_IN_PROGRESS", "DELETE_IN_PROGRESS", "IMPORT_IN_PROGRESS"}
_CANCELLED = ("Resource creation cancelled", "Resource update cancelled")
_NEWEST_EVENTS = {"MaxItems": 2000}
"""A resource has about three events in each operation."""


@dataclass(frozen=True, slots=True)
class Failure:
    """A resource that failed, with the status and the reason that AWS gives."""

    resource: str
    status: str
    reason: str


@dataclass(frozen=True, slots=True)
class Stack:
    """A stack; without a status, it does not exist.

    Args:
        status: its state in CloudFormation.
        template: that of its last deployment, even if that failed; empty while it has no resources.
        parameters: their values.
        protected: whether it has termination protection; None if AWS did not say.
        failures: the cause of its last operation's failure, then that of a failed rollback.
        was_complete: whether its events show a state that it can be rolled back to.
        resources: the summaries of its resources by logical ID; None if they were not read.
        unread: what AWS did not tell, and why.
        left: the types and IDs of what deleted stacks of its name have retained.
    """

    status: str = ""
    template: Json = field(default_factory=dict)
    parameters: Mapping[str, str] = field(default_factory=dict)
    protected: bool | None = None
    failures: tuple[Failure, ...] = ()
    was_complete: bool = False
    resources: Mapping[str, Json] | None = None
    unread: tuple[str, ...] = ()
    left: tuple[tuple[str, str], ...] = ()

    @property
    def state(self) -> State:
        """What its status means."""
        return STATES.get(self.status, UNKNOWN)

    def list_created(self) -> dict[str, str]:
        """Return the physical IDs of the resources that are known to exist, by logical ID."""
        summaries = (self.resources or {}).items()
        return {
            name: it.get("PhysicalResourceId", "") for name, it in summaries if it["ResourceStatus"] not in _NOT_CREATED
        }

    def describe(self) -> Iterator[str]:
        """Yield its verdict and its failures as sentences; nothing if all is well."""
        if self.state.verdict not in {"new", "deployed"}:
            yield f"The stack is {self.status}: {self.state.meaning} ({RUNBOOK})."
        for failure in self.failures:
            yield f"{failure.resource} is {failure.status}: {failure.reason.rstrip('.')}."
        for subject in self.unread:
            yield f"Not checked: {subject}"


def read_stack(env: Environment, profile: str | None) -> Stack:
    """Return the stack of an environment.

    Raises:
        SightlineError: The credentials are missing or those of another account, or AWS cannot be asked.
    """
    aws = AwsReader(env.spec.region, profile)
    try:
        _check_account(env, aws.get("sts", "get_caller_identity")["Account"])
        return _read(aws, env.prefix)
    except AwsError as error:
        raise _explain(error.__cause__, env) from error


def read_remains(env: Environment, profile: str | None) -> Stack:
    """Return the stack like `read_stack`, with what deleted stacks of its name have left in the last 90 days."""
    stack = read_stack(env, profile)
    aws = AwsReader(env.spec.region, profile)
    unread = "what a stack has left that was deleted over 90 days ago."
    try:
        deleted = aws.list_items(
            "cloudformation", "list_stacks", "StackSummaries", StackStatusFilter=["DELETE_COMPLETE"]
        )
        ids = [old["StackId"] for old in deleted if old["StackName"] == env.prefix]
        stack = replace(stack, left=tuple(sorted({resource for name in ids for resource in _list_left(aws, name)})))
        if ids or stack.status:
            return stack
    except AwsError as error:
        unread = f"what deleted stacks have left: {error.why}"
    return replace(stack, unread=(*stack.unread, unread))


def _list_left(aws: AwsReader, name: str) -> Iterator[tuple[str, str]]:
    """Yield what a stack has created and retained. What failed because its name was taken is somebody else's."""
    events = aws.list_items("cloudformation", "describe_stack_events", "StackEvents", StackName=name)
    own = {
        it.get("PhysicalResourceId") for it in events if it["ResourceStatus"] in {"CREATE_COMPLETE", "UPDATE_COMPLETE"}
    }
    for resource in _list_resources(aws, name):
        if resource["ResourceStatus"] == "DELETE_SKIPPED" and resource.get("PhysicalResourceId", "") in own:
            yield resource["ResourceType"], resource["PhysicalResourceId"]


def _list_resources(aws: AwsReader, name: str) -> list[Json]:
    return aws.list_items("cloudformation", "list_stack_resources", "StackResourceSummaries", StackName=name)


def _check_account(env: Environment, account: str) -> None:
    if account != env.spec.account:
        owner = next((f" (`{other.name}`)" for other in env.fleet.environments if other.spec.account == account), "")
        raise SightlineError(
            f"the credentials are not those of `{env.name}`",
            where=env.document.span.file,
            why=f"they belong to account {account}{owner}, and the spec says {env.spec.account}",
            help=f"plan one environment at a time, with its own credentials: --env {env.name} --profile PROFILE",
        )


def read_state(aws: AwsReader, name: str) -> Stack:
    """Return a stack without its template and resources. It is no error if its events cannot be read."""
    stacks = aws.list_items("cloudformation", "describe_stacks", "Stacks", StackName=name)
    if not stacks:
        return Stack()
    (found,) = stacks
    parameters = {entry["ParameterKey"]: entry["ParameterValue"] for entry in found.get("Parameters", ())}
    stack = Stack(found["StackStatus"], {}, parameters, found.get("EnableTerminationProtection"))
    reason = found.get("StackStatusReason", "")
    # An update succeeds even if it fails to delete an old resource, and then says so in its reason.
    if stack.state.verdict in {"new", "deployed"} and "could not be deleted" not in reason:
        return stack
    try:
        events = aws.list_items(
            "cloudformation", "describe_stack_events", "StackEvents", StackName=name, PaginationConfig=_NEWEST_EVENTS
        )
        why = "the stack's events name none"
    except AwsError as error:
        events = []
        why = error.why
    states = [STATES.get(event["ResourceStatus"], UNKNOWN) for event in events if event["LogicalResourceId"] == name]
    was_complete = any(state.verdict in {"deployed", "rolled back"} for state in states)
    stack = replace(stack, failures=_find_failures(events, name, stack.status), was_complete=was_complete)
    if stack.failures or stack.state.verdict == "busy":
        return stack
    return replace(stack, unread=(f"which resource failed: {why}. {reason}".strip(),))


def _find_failures(events: list[Json], name: str, status: str) -> tuple[Failure, ...]:
    """Return the first failure of the last operation, and that of the last rollback if it failed too."""
    failures: list[Failure] = []
    of_rollback: list[Failure] = []
    # The events come newest first.
    for event in events:
        reached = event["ResourceStatus"]
        reason = " ".join(event.get("ResourceStatusReason", "no reason given").split())
        if event["LogicalResourceId"] != name:
            if reached.endswith("_FAILED") and not reason.startswith(_CANCELLED):
                failures.append(Failure(event["LogicalResourceId"], reached, reason))
        elif reached in _STARTS:
            break
        elif reached.endswith("ROLLBACK_IN_PROGRESS") and status.endswith("ROLLBACK_FAILED") and not of_rollback:
            of_rollback = failures[-1:]
    return tuple(dict.fromkeys(failures[-1:] + of_rollback))


def _read_resources(aws: AwsReader, name: str, stack: Stack) -> Stack:
    """Return the stack with its resources, or with the reason why they are unknown."""
    try:
        found = _list_resources(aws, name)
    except AwsError as error:
        return replace(stack, unread=(*stack.unread, f"which resources exist: {error.why}"))
    if not found and not stack.status.startswith("CREATE_"):
        return replace(stack, unread=(*stack.unread, "which resources exist: AWS lists none."))
    return replace(stack, resources={resource["LogicalResourceId"]: resource for resource in found})


def _read(aws: AwsReader, name: str) -> Stack:
    stack = read_state(aws, name)
    if not stack.status or stack.status in _WITHOUT_RESOURCES:
        return stack
    if not stack.state.is_settled:
        stack = _read_resources(aws, name, stack)
    # boto3 parses JSON, and leaves YAML as text.
    template = aws.get("cloudformation", "get_template", StackName=name, TemplateStage="Original").get(
        "TemplateBody", {}
    )
    if not isinstance(template, dict):
        fix = "delete that stack, or change `hub.company` or `name`"
        raise SightlineError("the stack is not one of ours", where=name, why="its template is not JSON", help=fix)
    return replace(stack, template=_to_plain(template))


def _to_plain(value: Any) -> Any:
    """Replace boto3's `OrderedDict`, which differs from an equal one in another order."""
    if isinstance(value, dict):
        return {key: _to_plain(item) for key, item in value.items()}
    return list(map(_to_plain, value)) if isinstance(value, list) else value


def _explain(error: BaseException | None, env: Environment) -> SightlineError:
    message, fix = "cannot read the stack", "check the profile; after a login has expired, run `aws sso login`"
    if isinstance(error, exceptions.NoCredentialsError):
        message, fix = "no AWS credentials", f"use --profile or AWS_PROFILE; {_OFFLINE}"
    elif isinstance(error, exceptions.ProfileNotFound):
        message, fix = "unknown AWS profile", "`aws configure list-profiles` lists them"
    elif isinstance(error, exceptions.ConnectionError | exceptions.HTTPClientError | ValueError):
        message, fix = "cannot reach AWS", f"check the network, HTTPS_PROXY and AWS_ENDPOINT_URL; {_OFFLINE}"
    elif "AccessDenied" in str(error):
        fix = "allow cloudformation:DescribeStacks and cloudformation:GetTemplate on the stack"
    return SightlineError(message, where=f"{env.prefix} in {env.spec.region}", why=str(error), help=fix)
