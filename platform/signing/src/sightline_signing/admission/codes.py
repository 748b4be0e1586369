"""The codes of what a cluster cannot check as the policy says."""

from sightline_core.codes import Code

UNMEASURED = Code(
    "SIG020",
    "this version of Kyverno was not measured",
    "What Kyverno verifies changes from version to version, and it ignores some fields without a word.",
    fix="Install a version of the table in docs/signing/admission.md, and name it in `admission.kyverno`.",
)
UNSUPPORTED = Code(
    "SIG021",
    "Kyverno cannot verify this evidence",
    "No kind of policy of this version both pins digests and verifies this evidence by these signers.",
    fix="Sign keyless, or in a form that the table in docs/signing/admission.md lists for this version.",
)
TIME = Code(
    "SIG022",
    "Kyverno cannot check when something was signed",
    "Its policies do not see the verified time, so the cluster would admit what `max_age` and `not_after` refuse.",
    fix="Render from a policy without the field, and keep the field for `sightline verify` before the deployment.",
)
CALLER = Code(
    "SIG023",
    "Kyverno cannot check which repository called a workflow",
    "A certificate names the reusable workflow, whoever called it. Kyverno does not read the caller from a bundle.",
    fix="Name the workflow as a `keyless` signer, and require its provenance with a `source`.",
)
OVERLAP = Code(
    "SIG024",
    "one signature could count twice",
    "Kyverno counts the signers that match, so one identity that matches two of them reaches a threshold of two.",
    fix="Narrow the patterns until no identity matches two signers of the rule.",
)
NAMESPACE = Code(
    "SIG025",
    "this namespace cannot be checked",
    "The name is invalid, or Kyverno's chart leaves the namespace out so that a cluster can start without Kyverno.",
    fix="Correct the name, or remove it from `admission.namespaces`.",
)
TRUST = Code(
    "SIG026",
    "Kyverno needs the TUF repository of a private Sigstore",
    "It reads the trusted root for bundles by TUF only. Without `admission.tuf` it trusts public Sigstore instead.",
    fix="Set `admission.tuf.mirror` and `admission.tuf.root`, and install Kyverno with the rendered values.",
)
LEGACY = Code(
    "SIG027",
    "the cluster needs the legacy signature",
    "With this version of Kyverno, a key's signature counts only in the `.sig` tag: an image without one is refused.",
    fix="Sign with `sightline sign image --legacy`, or use Kyverno 1.19.1 and name it in `admission.kyverno`.",
)
WEAKER = Code(
    "SIG028",
    "the cluster checks less than `sightline verify`",
    "Kyverno reads neither the repository that a signature names, nor the repository that called a GitHub workflow. "
    "So it admits a signed image that was copied to another repository with the same signers. "
    "It also ignores a failed verification summary if those of another signer passed.",
    fix="Give repositories that must not share images different signers, and no signing workflow `workflow_call`.",
)
