"""The jobs that copy the logs to S3 and back. A copy has the layout of https://c2sp.org/tlog-tiles."""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_kube.builders import CONTAINER_SECURITY, build_object
from sightline_signing.instance.aws import name_log_bucket
from sightline_signing.instance.scripts import read_script
from sightline_signing.instance.servers import (
    BACKUP,
    NAME_LABEL,
    POD_SECURITY,
    RESTORE,
    STORAGE,
    join_node,
    request_resources,
)

if TYPE_CHECKING:
    from sightline_signing.instance.servers import Json, Server
    from sightline_signing.policy.instance import Instance


def make_backup(instance: Instance, log: Server, generation: int) -> Json:
    """Return the CronJob that copies what is new in a log every ten minutes."""
    job = _make_job(instance, log, generation, BACKUP) | {"activeDeadlineSeconds": 3600}
    job["template"]["spec"]["affinity"] = join_node(log, generation)
    spec = {"schedule": "*/10 * * * *", "concurrencyPolicy": "Forbid", "jobTemplate": {"spec": job}}
    return build_object("batch/v1", "CronJob", f"backup-{log.name(generation)}", instance.namespace, spec=spec)


def make_restore(instance: Instance, log: Server, generation: int) -> Json:
    """Return the Job that fills the empty volume of a log."""
    job = _make_job(instance, log, generation, RESTORE) | {"ttlSecondsAfterFinished": 3600}
    return build_object("batch/v1", "Job", f"restore-{log.name(generation)}", instance.namespace, spec=job)


def _make_job(instance: Instance, log: Server, generation: int, role: str) -> Json:
    name = log.name(generation)
    environment = {
        "LOG": STORAGE,
        "COPY": f"s3://{name_log_bucket(instance)}/{name}",
        "AWS_DEFAULT_REGION": instance.region,
        "HOME": "/work",
    }
    container = {
        "name": role,
        "image": instance.aws_cli_image,
        "command": ["bash", "-c", read_script(f"{role}.sh")],
        "env": [{"name": key, "value": value} for key, value in environment.items()],
        "resources": request_resources("256Mi"),
        "securityContext": CONTAINER_SECURITY,
        "volumeMounts": [
            {"name": "log", "mountPath": STORAGE, "readOnly": role == BACKUP},
            {"name": "work", "mountPath": "/work"},
        ],
    }
    pod = {
        "serviceAccountName": role,
        "automountServiceAccountToken": False,
        "restartPolicy": "Never",
        "securityContext": POD_SECURITY,
        "containers": [container],
        "volumes": [
            {"name": "log", "persistentVolumeClaim": {"claimName": name}},
            {"name": "work", "emptyDir": {"sizeLimit": "16Mi"}},
        ],
    }
    return {"backoffLimit": 2, "template": {"metadata": {"labels": {NAME_LABEL: role}}, "spec": pod}}
