"""For each monitor the series of an hour of health, three hours of trouble and three hours of health again."""

BEFORE, DURING, AFTER = 60, 180, 180


def series(metric, tags, healthy, troubled=None, kind="gauge"):
    """Return a series; `_` means that it is not sent."""
    values = zip((healthy, healthy if troubled is None else troubled, healthy), (BEFORE, DURING, AFTER), strict=True)
    text = " ".join(f"_x{minutes}" if value == "_" else f"{value}x{minutes - 1}" for value, minutes in values)
    return {"metric": metric, "tags": tags.split(), "type": kind, "interval": "1m", "values": text}


def count(metric, tags, healthy, troubled=None):
    return series(metric, tags, healthy, troubled, "count")


_CONDITION = "kubernetes_state.node.by_condition"
_PHASE = "kubernetes_state.pod.status_phase"
_WAITING = "kubernetes_state.container.status_report.count.waiting"
_WEBHOOK = "kube_apiserver.apiserver_admission_webhook_request_total.count"
_APPLICATION = "argocd.app_controller.app.info"
_DELIVERIES = "argocd.notifications_controller.notifications.deliveries.count"
_AGENT = "kube_namespace:datadog pod_name:datadog-agent-x kube_container_name:agent"

SCENARIOS = {
    "nodes-not-ready": [
        series(_CONDITION, "node:a condition:ready status:true", 1, "_"),
        series(_CONDITION, "node:a condition:ready status:unknown", "_", 1),
        series(_CONDITION, "node:a condition:diskpressure status:false", 1),
    ],
    "pods-pending": [
        series(_PHASE, "kube_namespace:shop pod_phase:running", 9),
        series(_PHASE, "kube_namespace:shop pod_phase:pending", "_", 1),
    ],
    "pods-crashing": [
        series(_WAITING, "kube_namespace:shop reason:containercreating", 1),
        series(_WAITING, "kube_namespace:shop reason:crashloopbackoff", "_", 1),
    ],
    "webhook-rejections": [
        count(_WEBHOOK, "name:vault.hashicorp.com rejected:false", 20),
        count(_WEBHOOK, "name:vault.hashicorp.com rejected:true", "_", 3),
    ],
    "karpenter-limit": [
        series("karpenter.nodepool_usage", "nodepool:default resource_type:cpu", 100, 120),
        series("karpenter.nodepool_usage", "nodepool:default resource_type:memory", 4000000),
        series("karpenter.nodepool_limit", "nodepool:default resource_type:cpu", 128),
    ],
    "addresses": [
        series("awscni.total_ip_addresses", f"host:{host} availability-zone:{zone}", 5000, troubled)
        for host, zone, troubled in (("a", "one", 7000), ("b", "one", None), ("c", "two", None))
    ],
    "argocd-agent": [
        series("kubernetes_state.deployment.replicas_available", f"kube_namespace:argocd kube_deployment:{name}", 1, to)
        for name, to in (("argocd-agent-agent", 0), ("argocd-redis", 1))
    ],
    "applications-out-of-sync": [
        series(_APPLICATION, "application:prod-shop sync_status:synced", 1, "_"),
        series(_APPLICATION, "application:prod-shop sync_status:outofsync", "_", 1),
    ],
    "applications-degraded": [
        series(_APPLICATION, "application:prod-shop health_status:healthy", 1, "_"),
        series(_APPLICATION, "application:prod-shop health_status:degraded", "_", 1),
    ],
    "applications-paused": [
        series(_APPLICATION, "application:prod-billing health_status:progressing", 1, "_"),
        series(_APPLICATION, "application:prod-billing health_status:suspended", "_", 1),
    ],
    "sync-reports": [count(_DELIVERIES, "succeeded:true", 1), count(_DELIVERIES, "succeeded:false", "_", 1)],
    "certificates": [series("cert_manager.certificate.renewal_overdue", "namespace:a certificate:b", -86400, 7200)],
    "copied-certificates": [series("tls.days_left", "kube_namespace:argocd", 200, 59)],
    "backups": [
        series("velero.backup.age", "schedule:velero-daily", 24 * 3600, 27 * 3600),
        series("velero.backup.age", "schedule:velero-frequent", 3600),
    ],
    "cluster-silent": [series("kubernetes_state.node.count", "", 5, "_")],
    "agents-silent": [
        series("kubernetes_state.daemonset.desired", "kube_daemon_set:datadog-agent", 2),
        series("kubernetes_state.daemonset.ready", "kube_daemon_set:datadog-agent", 2, 1),
    ],
    "agent-memory": [
        series("kubernetes.memory.working_set", _AGENT, 400, 500),
        series("kubernetes.memory.limits", _AGENT, 512),
    ],
    "kube-apiserver-availability-prod-page-fast": [
        count("kube_apiserver.apiserver_request_total.count", "code:200", 900),
        count("kube_apiserver.apiserver_request_total.count", "code:404", 100),
        count("kube_apiserver.apiserver_request_total.count", "code:503", 0, 100),
    ],
    "kube-apiserver-latency-prod-page-fast": [
        count("kube_apiserver.request_duration_seconds.count", "verb:get upper_bound:1.0", 1000, 500),
        count("kube_apiserver.request_duration_seconds.count", "verb:get upper_bound:none", 1000),
        count("kube_apiserver.request_duration_seconds.count", "verb:watch upper_bound:none", 1000),
    ],
    "storefront-buying-prod-page-fast": [
        count("http.server.requests", f"service:storefront http.request.method:post traffic:customer outcome:{key}", *n)
        for key, n in (("good", (100, 50)), ("bad", (0, 50)))
    ],
}
