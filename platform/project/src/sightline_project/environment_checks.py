"""Compares the environments of a project: each must watch its own traffic, under its own names."""

import re
from collections.abc import Iterator, Mapping
from itertools import combinations

from sightline_core.diagnostics import Diagnostic, Severity, Span, ordered
from sightline_core.lookup_indexes import group_by
from sightline_core.project import codes
from sightline_core.project.model import Project
from sightline_datadog.documents import Kind
from sightline_datadog.evaluate.message_handles import handles
from sightline_project.compiler import CompiledEnvironment
from sightline_slo import model

Facts = dict[tuple[str, object], tuple[str, Span | None]]
"""The name and the place of an object, by something that another environment must not share."""

_SAME_QUERY = "alerts on the same query"
_SAME_NAME = "has the same name"


def check_environments(project: Project, compiled: Mapping[str, CompiledEnvironment]) -> list[Diagnostic]:
    """Return warnings about the environments that were compiled, which are given by name."""
    findings = list(_find_unpaged(compiled)) if len(compiled) == len(project.environments) else []
    facts = {name: _list_facts(env) for name, env in compiled.items()} if len(compiled) > 1 else {}
    warned = set()
    for first, second in combinations(facts, 2):
        for fact, (name, span) in facts[second].items():
            # One warning for each place: the monitors of an SLO all have the SLO's.
            if fact in facts[first] and (second, span) not in warned:
                warned.add((second, span))
                message = f"{name} {fact[0]} in `{first}` and `{second}`"
                findings.append(codes.report(codes.ALIKE, message, span, severity=Severity.WARNING))
    return ordered(findings)


def _list_facts(env: CompiledEnvironment) -> Facts:
    facts: Facts = {}
    for part in env.parts:
        for slo in part.slos:
            if slo.alerting_windows or slo.budget_alert or slo.traffic_alert:
                for backend, sli in slo.sli.items():
                    if queries := tuple("".join(query.text.split()) for query in sli.queries):
                        facts[_SAME_QUERY, (backend, queries)] = (f"slo {slo.key}", slo.places.slo)
        for document in part.documents:
            body = document.body
            is_written = part.part.area != "slos" and document.kind is Kind.MONITOR
            if is_written and handles(str(body.get("message"))) and (measured := _read_measured(body)):
                facts[_SAME_QUERY, measured] = (document.name, document.place(("query",)))
            if document.kind in {Kind.SLO, Kind.MONITOR}:
                facts[_SAME_NAME, (document.kind, str(body.get("name")))] = (document.name, document.place(("name",)))
    return facts


def _read_measured(body: Mapping[str, object]) -> str:
    """Return what a monitor measures, without its threshold; empty if that is an object of its own environment."""
    query = "".join(str(body.get("query")).split())
    if "${" in query:
        return ""
    options = body.get("options")
    variables = options.get("variables", "") if isinstance(options, dict) else ""
    return f"{re.sub(r'[<>=!]+[-0-9.e]+$', '', query)}{variables}"


def _find_unpaged(compiled: Mapping[str, CompiledEnvironment]) -> Iterator[Diagnostic]:
    """Warn of SLOs whose pages are quiet in every environment, as after renaming the one that had handles."""
    slos = [slo for env in compiled.values() for part in env.parts for slo in part.slos]
    for key, copies in group_by(slos, lambda slo: slo.key).items():
        if all(slo.alerts[model.Severity.PAGE].quiet for slo in copies):
            message = f"the page of `{key}` notifies nobody in any environment"
            fix = "check the variables in `notify:` and `disable:` for the environment that should page"
            yield codes.report(codes.INVALID, message, copies[0].places.name, fix, Severity.WARNING)
