"""What must hold before anything is changed. Nothing here writes."""

import json
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from typing import TYPE_CHECKING

from sightline_core.errors import SightlineError
from sightline_core.files import read_text
from sightline_core.outputs import shell
from sightline_core.programs import check_output
from sightline_core.rendered_folder import compare
from sightline_eks.bootstrap.stack_outputs import read_endpoint
from sightline_eks.component_registry import components_of
from sightline_eks.gitops.owner_files import SCRIPT
from sightline_eks.model.argocd import NAMESPACE
from sightline_eks.model.component import Json
from sightline_eks.model.fleet import Environment
from sightline_eks.model.reader import CA
from sightline_eks.render.digests import strip_digests
from sightline_eks.render.files import MANIFEST, SUMMARY, render_kubernetes

if TYPE_CHECKING:
    from sightline_eks.bootstrap.kubectl import Cluster

MARK = {"name": "sightline-environment", "namespace": "kube-system"}
_MAX_LISTED = 10
_CONNECT = "`sightline eks connect --env {}` writes the context and keeps its tunnel open"
_EVERYTHING = {
    "apiVersion": "authorization.k8s.io/v1",
    "kind": "SelfSubjectAccessReview",
    "spec": {"resourceAttributes": {"group": "*", "resource": "*", "verb": "*"}},
}


def find_obstacles(env: Environment, folder: Path, rendered: Path) -> Iterator[SightlineError]:
    """Yield the reasons against a bootstrap that the files show."""
    if names := _list_outdated(env, rendered):
        if len(names) > _MAX_LISTED:
            names = [*names[:_MAX_LISTED], f"and {len(names) - _MAX_LISTED} more"]
        yield SightlineError(
            "the rendered files are not up to date",
            where=str(rendered),
            why="\n".join(names),
            help=f"run `{shell.command('sightline', 'eks', 'render', folder)}`, then commit and push",
        )
    unresolved = sorted({image.name for part in components_of(env) for image in part.images if not image.digest})
    if unresolved and env.spec.production:
        yield SightlineError(
            f"`{env.name}` is a production environment, and has images without a digest",
            why="\n".join(unresolved),
            help="run `sightline eks lock` where the registries can be reached, then render",
        )
    external = env.fleet.external
    for target in (env,) if external else dict.fromkeys((env, env.fleet.hub)):
        try:
            read_endpoint(target, folder)
        except SightlineError as error:
            yield error
    if external:
        if not external.argocd_ca:
            fix = f"save ca.crt there, which the owner of Argo CD gets from the rendered {SCRIPT}"
            yield SightlineError("the principal's CA is missing", where=str(folder / external.argocd.ca), help=fix)
        if external.vault.ca and not external.vault_ca:
            fix = "ask the owner of Vault for it; then render"
            yield SightlineError("Vault's CA is missing", where=str(folder / external.vault.ca), help=fix)
    elif not env.spec.is_hub and not env.fleet.ca:
        fix = f"first run `sightline eks bootstrap --env {env.fleet.hub.name}`, which writes it; then render"
        yield SightlineError("the certificate of the hub's CA is missing", where=str(folder / CA), help=fix)


def _list_outdated(env: Environment, rendered: Path) -> list[str]:
    """Return the files that differ from the specs. Templates and digests are not compared, as they need the CDK."""
    files, summary = render_kubernetes(env), f"{env.name}/{SUMMARY}"
    differs = compare(rendered, files, MANIFEST, only=[env.name])
    changed = list(differs.changed)
    with suppress(SightlineError):  # an unreadable summary is out of date
        if summary in changed and strip_digests(read_text(rendered / summary)) == files[summary]:
            changed.remove(summary)
    stale = [name for name in differs.stale if not name.startswith(f"{env.name}/aws/")]
    return [*changed, *differs.missing, *stale]


def check_revision(env: Environment, rendered: Path) -> str:
    """Return a warning unless the local repository has an environment's rendered files at its revision.

    Argo CD replaces what is installed by the files of that revision. It is no refusal, as only the remote one counts.
    """
    revision, git = env.spec.revision, ("git", "-C", str(rendered))
    try:
        differing = check_output(*git, "diff", "--name-only", f"{revision}^{{commit}}", "--", env.name)
        differing += check_output(*git, "ls-files", "--others", "--exclude-standard", "--", env.name)
    except SightlineError:
        return f"Argo CD deploys `{revision}`, which Git does not find here: check that it has these rendered files"
    if differing:
        return f"Argo CD deploys `{revision}`, which has other rendered files: commit these, and deploy that commit"
    return ""


class WrongClusterError(SightlineError):
    """A context that may lead to another cluster than the environment's."""


def verify_context(env: Environment, cluster: Cluster, folder: Path) -> None:
    """Check that a context trusts only an environment's cluster. No request is sent.

    Raises:
        WrongClusterError: It does not.
        SightlineError: The context or the outputs of the stack cannot be read.
    """
    endpoint, where = read_endpoint(env, folder), f"context {cluster.context}"
    connect = _CONNECT.format(env.name)
    view = ("config", "view", "--minify", "--flatten", "--output=jsonpath={.clusters[0].cluster}")
    config = json.loads(cluster.run(*view, fix=connect) or "{}")
    server, name = config.get("server", "").rstrip("/").lower(), config.get("tls-server-name", "").lower()
    if config.get("insecure-skip-tls-verify") or not server.startswith("https://"):
        raise WrongClusterError("the context does not verify its server", where=where, help=connect)
    if (name != endpoint.host) if name else (server != endpoint.url.lower()):
        why = f"it is for {name or server}, and the stack's endpoint is {endpoint.url}"
        raise WrongClusterError(f"the context is not the cluster of `{env.name}`", where=where, why=why, help=connect)
    if not endpoint.has_authority(config.get("certificate-authority-data", "")):
        why = "its CA is not the one in the stack's outputs"
        raise WrongClusterError(f"the context is not the cluster of `{env.name}`", where=where, why=why, help=connect)


def verify_cluster(env: Environment, cluster: Cluster, folder: Path) -> bool:
    """Check that a context is an administrator's in an environment's cluster. Return whether that has its mark.

    No request is sent before the context is known to be the right one.

    Raises:
        SightlineError: It is not.
    """
    verify_context(env, cluster, folder)
    where, connect = f"context {cluster.context}", _CONNECT.format(env.name)
    review = ("create", "--validate=false", "--filename=-", "--output=jsonpath={.status.allowed}")
    if cluster.run("--request-timeout=20s", *review, stdin=json.dumps(_EVERYTHING), fix=connect) != "true":
        fix = "connect with the role of the persona `break-glass`"
        raise SightlineError(f"you are not an administrator of `{env.name}`", where=where, help=fix)

    mark = cluster.get("configmap", MARK["namespace"], MARK["name"])
    if mark and (stack := mark.get("data", {}).get("stack")) != env.prefix:
        raise SightlineError(
            f"the cluster was bootstrapped as `{stack}`, not as `{env.prefix}`",
            where=where,
            why=f"the ConfigMap {MARK['namespace']}/{MARK['name']} says so",
            help=f"check that outputs/{env.name}.json has the outputs of the stack {env.prefix}",
        )
    return mark is not None


def build_mark(env: Environment) -> Json:
    """Return the object that says which environment a cluster is."""
    data = {"environment": env.name, "stack": env.prefix}
    return {"apiVersion": "v1", "kind": "ConfigMap", "metadata": MARK, "data": data}


def is_managed(cluster: Cluster) -> bool:
    """Return whether Argo CD has taken over its own installation."""
    deployment = cluster.get("deployment", NAMESPACE, "argocd-repo-server")
    return deployment is not None and "argocd.argoproj.io/tracking-id" in deployment["metadata"].get("annotations", {})
