"""Writes `secrets.md`: the secrets that an administrator must put into Vault for an environment."""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING

from sightline_core.indexes import group_by
from sightline_core.outputs import markdown, shell
from sightline_eks.model.secret_injection import KV_MOUNT, auth_path
from sightline_eks.vault.derived_spec import list_roles
from sightline_eks.vault.pending_spec import is_deployed

if TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

    from sightline_eks.model.component import Component, Secret
    from sightline_eks.model.fleet import Environment

_INTRODUCTION = """\
Rendered by `sightline eks render`. Pods wait until their secrets exist: log in to Vault as an administrator, and write
them. With `-cas=0`, Vault refuses to replace a secret, so the commands can be repeated. Omit it to change one."""
_GIVEN = """\
Put each value into the file after `@`, without a line break at its end (`printf %s "$VALUE" > FILE`), and delete the
files afterwards."""


def format_secrets(env: Environment, parts: Sequence[Component]) -> str:
    """Return the page: a table of the secrets, and one command for each."""
    reads = [(secret, role.name) for role in list_roles(parts) for secret in role.secrets]
    rows, secrets = [], []
    for path, readers in sorted(group_by(reads, lambda read: read[0].path).items()):
        # `put` replaces a secret, so it must have the keys of all readers.
        keys = tuple(dict.fromkeys(key for secret, _ in readers for key in secret.keys))
        secrets.append(replace(readers[0][0], keys=keys, random=len(keys) == 1 and readers[0][0].random))
        rows.append((f"`{path}`", secrets[-1].why, ", ".join(dict.fromkeys(role for _, role in readers))))
    table = markdown.table(("secret", "what it is", "roles that read it"), rows)
    paragraphs = [f"# The secrets of {env.name}", _INTRODUCTION, *_list_pending(env), "\n".join(table)]
    if given := [_format_given(env, secret) for secret in secrets if not secret.random]:
        paragraphs += ["## Your values", _GIVEN, markdown.fenced(given, "console")]
    if random := [_format_random(env, secret) for secret in secrets if secret.random]:
        paragraphs += ["## Random values", markdown.fenced(random, "console")]
    return "\n\n".join(paragraphs) + "\n"


def _list_pending(env: Environment) -> Iterator[str]:
    if not is_deployed(env):
        yield f"**Pending:** no pod can log in at `{auth_path(env)}` until `outputs/{env.name}.json` is saved."
    if not env.fleet.ca:
        yield "**Pending:** no pod trusts Vault's certificate until `outputs/ca.crt` is saved."


def _format_given(env: Environment, secret: Secret) -> str:
    return _format_put(env, secret, *(f"{key}=@{secret.path.replace('/', '-')}.{key}" for key in secret.keys))


def _format_random(env: Environment, secret: Secret) -> str:
    # By a pipe, as others can see the arguments of a process. If openssl fails, no empty value is written.
    put = _format_put(env, secret, f"{secret.keys[0]}=-")
    return f'value=$(openssl rand -hex 32) && printf %s "$value" | {put}'


def _format_put(env: Environment, secret: Secret, *values: str) -> str:
    return shell.command("vault", "kv", "put", "-cas=0", f"-mount={KV_MOUNT}", f"{env.name}/{secret.path}", *values)
