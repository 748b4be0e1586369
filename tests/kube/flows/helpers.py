"""Ask which ports one pod may reach at another."""

from collections.abc import Mapping
from itertools import product
from typing import Any

from sightline_kube.flows.checker import Proof, prove
from sightline_kube.flows.declarations import VERSION, Declared, read_declared
from sightline_kube.flows.endpoints import Pod, Topology, read_topology
from sightline_kube.flows.ports import NONE, Ports, parse
from sightline_kube.flows.reachability import Graph, Reach
from tests.kube.objects import bundle, text
from tests.support import fast_yaml as yaml


def declaration(flows: list[dict[str, Any]], peers: Mapping[str, Any]) -> str:
    """Return a declaration as text."""
    return yaml.safe_dump({"version": VERSION, "peers": dict(peers), "flows": flows}, sort_keys=False)


def topology(*objects: dict[str, Any], declared: Declared | None = None) -> Topology:
    """Return the topology of some objects."""
    made, findings = read_topology(bundle(*objects), declared or Declared())
    assert findings == []
    return made


def outside(*objects: dict[str, Any], **cidrs: str) -> Topology:
    """Return a topology with networks beside the objects."""
    read = bundle(*objects)
    declared, findings = read_declared(
        declaration([], {name: {"cidrs": [cidr]} for name, cidr in cidrs.items()}), "f", read
    )
    assert findings == []
    return topology(*objects, declared=declared)


def reaches(made: Topology) -> list[Reach]:
    """Return all pairs with at least one pod, whether traffic is allowed or not."""
    graph = Graph(made)
    return [graph.reach(*pair) for pair in product(made.endpoints, repeat=2) if Pod in map(type, pair)]


def between(made: Topology, source: str, target: str) -> Ports:
    """Return the ports that are open; ends are named by the start of their titles."""
    found = [
        each.ports
        for each in reaches(made)
        if each.source.title.startswith(source) and each.target.title.startswith(target)
    ]
    assert len(found) == 1, [(each.source.title, each.target.title) for each in reaches(made)]
    return found[0]


def ports(*texts: str) -> Ports:
    """Read some ports."""
    found = NONE
    for each in texts:
        read = parse(each)
        assert read is not None
        found |= read
    return found


def proof(objects: list[dict[str, Any]], declared: str, *, mutate: bool = False) -> Proof:
    """Prove objects against a declaration."""
    return prove({"m.yaml": text(*objects)}, declared, "flows.yaml", mutate=mutate)


def messages(found: Proof) -> Mapping[str, str]:
    """Return what was found, by message, with its code."""
    return {finding.message: finding.code for finding in found.findings}
