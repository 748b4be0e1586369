"""Computes from RBAC objects what their subjects may do, as the API server's authorizer does.

https://kubernetes.io/docs/reference/access-authn-authz/rbac/
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from itertools import product
from typing import Any

from sightline_core.typed_values import dig, items, mapping
from sightline_eks.access.api_resources import KNOWN, VERBS, Right, join, split

RBAC = "rbac.authorization.k8s.io"
ADMIN_ROLE = "cluster-admin"
EVERYONE = "system:authenticated"
_SELF_REVIEWS = {
    "selfsubjectaccessreviews.authorization.k8s.io",
    "selfsubjectrulesreviews.authorization.k8s.io",
    "selfsubjectreviews.authentication.k8s.io",
}
"""What the API server lets everyone create, by its role `system:basic-user`."""
_ADMIN = {"rules": [{"apiGroups": ["*"], "resources": ["*"], "verbs": ["*"]}]}


@dataclass(frozen=True, eq=False)
class Rule:
    """A rule of a role, with its index in that role."""

    role: Mapping[str, Any]
    index: int

    def _read(self, field: str) -> list[str]:
        return [str(item) for item in items(dig(self.role, ("rules", self.index, field)))]

    @property
    def names(self) -> list[str]:
        """The objects to which it is limited; empty for all."""
        return self._read("resourceNames")

    @cached_property
    def rights(self) -> frozenset[Right]:
        """What it allows. A wildcard stands for itself and for all that we know; a URL counts as a resource."""
        groups, resources, verbs = self._read("apiGroups"), self._read("resources"), self._read("verbs")
        names = {join(*pair) for pair in product(groups, resources)} | set(self._read("nonResourceURLs"))
        if any("*" in name for name in names):
            names |= {name for name in KNOWN if _matches(groups, resources, *split(name))}
        return frozenset(product(names, [*verbs, *VERBS] if "*" in verbs else verbs))


def _matches(groups: Sequence[str], resources: Sequence[str], group: str, resource: str) -> bool:
    """Whether a rule covers a resource. `*/scale` is a wildcard, but `pods/*` is none."""
    _, slash, subresource = resource.partition("/")
    return not {"*", group}.isdisjoint(groups) and not {"*", resource, f"*{slash}{subresource}"}.isdisjoint(resources)


@dataclass(frozen=True, slots=True)
class Binding:
    """A subject of a binding, with the rules that it gets.

    Args:
        source: the RoleBinding or ClusterRoleBinding.
        index: the index of the subject.
        kind: `Group`, `User` or `ServiceAccount`.
        name: the subject's name; of a service account, `NAMESPACE/NAME`.
        namespace: where the rules apply; empty for the whole cluster.
        role: the name of the role.
        rules: its rules; None if the role is not among the objects.
    """

    source: Mapping[str, Any]
    index: int
    kind: str
    name: str
    namespace: str
    role: str
    rules: tuple[Rule, ...] | None


class Evaluator:
    """The rights that some objects give. Of the API server's own roles, it knows `cluster-admin`.

    Aggregation is not followed: the rules for rendered files forbid it.
    """

    def __init__(self, objects: Iterable[Mapping[str, Any]]) -> None:
        own = [source for source in objects if str(source.get("apiVersion")).startswith(f"{RBAC}/")]
        # Of two objects with one name, either may win: so both count.
        self._roles: dict[tuple[str, str, str], list[Rule]] = {("ClusterRole", "", ADMIN_ROLE): [Rule(_ADMIN, 0)]}
        for source in own:
            key = (str(source.get("kind")), _find_namespace(source), str(dig(source, ("metadata", "name"))))
            self._roles.setdefault(key, []).extend(Rule(source, at) for at in range(len(items(source.get("rules")))))
        self.bindings = tuple(binding for source in own for binding in self._read_binding(source))
        self._rights: dict[str, dict[str, set[Right]]] = {}
        for binding in self.bindings:
            if binding.kind == "Group":
                rights = self._rights.setdefault(binding.name, {}).setdefault(binding.namespace, set())
                rights.update(*(rule.rights for rule in binding.rules or () if not rule.names))

    def _read_binding(self, source: Mapping[str, Any]) -> Iterator[Binding]:
        namespace = _find_namespace(source)
        role_kind, role = (str(dig(source, ("roleRef", field))) for field in ("kind", "name"))
        rules = self._roles.get((role_kind, namespace if role_kind == "Role" else "", role))
        for index, subject in enumerate(map(mapping, items(source.get("subjects")))):
            kind, name = str(subject.get("kind")), str(subject.get("name"))
            if kind == "ServiceAccount":
                name = f"{subject.get('namespace') or namespace}/{name}"
            yield Binding(source, index, kind, name, namespace, role, None if rules is None else tuple(rules))

    def list_rights(self, group: str) -> Mapping[str, set[Right]]:
        """Return the rights of a group on all objects, by the namespace of their binding; "" is the whole cluster."""
        return self._rights.get(group, {})

    def allows(self, group: str, verb: str, resource: str, namespace: str = "") -> bool:
        """Whether a signed-in member of a group may use a verb on all objects of a resource, in a namespace or all."""
        return (verb == "create" and resource in _SELF_REVIEWS) or any(
            (resource, verb) in self.list_rights(subject).get(scope, ())
            for subject in (group, EVERYONE)
            for scope in ("", namespace)
        )


def _find_namespace(source: Mapping[str, Any]) -> str:
    if str(source.get("kind")).startswith("Cluster"):
        return ""
    return str(dig(source, ("metadata", "namespace")) or "default")
