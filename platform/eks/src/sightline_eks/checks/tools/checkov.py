"""Runs checkov on the templates and on the objects."""

from __future__ import annotations

import json
from typing import TYPE_CHECKING, Any

from sightline_eks.checks.codes import CHECKOV, report
from sightline_eks.checks.programs import Outcome, ToolError, describe_failure, make_workspace, run_tool
from sightline_eks.checks.readers.node import Node
from sightline_eks.checks.tools.accepted_findings import REPLACED, is_accepted
from sightline_eks.checks.tools.input_copies import FOLDER, Copies, copy_object, copy_template
from sightline_kube.pods import TEMPLATES

if TYPE_CHECKING:
    from collections.abc import Sequence

    from sightline_core.diagnostics import Diagnostic
    from sightline_eks.checks.readers.environment import Rendered

_OFFLINE = ("--skip-download", "--skip-results-upload", "--download-external-modules=false")
_VARIABLES = {
    "CKV_SKIP_PACKAGE_UPDATE_CHECK": "true",
    "BC_SKIP_MAPPING": "true",
    "CHECKOV_PARALLELIZATION_TYPE": "none",
}
_KINDS = (*TEMPLATES, "Service", "ServiceAccount", "Ingress", "ConfigMap", "Secret", "Role", "ClusterRole")
"""The kinds that checkov has checks for."""


def run_checkov(program: str, environments: Sequence[Rendered]) -> Outcome:
    """Run the checks for CloudFormation and Kubernetes.

    Raises:
        ToolError: The program fails, or cannot parse a file.
    """
    copies: Copies[tuple[int, Node]] = Copies()
    for index, env in enumerate(environments):
        if env.template:
            copies.add(copy_template(env.template), (index, env.template.root))
        for manifest in env.bundle.of(*_KINDS):
            copies.add(copy_object(manifest), (index, Node.of_object(manifest)))
    findings: list[list[Diagnostic]] = [[] for _ in environments]
    if not copies.files:
        return Outcome("checkov", "ran", findings=findings)
    command = [program, f"--directory={FOLDER}", "--framework=cloudformation,kubernetes", *_OFFLINE]
    command += ["--output=json", "--quiet", "--compact", f"--skip-check={','.join(REPLACED)}"]
    with make_workspace(copies.files) as folder:
        done = run_tool(command, folder, **_VARIABLES)
    try:
        answer = json.loads(done.text)
        for part in answer if isinstance(answer, list) else [answer]:
            if part["summary"]["parsing_errors"]:
                raise ToolError(f"it cannot parse a file of {part['check_type']}")
            for failed in part["results"]["failed_checks"]:
                for index, root in copies.owners[f"{FOLDER}/{failed['file_path'].rpartition('/')[2]}"]:
                    findings[index] += _convert(failed, root)
    except (ValueError, KeyError, TypeError) as error:
        raise ToolError(describe_failure(done)) from error
    return Outcome("checkov", "ran", findings=findings)


def _convert(failed: dict[str, Any], root: Node) -> list[Diagnostic]:
    if root["Resources"]:
        kind, _, name = failed["resource"].partition(".")
        subject = place = root.child("Resources", name)
        title = f"{kind}/{name}"
    else:
        title, name, subject, place = root.owner, root.owner, root, root["metadata.name"]
    if is_accepted(failed["check_id"], title):
        return []
    for key in failed["check_result"].get("evaluated_keys") or ():
        steps = (int(step[1:-1]) if step[1:-1].isdigit() and step[0] == "[" else step for step in key.split("/"))
        if (node := subject.child(*steps)).value is not None:
            place = node
            break
    return [report(CHECKOV, f"{failed['check_id']}: {name} fails “{failed['check_name']}”", place.span)]
