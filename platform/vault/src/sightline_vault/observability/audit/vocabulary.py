"""The words that are allowed in audit records: those of Vault's API, and the names in the cluster spec.

The spec is in a repository, so its names are not secret. Any other text from users may be.
"""

import hmac
import json
import re
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, field
from functools import lru_cache
from importlib import resources
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from sightline_vault.model.cluster import VaultClusterSpec

HIDDEN = "*"
"""The placeholder for hidden text."""

_PARTS = re.compile(r"[/+*]")


@lru_cache(maxsize=1)
def words() -> dict[str, Any]:
    """Return the words of Vault's API: `segments` of paths, `types` of mounts, `operations`, classes of `errors`."""
    known: dict[str, Any] = json.loads((resources.files(__package__) / "words.json").read_text(encoding="utf-8"))
    return known


@dataclass(frozen=True, slots=True)
class Vocabulary:
    """The allowed words. `names` are policies, roles, service accounts and display names of tokens.

    With `read_key`, other words become keyed hashes, which are the same in paths and in names.
    """

    segments: frozenset[str]
    names: frozenset[str]
    types: frozenset[str] = field(default_factory=lambda: frozenset(words()["types"]))
    operations: frozenset[str] = field(default_factory=lambda: frozenset(words()["operations"]))
    read_key: Callable[[], bytes] | None = None

    def path(self, text: object) -> str:
        """Return a path, with unknown segments hidden."""
        if not isinstance(text, str):
            return HIDDEN
        return "/".join(part if not part or part in self.segments else self._hide(part) for part in text.split("/"))

    def name(self, text: object) -> str:
        """Return a name, hidden if it is unknown."""
        if not isinstance(text, str):
            return HIDDEN
        return text if text in self.names else self._hide(text)

    def display_name(self, text: object) -> str:
        """Return the name of a token. A hash keeps the method before it, as anyone can name a token `token-…`."""
        method, _, rest = str(text).partition("-")
        if self.read_key and rest and method in self.types and str(text) not in self.names:
            return f"{method}-{self._hide(rest)}"
        return self.name(text)

    def _hide(self, word: str) -> str:
        if self.read_key is None:
            return HIDDEN
        if not word or word in self.names or word in self.segments:
            return word
        # Vault ignores the case of users, roles and policies.
        return "hash_" + hmac.digest(self.read_key(), word.lower().encode(errors="replace"), "sha256")[:6].hex()


def vocabulary(spec: VaultClusterSpec, read_key: Callable[[], bytes] | None = None) -> Vocabulary:
    """Return the allowed words for a cluster."""
    return Vocabulary(frozenset({*words()["segments"], *_segments(spec)}), frozenset(_names(spec)), read_key=read_key)


def _segments(spec: VaultClusterSpec) -> Iterator[str]:
    paths = [mount.path for mount in spec.mounts]
    paths += [path for policy in spec.policies for path in policy.rules]
    paths += [cluster.auth_mount for cluster in spec.clusters]
    for path in paths:
        yield from filter(None, _PARTS.split(path))
    for named in (spec.policies, spec.roles, spec.transit, spec.pki_roles, spec.quotas, spec.audit):
        yield from (entry.name for entry in named)


def _names(spec: VaultClusterSpec) -> Iterator[str]:
    yield from ("root", "default", "token", "response-wrapping")
    yield from (policy.name for policy in spec.policies)
    mounts = {cluster.name: cluster.auth_mount for cluster in spec.clusters}
    for role in spec.roles:
        yield role.name
        yield from role.service_accounts
        yield from role.namespaces
        yield from _display_names(mounts[role.cluster], role.namespaces, role.service_accounts)


def _display_names(mount: str, namespaces: Iterable[str], accounts: Iterable[str]) -> Iterator[str]:
    """Yield the display names of tokens from the Kubernetes auth method."""
    for namespace in namespaces:
        yield from (f"{mount.replace('/', '-')}-{namespace}-{account}" for account in accounts)
