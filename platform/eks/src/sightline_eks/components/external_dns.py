"""ExternalDNS, which publishes the names of Ingresses and Services in `network.dns_zone`.

https://kubernetes-sigs.github.io/external-dns/latest/docs/tutorials/aws/
"""

from collections.abc import Iterator

from sightline_eks.components import _addon
from sightline_eks.model.component import ON_SYSTEM_NODES, Component, Flow, Json, Namespace, PodRole, Release
from sightline_eks.model.fleet import STACK_TAG, Environment, ImageRef
from sightline_eks.model.flow_peers import HTTPS, Peers
from sightline_eks.model.frontends import list_published_hosts

NAME = "external-dns"
PODS = _addon.select_pods(NAME)
_ZONE = {"Fn::Sub": "arn:aws:route53:::hostedzone/${DnsZone}"}
_ZONE_TAGS = "aws-zone-tags"
# Without NS, MX and CAA, the role cannot delegate the zone, take its mail, or choose who issues its certificates.
_TYPES = {"route53:ChangeResourceRecordSetsRecordTypes": ["A", "AAAA", "CNAME", "TXT"]}


def build(env: Environment) -> Iterator[Component]:
    """Yield ExternalDNS if the environment has a zone of its own, or a host in an existing one."""
    zone = env.spec.network.dns_zone
    if zone is None or (env.spec.network.dns_zone_id and not list_published_hosts(env.spec)):
        return
    image = env.fleet.image(NAME)
    yield Component(
        NAME,
        Namespace(NAME),
        Release(NAME, _build_values(env, image, zone)),
        images=(image,),
        flows=(
            _addon.reach_api_server(env, PODS, "ExternalDNS watches Ingresses and Services."),
            Flow(PODS, Peers(env).internet, (HTTPS,), "ExternalDNS calls Route 53."),
        ),
        pod_roles=(PodRole(NAME, NAME, NAME, _list_statements(env)),),
        kinds=(_addon.CRD, _addon.CLUSTER_ROLE, _addon.CLUSTER_ROLE_BINDING),
    )


def _list_statements(env: Environment) -> tuple[Json, ...]:
    """Return the role's rights. In an existing zone, it changes only the declared hosts and their owner records."""
    zone_id = env.spec.network.dns_zone_id
    zone: Json | str = f"arn:aws:route53:::hostedzone/{zone_id}" if zone_id else _ZONE
    conditions = {"ForAllValues:StringEquals": _TYPES}
    if zone_id:
        names = [name for host in list_published_hosts(env.spec) for name in (host, f"owner-*.{host}")]
        conditions["ForAllValues:StringLike"] = {"route53:ChangeResourceRecordSetsNormalizedRecordNames": names}
    read_tags = _addon.allow("ReadTags", "route53", "ListTagsForResources", "arn:aws:route53:::hostedzone/*")
    return (
        *([read_tags] if _ZONE_TAGS in _select_zone(env) else []),
        _addon.allow("ListZones", "route53", "ListHostedZones", "*"),
        _addon.allow("ReadZone", "route53", "ListResourceRecordSets ListTagsForResources", zone),
        _addon.allow("ChangeRecords", "route53", "ChangeResourceRecordSets", zone, **conditions),
    )


def _select_zone(env: Environment) -> dict[str, str]:
    """Return the arguments that leave out the account's other zones in the domain. One unreadable zone stops a sync."""
    if zone_id := env.spec.network.dns_zone_id:
        return {"zone-id-filter": zone_id}
    return {_ZONE_TAGS: f"{STACK_TAG}={env.prefix}"} if env.may_share_account else {}


def _build_values(env: Environment, image: ImageRef, zone: str) -> Json:
    """Return the values. There is one replica, as ExternalDNS elects no leader; records stay while it is down."""
    zone_id = env.spec.network.dns_zone_id
    return {
        "image": image.helm_values,
        **ON_SYSTEM_NODES,
        "resources": _addon.reserve(cpu="20m", memory="64Mi", memory_limit="256Mi"),
        "serviceAccount": {"name": NAME},
        "provider": {"name": "aws"},
        "env": [{"name": "AWS_REGION", "value": env.spec.region}],
        "sources": ["ingress", "service"],
        "domainFilters": [zone],
        "extraArgs": {"aws-zone-type": "public"} | _select_zone(env),
        "policy": "upsert-only" if env.spec.production or zone_id else "sync",
        "txtOwnerId": env.prefix,
        # With the type in a label of its own, the owner record of the zone's apex is inside the zone.
        "txtPrefix": "owner-%{record_type}.",
        "logFormat": "json",
    }
