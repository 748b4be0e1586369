"""Writes `secrets.md`: the secrets that an administrator must put into Vault for an environment."""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_core.indexes import group_by
from sightline_core.outputs import markdown, shell
from sightline_eks.model.injection import KV_MOUNT, auth_path
from sightline_eks.vault.derived import list_roles
from sightline_eks.vault.pending import is_deployed

if TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

    from sightline_eks.model.component import Component, Secret, VaultRole
    from sightline_eks.model.fleet import Environment

_INTRODUCTION = """\
Rendered by `sightline eks render`. Pods wait until their secrets exist. Log in to Vault as an administrator, and write
each secret. Each `@FILE` holds one value, without a line break at its end (`printf %s "$VALUE" > FILE`); delete the
files afterwards. A later `put` replaces all keys, and reaches injected pods within about a minute."""


def format_secrets(env: Environment, parts: Sequence[Component]) -> str:
    """Return the page, with one command for each secret."""
    reads = [(secret, role) for role in list_roles(parts) for secret in role.secrets]
    paragraphs = [
        f"# The secrets of {env.name}",
        _INTRODUCTION,
        *_list_pending(env),
    ]
    for path, readers in sorted(group_by(reads, lambda read: read[0].path).items()):
        paragraphs += _describe(env, path, readers)
    return "\n\n".join(paragraphs) + "\n"


def _list_pending(env: Environment) -> Iterator[str]:
    if not is_deployed(env):
        yield f"**Pending:** no pod can log in at `{auth_path(env)}` until `outputs/{env.name}.json` is saved."
    if not env.fleet.ca:
        yield "**Pending:** no pod trusts Vault's certificate until `outputs/ca.crt` is saved."


def _describe(env: Environment, path: str, readers: Sequence[tuple[Secret, VaultRole]]) -> Iterator[str]:
    # `put` replaces a secret, so it must have the keys of all readers.
    keys = dict.fromkeys(key for secret, _ in readers for key in secret.keys)
    reasons = "; ".join(dict.fromkeys(secret.why.rstrip(".") for secret, _ in readers))
    roles = ", ".join(f"`{role.name}`" for _, role in readers)
    words = ("vault", "kv", "put", f"-mount={KV_MOUNT}", f"{env.name}/{path}", *(f"{key}=@{key}" for key in keys))
    yield f"## {path}"
    yield f"{reasons[:1].upper()}{reasons[1:]}. Read by {roles}."
    yield markdown.fenced([shell.command(*words)], "console")
