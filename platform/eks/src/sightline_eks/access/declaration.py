"""`ENV/access.yaml`: what the spec declares about access, so that rendered files can be checked without the spec."""

import json
from collections.abc import Iterable, Mapping
from dataclasses import asdict, field
from typing import TYPE_CHECKING

from sightline_core import yaml_writer
from sightline_core.spec import spec_class
from sightline_eks.model.addon_spec import Kind
from sightline_eks.model.field_types import Label
from sightline_eks.model.spec import Grant, Persona, Waiver

if TYPE_CHECKING:
    from sightline_eks.model.component import Component
    from sightline_eks.model.fleet import Environment

DECLARATION, VERSION = "access.yaml", "sightline/eks-access/v1"


@spec_class
class Declaration:
    """The section `access` of a spec.

    `applications` are the namespaces of a grant that names none. `signing` is whether the cluster has Kyverno.
    `kinds` are the further kinds of all applications.
    """

    grants: tuple[Grant, ...]
    applications: tuple[Label, ...] = ()
    personas: Mapping[str, Persona] = field(default_factory=dict)
    waivers: tuple[Waiver, ...] = ()
    signing: bool = False
    kinds: tuple[Kind, ...] = ()


def declare(env: Environment, parts: Iterable[Component]) -> Declaration:
    """Return the declaration of an environment with these components."""
    namespaces = {part.namespace.name for part in parts if part.namespace and part.namespace.application}
    namespaces |= {application.name for application in env.spec.applications}
    access, signing = env.spec.access, env.spec.signing is not None
    kinds = tuple(sorted({kind for application in env.spec.applications for kind in application.further_kinds}))
    return Declaration(access.grants, tuple(sorted(namespaces)), access.personas, access.waivers, signing, kinds)


def dump_declaration(declared: Declaration) -> str:
    """Return the text of the file."""
    fields = asdict(declared, dict_factory=lambda pairs: {key: value for key, value in pairs if value})
    return yaml_writer.dump({"version": VERSION, **json.loads(json.dumps(fields, default=str))})
