"""Runs a rollout until all servers have the new revision."""

from collections.abc import Callable
from typing import TYPE_CHECKING

from sightline_core.errors import SightlineError
from sightline_vault.rollout.steps import Done, Replace, next_step, order

if TYPE_CHECKING:
    from sightline_vault.rollout.kubectl import Kubectl

EVERY_S = 2.0


def roll(
    cluster: Kubectl,
    *,
    find_problem: Callable[[], str],
    clock: Callable[[], float],
    pause: Callable[[float], object],
    report: Callable[[str], object],
    within: float,
) -> int:
    """Restart all outdated servers, and return their number.

    Args:
        cluster: the access to the pods.
        find_problem: returns the reason why no ready server may be restarted now, empty if there is none.
        clock: a monotonic clock.
        pause: waits for a number of seconds.
        report: is called with the servers to restart, with each step, and with each new reason to wait.
        within: the timeout of each restart in seconds.

    Raises:
        SightlineError: A server was not ready in time. The remaining ones are not restarted.
    """
    replaced, reported, began = 0, "", clock()
    announced: set[str] = set()
    while True:
        status = cluster.read_status()
        outdated = [pod.name for pod in order(status)] if status is not None else []
        if not announced.issuperset(outdated):
            report(f"to restart: {', '.join(outdated)}")
        announced = set(outdated)
        step = next_step(status) if status is not None else None
        if isinstance(step, Done):
            return replaced
        why = "its controller has not processed the change" if step is None else step.why
        if isinstance(step, Replace):
            # The cluster is never healthy while a server is down, and the restart of that server risks no quorum.
            why = find_problem() if step.pod.ready else ""
            if not why:
                report(f"{step.pod.name}: {step.why}; restarting it")
                cluster.delete(step.pod.name)
                replaced, reported, began = replaced + 1, "", clock()
                continue
        if why != reported:
            report(f"waiting: {why}")
            reported = why
        if clock() - began > within:
            raise SightlineError(
                f"the rollout stopped after {replaced} servers",
                why=f"{why}, for {within:g} s",
                help="fix it and run it again to continue",
            )
        pause(EVERY_S)
