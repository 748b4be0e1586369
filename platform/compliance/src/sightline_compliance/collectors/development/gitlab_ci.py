"""Reads what a pipeline of GitLab runs: `.gitlab-ci.yml`, and the files of the repository that it includes."""

import re
from collections.abc import Iterator
from typing import Any

from sightline_compliance.collectors.development.accepted_problems import match
from sightline_compliance.collectors.development.checkout import find_source
from sightline_compliance.collectors.development.input_files import parse_yaml, read_text
from sightline_compliance.collectors.development.workflows import Use
from sightline_compliance.project.model import Project
from sightline_core.typed_values import mapping, pick, pick_list, pick_text

_NO_JOBS = frozenset({"cache", "image", "include", "services", "stages", "variables", "workflow"})


def list_gitlab_uses(project: Project) -> Iterator[Use]:
    """Yield the includes, images and scripts. Templates for `extends` count as jobs.

    Raises:
        SightlineError: A file is not YAML.
    """
    source, jobs = find_source(project), []
    names = [name for name in source.files if name == ".gitlab-ci.yml"]
    for name in names:
        for document in parse_yaml(read_text(project, source.locate(name)), name):
            keys = [key for key in mapping(document.value) if key not in _NO_JOBS]
            for path, job in [((), document.value), *(((key,), document.value[key]) for key in keys)]:
                where = f"{name}:{document.key_span(path).line}" if path else name
                jobs.append((where, job))
                for entry in _flatten([pick(job, "include"), pick(job, "trigger", "include")]):
                    pattern = (pick_text(entry) or pick_text(entry, "local")).removeprefix("./").lstrip("/")
                    local = [file for file in source.files if match(file, pattern)]
                    names.extend([file for file in local if file not in names])  # the list is the queue
                    if not local and not pick(entry, "integrity"):
                        yield Use(where, _name_include(entry))
    yield from _list_job_uses(jobs)


def _list_job_uses(jobs: list[tuple[str, Any]]) -> Iterator[Use]:
    # Any job may set a variable for a template that it extends, so every value counts.
    values: dict[str, list[str]] = {}
    for _, job in jobs:
        owners = [job, *pick_list(job, "rules"), *pick_list(job, "workflow", "rules")]
        for variables in [*(pick(owner, "variables") for owner in owners), *pick_list(job, "parallel", "matrix")]:
            for name, value in mapping(variables).items():
                values.setdefault(name, []).extend(map(str, _flatten(pick(value, "value") or value)))
    for where, job in jobs:
        for entry in _flatten([pick(job, "image"), pick(job, "services")]):
            image = pick_text(entry, "name") or str(entry)
            start, name = re.findall(r"(?s)^(.*?)(?:\$\{?(\w+)\}?)?$", image)[0]
            yield from (Use(where, text) for text in [start + value for value in values.get(name, ())] or [image])
        lines = [pick(job, key) for key in ("before_script", "script", "after_script")]
        yield Use(where, script="\n".join(map(str, _flatten(job if isinstance(job, list) else lines))))


def _flatten(value: Any) -> list[Any]:
    if not isinstance(value, list):
        return [value] if value else []
    # The target of `!reference [JOB, KEY]` is read where it is written.
    return [] if value[1:2] in (["image"], ["services"]) else [leaf for item in value for leaf in _flatten(item)]


def _name_include(entry: Any) -> str:
    if project := pick_text(entry, "project"):
        return f"{project}@{entry.get('ref', 'HEAD')}"
    names = (pick_text(entry, key) for key in ("component", "remote", "template", "local", "artifact"))
    return (pick_text(entry) or "".join(names) or "an include").partition("?")[0]
