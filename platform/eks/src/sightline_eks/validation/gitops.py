"""Finds the mistakes in specs that only the list of components, or Argo CD, would show."""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from zoneinfo import available_timezones

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic, Span
from sightline_core.suggestions import suggestion
from sightline_eks.gitops.sources import PLATFORM
from sightline_eks.model.component import Component
from sightline_eks.model.external_hub import METADATA_KEY, ExternalHub
from sightline_eks.model.fleet import Environment, Fleet
from sightline_eks.model.remote_hosts import find_port
from sightline_eks.model.validation import apply_rules
from sightline_eks.model.versions import INVALID
from sightline_eks.validation import own_addons
from sightline_kube import cron

TAKEN_NAME = Code(
    "EKS030",
    "name that is taken",
    "An application has the name of a component, of a namespace or of another application, or two environments would "
    "have an Argo CD Application of the same name. One would overwrite the other, or get its permissions.",
    fix="Rename the application or the environment.",
)
UNUSED_VALUES = Code(
    "EKS031",
    "values for no chart",
    "`addons.values` names a component that the environment does not have, or that has no Helm chart. The values "
    "would be ignored.",
    fix="Use the name of a folder in `ENV/kubernetes` of the rendered files that has a `values.yaml`.",
)
INVALID_WINDOW = Code(
    "EKS032",
    "invalid sync window",
    "Argo CD syncs nothing in a project with a schedule that it cannot read, and takes an unknown time zone for UTC.",
    fix="Write minute, hour, day, month and weekday (0 to 6) as in cron, and a zone such as Europe/Berlin.",
)
INVALID_REPOSITORY = Code(
    "EKS033",
    "repository URL with credentials or an invalid port",
    "The URL is written to the rendered files and to every Application, so it must hold no password or token.",
    fix="Remove the credentials, and give them to `sightline eks bootstrap --repository-credentials`.",
)
UNUSED_SETTING = Code(
    "EKS044",
    "setting of the principal without effect",
    "Some fields of `argocd` describe a principal to install, and others one that exists. The rest are ignored.",
    fix="Remove the field, or change `argocd.principal`.",
)
PUBLIC_PRINCIPAL = Code(
    "EKS045",
    "principal may get a public address",
    "`argocd.networks` is private, but most clouds give a load balancer a public address unless an annotation says "
    "otherwise. The agents would not reach it.",
    fix="Put your cloud's annotation for an internal load balancer into `argocd.service_annotations`.",
)


def validate(fleet: Fleet, components: Mapping[str, Sequence[Component]]) -> Iterator[Diagnostic]:
    """Yield the mistakes of all environments."""
    if fleet.external:
        yield from _check_principal(fleet.external)
    owners: dict[str, Environment] = {}
    for env in fleet.environments:
        yield from _check_applications(env, components)
        yield from apply_rules((own_addons.check_kinds, own_addons.check_addons), env.document, env)
        yield from _check_values(env, components[env.name])
        yield from _check_windows(env)
        for name in sorted({PLATFORM, *(part.name for part in components[env.name])}):
            owner = owners.setdefault(f"{env.name}-{name}", env)
            if owner is not env:
                message = f"`{owner.name}` and `{env.name}` would both have `{env.name}-{name}` in Argo CD"
                fix = "rename an environment or an application"
                yield Diagnostic.error(TAKEN_NAME, message, env.document.span_of(("name",)), fix)


def validate_repository(fleet: Fleet) -> Iterator[Diagnostic]:
    """Yield the mistakes in the URLs of the repositories, which components need."""
    yield from _check_url(fleet.shared.repository, fleet.locate_shared("repository"))
    for env in fleet.environments:
        for index, app in enumerate(env.spec.applications):
            if app.repository:
                yield from _check_url(app.repository, env.document.span_of(("applications", index, "repository")))


def _check_url(url: str, span: Span) -> Iterator[Diagnostic]:
    scheme, _, rest = url.partition("://")
    user, _, host = rest.partition("/")[0].rpartition("@")
    port = host.partition(":")[2]
    # Azure DevOps puts the organisation where HTTPS has the user.
    if ":" in user or (user and scheme == "https" and host != "dev.azure.com"):
        fix = "remove them, and give them to `sightline eks bootstrap --repository-credentials`"
        yield Diagnostic.error(INVALID_REPOSITORY, "the URL has credentials", span, fix)
    elif ":" in host and not (port and find_port(host)):
        fix = "write ssh://git@HOST/PATH, or git@HOST:PATH without a scheme"
        yield Diagnostic.error(INVALID_REPOSITORY, f"invalid port `{port}`", span, fix)


def _check_principal(hub: ExternalHub) -> Iterator[Diagnostic]:
    argocd, is_new = hub.argocd, hub.argocd.installs_principal
    has_load_balancer = is_new and argocd.service_type == "LoadBalancer"
    for names, is_used, condition in (
        (("service_type", "service_annotations", "redis"), is_new, "`principal: install`"),
        (("allow_from",), has_load_balancer, "a new principal's load balancer"),
        (("redis_secret",), is_new and argocd.redis, "a new principal's `redis`"),
        (("ca_secret", "resource_proxy"), not is_new, "`principal: existing`"),
    ):
        for name in names:
            if name in hub.document.value["argocd"] and not is_used:
                span = hub.document.key_span(("argocd", name))
                yield Diagnostic.warning(UNUSED_SETTING, f"`{name}` is only for {condition}", span, "remove it")
    for name, keys in (("labels", argocd.labels), ("service_annotations", argocd.service_annotations)):
        for key in keys:
            if not METADATA_KEY.fullmatch(key):
                span = hub.document.key_span(("argocd", name, key))
                yield Diagnostic.error(INVALID, f"invalid key `{key}`", span, "write a key such as acme.com/team")
    if has_load_balancer and not argocd.is_public and not argocd.service_annotations:
        message = "these networks are private, but the principal's load balancer may get a public address"
        fix = "set `service_annotations`, such as {networking.gke.io/load-balancer-type: Internal} on GKE"
        yield Diagnostic.warning(PUBLIC_PRINCIPAL, message, hub.document.span_of(("argocd", "networks")), fix)


def _check_applications(env: Environment, components: Mapping[str, Sequence[Component]]) -> Iterator[Diagnostic]:
    ours = [
        part for environment in env.fleet.environments for part in components[environment.name] if not part.is_users
    ]
    here = [part for part in components[env.name] if not part.is_users]
    # The hub's names are taken everywhere, and the shop's only where it runs.
    parts = here + [part for part in ours if not (part.namespace and part.namespace.application)]
    taken = {"default": "a namespace", PLATFORM: "a project"}
    taken |= {part.namespace.name: "a namespace" for part in parts if part.namespace}
    taken |= {part.name: "a component" for part in parts}
    seen: Counter[str] = Counter()
    for index, application in enumerate(env.spec.applications):
        name = application.name
        seen[name] += 1
        owner = "another application" if seen[name] > 1 else taken.get(name, "")
        owner = owner or ("a namespace of Kubernetes" if name.startswith("kube-") else "")
        if owner:
            span = env.document.span_of(("applications", index, "name"))
            yield Diagnostic.error(TAKEN_NAME, f"`{name}` is the name of {owner}", span, "choose another name")


def _check_values(env: Environment, components: Sequence[Component]) -> Iterator[Diagnostic]:
    parts = {part.name: part for part in components}
    charts = [name for name, part in parts.items() if part.release]
    for name in env.spec.addons.values:
        if name not in charts:
            listing = f"use one of {', '.join(charts)}"
            message = f"`{name}` has no Helm chart" if name in parts else f"`{env.name}` has no component `{name}`"
            fix = listing if name in parts else suggestion(name, charts, listing)
            yield Diagnostic.error(UNUSED_VALUES, message, env.document.key_span(("addons", "values", name)), fix)


def _check_windows(env: Environment) -> Iterator[Diagnostic]:
    for index, window in enumerate(env.spec.sync_windows):
        schedule, duration, zone = (
            env.document.span_of(("sync_windows", index, key)) for key in ("schedule", "duration", "time_zone")
        )
        for name, text in cron.find_invalid_fields(window.schedule).items():
            yield Diagnostic.error(INVALID_WINDOW, f"invalid {name} `{text}`", schedule, cron.advise(name))
        if not window.duration.strip("0hm"):
            yield Diagnostic.error(INVALID_WINDOW, "the window has no length", duration, "write 8h or 30m")
        # A system may have no table of zones.
        if window.time_zone != "UTC" and (zones := available_timezones()) and window.time_zone not in zones:
            fix = suggestion(window.time_zone, sorted(zones), "write a zone such as Europe/Berlin")
            yield Diagnostic.error(INVALID_WINDOW, f"unknown time zone `{window.time_zone}`", zone, fix)
