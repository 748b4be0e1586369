"""Checks the tokens with which Vault reviews the logins of other clusters. Without a valid one, all are denied."""

from __future__ import annotations

import datetime as dt
from typing import TYPE_CHECKING

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic, Severity, page
from sightline_core.outputs.times import format_elapsed
from sightline_vault.auth import claims

if TYPE_CHECKING:
    from collections.abc import Iterator

    from sightline_vault.configuration.objects import DesiredState

REVIEWER_UNFIT = Code(
    "VLT205",
    "reviewer's token expires or is not for the API server",
    "Vault does not renew the token reviewer's token. One from `kubectl create token` expires after an hour, and all "
    "logins from that cluster are denied from then on. So are they if its audience is Vault.",
    fix="Apply the rendered `clusters/CLUSTER/reviewer.yaml` in that cluster, and use the token in its Secret.",
)
_FAR = dt.timedelta(days=90)
"""A token that lasts longer was chosen on purpose."""


def find_unfit_reviewers(state: DesiredState, now: dt.datetime) -> Iterator[Diagnostic]:
    """Yield a warning for each given token that expires within 90 days, and an error for one that cannot work."""
    for index, cluster in enumerate(state.spec.clusters):
        if cluster.name not in state.reviewers:
            continue
        token = claims.read(state.reviewers[cluster.name].reveal())
        left_s = token.expires - now.timestamp()
        if token.expires and left_s <= 0:
            severity, fault = Severity.ERROR, "has expired"
        elif token.audiences == (cluster.audience,) and cluster.audience not in {cluster.issuer, cluster.api}:
            severity, fault = Severity.WARNING, f"has the audience `{cluster.audience}`, which the API server refuses"
        elif token.expires and left_s < _FAR.total_seconds():
            severity, fault = Severity.WARNING, f"expires in {format_elapsed(left_s)}: then all logins will be denied"
        else:
            continue
        yield Diagnostic(
            REVIEWER_UNFIT,
            severity,
            f"the reviewer's token for {cluster.name} {fault}",
            state.span_of(("clusters", index)),
            help=f"use the token of the Secret in the rendered clusters/{cluster.name}/reviewer.yaml",
            url=page(REVIEWER_UNFIT),
        )
