"""Rules about the token."""

import datetime as dt
from collections.abc import Iterator

from sightline_core.rules import rule
from sightline_vault.auth.evidence import Evidence, Reason


@rule(
    "VLT250",
    "not a service account token",
    "No token was sent, or it is not the token of a service account.",
    fix=("Mount a projected volume with a `serviceAccountToken`, and send the content of the file unchanged."),
)
def check_token_unreadable(evidence: Evidence) -> Iterator[Reason]:
    """Check that a service account token was sent."""
    if not evidence.about_login:
        return
    if not evidence.token.given:
        yield Reason(
            "no token was sent",
            "mount a projected volume with a `serviceAccountToken` for the role's audience; "
            "if the pod has one, add --jwt FILE",
            "pods with `automountServiceAccountToken: false` have no token",
        )
    elif evidence.token.problem:
        yield Reason(
            f"not a service account token: {evidence.token.problem}",
            "send the content of the file without quotes, prefix or line break",
        )


LEEWAY_S = 60
_MAX_UNIX_TIME = 253_402_300_799


@rule(
    "VLT254",
    "token expired or not yet valid",
    "The token has expired, or is not valid yet. Programs that read the file only once keep using an old token.",
    fix="Read the file before each login. If the token is not valid yet, synchronise the clocks.",
)
def check_token_expired(evidence: Evidence) -> Iterator[Reason]:
    """Check the validity period of the token."""
    token = evidence.token
    if not evidence.readable:
        return
    if token.expires and token.expires + LEEWAY_S < evidence.now:
        ago = dt.timedelta(seconds=_clamp(evidence.now) - _clamp(token.expires))
        yield Reason(
            f"the token expired {ago} ago",
            "read the file again before each login: the kubelet renews it",
            f"it expired at {_at(token.expires)}",
        )
    elif token.not_before - LEEWAY_S > evidence.now:
        yield Reason(
            f"the token is not valid before {_at(token.not_before)}",
            "synchronise the clocks of the nodes and the API server",
        )


def _at(seconds: int) -> str:
    return dt.datetime.fromtimestamp(_clamp(seconds), dt.UTC).isoformat(timespec="seconds")


def _clamp(seconds: int) -> int:
    """Return the nearest time from 1970 to the end of 9999, as the claims may have any number."""
    return min(max(seconds, 0), _MAX_UNIX_TIME)


@rule(
    "VLT255",
    "unknown token issuer",
    "No cluster of the spec has this issuer. The cluster was recreated, or the token comes from somewhere else.",
    fix=(
        "Compare it with `kubectl get --raw /.well-known/openid-configuration`. If it has changed, update"
        " it under `clusters` and apply."
    ),
)
def check_issuer_unknown(evidence: Evidence) -> Iterator[Reason]:
    """Check that a cluster of the spec has the issuer."""
    wanted = evidence.issuers.get(evidence.cluster, "")
    if evidence.readable and wanted and evidence.token.issuer and not evidence.home:
        yield Reason(
            f"unknown issuer {evidence.token.issuer}",
            f"tokens of {evidence.cluster} have the issuer {wanted}; if that has changed, "
            "update it under `clusters`; otherwise the token may be forged",
        )


@rule(
    "VLT256",
    "wrong audience",
    "The token is for another audience than the role requires. The default token of a pod is for the API server.",
    fix="Mount a projected volume with a `serviceAccountToken` that has the role's `audience`.",
)
def check_audience(evidence: Evidence) -> Iterator[Reason]:
    """Compare the audience of the token with the role."""
    wanted, got = evidence.role.audience, evidence.token.audiences
    if evidence.readable and wanted and wanted not in got:
        yield Reason(
            f"wrong audience {', '.join(got) or '(none)'}: the role requires {wanted}",
            f"set `audience: {wanted}` in the `serviceAccountToken` of the pod's projected volume",
            f"role read from {evidence.role.source}",
            "audience",
        )


_EXPLAINED = ("not found", "does not match claim", "is invalid for the target audiences", "expired")


@rule(
    "VLT263",
    "invalid token signature",
    "The signature of the token is invalid. The cluster was recreated or its signing key replaced, or"
    " the token is forged.",
    fix="Restart the pod. If that does not help, find out where the token comes from.",
)
def check_signature(evidence: Evidence) -> Iterator[Reason]:
    """Find tokens that the API server rejects although their claims are valid."""
    review = evidence.review
    if not review.asked or review.authenticated or not 200 <= review.status < 300 or not evidence.readable:
        return
    ours = evidence.issuers.get(evidence.cluster, evidence.token.issuer) == evidence.token.issuer
    token = evidence.token
    in_time = token.not_before <= evidence.now <= (token.expires or evidence.now)
    if ours and in_time and not any(words in review.error for words in _EXPLAINED):
        yield Reason(
            f"the token is not signed by {evidence.cluster or 'this cluster'}",
            "check its origin: a recreated cluster has a new key, which invalidates "
            "old tokens; otherwise the token may be forged",
            review.error,
        )


@rule(
    "VLT265",
    "invalid Vault token",
    "The Vault token has expired, was revoked, or is from another cluster or from before a restore.",
    fix="Log in again. Clients must renew their token before it expires.",
)
def check_vault_token(evidence: Evidence) -> Iterator[Reason]:
    """Check that Vault accepts its own token."""
    if evidence.access.path and not evidence.access.valid:
        yield Reason(
            "unknown Vault token: expired, revoked, or from another cluster",
            "log in again; clients must renew their token or log in before it expires",
            "a restore revokes tokens created after the snapshot",
        )
