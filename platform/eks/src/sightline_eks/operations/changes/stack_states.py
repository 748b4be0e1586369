"""What each state of a CloudFormation stack means, and the commands that go on from it.

https://docs.aws.amazon.com/AWSCloudFormation/latest/UserGuide/view-stack-events.html
https://docs.aws.amazon.com/AWSCloudFormation/latest/UserGuide/stack-failure-options.html
"""

from dataclasses import dataclass
from typing import Literal

RUNBOOK = "docs/runbooks/eks/stack-failed.md"
UNPROTECT = "update-termination-protection --no-enable-termination-protection"


@dataclass(frozen=True, slots=True)
class State:
    """A state of a stack.

    Args:
        verdict: `new`, `deployed` and `rolled back` take a deployment. `failed` only takes one with
            `--disable-rollback`. `busy` and `stuck` take none.
        meaning: what has happened, and what to do.
        steps: the commands of `aws cloudformation` that go on, without the stack's name.
        needs_removal: whether the stack can only be deleted.
    """

    verdict: Literal["new", "deployed", "rolled back", "failed", "busy", "stuck"]
    meaning: str
    steps: tuple[str, ...] = ()
    needs_removal: bool = False

    @property
    def is_settled(self) -> bool:
        """Whether the stack's resources are those of its template."""
        return self.verdict in {"new", "deployed", "rolled back"}


_ABSENT = State("new", "it does not exist")
_DEPLOYED = State("deployed", "its last deployment succeeded")
_UPDATING = State("busy", "an update is running", ("wait stack-update-complete",))
_ROLLING_BACK = State("busy", "an update failed, and is being rolled back", ("wait stack-rollback-complete",))
UNKNOWN = State("stuck", "Sightline does not know this state, so read the stack's events", ("describe-stack-events",))
STATES = {
    "": _ABSENT,
    "DELETE_COMPLETE": _ABSENT,
    "REVIEW_IN_PROGRESS": State("new", "its first deployment never started, so it has no resources"),
    "CREATE_COMPLETE": _DEPLOYED,
    "UPDATE_COMPLETE": _DEPLOYED,
    "IMPORT_COMPLETE": _DEPLOYED,
    "UPDATE_ROLLBACK_COMPLETE": State("rolled back", "its last update failed, and it is back at the template before"),
    "IMPORT_ROLLBACK_COMPLETE": State("rolled back", "an import failed, and it is back at the template before"),
    "CREATE_FAILED": State("failed", "its first deployment stopped halfway. Mend the cause, and deploy it again"),
    "UPDATE_FAILED": State("failed", "its last deployment stopped halfway. Mend the cause, and deploy it again"),
    "CREATE_IN_PROGRESS": State("busy", "its first deployment is running", ("wait stack-create-complete",)),
    "UPDATE_IN_PROGRESS": _UPDATING,
    "UPDATE_COMPLETE_CLEANUP_IN_PROGRESS": _UPDATING,
    "UPDATE_ROLLBACK_IN_PROGRESS": _ROLLING_BACK,
    "UPDATE_ROLLBACK_COMPLETE_CLEANUP_IN_PROGRESS": _ROLLING_BACK,
    # Only this waiter stops at ROLLBACK_COMPLETE, and none waits for the rollback of an import (botocore's waiters).
    "ROLLBACK_IN_PROGRESS": State(
        "busy",
        "its first deployment failed, and is being rolled back. The wait ends with an error when that is done",
        ("wait stack-create-complete",),
    ),
    "IMPORT_ROLLBACK_IN_PROGRESS": State("busy", "an import failed, and is being rolled back. Wait a few minutes"),
    "IMPORT_IN_PROGRESS": State("busy", "an import is running", ("wait stack-import-complete",)),
    "DELETE_IN_PROGRESS": State("busy", "it is being deleted", ("wait stack-delete-complete",), needs_removal=True),
    "UPDATE_ROLLBACK_FAILED": State(
        "stuck",
        "an update failed, and so did its rollback. Mend the cause, and continue the rollback. If a resource cannot "
        "go back, such as an upgraded cluster, add `--resources-to-skip` with its name",
        ("continue-update-rollback", "wait stack-rollback-complete"),
    ),
    "ROLLBACK_COMPLETE": State(
        "stuck",
        "its first deployment failed and was rolled back. Delete the empty stack and what it left, and start again",
        (UNPROTECT, "delete-stack", "wait stack-delete-complete"),
        needs_removal=True,
    ),
    "ROLLBACK_FAILED": State(
        "stuck", "its first deployment failed, and so did the rollback. Remove it, and start again", needs_removal=True
    ),
    "DELETE_FAILED": State("stuck", "its deletion failed. Mend the cause, and finish the removal", needs_removal=True),
    "IMPORT_ROLLBACK_FAILED": State(
        "stuck", "an import failed, and so did its rollback. Take the events to AWS Support", ("describe-stack-events",)
    ),
}
