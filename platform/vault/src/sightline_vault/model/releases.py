"""What each release of Vault and OpenBao needs.

Sources: <https://developer.hashicorp.com/vault/docs/updates/important-changes> and
<https://openbao.org/community/deprecation>.
"""

import re
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from sightline_vault.model.cluster import Software

SUPPORTED_VAULT = "2.2.2"
"""The newest release. Only its series gets fixes without Enterprise: <https://endoflife.date/hashicorp-vault>."""
_GUARDED_FROM = {"vault": (2, 0, 0), "openbao": (2, 5, 3)}
_IPC_LOCK = frozenset({(1, 19, 17), (1, 20, 11), (1, 21, 6), (2, 0, 1)})
"""One release of each line: the next one has no file capability again ("IPC_LOCK requirement removed")."""


def guards_generate_root(software: Software) -> bool:
    """Return whether `sys/generate-root` refuses requests without a token, unless the configuration allows them."""
    return _parse_version(software.version) >= _GUARDED_FROM[software.product]


def needs_ipc_lock(software: Software) -> bool:
    """Return whether the program in the official image has the file capability `cap_ipc_lock`.

    The kernel refuses to run it in a container without IPC_LOCK, even with `disable_mlock` (hashicorp/vault#31977).
    """
    return software.product == "vault" and _parse_version(software.version) in _IPC_LOCK


def has_ended(version: str) -> bool:
    """Return whether a version of Vault is of a series before the supported one; False if it is no version."""
    return () < _parse_version(version)[:2] < _parse_version(SUPPORTED_VAULT)[:2]


def find_unsupported(software: Software) -> tuple[str, str] | None:
    """Return the message and the help for a release that the rendered configuration does not fit, or else None."""
    version = _parse_version(software.version)
    if software.product == "openbao" and version >= (2, 7, 0):
        return (
            f"OpenBao {software.version} is not supported: from 2.7.0 on, the seal `awskms` is an external plugin",
            "use OpenBao 2.4 to 2.6, which have the seal built in",
        )
    if software.product == "vault" and version >= (3, 0, 0):
        return f"Vault {software.version} is not supported: its changes are not known", "use Vault 1.21 or 2.x"
    return None


def _parse_version(version: str) -> tuple[int, ...]:
    """Return the three numbers of the version; none if it is invalid, which the validation of the spec reports."""
    match = re.match(r"(\d{1,9})\.(\d{1,9})\.(\d{1,9})", version)
    return tuple(map(int, match.groups())) if match else ()
