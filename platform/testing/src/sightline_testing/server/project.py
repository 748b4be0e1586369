"""The project whose monitors are tested, and the choice of its environment."""

import threading
from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from pathlib import Path

from sightline_core.diagnostics import Diagnostic, Severity
from sightline_core.errors import SightlineError
from sightline_core.files import read_text
from sightline_core.project.choice import choose_tag
from sightline_core.project.discovery import find_project
from sightline_core.project.model import Environment, Project
from sightline_core.project.reader import read_project
from sightline_core.suggestions import suggestion
from sightline_datadog.checks import CANNOT_WORK
from sightline_datadog.documents import Document, Kind
from sightline_datadog.external_documents import NOT_CHECKED, ExternalDocument
from sightline_datadog.query import tree
from sightline_datadog.references import UNKNOWN_REFERENCE
from sightline_local.store.metric_scans import read_percentile
from sightline_project.compiler import compile_environment
from sightline_project.part_compiler import read_external, require_path
from sightline_testing.coverage_results import PROJECT_EXCLUDE
from sightline_testing.server.coverage_queries import list_uses
from sightline_testing.server.envs import list_envs

_PRODUCTION = ("prod", "production")
_NOT_CHECKED = ": not checked"
_CHOOSE = "use `sightline run --env`, or pytest's `sightline_env` or --sightline-env"
_COMPILING = threading.Lock()
"""Dashboards are imported, and `sightline run` serves each process of pytest in a thread."""


@dataclass(frozen=True, slots=True)
class Skipped:
    """The warning that a resource of another tool, or a part of its file, was not read."""

    finding: Diagnostic

    @property
    def subject(self) -> str:
        """The resource's address; the whole message if it is about a file."""
        return self.finding.message.partition(_NOT_CHECKED)[0]

    @property
    def is_resource(self) -> bool:
        """Whether it is about one resource."""
        return _NOT_CHECKED in self.finding.message

    @property
    def reason(self) -> str:
        """Why it was not read."""
        reason = self.finding.message.partition(_NOT_CHECKED)[2]
        return reason.lstrip(":, ").removeprefix("because ") or self.finding.message


@dataclass(frozen=True, slots=True)
class Declared:
    """Documents by the scope of their references, a project name or a file. `skipped` is what has no document."""

    scopes: Mapping[str, Sequence[Document]]
    skipped: Sequence[Skipped]

    @property
    def documents(self) -> list[Document]:
        """The documents of all scopes."""
        return [document for documents in self.scopes.values() for document in documents]


class TestedProject:
    """One environment of a project. It is compiled when it is first needed.

    Attributes:
        env: the tag `env` that its queries ask for; empty if they ask for none.
        exclusions: the patterns that the coverage leaves out, each with the name of its setting.
        limits: the limits for custom metrics.
        n_plus_one: the limit for repeated queries.
    """

    def __init__(self, project: Project, name: str | None, *, for_coverage: bool = False) -> None:
        """Choose the environment by its name or tag; by default the only one, or production.

        `for_coverage` says that `declared` will be needed anyway, so that nothing is compiled twice.

        Raises:
            SightlineError: that is not clear.
        """
        self._project = project
        self.exclusions = dict.fromkeys(project.coverage.exclude, PROJECT_EXCLUDE)
        self.limits = project.cardinality
        self.n_plus_one = project.n_plus_one
        self._environment = _choose_environment(project, name)
        self.env = self._environment.variables.get("env") or name or ""
        if not self.env:
            self.env = self._find_env(for_coverage=for_coverage)

    def describe(self) -> str:
        """Return the file and the tag, for pytest's header."""
        return f"{self._project.file}, " + (f"env:{self.env}" if self.env else "no tag env")

    @cached_property
    def monitors(self) -> Declared:
        """The documents that alerts depend on. Raises `SightlineError` if the project has errors."""
        return self.compile("slos", "monitors")

    @cached_property
    def declared(self) -> Declared:
        """The same with the dashboards."""
        with _COMPILING:
            return self.compile("slos", "monitors", "dashboards")

    def list_metrics_with_percentiles(self) -> set[str]:
        """Return the distributions whose percentiles the project enables or reads."""
        documents = self.declared.documents
        enabled = {one.key for one in documents if one.kind is Kind.METRIC and one.body.get("include_percentiles")}
        queries = [use.query for use in list_uses(documents) if isinstance(use.query, tree.MetricQuery)]
        return enabled | {query.metric for query in queries if query.condition or read_percentile(query)}

    def compile(self, *areas: str) -> Declared:
        """Return the documents of these areas, and those of other tools.

        Raises:
            SightlineError: they have errors.
        """
        parts = tuple(part for part in self._environment.parts if part.area in areas)
        compiled = compile_environment(self._project, replace(self._environment, parts=parts, gates=(), moves=()))
        scopes = {owner: list(documents) for owner, documents in compiled.documents.items()}
        # References to the other areas have no target here. A monitor with one is not evaluated.
        findings = [finding for finding in compiled.findings if finding.code != UNKNOWN_REFERENCE]
        for part in self._project.unmanaged:
            if part.area == "external":
                require_path(part)
                documents, problems, _ = read_external(part)
                # These objects exist whatever `check` says, and a test shows what they do.
                findings += [problem for problem in problems if problem.code not in CANNOT_WORK]
                for document in documents:
                    file = document.span.file if isinstance(document, ExternalDocument) and document.span else part.path
                    scopes.setdefault(str(file), []).append(document)
        _require_valid(findings)
        names = {document.name for documents in scopes.values() for document in documents}
        warnings = [Skipped(one) for one in findings if one.code == NOT_CHECKED and one.severity is Severity.WARNING]
        return Declared(scopes, [one for one in warnings if one.subject not in names])

    def _find_env(self, *, for_coverage: bool) -> str:
        """For a project without `${env}`, return the tag that its queries have."""
        try:
            declared = self.declared if for_coverage else self.monitors
        except SightlineError:
            return ""  # `alerts` reports it; the other tests need no monitors
        tags: Counter[str] = Counter()
        for documents in declared.scopes.values():
            tags.update(list_envs([document for document in documents if document.kind in {Kind.MONITOR, Kind.SLO}]))
        # A pattern such as `prod*` stands for its text without the star.
        exact = [tag.replace("*", "") for tag, _ in tags.most_common() if tag.strip("*")]
        exact.sort(key=lambda tag: tag not in tags)
        return next((tag for tag in exact if tag in _PRODUCTION), exact[0] if exact else "")


def load_project(root: Path, file: str) -> Project | None:
    """Return the project of a file that is relative to `root`; without one, that around `root`, if there is any.

    Raises:
        SightlineError: it cannot be read, or is invalid.
    """
    if not file:
        return find_project(root)
    project, findings = read_project(read_text(root / file), root / file)
    _require_valid(findings)
    return project


def _choose_environment(project: Project, name: str | None) -> Environment:
    environments = project.environments
    names = [environment.name for environment in environments]
    if name is None:
        chosen = [env for env in environments if env.name in _PRODUCTION or env.variables.get("env") in _PRODUCTION]
        problem = "the project has several environments"
    else:
        chosen = [env for env in environments if env.name == name] or list(choose_tag(project, name)[0].environments)
        problem = f"unknown environment `{name}`"
    if len(environments) == 1 and (name is None or "env" not in environments[0].variables):
        return environments[0]
    if len(chosen) != 1:
        known = ", ".join(env.name or env.variables["env"] for env in environments)
        fix = suggestion(name or "", names, f"{_CHOOSE}, with one of {known}")
        raise SightlineError(problem, where=str(project.file), help=fix)
    return chosen[0]


def _require_valid(findings: Iterable[Diagnostic]) -> None:
    for finding in findings:
        if finding.is_error:
            where = str(finding.span or "")
            raise SightlineError(
                "the project has an error", where=where, why=finding.message, help="run `sightline check`"
            )
