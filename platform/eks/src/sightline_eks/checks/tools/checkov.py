"""Runs checkov on the templates and objects. Accepted findings are listed here, not suppressed in rendered files."""

import json
from collections.abc import Sequence
from dataclasses import dataclass
from fnmatch import fnmatchcase
from typing import TYPE_CHECKING, Any

from sightline_core.diagnostics import Diagnostic
from sightline_eks.checks.codes import CHECKOV, report
from sightline_eks.checks.programs import ToolError, ToolResult, describe_failure, make_workspace, run_tool
from sightline_eks.checks.readers.yaml_node import Node
from sightline_eks.checks.tools.input_copies import FOLDER, Copies, copy_object, copy_template
from sightline_kube.pods import TEMPLATES

if TYPE_CHECKING:
    from sightline_eks.checks.readers.rendered_env import Rendered

REPLACED = {
    "CKV_K8S_43": "EKS210 and EKS211 compare digests with the lock file.",
    "CKV2_K8S_6": "`sightline kube flows` judges network policies.",
}
"""The checks of checkov that are not run."""

_OFFLINE = ("--skip-download", "--skip-results-upload", "--download-external-modules=false")
_VARIABLES = {
    "CKV_SKIP_PACKAGE_UPDATE_CHECK": "true",
    "BC_SKIP_MAPPING": "true",
    "CHECKOV_PARALLELIZATION_TYPE": "none",
}
_KINDS = (*TEMPLATES, "Service", "ServiceAccount", "Ingress", "ConfigMap", "Secret", "Role", "ClusterRole")
"""The kinds that checkov has checks for."""


@dataclass(frozen=True, slots=True)
class Accepted:
    """A check of checkov that resources or objects may fail; `subjects` are patterns for `TYPE/NAME`."""

    check: str
    subjects: tuple[str, ...]
    why: str


ACCEPTED = (
    Accepted(
        "CKV_AWS_18", ("AWS::S3::Bucket/*",), "Their policies admit only named roles; use CloudTrail for a record."
    ),
    Accepted("CKV_AWS_27", ("AWS::SQS::Queue/*",), "The queue is encrypted by SQS, which the check does not know."),
    Accepted(
        "CKV_AWS_260",
        ("AWS::EC2::SecurityGroup/IngressPublicSecurityGroup",),
        "The public load balancer redirects HTTP to HTTPS.",
    ),
    Accepted(
        "CKV_K8S_8", ("CronJob/*", "Deployment/secret-sample", "StatefulSet/vault"), "A restart would not help them."
    ),
    Accepted(
        "CKV_K8S_9",
        ("CronJob/*", "Deployment/vault-kms-probe", "StatefulSet/vault"),
        "Nothing routes to these containers; Vault's server has a probe.",
    ),
    Accepted("CKV_K8S_8", ("StatefulSet/secops",), "The detector has no port; a monitor reports its silence."),
    Accepted("CKV_K8S_9", ("StatefulSet/secops",), "Nothing routes to the detector."),
    Accepted("CKV_K8S_11", ("*",), "A limit for the CPU throttles without need; requests share it."),
    Accepted("CKV_K8S_15", ("*",), "An image with a digest cannot change."),
    Accepted("CKV_K8S_35", ("Deployment/argocd-*",), "Argo CD reads the password of Redis from a variable."),
    Accepted("CKV_K8S_38", ("Deployment/argocd-*", "StatefulSet/vault"), "They call the API server."),
    Accepted("CKV_K8S_40", ("*",), "The images have their own users; none is root, and no host path is mounted."),
)


def is_accepted(check: str, subject: str) -> bool:
    """Whether a resource or an object, as `TYPE/NAME`, may fail a check."""
    return any(entry.check == check and fnmatchcase(subject, one) for entry in ACCEPTED for one in entry.subjects)


def run_checkov(program: str, environments: Sequence[Rendered]) -> ToolResult:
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
        return ToolResult("checkov", "ran", findings=findings)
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
    return ToolResult("checkov", "ran", findings=findings)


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
