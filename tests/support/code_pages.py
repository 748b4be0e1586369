"""The pages of docs/checks: one for each family of codes, made of what the codes say of themselves."""

from collections.abc import Iterable
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from sightline_core.codes import Code

FAMILIES = {
    "CMP": "Compliance",
    "CORE": "YAML and files",
    "DASH": "Dashboards as code",
    "DDC": "Datadog documents",
    "DDP": "Datadog plans",
    "DDQ": "Datadog queries",
    "DDT": "Tests of monitors",
    "DRL": "Drills",
    "EKS": "EKS clusters",
    "FLOW": "Network flows",
    "GATE": "Policies of `slo gate`",
    "KUBE": "Kubernetes manifests",
    "NEED": "AWS resources of a component",
    "PRJ": "Projects",
    "PSS": "Pod Security Standards",
    "RUN": "Runbooks",
    "SIG": "Signing and provenance",
    "SLO": "SLO specs",
    "SYN": "Journeys and probes",
    "VLT": "Vault",
}
_ANNOTATION = (
    'To suppress a finding, add an annotation with the reason to the object: `sightline/suppress-{}: "reason (until '
    '2027-06-30)"`.'
)
SUPPRESSED = {
    "KUBE": _ANNOTATION.format("KUBE012"),
    "PSS": _ANNOTATION.format("PSS105"),
    "SLO": "To suppress a warning, add it to the SLO: `suppress: [{code: SLO026, reason: …, until: 2027-06-30}]`. "
    "Errors cannot be suppressed.",
}


def index() -> str:
    """Return the page that lists the families."""
    rows = [f"- [{family}]({family.lower()}.md): {title}" for family, title in FAMILIES.items()]
    text = "`sightline rule CODE` explains the code of a finding, `sightline rule --all` all of them."
    return "\n".join(["# Checks", "", text, "", *rows, ""])


def page(family: str, codes: Iterable[Code]) -> str:
    """Return the page of a family."""
    lines = [f"# {FAMILIES[family]}"]
    lines += ["", SUPPRESSED[family]] if family in SUPPRESSED else []
    for code in codes:
        lines += [
            "",
            f"## {code}",
            "",
            f"**{code.summary[0].upper()}{code.summary[1:]}.** {code.explanation}",
            "",
            f"Fix: {code.fix}",
        ]
    return "\n".join([*lines, ""])
