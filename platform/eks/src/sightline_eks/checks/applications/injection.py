"""Rules for an application's pods that get secrets from the Vault Agent Injector."""

import posixpath
from collections.abc import Iterator

from sightline_core.diagnostics import Severity
from sightline_core.rules import Finding, rule
from sightline_eks.checks.applications.folder import Folder
from sightline_eks.checks.expectations import SET, expect, flag, one_of
from sightline_eks.checks.manifests.vault import list_secret_paths
from sightline_eks.checks.manifests.workloads import find_pod
from sightline_eks.checks.readers.yaml_node import Node
from sightline_eks.model.argocd import HOOKS
from sightline_eks.model.secret_injection import AGENT_TOKEN_FOLDER, ANNOTATION_PREFIX, VAULT, vault_layout
from sightline_eks.vault.external_roles import list_application_roles
from sightline_kube.pods import PodTemplate, templates

_VOLUME = "agent-service-account-token-volume-name"
_INIT_ONLY = "agent-pre-populate-only"
_ADD_INIT_ONLY = f'add the annotation `{ANNOTATION_PREFIX}{_INIT_ONLY}: "true"` to its pod'
# The injector reads a switch as Go's ParseBool does, takes an empty one for false, and refuses a pod with another text.
# https://github.com/hashicorp/vault-k8s/blob/v1.7.6/agent-inject/agent/annotations.go
_TRUE = {"1", "t", "T", "true", "True", "TRUE"}
_FALSE = {"", "0", "f", "F", "false", "False", "FALSE"}


@rule(
    "EKS256",
    "pod cannot get its secrets",
    "An injected pod needs `vault: true` in the spec, a role, its environment's login annotations, and a projected "
    "token for Vault. The agent's containers have no seccomp profile, so the whole pod needs one to be admitted. "
    "A hook, or a CronJob with `concurrencyPolicy: Forbid`, also needs `agent-pre-populate-only` (see EKS259).",
    fix="Copy the annotations and the volume of `rendered/ENV/kubernetes/secret-sample`.",
)
def check_logins(folder: Folder) -> Iterator[Finding]:
    """Check each pod that asks for injection."""
    for template in _list_injected(folder):
        pod = find_pod(template)
        if not folder.app.vault:
            fix = f"set `vault: true` for `{folder.app.name}` in {folder.env.name}"
            yield flag(_find_setting(pod, "agent-inject"), "has no effect in this namespace", fix)
            continue
        yield from _check_switches(pod)
        if _never_ends(template) and (harm := _find_harm(template)):
            yield Finding(f"the Vault Agent of {template.owner} never ends, so {harm}", pod.span, help=_ADD_INIT_ONLY)
        if not _find_setting(pod, "agent-json-patch"):
            yield from expect(pod["spec.securityContext.seccompProfile.type"], one_of("RuntimeDefault", "Localhost"))
        if not _find_own_login(pod):
            yield from _check_login(folder, pod)


@rule(
    "EKS257",
    "login that the specs do not declare",
    "A pod logs in with a role, a service account or a method that the specs do not give it, or reads the secrets of "
    "another environment. This works only if Vault's owner has allowed it by hand.",
    fix="Use the application's role and service account, or declare another role.",
    severity=Severity.WARNING,
)
def check_roles(folder: Folder) -> Iterator[Finding]:
    """Check the roles in a Vault elsewhere, and the paths of secrets."""
    env = folder.env
    roles = {role.role_name: role for role in list_application_roles(env) if role.application == folder.app.name}
    others = tuple(f"{vault_layout(other).data_path}/" for other in env.fleet.environments if other.name != env.name)
    for template in _list_injected(folder):
        pod = find_pod(template)
        role = _find_setting(pod, "role")
        if setting := _find_own_login(pod):
            yield flag(setting, "selects a login that was not checked", "use the annotations of `secret-sample`")
        elif role.text in roles and template.service_account not in roles[role.text].accounts:
            yield from expect(pod["spec.serviceAccountName"], one_of(*roles[role.text].accounts))
        elif role and roles:
            yield from expect(role, one_of(*roles))
        for annotation in pod["metadata.annotations"].entries():
            for path in list_secret_paths(annotation):
                if path.startswith(others):
                    yield flag(annotation, f"reads `{path}` in {env.name}", f"read below {vault_layout(env).data_path}")


@rule(
    "EKS259",
    "job that never completes",
    "The injector adds the Vault Agent as an ordinary container, which runs on after the pod's work is done. So a Job "
    "or a pod that runs once never completes. With `agent-pre-populate-only`, the agent only writes the secrets at the "
    "start. If the job needs them renewed, set `agent-enable-quit`, and have it call the agent's `/agent/v1/quit`.",
    fix='Add the annotation `vault.hashicorp.com/agent-pre-populate-only: "true"` to the pod.',
    severity=Severity.WARNING,
)
def check_jobs(folder: Folder) -> Iterator[Finding]:
    """Report the jobs that EKS256 does not: they do their work, or may end the agent in a way of their own."""
    for template in _list_injected(folder) if folder.app.vault else ():
        if _never_ends(template) and not _find_harm(template):
            message = f"the Vault Agent keeps {template.owner} from completing"
            yield Finding(message, find_pod(template).span, help=_ADD_INIT_ONLY)


def _check_switches(pod: Node) -> Iterator[Finding]:
    inject, init, init_only = (_find_setting(pod, name) for name in ("agent-inject", "agent-pre-populate", _INIT_ONLY))
    for switch in (inject, init, init_only):
        if switch.text not in _TRUE | _FALSE:
            yield flag(switch, "makes the injector refuse the pod", 'write "true" or "false"')
    if init_only.text in _TRUE and init.value is not None and init.text in _FALSE:
        yield flag(init, f"leaves no agent, as the pod has `{_INIT_ONLY}`", "remove it")


def _never_ends(template: PodTemplate) -> bool:
    """Return whether a pod should run once, but keeps the agent. vault-k8s 1.7.6 cannot add a native sidecar."""
    pod = find_pod(template)
    runs_once = template.owner.kind.endswith("Job") or pod["spec.restartPolicy"].text in {"Never", "OnFailure"}
    return runs_once and all(_find_setting(pod, name).text in _FALSE for name in (_INIT_ONLY, "agent-enable-quit"))


def _find_harm(template: PodTemplate) -> str:
    """Return what a pod that never ends certainly blocks; empty if nothing, or if something else may end it."""
    pod, owner = find_pod(template), Node.of_object(template.owner)
    ways = [
        _find_setting(pod, name) for name in ("agent-configmap", "agent-json-patch", "agent-share-process-namespace")
    ]
    ways += [node for node in owner["spec"].walk() if node.key in {"activeDeadlineSeconds", "shareProcessNamespace"}]
    if any(way.text not in _FALSE for way in ways):
        return ""
    if owner["spec.concurrencyPolicy"].text == "Forbid":
        return "its first run blocks all later ones"
    if template.owner.kind in {"Job", "Pod"} and any(name in template.owner.annotations for name in HOOKS):
        return "Argo CD waits for this hook for ever"
    return ""


def _check_login(folder: Folder, pod: Node) -> Iterator[Finding]:
    layout, volume = vault_layout(folder.env), _find_setting(pod, _VOLUME)
    # The injector has the environment's path, and the type `kubernetes`, as its defaults.
    wanted: dict[str, object] = {"auth-type": one_of(None, "kubernetes"), "role": SET, **layout.login_settings}
    wanted["auth-path"] = one_of(None, layout.auth_path)
    tokens = [
        source["serviceAccountToken"]
        for candidate in pod["spec.volumes"]
        for source in candidate["projected.sources"]
        if candidate["name"].text == volume.text and source["serviceAccountToken"]
    ]
    audience = _find_audience(folder, _find_setting(pod, "role").text)
    if tokens:
        yield from expect(tokens[0]["audience"], audience)
    elif audience == VAULT:
        yield flag(volume, "names no projected token", f"name a volume with a token for the audience `{VAULT}`")
    if tokens and "auth-config-path" in wanted:
        mounts = (mount for container in pod["spec.containers"] for mount in container["volumeMounts"])
        paths = (mount["mountPath"].text for mount in mounts if mount["name"].text == volume.text)
        wanted["auth-config-path"] = posixpath.join(next(paths, AGENT_TOKEN_FOLDER), tokens[0]["path"].text)
    for name, want in wanted.items():
        yield from expect(_find_setting(pod, name), want)


def _find_audience(folder: Folder, name: str) -> str:
    """Return the audience of a role, which `vault.yaml` may change."""
    fleet = folder.env.fleet
    for role in () if fleet.external else Node.of(VAULT, fleet.vault)["roles"]:
        if (role["name"].text, role["cluster"].text) == (name, folder.env.name):
            return role["audience"].text or VAULT
    return VAULT


def _list_injected(folder: Folder) -> Iterator[PodTemplate]:
    for template in templates(folder.bundle):
        switch = _find_setting(find_pod(template), "agent-inject").text
        if switch in _TRUE or (folder.app.vault and switch not in _FALSE):
            yield template


def _find_own_login(pod: Node) -> Node:
    """Return the annotation that configures the agent by a file or selects another method; it may be missing."""
    method = _find_setting(pod, "auth-type")
    return _find_setting(pod, "agent-configmap") if method.text in {"", "kubernetes", "jwt"} else method


def _find_setting(pod: Node, name: str) -> Node:
    annotations = pod["metadata.annotations"]
    if name.startswith("auth-config-"):
        # The injector turns these dashes into underscores, so both spellings work.
        respelt = f"{ANNOTATION_PREFIX}auth-config-{name.removeprefix('auth-config-').replace('-', '_')}"
        return annotations.child(respelt) or annotations.child(ANNOTATION_PREFIX + name)
    return annotations.child(ANNOTATION_PREFIX + name)
