"""Rules about the token review: Vault has tokens verified by the API server."""

from collections.abc import Iterator

from sightline_core.rules import rule
from sightline_vault.auth.evidence import Evidence, Reason


@rule(
    "VLT259",
    "API server unreachable",
    "Vault cannot reach the API server that reviews tokens, so all logins from this cluster are "
    "denied. Existing Vault tokens stay valid.",
    fix=("Check that the API server is running, and its address, CA certificate and egress rules under `clusters`."),
)
def check_api_server_down(evidence: Evidence) -> Iterator[Reason]:
    """Check that the API server responded."""
    review = evidence.review
    down = review.asked and (review.status == 0 or review.status >= 500) and not review.is_out_of_reach
    if down and not evidence.login.succeeded:
        yield Reason(
            f"the API server {review.where} does not answer: {review.error or review.status}",
            "check that it is running, Vault's egress, and the CA under `clusters`; no pod of this cluster can log in",
            "Vault only reports `permission denied`; existing Vault tokens stay valid",
        )


@rule(
    "VLT260",
    "token reviewer without permission",
    "The account that Vault uses to review tokens is missing, unknown or lacks the cluster role "
    "`system:auth-delegator`.",
    fix=("Bind the cluster role to the account, and set its token by `sightline vault apply --reviewer CLUSTER=FILE`."),
)
def check_reviewer(evidence: Evidence) -> Iterator[Reason]:
    """Check that a reviewer is configured and has the permission."""
    review = evidence.review
    if review.asked and review.status in {401, 403} and not evidence.login.succeeded:
        what = "is not known to" if review.status == 401 else "may not review tokens at"
        yield Reason(
            f"the token reviewer {what} the API server {review.where}",
            "bind the cluster role `system:auth-delegator` to its account, or set a new "
            "token by `sightline vault apply --reviewer CLUSTER=FILE`",
            review.error,
        )
    elif evidence.about_login and not review.asked and evidence.mount.reviewer == "none" and _refused(evidence):
        yield Reason(
            f"no token reviewer is configured for {evidence.cluster or evidence.mount.path}",
            "set its token by `sightline vault apply --reviewer CLUSTER=FILE`",
            "without one, a token must review itself, and the API server refuses Vault's audience",
        )


def _refused(evidence: Evidence) -> bool:
    return evidence.login.tried and evidence.login.status == 403


@rule(
    "VLT261",
    "service account deleted",
    "The service account of the token was deleted, which invalidates its tokens.",
    fix="Create the account, and restart the pods.",
)
def check_account_deleted(evidence: Evidence) -> Iterator[Reason]:
    """Check the error of the API server for `serviceaccounts "x" not found`."""
    review, token = evidence.review, evidence.token
    if review.asked and not review.authenticated and "not found" in review.error:
        yield Reason(
            f"the service account {token.namespace}/{token.service_account} was deleted",
            "create it again and restart the pod: old tokens are not valid for the new account",
            review.error,
        )


@rule(
    "VLT262",
    "service account recreated",
    "The service account was deleted and created again, for example by reinstalling a release. Old "
    "tokens are not valid for the new account.",
    fix="Restart the pods.",
)
def check_account_recreated(evidence: Evidence) -> Iterator[Reason]:
    """Compare the UID of the token with that of the account."""
    review, token = evidence.review, evidence.token
    other = review.authenticated and review.uid and token.uid and review.uid != token.uid
    if review.asked and (other or "does not match claim" in review.error):
        yield Reason(
            f"the service account {token.namespace}/{token.service_account} was recreated after this token was issued",
            "restart the pod to get a token of the current account",
            review.error or f"the token is of {token.uid}, the account is {review.uid}",
        )


@rule(
    "VLT264",
    "Vault cannot reach the API server",
    "The API server accepts the token, but Vault denies the login. Vault cannot reach the API server,"
    " or its reviewer's token is invalid.",
    fix=(
        "Test the connection from Vault's pod, and set the token again by `sightline vault apply "
        "--reviewer CLUSTER=FILE`."
    ),
)
def check_vault_cannot_ask(evidence: Evidence) -> Iterator[Reason]:
    """Find logins that are denied without a reason, although the API server accepts the token."""
    login, review = evidence.login, evidence.review
    accepted = (
        review.asked and review.authenticated and (not evidence.token.uid or review.uid in {"", evidence.token.uid})
    )
    if _refused(evidence) and accepted and all("permission denied" in error for error in login.errors):
        yield Reason(
            f"the API server accepts the token, but Vault cannot reach {evidence.mount.host or 'it'}",
            "check Vault's egress and CA for that address, and renew the reviewer's "
            "token by `sightline vault apply --reviewer CLUSTER=FILE`",
            "audience, names, times and signature are correct",
        )
