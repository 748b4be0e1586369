"""The component `access`: the RBAC objects, and the files that say what they allow."""

from collections.abc import Iterable, Iterator, Mapping
from typing import TYPE_CHECKING

from sightline_eks.access.declaration import DECLARATION, declare, dump_declaration
from sightline_eks.access.entries import list_entries
from sightline_eks.access.matrix import Column, compute_matrix
from sightline_eks.access.printer import format_markdown
from sightline_eks.access.rbac_objects import build_objects, note_waivers
from sightline_eks.model.component import HEADER, Component

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment


def derive(env: Environment, parts: Mapping[str, tuple[Component, ...]]) -> Iterator[Component]:
    """Yield the component, with `ENV/access.yaml` for checks and `ENV/access.md` for reviews."""
    declared = declare(env, parts[env.name])
    manifests = {"rbac.yaml": tuple(note_waivers(manifest, declared) for manifest in build_objects(declared))}
    matrix = evaluate(env, (*parts[env.name], Component("access", manifests=manifests)))
    files = {
        f"{env.name}/{DECLARATION}": HEADER + dump_declaration(declared),
        f"{env.name}/access.md": format_markdown(env.name, matrix, declared.waivers),
    }
    yield Component("access", manifests=manifests, files=files)


def evaluate(env: Environment, parts: Iterable[Component]) -> tuple[Column, ...]:
    """Return the matrix of an environment's access entries and of the objects of these components."""
    objects = (manifest for part in parts for file in part.manifests.values() for manifest in file)
    return compute_matrix(list_entries(env), objects, env.spec.access.waivers)
