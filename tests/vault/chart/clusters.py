"""The hub's cluster for the tests here, as it is or with fields replaced."""

import dataclasses
from pathlib import Path
from typing import Any

from sightline_vault.model import VaultClusterSpec, read_spec
from tests.support import fast_yaml as yaml

ROOT = Path(__file__).resolve().parents[3]
HUB = ROOT / "platform" / "vault" / "clusters" / "hub.yaml"
CHART = ROOT / "platform" / "vault" / "chart"


def hub(**changes: Any) -> VaultClusterSpec:
    """Return the hub's spec with some fields replaced."""
    # The default roles depend on these, so they are replaced before the spec is read.
    early = {key: changes.pop(key) for key in ("name", "namespace") if key in changes}
    spec, findings = read_spec(yaml.safe_dump(yaml.safe_load(HUB.read_text()) | early, sort_keys=False), str(HUB))
    assert spec is not None, findings
    return dataclasses.replace(spec, **changes)


def openbao(**changes: Any) -> VaultClusterSpec:
    """Return the hub as OpenBao."""
    spec = hub(**changes)
    software = dataclasses.replace(spec.software, product="openbao", version="2.4.4", image="quay.io/openbao/openbao")
    return dataclasses.replace(spec, software=software)


def vault_2(**changes: Any) -> VaultClusterSpec:
    """Return the hub with Vault 2.0.1, whose image needs IPC_LOCK, and without administrators."""
    spec = hub(**changes)
    return dataclasses.replace(
        spec,
        software=dataclasses.replace(spec.software, version="2.0.1"),
        administrators=None,
        roles=tuple(role for role in spec.roles if role.name != "admin"),
        policies=tuple(policy for policy in spec.policies if policy.name != "admin"),
    )
