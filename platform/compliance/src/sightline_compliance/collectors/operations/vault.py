"""Reads Vault's configuration as `sightline vault lint` checks it, and gives each finding to exactly one check."""

from collections.abc import Iterable
from datetime import date
from functools import lru_cache
from typing import TYPE_CHECKING, Any

from sightline_compliance.checking import AcceptedRisk, NotConfiguredError, Result
from sightline_compliance.collectors.operations.files import Texts, read_files
from sightline_compliance.collectors.operations.findings import describe, find_code, list_suppressions, require_readable
from sightline_compliance.project.model import Project, require
from sightline_core.diagnostics import Diagnostic
from sightline_core.errors import SightlineError
from sightline_core.quantities import count_of

if TYPE_CHECKING:
    from sightline_vault.lint import LintResult
    from sightline_vault.model import VaultClusterSpec

POINTS_BY_CHECK = {
    "vault-tls": (1, 2, 3),
    "vault-seal": (6, 7),
    "vault-audit": (5,),
    "vault-policies": (14,),
    "vault-token-lifetimes": (),
    "vault-availability": (8, 9, 11, 15, 16, 18),
    "vault-network": (12, 13),
    "vault-storage": (19,),
    "vault-hardening": (4, 10, 17, 20),
}
"""The points of the hardening checklist that each check has."""
_NEED_SPEC = frozenset({"vault-audit", "vault-policies", "vault-token-lifetimes", "vault-storage"})
"""Manifests show neither audit devices, policies, roles nor buckets, so these checks cannot pass without a spec."""
_MOVED = {"VLT147": "vault-hardening", "VLT152": "vault-token-lifetimes"}
"""Rules that are about another control than the rest of their point."""
_AUTOPILOT = 18
"""The one point that only a spec shows. Without one, the other points of its check still count."""


def _lint_vault(project: Project) -> LintResult:
    """Return what the linter says of the spec and the manifests.

    Raises:
        NotConfiguredError: The project names neither.
        SightlineError: They cannot be examined completely, or describe no Vault.
    """
    vault = project.operations.vault
    if not (vault.spec or vault.manifests):
        raise NotConfiguredError("neither `operations.vault.spec` nor `operations.vault.manifests` is set")
    return project.once(_collect)


def list_specs(project: Project) -> list[VaultClusterSpec]:
    """Return the specs: the one that is named, and those in the manifests. See `_lint_vault` for the errors."""
    return [model.spec for model in _lint_vault(project).estate.models]


def report_findings(name: str, project: Project, further: Iterable[str] = (), **facts: Any) -> Result:
    """Return the result of a check from its findings and further problems.

    Raises:
        NotConfiguredError: Nothing is wrong, but the input does not show all that the check claims.
    """
    linted = _lint_vault(project)
    results = [result for result in linted.score.results if result.point.number in POINTS_BY_CHECK[name]]
    problems = [*(describe(finding) for finding in linted.findings if _belongs(finding, linted, name)), *further]
    unseen = [result for result in results if result.state == "unseen" and result.point.number != _AUTOPILOT]
    if name in _NEED_SPEC and not problems:
        require(linted.estate.models, "operations.vault.spec")
    if unseen and not problems:
        raise NotConfiguredError(f"`operations.vault` does not name {unseen[0].missing}")
    wanted = [code for result in linted.score.results for code in result.wanted]
    exceptions = [*list_suppressions(linted.estate.bundle, lambda code: _find_check(code) == name)]
    exceptions += [
        AcceptedRisk(f"{code}: {code.summary}", "the spec asks for it") for code in wanted if _find_check(code) == name
    ]
    facts |= {"examined": [result.point.title for result in results if result.state != "unseen"]} if results else {}
    facts |= {"suppressed": list(map(str, exceptions))} if exceptions else {}
    estate = linted.estate
    summary = f"{count_of(len(estate.models), 'spec')}, {count_of(len(estate.bundle.manifests), 'object')}"
    if exceptions:
        summary += f"; {count_of(len(exceptions), 'suppression')}"
    # Vault labels its own pods, so its Services only seem to select none.
    apparent = list(list_suppressions(estate.bundle, lambda code: code == "KUBE015"))
    return Result(summary, problems, facts, exceptions=[risk for risk in exceptions if risk not in apparent])


def _collect(project: Project) -> LintResult:
    vault = project.operations.vault
    return _lint_texts(read_files(project, [*filter(None, [vault.spec]), *vault.manifests]), project.now.date())


@lru_cache(maxsize=4)
def _lint_texts(texts: Texts, today: date) -> LintResult:
    from sightline_vault.lint import lint

    linted = lint(dict(texts), today)
    require_readable(linted.findings, "Vault's configuration")
    if linted.invalid_specs:
        why = describe(next(finding for finding in linted.findings if finding.is_error))
        raise SightlineError("Vault's spec has errors", why=why, help="run `sightline vault lint`")
    if linted.is_empty:
        raise SightlineError("no Vault cluster found", where=", ".join(name for name, _ in texts[:3]))
    return linted


def _find_check(code: str) -> str:
    from sightline_vault.lint.checklist import POINTS

    if code in _MOVED:
        return _MOVED[code]
    number = next((point.number for point in POINTS if code.startswith((*point.rules, *point.others))), None)
    return next((name for name, numbers in POINTS_BY_CHECK.items() if number in numbers), "vault-hardening")


def _belongs(finding: Diagnostic, linted: LintResult, name: str) -> bool:
    """Whether a finding is a problem of a check: if it fails a point, is an error, or its suppression has lapsed."""
    code = find_code(finding)
    fails_point = any(code in result.codes for result in linted.score.results)
    return _find_check(code) == name and (fails_point or finding.is_error or code != finding.code)
