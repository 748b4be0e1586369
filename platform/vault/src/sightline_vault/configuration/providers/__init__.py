"""The providers: one for each kind of object."""

from sightline_vault.configuration.providers.auth import AuthConfigs, AuthMethods, Roles
from sightline_vault.configuration.providers.engines import PkiRoles, PkiRoots, TransitKeys
from sightline_vault.configuration.providers.mounts import MountConfigs, Mounts
from sightline_vault.configuration.providers.system import AuditDevices, Autopilot, Policies, Quotas

PROVIDERS = {
    provider.KIND: provider
    for provider in (
        # The first kind, so that all other changes are in the audit log.
        AuditDevices(),
        AuthMethods(),
        Autopilot(),
        Mounts(),
        Policies(),
        AuthConfigs(),
        MountConfigs(),
        TransitKeys(),
        Roles(),
        PkiRoots(),
        # The mount of a quota's path must exist.
        Quotas(),
        PkiRoles(),
    )
}
"""The providers by kind, in the order of creation: each comes after those whose objects it needs."""
