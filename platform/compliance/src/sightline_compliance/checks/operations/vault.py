"""Checks of Vault's configuration, and of the running cluster against it."""

import json
from typing import TYPE_CHECKING

from sightline_compliance.checking import Result, check
from sightline_compliance.collectors.development.binding import require_coverage
from sightline_compliance.collectors.operations.findings import describe
from sightline_compliance.collectors.operations.vault import list_specs, report_findings
from sightline_compliance.project.model import Project, require
from sightline_core.errors import SightlineError
from sightline_core.quantities import count_of

if TYPE_CHECKING:
    from sightline_vault.client import VaultClient

_LINT = "`sightline vault lint` shows each finding with its fix."


@check(
    "vault-tls",
    "Configuration: Vault's clients and servers connect over verified TLS 1.2 or newer",
    controls={
        "iso27001:A.5.14": "Secrets are protected on their way to clients and between servers.",
        "iso27001:A.8.24": "Only current versions of TLS are accepted, and certificates are verified.",
    },
    fix=_LINT,
)
def check_tls(project: Project) -> Result:
    """Report the findings about listeners and clients."""
    return report_findings("vault-tls", project)


@check(
    "vault-seal",
    "Configuration: Vault unseals by a key management service, and no pod or Secret has a root token or recovery keys",
    controls={
        "iso27001:A.8.24": "The key that protects all secrets is held by a key management service.",
        "iso27001:A.5.17": "The most powerful credentials are not stored in the cluster.",
        "samm:I-SD-1-B": "Production secrets are encrypted at rest, with managed keys.",
    },
    fix=_LINT,
)
def check_seal(project: Project) -> Result:
    """Report the findings about the seal and root credentials."""
    return report_findings("vault-seal", project)


@check(
    "vault-audit",
    "Configuration: Vault records every request on two audit devices, apart from its data",
    controls={
        "iso27001:A.8.15": "Every access to a secret is recorded, also if one device fails.",
        "samm:I-SD-3-B": "All reading and writing of secrets is logged.",
    },
    fix=_LINT,
)
def check_audit(project: Project) -> Result:
    """Report the findings about audit devices. Vault's manifests do not name them, so a spec is required."""
    devices = {spec.name: [device.name for device in spec.audit] for spec in list_specs(project)}
    problems = [
        f"{name} has {count_of(len(names), 'audit device')}" for name, names in devices.items() if len(names) < 2
    ]
    return report_findings("vault-audit", project, problems, devices=devices)


@check(
    "vault-policies",
    "Configuration: Vault's policies and service accounts have the least rights",
    controls={
        "iso27001:A.8.3": "No workload's policy allows changes to a whole tree of secrets.",
        "iso27001:A.5.15": "Access to secrets is given by named paths to named roles.",
    },
    fix=_LINT,
)
def check_policies(project: Project) -> Result:
    """Report the findings about policies and accounts."""
    policies = {spec.name: [policy.name for policy in spec.policies] for spec in list_specs(project)}
    return _require_workloads(project, report_findings("vault-policies", project, policies=policies))


@check(
    "vault-token-lifetimes",
    "Configuration: workloads log in to Vault by their service account, for tokens that last a day at most",
    controls={
        "iso27001:A.8.5": "Workloads prove their identity without a shared password, and sessions end.",
        "iso27001:A.5.17": "A stolen token is of use for a short time only.",
        "samm:I-SD-3-B": "Each instance of an application gets a new credential, which expires.",
    },
    fix="Set `max_ttl: 1h`; clients log in again.",
)
def check_tokens(project: Project) -> Result:
    """Report roles with long-lived tokens."""
    roles = {f"{role.cluster}/{role.name}": role.max_ttl for spec in list_specs(project) for role in spec.roles}
    return _require_workloads(project, report_findings("vault-token-lifetimes", project, max_ttl=roles))


@check(
    "vault-availability",
    "Configuration: Vault keeps its quorum when a server, a node or a zone is lost",
    controls={"iso27001:A.8.14": "The secret store has spare servers in separate zones."},
    fix=_LINT,
)
def check_availability(project: Project) -> Result:
    """Report the findings about replicas, placement and restarts."""
    return report_findings("vault-availability", project)


@check(
    "vault-network",
    "Configuration: only known clients reach Vault, and it reaches only known destinations",
    controls={
        "iso27001:A.8.20": "Traffic to and from the secret store is filtered.",
        "iso27001:A.8.22": "The secret store is a zone of its own.",
    },
    fix=_LINT,
)
def check_network(project: Project) -> Result:
    """Report the findings about network policies and load balancers."""
    return report_findings("vault-network", project)


@check(
    "vault-storage",
    "Configuration: Vault's data is on its own encrypted volumes, and its snapshots are locked and replicated",
    controls={"iso27001:A.8.13": "Backups of the secrets cannot be deleted early, and survive the loss of a region."},
    fix=_LINT,
)
def check_storage(project: Project) -> Result:
    """Report the findings about volumes and snapshots. Only a spec names the bucket."""
    kept = {
        spec.name: {"schedule": backup.schedule, "lock_days": backup.lock_days, "replica_region": backup.replica_region}
        for spec in list_specs(project)
        for backup in [spec.snapshots]
    }
    # The linter accepts this if the spec asks for it.
    problems = [
        f"the snapshots of {name} have no replica" for name, backup in kept.items() if not backup["replica_region"]
    ]
    return report_findings("vault-storage", project, problems, snapshots=kept)


@check(
    "vault-hardening",
    "Configuration: Vault's servers meet the rest of its production hardening checklist",
    controls={
        "iso27001:A.8.9": "The secret store is compared with its vendor's hardening guide.",
        "samm:O-EM-2-A": "The secret store has a hardening baseline, and meets it.",
    },
    fix=_LINT,
)
def check_hardening(project: Project) -> Result:
    """Report all other findings."""
    return report_findings("vault-hardening", project)


@check(
    "vault-drift",
    "Running system: Vault's mounts, policies, roles and audit devices are exactly those of its spec",
    controls={
        "iso27001:A.8.9": "The running configuration is compared with the approved one.",
        "iso27001:A.8.32": "Nothing was changed outside of the reviewed spec.",
        "iso27001:A.5.18": "Nobody has been given access to secrets that the spec does not give.",
        "samm:O-EM-3-A": "The deployed secret store is checked against its baseline.",
    },
    fix=(
        "`sightline vault drift` shows the differences. Add them to the spec, or run `sightline vault apply`. "
        "Remove identity groups, entities and token roles by hand."
    ),
    max_age="2d",
)
def check_drift(project: Project) -> Result:
    """Plan against the cluster. Problems name objects, and none of their values."""
    vault = project.operations.vault
    require(vault.address, "operations.vault.address")
    text = project.read(require(vault.spec, "operations.vault.spec")).decode(errors="replace")

    from sightline_core.plan.changes import Action
    from sightline_vault.configuration.plan_request import PlanRequest
    from sightline_vault.configuration.unmanaged_access import NOT_CHECKED
    from sightline_vault.model import read_spec

    spec, findings = read_spec(text, vault.spec)
    if spec is None:
        raise SightlineError(
            "Vault's spec has errors", why=describe(next(finding for finding in findings if finding.is_error))
        )
    planned = PlanRequest(vault.spec, text, spec, now=project.now).find_drift(_connect(project))
    states = {Action.CREATE: "is missing", Action.UNMANAGED: "is not in the spec", Action.DELETE: "is not in the spec"}
    problems = [
        f"{change.name} {states.get(change.action, 'differs from the spec')}"
        for change in planned.changes
        if change.action is not Action.KEEP
    ]
    problems += [f"{problem.message}; {problem.help}" for problem in planned.problems if problem.code == NOT_CHECKED]
    compared = {change.name: str(change.action) for change in planned.changes}
    project.record(f"the plan against {vault.address}", json.dumps(compared, sort_keys=True).encode())
    return Result(f"{count_of(len(compared), 'object')} at {vault.address}", problems, {"objects": compared})


def _require_workloads(project: Project, result: Result) -> Result:
    """Every spec has the roles of Vault's own jobs, which say nothing about the product."""
    from sightline_vault.model.derived_names import ADMIN_ROLE, METRICS_ROLE, SNAPSHOT_ROLE

    roles = {role.name for spec in list_specs(project) for role in spec.roles}
    return require_coverage(result, len(roles - {ADMIN_ROLE, METRICS_ROLE, SNAPSHOT_ROLE}), "no workload has a role")


def _connect(project: Project) -> VaultClient:
    from sightline_vault.client import VaultClient
    from sightline_vault.client.connection import connection
    from sightline_vault.client.options import secret_file, secret_variable

    vault = project.operations.vault
    token = secret_file(project.root / vault.token_file) if vault.token_file else secret_variable(project.environ)
    if token is None:
        raise SightlineError("missing Vault token", help="set VAULT_TOKEN, or `operations.vault.token_file`")
    return VaultClient(connection(project.environ, [vault.address]), token)
