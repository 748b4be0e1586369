"""The monitors of admission in a cluster, and its SLOs in the native format of `sightline slo`."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Any

from sightline_datadog.documents import Document, Kind
from sightline_datadog.monitors import RunbookMonitor
from sightline_signing.admission.policies import PREFIX, TIMEOUT_S, list_namespaces
from sightline_signing.monitoring.metrics import DURATIONS, SLOW_S, WEBHOOKS, Counts, has_rules

if TYPE_CHECKING:
    from sightline_signing.policy.spec import Admission

SERVICE = "admission"
UNAVAILABLE, REFUSED = "admission-unavailable", "pod-refused"
"""Runbooks."""

_TESTS = (
    {"name": "away for an hour", "traffic": "10/m", "errors": "100%x1h 0x3h", "expect": {"ticket": "1m..1h"}},
    {"name": "one failure", "traffic": "10/m", "errors": "10%x1m 0x3h", "expect": {"ticket": "none"}},
)


@dataclass(frozen=True, slots=True)
class Routing:
    """Who is notified, and how.

    Args:
        notify: the handles of the recipients.
        runbooks: the address of the folder docs/runbooks/signing.
        team: the tag `team`.
        pages: whether trouble in an enforced namespace is urgent.
    """

    notify: tuple[str, ...] = ()
    runbooks: str = "https://runbooks.example/signing"
    team: str = "platform"
    pages: bool = True

    def link(self, runbook: str) -> str:
        """Return the address of a runbook."""
        return f"{self.runbooks.rstrip('/')}/{runbook}.md"


def list_monitors(admission: Admission, cluster: str) -> list[RunbookMonitor]:
    """Return the monitors for the modes that the namespaces have."""
    counts = Counts(cluster, has_rules(admission))
    return [*_watch_kyverno(admission, counts), *_watch_verdicts(admission, counts)]


def name_key(monitor: RunbookMonitor, cluster: str) -> str:
    """Return the key of a monitor's document."""
    return f"{SERVICE}-{monitor.key}-{cluster}"


def build_document(monitor: RunbookMonitor, cluster: str, routing: Routing) -> Document:
    """Return a monitor in the form of Datadog's API."""
    body = replace(monitor, page=monitor.page and routing.pages).build_body(
        f"Admission in {cluster}",
        runbook_url=routing.link(monitor.runbook),
        notify=routing.notify,
        tags=[f"env:{cluster}", f"service:{SERVICE}", f"team:{routing.team}"],
        defaults={"on_missing_data": "default"},
    )
    return Document(Kind.MONITOR, name_key(monitor, cluster), body)


def choose_policy(admission: Admission) -> str:
    """Return the name of Kyverno's policy for the strictest mode in use."""
    return f"{PREFIX}-{'enforce' if _list_names(admission, 'enforce') else 'audit'}"


def _describe_failure(admission: Admission) -> str:
    """Return what happens to pods that cannot be checked."""
    enforced = _list_names(admission, "enforce")
    if not enforced:
        return "New pods start without being audited."
    if admission.on_failure == "deny":
        return f"New pods in {enforced} are refused (`on_failure: deny`): do not drain nodes."
    return f"New pods in {enforced} start unverified (`on_failure: allow`): verify their images afterwards."


def _watch_kyverno(admission: Admission, counts: Counts) -> Iterator[RunbookMonitor]:
    effect, urgent = _describe_failure(admission), bool(_list_names(admission, "enforce"))
    yield RunbookMonitor(
        "unanswered",
        "Kyverno does not answer",
        # One call can be lost while a pod of Kyverno ends. With `allow`, even that one has let a pod pass.
        f"sum(last_10m):{_add(counts.unanswered)} > {0 if urgent and admission.on_failure == 'allow' else 2}",
        f"{{{{value}}}} calls of the API server got no answer in 10 minutes. {effect}",
        UNAVAILABLE,
        page=urgent,
    )
    policy = choose_policy(admission)
    metric, *tags = counts.select_heartbeat(policy)
    deleted = f"If {policy} was deleted, no signature is checked. Otherwise " if counts.has_rules else ""
    yield RunbookMonitor(
        "silent",
        "no Kyverno reports the policy" if counts.has_rules else "no Kyverno reports",
        f"max(last_10m):max:{metric}{{{','.join((f'kube_cluster_name:{counts.cluster}', *tags))}}} < 1",
        f"{deleted}Kyverno or its Datadog Agent is down. While Kyverno is down: {effect}",
        UNAVAILABLE,
        page=urgent,
        alert_on_no_data=True,
    )
    on_error = effect if counts.has_rules or not urgent else "In enforced namespaces, these pods are refused."
    yield RunbookMonitor(
        "errors",
        "images cannot be verified",
        f"sum(last_10m):{_add(counts.errors)} > 0",
        f"Kyverno could not evaluate {{{{value}}}} rules in 10 minutes, as when a registry is away. {on_error}",
        UNAVAILABLE,
        page=urgent,
    )
    ended, in_time = (counts.count(DURATIONS, WEBHOOKS, f"upper_bound:{bound}") for bound in ("none", SLOW_S))
    yield RunbookMonitor(
        "slow",
        "Kyverno is near its timeout",
        f"sum(last_30m):default_zero({ended}) - default_zero({in_time}) > 2",
        f"In 30 minutes, {{{{value}}}} calls took over {SLOW_S:g} seconds. After {TIMEOUT_S} seconds: {effect}",
        UNAVAILABLE,
    )


def _watch_verdicts(admission: Admission, counts: Counts) -> Iterator[RunbookMonitor]:
    if enforced := _list_names(admission, "enforce"):
        yield RunbookMonitor(
            "refused",
            "pods are refused",
            # A ReplicaSet tries again after up to 17 minutes.
            f"sum(last_30m):{_add(counts.count_calls('code:400'), counts.count_checks('deny'))} > 0",
            f"In 30 minutes, {{{{value}}}} requests for pods in {enforced} were refused: an image is not signed as the "
            "policy requires, or its signatures could not be read.",
            REFUSED,
            page=True,
        )
    if audited := _list_names(admission, "audit"):
        failed = counts.count_results("fail", policy="audit")
        yield RunbookMonitor(
            "violations",
            "audited pods would be refused",
            f"sum(last_1h):{_add(failed, counts.count_checks('warn'))} > 0",
            f"Pods in {audited} failed {{{{value}}}} checks in an hour. They run, but `enforce` would refuse them.",
            REFUSED,
        )


def _add(*queries: str) -> str:
    """Return the sum of counters, none of which has a series before its first event."""
    return " + ".join(f"default_zero({query})" for query in queries)


def _list_names(admission: Admission, mode: str) -> str:
    return ", ".join(list_namespaces(admission, mode))


def build_slos(admission: Admission, clusters: Sequence[str], routing: Routing) -> dict[str, Any]:
    """Return the SLO file, with two SLOs for each cluster."""
    counted = (Counts(cluster, has_rules(admission)) for cluster in clusters)
    slos = [slo for counts in counted for slo in _build_pair(admission, counts, routing)]
    return {"version": "sightline/v1", "service": SERVICE, "labels": {"team": routing.team}, "slos": slos}


def _build_pair(admission: Admission, counts: Counts, routing: Routing) -> Iterator[dict[str, Any]]:
    subjects = (
        ("availability", "Calls of the API server that Kyverno answered", counts.unanswered, counts.count_calls()),
        ("verification", "Rules that Kyverno could evaluate", counts.errors, counts.count_results()),
    )
    for name, good, errors, total in subjects:
        yield {
            "name": f"{name}-{counts.cluster}",
            "description": f"{good}, whatever the verdict. Otherwise: {_describe_failure(admission)}",
            "objective": 99.5,
            "labels": {"env": counts.cluster},
            "runbook": routing.link(UNAVAILABLE),
            "sli": {"events": {"datadog": {"error_query": errors, "total_query": total}}},
            "alerting": {
                "name": f"Admission{name.title()}",
                # Pods start too seldom for short windows, in which one failure burns fast. The monitors page instead.
                "page_alert": {"disable": True},
                "ticket_alert": {"notify": list(routing.notify)} if routing.notify else {},
            },
            "tests": list(_TESTS),
        }
