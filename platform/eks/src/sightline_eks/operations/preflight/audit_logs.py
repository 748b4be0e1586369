"""Checks that the delivery of `secops` fits the account's trails and subscriptions."""

from collections.abc import Iterator

from sightline_eks.model.spec import Trail
from sightline_eks.operations.live_checks import fail, warn
from sightline_eks.operations.preflight.account import Account
from sightline_eks.operations.readiness.model import Reason

_MAX_TRAILS, _MAX_FILTERS = 5, 2


def check_trail(account: Account, wanted: Trail | None) -> Iterator[Reason]:
    """Yield how `secops.trail` differs from the account's trails, or what speaks against a new one."""
    trails = account.aws.list_items("cloudtrail", "describe_trails", "trailList", includeShadowTrails=True)
    if wanted:
        places = {
            (trail["S3BucketName"], trail.get("S3KeyPrefix") or "", bool(trail.get("IsOrganizationTrail"))): trail
            for trail in trails
        }
        found = places.get((wanted.bucket, wanted.prefix.rstrip("/"), bool(wanted.organization)))
        if found is None:
            yield fail("no trail has the `bucket`, `prefix` and `organization` of `secops.trail`")
        elif found.get("KmsKeyId") and found["KmsKeyId"] != wanted.kms_key:
            yield fail(f"`secops.trail.kms_key` must be {found['KmsKeyId']}")
    elif trails and (pending := account.list_pending(account.env, "CloudTrail::Trail")):
        names = [trail["Name"] for trail in trails]
        if len(names) >= _MAX_TRAILS or pending[0]["TrailName"] in names:
            yield fail(f"the stack cannot add its trail to {', '.join(names)}: name one in `secops.trail`")
        else:
            yield warn(f"AWS bills events that {', '.join(names)} also delivers: name it in `secops.trail`")


def check_subscription(account: Account) -> Iterator[Reason]:
    """Yield whether the cluster's log group lacks room for the subscription."""
    group = f"/aws/eks/{account.env.name}/cluster"
    filters = account.aws.list_items("logs", "describe_subscription_filters", "subscriptionFilters", logGroupName=group)
    if len(filters) >= _MAX_FILTERS and account.list_pending(account.env, "Logs::SubscriptionFilter"):
        yield fail(f"{group} has {len(filters)} subscription filters, and AWS allows {_MAX_FILTERS}")
