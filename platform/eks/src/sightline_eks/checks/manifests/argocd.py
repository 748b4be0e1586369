"""Rules for Argo CD itself, and for the principal and the agents of argocd-agent."""

import re
from collections.abc import Iterator
from typing import TYPE_CHECKING

from sightline_core.rules import Finding, rule
from sightline_eks.checks.expectations import EMPTY, NOT_OFF, OFF, expect, flag, one_of, require
from sightline_eks.checks.manifests.workloads import find_pod
from sightline_eks.checks.readers.yaml_node import Node
from sightline_eks.model import fixed_settings
from sightline_eks.model.argocd import AGENT, ARGOCD, NAMESPACE, PRINCIPAL, REDIS, RESOURCE_PROXY
from sightline_kube.pods import templates

if TYPE_CHECKING:
    from sightline_eks.checks.readers.environment_json import Summary
    from sightline_eks.checks.readers.rendered_env import Rendered

_UNSET = ("pprof-port", "kubeconfig", "namespace-create-enable", "enable-self-cluster-registration", "create-namespace")


def _list_options(summary: Summary, name: str) -> dict[str, str | None]:
    """Return the options of a program whose defaults are unsafe; None for those that must not be given."""
    common: dict[str, str | None] = {
        "namespace": NAMESPACE,
        **fixed_settings.AGENT_ROUTING,
        "redis-tls-enabled": "true",
        **dict.fromkeys(_UNSET),
    }
    if name == AGENT:
        return common | {
            "agent-mode": "managed",
            **fixed_settings.AGENT_TLS,
            "server-address": summary.hosts.get("argocd-agent"),
            "server-port": str(summary.port("argocd-agent")),
            "allowed-namespaces": None,
        }
    return common | {
        "auth": f"mtls:subject:^CN=({'|'.join(summary.peers)}),OU=argocd-agent$",
        **fixed_settings.PRINCIPAL_TLS,
        "allowed-namespaces": NAMESPACE,
    }


@rule(
    "EKS233",
    "unsafe agent or principal",
    "The principal admits only the declared environments, each by a client certificate with its name. Agents are "
    "managed, and dial the hub over TLS 1.3. Redis has TLS and a password. The defaults of argocd-agent are otherwise.",
    fix="Restore the argument.",
)
def check_agents(env: Rendered) -> Iterator[Finding]:
    """Check the arguments; of two, the last counts. Environment variables could set what no argument does."""
    for template in templates(env.bundle):
        name = template.owner.name
        if template.namespace != NAMESPACE or name not in {AGENT, PRINCIPAL, REDIS}:
            continue
        container = find_pod(template)["spec.containers"].child(0)
        arguments = container["args"]
        options = _read_options(arguments)
        redis = {"port": "0", "requirepass": "$(REDIS_PASSWORD)", "protected-mode": None}
        for option, wanted in (redis if name == REDIS else _list_options(env.summary, name)).items():
            value, node = options.get(option, (None, arguments))
            if value != wanted:
                problem = f"lacks `--{option}`" if value is None else f"sets `--{option}`"
                yield flag(node, problem, f"write `--{option}={wanted}`" if wanted else "remove it")
        yield from expect(container["envFrom"], EMPTY)
        for variable in container["env"]:
            yield from expect(variable["name"], "REDIS_PASSWORD")
    for secret in env.of("Secret"):
        if secret["metadata.labels"].child("argocd.argoproj.io/secret-type").text == "cluster":
            spoke = secret["metadata.name"].text.removeprefix("cluster-")
            yield from expect(secret["stringData.name"], spoke if spoke in env.summary.peers else None)
            server = f"https://{RESOURCE_PROXY}:{fixed_settings.RESOURCE_PROXY_PORT}?agentName={spoke}"
            yield from expect(secret["stringData.server"], server)


def _read_options(arguments: Node) -> dict[str, tuple[str | None, Node]]:
    """Return the value of each option: `--name=value`, `--name value`, or `true` for `--name` alone."""
    nodes = list(arguments)
    options: dict[str, tuple[str | None, Node]] = {}
    for node, following in zip(nodes, [*(argument.text for argument in nodes[1:]), "--"], strict=False):
        if node.text.startswith("--"):
            name, equals, value = node.text[2:].partition("=")
            options[name] = (value if equals else "true" if following.startswith("--") else following, node)
    return options


@rule(
    "EKS234",
    "Argo CD is open",
    "Argo CD has no anonymous users, no default role beyond reading, no terminal and no plug-ins, and takes "
    "Applications from its own namespace only. The user `admin` exists only in the hub, and only until single sign-on "
    "is set up.",
    fix="Restore the value. With `oidc.config`, set `admin.enabled` to false in `addons.values`.",
)
def check_argocd(env: Rendered) -> Iterator[Finding]:
    """Check the values of the chart, and the policy that keeps Argo CD from deleting data."""
    # EKS243 checks those for images.
    for_images = env.summary.signing.policies if env.summary.signing else {}
    for binding in env.of("ValidatingAdmissionPolicyBinding"):
        if f"ValidatingAdmissionPolicyBinding//{binding['metadata.name'].text}" not in for_images:
            yield from require(binding["spec"], {"validationActions": ["Deny"], "matchResources": EMPTY})
    for policy in env.of("ValidatingAdmissionPolicy"):
        yield from expect(policy["spec.failurePolicy"], one_of(None, "Fail"))
    if ARGOCD in env.values:
        yield from _check_values(env.values[ARGOCD], env.summary)


def _check_values(values: Node, summary: Summary) -> Iterator[Finding]:
    settings, off = values["configs.cm"], one_of(None, False, "false")  # noqa: FBT003 - a value
    if not summary.is_hub or settings.child("oidc.config") or settings.child("dex.config"):
        yield from expect(settings.child("admin.enabled"), one_of(False, "false"))  # noqa: FBT003 - a value
    for key in ("users.anonymous.enabled", "exec.enabled", "statusbadge.enabled"):
        yield from expect(settings.child(key), off)
    for setting in settings.entries():
        if setting.key.startswith(("accounts.", "kustomize.buildOptions", "resource.customizations.ignoreDifferences")):
            yield from expect(setting, EMPTY)
    for key in ("application.namespaces", "applicationsetcontroller.namespaces"):
        yield from expect(values["configs.params"].child(key), EMPTY)
    rights = values["configs.rbac"]
    yield from expect(rights.child("policy.default"), one_of(None, "", "role:readonly"))
    for setting in rights.entries():
        if re.search(r"(?m)^\s*(g\s*,\s*\*|p\s*,\s*(\*|role:readonly))\s*,", setting.text):
            yield flag(setting, "gives rights to all users", "name a group")
    wanted = {
        "crds.keep": NOT_OFF,
        "configs.clusterCredentials": EMPTY,
        "redis.enabled": False,
        "redis-ha.enabled": OFF,
    }
    yield from require(values, wanted)
    for name in ("controller", "repoServer", "server"):
        if "--redis-use-tls" not in values[name]["extraArgs"].texts:
            yield flag(values[name]["extraArgs"], "lacks `--redis-use-tls`", "restore it")
