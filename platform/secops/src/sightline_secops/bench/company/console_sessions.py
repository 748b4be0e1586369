"""Harmless visits to AWS's console, whose pages make many reads at once."""

from typing import TYPE_CHECKING

from sightline_secops.bench.company.roster import PEOPLE
from sightline_secops.bench.company.steps import Task, aws

if TYPE_CHECKING:
    from sightline_secops.bench.company.script_player import Stage

EVENTS_PER_SESSION = 5000
"""So few that most are a person's first visit to their pages, which is the hard case."""


def _load(verb: str, nouns: str, pool: str = "") -> Task:
    times = 8 if pool else 1.5
    return tuple(aws(verb + noun, pool, times=times, chance=0.9, gap=0.1, console=True) for noun in nouns.split())


_FRAME = _load("health:Describe", "EventAggregates") + _load("notifications:List", "NotificationHubs")
_HOME = _load("ce:Get", "CostAndUsage CostForecast") + _load("securityhub:Describe", "Hub")
_PAGES = (
    _load("ec2:Describe", "AccountAttributes Addresses AvailabilityZones Hosts KeyPairs PlacementGroups Snapshots")
    + _load("ec2:Describe", "Instances InstanceStatus InstanceTypes Regions SecurityGroups Tags Volumes VolumeStatus")
    + _load("elasticloadbalancing:Describe", "LoadBalancers")
    + _load("monitoring:Describe", "Alarms"),
    _load("ec2:Describe", "Vpcs Subnets RouteTables InternetGateways NatGateways NetworkAcls DhcpOptions VpcEndpoints"),
    _load("s3:List", "Buckets AccessPoints") + _load("s3:GetBucket", "Acl PolicyStatus PublicAccessBlock", "bucket"),
    _load("iam:List", "AccountAliases Users Groups Roles Policies MFADevices AccessKeys")
    + _load("iam:Get", "Role RolePolicy", "role")
    + _load("organizations:Describe", "Organization"),
    _load("rds:Describe", "DBInstances DBClusters DBSnapshots DBSubnetGroups Events PendingMaintenanceActions"),
    _load("eks:List", "Clusters Nodegroups Addons Updates FargateProfiles") + _load("eks:Describe", "Cluster Addon"),
    _load("cloudtrail:", "DescribeTrails GetTrailStatus GetEventSelectors ListEventDataStores LookupEvents"),
    _load("secretsmanager:", "ListSecrets") + _load("secretsmanager:", "DescribeSecret GetResourcePolicy", "secret"),
)


def visit_console(stage: Stage) -> None:
    """Somebody at work opens the home page and up to four others, of which one in ten is denied."""
    stage.cast.clear()
    actor, random = stage.pick(*PEOPLE), stage.random
    stage.begin(actor, "working")
    for page in (_HOME, *random.sample(_PAGES, random.randint(1, 4))):
        denied = random.random() < 0.1
        stage.play(actor, *_FRAME, *(step._replace(outcome="denied") if denied else step for step in page))
        stage.wait(5, 120)
