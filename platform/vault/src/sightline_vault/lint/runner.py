"""Runs all rules, and returns their findings and the score."""

import datetime as dt
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from sightline_core.diagnostics import Diagnostic, ordered
from sightline_core.rules import rules_in
from sightline_kube.checker import check_bundle, check_manifests
from sightline_kube.manifests import Bundle
from sightline_kube.reader import read_bundle
from sightline_vault.lint.checklist import Score, score
from sightline_vault.lint.config_reader import combine
from sightline_vault.lint.input_files import add_embedded_specs, add_rendered, read_inputs
from sightline_vault.lint.lint_input import Accepted, LintInput
from sightline_vault.lint.server_finder import find_servers, find_services, find_unused

RULES = rules_in("sightline_vault.lint.rules")


@dataclass(frozen=True, slots=True)
class LintResult:
    """The result: the checked input, the findings by position, and the score. `sources` has the text of each file.

    `invalid_specs` is the number of specs with errors, and `skipped` that of files without Kubernetes objects.
    """

    estate: LintInput
    findings: Sequence[Diagnostic]
    score: Score
    sources: Mapping[str, str]
    invalid_specs: int = 0
    skipped: int = 0

    @property
    def is_empty(self) -> bool:
        """Whether the input has nothing to check."""
        inputs = self.estate
        return not (inputs.servers or inputs.configurations or inputs.broken or inputs.asked or inputs.policies)


def lint(texts: Mapping[str, str], today: dt.date) -> LintResult:
    """Check files of any supported type.

    Args:
        texts: the content of each file by its name.
        today: the current date, for the expiry of suppressions.
    """
    inputs = read_inputs(texts)
    bundle, unreadable = read_bundle(inputs.manifests)
    add_embedded_specs(inputs, bundle)
    servers = find_servers(bundle, inputs.sources)
    if add_rendered(inputs, servers=bool(servers)):
        bundle, unreadable = read_bundle(inputs.manifests)
    lint_input = LintInput(
        Bundle((*bundle.manifests, *inputs.in_values)),
        servers,
        (*find_unused(bundle, inputs.sources, servers), *combine(inputs.parts)),
        tuple(inputs.asked),
        tuple(inputs.policies),
        tuple(inputs.models),
    )
    results = [(rule, finding) for rule in RULES for finding in rule.check(lint_input)]
    reported = [
        (finding.subject, rule.report(finding)) for rule, finding in results if not isinstance(finding, Accepted)
    ]
    findings = [
        *inputs.findings,
        *unreadable,
        *_drop_state_selectors(check_bundle(bundle, today, found=reported), lint_input),
        *(finding for file, text in inputs.remote.items() for finding in check_manifests({file: text}, today).findings),
    ]
    wanted = {rule.code for rule, finding in results if isinstance(finding, Accepted)}
    return LintResult(
        lint_input,
        ordered(findings),
        score(lint_input, findings, wanted),
        inputs.sources,
        invalid_specs=inputs.invalid_specs,
        skipped=inputs.skipped,
    )


def _drop_state_selectors(findings: Sequence[Diagnostic], inputs: LintInput) -> list[Diagnostic]:
    """Drop KUBE015 for Services that select by labels which running servers set. VLT158 checks that they do."""
    selectors = {
        service.at("spec", "selector")
        for server, service in find_services(inputs.bundle, inputs.servers)
        if server.configurations
    }
    return [finding for finding in findings if not (finding.code == "KUBE015" and finding.span in selectors)]
