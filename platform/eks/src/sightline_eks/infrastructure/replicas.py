"""The templates for the replicas of buckets and keys, because a stack only creates resources in its own region.

Deploy such a template to the second region before the environment's stack, which refers to its bucket. If it has
multi-Region keys, deploy it again afterwards, with that stack's output `COMPONENTReplicaParameters`.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_aws.cloudformation import format_template, replica_template
from sightline_aws.names import identifier
from sightline_eks.infrastructure.needs import describe_host, list_needs, tag_resources

if TYPE_CHECKING:
    from sightline_aws.needs import AwsNeeds
    from sightline_eks.model.fleet import Environment


def render_replicas(env: Environment) -> dict[str, str]:
    """Return `ENV/aws/replicas/COMPONENT.json` for each component with a replicated bucket."""
    return {
        f"{env.name}/aws/replicas/{identifier(needs.component)}.json": _render(env, needs)
        for needs in list_needs(env)
        if needs.replica_region
    }


def _render(env: Environment, needs: AwsNeeds) -> str:
    host = describe_host(env)
    template = replica_template(needs, env.spec.region, host.administration)
    tag_resources(env, template["Resources"])
    known = {"ClusterName": env.name, "KeyAdministrators": ",".join(host.administrators)}
    parameters = {name: template["Parameters"][name] | {"Default": value} for name, value in known.items()}
    template["Parameters"] |= parameters
    return format_template({name: section for name, section in template.items() if section})
