"""Reads who has access to the clusters, and who was approved."""

from collections.abc import Iterator
from typing import TYPE_CHECKING, Annotated

from sightline_compliance.collectors.operations.files import read_files
from sightline_compliance.collectors.operations.findings import describe
from sightline_compliance.project.codes import INVALID
from sightline_compliance.project.model import Project, require
from sightline_compliance.project.spec import Day, Words
from sightline_core.diagnostics import Diagnostic
from sightline_core.errors import SightlineError
from sightline_core.spec import Codes, Doc, read_spec, read_spec_text, spec_class

if TYPE_CHECKING:
    from sightline_compliance.collectors.operations.clusters import CheckedCluster
    from sightline_eks.access.declaration import Declaration
    from sightline_eks.access.entries import Entry
    from sightline_eks.checks.readers.rendered_env import Rendered

VERSION = "sightline/access-review/v1"
_CODES = Codes(INVALID)


@spec_class
class Grant:
    """A holder has a role in a namespace of a cluster; without `namespace`, wherever the role applies."""

    cluster: str
    holder: Annotated[str, Doc("Such as Group/NAME, or the ARN of an EKS access entry.")]
    role: str
    namespace: Annotated[str, Doc("Omit it for a grant that is not limited to a namespace.")] = ""

    def __str__(self) -> str:
        """Return the entry as the review has it."""
        where = f", namespace: {self.namespace}" if self.namespace else ""
        return f"{{cluster: {self.cluster}, holder: {self.holder}, role: {self.role}{where}}}"


@spec_class
class Review:
    """What a reviewer approved on a day."""

    date: Annotated[Day, Doc("The day of the review. It counts for `operations.limits.access_review`.")]
    reviewer: Words
    approved: Annotated[tuple[Grant, ...], Doc("The check prints each missing entry, ready to paste.")]


def read_review(project: Project) -> Review:
    """Return the access review.

    Raises:
        SightlineError: It is not named, cannot be read or is invalid.
    """
    name, text = read_files(project, [require(project.operations.access_review, "operations.access_review")])[0]
    spec, findings = read_spec_text(Review, text, name, _CODES, version=VERSION)
    if spec is None:
        first = next(finding for finding in findings if finding.is_error)
        raise SightlineError("invalid access review", where=str(first.span), why=first.message, help=first.help)
    return spec.value


def read_declaration(env: Rendered) -> Declaration:
    """Return the grants, personas and waivers of an environment, with which `eks check` compares what is rendered.

    Raises:
        SightlineError: They are missing or invalid.
    """
    from sightline_eks.access import declaration
    from sightline_eks.access.rules.rule_input import NO_DECLARATION

    findings: list[Diagnostic] = []
    document = env.document(declaration.DECLARATION)
    codes = Codes(NO_DECLARATION)
    spec = document and read_spec(declaration.Declaration, document, findings, codes, version=declaration.VERSION)
    if not spec or findings:
        why = describe(findings[0]) if findings else f"{declaration.DECLARATION} is missing"
        raise SightlineError(f"cannot read the grants of {env.summary.name}", why=why, help="render it again")
    return spec.value


def list_entries(env: Rendered) -> list[Entry]:
    """Return the access entries as the template has them, whatever is declared; not those of nodes."""
    from sightline_eks.access.entries import POLICY_ARN, Entry

    return [
        Entry(
            str(entry["PrincipalArn"].value),
            tuple(group.text for group in entry["KubernetesGroups"]),
            tuple(policy["PolicyArn"].text.removeprefix(POLICY_ARN) for policy in entry["AccessPolicies"]),
        )
        for entry in (env.template.properties("EKS::AccessEntry") if env.template else ())
        if entry["Type"].text in {"", "STANDARD"}
    ]


def list_grants(cluster: CheckedCluster) -> Iterator[Grant]:
    """Yield the access of people, and in plain manifests also that of service accounts that can gain further rights."""
    from sightline_eks.access.entries import BREAK_GLASS, CLUSTER_ADMIN, PREFIX
    from sightline_eks.access.escalations import find_escalations
    from sightline_eks.access.evaluator import Evaluator

    env = cluster.environment
    for entry in list_entries(env) if env else ():
        for group in entry.groups:
            persona, _, namespace = (
                group.removeprefix(PREFIX).partition(":") if group.startswith(PREFIX) else (group, "", "")
            )
            yield Grant(cluster.name, entry.principal, persona, namespace)
        implied = {CLUSTER_ADMIN} if PREFIX + BREAK_GLASS in entry.groups else set()
        yield from (Grant(cluster.name, entry.principal, policy) for policy in entry.policies if policy not in implied)
    for binding in Evaluator(manifest.get() for manifest in cluster.bundle.manifests).bindings:
        if binding.kind == "ServiceAccount":
            # A role that is not in the manifests, such as `edit`, may allow anything.
            rights = {right for rule in binding.rules or () for right in rule.rights}
            is_listed = env is None and (binding.rules is None or bool(find_escalations(rights)))
        else:
            is_listed = env is None or not (binding.kind == "Group" and binding.name.startswith(PREFIX))
        if is_listed:
            yield Grant(cluster.name, f"{binding.kind}/{binding.name}", binding.role, binding.namespace)
