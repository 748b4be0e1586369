"""Rules for the Roles and RoleBindings of an application. Argo CD applies them with an administrator's rights."""

from collections.abc import Iterator

from sightline_core.rules import Finding, rule
from sightline_eks.access.api_resources import READ
from sightline_eks.access.entries import PREFIX
from sightline_eks.access.escalations import ESCALATIONS, find_escalations
from sightline_eks.access.evaluator import Rule
from sightline_eks.checks.applications.folder import Folder
from sightline_eks.checks.expectations import flag

_WITHIN_THE_NAMESPACE = {"secrets", "exec", "port-forward", "workloads", "tokens", "configuration", "custom-resources"}
_LIMITS = {"limitranges", "resourcequotas"}


@rule(
    "EKS260",
    "application gives rights beyond itself",
    "An application may bind only the Roles of its folder, and only to its own service accounts. Its Roles may not "
    "undo what the platform sets for the namespace. Neither Argo CD nor the API server would refuse these objects.",
    fix="Bind a narrow Role of the folder to a service account of the application. People get `access.grants`.",
)
def check_bindings(folder: Folder) -> Iterator[Finding]:
    """Check the names, the roles and the subjects of bindings, and the rules of Roles."""
    name = folder.app.name
    for owner in folder.of("Role", "RoleBinding"):
        if owner["metadata.name"].text.startswith(PREFIX):
            yield flag(owner["metadata.name"], "is that of a persona's role", "rename it")
    for binding in folder.of("RoleBinding"):
        role = binding["roleRef"]
        if role["kind"].text != "Role" or folder.bundle.find("Role", name, role["name"].text) is None:
            yield flag(role["name"], f"is `{role['name'].text}`, which is no Role of the folder", "bind such a Role")
        for subject in binding["subjects"]:
            if subject["kind"].text != "ServiceAccount" or subject["namespace"].text not in {"", name}:
                yield flag(subject, f"is no service account of `{name}`", "remove it")
    yield from _check_rules(folder)


def _check_rules(folder: Folder) -> Iterator[Finding]:
    for role in folder.of("Role"):
        for index, entry in enumerate(role["rules"]):
            rights = Rule(role.value, index).rights
            wide = [ESCALATIONS[key].why for key in find_escalations(rights) if key not in _WITHIN_THE_NAMESPACE]
            if any(resource in _LIMITS and verb not in READ for resource, verb in rights):
                wide.append("it can lift the namespace's quota")
            if wide:
                yield flag(entry, f"gives too much: {wide[0]}", "list only the resources and verbs that the pods need")
