"""Finds mistakes in a team's own add-ons, and in the further kinds of its applications."""

import re
from collections.abc import Iterator
from typing import TYPE_CHECKING

from sightline_core.rules import rule
from sightline_core.suggestions import suggestion
from sightline_core.yaml_document import Path
from sightline_eks.access import api_resources
from sightline_eks.access.escalations import ESCALATIONS, find_escalations
from sightline_eks.component_registry import components_of
from sightline_eks.components.canary import ROLLOUTS
from sightline_eks.gitops.argocd_projects import APPLICATION_KINDS
from sightline_eks.gitops.sources import PLATFORM
from sightline_eks.infrastructure.names import CNI_PODS, EBS_PODS, name_resource
from sightline_eks.infrastructure.needs import list_needs, list_pod_roles, name_account
from sightline_eks.model.addon_spec import OUR_EKS_ADDONS, OwnAddon
from sightline_eks.model.fleet import Environment
from sightline_eks.model.remote_hosts import find_port
from sightline_eks.model.versions import read_builtin_versions
from sightline_kube.manifests import CLUSTER_SCOPED

if TYPE_CHECKING:
    from sightline_eks.model.validation import Problem

CLUSTER_PREFIX = re.compile("/Cluster[A-Z]")
"""By convention, a custom kind with such a name has no namespace: keda.sh/ClusterTriggerAuthentication."""
_OPTIONAL_PARTS = ("kyverno", "secops", "shop", "vault")
"""Rules know these components by their names, also in a fleet that lacks them."""
_BEYOND_A_NAMESPACE = {"admission", "argo-cd", "datadog", "network-policies", "traffic", "velero"}
_STEERED_BY_GROUP = {
    "datadoghq.com": "datadog",
    "kyverno.io": "admission",
    "networking.k8s.aws": "network-policies",
    "policies.kyverno.io": "admission",
    "velero.io": "velero",
}
"""The escalation of a whole group, because `api_resources` lists only the main kinds of these controllers."""
_ADMINISTRATION = re.compile(r"arn:aws:iam::aws:policy/(AdministratorAccess.*|IAMFullAccess|PowerUserAccess)")


def is_cluster_wide(kind: str) -> bool:
    """Whether `GROUP/KIND` is known to have no namespace."""
    return api_resources.name_plural(kind) in api_resources.CLUSTER_SCOPED or kind.partition("/")[2] in CLUSTER_SCOPED


def explain_refusal(kind: str, *, application: bool) -> str:
    """Return why an application, or else an add-on, may not declare `GROUP/KIND`; empty if it may."""
    escalations = find_escalations([(api_resources.name_plural(kind), "create")])
    escalation = _STEERED_BY_GROUP.get(kind.partition("/")[0]) or next(iter(escalations), "")
    # Nothing may declare a Namespace, because its labels hold the Pod Security level that the platform sets.
    if kind == "/Namespace" or (application and kind in {"/LimitRange", "/ResourceQuota"}):
        return "the platform creates the namespace and its limits"
    if application and (is_cluster_wide(kind) or CLUSTER_PREFIX.search(kind)):
        return "it applies to the whole cluster"
    if escalation == "argo-cd" or (application and escalation in _BEYOND_A_NAMESPACE and kind not in APPLICATION_KINDS):
        return ESCALATIONS[escalation].why
    return ""


@rule(
    "EKS093",
    "kind that cannot be declared",
    "An application may declare no kind that reaches beyond its namespace. Nothing may declare a Namespace or the "
    "kinds of Argo CD, with which it could leave its project. Argo CD refuses a kind that is in the wrong list.",
    fix="Remove the kind, or put its objects into the folder of an entry of `addons.own`.",
)
def check_kinds(env: Environment) -> Iterator[Problem]:
    """Report the kinds that are refused, unknown to Kubernetes, or in the wrong list."""
    lists: dict[Path, tuple[str, ...]] = {}
    for index, app in enumerate(env.spec.applications):
        lists["applications", index, "kinds"] = app.kinds
    for index, addon in enumerate(env.spec.addons.own):
        lists["addons", "own", index, "kinds"] = addon.kinds
        lists["addons", "own", index, "cluster_kinds"] = addon.cluster_kinds
    for path, kinds in lists.items():
        for index, kind in enumerate(kinds):
            at, is_known = (*path, index), api_resources.name_plural(kind) in api_resources.KNOWN
            if not is_known and "." not in kind:
                yield at, f"Kubernetes has no kind `{kind}`", "write its whole group: rbac.authorization.k8s.io/Role"
            elif reason := explain_refusal(kind, application=path[0] == "applications"):
                fix = "remove it" if explain_refusal(kind, application=False) else "move it to an entry of `addons.own`"
                yield at, f"`{kind}` cannot be declared here: {reason}", fix
            elif path[-1] == "kinds" and is_cluster_wide(kind):
                yield at, f"`{kind}` has no namespace", "move it to `cluster_kinds`"
            elif path[-1] == "cluster_kinds" and is_known and not is_cluster_wide(kind):
                yield at, f"`{kind}` has a namespace", "move it to `kinds`"


@rule(
    "EKS094",
    "add-on that cannot be installed",
    "An add-on has a name or a namespace that is taken, fields that contradict each other, no version, or a role that "
    "is too wide or exists already. It would replace a part of the platform, or fail in Argo CD or CloudFormation.",
    fix="Follow the help of the finding. `sightline schema eks addons` describes the fields.",
)
def check_addons(env: Environment) -> Iterator[Problem]:
    """Report the names, the fields and the roles of `addons.own` and `addons.eks`."""
    addons = env.spec.addons
    ours = [part for other in env.fleet.environments for part in components_of(other) if not part.is_users]
    namespaces = {part.namespace.name for part in ours if part.namespace} | {"default", *_OPTIONAL_PARTS}
    names = {PLATFORM, *namespaces, *(part.name for part in ours), *read_builtin_versions().charts, *OUR_EKS_ADDONS}
    applications = dict.fromkeys((app.name for app in env.spec.applications), "an application")
    taken_names = dict.fromkeys(names, "the platform") | applications
    taken_namespaces = dict.fromkeys(namespaces, "the platform") | applications
    # An environment without `canary` may install its own.
    if ROLLOUTS not in applications:
        del taken_names[ROLLOUTS]
        taken_namespaces.pop(ROLLOUTS, None)
    for at, addon in addons.declared.items():
        if addon.name in taken_names:
            yield (*at, "name"), f"the name `{addon.name}` belongs to {taken_names[addon.name]}", "choose another one"
        elif addon.home in taken_namespaces:
            message = f"the namespace `{addon.home}` belongs to {taken_namespaces[addon.home]}"
            yield (*at, "namespace"), message, "give the add-on a namespace of its own"
        taken_names[addon.name] = "another add-on"
    for index, own in enumerate(addons.own):
        yield from _check_own(env, own, ("addons", "own", index))
    minor, versions = env.spec.cluster.version, addons.list_eks_versions(env.fleet.versions)
    for index, managed in enumerate(addons.eks):
        if minor not in versions[managed.name]:
            command = f"aws eks describe-addon-versions --addon-name {managed.name} --kubernetes-version {minor}"
            message = f"`{managed.name}` has no version for {minor}"
            yield ("addons", "eks", index, "name"), message, f"add one to `versions`; `{command}` lists them"
    yield from _check_roles(env)


def _check_own(env: Environment, addon: OwnAddon, at: Path) -> Iterator[Problem]:
    if env.spec.has_canary and ROLLOUTS in {addon.name, addon.home, addon.chart and addon.chart.name}:
        fix = "remove this entry, or `canary`: docs/eks/releases-reference.md says how the platform takes it over"
        yield (*at, "name"), "`canary` installs Argo Rollouts already", fix
    if bool(addon.chart) == bool(addon.path):
        yield (*at, "name"), f"`{addon.name}` needs either `chart` or `path`", "set one of them"
    elif addon.values and not addon.chart:
        yield (*at, "values"), "`values` is only for `chart`", "put them into the values.yaml of the folder"
    if addon.chart and find_port(addon.chart.repository) is None:
        yield (*at, "chart", "repository"), "invalid port", "use one from 1 to 65535"
    if addon.pod_security != "restricted" and not addon.why.strip():
        yield (*at, "pod_security"), f"the level `{addon.pod_security}` needs a reason", "give it in `why`"
    first = next(other for other in env.spec.addons.own if other.home == addon.home)
    if addon.home.startswith("kube-") or any(other.home == addon.home for other in env.spec.addons.eks):
        message = f"Kubernetes or EKS has pods in `{addon.home}`, which the add-on's network policies would cut off"
        yield (*at, "namespace"), message, "give the add-on a namespace of its own"
    elif first.pod_security != addon.pod_security:
        message = f"`{first.name}` gives the namespace `{addon.home}` the level `{first.pod_security}`"
        yield (*at, "pod_security"), message, "use the same level, or another namespace"
    known = sorted({*(app.name for app in env.spec.applications), *(other.home for other in env.spec.addons.own)})
    used: dict[Path, str] = {("reaches", index): peer.namespace for index, peer in enumerate(addon.reaches)}
    used |= {("reached_by", index): peer.namespace for index, peer in enumerate(addon.reached_by)}
    used |= {("other_namespaces", index): name for index, name in enumerate(addon.other_namespaces)}
    for path, name in used.items():
        if name not in known and (path[0], name) != ("other_namespaces", "kube-system"):
            fix = suggestion(name, known, f"use one of {', '.join(known)}")
            yield (*at, *path), f"`{name}` is not the namespace of an application or an own add-on", fix


def _check_roles(env: Environment) -> Iterator[Problem]:
    accounts = {name_account(role) for needs in list_needs(env) for role in needs.roles}
    accounts |= {name_account(role) for role in (CNI_PODS, EBS_PODS, *list_pod_roles(env))}
    # By logical ID, which two different names can share.
    taken = {name_resource(*account.split("/")) for account in accounts}
    for path, addon in env.spec.addons.declared.items():
        for index, role in enumerate(addon.roles):
            at, name = (*path, "roles", index), name_resource(addon.home, role.service_account)
            if name in taken:
                yield at, f"`{addon.home}/{role.service_account}` has a role already", "give each account one role"
            taken.add(name)
            for number, policy in enumerate(role.policies):
                if policy.split(":")[4] not in {"aws", env.spec.account}:
                    yield (*at, "policies", number), "the policy is in another account", "create it in this one"
                elif _ADMINISTRATION.fullmatch(policy):
                    yield (*at, "policies", number), "the policy lets pods administer the account", "use a narrow one"
