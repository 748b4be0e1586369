"""Compares the rendered folder with that of the merge base, so that CI fails a change that cannot be deployed."""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic
from sightline_core.errors import SightlineError
from sightline_eks.model.fleet import Fleet
from sightline_eks.operations.changes.effects.analysis import list_effects, list_findings
from sightline_eks.operations.changes.effects.comparison import ApplicationReader, Comparison
from sightline_eks.operations.changes.effects.history import ALLOW_TRAILER, TARGET_VARIABLES, History
from sightline_eks.operations.changes.effects.model import Effect, Impact
from sightline_eks.operations.changes.effects.printer import format_effects
from sightline_eks.operations.rendered_files import read_folder

NOT_COMPARED = Code(
    "EKS073",
    "not compared with the merge base",
    "`check` runs for a pull request, and an environment is deployed, but the clone has no merge base, or that commit "
    "has no readable rendered files in this folder. A change that cannot be deployed would pass.",
    fix="Clone with the history and the tags: `fetch-depth: 0` in GitHub Actions, or `GIT_DEPTH: 0` in GitLab.",
)
_FETCH = "clone with the history and the tags, as with `fetch-depth: 0`"
_ALONE = "move or repair the folder in a pull request that changes nothing else"


@dataclass(frozen=True, slots=True)
class GateOptions:
    """The options of `check`: the environments, `--base` and `--allow`, and the variables of the process."""

    names: Sequence[str]
    target: str | None
    allowed: Collection[str]
    environ: Mapping[str, str]


@dataclass(frozen=True, slots=True)
class GateResult:
    """The merge base, if there is one; the effects by environment; their findings; and the lines of the summary."""

    base: str = ""
    effects: Mapping[str, Sequence[Effect]] = field(default_factory=dict)
    findings: Sequence[Diagnostic] = ()
    lines: Sequence[str] = ()


def compare_with_base(
    fleet: Fleet, rendered: Path, options: GateOptions, read_applications: ApplicationReader | None = None
) -> GateResult:
    """Return what the change since the merge base does. An environment is deployed while its outputs are saved.

    Raises:
        SightlineError: `--base` has no merge base.
    """
    outputs, history = rendered.parent / "outputs", History(rendered)
    deployed = {file.stem for file in outputs.glob("*.json")}
    target = options.target or history.find_target(options.environ)
    base = target and history.find_merge_base(target)
    if options.target and not base:
        raise SightlineError(f"HEAD and `{target}` have no merge base in this clone", where="--base", help=_FETCH)
    if not deployed:
        return GateResult(lines=[f"changes: not compared, as {outputs} shows no deployed environment"])
    before = history.read(base) if base else None
    if before is None:
        if base:
            return _skip(f"{base[:12]} has no rendered files here", _ALONE, options)
        return _skip(f"no merge base with {target or 'a default branch'}", _FETCH, options)
    try:
        comparison = Comparison(before, read_folder(rendered), history.read, read_applications)
        effects = list_effects(fleet, options.names, comparison, outputs)
    except SightlineError as error:
        # An error would also fail the pull request that repairs the base.
        return _skip(f"{error.message} {error.where}, here or in the history", _ALONE, options)
    allowed = {*options.allowed, *history.list_allowed(base)}
    lines = [f"changes: compared with {base[:12]}, the merge base with {target}"]
    for name, found in effects.items():
        lines += format_effects(name, found)
        if all(effect.impact is not Impact.REFUSED for effect in found):
            continue
        if name not in deployed:
            lines.append(f"  Not an error: {name} is not deployed, as {outputs} has no {name}.json.")
        elif name in allowed:
            lines.append(f"  Not an error: the refusal is overridden for {name}.")
        else:
            lines.append(f"  To override the refusal, end a commit's message with `{ALLOW_TRAILER}: {name}`.")
    gated = {name: found for name, found in effects.items() if name in deployed - allowed}
    errors = [finding for finding in list_findings(gated, fleet) if finding.is_error]
    return GateResult(base, effects, errors, lines)


def _skip(reason: str, fix: str, options: GateOptions) -> GateResult:
    """Say that nothing was compared; in a pull request, with a warning."""
    if options.target or any(map(options.environ.get, TARGET_VARIABLES)):
        return GateResult(findings=[Diagnostic.warning(NOT_COMPARED, f"not compared: {reason}", None, fix)])
    return GateResult(lines=[f"changes: not compared: {reason}"])
