"""Writes Vault's spec while parts of it are not known yet.

An environment that is not deployed is left out. Every other unknown value is a missing field, which all
`sightline vault` commands refuse: `init` revokes the root token, and with a wrong issuer nobody could log in after it.
"""

from collections.abc import Iterator
from dataclasses import replace
from typing import TYPE_CHECKING

from sightline_core.outputs import log
from sightline_eks.model.secret_injection import auth_path
from sightline_eks.vault.derived_spec import PENDING, decode_authority, list_images
from sightline_vault.model.cluster import VERSION, VaultClusterSpec
from sightline_vault.render.yaml_format import plain, yaml_text

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment, Fleet

_HEADER = (
    "# Rendered by `sightline eks render`: edit the specs instead. All `sightline vault` commands take this file.\n"
)


def is_deployed(env: Environment) -> bool:
    """Whether the outputs of an environment have all that Vault needs to know about its cluster."""
    needs_api = not (env.spec.is_hub or env.fleet.external)
    reachable = not needs_api or (env.outputs.get("ClusterEndpoint") and decode_authority(env))
    return bool(reachable and env.outputs.get("OidcIssuer"))


def drop_undeployed(fleet: Fleet, spec: VaultClusterSpec) -> VaultClusterSpec:
    """Return the spec without the clusters that are not deployed, and without their roles."""
    absent = {env.name for env in fleet.spokes if not is_deployed(env)}
    return replace(
        spec,
        clusters=tuple(cluster for cluster in spec.clusters if cluster.name not in absent),
        roles=tuple(role for role in spec.roles if role.cluster not in absent),
    )


def format_spec(fleet: Fleet, spec: VaultClusterSpec) -> str:
    """Return the text of `cluster.yaml`. It starts with a list of what is pending."""
    fields = plain(drop_undeployed(fleet, spec))
    for section, name in (("clusters", "issuer"), ("operators", "pgp_key")):
        for entry in fields[section]:
            if entry[name] == PENDING:
                del entry[name]
    pending = "".join(f"# PENDING: {log.visible(line)}\n" for line in _list_pending(fleet, spec))
    return _HEADER + pending + yaml_text({"version": VERSION, **fields})


def _list_pending(fleet: Fleet, spec: VaultClusterSpec) -> Iterator[str]:
    for image in list_images(fleet):
        if not image.digest:
            yield f"the digest of {image.name}. Run `sightline eks lock`."
    for operator in spec.operators:
        if operator.pgp_key == PENDING:
            yield f"the key of {' '.join(operator.name.split())}. Write its `pgp_key_file`."
    for env in fleet.environments:
        if not is_deployed(env):
            what = f"the issuer of {env.name}" if env.spec.is_hub else f"{auth_path(env)} and its roles"
            yield f"{what}. Deploy the stack {env.prefix}, and save outputs/{env.name}.json."
