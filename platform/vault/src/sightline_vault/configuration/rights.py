"""Returns the permissions that a token needs for `drift` or `apply`, so that no root token is required.

They are found by recording the requests of all providers for a cluster in which every object exists.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from sightline_core.indexes import TermIndex
from sightline_vault.configuration.providers import providers
from sightline_vault.model.paths import matches

if TYPE_CHECKING:
    from sightline_vault.configuration.objects import DesiredState

ANY = "+"
_GUARDED = ("sys/audit", "sys/auth/")
"""Path prefixes that also require `sudo`: <https://developer.hashicorp.com/vault/docs/concepts/policies#root-protected-api-endpoints>"""
_WRITES = {"POST": {"create", "update"}, "PUT": {"create", "update"}, "DELETE": {"delete"}}


class _Recorder:
    """Implements `objects.Reading` and records the paths. All mounts in the spec exist, and each list has one key."""

    def __init__(self, state: DesiredState) -> None:
        kinds = providers()
        self._mounts = {
            "sys/mounts": {f"{each.key}/": each.body for each in kinds["mount"].wanted(state)},
            "sys/auth": {f"{each.key}/": each.body for each in kinds["auth"].wanted(state)},
        }
        self.asked: dict[str, set[str]] = {}

    def data(self, path: str) -> dict[str, Any] | None:
        self.asked.setdefault(path, set()).add("read")
        return dict(self._mounts.get(path, {})) or None

    def keys(self, path: str) -> tuple[str, ...]:
        self.asked.setdefault(path, set()).add("list")
        return (ANY,)


def rights(state: DesiredState, *, write: bool) -> dict[str, list[str]]:
    """Return the required capabilities by path: for `drift`, or with `write` for `apply` without `--prune`.

    A token that may write policies and roles can get any permission, so protect it like a root token.
    """
    reading = _Recorder(state)
    for provider in providers().values():
        provider.actual(reading, state)
        if not write:
            continue
        for each in provider.wanted(state):
            steps = [*provider.write(each.key, each.body, None), *provider.write(each.key, each.body, {})]
            for step in steps:
                reading.asked.setdefault(step.path, set()).update(_WRITES[step.method])
    found = reading.asked
    for path, capabilities in found.items():
        if path.startswith(_GUARDED):
            capabilities.add("sudo")
    # If several paths match a request, Vault only uses the most specific one, so that one must have all capabilities.
    paths = TermIndex(found, lambda path: enumerate(path.split("/")))
    whole: dict[str, set[str]] = {path: set() for path in found}
    for pattern, capabilities in found.items():
        literal = [[(at, segment)] for at, segment in enumerate(pattern.split("/")) if not segment.endswith((ANY, "*"))]
        for path in paths.find_candidates(literal):
            if matches(pattern, path):
                whole[path] |= capabilities
    return {path: sorted(capabilities) for path, capabilities in sorted(whole.items())}
