"""The input of the access rules."""

from collections.abc import Iterator
from dataclasses import dataclass
from functools import cached_property
from typing import TYPE_CHECKING

from sightline_core.codes import Code
from sightline_eks.access.entries import BREAK_GLASS, PREFIX, Entry, make_entries
from sightline_eks.access.evaluator import Binding, Evaluator, Rule

if TYPE_CHECKING:
    from sightline_core.diagnostics import Span
    from sightline_core.yaml_document import Located
    from sightline_eks.access.declaration import Declaration
    from sightline_kube.manifests import Bundle, Manifest

NO_DECLARATION = Code(
    "EKS300",
    "missing or invalid access.yaml",
    "The file has the grants, personas and waivers with which the access entries and RBAC objects are compared.",
    fix="Run `sightline eks render`.",
)
ADMINISTRATORS = PREFIX + BREAK_GLASS


@dataclass(frozen=True)
class AccessInput:
    """The files of an environment; `document` is that of `declared`."""

    bundle: Bundle
    template: Located | None
    declared: Declaration
    document: Located

    @cached_property
    def entries(self) -> dict[str, Entry]:
        """The declared access entries by IAM role."""
        return {entry.principal: entry for entry in make_entries(self.declared.grants)}

    @cached_property
    def groups(self) -> set[str]:
        """The declared groups."""
        return {group for entry in self.entries.values() for group in entry.groups}

    @cached_property
    def evaluator(self) -> Evaluator:
        """The rights that the objects give."""
        return Evaluator(manifest.get() for manifest in self.bundle.manifests)

    @cached_property
    def _manifests(self) -> dict[int, Manifest]:
        return {id(manifest.get()): manifest for manifest in self.bundle.manifests}

    def find(self, binding: Binding) -> Manifest:
        """Return the object of a binding."""
        return self._manifests[id(binding.source)]

    def list_rules(self, binding: Binding) -> Iterator[tuple[Rule, Span]]:
        """Yield the rules that a binding gives, with their places; none of the API server's own roles."""
        for rule in binding.rules or ():
            if role := self._manifests.get(id(rule.role)):
                yield rule, role.at("rules", rule.index)

    def list_limited(self) -> Iterator[Binding]:
        """Yield the bindings of the declared groups, except break-glass."""
        limited = self.groups - {ADMINISTRATORS}
        return (binding for binding in self.evaluator.bindings if binding.kind == "Group" and binding.name in limited)
