"""Returns the permissions that a token needs for `drift` or `apply`, so that no root token is required.

They are found by recording the requests of all providers for a cluster in which every object exists.
"""

from collections.abc import Mapping
from typing import Any

from sightline_core.lookup_indexes import TermIndex
from sightline_vault.configuration.inventory import take_inventory
from sightline_vault.configuration.provider_base import CachedReader, DesiredState
from sightline_vault.configuration.providers import PROVIDERS
from sightline_vault.configuration.unmanaged_access import find_grants
from sightline_vault.model.policy_paths import matches

ANY = "+"
_GUARDED = ("sys/audit", "sys/auth/")
"""Path prefixes that also require `sudo`: <https://developer.hashicorp.com/vault/docs/concepts/policies#root-protected-api-endpoints>"""
_WRITES = {"POST": {"create", "update"}, "PUT": {"create", "update"}, "DELETE": {"delete"}}


class _Recorder:
    """Implements `ReadClient` and records the paths. All mounts in the spec exist, and each list has one key."""

    def __init__(self, state: DesiredState) -> None:
        self._mounts = {
            "sys/mounts": {f"{mount.key}/": mount.body for mount in PROVIDERS["mount"].wanted(state)},
            "sys/auth": {f"{method.key}/": method.body for method in PROVIDERS["auth"].wanted(state)},
        }
        kept = state.spec.existing.kept if state.spec.existing else {}
        for table, mounts in self._mounts.items():
            for path, kind in kept.items():
                if path.startswith(f"{table}/"):
                    mounts[f"{path.removeprefix(f'{table}/')}/"] = {"type": kind}
        self.asked: dict[str, set[str]] = {}

    def read(self, path: str, *, query: Mapping[str, str] | None = None) -> dict[str, Any] | None:
        del query
        self.asked.setdefault(path, set()).add("read")
        return {"data": self._mounts.get(path)}

    def list(self, path: str) -> tuple[str, ...]:
        self.asked.setdefault(path, set()).add("list")
        return (ANY,)


def rights(state: DesiredState, *, write: bool) -> dict[str, list[str]]:
    """Return the required capabilities by path: for `drift`, or with `write` for `apply` without `--prune`.

    A token that may write policies and roles can get any permission, so protect it like a root token.
    """
    recorder = _Recorder(state)
    reader, required = CachedReader(recorder), recorder.asked
    find_grants(state.spec, reader)
    if state.spec.existing:
        take_inventory(reader)
        # These names may have slashes, which `+` does not match.
        for path in list(required):
            if path.endswith(("/acl/+", "/password/+", "/groups/+", "/users/+")):
                required[f"{path.removesuffix(ANY)}*"] = {"read", "list"}
    for provider in PROVIDERS.values():
        provider.actual(reader, state)
        if not write:
            continue
        for desired in provider.wanted(state):
            steps = [*provider.write(desired.key, desired.body, None), *provider.write(desired.key, desired.body, {})]
            for step in steps:
                required.setdefault(step.path, set()).update(_WRITES[step.method])
    for path, capabilities in required.items():
        if path.startswith(_GUARDED):
            capabilities.add("sudo")
    return _merge_patterns(required)


def _merge_patterns(required: Mapping[str, set[str]]) -> dict[str, list[str]]:
    """Give each path the capabilities of all patterns that match it, as Vault only uses the most specific one."""
    paths = TermIndex(required, lambda path: enumerate(path.split("/")))
    whole: dict[str, set[str]] = {path: set() for path in required}
    for pattern, capabilities in required.items():
        literal = [[(at, segment)] for at, segment in enumerate(pattern.split("/")) if not segment.endswith((ANY, "*"))]
        for path in paths.find_candidates(literal):
            if matches(pattern, path):
                whole[path] |= capabilities
    return {path: sorted(capabilities) for path, capabilities in sorted(whole.items())}
