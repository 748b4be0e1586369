"""Names the evidence that is missing, and the option that gets it."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from collections.abc import Iterator

    from sightline_vault.auth.evidence import Evidence

_TOO_MANY_REQUESTS, _SERVER_ERROR = 429, 500


@dataclass(frozen=True, slots=True)
class Gap:
    """Evidence that is missing, and how to get it."""

    missing: str
    help: str


def find_gaps(evidence: Evidence) -> list[Gap]:
    """Return what could still explain a denial that no rule explains. For a refused login, it is never empty."""
    login, access = evidence.login, evidence.access
    gaps = [*_find_login_gaps(evidence)] if evidence.about_login and not login.succeeded else []
    if login.refused and not gaps:
        text = "the reason in the active server's log"
        gaps.append(Gap(text, "repeat the login during `vault monitor -log-level=debug`, and see the audit log"))
    if evidence.unchecked_path:
        text = f"the permissions for {evidence.unchecked_path}, which need a Vault token"
        gaps.append(Gap(text, "use --path without --cluster and --role, with the denied token in --token-file FILE"))
    if access.path and (others := sorted({"read", "list", "create", "update", "delete"} - set(access.capabilities))):
        text = f"the capability that the denied request needs, if it is not {access.want}"
        gaps += [] if "root" in access.capabilities else [Gap(text, f"add --want with one of {', '.join(others)}")]
    if not evidence.about_login and not access.path:
        gaps.append(Gap("a login or a request", "use --cluster and --role for a login, or --path for a request"))
    return gaps


def _find_login_gaps(evidence: Evidence) -> Iterator[Gap]:
    login, review, mount = evidence.login, evidence.review, evidence.mount
    if login.status >= _SERVER_ERROR:
        yield Gap("the state of the servers, which may be sealed or have no leader", "run `sightline vault status`")
    if login.status == _TOO_MANY_REQUESTS:
        yield Gap("the rate limit that was exceeded", "run `vault list sys/quotas/rate-limit`")
    if not login.tried:
        yield Gap("Vault's answer to the login", "add --jwt FILE with the pod's token, without --no-login")
    if not review.asked:
        yield Gap(
            "the API server's review of the token, which shows a deleted account, a wrong signature or a bad reviewer",
            "add --kube-token FILE with the token reviewer's token" + ("" if login.tried else ", and --jwt FILE"),
        )
    elif review.is_out_of_reach:
        yield Gap(
            f"the API server's review of the token: {review.where} can only be reached in the cluster",
            "add --kube-server URL and --kube-ca-file FILE, as in `kubectl config view --minify`",
        )
    unread = [f"auth/{mount.path}/role/{evidence.role.name}"] * (evidence.role.source != "Vault")
    unread += [f"auth/{mount.path}/config"] * (mount.reviewer == "unknown")
    if unread:
        yield Gap(
            "the settings in Vault, which may differ from the spec",
            f"set VAULT_TOKEN or add --token-file FILE, with a token that may read sys/auth and {' and '.join(unread)}",
        )
