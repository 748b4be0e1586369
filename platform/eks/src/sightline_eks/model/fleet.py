"""All environments with what they share: the one input of rendering."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import TYPE_CHECKING

from sightline_core.diagnostics import Span
from sightline_core.errors import SightlineError
from sightline_core.suggestions import suggestion
from sightline_core.yaml_document import Located
from sightline_eks.model.spec import EnvironmentSpec, Hub, Shared
from sightline_eks.model.subnets import HUB_PORTS, AddressPlan, HubService
from sightline_eks.model.versions import Versions

if TYPE_CHECKING:
    from sightline_aws.needs import AwsNeeds
    from sightline_eks.model.external_hub import ExternalHub
    from sightline_signing.policy.model import Policy

STACK_TAG = "sightline-stack"
"""Tells an environment's resources from the others of its account, which may have the same tag `env`."""


@dataclass(frozen=True, slots=True)
class ImageRef:
    """An image; `digest` is empty while it is unresolved."""

    repository: str
    tag: str
    digest: str = ""

    @property
    def name(self) -> str:
        """`REPOSITORY:TAG`, its key in the lock file."""
        return f"{self.repository}:{self.tag}"

    @property
    def pinned_tag(self) -> str:
        """`TAG@DIGEST`, for charts without a value for the digest."""
        return f"{self.tag}@{self.digest}" if self.digest else self.tag

    @property
    def helm_values(self) -> dict[str, str]:
        """The value `image` of most charts."""
        return {"repository": self.repository, "tag": self.pinned_tag}

    def __str__(self) -> str:
        """Return the reference for a container."""
        return f"{self.repository}:{self.pinned_tag}"


@dataclass(frozen=True, eq=False)
class Environment:
    """An environment of a fleet.

    Args:
        spec: its spec.
        fleet: all environments.
        document: the spec with its positions, for findings.
        outputs: the outputs of its stack; empty until it is deployed.
        needs: the AWS resources of `addons.needs`.
        policy: the file of `signing.policy`, as it is written.
    """

    spec: EnvironmentSpec
    fleet: Fleet = field(repr=False)
    document: Located = field(repr=False)
    outputs: Mapping[str, str]
    needs: tuple[AwsNeeds, ...]
    policy: Policy | None = field(default=None, repr=False)

    @property
    def name(self) -> str:
        """The name of the environment and of its cluster."""
        return self.spec.name

    @cached_property
    def addresses(self) -> AddressPlan:
        """The subnets."""
        return self.spec.network.addresses

    @cached_property
    def admission(self) -> Policy | None:
        """The signing policy with this environment's namespaces; None without `signing`."""
        if self.policy is None or self.spec.signing is None:
            return None
        admission = replace(self.policy.spec.admission, namespaces=self.spec.signing.namespaces)
        return replace(self.policy, spec=replace(self.policy.spec, admission=admission))

    @property
    def prefix(self) -> str:
        """`COMPANY-NAME`: the name of the stack, and the prefix of all fixed names in AWS."""
        return f"{self.fleet.shared.company}-{self.name}"

    @property
    def shares_account(self) -> bool:
        """Whether the specs show that its account has other resources: another environment, or its VPC."""
        accounts = [member.spec.account for member in self.fleet.members]
        return accounts.count(self.spec.account) > 1 or bool(self.spec.network.vpc_id)

    @property
    def may_share_account(self) -> bool:
        """Whether its account can have other resources. A company with a hub elsewhere has accounts already."""
        return self.shares_account or self.fleet.external is not None

    @property
    def tags(self) -> dict[str, str]:
        """The tags of what its stack and its controllers create in AWS."""
        tags = {**self.spec.tags, "env": self.name, "team": self.fleet.shared.team}
        return tags | {STACK_TAG: self.prefix} if self.may_share_account else tags

    @property
    def node_role(self) -> str:
        """The name of the IAM role and of the instance profile of Karpenter's nodes."""
        return f"{self.prefix}-node"

    @property
    def interruption_queue(self) -> str:
        """The name of Karpenter's SQS queue."""
        return f"{self.prefix}-karpenter"

    @property
    def audit_bucket(self) -> str:
        """The name of the bucket that `secops` creates."""
        return self.bucket_name("audit")

    def subnet_name(self, purpose: str, zone: str) -> str:
        """Return the tag `Name` of a subnet; `purpose` is a field of `AddressPlan`."""
        return f"{self.prefix}-{purpose.replace('_', '-')}-{zone}"

    def bucket_name(self, purpose: str) -> str:
        """Return the name of a bucket; `purpose` has up to 8 characters."""
        return f"{self.prefix}-{purpose}-{self.spec.account}"


@dataclass(frozen=True, slots=True)
class Member:
    """What was read for one environment; see `Environment`."""

    spec: EnvironmentSpec
    document: Located
    outputs: Mapping[str, str] = field(default_factory=dict)
    needs: tuple[AwsNeeds, ...] = ()
    policy: Policy | None = None


@dataclass(frozen=True, eq=False)
class Fleet:
    """The hub and the environments that it manages.

    Args:
        members: the hub, unless it is elsewhere, then the others by name.
        shared: the hub's section `hub`, or the same fields of a hub elsewhere.
        versions: the table of versions.
        vault: the user's part of Vault's spec; an empty mapping with a hub elsewhere.
        digests: the lock file: digests by `REPOSITORY:TAG`.
        ca: the certificate of the hub's CA in PEM; empty until the hub is bootstrapped. With a hub elsewhere, Vault's.
        external: the hub elsewhere; None if an environment is the hub.
    """

    members: tuple[Member, ...]
    shared: Shared
    versions: Versions
    vault: Located
    digests: Mapping[str, str] = field(default_factory=dict)
    ca: str = ""
    external: ExternalHub | None = None

    @cached_property
    def environments(self) -> tuple[Environment, ...]:
        """The hub, unless it is elsewhere, then the others by name."""
        return tuple(
            Environment(member.spec, self, member.document, member.outputs, member.needs, member.policy)
            for member in self.members
        )

    @property
    def hub(self) -> Environment:
        """The environment that is the hub.

        Raises:
            LookupError: The hub is elsewhere; test `external` first.
        """
        if self.external:
            raise LookupError("no environment is the hub")
        return self.environments[0]

    @property
    def spokes(self) -> tuple[Environment, ...]:
        """All environments but the hub."""
        return self.environments if self.external else self.environments[1:]

    @property
    def internal_domain(self) -> str:
        """The private zone of the hub's services; empty with a hub elsewhere."""
        return self.shared.internal_domain if isinstance(self.shared, Hub) else ""

    def locate_shared(self, name: str) -> Span:
        """Return the position of a field of `shared`."""
        return self.external.document.span_of((name,)) if self.external else self.hub.document.span_of(("hub", name))

    def select(self, names: Sequence[str]) -> tuple[Environment, ...]:
        """Return the named environments in the given order; all if there are no names.

        Raises:
            SightlineError: A name is unknown.
        """
        known = {environment.name: environment for environment in self.environments}
        for name in names:
            if name not in known:
                fix = suggestion(name, known, f"use one of {', '.join(known)}")
                raise SightlineError(f"unknown environment `{name}`", where="--env", help=fix)
        return tuple(known[name] for name in dict.fromkeys(names)) or self.environments

    def host(self, service: HubService) -> str:
        """Return the DNS name of a hub service, which resolves in the VPC of each environment."""
        if self.external:
            return self.external.find_service(service).address.host
        return f"{service}.{self.internal_domain}"

    def port(self, service: HubService) -> int:
        """Return the port at which the spokes reach a hub service."""
        return self.external.find_service(service).address.port if self.external else HUB_PORTS[service]

    def image(self, name: str) -> ImageRef:
        """Return an image of the table of versions."""
        entry = self.versions.images[name]
        return self._pin(entry.repository, entry.tag)

    def own_image(self, name: str) -> ImageRef:
        """Return an image of `make images`, such as `storefront`."""
        return self._pin(f"{self.shared.registry}/sightline-{name}", self.shared.release)

    def _pin(self, repository: str, tag: str) -> ImageRef:
        return ImageRef(repository, tag, self.digests.get(f"{repository}:{tag}", ""))
