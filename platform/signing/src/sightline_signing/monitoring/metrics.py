"""The series of admission as the Datadog Agent sends them, and the options of its checks.

The API server's metrics tell what happened to a request, also while Kyverno is away, and Kyverno's tell why. The
Agent's checks are `kube_apiserver_metrics` and `kyverno`: https://github.com/DataDog/integrations-core
"""

from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from sightline_signing.admission.policies import PREFIX, TIMEOUT_S
from sightline_signing.admission.versions import CLUSTER_POLICY, list_kinds

if TYPE_CHECKING:
    from sightline_signing.policy.spec import Admission

CALLS = "kube_apiserver.apiserver_admission_webhook_request_total.count"
DURATIONS = "kube_apiserver.admission_webhook_admission_latencies_seconds.count"
CHECKS = "kube_apiserver.validating_admission_policy_checks.count"
RESULTS = "kyverno.policy.results.count"
RULES = "kyverno.policy.rule.info"
IMAGE_RESULTS = "kyverno.image_policy.results.count"
INFO = "kyverno.info"

WEBHOOKS = "name:*.kyverno.svc-*"
"""Kyverno's webhooks for pods. Those for its own objects end with `svc`."""
SLOW_S = max(bound for bound in (2.5, 10.0, 25.0) if bound < TIMEOUT_S)
"""The API server's last bucket before the timeout."""

API_SERVER_OPTIONS: dict[str, Any] = {
    "send_distribution_counts_as_monotonic": True,
    "metrics": [
        # The check has this one, but drops the first value of a new series, and a first failure starts one.
        {"apiserver_admission_webhook_request_total": CALLS.partition(".")[2]},
        {"apiserver_validating_admission_policy_check_total": CHECKS.partition(".")[2]},
    ],
}
"""What the instance of `kube_apiserver_metrics` needs beyond its defaults."""


def has_rules(admission: Admission) -> bool:
    """Whether Kyverno reports `RESULTS` and `RULES`, which it does only for a ClusterPolicy."""
    return CLUSTER_POLICY in list_kinds(admission)


def build_kyverno_options(admission: Admission) -> dict[str, Any]:
    """Return what the instance of `kyverno` needs beyond its defaults."""
    extra = [{"kyverno_image_validating_policy_results": "image_policy.results"}, {"kyverno_info": "info"}]
    return {} if has_rules(admission) else {"extra_metrics": extra}


@dataclass(frozen=True, slots=True)
class Counts:
    """The queries for what happens in a cluster."""

    cluster: str
    has_rules: bool = True

    def count(self, metric: str, *tags: str) -> str:
        """Return the query for the sum of a counter."""
        return f"sum:{metric}{{{','.join((f'kube_cluster_name:{self.cluster}', *tags))}}}.as_count()"

    def count_calls(self, *tags: str) -> str:
        """Return the query for the API server's calls of Kyverno."""
        return self.count(CALLS, WEBHOOKS, *tags)

    def select_results(self, policy: str, result: str = "") -> tuple[str, ...]:
        """Return the metric and the tags for Kyverno's results of a policy."""
        metric, prefix = (RESULTS, "rule_") if self.has_rules else (IMAGE_RESULTS, "")
        series = (metric, f"policy_name:{policy}", f"{prefix}execution_cause:admission_request")
        return (*series, f"{prefix}result:{result}") if result else series

    def select_heartbeat(self, policy: str) -> tuple[str, ...]:
        """Return the metric and the tags of a gauge that is 1 while Kyverno runs: with the policy, if it tells."""
        return (RULES, f"policy_name:{policy}") if self.has_rules else (INFO,)

    def count_results(self, result: str = "", policy: str = "*") -> str:
        """Return the query for the results of rules; `policy` is the end of a policy's name."""
        return self.count(*self.select_results(f"{PREFIX}-{policy}", result))

    def count_checks(self, action: str) -> str:
        """Return the query for the pods that the API server itself denies, or warns of."""
        return self.count(CHECKS, f"policy:{PREFIX}-*", f"enforcement_action:{action}")

    @property
    def unanswered(self) -> str:
        """The calls without a verdict, whether they failed open or closed. A refusal has the code 400."""
        return self.count_calls("!code:200", "!code:400")

    @property
    def errors(self) -> str:
        """The rules that Kyverno could not evaluate."""
        return self.count_results("error")
