"""Checks the keys and their permissions."""

from collections.abc import Collection, Iterator
from operator import itemgetter
from typing import TYPE_CHECKING, Any

from sightline_audit.doctor.verdicts import Verdict
from sightline_datadog.documents import Kind
from sightline_datadog.sync.endpoints import ENDPOINTS, metric_path
from sightline_datadog.sync.responses import extract

if TYPE_CHECKING:
    from sightline_datadog.transport_protocol import Transport

PERMISSIONS = {
    Kind.METRIC: ("metrics_read", "metric_tags_write"),
    Kind.SLO: ("slos_read", "slos_write"),
    Kind.SLO_CORRECTION: ("slos_read", "slos_corrections"),
    Kind.MONITOR: ("monitors_read", "monitors_write"),
    Kind.SYNTHETICS: ("synthetics_read", "synthetics_write"),
    Kind.DOWNTIME: ("monitors_downtime", "monitors_downtime"),
    Kind.NOTIFICATION_RULE: ("monitors_read", "monitor_config_policy_write"),
    Kind.POWERPACK: ("dashboards_read", "dashboards_write"),
    Kind.DASHBOARD: ("dashboards_read", "dashboards_write"),
    Kind.GATE: ("deployment_gates_read", "deployment_gates_write"),
    Kind.GATE_RULE: ("deployment_gates_read", "deployment_gates_write"),
}
"""What reading and writing each kind needs, by `x-permission` in Datadog's specifications."""
_GRANT = "add it to the scopes of the application key, and to a role of its owner"


def check_keys(transport: Transport) -> Verdict:
    """Say whether both keys are valid, or which one is not.

    Raises:
        SightlineError: the target did not answer as Datadog does.
    """
    for variable, path, field, valid in (
        ("DD_API_KEY", "/api/v1/validate", "valid", True),
        ("DD_APP_KEY", "/api/v2/validate_keys", "status", "ok"),
    ):
        answer = transport.request("GET", path)
        if answer.status in {401, 403} or extract(answer, itemgetter(field), f"validate {variable}") != valid:
            fix = "check the key, and that DD_SITE is the site of its organisation"
            return Verdict("failed", "keys", f"{variable} is refused: {answer.errors}", fix)
    return Verdict("ok", "keys", "both are accepted")


def check_reading(transport: Transport, kinds: Collection[Kind]) -> Iterator[Verdict]:
    """Try each permission to read these kinds with one request."""
    for permission in dict.fromkeys(PERMISSIONS[kind][0] for kind in Kind if kind in kinds):
        kind = next(kind for kind, (read, _) in PERMISSIONS.items() if read == permission)
        if kind is Kind.METRIC:
            answer = transport.request("GET", metric_path("system.cpu.user"))
        else:
            call = ENDPOINTS[kind].page(0)
            answer = transport.request("GET", call.path, query=call.query)
        if answer.ok or (kind is Kind.METRIC and answer.status == 404):
            yield Verdict("ok", "permission", permission)
        elif answer.status == 403:
            yield Verdict("failed", "permission", f"{permission} is missing", _GRANT)
        else:
            yield Verdict("failed", "permission", f"cannot list {kind.plural}: {answer.errors}")


def check_writing(transport: Transport, kinds: Collection[Kind], app_key: str) -> Iterator[Verdict]:
    """Look the permissions to write up: both a role of the key's owner and the key's scopes must have them."""
    needed = list(dict.fromkeys(PERMISSIONS[kind][1] for kind in Kind if kind in kinds))
    granted = [entry.get("name") for entry in _list(transport, "", "included", "permissions")] or None
    keys = [
        key
        for key in _list(transport, "/application_keys", "data", "application_keys")
        if key.get("last4") == app_key[-4:]
    ]
    scopes = (keys[0].get("scopes") or needed) if len(keys) == 1 else None
    for permission in needed:
        if any(names is not None and permission not in names for names in (granted, scopes)):
            yield Verdict("failed", "permission", f"{permission} is missing, for push", _GRANT)
        elif granted and scopes:
            yield Verdict("ok", "permission", permission)
        else:
            hidden = "its own scopes (user_app_keys)" if granted else "its owner's roles"
            yield Verdict("unknown", "permission", f"{permission}: the key cannot read {hidden}")


def _list(transport: Transport, path: str, field: str, kind: str) -> list[dict[str, Any]]:
    """Return the attributes of the entries of one type; none if they may not be read."""

    def read(body: Any) -> list[dict[str, Any]]:
        return [entry["attributes"] for entry in body.get(field) or () if entry["type"] == kind]

    answer = transport.request("GET", f"/api/v2/current_user{path}", query=[("page[size]", "100")] if path else ())
    return extract(answer, read, f"read the {kind}") if answer.ok else []
