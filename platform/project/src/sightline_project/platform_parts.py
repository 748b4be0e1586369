"""Checks a spec of the platform by the command of its area."""

import datetime as dt
import io
import json
from contextlib import redirect_stderr, redirect_stdout, suppress
from pathlib import Path

from sightline_core.cli import run
from sightline_core.diagnostics import Severity, has_errors
from sightline_core.errors import ENVIRONMENT, SightlineError
from sightline_core.files import read_text
from sightline_core.installation import EXTRAS, require_extra
from sightline_core.json_output import from_json
from sightline_core.project import codes
from sightline_core.project.model import Part
from sightline_project.part_compiler import PartResult


def check_platform(part: Part) -> PartResult:
    """Return the findings of `sightline <area> check`, with a warning for each tool that it could not run.

    Raises:
        SightlineError: the check could not finish, or found nothing to check.
    """
    if part.area == "compliance":
        return _check_compliance(part)
    command = "lint" if part.area == "vault" else "check"
    output = io.StringIO()
    with redirect_stdout(output), redirect_stderr(io.StringIO()):
        code = run([part.area, command, "--json", "--policy" if part.area == "signing" else "--", str(part.path)])
    if not output.getvalue():
        raise KeyboardInterrupt  # every other end prints JSON
    answer = json.loads(output.getvalue())
    findings = [from_json(finding) for finding in answer["diagnostics"]]
    if failure := next((finding for finding in findings if finding.code == ENVIRONMENT), None):
        raise SightlineError(failure.message, where=failure.label, why=failure.note, help=failure.help)
    if code and not has_errors(findings):
        raise SightlineError(f"nothing to check in `{part.path}`")
    for tool in answer["data"]["tools"] if part.area == "eks" else ():
        if tool["state"] != "ran":
            message = f"eks: not checked by {tool['name']}: {tool['note']}"
            findings.append(codes.report(codes.UNREADABLE, message, part.span, "install it", Severity.WARNING))
    sources = {}
    for file in {finding.span.file for finding in findings if finding.span}:
        with suppress(SightlineError):  # a finding may be in a file that was only rendered
            sources[file] = read_text(Path(file))
    return PartResult(part, findings, sources)


def _check_compliance(part: Part) -> PartResult:
    """Only the configuration is checked: `compliance run` writes evidence."""
    require_extra("compliance", *EXTRAS["compliance"], what="this part")
    from sightline_compliance.project_loader import load_configuration

    reading = load_configuration(part.path, for_run=True, today=dt.datetime.now(dt.UTC).date())
    return PartResult(part, reading.findings, reading.sources, {"configuration": 1})
