"""The user's applications: a namespace each, and a folder of the repository."""

from collections.abc import Iterator
from typing import TYPE_CHECKING

from sightline_eks.model.component import Component, Namespace, Permits

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment


def build(env: Environment) -> Iterator[Component]:
    """Yield a component for each entry of `applications`."""
    for app in env.spec.applications:
        namespace = Namespace(app.name, injection=app.vault, application=True)
        permits = Permits(app.further_kinds) if app.further_kinds else None
        yield Component(app.name, namespace, source=app.path, permits=permits)
