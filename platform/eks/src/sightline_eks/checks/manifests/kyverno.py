"""The rule for Kyverno and its policies."""

from collections.abc import Iterator
from typing import TYPE_CHECKING

from sightline_core.rules import Finding, rule
from sightline_eks.checks.expectations import EMPTY, NOT_OFF, OFF, flag, require
from sightline_eks.checks.readers.environment_json import name_object
from sightline_eks.checks.readers.yaml_node import Node
from sightline_eks.components.kyverno.values import NAME, select_namespaces
from sightline_eks.render.environment_json import hash_policy

if TYPE_CHECKING:
    from sightline_eks.checks.readers.rendered_env import Rendered

_EXCEPTIONS = "excludeGroups excludeUsernames excludeRoles excludeClusterRoles matchConditions resourceFilters"
_FILTERS = "resourceFiltersInclude resourceFiltersIncludeNamespaces webhooks.objectSelector"


@rule(
    "EKS243",
    "admission is weakened",
    "The admission policies are those of the signing policy. Kyverno's webhooks are for exactly the checked "
    "namespaces: with fewer, pods would pass, and with more, the add-ons would wait for Kyverno. It makes no "
    "exception for a user or an object, and does not ignore failures.",
    fix="Restore the setting. Change `signing` in the spec, or its policy, instead.",
)
def check_admission(env: Rendered) -> Iterator[Finding]:
    """Compare the policies with their digests in `environment.json`, and check the values of Kyverno."""
    if (declared := env.summary.signing) is None:
        return
    for manifest in env.bundle.manifests:
        node, name = Node.of_object(manifest), name_object(manifest)
        if name in declared.policies and declared.policies[name] != hash_policy(node.value):
            yield flag(node["spec"], "is not what the signing policy gives", "change the policy, and render again")
    wanted = {
        "config.create": NOT_OFF,
        "config.webhooks.namespaceSelector": select_namespaces(declared.namespaces),
        **{f"config.{name}": EMPTY for name in f"{_EXCEPTIONS} {_FILTERS}".split()},
        "admissionController.container.extraArgs": EMPTY,
        "admissionController.featuresOverride": EMPTY,
        "features.autoUpdateWebhooks.enabled": NOT_OFF,
        "features.forceFailurePolicyIgnore.enabled": OFF,
        "features.policyExceptions.enabled": OFF,
        "features.tuf.mirror": declared.tuf_mirror or EMPTY,
    }
    yield from require(env.values[NAME], wanted) if NAME in env.values else ()
