"""Puts the parts of a stack together, and adds the monthly budget."""

from pathlib import Path

import aws_cdk as cdk
from aws_cdk.aws_budgets import CfnBudget

from sightline_eks.infrastructure.names import list_tags
from sightline_eks.infrastructure.regions import WITHOUT_BUDGETS
from sightline_eks.infrastructure.stack import addons
from sightline_eks.infrastructure.stack.access_host import add_access_host
from sightline_eks.infrastructure.stack.base import Stack
from sightline_eks.infrastructure.stack.cluster import add_access_entries, add_cluster
from sightline_eks.infrastructure.stack.dns import add_zones
from sightline_eks.infrastructure.stack.keys import add_logs_key
from sightline_eks.infrastructure.stack.network import add_endpoints, add_flow_logs, add_network, refer_to_network
from sightline_eks.infrastructure.stack.nodes import add_interruption_queue, add_karpenter_role, add_node_groups
from sightline_eks.infrastructure.stack.peering import add_peerings
from sightline_eks.infrastructure.stack.security_groups import add_security_groups
from sightline_eks.infrastructure.stack.transit_gateways import add_transit_gateways
from sightline_eks.model.fleet import STACK_TAG, Environment

_BUDGET_ALERTS = (("ACTUAL", 80), ("ACTUAL", 100), ("FORECASTED", 100))
"""In percent of the budget."""


def synthesize(env: Environment, folder: Path) -> Path:
    """Write the cloud assembly of an environment to a folder, and return the path of its template."""
    app = cdk.App(
        outdir=str(folder),
        analytics_reporting=False,
        auto_synth=False,
        # It takes longer than the synthesis, and `sightline eks check` runs cfn-lint.
        builtin_cloud_formation_validation=False,
        stack_traces=False,
        tree_metadata=False,
        post_cli_context={"aws:cdk:enable-path-metadata": False, "@aws-cdk/core:stackResourceLimit": 0},
    )
    stack = Stack(app, env)
    _add_resources(stack)
    _restrict_target(stack)
    # Another tag changes a group's launch template, and EKS refuses that together with any other change of the group.
    # So a group has only the spec's `tags`, which are part of its name.
    for key, value in list_tags(env).items():
        cdk.Tags.of(stack).add(key, value, exclude_resource_types=["AWS::EKS::Nodegroup"])
    app.synth()
    return folder / stack.template_file


def _add_resources(stack: Stack) -> None:
    logs_key = add_logs_key(stack)
    vpc_id = stack.source.spec.network.vpc_id
    network = refer_to_network(stack, vpc_id) if vpc_id else add_network(stack)
    groups = add_security_groups(stack, network)
    endpoints = []
    if not vpc_id:
        endpoints = add_endpoints(stack, network, groups.ids["endpoints"])
        add_flow_logs(stack, network, logs_key)
        add_peerings(stack, network)
        add_transit_gateways(stack, network)
    add_zones(stack, network)

    cluster = add_cluster(stack, network, groups.ids["control-plane"], logs_key)
    add_access_entries(stack, cluster)
    # A node group is only complete when its nodes are ready, for which they need the network and the CNI. An add-on
    # with a Deployment is only complete when its pods run, for which they need nodes.
    paths = [*network.paths, *groups.rules, *endpoints]
    daemons = addons.add_node_addons(stack, cluster)
    system = add_node_groups(stack, cluster, network, groups.ids["nodes"], after=[*paths, *daemons])
    addons.add_cluster_addons(stack, cluster, after=system)
    add_karpenter_role(stack, cluster)
    add_interruption_queue(stack)

    add_access_host(stack, network, groups.ids["access-host"], after=[*groups.rules, *endpoints])
    _add_budget(stack)


def _restrict_target(stack: Stack) -> None:
    """Refuse another account or region before anything is created."""
    spec = stack.source.spec
    rule = cdk.CfnRule(stack, "Target")
    rule.add_assertion(
        cdk.Fn.condition_equals(cdk.Aws.ACCOUNT_ID, spec.account), f"Deploy this template to the account {spec.account}"
    )
    rule.add_assertion(
        cdk.Fn.condition_equals(cdk.Aws.REGION, spec.region), f"Deploy this template with --region {spec.region}"
    )


def _add_budget(stack: Stack) -> None:
    """Add the budget, where CloudFormation can. It has no fixed name, because other recipients replace it."""
    spec = stack.source.spec
    if spec.region in WITHOUT_BUDGETS:
        return
    recipients = dict.fromkeys(spec.budget.notify)
    subscribers = [CfnBudget.SubscriberProperty(subscription_type="EMAIL", address=address) for address in recipients]
    alerts = [
        CfnBudget.NotificationWithSubscribersProperty(
            notification=CfnBudget.NotificationProperty(
                notification_type=kind, comparison_operator="GREATER_THAN", threshold=share, threshold_type="PERCENTAGE"
            ),
            subscribers=subscribers,
        )
        for kind, share in _BUDGET_ALERTS
    ]
    limit = CfnBudget.SpendProperty(amount=spec.budget.monthly_usd, unit="USD")
    own_costs = {"TagKeyValue": [f"user:{STACK_TAG}${stack.source.prefix}"]} if stack.source.shares_account else None
    CfnBudget(
        stack,
        "Budget",
        budget=CfnBudget.BudgetDataProperty(
            budget_type="COST", time_unit="MONTHLY", budget_limit=limit, cost_filters=own_costs
        ),
        notifications_with_subscribers=alerts if subscribers else None,
    )
