"""The error for a request that Vault refused."""

from __future__ import annotations

from sightline_core.errors import SightlineError
from sightline_vault.client.health import STATES

_HELP = {
    **{status: meaning for status, (_, meaning) in STATES.items() if meaning},
    400: "invalid request for this server: compare its version with `software.version` of the spec",
    403: "use a token with this permission, or run `sightline vault why --path PATH`",
    404: "check the mounts: `sightline vault plan SPEC`",
    429: "quota exceeded: wait, or increase it under `quotas`",
    503: "check for sealed or uninitialised servers: `sightline vault status SPEC`",
}


class VaultError(SightlineError):
    """Vault refused a request. `errors` are its messages, which contain no token."""

    def __init__(self, method: str, path: str, status: int, errors: tuple[str, ...], where: str = "") -> None:
        # Some messages of Vault have several lines.
        why = "; ".join(" ".join(error.split()) for error in errors) or f"status {status}"
        super().__init__(
            f"Vault answered {status} to {method} {path}",
            where=where,
            why=why,
            help=_HELP.get(status, "see the server's log at this time"),
        )
        self.status = status
        self.errors = errors
