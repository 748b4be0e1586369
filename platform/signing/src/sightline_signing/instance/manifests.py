"""The objects that no chart has: the namespace, the load balancer, the volumes, the certificate log and the jobs.

The chart ctlog-tiles 0.1.6 does not fit: it passes `--slog_to_cloud_api`, which the server for volumes does not know,
and its rolling update would wait for ever for the lock of the old pod's database.

Jobs copy the logs to S3 and back, in the layout of https://c2sp.org/tlog-tiles.
"""

from typing import TYPE_CHECKING

from sightline_kube.builders import CONTAINER_SECURITY, build_object, build_service_account
from sightline_signing.instance.aws import name_log_bucket
from sightline_signing.instance.scripts import read_script
from sightline_signing.instance.servers import (
    AUTHORITIES,
    BACKUP,
    CTLOG,
    LOGS,
    NAME_LABEL,
    POD_SECURITY,
    PUBLISHED,
    RESTORE,
    STORAGE,
    Json,
    Server,
    join_node,
    request_resources,
)

if TYPE_CHECKING:
    from sightline_signing.policy.spec import Instance

TESSERACT = (
    "ghcr.io/transparency-dev/tesseract/posix:v0.1.2"
    "@sha256:b044edd2388857dfc590381ff526214dfea93c6eeb61f632e58633cac2330935"
)
"""As pinned by the chart ctlog-tiles 0.1.6."""

_LOAD_BALANCER = {
    # Rekor and the timestamp authority serve whoever reaches them.
    "scheme": "internal",
    "target-type": "ip",
    "listen-ports": '[{"HTTPS": 443}]',
    "ssl-policy": "ELBSecurityPolicy-TLS13-1-2-2021-06",
    "healthcheck-path": "/healthz",
}


def make_shared(instance: Instance) -> list[Json]:
    """Return the objects that all generations share."""
    labels = {f"pod-security.kubernetes.io/{mode}": "restricted" for mode in ("enforce", "warn", "audit")}
    return [
        build_object("v1", "Namespace", instance.namespace, labels=labels),
        *(build_service_account(name, instance.namespace) for name in (CTLOG.kind, BACKUP, RESTORE)),
    ]


def make_ingress(instance: Instance) -> Json:
    """Return the Ingress for the AWS Load Balancer Controller, which finds the certificate in ACM by the hosts."""
    rules = []
    for generation in instance.generations:
        for server in PUBLISHED:
            backend = {"service": {"name": server.name(generation), "port": {"number": 80}}}
            path = {"path": "/", "pathType": "Prefix", "backend": backend}
            rules.append({"host": server.host(instance, generation), "http": {"paths": [path]}})
    spec = {"ingressClassName": "alb", "rules": rules}
    ingress = build_object("networking.k8s.io/v1", "Ingress", "sigstore", instance.namespace, spec=spec)
    ingress["metadata"]["annotations"] = {f"alb.ingress.kubernetes.io/{key}": on for key, on in _LOAD_BALANCER.items()}
    return ingress


def make_volumes(instance: Instance, generation: int) -> list[Json]:
    """Return the claims of the logs. They belong to no Helm release, so uninstalling one keeps its log."""
    spec = {
        "accessModes": ["ReadWriteOnce"],
        "storageClassName": instance.storage_class,
        "resources": {"requests": {"storage": "20Gi"}},
    }
    return [
        build_object("v1", "PersistentVolumeClaim", log.name(generation), instance.namespace, spec=spec) for log in LOGS
    ]


def make_servers(instance: Instance, generation: int) -> list[Json]:
    """Return the certificate log, and the disruption budgets of the servers with replicas."""
    name, labels = CTLOG.name(generation), CTLOG.select(generation)
    deployment = {
        "replicas": 1,
        "strategy": {"type": "Recreate"},
        "selector": {"matchLabels": labels},
        "template": {"metadata": {"labels": labels}, "spec": _make_ctlog_pod(instance, generation)},
    }
    service = {"selector": labels, "ports": [{"name": "http", "port": 80, "targetPort": CTLOG.port}]}
    budgets = {
        authority.name(generation): {"maxUnavailable": 1, "selector": {"matchLabels": authority.select(generation)}}
        for authority in AUTHORITIES
    }
    return [
        build_object("apps/v1", "Deployment", name, instance.namespace, spec=deployment),
        build_object("v1", "Service", name, instance.namespace, spec=service),
        *(
            build_object("policy/v1", "PodDisruptionBudget", of, instance.namespace, spec=spec)
            for of, spec in budgets.items()
        ),
    ]


def _make_ctlog_pod(instance: Instance, generation: int) -> Json:
    probe = {"httpGet": {"path": "/healthz", "port": CTLOG.port}}
    container = {
        "name": "tesseract",
        "image": TESSERACT,
        "args": [
            f"--http_endpoint=0.0.0.0:{CTLOG.port}",
            f"--origin={CTLOG.host(instance, generation)}",
            f"--storage_dir={STORAGE}",
            "--private_key=/etc/ctlog/key.pem",
            "--roots_pem_file=/etc/ctlog/roots.pem",
            "--ext_key_usages=CodeSigning",
        ],
        "ports": [{"name": "http", "containerPort": CTLOG.port}],
        "readinessProbe": probe,
        "livenessProbe": probe | {"initialDelaySeconds": 30},
        "resources": request_resources("1Gi"),
        "securityContext": CONTAINER_SECURITY,
        "volumeMounts": [
            {"name": "log", "mountPath": STORAGE},
            {"name": "key", "mountPath": "/etc/ctlog", "readOnly": True},
        ],
    }
    return {
        "serviceAccountName": CTLOG.kind,
        "automountServiceAccountToken": False,
        "securityContext": POD_SECURITY,
        "containers": [container],
        "volumes": [
            {"name": "log", "persistentVolumeClaim": {"claimName": CTLOG.name(generation)}},
            {"name": "key", "secret": {"secretName": CTLOG.key(generation)}},
        ],
    }


def make_backup(instance: Instance, log: Server, generation: int) -> Json:
    """Return the CronJob that copies what is new in a log every ten minutes."""
    job: Json = _make_job(instance, log, generation, BACKUP) | {"activeDeadlineSeconds": 3600}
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
