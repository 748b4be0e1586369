"""An account as the checks see it: what the stacks have created, what they will create, and the cluster's subnets."""

import json
from collections.abc import Callable
from ipaddress import IPv4Network
from typing import get_args

from sightline_core.errors import SightlineError
from sightline_eks.infrastructure.names import name_resource
from sightline_eks.model.component import Json
from sightline_eks.model.fleet import Environment
from sightline_eks.model.subnets import Purpose
from sightline_eks.operations.aws_reader import AwsReader

_GONE = {"CREATE_FAILED", "DELETE_COMPLETE", "DELETE_SKIPPED"}


class Account:
    """The account of an environment. `render` returns a template. All reads may raise `SightlineError`."""

    def __init__(self, env: Environment, aws: AwsReader, render: Callable[[Environment], str]) -> None:
        self.env = env
        self.aws = aws
        self._render = render
        self._resources: dict[str, Json] = {}

    @property
    def tenants(self) -> list[Environment]:
        """The environments in this account and region, this one included."""
        place = (self.env.spec.account, self.env.spec.region)
        members = (self.env if env.name == self.env.name else env for env in self.env.fleet.environments)
        return [env for env in members if (env.spec.account, env.spec.region) == place]

    def list_declared(self, env: Environment, kind: str) -> dict[str, Json]:
        """Return the properties of a template's resources of a type, such as `EC2::EIP`, by logical ID."""
        if env.name not in self._resources:
            self._resources[env.name] = json.loads(self._render(env))["Resources"]
        resources = self._resources[env.name].items()
        return {name: entry.get("Properties", {}) for name, entry in resources if entry["Type"] == f"AWS::{kind}"}

    def list_created(self, env: Environment) -> dict[str, str]:
        """Return the physical IDs of a stack's resources by logical ID; none before it is deployed."""
        resources = self.aws.list_items(
            "cloudformation", "list_stack_resources", "StackResourceSummaries", StackName=env.prefix
        )
        return {
            resource["LogicalResourceId"]: resource["PhysicalResourceId"]
            for resource in resources
            if resource.get("PhysicalResourceId") and resource["ResourceStatus"] not in _GONE
        }

    def list_pending(self, env: Environment, kind: str) -> list[Json]:
        """Return the properties of the resources of a type that a stack has yet to create."""
        created = self.list_created(env)
        return [properties for name, properties in self.list_declared(env, kind).items() if name not in created]

    def find_vpc_id(self) -> str:
        """Return the ID of the VPC; empty if the stack has yet to create it."""
        return self.env.spec.network.vpc_id or self.list_created(self.env).get("Vpc", "")

    def list_in_vpc(self, noun: str) -> list[Json]:
        """Return the VPC's objects of a kind, such as `route_tables`."""
        return self.aws.describe(noun, vpc_id=[self.find_vpc_id()])

    def read_vpc(self) -> Json:
        """Return the VPC."""
        if vpcs := self.list_in_vpc("vpcs"):
            return vpcs[0]
        raise SightlineError(f"{self.find_vpc_id()} was not found")

    def is_shared(self) -> bool:
        """Return whether another account owns the VPC, whose gateways and endpoints are then hidden."""
        return bool(self.read_vpc()["OwnerId"] != self.env.spec.account)

    def index_subnets(self) -> dict[str, Json]:
        """Return all subnets of the VPC by ID."""
        return {subnet["SubnetId"]: subnet for subnet in self.list_in_vpc("subnets")}

    def list_subnet_ids(self) -> dict[Purpose, list[str]]:
        """Return the subnets that the spec names, or that the stack has created."""
        spec = self.env.spec
        if spec.network.vpc_id:
            return {purpose: spec.network.subnets.list_ids(purpose) for purpose in spec.network.subnets.by_purpose}
        created, ids = self.list_created(self.env), {}
        for purpose in get_args(Purpose):
            names = [name_resource(purpose, "subnet", zone[-1]) for zone in spec.zones]
            ids[purpose] = [created[name] for name in names if name in created]
        return ids

    def list_subnets(self, purpose: Purpose) -> list[Json]:
        """Return those of a purpose's subnets that exist."""
        subnets = self.index_subnets()
        return [subnets[name] for name in self.list_subnet_ids()[purpose] if name in subnets]

    def expand_prefix_list(self, name: str) -> list[IPv4Network]:
        """Return the IPv4 networks of a managed prefix list."""
        entries = self.aws.list_items("ec2", "get_managed_prefix_list_entries", "Entries", PrefixListId=name)
        return [IPv4Network(entry["Cidr"]) for entry in entries if ":" not in entry["Cidr"]]
