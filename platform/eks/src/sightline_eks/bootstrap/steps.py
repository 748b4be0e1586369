"""The steps of a bootstrap, and their inputs.

Nothing is changed until `prepare` has succeeded. Each step can be repeated, so an interrupted run is completed by the
next.
"""

import datetime as dt
import json
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field
from pathlib import Path

from sightline_core import atomic_files
from sightline_core.errors import SightlineError
from sightline_core.plan.changes import Action, Change, Plan
from sightline_core.programs import require_program
from sightline_eks.bootstrap import credentials
from sightline_eks.bootstrap.credentials import read_issued, read_repository_credentials
from sightline_eks.bootstrap.handover import collect_certificates
from sightline_eks.bootstrap.installer import Installer, render_chart
from sightline_eks.bootstrap.kubectl import OWN_MANAGER, Cluster
from sightline_eks.bootstrap.preconditions import build_mark, is_managed, verify_cluster
from sightline_eks.component_registry import components_of
from sightline_eks.model import argocd
from sightline_eks.model.component import Component
from sightline_eks.model.fleet import Environment
from sightline_eks.model.own_sources import list_repositories
from sightline_eks.model.reader import CA


@dataclass(frozen=True, slots=True)
class Hub:
    """The hub's part in the bootstrap of a spoke. `cluster` is None for a hub elsewhere."""

    cluster: Cluster | None
    issued: credentials.IssuedCertificates


@dataclass(frozen=True, slots=True)
class Inputs:
    """All that the steps need. It is collected before the first of them.

    Args:
        installer: installs into the environment's cluster.
        folder: the folder of the specs.
        charts: the objects of each chart, by component.
        repository: the credentials for Git, if they were given.
        hub: None for the hub itself.
        owns_argocd: whether the objects that Argo CD manages in the cluster are Sightline's.
    """

    installer: Installer
    folder: Path
    charts: Mapping[str, str] = field(repr=False)
    repository: credentials.Data | None = field(repr=False)
    hub: Hub | None
    owns_argocd: bool = False

    @property
    def cluster(self) -> Cluster:
        """The environment's cluster."""
        return self.installer.cluster


@dataclass(frozen=True, slots=True)
class Step(Change):
    """A step: `kind` is its verb. `component` is what it installs, which Argo CD later takes over."""

    perform: Callable[[Inputs], object] = field(compare=False)
    component: Component | None = None


def plan_steps(env: Environment, *, managed: bool = False) -> Plan[Step]:
    """Return the steps.

    A `managed` cluster gets only what is not in Git. Its components are Argo CD's by then, and installing them from the
    working tree would bypass the environment's `revision`.
    """
    return Plan(tuple(step for step in _list_steps(env) if not (managed and step.component)))


def _list_steps(env: Environment) -> Iterator[Step]:
    parts = {part.name: part for part in components_of(env)}

    def install(name: str, why: str, *, wait: bool = False) -> Step:
        part = parts[name]

        def perform(inputs: Inputs) -> None:
            inputs.installer.install(part, inputs.charts.get(name, ""), wait=wait)

        return Step(Action.CREATE, "install", name, perform, part, reason=why)

    mark = json.dumps(build_mark(env))
    yield _write("the cluster's mark", f"it is {env.prefix}", lambda inputs: inputs.cluster.apply(mark, OWN_MANAGER))
    yield install("namespaces", "with their Pod Security Standards")
    yield install("network-policies", "before any pod")
    yield install(argocd.CERT_MANAGER, "with the CA" if env.spec.is_hub else "for webhooks' certificates", wait=True)
    yield _write("Argo CD's passwords", "only those that are missing", lambda inputs: _generate_passwords(env, inputs))
    yield _write("the credentials for Git", "if there are any", lambda inputs: _write_repositories(env, inputs))
    if not env.spec.is_hub:
        origin = "from the owner of Argo CD" if env.fleet.external else "from the hub"
        yield _write("the certificates", origin, lambda inputs: _copy_certificates(env, inputs))
        # A pod that is created before the webhook exists never gets its secrets.
        yield install("vault-injector", "before any application's pod", wait=True)
    yield install(argocd.ARGOCD, "with its CRDs and Redis", wait=True)
    yield install(argocd.ARGOCD_AGENT, "the principal" if env.spec.is_hub else "until it is connected", wait=True)
    if env.spec.is_hub:
        yield install(argocd.ROOT, "from here on Argo CD installs the rest")
        # It is last, because it makes the rendered files outdated.
        yield _write(CA, "the certificate of the CA", _save_authority)


def _write(what: str, why: str, perform: Callable[[Inputs], object]) -> Step:
    return Step(Action.CREATE, "write", what, perform, reason=why)


def _generate_passwords(env: Environment, inputs: Inputs) -> None:
    credentials.generate_password(inputs.cluster, argocd.REDIS, argocd.REDIS_KEY)
    if not env.spec.is_hub:
        # The application controller refuses to work without it, and only Argo CD's server generates it.
        credentials.generate_password(inputs.cluster, "argocd-secret", "server.secretkey")


def _write_repositories(env: Environment, inputs: Inputs) -> None:
    hub = inputs.hub.cluster if inputs.hub else None
    credentials.write_repositories(inputs.cluster, list_repositories(env), inputs.repository, hub)


def _copy_certificates(spoke: Environment, inputs: Inputs) -> None:
    if inputs.hub:
        credentials.copy_certificates(inputs.hub.issued, inputs.cluster)
        if inputs.hub.cluster:
            credentials.register(spoke, inputs.hub.issued, inputs.hub.cluster)


def _save_authority(inputs: Inputs) -> None:
    file, text = inputs.folder / CA, credentials.read_authority(inputs.cluster)
    try:
        atomic_files.write_text(file, text)
    except OSError as error:
        raise SightlineError("cannot write the file", where=str(file), why=str(error.strerror)) from error


@dataclass(frozen=True, slots=True)
class Settings:
    """The options of `sightline eks bootstrap`. An empty context is the one called like the environment."""

    folder: Path
    context: str
    hub_context: str
    charts: Path | None
    repository_credentials: Path | None
    timeout_s: float
    reinstall: bool
    certificates: Path | None = None


def check_options(env: Environment, settings: Settings) -> None:
    """Raise `SightlineError` for an option of the other kind of hub."""
    if env.fleet.external and settings.hub_context:
        fix = "use --certificates, with the folder from the owner of Argo CD"
        raise SightlineError("a hub elsewhere is neither read nor written", where="--hub-context", help=fix)
    if settings.certificates and not env.fleet.external:
        raise SightlineError("this hub issues the certificates itself", where="--certificates", help="leave it out")


def prepare(env: Environment, settings: Settings, now: dt.datetime) -> tuple[Plan[Step], Inputs]:
    """Return the steps for the cluster as it is, and their inputs.

    Raises:
        SightlineError: A precondition fails, or an input cannot be read.
    """
    file = settings.repository_credentials
    repository = read_repository_credentials(file, *list_repositories(env)) if file else None
    require_program("kubectl")
    require_program("helm")
    cluster = Cluster(settings.context or env.name)
    marked = verify_cluster(env, cluster, settings.folder)
    hub = None
    if env.fleet.external:
        hub = Hub(None, collect_certificates(env, env.fleet.external, cluster, settings.certificates, now))
    elif not env.spec.is_hub:
        hub = _reach_hub(env, settings)
    managed = is_managed(cluster)
    if managed and not marked and not settings.reinstall:
        fix = "use --reinstall if it is to be replaced"
        raise SightlineError("the cluster has an Argo CD that this command did not install", help=fix)
    plan = plan_steps(env, managed=managed and not settings.reinstall)
    parts = [step.component for step in plan.changes if step.component]
    charts = {part.name: render_chart(env, part, part.release, settings.charts) for part in parts if part.release}
    installer = Installer(cluster, settings.timeout_s)
    return plan, Inputs(installer, settings.folder, charts, repository, hub, owns_argocd=marked or managed)


def _reach_hub(spoke: Environment, settings: Settings) -> Hub:
    hub = spoke.fleet.hub
    cluster = Cluster(settings.hub_context or hub.name)
    if not verify_cluster(hub, cluster, settings.folder):
        raise SightlineError("the hub is not bootstrapped", help=f"run `sightline eks bootstrap --env {hub.name}`")
    return Hub(cluster, read_issued(spoke, cluster))
