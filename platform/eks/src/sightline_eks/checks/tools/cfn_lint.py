"""Runs cfn-lint on the templates."""

import json
from collections.abc import Sequence
from typing import TYPE_CHECKING

from sightline_core.diagnostics import Diagnostic, Severity
from sightline_eks.checks.codes import CFN_LINT, report
from sightline_eks.checks.programs import ToolError, ToolResult, describe_failure, make_workspace, run_tool
from sightline_eks.checks.readers.yaml_node import Node
from sightline_eks.checks.tools.input_copies import Copies, copy_template

if TYPE_CHECKING:
    from sightline_eks.checks.readers.rendered_env import Rendered
    from sightline_eks.checks.readers.template import Template


def run_cfn_lint(program: str, environments: Sequence[Rendered]) -> ToolResult:
    """Lint each template for its region.

    Raises:
        ToolError: The program fails.
    """
    findings: list[list[Diagnostic]] = [[] for _ in environments]
    for region in sorted({env.summary.region for env in environments if env.template}):
        copies: Copies[tuple[int, Template]] = Copies()
        for index, env in enumerate(environments):
            if env.template and env.summary.region == region:
                copies.add(copy_template(env.template), (index, env.template))
        with make_workspace(copies.files) as folder:
            done = run_tool([program, "--format=json", f"--regions={region}", "--template", *copies.files], folder)
        try:
            for match in json.loads(done.text):
                for index, template in copies.owners[match["Filename"]]:
                    rule, path = match["Rule"]["Id"], match["Location"]["Path"] or ()
                    node = Node.of("", template.written).child(*path)
                    severity = Severity.ERROR if match["Level"] == "Error" else Severity.WARNING
                    findings[index].append(report(CFN_LINT, f"{rule}: {match['Message']}", node.span, "", severity))
        except (ValueError, KeyError, TypeError) as error:
            raise ToolError(describe_failure(done)) from error
    return ToolResult("cfn-lint", "ran", findings=findings)
