"""Runs the stock tools in parallel and the own rules, and collects their findings."""

import datetime as dt
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from functools import cache, partial
from pathlib import Path
from typing import Any

from sightline_core import parallel
from sightline_core.diagnostics import Diagnostic, ordered
from sightline_core.errors import SightlineError
from sightline_core.rules import Rule, rules_in
from sightline_eks.access.rules import DECLARATION, check_access
from sightline_eks.checks.codes import NOT_RUN, report
from sightline_eks.checks.manifests.images import list_unresolved
from sightline_eks.checks.manual_edits import check_edits
from sightline_eks.checks.programs import ToolError, ToolResult, describe_missing, find_tool
from sightline_eks.checks.readers.files import Files
from sightline_eks.checks.readers.rendered_env import Rendered, read_rendered
from sightline_eks.checks.tools import sightline
from sightline_eks.checks.tools.cfn_lint import run_cfn_lint
from sightline_eks.checks.tools.checkov import run_checkov
from sightline_eks.checks.tools.kubeconform import run_kubeconform
from sightline_eks.checks.tools.schemas import Kind
from sightline_eks.model.versions import read_builtin_versions
from sightline_eks.operations.cost import estimate, read_prices
from sightline_eks.operations.rendered_files import Rendering

_WITHOUT = {
    "kubectl": "overlays were judged from their bases and merge patches",
    "helm": "Vault's chart was judged from its values",
}


@dataclass(frozen=True, slots=True)
class Options:
    """How to check.

    Args:
        today: the date, for waivers and suppressions.
        crds: the schemas of custom resources.
        schema_locations: further places where kubeconform looks for schemas.
        require_tools: whether a missing tool is an error.
        prices: the user's table of prices, for the budget.
    """

    today: dt.date
    crds: Mapping[Kind, Any] = field(default_factory=dict)
    schema_locations: Sequence[str] = ()
    require_tools: bool = False
    prices: Path | None = None


@dataclass(frozen=True, slots=True)
class CheckResult:
    """The environments that could be read, all findings by place, what each tool did, and the texts by file name."""

    environments: Sequence[Rendered]
    findings: Sequence[Diagnostic]
    tools: Sequence[ToolResult]
    sources: Mapping[str, str]


def check_environments(folders: Sequence[Files], options: Options) -> CheckResult:
    """Check the files of some environments."""
    programs = {name: find_tool(name) for name in _WITHOUT}
    read = [read_rendered(files, programs["kubectl"], programs["helm"]) for files in folders]
    environments = [env for env, _ in read if env]

    def check_in_process() -> ToolResult:
        findings = [
            [*check_by_project(env, options.today), *check_by_rules(env, options.today), *check_budget(env, options)]
            for env in environments
        ]
        return ToolResult("sightline", "ran", findings=findings)

    jobs = [*list_tool_runs(environments, options), check_in_process]
    tools = list(parallel.ordered(lambda job: job(), jobs, len(jobs)))
    tools += (
        ToolResult(name, "ran")
        if programs[name]
        else ToolResult(name, "not run", f"{describe_missing(name)}; {instead}")
        for name, instead in _WITHOUT.items()
    )
    findings = [finding for _, env_findings in read for finding in env_findings]
    findings += (finding for env in environments for finding in check_edits(env))
    findings += (finding for tool in tools for env_findings in tool.findings for finding in env_findings)
    findings += (
        report(NOT_RUN, f"{tool.tool}: {tool.state}: {tool.note}", None)
        for tool in tools
        if tool.state == "failed" or (tool.state == "not run" and options.require_tools)
    )
    sources = {files.locate(path): text for files in folders for path, text in files.texts.items()}
    sources |= {name: text for env in environments for name, text in env.expanded.items()}
    return CheckResult(environments, ordered(findings), tools, sources)


def list_tool_runs(environments: Sequence[Rendered], options: Options) -> list[Callable[[], ToolResult]]:
    """Return a function for each stock program, which runs it once on all environments."""
    runs: dict[str, Callable[[str, Sequence[Rendered]], ToolResult]] = {
        "cfn-lint": run_cfn_lint,
        "checkov": run_checkov,
        "kubeconform": partial(run_kubeconform, crds=options.crds, locations=options.schema_locations),
    }

    def run(name: str) -> ToolResult:
        if (program := find_tool(name)) is None:
            return ToolResult(name, "not run", describe_missing(name))
        try:
            return runs[name](program, environments)
        except ToolError as error:
            return ToolResult(name, "failed", str(error))

    return [partial(run, name) for name in runs]


def check_by_project(env: Rendered, today: dt.date) -> Iterator[Diagnostic]:
    """Yield the findings of `sightline kube` and `sightline vault lint`."""
    yield from sightline.check_objects(env, today)
    yield from sightline.check_flows(env)
    yield from sightline.check_vault(env, today)


def check_by_rules(env: Rendered, today: dt.date) -> Iterator[Diagnostic]:
    """Yield the findings of the own rules."""
    if env.template:
        for rule in _list_rules("templates"):
            yield from map(rule.report, rule.check(env.template, env))
    for rule in _list_rules("manifests"):
        yield from map(rule.report, rule.check(env))
    yield from list_unresolved(env)
    yield from check_access(
        env.bundle, env.template.written if env.template else None, env.document(DECLARATION), today
    )


def check_budget(env: Rendered, options: Options) -> Iterator[Diagnostic]:
    """Yield an error if the estimate is above the budget. `sightline eks cost` names prices that are unknown."""
    prices, files = read_prices(options.prices), Rendering(env.files.name, env.files.texts)
    # A template that cannot be read has a finding already.
    with suppress(SightlineError):
        cost = estimate(files, prices, read_builtin_versions(), options.today, env.declared["budget_usd"].span)
        yield from (finding for finding in cost.findings if finding.is_error)


@cache
def _list_rules(package: str) -> Sequence[Rule[..., Any]]:
    return rules_in(f"{__package__}.{package}")
