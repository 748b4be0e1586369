"""How Datadog processes the logs of a cluster: the rules of the Agent, and the pipeline for audit records."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from sightline_vault.observability.audit.scrubber import SOURCE

if TYPE_CHECKING:
    from sightline_vault.model.cluster import VaultClusterSpec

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
