"""The codes of findings that no rule makes: about the folder itself, and of stock tools."""

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic, Severity, Span, page

CFN_LINT = Code(
    "EKS100",
    "finding of cfn-lint",
    "The template does not fit the schemas of CloudFormation. The message has cfn-lint's rule.",
    fix="Undo the change to the template. If `sightline eks render` wrote it, fix the value in the spec.",
)
CHECKOV = Code(
    "EKS101",
    "finding of checkov",
    "A resource or an object fails a check of checkov. The message has the check's ID.",
    fix="Fix what the check names. `docs/eks/checks.md` lists the findings that are accepted, with their reasons.",
)
BROKEN = Code(
    "EKS200",
    "missing or unusable file",
    "A file that `sightline eks render` writes is missing, empty or cannot be read, so it was not checked.",
    fix="Run `sightline eks render`.",
)
FOREIGN = Code(
    "EKS201",
    "file that was not rendered",
    "No component has this file. Argo CD may still apply it, and `sightline eks render` does not delete it.",
    fix="Delete it. Put your own manifests into the folder of an entry of `applications`.",
)
STALE = Code(
    "EKS202",
    "rendered file is out of date",
    "A file differs from what the specs give: the specs were changed, or the file was edited.",
    fix="Run `sightline eks render`. To keep an edit of Helm values, move it to `addons.values` in the spec.",
)
NOT_RUN = Code(
    "EKS203",
    "stock tool did not run",
    "A tool failed, or it is missing and `--require-tools` was given. What only this tool finds was not checked.",
    fix="Install the tool (`make tools`), or name its program in a variable such as SIGHTLINE_CHECKOV.",
)
KUBECONFORM = Code(
    "EKS204",
    "finding of kubeconform",
    "An object does not fit the schema of its kind, or the cluster's version of Kubernetes does not serve its API.",
    fix="Fix the field in the message.",
)
EDITED = Code(
    "EKS208",
    "rendered file was edited",
    "A file does not match its digest in `environment.json`: it was edited, merged or reformatted, or it is a shared "
    "file that `render --env` rewrote for another environment. CRLF line endings do not count as an edit.",
    fix="Make the change in the specs, and run `sightline eks render`. Helm values belong in `addons.values`.",
)
NO_DIGESTS = Code(
    "EKS209",
    "edits were not checked",
    "`environment.json` has no digests, as an earlier release rendered it. All rules still run, but an edit that no "
    "rule covers is not found. This notice does not fail the check, even with `--strict`.",
    fix="Run `sightline eks render`.",
)


def report(
    code: Code, message: str, span: Span | None, fix: str = "", severity: Severity = Severity.ERROR
) -> Diagnostic:
    """Return a finding; its help is the code's unless `fix` is given."""
    text = fix or code.fix[0].lower() + code.fix[1:].partition(". ")[0].removesuffix(".")
    return Diagnostic(code, severity, message, span, help=text, url=page(code))
