"""A root token out of recovery shares."""

import base64
import re
import subprocess
from dataclasses import replace
from typing import TYPE_CHECKING

from sightline_vault.model import VaultClusterSpec
from tests.support.servers.program import need
from tests.vault.chart.clusters import hub

if TYPE_CHECKING:
    from tests.support.servers.vault import VaultNode


def open_hub() -> VaultClusterSpec:
    """Return the hub for the Vault of the tests, in which the recovery keys alone generate a root token."""
    printed = subprocess.run([need("vault"), "version"], capture_output=True, text=True, check=True).stdout
    software = replace(hub().software, version=re.search(r"\d+\.\d+\.\d+", printed)[0])
    return hub(software=software, unauthenticated_generate_root=True)


def new_root(node: VaultNode, shares: list[str]) -> str:
    """Make a root token of recovery shares, as `vault operator generate-root` does."""
    begun = node.ask("PUT", "sys/generate-root/attempt", {}).expect()
    response = begun
    for share in shares:
        response = node.ask("PUT", "sys/generate-root/update", {"key": share, "nonce": begun["nonce"]}).expect()
    encoded = base64.b64decode(response["encoded_token"] + "==")
    return bytes(a ^ b for a, b in zip(encoded, begun["otp"].encode(), strict=True)).decode()
