"""Applies a plan, one request at a time. After an interruption, the next plan has the remaining changes."""

from collections.abc import Callable, Iterator
from typing import TYPE_CHECKING

from sightline_core.plan.apply import Outcome, apply_levels
from sightline_core.plan.changes import Action, Plan
from sightline_vault.client import VaultClient
from sightline_vault.client.transport import VaultError
from sightline_vault.configuration.provider_base import Step
from sightline_vault.configuration.providers import PROVIDERS

if TYPE_CHECKING:
    from sightline_vault.configuration.plan import Change


def steps(change: Change) -> Iterator[Step]:
    """Yield the requests of a change."""
    provider = PROVIDERS[change.kind]
    if change.action is Action.DELETE:
        yield from provider.delete(change.key)
    elif change.action in {Action.CREATE, Action.UPDATE} and change.body is not None:
        yield from provider.write(change.key, change.body, change.before)


def apply(plan: Plan[Change], client: VaultClient, observe: Callable[[Outcome[Change]], None]) -> None:
    """Apply all changes. If Vault refuses one, the others are still applied.

    Raises:
        NoAnswerError: No server responds. The changes until then are kept.
    """

    def attempt(change: Change) -> Outcome[Change]:
        try:
            for step in steps(change):
                _send(step, client)
        except VaultError as error:
            return Outcome(change, error.why)
        return Outcome(change)

    apply_levels(([change] for change in plan.pending), attempt, observe)


def _send(step: Step, client: VaultClient) -> None:
    body = None if step.method == "DELETE" else step.body
    answer = client.ask(step.method, step.path, body, once=step.once)
    if answer.ok:
        return
    # The response to the first attempt was lost, and Vault refuses the retry because the change exists.
    repeated = answer.attempts > 1 and step.done and any(step.done in error for error in answer.errors)
    if repeated:
        return
    errors = answer.errors
    if step.undo:
        restored = client.ask(step.undo.method, step.undo.path, step.undo.body).ok
        errors += ("the previous one was restored" if restored else "the previous one could not be restored",)
    raise VaultError(step.method, step.path, answer.status, errors, answer.address)
