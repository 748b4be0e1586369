"""The built-in personas, and what a persona may do with those that it includes."""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from functools import cache
from typing import Literal

from sightline_core.spec import Codes, read_spec_text, spec_class
from sightline_eks.access.api_resources import READ, Right, name_plural
from sightline_eks.access.escalations import find_escalations
from sightline_eks.model.spec import ROLLOUT, Permission, Persona
from sightline_eks.model.versions import DATA, INVALID

Personas = Mapping[str, Persona]


@spec_class
class _File:
    personas: Mapping[str, Persona]
    with_signing: Mapping[str, Persona]
    with_rollouts: Mapping[str, Persona]


@cache
def read_builtin_personas(*, signing: bool = False, kinds: tuple[str, ...] = ()) -> Personas:
    """Return the personas of this release, for a cluster with or without Kyverno whose applications have `kinds`."""
    file = DATA / "personas.yaml"
    text, version = file.read_text("utf-8"), "sightline/eks-personas/v1"
    spec, findings = read_spec_text(_File, text, str(file), Codes(INVALID), version=version)
    if spec is None:
        raise ValueError(f"{findings[0].span}: {findings[0].message}")
    additions = [*spec.value.with_signing.items()] if signing else []
    if ROLLOUT in kinds:
        additions += spec.value.with_rollouts.items()
    personas = dict(spec.value.personas)
    for name, more in (*additions, *_allow_reading(kinds)):
        own = personas[name]
        personas[name] = replace(own, cluster=own.cluster + more.cluster, namespaced=own.namespaced + more.namespaced)
    return personas


def _allow_reading(kinds: Iterable[str]) -> Iterator[tuple[str, Persona]]:
    for resource in map(name_plural, kinds):
        if not find_escalations([(resource, "get")]):
            permissions = (Permission((resource,), READ),)
            yield "developer", Persona("Reads a further kind.", namespaced=permissions)
            yield "viewer", Persona("Reads a further kind.", cluster=permissions)


def merge_personas(own: Personas, *, signing: bool = False, kinds: tuple[str, ...] = ()) -> Personas:
    """Return the personas of a spec and the built-in ones, which cannot be replaced."""
    return {**own, **read_builtin_personas(signing=signing, kinds=kinds)}


def list_included(name: str, personas: Personas) -> set[str]:
    """Return the known personas that one includes, directly or not. It is among them only in a cycle."""
    included: set[str] = set()
    waiting = list(personas[name].includes) if name in personas else []
    while waiting:
        other = waiting.pop()
        if other in personas and other not in included:
            included.add(other)
            waiting += personas[other].includes
    return included


def collect_rights(name: str, personas: Personas, scope: Literal["cluster", "namespaced"]) -> set[Right]:
    """Return the rights of a persona and of those that it includes; none if it is unknown."""
    return {
        (resource, verb)
        for persona in ({name} & personas.keys()) | list_included(name, personas)
        for permission in getattr(personas[persona], scope)
        for resource in permission.resources
        for verb in permission.verbs
    }


def collect_further_rights(name: str, personas: Personas) -> set[Right]:
    """Return the rights that a persona has only in its namespaces."""
    return collect_rights(name, personas, "namespaced") - collect_rights(name, personas, "cluster")
