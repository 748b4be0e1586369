"""How clients reach the shop and the applications: host, certificate and the load balancer's security group."""

from dataclasses import dataclass
from typing import TYPE_CHECKING

from sightline_eks.model.remote_hosts import is_in_zone

if TYPE_CHECKING:
    from sightline_core.yaml_document import Path
    from sightline_eks.model.spec import Application, EnvironmentSpec, Shop

ALB_ANNOTATION = "alb.ingress.kubernetes.io/"


@dataclass(frozen=True, slots=True)
class Frontend:
    """The shop or an application, with its path in the spec."""

    name: str
    settings: Shop | Application
    at: Path = ()

    @property
    def public_choices(self) -> tuple[bool, ...]:
        """Whether its load balancer may face the internet. An application that declares nothing may have both."""
        return (self.settings.public,) if self.settings.host or self.settings.allow_from else (False, True)

    def name_group(self, *, public: bool) -> str:
        """Return its load balancer's group. With `allow_from` it has its own, so that no other Ingress is opened."""
        return f"ingress-of-{self.name}" if self.settings.allow_from else name_shared_group(public=public)


def name_shared_group(*, public: bool) -> str:
    """Return the security group of all load balancers without `allow_from`."""
    return "ingress-public" if public else "ingress"


def list_frontends(spec: EnvironmentSpec) -> list[Frontend]:
    """Return the shop, if there is one, and all applications."""
    shop = [Frontend("shop", spec.shop, ("shop",))] if spec.shop else []
    return shop + [Frontend(app.name, app, ("applications", index)) for index, app in enumerate(spec.applications)]


def list_published_hosts(spec: EnvironmentSpec) -> list[str]:
    """Return the hosts in `network.dns_zone`."""
    zone, hosts = spec.network.dns_zone, (frontend.settings.host for frontend in list_frontends(spec))
    return [host for host in hosts if host and is_in_zone(host, zone)]


def list_new_certificates(spec: EnvironmentSpec) -> dict[str, str]:
    """Return the hosts whose certificates the stack requests, by the name of their frontend."""
    return {
        frontend.name: frontend.settings.host
        for frontend in list_frontends(spec)
        if frontend.settings.host and not frontend.settings.certificate
    }
