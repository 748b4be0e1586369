"""Rules for settings that are dangerous wherever they stand. They go by names, as charts are not rendered."""

import re
from collections.abc import Iterator
from typing import TYPE_CHECKING

from sightline_core.rules import Finding, rule
from sightline_eks.checks.expectations import flag

if TYPE_CHECKING:
    from sightline_eks.checks.readers.rendered_env import Rendered
    from sightline_eks.checks.readers.yaml_node import Node

_PRIVILEGES = {
    *("privileged", "allowPrivilegeEscalation", "hostNetwork", "hostPID", "hostIPC", "hostPath", "hostPort"),
    *("hostPortConfig", "hostProcess", "shareProcessNamespace", "sysctls", "hostAliases", "deployNodeAgent"),
}
_GUARDS = {"runAsNonRoot", "readOnlyRootFilesystem"}
_ADDITIONS = re.compile(
    r"extra(Objects|Manifests|Deploy|Resources|Containers|InitContainers)|sidecar(s|Containers)|additional\w*(Rules|Permissions)"
    r"|namespaceOverride|command|cmp"
)
_UNVERIFIED = re.compile(
    r"insecure|skip(tls|ssl)?verif|skip(tls|ssl)|(tls|ssl)disable|disable(tls|ssl)|plaintext|disableauth|noverify"
)
_VERIFIED = re.compile(r"(tls|ssl)(verify|enabled)|verify(tls|ssl)|usetls")
_FALSE = {"", "false", "0", "no", "off"}
_SECRET_NAME = re.compile(
    r"(password|passwd|passphrase|token|(api|app|secret|access|private)key|(client|webhook)secret|secretcontents)$"
)
_SECRET_VALUE = re.compile(
    r"\b(AKIA|ASIA)[A-Z0-9]{16}\b|PRIVATE KEY-----|\bhv[sb]\.[\w-]{20}|\w://[^/\s:@]*:[^/\s@{$]+@|aws_secret_access_key"
)
_REFERENCE = re.compile(r"ENC\[.+\]|\$.+|/.*|true|false|\s*\{\{.*", re.DOTALL)


def list_options(nodes: list[Node]) -> Iterator[tuple[str, str, Node]]:
    """Yield the name, value and node of each scalar setting: a key, an environment variable or an argument.

    The name is in lower case and has only letters.
    """
    for node in nodes:
        if isinstance(node.value, dict) and node["name"].text and node["value"].text:
            yield _fold(node["name"].text), node["value"].text, node["value"]
        elif node.text.startswith("--") or node.key in {"args", "extraArgs", "command"}:
            for name, value in re.findall(r"(?<!\S)--([\w.-]+)(?:=(\S*))?", node.text):
                yield _fold(name), value or "true", node
        elif node.text or node.value is None:
            # In a map of arguments, a key without a value is a flag.
            flagged = node.path[-2:-1] == ("extraArgs",) and not node.text
            yield _fold(node.key.rpartition("/")[2]), "true" if flagged else node.text, node
        elif isinstance(node.value, str) and node.path[-2:-1] == ("extraArgs",):
            yield _fold(node.key), "true", node


def _fold(name: str) -> str:
    return re.sub("[^a-z]", "", name.lower())


@rule(
    "EKS212",
    "privileges in Helm values",
    "Helm values, or the DatadogAgent, give pods access to their node, run them as root, or remove a part of their "
    "security context.",
    fix="Remove the setting.",
)
def check_privileges(env: Rendered) -> Iterator[Finding]:
    """Look for the fields of the Pod Security Standards. Helm removes a chart's default where a value is null."""
    for node in env.settings:
        if node.path and isinstance(node.path[-1], str) and _is_privilege(node):
            yield flag(node, "weakens the isolation of pods", "remove it")


def _is_privilege(node: Node) -> bool:
    return _grants_access(node) or _removes_protection(node) or _changes_capabilities(node)


def _grants_access(node: Node) -> bool:
    if node.key in _PRIVILEGES:
        has_switch = isinstance(node.value, dict) and "enabled" in node.value
        return bool(node["enabled"] if has_switch else node)
    return node.key in {"runAsUser", "runAsGroup"} and node.number == 0


def _removes_protection(node: Node) -> bool:
    if node.key in _GUARDS:
        return node.value is not True
    if node.key == "procMount":
        return node.text != "Default"
    if node.value is None:
        return node.key.endswith(("securityContext", "SecurityContext", "seccompProfile"))
    return node["type"].text == "Unconfined"


def _changes_capabilities(node: Node) -> bool:
    if node.path[-2:-1] != ("capabilities",):
        return False
    return node.texts != ["ALL"] if node.key == "drop" else bool(node)


@rule(
    "EKS213",
    "Helm values add unchecked objects",
    "Values add objects, containers, commands or rights to a chart, or turn on its own network policies. Charts are "
    "not rendered here, so no check would see them.",
    fix="Remove the setting. Put your own manifests into the folder of an entry of `applications`.",
)
def check_additions(env: Rendered) -> Iterator[Finding]:
    """Look for the usual names of such values, for objects, and for rules of roles that are not read-only."""
    for node in env.settings:
        if not node.path or not node:
            continue
        is_entry = isinstance(node.path[-1], str)
        if (is_entry and _ADDITIONS.fullmatch(node.key)) or (node["apiVersion"] and node["kind"] and node["metadata"]):
            yield flag(node, "adds to what the chart installs", "remove it")
        elif node.key.lower() == "networkpolicy" and (node["create"] or node["enabled"]):
            yield flag(node, "adds network policies to the declared flows", "remove it")
        elif node["verbs"] and (
            not set(node["verbs"].texts) <= {"get", "list", "watch"}
            or {"*", "secrets", "nodes/proxy", "pods/exec"} & {*node["resources"].texts, *node["apiGroups"].texts}
        ):
            yield flag(node, "grants more than reading, or reads secrets", "remove it")


@rule(
    "EKS214",
    "TLS is off or not verified",
    "A value, an argument, an environment variable or an annotation turns off TLS or the check of certificates. "
    "Whoever is on the path can then read and change the traffic.",
    fix="Remove the setting, and give the client the certificate of the CA.",
)
def check_tls(env: Rendered) -> Iterator[Finding]:
    """Look for names such as `insecure`, `tls-skip-verify` and `tlsVerify`."""
    return find_unverified_tls(env.everything)


def find_unverified_tls(nodes: list[Node]) -> Iterator[Finding]:
    """Report the settings that turn off TLS or its verification."""
    for name, value, node in list_options(nodes):
        is_on = value.lower() not in _FALSE
        # Helm takes the string "false" for true.
        quoted = node.value == "false" and node.key == "tlsDisable"
        if (is_on or quoted) if _UNVERIFIED.search(name) else (_VERIFIED.search(name) and value and not is_on):
            yield flag(node, "turns off TLS or its verification", "remove it")


@rule(
    "EKS215",
    "credentials in a file",
    "A password, a key or a token stands in Helm values, a ConfigMap or an environment variable, and so in Git. Or a "
    "service account names an IAM role for IRSA, which bypasses the declared roles of Pod Identity.",
    fix="Rotate the secret, and read it from Vault. Declare roles in `addons.needs`.",
)
def check_credentials(env: Rendered) -> Iterator[Finding]:
    """Look for the names and the forms of secrets; references such as `ENC[…]` and paths are none."""
    return find_credentials(env.everything)


def find_credentials(nodes: list[Node]) -> Iterator[Finding]:
    """Report secrets in clear text, and roles by IRSA."""
    fix = "rotate it, and read it from Vault"
    for name, value, node in list_options(nodes):
        if _SECRET_NAME.search(name) and value and not _REFERENCE.fullmatch(value):
            yield flag(node, "is a secret in clear text", fix)
    for node in nodes:
        if _SECRET_VALUE.search(node.text) or (node.key == "secretContents" and isinstance(node.value, dict) and node):
            yield flag(node, "is a secret in clear text", fix)
        elif node.key == "eks.amazonaws.com/role-arn":
            yield flag(node, "asks for a role by IRSA", "declare the role in `addons.needs`")
