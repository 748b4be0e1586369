"""Compares quotas with what the account uses, plus what all environments in it will add."""

import re
from collections.abc import Callable, Iterator
from dataclasses import dataclass

from sightline_core.errors import SightlineError
from sightline_core.typed_values import pick
from sightline_eks.infrastructure.names import name_resource
from sightline_eks.model.component import Json
from sightline_eks.model.fleet import Environment
from sightline_eks.operations.aws_reader import read_tags
from sightline_eks.operations.live_checks import Check, fail, passed, unknown, warn
from sightline_eks.operations.preflight.account import Account
from sightline_eks.operations.readiness.model import Reason


@dataclass(frozen=True, slots=True)
class Quota:
    """A quota of Service Quotas. `exceed` makes the reason if it is too low."""

    name: str
    service: str
    code: str
    exceed: Callable[[str], Reason] = fail

    def compare(self, account: Account, used: int, needed: int, place: str = "") -> Reason:
        """Return whether there is room for `needed` more."""
        if not needed:
            return passed(f"{self.name}{place}: no more are needed")
        tenants = [env for env in account.tenants if self is not _SPOT or env.spec.karpenter.spot]
        limit, names = self._read_limit(account), " and ".join(env.name for env in tenants)
        text = f"{self.name}{place}: {used} in use and {needed} for {names}, of {limit} ({self.service} {self.code})"
        return passed(text) if used + needed <= limit else self.exceed(text)

    def _read_limit(self, account: Account) -> int:
        # Some quotas have only a default until they are raised.
        for operation in ("get_service_quota", "get_aws_default_service_quota"):
            answer = account.aws.get("service-quotas", operation, ServiceCode=self.service, QuotaCode=self.code)
            if (value := pick(answer, "Quota", "Value")) is not None:
                return int(value)
        raise SightlineError(f"Service Quotas has no value for {self.code}")


_STANDARD = Quota("On-Demand vCPUs", "ec2", "L-1216C47A")
_FAMILIES = {
    _STANDARD: re.compile(r"([acdhimrtz]|im|is)[0-9]"),
    Quota("On-Demand vCPUs of G and VT", "ec2", "L-DB2E81BA"): re.compile(r"(gr?|vt)[0-9]"),
    Quota("On-Demand vCPUs of P", "ec2", "L-417A185B"): re.compile(r"p[0-9]"),
}
_SPOT = Quota("Spot vCPUs", "ec2", "L-34B43A08", warn)  # Karpenter falls back to On-Demand.
_CLUSTERS = Quota("clusters", "eks", "L-1194D53C")
_ADDRESSES = Quota("Elastic IPs", "ec2", "L-0263D0A3")
_NAT_GATEWAYS = Quota("NAT gateways", "vpc", "L-FE5A380F")
_VPCS = Quota("VPCs", "vpc", "L-F678F1CE")
_INTERNET_GATEWAYS = Quota("internet gateways", "vpc", "L-A4707A72")


def list_checks(env: Environment) -> Iterator[Check[Account]]:
    """Yield the checks of the quotas that an environment uses."""
    yield Check("quotas", _STANDARD.name, _check_on_demand)
    if env.spec.karpenter.spot:
        yield Check("quotas", _SPOT.name, _check_spot)
    yield Check("quotas", _CLUSTERS.name, _check_clusters)
    if not env.spec.network.vpc_id:
        yield Check("quotas", "VPCs and internet gateways", _check_vpcs)
        yield Check("quotas", _ADDRESSES.name, _check_addresses)
        yield Check("quotas", _NAT_GATEWAYS.name, _check_nat_gateways)


def _check_on_demand(account: Account) -> Iterator[Reason]:
    machines = [machine for env in account.tenants for machine in _list_machines(account, env)]
    for quota, family in _FAMILIES.items():
        needed = sum(env.spec.karpenter.cpu_limit for env in account.tenants) if quota is _STANDARD else 0
        for types, count in machines:
            needed += count * max((_count_cpus(account, name) for name in types if family.match(name)), default=0)
        if needed:
            yield quota.compare(account, _count_foreign_cpus(account, family, None), needed)
    for types, count in machines:
        for name in types:
            if count and not any(family.match(name) for family in _FAMILIES.values()):
                yield unknown(f"the quota of vCPUs for {name}")


def _check_spot(account: Account) -> Iterator[Reason]:
    needed = sum(env.spec.karpenter.cpu_limit for env in account.tenants if env.spec.karpenter.spot)
    yield _SPOT.compare(account, _count_foreign_cpus(account, _FAMILIES[_STANDARD], "spot"), needed)


def _check_clusters(account: Account) -> Iterator[Reason]:
    used = len(account.aws.list_items("eks", "list_clusters", "clusters"))
    yield _CLUSTERS.compare(account, used, _count_pending(account, "EKS::Cluster"))


def _check_vpcs(account: Account) -> Iterator[Reason]:
    for quota, noun, kind in ((_VPCS, "vpcs", "VPC"), (_INTERNET_GATEWAYS, "internet_gateways", "InternetGateway")):
        used = sum(item["OwnerId"] == account.env.spec.account for item in account.aws.describe(noun))
        yield quota.compare(account, used, _count_pending(account, f"EC2::{kind}"))


def _check_addresses(account: Account) -> Iterator[Reason]:
    # Those of a company's own pool do not count, nor those that AWS manages for a load balancer.
    used = sum(
        address.get("PublicIpv4Pool", "amazon") == "amazon" and not address.get("ServiceManaged")
        for address in account.aws.describe("addresses")
    )
    yield _ADDRESSES.compare(account, used, _count_pending(account, "EC2::EIP"))


def _check_nat_gateways(account: Account) -> Iterator[Reason]:
    zones = {subnet["SubnetId"]: subnet["AvailabilityZone"] for subnet in account.aws.describe("subnets")}
    gateways = [item for item in account.aws.describe("nat_gateways") if item["State"] not in {"deleted", "failed"}]
    for zone in account.env.spec.zones[: account.env.spec.network.nat_gateways]:
        subnet = {"Ref": name_resource("public", "subnet", zone[-1])}
        pending = [item for env in account.tenants for item in account.list_pending(env, "EC2::NatGateway")]
        used = sum(zones.get(gateway.get("SubnetId")) == zone for gateway in gateways)
        yield _NAT_GATEWAYS.compare(account, used, sum(item["SubnetId"] == subnet for item in pending), f" in {zone}")


def _count_pending(account: Account, kind: str) -> int:
    return sum(len(account.list_pending(env, kind)) for env in account.tenants)


def _list_machines(account: Account, env: Environment) -> Iterator[tuple[tuple[str, ...], int]]:
    """Yield the possible types and the number of the instances that a stack starts."""
    for group in env.spec.node_groups:
        yield group.instance_types, group.min_size
    for host in account.list_declared(env, "EC2::Instance").values():
        yield (host["InstanceType"],), 1


def _count_cpus(account: Account, instance_type: str) -> int:
    if entries := account.aws.describe("instance_types", instance_type=[instance_type]):
        return int(entries[0]["VCpuInfo"]["DefaultVCpus"])
    raise SightlineError(f"EC2 does not know the size of {instance_type}")


def _count_foreign_cpus(account: Account, family: re.Pattern[str], lifecycle: str | None) -> int:
    """Return the vCPUs that run outside the environments, whose own are counted from their specs."""
    running = [{"Name": "instance-state-name", "Values": ["pending", "running"]}]
    reservations = account.aws.list_items("ec2", "describe_instances", "Reservations", Filters=running)
    instances = [item for entry in reservations for item in entry["Instances"] if not _is_ours(account, item)]
    types = [instance["InstanceType"] for instance in instances if instance.get("InstanceLifecycle") == lifecycle]
    return sum(_count_cpus(account, name) for name in types if family.match(name))


def _is_ours(account: Account, instance: Json) -> bool:
    for env in account.tenants:
        created = account.list_created(env)
        is_node = "Cluster" in created and f"kubernetes.io/cluster/{env.name}" in read_tags(instance)
        if is_node or instance["InstanceId"] in created.values():
            return True
    return False
