"""Follows a value through the variables, outputs, matrices and inputs of GitHub's workflows."""

import re
from collections.abc import Callable, Iterator, Sequence
from posixpath import dirname, normpath
from typing import Any

from sightline_compliance.collectors.development.workflows import Workflow
from sightline_core.typed_values import mapping, pick, pick_list, pick_text

Carries = Callable[[str, set[str]], object]
"""Whether a text has the value, given the names that have it, in lower case, such as `env.head`."""
_ASSIGNMENT = re.compile(r"""(?<![\w-])([\w-]+)(?:=|["'],)(.*)""")
"""Of the shell, of a line for GITHUB_ENV or GITHUB_OUTPUT, or in a call such as `setOutput`."""


def follow(start: Workflow, workflows: Sequence[Workflow], carries: Carries) -> Iterator[tuple[str, Any, set[str]]]:
    """Yield each step of a workflow and of the local ones that it calls, with its place and the names of the value."""
    by_path = {normpath(dirname(item.name)) if item.is_action else item.name: item for item in workflows}
    queue = [(start, set[str]())]
    for workflow, given in queue:
        outputs = set(given)
        for path, job in workflow.list_jobs():
            names = _assign(given, "env", pick(workflow.document.value, "env"), carries)
            names = _assign(names, "matrix", pick(job, "strategy", "matrix"), carries)
            names = _assign(names, "env", pick(job, "env"), carries)
            # A job calls a workflow as a step calls an action.
            for index, step in enumerate(pick_list(job, "steps") or [job]):
                seen = _assign(names, "env", pick(step, "env"), carries)
                script = pick_text(step, "run") or pick_text(step, "with", "script")
                for name, value in _ASSIGNMENT.findall(script.lower()):
                    if carries(value, seen):
                        seen.add(f"env.{name}")
                        names.add(f"steps.{pick_text(step, 'id').lower()}.outputs.{name}")
                        names |= {f"env.{name}"} if re.search(r"GITHUB_ENV|exportVariable", script) else set()
                yield workflow.locate((*path, "steps", index)), step, seen
                if (uses := pick_text(step, "uses")).startswith("./") and (called := by_path.get(normpath(uses))):
                    passed = {name for name in seen if called.is_action and name.startswith("env.")}
                    passed |= _select(seen, "inputs", pick(step, "with"), carries)
                    queue.extend([] if (called, passed) in queue else [(called, passed)])
            outputs |= _select(names, f"needs.{path[-1]}.outputs", pick(job, "outputs"), carries)
        queue.extend([] if (workflow, outputs) in queue else [(workflow, outputs)])


def _select(names: set[str], context: str, values: Any, carries: Carries) -> set[str]:
    return {f"{context}.{name}".lower() for name, value in mapping(values).items() if carries(str(value), names)}


def _assign(names: set[str], context: str, values: Any, carries: Carries) -> set[str]:
    return names - {f"{context}.{name}".lower() for name in mapping(values)} | _select(names, context, values, carries)
