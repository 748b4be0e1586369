"""Derives the component `vault`: in the hub the servers, elsewhere the account that reviews tokens for them."""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING

from sightline_eks.model.component import Component, Namespace
from sightline_eks.model.injection import VAULT
from sightline_eks.vault.completion import complete
from sightline_eks.vault.secret_list import format_secrets
from sightline_eks.vault.servers import build_servers
from sightline_vault.model.naming import Naming
from sightline_vault.render.documents import plain
from sightline_vault.render.parts import build_reviewer

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping, Sequence

    from sightline_eks.model.fleet import Environment
    from sightline_vault.model.cluster import VaultClusterSpec


def derive(env: Environment, parts: Mapping[str, Sequence[Component]]) -> Iterator[Component]:
    """Yield the component; none if Vault's spec has errors, which `validation` reports."""
    spec, _ = complete(env.fleet, parts)
    if spec is not None:
        part = build_servers(env.fleet, spec) if env.spec.is_hub else _build_reviewer(spec)
        yield replace(part, files={**part.files, f"{env.name}/secrets.md": format_secrets(env, parts[env.name])})


def _build_reviewer(spec: VaultClusterSpec) -> Component:
    objects = tuple(plain(each) for each in build_reviewer(Naming(spec)) if each["kind"] != "Namespace")
    return Component(VAULT, Namespace(VAULT), manifests={"reviewer.yaml": objects})
