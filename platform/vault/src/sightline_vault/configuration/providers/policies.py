"""Policies. <https://developer.hashicorp.com/vault/api-docs/system/policies>."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from sightline_vault.configuration.objects import DesiredObject, Step
from sightline_vault.configuration.policy_text import from_text, to_text

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping

    from sightline_vault.configuration.objects import DesiredState, Reading

KIND = "policy"
AFTER = ("audit",)
DESTROYS = False
FIXED: frozenset[str] = frozenset()

_BUILTIN = {"root", "default", "default-ceiling"}
"""Vault 2.0 added the last one."""
_LIST = "sys/policies/acl"


def wanted(state: DesiredState) -> Iterator[DesiredObject]:
    """Yield the policies in the spec, as capabilities by path."""
    for index, policy in enumerate(state.spec.policies):
        paths = {path: sorted(capabilities) for path, capabilities in policy.paths.items()}
        # Vault converts names to lower case.
        yield DesiredObject(policy.name.lower(), {"paths": paths}, ("policies", index))


def actual(reading: Reading, state: DesiredState) -> dict[str, dict[str, Any]]:
    """Return all policies, without built-in ones. One with more than capabilities has its text instead of paths."""
    found = {}
    builtin = _BUILTIN - {policy.name for policy in state.spec.policies}
    for name in reading.keys(_LIST):
        if name not in builtin:
            text = str((reading.data(f"{_LIST}/{name}") or {}).get("policy", ""))
            paths = from_text(text)
            found[name] = {"paths": {"(text)": text} if paths is None else paths}
    return found


def write(key: str, body: Mapping[str, Any], before: Mapping[str, Any] | None) -> Iterator[Step]:
    """Write the whole policy."""
    del before
    yield Step("PUT", f"{_LIST}/{key}", {"policy": to_text(body["paths"])})


def delete(key: str) -> Iterator[Step]:
    """Delete the policy. Tokens with it lose its permissions."""
    yield Step("DELETE", f"{_LIST}/{key}")
