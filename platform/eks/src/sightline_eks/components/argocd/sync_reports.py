"""The settings with which Argo CD's notifications report syncs to Datadog, as deployments that `investigate` reads.

A notification is one request, and a deployment has one service. So the trigger has a condition for each workload of a
sync, by its position in the result. A workload is reported as soon as it is applied: a sync may wait for its health.

Self-healing is no release, unless its revision is not that of the last full sync, as after a sync of one object.
Argo CD's history has only the syncs that were full and succeeded.

https://github.com/argoproj/argo-cd/blob/v3.4.7/docs/operator-manual/notifications/services/webhook.md
"""

from typing import TYPE_CHECKING

from sightline_core import yaml_writer
from sightline_datadog import deployments
from sightline_eks.model.argocd import name_fleet
from sightline_eks.model.component import HEADER, Json
from sightline_eks.model.versions import DATA

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Fleet

MAX_WORKLOADS = 16
API_KEY_FIELD = "sightline-dd-api-key"
"""The field of the controller's Secret that has Datadog's API key."""
_WORKLOAD_KINDS = ["CronJob", "DaemonSet", "Deployment", "Rollout", "StatefulSet"]
_OPERATION = "app.status?.operationState"
_RESOURCES = f"{_OPERATION}?.syncResult?.resources ?? []"
_APPLIED = "#.status == 'Synced' and #.hookType == nil"
_WORKLOADS = f"filter({_RESOURCES}, #.kind in {_WORKLOAD_KINDS} and {_APPLIED} and #.images != nil)"
_REVISIONS = f"{_OPERATION}?.syncResult?.revisions"
_IS_HEALING = f"({_OPERATION}?.operation?.sync?.autoHealAttemptsCount ?? 0) > 0"
_LAST_FULL = "last(app.status?.history ?? [])"
_IS_RELEASE = f"(not ({_IS_HEALING}) or {_REVISIONS} != {_LAST_FULL}?.revisions)"
# Argo CD may heal right after a sync, which replaces that sync's result before the controller has seen it.
_FOLLOWS_RELEASE = f"date({_OPERATION}.startedAt) - date({_LAST_FULL}.deployedAt) <= duration('5s')"
# A sync that is retried keeps its start, but may take a newer commit. Healing belongs to the last full sync.
_SYNC = f"({_IS_HEALING} ? ({_LAST_FULL}?.deployStartedAt ?? '') : {_OPERATION}.startedAt) + string({_REVISIONS})"
_MAX_RETRIES = 6
"""The controller does not repeat a notification that has `oncePer`, so the request's own retries are all there are."""


def build_settings(fleet: Fleet) -> dict[str, str]:
    """Return the entries of the controller's ConfigMap, without the subscription."""
    name = name_fleet(fleet)
    headers = {"DD-API-KEY": f"${API_KEY_FIELD}", "Content-Type": "application/json"}
    service = {
        "url": f"https://api.{fleet.shared.datadog_site}",
        "headers": [{"name": header, "value": value} for header, value in headers.items()],
        "retryMax": _MAX_RETRIES,
    }
    body = (DATA / "sync-report.tmpl").read_text("utf-8").replace("WORKLOAD_KINDS", " ".join(_WORKLOAD_KINDS))
    settings: Json = {
        f"service.webhook.{name}": service,
        f"template.{name}": {"webhook": {name: {"method": "POST", "path": deployments.PATH, "body": body}}},
        f"trigger.{name}": _list_conditions(fleet),
    }
    # The templates of one condition share their variables.
    for index in range(MAX_WORKLOADS):
        settings[f"template.{name}-{index}"] = {"message": f'{{{{ $_ := set . "workload" {index} }}}}'}
    return {key: yaml_writer.dump(value) for key, value in settings.items()}


def format_subscription(fleet: Fleet) -> str:
    """Return the ConfigMap's entry `subscriptions`, for the Applications of all environments."""
    name = name_fleet(fleet)
    return yaml_writer.dump([{"recipients": [name], "triggers": [name], "selector": "sightline.dev/environment"}])


def format_patch(fleet: Fleet) -> str:
    """Return a merge patch for the ConfigMap of an Argo CD elsewhere. It replaces none of the owner's entries."""
    lines = ["Merge this into the ConfigMap argocd-notifications-cm, and append to its entry `subscriptions`:"]
    lines += format_subscription(fleet).splitlines()
    return HEADER + "".join(f"# {line}\n" for line in lines) + yaml_writer.dump({"data": build_settings(fleet)})


def _list_conditions(fleet: Fleet) -> list[Json]:
    name = name_fleet(fleet)
    is_wanted = f"{_OPERATION}?.operation?.sync?.dryRun != true"
    if fleet.external:
        # That Argo CD may serve another company, too.
        is_wanted += f" and app.metadata.name startsWith '{name}-'"
    conditions: list[Json] = [
        {
            "when": f"{is_wanted} and len({_WORKLOADS}) > {index} and ({_IS_RELEASE} or {_FOLLOWS_RELEASE})",
            "oncePer": f"{_SYNC} + {_WORKLOADS}[{index}].name",
            "send": [f"{name}-{index}", name],
        }
        for index in range(MAX_WORKLOADS)
    ]
    has_changed = f"any({_RESOURCES}, #.status == 'Pruned' or {_APPLIED})"
    # A sync that stopped at a hook or a wave has applied only what that needs.
    is_partly_refused = f"any({_RESOURCES}, #.status == 'SyncFailed') and all({_RESOURCES}, #.hookType == nil)"
    has_ended = f"({_OPERATION}?.phase == 'Succeeded' or {_OPERATION}?.phase == 'Failed' and {is_partly_refused})"
    without_workloads = f"{is_wanted} and {_IS_RELEASE} and {has_ended} and {has_changed} and len({_WORKLOADS}) == 0"
    return [*conditions, {"when": without_workloads, "oncePer": _SYNC, "send": [name]}]
