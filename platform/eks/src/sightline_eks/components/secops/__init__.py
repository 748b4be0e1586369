"""The detector of `sightline secops`, its role and its monitors. `infrastructure.audit_logs` delivers its logs."""

from collections.abc import Iterable, Iterator
from pathlib import Path

from sightline_aws.iam import allow
from sightline_aws.needs import AwsNeeds, Bucket, Grant, Key, Role
from sightline_core.json_output import dumps
from sightline_datadog.monitors import build_monitor
from sightline_eks.components.secops.workload import NAME, PODS, ROLE, STATE, build_objects
from sightline_eks.model.component import Component, Flow, Json, Namespace, PodRole
from sightline_eks.model.fleet import Environment
from sightline_eks.model.flow_peers import HTTPS, Peers
from sightline_eks.model.spec import Secops, Trail
from sightline_secops.runtime.health import SILENCE, list_tags
from sightline_secops.runtime.monitors import render_monitors
from sightline_vault.model.derived_names import AUDIT_PREFIX

TRAIL_PREFIX, EKS_PREFIX = "AWSLogs/", "eks/"
LOG_PREFIXES = (TRAIL_PREFIX, EKS_PREFIX, AUDIT_PREFIX)


def build(env: Environment) -> Iterator[Component]:
    """Yield the component, if the spec has `secops`."""
    if (settings := env.spec.secops) is None:
        return
    trail, peers = settings.trail or Trail(env.audit_bucket), Peers(env)
    inputs = {
        "cloudtrail": f"s3://{trail.bucket}/{_name_folder(env, trail)}",
        "kubernetes": f"s3://{env.audit_bucket}/{EKS_PREFIX}",
        **({"vault": f"s3://{env.audit_bucket}/{AUDIT_PREFIX}"} if env.spec.is_hub else {}),
    }
    yield Component(
        NAME,
        Namespace(NAME),
        manifests={"detector.yaml": build_objects(env, settings, list(inputs.values()))},
        files={f"{env.name}/datadog/{name}": text for name, text in _render_monitors(env, settings, inputs)},
        images=(env.fleet.own_image(NAME), env.fleet.image("vault")),
        flows=(
            Flow(PODS, peers.endpoints, (HTTPS,), "S3, if it has an interface endpoint"),
            Flow(PODS, peers.internet, (HTTPS,), "Datadog, and the gateway to S3"),
        ),
        needs=declare_needs(env),
        pod_roles=(PodRole(NAME, NAME, NAME, tuple(_allow_reading(env, trail))),) if settings.trail else (),
        vault_roles=(ROLE,),
    )


def declare_needs(env: Environment) -> AwsNeeds:
    """Return the bucket, its key, and a role that reads the logs, but not the key of Vault's hashes."""
    bucket, key = env.audit_bucket, f"{env.prefix}-audit"
    grants = (
        Grant(f"bucket/{bucket}", ("s3:ListBucket",)),
        *(Grant(f"bucket/{bucket}/{prefix}*", ("s3:GetObject",)) for prefix in LOG_PREFIXES),
        Grant(f"key/{key}", ("kms:Decrypt",)),
    )
    role = Role(NAME, "The detector reads the audit logs.", NAME, NAME, grants)
    return AwsNeeds(NAME, (Key(key, "Encrypts the audit logs."),), (Bucket(bucket, "Audit logs.", key),), (role,))


def _name_folder(env: Environment, trail: Trail) -> str:
    """Return the prefix of this account's events, without those of the rest of an organization."""
    parts = (trail.prefix, TRAIL_PREFIX, trail.organization, env.spec.account, "CloudTrail")
    return "".join(f"{part.rstrip('/')}/" for part in parts if part)


def _allow_reading(env: Environment, trail: Trail) -> Iterator[Json]:
    bucket, objects = f"arn:aws:s3:::{trail.bucket}", f"{_name_folder(env, trail)}*"
    yield allow("ListTrail", ("s3:ListBucket",), bucket, condition={"StringLike": {"s3:prefix": objects}})
    yield allow("ReadTrail", ("s3:GetObject",), f"{bucket}/{objects}")
    if trail.kms_key:
        through_s3 = {"StringEquals": {"kms:ViaService": f"s3.{trail.kms_key.split(':')[3]}.amazonaws.com"}}
        yield allow("DecryptTrail", ("kms:Decrypt",), trail.kms_key, condition=through_s3)


def _render_monitors(env: Environment, settings: Secops, logs: Iterable[str]) -> Iterator[tuple[str, str]]:
    """Yield the detector's own monitors, which miss a log that never arrived, and one for each expected log."""
    handles = settings.notify or env.fleet.shared.notify
    yield from render_monitors(env.name, handles, 3600, Path(STATE)).items()
    for log in logs:
        advice = f"The detector is down, or has never read an event of {log}. Check its output, and the delivery."
        monitor = build_monitor(
            f"Security ({env.name}): the log of {log} does not arrive",
            f"max(last_1h):max:{SILENCE}{{{','.join(list_tags(env.name, f'log:{log}'))}}} < 0",
            "\n\n".join(["{{#is_no_data}}", advice, *handles, "{{/is_no_data}}"]),
            tags=list_tags(env.name),
            priority=3,
            options={"require_full_window": False, "on_missing_data": "show_and_notify_no_data"},
        )
        yield f"monitor.secops-{log}-missing.json", dumps(monitor)
