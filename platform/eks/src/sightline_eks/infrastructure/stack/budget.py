"""The monthly budget of the account."""

from __future__ import annotations

from typing import TYPE_CHECKING

from aws_cdk.aws_budgets import CfnBudget

from sightline_eks.infrastructure.regions import WITHOUT_BUDGETS

if TYPE_CHECKING:
    from sightline_eks.infrastructure.stack.base import Stack

_ALERTS = (("ACTUAL", 80), ("ACTUAL", 100), ("FORECASTED", 100))
"""In percent of the budget."""


def add_budget(stack: Stack) -> None:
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
        for kind, share in _ALERTS
    ]
    limit = CfnBudget.SpendProperty(amount=spec.budget.monthly_usd, unit="USD")
    CfnBudget(
        stack,
        "Budget",
        budget=CfnBudget.BudgetDataProperty(budget_type="COST", time_unit="MONTHLY", budget_limit=limit),
        notifications_with_subscribers=alerts if subscribers else None,
    )
