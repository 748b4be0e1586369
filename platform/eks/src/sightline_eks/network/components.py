"""Derives the components `namespaces` and `network-policies`, and the file `flows.yaml`."""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_core import yaml_writer
from sightline_eks.model.component import HEADER, Component, Namespace
from sightline_eks.network.flows import declare, list_flows
from sightline_eks.network.namespaces import build_namespace
from sightline_eks.network.policies import build_policies

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping, Sequence

    from sightline_eks.model.fleet import Environment

_DEFAULT = Namespace("default")
"""It holds nothing of ours, but is where a pod lands by mistake."""


def derive(env: Environment, parts: Mapping[str, Sequence[Component]]) -> Iterator[Component]:
    """Yield the two components for all namespaces of an environment."""
    own = parts[env.name]
    namespaces = {_DEFAULT.name: _DEFAULT} | {part.namespace.name: part.namespace for part in own if part.namespace}
    objects = {f"{name}.yaml": tuple(build_namespace(env, ns)) for name, ns in sorted(namespaces.items())}
    yield Component("namespaces", manifests=objects)

    flows = list_flows(env, own)
    denied = namespaces.keys() - {part.namespace.name for part in own if part.namespace and part.own_policies}
    # Users' applications add policies of their own, which are not in this folder.
    subjects = denied - {part.namespace.name for part in own if part.namespace and part.source}
    yield Component(
        "network-policies",
        manifests={f"{name}.yaml": build_policies(name, flows) for name in sorted(denied)},
        files={f"{env.name}/flows.yaml": HEADER + yaml_writer.dump(declare(flows, subjects))},
    )
