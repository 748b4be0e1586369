"""The configuration of the Datadog Agent, and of the log pipeline for audit records.

By default, it only receives DogStatsD and collects logs: neither its Helm chart nor its operator can add the container
that would renew a Vault token. If the spec has the role `datadog`, its own Vault check replaces the sidecar `metrics`.

https://docs.datadoghq.com/containers/kubernetes/integrations/ and
https://github.com/DataDog/integrations-core/blob/master/vault/datadog_checks/vault/data/conf.yaml.example
"""

import json
from typing import Any

from sightline_vault.model.cluster import VaultClusterSpec
from sightline_vault.model.derived_names import AGENT_ROLE, API_PORT, Naming
from sightline_vault.observability.audit.scrubber import SOURCE
from sightline_vault.observability.metric_map import metrics

TOKEN_FILE = "/var/run/vault-agent/token"  # noqa: S105 - a path
AUTHORITY_FILE = "/etc/datadog-agent/vault-ca.crt"

_EVENT = r'^\s*\{.*"type":"(request|response)"[,}].*$'
_LOG = (
    r'\{"@level":"(?:trace|debug|info|warn|error)","@message":"'
    r"|[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9:.]{8,18}(?:Z|[+-][0-9:]{4,5}) \[(?:TRACE|DEBUG|INFO|WARN|ERROR)\] "
)
"""The start of a server log line, in JSON or as text."""

RULES: tuple[dict[str, str], ...] = (
    {
        "type": "mask_sequences",
        "name": "audit_event_to_its_type",
        "pattern": _EVENT,
        "replace_placeholder": '{"device":"stdout","type":"${1}"}',
    },
    {
        "type": "include_at_match",
        "name": "server_log_or_type_of_audit_event",
        "pattern": rf'^(?:{_LOG}|\{{"device":"stdout","type":"(?:request|response)"\}}$)',
    },
)
"""The Agent's rules for the servers' standard output, which has logs and audit events, in the order of their use.

They are regular expressions without look-ahead, so they cannot remove single fields. An audit event is replaced by its
type, and all other lines that are not server logs are dropped, such as parts of long events.
https://docs.datadoghq.com/agent/logs/advanced_log_collection/
"""

_STANDARD = (
    ("request.remote_address", "network.client.ip"),
    ("request.id", "http.request_id"),
    ("request.path", "http.url_details.path"),
    ("request.operation", "http.method"),
    ("auth.display_name", "usr.id"),
)
"""https://docs.datadoghq.com/standard-attributes/"""


def pod_annotations(spec: VaultClusterSpec) -> dict[str, str]:
    """Return the annotations of the servers' pods, for the Agent's logs and, if it has a role, its checks."""
    names = Naming(spec)
    logs = {"server": [{"source": "vault", "service": spec.name, "log_processing_rules": list(RULES)}]}
    for device in spec.audit:
        if device.kind == "file":
            logs[f"audit-{device.name}"] = [{"source": SOURCE, "service": spec.name}]
    return {
        **({"ad.datadoghq.com/server.checks": json.dumps(_configure_checks(names))} if names.agent_scrapes else {}),
        "ad.datadoghq.com/tags": json.dumps(dict(tag.split(":", 1) for tag in names.tags)),
        **{f"ad.datadoghq.com/{container}.logs": json.dumps(rules) for container, rules in logs.items()},
    }


def helm_values(spec: VaultClusterSpec) -> dict[str, Any]:
    """Return the values for the chart `datadog/datadog`: the Service for DogStatsD, and the collection of logs."""
    return {
        "datadog": {"dogstatsd": {"nonLocalTraffic": True}, "logs": {"enabled": True}},
        "agents": {"localService": {"overrideName": _name_service(spec)}},
    }


def operator_patch(spec: VaultClusterSpec) -> dict[str, Any]:
    """Return the same as `helm_values`, as a merge patch for the operator's DatadogAgent."""
    return {
        "spec": {
            "features": {"dogstatsd": {"nonLocalTraffic": True}, "logCollection": {"enabled": True}},
            "global": {"localService": {"nameOverride": _name_service(spec)}},
        }
    }


def _name_service(spec: VaultClusterSpec) -> str:
    return Naming(spec).statsd.partition(".")[0]


def _configure_checks(names: Naming) -> dict[str, Any]:
    # The Agent connects to the pod's IP address, so it needs a name that is in the certificate of every server.
    host = names.address.removeprefix("https://").rpartition(":")[0]
    # By default, the Agent does not add the pod as a tag.
    tags = [*names.tags, "pod_name:%%kube_pod_name%%"]
    tls = {"tls_verify": True, "tls_ca_cert": AUTHORITY_FILE}
    vault = {
        "use_openmetrics": True,
        "api_url": f"https://%%host%%:{API_PORT}/v1",
        "client_token_path": TOKEN_FILE,
        "detect_leader": True,
        "headers": {"Host": host},
        "tls_use_host_header": True,
        "tags": tags,
        # A standby redirects to the leader. The check would send the token there, and count its metrics again.
        "allow_redirects": False,
        # The check reports all that a new leader has counted since its start, also the probes while it was sealed.
        "exclude_metrics_by_labels": {"code": ["501", "503"]},
        "extra_metrics": [
            {metric.prometheus: metric.datadog.removeprefix("vault.")}
            for metric in metrics().values()
            if not metric.mapped
        ],
        **tls,
    }
    certificate = {"server": "%%host%%", "port": API_PORT, "server_hostname": host, "tags": tags, **tls}
    return {"vault": {"instances": [vault]}, "tls": {"instances": [certificate]}}


def token_agent(spec: VaultClusterSpec) -> dict[str, Any]:
    """Return the configuration of the `vault agent` sidecar that writes the Datadog Agent's token to a file."""
    names = Naming(spec)
    login = {
        "type": "kubernetes",
        "mount_path": f"auth/{names.auth_path(spec.local.name)}",
        "config": {"role": AGENT_ROLE, "token_path": "/var/run/secrets/vault/token"},
    }
    return {
        "vault": {"address": names.address, "ca_cert": AUTHORITY_FILE},
        "auto_auth": {
            "method": login,
            "sinks": [{"sink": {"type": "file", "config": {"path": TOKEN_FILE, "mode": 0o440}}}],
        },
    }


def pipeline(spec: VaultClusterSpec) -> dict[str, Any]:
    """Return the pipeline that maps the fields of the records of `audit-ship` to standard attributes.

    It is the body of `POST /api/v1/logs/config/pipelines`: https://docs.datadoghq.com/api/latest/logs-pipelines/.
    """
    return {
        "name": f"Vault audit: {spec.name} ({spec.env})",
        "is_enabled": True,
        "filter": {"query": f"source:{SOURCE} service:{spec.name} env:{spec.env}"},
        "processors": [
            _remapper("date-remapper", "date", ["timestamp"]),
            _remapper("status-remapper", "status", ["level"]),
            _remapper("service-remapper", "service", ["service"]),
            _remapper("message-remapper", "message", ["message"]),
            _remapper("trace-id-remapper", "trace ID", ["trace_id"]),
            *(_attribute(source, target) for source, target in _STANDARD),
        ],
    }


def _remapper(kind: str, name: str, sources: list[str]) -> dict[str, Any]:
    return {"type": kind, "name": name, "is_enabled": True, "sources": sources}


def _attribute(source: str, target: str) -> dict[str, Any]:
    return {
        "type": "attribute-remapper",
        "name": f"{source} to {target}",
        "is_enabled": True,
        "sources": [source],
        "source_type": "attribute",
        "target": target,
        "target_type": "attribute",
        "preserve_source": True,
        "override_on_conflict": False,
    }
