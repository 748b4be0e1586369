"""Tests of the monitors for `sightline datadog test`: an hour of health, half an hour of trouble, and health again."""

from collections.abc import Iterator
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from sightline_signing.admission.policies import PREFIX
from sightline_signing.monitoring.metrics import CALLS, CHECKS, DURATIONS, SLOW_S, Counts, has_rules
from sightline_signing.monitoring.monitors import choose_policy, list_monitors, name_key

if TYPE_CHECKING:
    from sightline_signing.policy.spec import Admission

_WEBHOOK = "name:mutate.kyverno.svc-ignore"
_ALWAYS, _IN_TROUBLE, _IN_HEALTH = "5x179", "_x60 5x29 _x90", "5x59 _x30 5x89"


@dataclass(frozen=True, slots=True)
class _Scenario:
    """The values by metric and tags that differ from health, and the one monitor that they trigger."""

    name: str
    monitor: str
    series: dict[tuple[str, ...], str]
    state: str = "ALERT"


def list_tests(admission: Admission, cluster: str) -> Iterator[dict[str, Any]]:
    """Yield a test for each trouble: its monitor triggers and recovers, and the others stay quiet."""
    monitors, policy = list_monitors(admission, cluster), choose_policy(admission)
    counts = Counts(cluster, has_rules(admission))
    health = {
        (CALLS, f"{_WEBHOOK} code:200"): _ALWAYS,
        (DURATIONS, f"{_WEBHOOK} upper_bound:none"): _ALWAYS,
        (DURATIONS, f"{_WEBHOOK} upper_bound:{SLOW_S}"): _ALWAYS,
        counts.select_results(policy, "pass"): _ALWAYS,
        counts.select_heartbeat(policy): "1x179",
    }
    for trouble in _list_scenarios(policy, counts):
        if trouble.monitor in {"", *(monitor.key for monitor in monitors)}:
            triggers = {"states": {"15m..59m": "OK", "75m..89m": trouble.state, "155m..179m": "OK"}}
            quiet = {"states": {"15m..179m": "OK"}}
            yield {
                "name": f"{cluster}: {trouble.name}",
                "lasts": "3h",
                "series": [_describe(cluster, values, *key) for key, values in (health | trouble.series).items()],
                "expect": [
                    {"monitor": name_key(monitor, cluster), **(triggers if monitor.key == trouble.monitor else quiet)}
                    for monitor in monitors
                ],
            }


def _list_scenarios(policy: str, counts: Counts) -> Iterator[_Scenario]:
    def add(name: str, monitor: str, *series: str) -> _Scenario:
        return _Scenario(name, monitor, {series: _IN_TROUBLE})

    gate, known = f"name:mutate.kyverno.svc-fail-finegrained-{PREFIX}-gate", f"policy:{PREFIX}-known"
    yield add("another webhook is away", "", CALLS, "name:vault.hashicorp.com code:503")
    yield add("Kyverno refuses a policy", "", CALLS, "name:validate-policy.kyverno.svc code:400")
    yield add("a call fails open", "unanswered", CALLS, f"{_WEBHOOK} code:503 rejected:false")
    yield add("a call fails closed", "unanswered", CALLS, f"{gate} code:503 rejected:true")
    yield _Scenario("Kyverno is down", "silent", {counts.select_heartbeat(policy): "1x59 _x30 1x89"}, "NO DATA")
    yield add("a registry is away", "errors", *counts.select_results(policy, "error"))
    yield _Scenario("a registry is slow", "slow", {(DURATIONS, f"{_WEBHOOK} upper_bound:{SLOW_S}"): _IN_HEALTH})
    yield add("an image is not signed", "refused", CALLS, f"{_WEBHOOK} code:400 rejected:true")
    yield add("an image is revoked", "refused", CHECKS, f"{known} enforcement_action:deny")
    yield add("an audited image is not signed", "violations", *counts.select_results(f"{PREFIX}-audit", "fail"))
    yield add("an audited image has no rule", "violations", CHECKS, f"{known} enforcement_action:warn")


def _describe(cluster: str, values: str, metric: str, *tags: str) -> dict[str, Any]:
    kind, words = "count" if metric.endswith(".count") else "gauge", " ".join(tags).split()
    return {"metric": metric, "type": kind, "tags": [f"kube_cluster_name:{cluster}", *words], "values": values}
