"""A hub that exists elsewhere: a Vault and an Argo CD that others run, each given by its address and its CA."""

import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from ipaddress import IPv4Address
from typing import Annotated, Literal

from sightline_core.spec import Doc, Parsed, ParseError, Pattern, Range, spec_class
from sightline_core.yaml_document import Located
from sightline_eks.model.field_types import DNS_LABEL, Cidr, Label
from sightline_eks.model.remote_hosts import find_port
from sightline_eks.model.spec import Shared
from sightline_eks.model.subnets import HubService, is_public

VERSION = "sightline/eks-hub/v1"
OWNERS_FOLDER = "hub"
"""The folder below the rendered one with the files that the owners of Vault and Argo CD apply."""
SECTIONS: dict[HubService, str] = {"vault": "vault", "argocd-agent": "argocd"}
"""The section of each service in the spec."""
HTTPS_URL = r"https://[A-Za-z0-9.-]+(:[0-9]{1,5})?(/[A-Za-z0-9._~-]+)*/?"

_VAULT_PATH = "[A-Za-z0-9_][A-Za-z0-9_.-]*(/[A-Za-z0-9_][A-Za-z0-9_.-]*)*"
_ADDRESS = re.compile(rf"(?P<host>(?:{DNS_LABEL}\.)+{DNS_LABEL})(?::(?P<port>[0-9]{{1,5}}))?", re.ASCII | re.IGNORECASE)


@dataclass(frozen=True, slots=True)
class Address:
    """A DNS name in lower case or an IPv4 address, and a TCP port."""

    host: str
    port: int

    @property
    def is_numeric(self) -> bool:
        """Whether `host` is an IPv4 address. No DNS name ends with a number."""
        return self.host.rpartition(".")[2].isdecimal()

    def __str__(self) -> str:
        """Return `HOST:PORT`."""
        return f"{self.host}:{self.port}"


def _parse_address(text: str) -> Address:
    match = _ADDRESS.fullmatch(text)
    if match is None:
        raise ParseError("the address must be a full DNS name or an IPv4 address, with a port and nothing else")
    port = find_port(text)
    if port is None:
        raise ParseError(f"invalid port {match['port']}")
    address = Address(match["host"].lower(), port)
    if address.is_numeric:
        try:
            IPv4Address(address.host)
        except ValueError as error:
            raise ParseError(f"invalid IPv4 address: {error}") from error
    return address


def _parse_url(text: str) -> Address:
    if not text.startswith("https://"):
        raise ParseError("the address must begin with https://")
    return _parse_address(text.removeprefix("https://").removesuffix("/"))


_WORD, _HOST = "[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?", rf"{DNS_LABEL}(\.{DNS_LABEL})*"
METADATA_KEY = re.compile(f"({_HOST}/)?{_WORD}")
"""The key of a label or an annotation."""
_Value = Annotated[str, Pattern(f"({_WORD})?", help="use up to 63 letters, digits, -, _ and .")]
_Host = Annotated[str, Pattern(_HOST, help="write the name of a Service, without a port")]
_Redis = Annotated[str, Pattern(_HOST + ":[1-9][0-9]{0,4}", help="write argocd-redis:6379")]
CaFile = Annotated[str, Doc("The file with the certificate of its CA in PEM, relative to this one.")]
Networks = Annotated[
    tuple[Cidr, ...], Range(least=1), Doc("The networks that its name resolves to; 0.0.0.0/0 is any public address.")
]
VaultPath = Annotated[str, Pattern(_VAULT_PATH, help="write a path without a slash at either end: teams/platform")]
OptionalPath = Annotated[str, Pattern(f"({_VAULT_PATH})?", help='write a path without a slash at either end, or ""')]
PolicyName = Annotated[str, Pattern("[a-z0-9_][a-z0-9_.:/@-]*", help="write a name as `vault policy list` prints it")]
AccountName = Annotated[str, Pattern(rf"{DNS_LABEL}(\.{DNS_LABEL})*", help="write the name of one service account")]


@spec_class
class ApplicationRole:
    """A role for service accounts of an application. It reads the application's folder of the KV store."""

    environment: Label
    application: Label
    name: Annotated[Label | None, Doc("Default: that of the application.")] = None
    service_accounts: Annotated[tuple[AccountName, ...], Range(least=1), Doc("Default: the role's name.")] = ()
    policies: Annotated[tuple[PolicyName, ...], Doc("Further policies that you manage in Vault.")] = ()

    @property
    def role_name(self) -> str:
        """`name`, or its default."""
        return self.name or self.application

    @property
    def accounts(self) -> tuple[str, ...]:
        """`service_accounts`, or its default."""
        return self.service_accounts or (self.role_name,)


@spec_class
class ExternalVault:
    """A Vault that exists. Without `ca`, its certificate must be from a public CA."""

    address: Annotated[
        Address,
        Parsed(_parse_url, help="write https://vault.acme.com:8200"),
        Doc("The URL that pods use, as https://HOST:PORT. The port is 443 by default."),
    ]
    networks: Networks
    ca: Annotated[str, Doc("The PEM file with its CA, relative to this one; default: public CAs.")] = ""
    namespace: Annotated[OptionalPath, Doc("A namespace of Vault Enterprise or HCP Vault.")] = ""
    mount: Annotated[VaultPath, Doc("A KV store of version 2 that Vault has already.")] = "secret"
    prefix: Annotated[OptionalPath, Doc("The folder in `mount` with a folder for each environment.")] = "sightline"
    auth_prefix: Annotated[
        Label, Doc("The auth method is auth/AUTH_PREFIX-ENV, and a policy is AUTH_PREFIX-ENV.ROLE.")
    ] = "sightline"
    keys_url: Annotated[
        str,
        Pattern(HTTPS_URL, help="write the URL of a folder: https://keys.acme.com/eks"),
        Doc("If Vault cannot reach the issuers: a folder with a current copy of their keys, as ENVIRONMENT.json."),
    ] = ""
    keys_ca: Annotated[str, Doc("The file with the CA that Vault trusts when it fetches the keys.")] = ""
    roles: Annotated[tuple[ApplicationRole, ...], Doc("They replace an application's default role.")] = ()


@spec_class
class ExternalArgoCd:
    """An Argo CD that exists, and the principal beside it, which the agents call."""

    address: Annotated[
        Address,
        Parsed(_parse_address, help="write argocd-agent.acme.com:443"),
        Doc("The principal's HOST:PORT, not the web interface's. The port is 443 by default."),
    ]
    ca: CaFile
    networks: Networks
    namespace: Annotated[Label, Doc("The namespace of that Argo CD.")] = "argocd"
    principal: Annotated[Literal["install", "existing"], Doc("Whether to install a principal beside it.")] = "install"
    labels: Annotated[Mapping[str, _Value], Doc("Further labels of Applications and projects.")] = field(
        default_factory=dict
    )
    service_type: Annotated[
        Literal["LoadBalancer", "NodePort", "ClusterIP"],
        Doc("That of a new principal's Service. NodePort and ClusterIP need a proxy that passes TLS through."),
    ] = "LoadBalancer"
    service_annotations: Annotated[
        Mapping[str, str],
        Doc("Those of that Service. Without your cloud's annotation, its load balancer is usually public."),
    ] = field(default_factory=dict)
    allow_from: Annotated[
        tuple[Cidr, ...],
        Doc(
            "The networks that may reach its load balancer; default: the clusters' VPCs if `networks` is private, "
            "otherwise all addresses."
        ),
    ] = ()
    redis: Annotated[_Redis | None, Doc("Argo CD's Redis, if a new principal is to be its proxy.")] = None
    redis_secret: Annotated[Label, Doc("Has the password of `redis`.")] = "argocd-redis"  # noqa: S105 - a name
    ca_secret: Annotated[Label, Doc("Has an existing principal's CA.")] = "argocd-agent-ca"  # noqa: S105 - a name
    resource_proxy: Annotated[_Host, Doc("The host of an existing principal's proxy.")] = "argocd-agent-resource-proxy"

    @property
    def installs_principal(self) -> bool:
        """Whether the owner's files have a principal."""
        return self.principal == "install"

    @property
    def is_public(self) -> bool:
        """Whether the agents may reach the principal over the internet."""
        return any(map(is_public, self.networks))


@spec_class
class ExternalHubSpec(Shared):
    """What all environments share, if none of them is the hub."""

    vault: ExternalVault = field(kw_only=True)
    argocd: ExternalArgoCd = field(kw_only=True)


@dataclass(frozen=True, slots=True)
class ExternalHub:
    """What was read for a hub elsewhere.

    Args:
        vault: the section `vault`.
        argocd: the section `argocd`.
        document: the whole spec with its positions, for findings.
        vault_ca: the certificates of `vault.ca` in PEM; empty while the file is missing.
        argocd_ca: those of `argocd.ca`, likewise.
        keys_ca: those of `vault.keys_ca`, likewise.
    """

    vault: ExternalVault
    argocd: ExternalArgoCd
    document: Located = field(repr=False)
    vault_ca: str = ""
    argocd_ca: str = ""
    keys_ca: str = ""

    def find_service(self, service: HubService) -> ExternalVault | ExternalArgoCd:
        """Return the section of a service."""
        return self.vault if service == "vault" else self.argocd
