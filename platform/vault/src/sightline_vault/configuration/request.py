"""The inputs of a plan: the spec, the tokens of the token reviewers, and the permitted deletions."""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING

import click

from sightline_core.located import load_all
from sightline_vault.client.health import ALWAYS_200
from sightline_vault.configuration.grants import find_grants
from sightline_vault.configuration.objects import CachedReader, DesiredState, ReadClient
from sightline_vault.configuration.plan import plan
from sightline_vault.configuration.reviewers import find_unfit_reviewers
from sightline_vault.configuration.saved import PlanInputs

if TYPE_CHECKING:
    from collections.abc import Mapping

    from sightline_core.diagnostics import Diagnostic
    from sightline_core.plan.changes import Plan
    from sightline_vault.client.secret import Secret
    from sightline_vault.configuration.plan import Change
    from sightline_vault.model import VaultClusterSpec


@dataclass(frozen=True, slots=True)
class PlanRequest:
    """The spec in `file` with its warnings, and the options of the plan."""

    file: str
    text: str
    spec: VaultClusterSpec
    findings: tuple[Diagnostic, ...] = ()
    reviewers: Mapping[str, Secret] = field(default_factory=dict)
    prune: bool = False
    destroy: tuple[str, ...] = ()
    now: dt.datetime = field(default_factory=lambda: dt.datetime.now(dt.UTC))

    def build_plan(self, client: ReadClient) -> Plan[Change]:
        """Compare the spec with Vault.

        Raises:
            UsageError: A reviewer is given for a cluster that the spec does not have.
        """
        names = [cluster.name for cluster in self.spec.clusters]
        for name in self.reviewers:
            if name not in names:
                raise click.UsageError(f"--reviewer {name}: unknown cluster; use one of {', '.join(names)}")
        documents, _ = load_all(self.text, self.file)
        state = DesiredState(self.spec, self.reviewers, documents[0])
        planned = plan(state, CachedReader(client), prune=self.prune, destroy=self.destroy)
        return replace(planned, problems=(*planned.problems, *find_unfit_reviewers(state, self.now)))

    def find_drift(self, client: ReadClient) -> Plan[Change]:
        """Return the plan, and the access that is granted outside of the spec. The result must not be applied."""
        planned, grants = self.build_plan(client), find_grants(self.spec, CachedReader(client))
        return replace(planned, changes=planned.changes + grants.changes, problems=planned.problems + grants.problems)

    def record_inputs(self, client: ReadClient) -> PlanInputs:
        """Return the inputs to save with a plan, which must be the same when it is applied."""
        identity = str((client.read("sys/health", query=ALWAYS_200) or {}).get("cluster_id", ""))
        return PlanInputs(self.text, identity, self.prune, self.destroy)
