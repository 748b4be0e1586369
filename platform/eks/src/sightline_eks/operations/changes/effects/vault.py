"""The effects of changing the Vault that runs in the hub."""

from collections.abc import Iterator, Mapping
from typing import Any

from sightline_core.typed_values import pick_list, pick_text
from sightline_eks.operations.changes.effects import facts
from sightline_eks.operations.changes.effects.model import Effect
from sightline_eks.operations.rendered_files import Rendering, read_numbers

VAULT_VALUES = "kubernetes/vault/values.yaml"
VAULT_SPEC = "vault/cluster.yaml"
_VOLUME_VALUES = ("storage", "labels")
_SERVER_VALUES = ("image", "helperImage", "servers", "resources", "podAnnotations", "auditShippers")
_SENDS_HEADERS = "aws-load-balancer-proxy-protocol"


def list_vault_effects(before: Rendering, after: Rendering) -> Iterator[Effect]:
    """Yield the effects on Vault's servers; none for an environment without them."""
    old, new = before.read_document(VAULT_VALUES), after.read_document(VAULT_VALUES)
    if not old or not new:
        return
    yield from _check_servers(old, new)
    yield from _check_seal(before.read_document(VAULT_SPEC), after.read_document(VAULT_SPEC))
    if any(old.get(name) != new.get(name) for name in _VOLUME_VALUES):
        yield facts.VAULT_VOLUMES.apply()
    # The load balancer and the servers never change at the same moment, in either direction.
    for one, other in ((old, new), (new, old)):
        if _SENDS_HEADERS in str(one.get("loadBalancer")) and "proxy_protocol" not in str(other.get("servers")):
            yield facts.VAULT_PROXY.apply()
    template = f"{after.name}/vault/chart/templates/statefulset.yaml"
    template_changed = before.files.get(template) != after.files.get(template)
    if template_changed or any(old.get(name) != new.get(name) for name in _SERVER_VALUES):
        yield facts.VAULT_RESTARTS.apply()


def _check_servers(old: Mapping[str, Any], new: Mapping[str, Any]) -> Iterator[Effect]:
    old_version, new_version = pick_text(old, "version"), pick_text(new, "version")
    if read_numbers(new_version) > read_numbers(old_version):
        yield facts.VAULT_UPGRADED.apply(old=old_version, new=new_version)
    elif read_numbers(new_version) < read_numbers(old_version):
        yield facts.VAULT_DOWNGRADED.apply(old=old_version, new=new_version)
    old_count, new_count = len(pick_list(old, "servers")), len(pick_list(new, "servers"))
    if new_count <= old_count // 2:
        yield facts.VAULT_QUORUM_LOST.apply(old=old_count, new=new_count)
    elif new_count < old_count:
        yield facts.VAULT_SHRUNK.apply(old=old_count, new=new_count)


def _check_seal(old: Mapping[str, Any], new: Mapping[str, Any]) -> Iterator[Effect]:
    old_keys, new_keys = ([pick_text(spec, "seal", name) for name in ("key", "retired_key")] for spec in (old, new))
    if old_keys[0] not in new_keys:
        yield facts.SEAL_LOST.apply(old=old_keys[0])
    elif old_keys != new_keys:
        yield facts.SEAL_CHANGED.apply()
