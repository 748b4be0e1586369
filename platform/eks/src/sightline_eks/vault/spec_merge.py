"""Merges the user's part of Vault's spec with the fleet's. The user's values keep their paths, and so their places."""

from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, Any

from sightline_core.diagnostics import Diagnostic
from sightline_core.yaml_document import Located, Path
from sightline_eks.model.component import Component, Json
from sightline_eks.vault.codes import DETERMINED
from sightline_eks.vault.derived_spec import SHARED, derive_defaults, derive_entries, derive_fields
from sightline_vault.model.derived_names import AGENT_ROLE

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Fleet

_IDENTITIES = {"mounts": ("path",), "policies": ("name",), "roles": ("name", "cluster"), "clients": ("name",)}
_ORIGINS = {
    "software": "replace the image `vault` in a table of versions",
    "helper": "set `hub.registry` and `hub.release`",
    "region": "set the hub's `region`",
    "zones": "set the hub's `network.zones`",
    "team": "set `hub.team`",
    "clusters": "each environment's spec and outputs give one",
    "load_balancer": "`hub.internal_domain` gives its name",
    "administrators": "grant the persona `break-glass` in the hub",
}


def name_origin(field: str | int) -> str:
    """Return how to change a field that the fleet determines."""
    return _ORIGINS.get(str(field), "it follows from the hub's spec")


def merge(fleet: Fleet, parts: Mapping[str, Sequence[Component]], findings: list[Diagnostic]) -> Json:
    """Return the whole spec, without the user's values that the fleet determines: those are added to the findings."""
    merged = dict(fleet.vault.value)
    for name, default in derive_defaults(fleet).items():
        own = merged.get(name, default)
        merged[name] = default | own if isinstance(default, dict) and isinstance(own, dict) else own
    for name, value in derive_fields(fleet).items():
        merged[name] = _merge_field(fleet.vault, name, value, findings)
    for name, entries in derive_entries(fleet, parts).items():
        own = merged.get(name, [])
        # In the hub, this role would replace the sidecar for metrics by a check for which the Agent has no token.
        reserved = [{"name": AGENT_ROLE, "cluster": fleet.hub.name}] if name == "roles" else []
        if isinstance(own, list):
            findings += _find_taken(fleet.vault, name, [*entries, *reserved])
            merged[name] = [*own, *entries]
    return merged


def _merge_field(document: Located, name: str, ours: Any, findings: list[Diagnostic]) -> Any:
    if name not in document.value:
        return ours
    own = document.value[name]
    if name not in SHARED:
        findings.append(_refuse(document, (name,), f"remove it; {name_origin(name)}"))
        return ours
    if not isinstance(own, dict):
        return own
    if name == "seal" and "key" in own:
        # A migration needs another key.
        if not str(own["key"]).startswith(ours["key"]):
            fix = f"remove it, or for a migration use an alias such as {ours['key']}-2"
            findings.append(_refuse(document, (name, "key"), fix))
        return own
    findings += (_refuse(document, (name, key), f"remove it; {name_origin(name)}") for key in ours if key in own)
    return own | ours


def _refuse(document: Located, path: Path, fix: str) -> Diagnostic:
    message = f"the platform determines `{'.'.join(map(str, path))}`"
    return Diagnostic.error(DETERMINED, message, document.key_span(path), fix)


def _find_taken(document: Located, name: str, ours: Sequence[Json]) -> list[Diagnostic]:
    """Return a finding for each entry of the user's list that would replace one of ours."""
    fields = _IDENTITIES[name]

    def identify(entry: Json) -> tuple[str, ...]:
        # Vault ignores the case of names, and slashes around a path.
        return tuple(str(entry.get(field)).lower().strip("/") for field in fields)

    taken = set(map(identify, ours))
    return [
        Diagnostic.error(
            DETERMINED,
            f"`{entry[fields[0]]}` is one of the platform's {name}",
            document.span_of((name, index, fields[0])),
            f"remove the entry, or choose another {fields[0]}",
        )
        for index, entry in enumerate(document.value.get(name, ()))
        if isinstance(entry, dict) and identify(entry) in taken
    ]
