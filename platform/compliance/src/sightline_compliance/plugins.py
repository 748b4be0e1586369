"""Imports the checks of plug-ins."""

import os
import re
from collections.abc import Mapping
from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING

from sightline_compliance.checking import Check, Result
from sightline_compliance.discovery import list_checks
from sightline_compliance.frameworks import load_controls, suggest_control
from sightline_compliance.project import codes
from sightline_compliance.project.model import Project
from sightline_core.diagnostics import Span
from sightline_core.durations import parse_seconds
from sightline_core.python_files import PythonFiles
from sightline_core.spec import Spec

if TYPE_CHECKING:
    from sightline_compliance.project.spec import ComplianceSpec

CHECK_ID = re.compile("[a-z0-9][a-z0-9-]{0,79}")


def add_plugins(
    spec: Spec[ComplianceSpec], root: Path, built_in: Mapping[str, Check], sources: dict[str, str]
) -> dict[str, Check]:
    """Return all checks. Mistakes are added to the spec, and the files that they are in to `sources`."""
    checks = dict(built_in)
    for index, name in enumerate(spec.value.plugins):
        path, span = root / name, spec.span(spec.value, "plugins", index)
        folder = PythonFiles(path if path.is_dir() else path.parent, "sightline_compliance_plugins")
        with folder.importing():
            imported = _import_checks(spec, folder, path, span)
        for check, file in imported:
            if built_in.get(check.id) is check:
                continue
            if mistake := _find_mistake(check, checks):
                code = getattr(check.run, "__code__", None)
                place = folder.locate(file, code.co_firstlineno) if code and code.co_filename == str(file) else span
                spec.report(codes.PLUGIN, mistake[0], place, help=mistake[1])
            else:
                checks[check.id] = replace(_bind(check, folder, file), plugin=os.path.relpath(file, root))
        sources.update(folder.sources)
    return dict(sorted(checks.items()))


def _import_checks(spec: Spec[ComplianceSpec], folder: PythonFiles, path: Path, span: Span) -> list[tuple[Check, Path]]:
    names = sorted(file.name for file in path.glob("[!_.]*.py")) if path.is_dir() else [path.name]
    checks: dict[int, tuple[Check, Path]] = {}
    for file in (folder.directory / name for name in names):
        try:
            module = folder.import_file(file.stem, file)
        except (Exception, SystemExit) as error:  # noqa: BLE001 - users' code may raise anything
            why = error.strerror if isinstance(error, OSError) else f"{type(error).__name__}: {error}"
            place = folder.locate_exception(error) or span
            spec.report(codes.PLUGIN, f"cannot import {file.name}", place, label=why or "", help=codes.PLUGIN.help)
            return []
        for check in list_checks(module):
            checks.setdefault(id(check), (check, file))
    if not checks:
        spec.report(codes.PLUGIN, "the plug-in has no check", span, help="declare a function with `@check`")
    return list(checks.values())


def _find_mistake(check: Check, others: Mapping[str, Check]) -> tuple[str, str] | None:
    """Return what is wrong with a declaration, and how to fix it."""
    if not all(isinstance(value, str) for value in (check.id, check.title, check.fix, check.max_age)):
        return "the ID, title, fix and max_age of a check must be strings", "put them in quotes"
    if not CHECK_ID.fullmatch(check.id):
        return f"invalid ID `{check.id}`", "use up to 80 lower-case letters, digits and -"
    if check.id in others:
        return f"two checks are called `{check.id}`", "rename this one"
    if parse_seconds(check.max_age) is None:
        return f"invalid max_age `{check.max_age}`", "write it like 12h or 90d"
    parts = check.controls
    if not isinstance(parts, dict) or not parts or not all(isinstance(part, str) and part for part in parts.values()):
        return "`controls` must map controls to sentences", 'write {"iso27001:A.5.24": "The part that it shows."}'
    unknown = next((str(name) for name in parts if name not in load_controls()), None)
    return None if unknown is None else (f"unknown control `{unknown}`", suggest_control(unknown))


def _bind(check: Check, folder: PythonFiles, file: Path) -> Check:
    """Let a check import its neighbours while it runs, and make its code one of its inputs."""

    def run(project: Project) -> Result:
        project.read(file)
        with folder.importing():
            return check.run(project)

    return replace(check, run=run)
