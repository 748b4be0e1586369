"""What the specs declare about an environment, for the commands that only read rendered files."""

import hashlib
import json
from dataclasses import asdict

from sightline_eks.component_registry import components_of
from sightline_eks.components.kyverno import POLICIES
from sightline_eks.infrastructure.needs import list_endpoints, list_needs
from sightline_eks.infrastructure.ports import list_rules
from sightline_eks.model.component import Component, Json
from sightline_eks.model.fleet import Environment
from sightline_eks.model.frontends import Frontend, list_frontends
from sightline_eks.model.network_spec import Network
from sightline_eks.model.own_sources import list_own_sources
from sightline_eks.model.secret_injection import vault_layout
from sightline_eks.model.subnets import HUB_PORTS, SERVICE_CIDR

SUMMARY_VERSION = "sightline/eks-environment/v1"


def summarise(env: Environment) -> Json:
    """Return the content of `environment.json`."""
    spec, fleet, parts = env.spec, env.fleet, components_of(env)
    return {
        "version": SUMMARY_VERSION,
        "name": spec.name,
        "stack": env.prefix,
        "account": spec.account,
        "region": spec.region,
        "production": spec.production,
        "hub": "" if fleet.external else fleet.hub.name,
        "kubernetes": spec.cluster.version,
        "repository": fleet.shared.repository,
        "revision": spec.revision,
        "budget_usd": spec.budget.monthly_usd,
        "path": fleet.shared.path,
        "expected_cpus": spec.karpenter.expected_cpus,
        "administrators": list(spec.access.key_administrators),
        "datadog_site": fleet.shared.datadog_site,
        "hosts": {service: fleet.host(service) for service in HUB_PORTS},
        **({"ports": {service: fleet.port(service) for service in HUB_PORTS}} if fleet.external else {}),
        **({"vault": asdict(vault_layout(env))} if fleet.external else {}),
        "accounts": {environment.name: environment.spec.account for environment in fleet.environments},
        "regions": {environment.name: environment.spec.region for environment in fleet.environments},
        "networks": {environment.name: str(environment.spec.network.cidr) for environment in fleet.environments},
        "revisions": {environment.name: environment.spec.revision for environment in fleet.environments},
        **_summarise_own_sources(env),
        **_summarise_network(spec.network),
        **({"allow_from": list(map(str, spec.cluster.allow_from))} if spec.cluster.allow_from else {}),
        **_summarise_infrastructure(env),
        "sync_windows": len(spec.sync_windows),
        **_summarise_hosts(env),
        "injected": sorted({part.namespace.name for part in parts if part.namespace and part.namespace.injection}),
        "namespaces": {part.namespace.name: part.namespace.level for part in parts if part.namespace},
        "webhooks": [asdict(webhook) for part in parts for webhook in part.webhooks],
        "images": {image.name: image.digest or "unresolved" for part in parts for image in part.images},
        "components": {part.name: _summarise_component(env, part) for part in parts},
        **_summarise_signing(env),
        **_summarise_addons(env),
        **({"secops": {key: value for key, value in asdict(spec.secops).items() if value}} if spec.secops else {}),
    }


def hash_policy(policy: object) -> str:
    """Return a digest of an admission policy, however it is formatted."""
    return hashlib.sha256(json.dumps(policy, sort_keys=True, default=str).encode()).hexdigest()


def _summarise_own_sources(env: Environment) -> Json:
    """Return the applications' own sources by environment. The hub has the ApplicationSets of all."""
    members = env.fleet.environments if env.spec.is_hub else (env,)
    sources = {member.name: own for member in members if (own := list_own_sources(member))}
    return {"own_sources": sources} if sources else {}


def _summarise_hosts(env: Environment) -> Json:
    shop, frontends = env.spec.shop, list_frontends(env.spec)
    summary: Json = {"public_hosts": [frontend.settings.host for frontend in frontends if frontend.settings.public]}
    if shop and (shop.allow_from or shop.certificate):
        summary["ingress_groups"] = {shop.host: Frontend("shop", shop).name_group(public=shop.public)}
    return summary


def _summarise_addons(env: Environment) -> Json:
    """Return the namespaces of further EKS add-ons, and the managed policies by service account."""
    addons = env.spec.addons
    roles = [(addon.home, role) for addon in addons.declared.values() for role in addon.roles]
    summary = {
        "eks_addons": {addon.name: addon.home for addon in addons.eks},
        "addon_policies": {f"{home}/{role.service_account}": list(role.policies) for home, role in roles},
    }
    return {key: value for key, value in summary.items() if value}


def _summarise_signing(env: Environment) -> Json:
    if env.admission is None:
        return {}
    admission = env.admission.spec.admission
    files = (objects for part in components_of(env) if part.name == POLICIES for objects in part.manifests.values())
    signing = {
        "namespaces": dict(admission.namespaces),
        "tuf_mirror": admission.tuf.mirror if admission.tuf else "",
        "policies": {f"{one['kind']}//{one['metadata']['name']}": hash_policy(one) for file in files for one in file},
    }
    return {"signing": signing}


def _summarise_network(network: Network) -> Json:
    """Return the section `network` of the spec, unless all that checks need follows from `networks`."""
    if not network.vpc_id and not network.routes and network.service_cidr == SERVICE_CIDR:
        return {}
    written = {name: value for name, value in asdict(network).items() if value is not None}
    return {"network": json.loads(json.dumps(written, default=str))}


def _summarise_infrastructure(env: Environment) -> Json:
    spec, needs = env.spec, list_needs(env)
    accounts = {f"{role.namespace}/{role.service_account}" for need in needs for role in need.roles}
    accounts |= {f"{role.namespace}/{role.service_account}" for part in components_of(env) for role in part.pod_roles}
    accounts |= {f"{addon.home}/{role.service_account}" for addon in spec.addons.own for role in addon.roles}
    return {
        "dns_zone": spec.network.dns_zone or "",
        "node_groups": {group.name: group.min_size for group in spec.node_groups},
        "cpu_limit": spec.karpenter.cpu_limit,
        "endpoints": list(list_endpoints(env)),
        "buckets": sorted(bucket.name for need in needs for bucket in need.buckets),
        "pod_identities": sorted(accounts),
        "security_group_rules": sorted(
            f"{rule.group} {rule.direction} {rule.peer} {rule.port.protocol} {rule.port.number or 'all'}"
            for rule in list_rules(env)
        ),
    }


def _summarise_component(env: Environment, part: Component) -> Json:
    release = part.release
    chart = env.spec.addons.list_charts(env.fleet.versions)[release.chart] if release and not release.local else None
    return {
        "namespace": part.namespace.name if part.namespace else "",
        "chart": release.chart if release else "",
        "local": bool(release and release.local),
        "repository": chart.repository if chart else "",
        "chart_version": chart.version if chart else "",
        "manifests": list(part.manifests),
        "objects": sorted(
            f"{manifest['kind']}/{manifest['metadata'].get('namespace', '')}/{manifest['metadata']['name']}"
            for objects in part.manifests.values()
            for manifest in objects
            if "metadata" in manifest
        ),
        "files": list(part.files),
        "own_policies": part.own_policies,
        "source": part.source,
        **({"addon": True} if part.is_own_addon else {}),
        **({"permits": asdict(part.permits)} if part.permits else {}),
    }
