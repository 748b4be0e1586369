"""Checks the network policies of manifests against declared flows."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from sightline_core.diagnostics import Diagnostic, has_errors
from sightline_kube.flows.comparison import compare, find_reaches, table
from sightline_kube.flows.declarations import read_declared
from sightline_kube.flows.endpoints import read_topology
from sightline_kube.flows.reachability import Graph
from sightline_kube.flows.unused_rules import Baseline, diagnostics, mutants
from sightline_kube.manifests import Bundle
from sightline_kube.reader import read_bundle

__all__ = ["Proof", "prove", "prove_bundle"]


@dataclass(frozen=True, slots=True)
class Proof:
    """The result of the check.

    Args:
        findings: invalid input, blocked and undeclared flows, and unused parts of policies.
        flows: the allowed flows as `from`, `to` and `ports`; empty if the input is invalid.
        policies: the number of policies.
        mutants: the number of changes to policies that were tried.
        unnoticed: how many of these changes had no effect on the findings.
    """

    findings: Sequence[Diagnostic]
    flows: Sequence[Mapping[str, str]]
    policies: int
    mutants: int = 0
    unnoticed: int = 0


def prove(texts: Mapping[str, str], declaration: str, file: str, *, mutate: bool = False) -> Proof:
    """Compare the flows that manifests allow with a declaration; `file` is its name for findings."""
    bundle, findings = read_bundle(texts)
    return prove_bundle(bundle, declaration, file, mutate=mutate, earlier=findings)


def prove_bundle(
    bundle: Bundle, declaration: str, file: str, *, mutate: bool = False, earlier: Sequence[Diagnostic] = ()
) -> Proof:
    """As `prove`, for parsed objects; `earlier` are the findings of parsing them."""
    declared, declaration_findings = read_declared(declaration, file, bundle)
    topology, policy_findings = read_topology(bundle, declared)
    findings = [*earlier, *declaration_findings, *policy_findings]
    if has_errors(findings):
        # Invalid parts were left out, so the comparison would report misleading differences.
        return Proof(findings, (), len(topology.policies))
    graph = Graph(topology)
    reaches = find_reaches(graph, declared)
    findings += [finding for reach in reaches for finding in compare(reach, declared, file)]
    changed = [mutant for policy in topology.policies for mutant in mutants(policy)] if mutate else []
    survivors = list(filter(Baseline(graph, reaches, declared).is_unaffected_by, changed)) if mutate else []
    findings += diagnostics(survivors)
    return Proof(findings, table(reaches), len(topology.policies), len(changed), len(survivors))
