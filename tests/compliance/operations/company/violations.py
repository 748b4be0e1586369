"""For each check of operations, a change that makes it fail, and no other."""

from datetime import timedelta

from sightline_vault.snapshots.errors import OBJECTIVE_MISSED, finding
from tests.compliance.operations.company import servers, writing
from tests.compliance.operations.company.servers import GATES, INCIDENTS, MONITORS, SLOS, change_answers
from tests.compliance.operations.company.writing import FOLDER, PROD, append_text, change_json, replace_text

BILLING, VAULT = "kubernetes/billing.yaml", "vault/servers.yaml"
_VAULT_ADMIN = """---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: vault}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}
subjects: [{kind: ServiceAccount, name: vault, namespace: vault}]
"""
_UNUSED_SERVICE = "---\n{apiVersion: v1, kind: Service, metadata: {name: Old_Billing}, spec: {ports: [{port: 80}]}}\n"


def _replacing(name, old, new):
    return lambda root, _now: replace_text(root, name, old, new)


def _setting(resource, path, value):
    """Set a property of the first resource of production whose logical ID ends like this."""

    def change(template):
        found = next(each for name, each in template["Resources"].items() if name.endswith(resource))["Properties"]
        *parents, last = path.split(".")
        for key in parents:
            found = found[key]
        found[last] = value

    return lambda root, _now: change_json(root, f"{PROD}/aws/template.json", change)


def _answering(change):
    return lambda root, now: change_answers(root, lambda answers: change(answers, now))


def _adding_monitor(**fields):
    monitor = {"id": 2, "name": "Made by hand", "type": "query alert", "overall_state": "OK", **fields}
    return _answering(lambda answers, _now: answers[MONITORS].append(monitor))


def _let_ci_break_glass(root, _now):
    """The pipeline's role becomes an administrator: declared, rendered and even approved."""
    arn = "arn:aws:iam::333333333333:role/"

    def merge(template):
        del template["Resources"]["CiAccessEntry"]
        template["Resources"]["BreakGlassAccessEntry"]["Properties"]["KubernetesGroups"].append("sightline:ci")

    change_json(root, f"{PROD}/aws/template.json", merge)
    for name in (f"{PROD}/access.yaml", "access-review.yaml"):
        replace_text(root, name, f"{arn}ci", f"{arn}break-glass")


def _lengthen_tokens(root, _now):
    replace_text(root, "vault/spec.yaml", "max_ttl: 1h", "max_ttl: 48h")
    role = "GET /v1/auth/kubernetes/hub/role/payments"
    change_answers(root, lambda answers: answers[role]["data"].update(token_max_ttl=48 * 3600))


def _leave_alerting(answers, now):
    answers[MONITORS][0] |= {"overall_state": "Alert", "overall_state_modified": (now - timedelta(days=3)).isoformat()}


def _miss_objective(root, now):
    writing.write_drill(root, now, [finding(OBJECTIVE_MISSED, "the restore took 400 s", "raft/newest.snap")])


VIOLATIONS = {
    "cloud-findings": _replacing("prowler.json", "PASS", "FAIL"),
    "workload-hardening": _replacing(BILLING, "allowPrivilegeEscalation: false", "privileged: true"),
    "workload-redundancy": _replacing(BILLING, "replicas: 2", "replicas: 1"),
    "workload-permissions": _replacing(BILLING, "      automountServiceAccountToken: false\n", ""),
    "resource-limits": _replacing(BILLING, ", limits: {memory: 128Mi}", ""),
    "service-inventory": _replacing(BILLING, "{app: billing}", "{app: invoices}"),
    "cluster-baseline": lambda root, _now: append_text(root, BILLING, _UNUSED_SERVICE),
    "network-policies": _replacing(BILLING, "policyTypes: [Ingress, Egress]", "policyTypes: [Ingress]"),
    "images-pinned": _replacing(BILLING, f"@sha256:{3:064}", ":latest"),
    "manifest-secrets": _replacing(BILLING, "valueFrom: {secretKeyRef: {name: billing, key: password}}", "value: x1y2"),
    "access-review": _replacing(BILLING, "name: view}", "name: admin}"),
    "node-hardening": _setting("SystemLaunchTemplate", "LaunchTemplateData.KeyName", "operator"),
    "network-exposure": _setting("Cluster", "ResourcesVpcConfig.EndpointPublicAccess", value=True),
    "environment-separation": _setting("HubPeering", "PeerOwnerId", "222222222222"),
    "encryption-at-rest": _setting("SecretsKey", "EnableKeyRotation", value=False),
    "storage-access": _setting("Bucket", "PublicAccessBlockConfiguration.BlockPublicPolicy", value=False),
    "deletion-protection": _setting("Cluster", "DeletionProtection", value=False),
    "cluster-logging": _setting("Cluster", "Logging.ClusterLogging.EnabledTypes", [{"Type": "api"}]),
    "log-retention": _setting("ClusterLogGroup", "RetentionInDays", 3653),
    "privileged-access": _replacing(
        f"{PROD}/kubernetes/access/manifests/rbac.yaml", "- pods/log", "- pods/portforward"
    ),
    "separation-of-duties": _let_ci_break_glass,
    "cloud-permissions": _replacing(f"{PROD}/aws/template.json", '"sqs:GetQueueUrl"', '"sqs:*"'),
    "encryption-in-transit": lambda root, _now: append_text(
        root, f"{PROD}/kubernetes/metrics-server/values.yaml", "args: [--kubelet-insecure-tls]\n"
    ),
    "volume-backups": _replacing(
        f"{PROD}/kubernetes/velero/values.yaml", "schedules:", "backupsEnabled: false\nschedules:"
    ),
    "image-admission": _replacing(
        f"{PROD}/kubernetes/image-policies/manifests/policies.yaml", "refs/tags/v", "refs/heads/"
    ),
    "secret-injection": _replacing(f"{PROD}/kubernetes/vault-injector/values.yaml", "Policy: Fail", "Policy: Ignore"),
    "gitops-deployment": _replacing(
        "eks/rendered/hub/kubernetes/gitops/manifests/root.yaml", "selfHeal: true", "selfHeal: false"
    ),
    "kubernetes-supported": lambda root, now: writing.write_versions(root, now - timedelta(days=1)),
    "vault-tls": _replacing(VAULT, '"tls13"', '"tls10"'),
    "vault-seal": _replacing(VAULT, "kms_key_id =", 'access_key = "static"\n      kms_key_id ='),
    "vault-audit": _replacing(VAULT, "            - {name: audit, mountPath: /vault/audit}\n", ""),
    "vault-policies": lambda root, _now: append_text(root, VAULT, _VAULT_ADMIN),
    "vault-token-lifetimes": _lengthen_tokens,
    "vault-availability": _replacing(VAULT, "maxUnavailable: 1", "maxUnavailable: 2"),
    "vault-network": _replacing(VAULT, "{to: [{ipBlock: {cidr: 10.0.255.16/28}}], ports: [{port: 443}]}", "{}"),
    "vault-storage": _replacing("vault/spec.yaml", "  replica_region: eu-west-1\n", ""),
    "vault-hardening": _replacing(VAULT, "disable_mlock = true", "disable_mlock = false"),
    "vault-drift": _answering(lambda answers, _now: answers["GET /v1/sys/audit"]["data"].pop("file/")),
    "vault-snapshots": lambda root, now: writing.write_snapshot(root, now - timedelta(days=2)),
    "vault-restore-drill": _miss_objective,
    "slos-defined": lambda root, _now: (root / FOLDER / "slos/billing.yaml").unlink(),
    "slo-alerts-tested": _replacing("slos/billing.yaml", "objective: 99.5", "objective: 95"),
    "slos-met": _answering(
        lambda answers, _now: answers[SLOS]["data"]["attributes"]["slos"].append(
            servers.make_slo("billing", "breached")
        )
    ),
    "deployment-gates": _answering(lambda answers, _now: answers[GATES]["data"][0]["attributes"].update(dry_run=True)),
    "monitors-deployed": _answering(
        lambda answers, _now: answers[MONITORS][0].update(query=answers[MONITORS][0]["query"].replace("5m", "4h"))
    ),
    "monitors-notify": _adding_monitor(message="Somebody should look.", priority=4),
    "monitor-runbooks": _adding_monitor(message="Good luck. @pagerduty-security", priority=1),
    "alerts-resolved": _answering(_leave_alerting),
    "audit-logs-arrive": _answering(lambda answers, _now: answers.pop("vault.audit.events")),
    "clocks-synchronised": _answering(
        lambda answers, _now: answers["ntp.offset"].extend(servers.make_series("host:node-3", 0.1, -42))
    ),
    "detector-running": _answering(lambda answers, _now: answers.pop("sightline.secops.shadow")),
    "incidents-triaged": _answering(
        lambda answers, now: answers[INCIDENTS]["incidents"].append(
            servers.make_incident("old", now - timedelta(days=4))
        )
    ),
}
