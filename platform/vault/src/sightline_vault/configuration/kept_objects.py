"""Protects what the section `existing` lists from `apply`, and finds its changes for `drift`."""

from collections.abc import Iterator

from sightline_core.diagnostics import Diagnostic
from sightline_core.plan.changes import Action, Plan
from sightline_vault.configuration.conflicts import FOREIGN
from sightline_vault.configuration.inventory import take_inventory
from sightline_vault.configuration.provider_base import Change, DesiredState, TolerantReader, VaultField
from sightline_vault.configuration.providers import PROVIDERS
from sightline_vault.configuration.unmanaged_access import NOT_CHECKED, find_changed_policies
from sightline_vault.model.cluster import Existing, VaultClusterSpec

_KIND = "object"


def find_kept_inside(existing: Existing, kind: str, key: str) -> str:
    """Return a protected path that the deletion of a mount or an auth method would delete; empty for none."""
    prefixes = {"mount": (f"{key}/", f"sys/mounts/{key}/"), "auth": (f"auth/{key}/", f"sys/auth/{key}/")}.get(kind, ())
    return next((path for path in (*existing.kept, *existing.unread) if path.startswith(prefixes)), "")


def refuse_overwrites(state: DesiredState, existing: Existing) -> Iterator[Diagnostic]:
    """Yield an error for each object of the spec that is also kept, or was not read."""
    for provider in PROVIDERS.values():
        for desired in provider.wanted(state):
            path = provider.path_of(desired.key)
            if existing.protects(path):
                section = "existing.kept" if path in existing.kept else "existing.unread"
                text = f"{provider.KIND} {desired.key} is declared, but `{section}` protects {path}"
                help_text = f"to adopt it, remove its entry from `{section}`, and read the plan"
                yield Diagnostic.error(FOREIGN, text, state.span_of(desired.path), help_text)


def find_kept_drift(spec: VaultClusterSpec, planned: Plan[Change], reader: TolerantReader) -> Plan[Change]:
    """Return the changes that `planned` lacks, only for printing, and a finding for each path that was not read."""
    existing = spec.existing or Existing()
    changes = list(find_changed_policies(spec, reader))
    current = take_inventory(reader)
    compared = {PROVIDERS[change.kind].path_of(change.key) for change in planned.changes}
    for path in sorted({*current, *existing.kept} - compared):
        if path not in current:
            if not any(_may_hide(refused, path) for refused in reader.refused):
                changes.append(Change(Action.CREATE, _KIND, path, reason="kept, but deleted or reset"))
        elif path not in existing.kept:
            changes.append(Change(Action.UNMANAGED, _KIND, path, reason=f"fingerprint {current[path]}"))
        elif current[path] != existing.kept[path]:
            field = VaultField("fingerprint", current[path], existing.kept[path])
            changes.append(Change(Action.UPDATE, _KIND, path, fields=(field,), reason="kept, but changed"))
        else:
            changes.append(Change(Action.KEEP, _KIND, path))
    problems = [
        Diagnostic.warning(NOT_CHECKED, f"{path} not checked: the import could not read it", fix="import again")
        for path in existing.unread
    ]
    help_text = "use the policy of `sightline vault drift SPEC --rights`, or add the path to `existing.unread`"
    for path, why in reader.refused.items():
        problems.append(Diagnostic.error(NOT_CHECKED, f"{path} not checked: {why}", fix=help_text))
    return Plan(tuple(changes), problems=tuple(problems))


def _may_hide(refused: str, path: str) -> bool:
    # Identities are read by their IDs, but kept by their names.
    prefix = "/".join(refused.split("/")[:2]) if refused.startswith("identity/") else refused
    return f"{path}/".startswith(f"{prefix}/")
