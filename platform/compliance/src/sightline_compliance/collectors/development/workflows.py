"""Reads the workflows and the composite actions of GitHub Actions."""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

from sightline_compliance.checking import NotConfiguredError
from sightline_compliance.collectors.development.accepted_problems import Problem
from sightline_compliance.collectors.development.checkout import find_source
from sightline_compliance.collectors.development.input_files import parse_yaml, read_text
from sightline_compliance.project.model import Project
from sightline_core.errors import SightlineError
from sightline_core.typed_values import mapping, pick, pick_list, pick_text
from sightline_core.yaml_document import Located, Path

_WORKFLOW = re.compile(r"\.github/workflows/[^/]+\.ya?ml")
_ACTION = re.compile(r"(.*/)?action\.ya?ml")


@dataclass(frozen=True, slots=True)
class Use:
    """What a pipeline runs: an action, a workflow or an image by its `name`, or a `script`."""

    where: str
    name: str = ""
    script: str = ""


@dataclass(frozen=True, slots=True)
class Workflow:
    """A workflow, or an action, whose `runs` counts as its one job."""

    name: str
    document: Located
    is_action: bool

    @property
    def triggers(self) -> set[str]:
        """The events that start it."""
        events = pick(self.document.value, "on")
        return {str(event) for event in (events if isinstance(events, dict | list) else [events])}

    def list_jobs(self) -> Iterator[tuple[Path, Any]]:
        """Yield each job with its path."""
        if self.is_action:
            yield ("runs",), self.document.value["runs"]
        else:
            yield from ((("jobs", name), job) for name, job in self.document.value["jobs"].items())

    def list_steps(self) -> Iterator[tuple[Path, Any, Any]]:
        """Yield the path, the job and the content of each step."""
        for path, job in self.list_jobs():
            yield from (((*path, "steps", index), job, step) for index, step in enumerate(pick_list(job, "steps")))

    def list_uses(self) -> Iterator[Use]:
        """Yield each `uses` and script, and the image of each job, service and Docker action."""
        used = [((*path, "uses"), pick(step, "uses")) for path, _, step in self.list_steps()]
        for path, job in self.list_jobs():
            used += [((*path, "uses"), pick(job, "uses"))]
            used += [((*path, "container"), pick(job, "container", "image") or pick_text(job, "container"))]
            for name, service in mapping(pick(job, "services")).items():
                used += [((*path, "services", name), pick(service, "image") or pick_text(service))]
            used += [((*path, "image"), image)] if (image := pick_text(job, "image")).startswith("docker://") else []
        yield from (Use(self.locate(path), str(value).strip()) for path, value in used if value)
        for path, job, step in self.list_steps():
            script = pick_text(step, "run")
            for owner in (step, job, self.document.value):
                for name, value in mapping(pick(owner, "env")).items():
                    variable = rf"\$\{{?{re.escape(name)}\b\}}?|\$\{{\{{ *env\.{re.escape(name)} *\}}\}}"
                    script = script if "$" in str(value) else str(value).join(re.split(variable, script))
            yield Use(self.locate(path), script=script)

    def locate(self, path: Path) -> str:
        """Return `FILE:LINE` of a value."""
        return f"{self.name}:{self.document.key_span(path).line}"


def read_workflows(project: Project) -> tuple[list[Workflow], tuple[Problem, ...]]:
    """Return the workflows and actions of the source code, and the invalid ones; call it through `Project.once`.

    Raises:
        NotConfiguredError: There is no workflow.
        SightlineError: None is valid.
    """
    source = find_source(project)
    if not any(map(_WORKFLOW.fullmatch, source.files)):
        raise NotConfiguredError(source.describe_lack("workflow of GitHub Actions"), help="declare how it is built")
    workflows: list[Workflow] = []
    invalid = []
    for name in source.list_own():
        if _WORKFLOW.fullmatch(name) or _ACTION.fullmatch(name):
            try:
                workflows += _parse(read_text(project, source.locate(name)), name)
            except SightlineError as error:
                invalid.append(Problem(error.where, error.message))
    if all(workflow.is_action for workflow in workflows):
        raise SightlineError("no valid workflow", where=".github/workflows", why="; ".join(map(str, invalid[:5])))
    return workflows, tuple(invalid)


def _parse(text: str, name: str) -> Iterator[Workflow]:
    """Yield nothing for a workflow that is all comments, and for another program's `action.yml`."""
    is_action = not _WORKFLOW.fullmatch(name)
    for document in () if is_action and not re.search(r"\bruns\W?:", text) else parse_yaml(text, name):
        jobs = pick(document.value, "runs" if is_action else "jobs")
        if isinstance(jobs, dict) and jobs:
            yield Workflow(name, document, is_action)
        elif not is_action:
            raise SightlineError("has no jobs", where=name)
