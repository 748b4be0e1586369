"""Finds the latest evidence of each check in the history, and decides the status of each control.

The history of the audited period comes from the records of the runs alone, without reading their observations.
"""

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import date, datetime
from itertools import pairwise
from typing import TYPE_CHECKING

from sightline_compliance.assessment.model import (
    ADVERSE,
    PASSING,
    Assessment,
    Chain,
    CheckHistory,
    Evidence,
    Implemented,
    State,
    Status,
    Verdict,
    spell,
)
from sightline_compliance.discovery import find_checks
from sightline_compliance.evidence.history import CLOCK_SKEW, Entry, find_problems, load_observation
from sightline_compliance.evidence.model import CheckOutcome, Declared, Definition, Run, Scope
from sightline_compliance.evidence.writer import define_checks
from sightline_compliance.frameworks import Control, load_controls, load_frameworks
from sightline_compliance.project.spec import SYSTEM_FIELDS
from sightline_core.durations import format_duration
from sightline_core.errors import SightlineError
from sightline_core.outputs.times import format_timestamp
from sightline_core.quantities import count_of

if TYPE_CHECKING:
    from sightline_compliance.project_loader import Configuration

_MAX_WARNINGS = 5
_EQUIVALENTS = {
    "static-analysis": {"code-scanning-alerts"},
    "code-scanning-alerts": {"static-analysis"},
    "dependabot-alerts": {"vulnerability-scans", "vulnerability-deadlines"},
    "vulnerability-scans": {"dependabot-alerts"},
    "vulnerability-deadlines": {"dependabot-alerts"},
    "tracked-secrets": {"secret-scanning"},
}
"""A check can be switched off without effect on a control for which one of these passed."""
_NAMED = "The tool's checks that name this control passed."


def assess(
    configuration: Configuration,
    history: Sequence[Entry],
    time: datetime,
    *,
    past: bool = False,
    thorough: bool = False,
    current: bool = False,
) -> Assessment:
    """Assess the system at a time. With `past`, later runs are left out; without, a clock may be a little ahead.

    Checks, declarations and exclusions are those that the latest run signed, not those in the files. With `thorough`,
    the observations of all runs are verified, not only those that count. With `current`, a declaration ends as soon as
    the file of a bound document changes; without, only when a run has seen that.
    """
    spec = configuration.spec
    later = [index for index, entry in enumerate(history) if entry.run and not entry.problem and entry.run.time > time]
    entries = history[later[-1] + 1 :] if later and past else history
    latest = entries[0] if entries and not entries[0].problem else None
    run = latest.run if latest else None
    scope = run.scope if run else Scope("", (), {}, {}, {})
    runs = [entry.run for entry in entries if entry.run and not entry.problem]
    controls = {name: control for name, control in load_controls().items() if control.framework in spec.frameworks}
    evidence = {
        item.check.id: item
        for item in _list_evidence(configuration, entries, runs, scope, time)
        if not controls.keys().isdisjoint(item.check.controls)
    }
    problems = list(find_problems(configuration, history) if thorough else filter(None, (e.problem for e in history)))
    warnings, altered = problems.copy(), _find_altered(runs)
    if len(warnings) > _MAX_WARNINGS:
        warnings[_MAX_WARNINGS:] = ["there are more problems: `sightline compliance verify` lists all"]
    present = configuration.digests if current else {}
    changed = [(declaration, name) for declaration in scope.declarations for name in declaration.list_changed(present)]
    reported = {name for _, name in changed}
    if run and latest is history[0]:
        warnings += _find_changes(configuration, run, evidence.values(), reported)
    warnings += [
        f"the declaration of {declared.owner} for {', '.join(declared.controls)} does not count: "
        f"it is about another version of {name}"
        for declared, name in changed
    ]
    warnings += [
        f"{name} has changed since it was declared (run {number} signed the original); the owner must renew `date`"
        for name, number in altered.items()
        if name not in reported
    ]
    return Assessment(
        system=spec.system,
        time=time,
        frameworks=tuple(framework for framework in load_frameworks().values() if framework.id in spec.frameworks),
        verdicts={
            name: _assess_control(control, evidence.values(), scope, time, present)
            for name, control in controls.items()
        },
        evidence=evidence,
        scope=scope,
        run=run,
        record=latest.file if latest else None,
        warnings=tuple(warnings),
        chain=_describe_chain(entries, runs, problems, thorough=thorough),
        altered=altered,
        present=present,
    )


def _list_evidence(
    configuration: Configuration, entries: Sequence[Entry], runs: Sequence[Run], scope: Scope, time: datetime
) -> Iterator[Evidence]:
    present = {check.id: check for check in _list_checks(configuration, entries)}
    for check in (*present.values(), *_list_removed(runs)):
        track = _track_check(runs, check.id)
        if check.id not in present and not track.failing:
            continue
        if why := scope.switched_off.get(check.id):
            yield Evidence(check, State.SWITCHED_OFF, why, track=track)
        elif check.id in present:
            yield _mark_absent(replace(_find_evidence(configuration, entries, check, time), track=track), scope)
        else:
            yield Evidence(check, State.NOT_CONFIGURED, "the check was removed while it failed", track=track)


def _mark_absent(evidence: Evidence, scope: Scope) -> Evidence:
    """Mark a check that is not configured because it lacks a field of a system that the project does not have."""
    for system in scope.absent if evidence.state is State.NOT_CONFIGURED else ():
        if any(f"`{name}" in evidence.detail for name in SYSTEM_FIELDS.get(system, ())):
            return replace(evidence, state=State.ABSENT, detail=f"`absent` lists {system}")
    return evidence


def _list_checks(configuration: Configuration, entries: Sequence[Entry]) -> Iterator[Definition]:
    spec = configuration.spec
    signed = next((entry.run.checks for entry in entries if entry.run), None)
    for check in define_checks(find_checks().values(), spec) if signed is None else signed:
        # A shorter max_age applies at once; a longer one must be signed by a run.
        yield replace(check, max_age=min(check.max_age, spec.find_settings(check.id).max_age or check.max_age))


def _find_evidence(
    configuration: Configuration, entries: Sequence[Entry], check: Definition, time: datetime
) -> Evidence:
    for entry in entries:
        # A run that cannot be read may have had a failing observation, so older ones do not count.
        if entry.run is None or (entry.problem and check.id in entry.run.observations):
            return Evidence(check, State.UNTRUSTED, entry.problem)
        if check.id in entry.run.observations:
            try:
                observation, file = load_observation(configuration, entry.run, check.id)
            except SightlineError as error:
                return Evidence(check, State.UNTRUSTED, error.message)
            if observation.time - entry.run.time > CLOCK_SKEW:
                return Evidence(check, State.UNTRUSTED, f"{file.path}: dated later than its run")
            if check.supplementary and observation.controls:
                check = replace(
                    check, controls={name: check.controls.get(name, _NAMED) for name in observation.controls}
                )
            state = State.DECLARED if observation.declared and not observation.problems else State(observation.outcome)
            return _check_age(Evidence(check, state, observation.summary, observation, file), time)
    return Evidence(check, State.NOT_RUN, "no run has included it")


def _check_age(evidence: Evidence, time: datetime) -> Evidence:
    seen, expires = evidence.observation, evidence.expires
    if seen is None or expires is None or time <= expires or evidence.state not in PASSING:
        return evidence
    why = f"which counts for {format_duration(evidence.check.max_age)}"
    if (time - seen.time).total_seconds() <= evidence.check.max_age:
        why = f"with an exception that ended on {expires.date()}"
    return replace(evidence, state=State.STALE, detail=f"passed at {format_timestamp(seen.time)}, {why}")


def _select_evidence(control: str, evidence: Iterable[Evidence], time: datetime) -> Iterator[Evidence]:
    """Yield the evidence of a control. Of a supplementary check, that is the part about it, if the check is used."""
    for item in (item for item in evidence if control in item.check.controls):
        if not item.check.supplementary or item.withdrawn:
            yield item
        elif (seen := item.observation) and seen.controls:
            state = State(seen.controls[control])
            risks = tuple(risk for risk in seen.exceptions if control in (risk.controls or [control]))
            part = replace(seen, exceptions=risks, problems=seen.problems if state is State.FAILED else ())
            yield _check_age(replace(item, state=state, detail=seen.summary, observation=part), time)
        elif item.state not in {State.NOT_CONFIGURED, State.NOT_RUN}:
            yield item


def _is_needed(control: Control, item: Evidence, passed: Sequence[Definition]) -> bool:
    """Whether the proof of a control lacks this check, beside those that passed."""
    if item.state is State.PASSED:
        return False
    if item.withdrawn or item.exceptions or item.state in {State.NOT_CONFIGURED, State.NOT_RUN}:
        return True
    if any(check.id in _EQUIVALENTS.get(item.check.id, ()) for check in passed):
        return False
    if item.state is State.SWITCHED_OFF:
        return True
    # Its system is absent, or its pass is only declared, which must not be worse than not having the check at all.
    optional = item.check.supplementary or item.check.plugin or item.check.id in control.dispensable
    return not (optional or any(check.plugin for check in passed))


def _find_changes(
    configuration: Configuration, run: Run, evidence: Iterable[Evidence], reported: Collection[str]
) -> Iterator[str]:
    if older := sum(item.observation.configuration != run.configuration for item in evidence if item.observation):
        yield f"{count_of(older, 'check')} last ran with another compliance.yaml than run {run.number}"
    if run.configuration != configuration.digest:
        yield f"compliance.yaml has changed since run {run.number}; changes count when a run has signed them"
    signed = {name: digest for declaration in run.scope.declarations for name, digest in declaration.documents.items()}
    present = configuration.digests
    for name, digest in signed.items():
        if present.get(name, digest) != digest and name not in reported:
            yield f"{name} is no longer the document that run {run.number} signed"


def _track_check(runs: Sequence[Run], check: str) -> CheckHistory:
    """Return the history of a check. Here and below, the newest run is the first."""
    configured = [
        run for run in runs if run.outcomes.get(check, CheckOutcome.NOT_CONFIGURED) is not CheckOutcome.NOT_CONFIGURED
    ]
    failed = [run for run in configured if run.outcomes[check] is not CheckOutcome.PASSED]
    if not failed:
        return CheckHistory(len(configured))
    return CheckHistory(
        len(configured), len(failed), failed[0].number, failed[0].time, failing=failed[0] is configured[0]
    )


def _list_removed(runs: Sequence[Run]) -> Iterator[Definition]:
    """Yield the checks that earlier runs had, and the latest does not."""
    known = {check.id for run in runs[:1] for check in run.checks}
    for run in runs[1:]:
        yield from (check for check in run.checks if check.id not in known)
        known.update(check.id for check in run.checks)


def _describe_chain(entries: Sequence[Entry], runs: Sequence[Run], problems: Sequence[str], *, thorough: bool) -> Chain:
    """Return the state of the history, of which `runs` are trusted."""
    pause = max(((later.time - earlier.time).total_seconds() for later, earlier in pairwise(runs)), default=0)
    removed = max(entries[-1].number - 1, 0) if entries else 0
    return Chain(len(runs), runs[-1].time if runs else None, int(pause), removed, tuple(problems), thorough)


def _find_altered(runs: Sequence[Run]) -> dict[str, int]:
    """Return the documents that changed after their declaration, each with a run that signed the original."""
    altered = {}
    for declared in runs[0].scope.declarations if runs else ():
        for name, digest in declared.documents.items():
            signed = [
                (run, declaration.documents[name])
                for run in runs
                for declaration in run.scope.declarations
                if declaration.date == declared.date and name in declaration.documents
            ]
            run, original = next((pair for pair in signed if pair[0].time.date() <= declared.date), signed[-1])
            if original != digest:
                altered[name] = run.number
    return altered


def _assess_control(
    control: Control, evidence: Iterable[Evidence], scope: Scope, time: datetime, present: Mapping[str, str]
) -> Verdict:
    """Return the verdict at a time, from the evidence of all checks and the `present` digests of documents."""
    own, day = tuple(_select_evidence(control.id, evidence, time)), time.date()
    stated = [declaration for declaration in scope.declarations if control.id in declaration.controls]
    # A plan holds until a later declaration replaces it: to miss its date implements nothing.
    begun = [declared for declared in stated if declared.date <= day]
    newest = max(begun, key=lambda declared: (declared.date, declared.planned), default=None)
    plan = newest if newest and newest.planned else None
    claims = [declared for declared in stated if not declared.planned]
    replaced = {claim.date for claim in claims for other in begun if other.planned and claim.date <= other.date}
    in_force = tuple(claim for claim in claims if claim.date not in replaced and claim.is_in_force(day, present))
    passed = [item.check for item in own if item.state is State.PASSED and not item.check.supplementary]
    # The project answers for what its plug-ins test, so they can show what the built-in checks do not reach.
    reached = control.provable or any(check.plugin for check in passed)
    adverse = _describe(item for item in own if item.state in ADVERSE)
    states = {item.state for item in own}
    if control.id in scope.exclusions:
        status, reasons = Status.NOT_APPLICABLE, [f"excluded, although {adverse}" if adverse else "excluded"]
    elif adverse:
        status, reasons = Status.NOT_SATISFIED, [adverse]
    elif State.PASSED in states:
        complete = passed and reached and not plan and not any(_is_needed(control, item, passed) for item in own)
        status = Status.PROVEN if complete else Status.PARTLY_PROVEN
        reasons = ["only for the parts that checks show", _describe(own)]
        if not passed:
            reasons.append("another tool's verdicts alone prove no control")
        elif not reached:
            reasons.append("the built-in checks cover only a part of this control")
    elif in_force or State.DECLARED in states:
        status, reasons = (
            Status.DECLARED,
            [*(f"by {declared.owner} until {declared.expires}" for declared in in_force), _describe(own)],
        )
    else:
        status, reasons = Status.NO_EVIDENCE, [_describe(own), "" if plan else _explain_lapse(claims, day, present)]
    justification = scope.exclusions.get(control.id) or scope.inclusions.get(control.id, "")
    verdict = Verdict(control, status, "", own, in_force, justification, Implemented.UNKNOWN, plan)
    implemented, why = _decide_implemented(verdict, day)
    return replace(verdict, implemented=implemented, reason="; ".join(filter(None, [*reasons, why, verdict.caveat])))


def _decide_implemented(verdict: Verdict, day: date) -> tuple[Implemented, str]:
    """Return whether a control is implemented, with the reason if its status does not give that."""
    if verdict.status is Status.NOT_APPLICABLE:
        return Implemented.NOT_APPLICABLE, ""
    if plan := verdict.plan:
        answer = Implemented.PLANNED if day <= plan.expires else Implemented.NO
        return answer, f"planned by {plan.owner}, due on {plan.expires}"
    if verdict.status is Status.NOT_SATISFIED:
        failed = any(item.state is State.FAILED for item in verdict.evidence)
        return Implemented.NO if failed else Implemented.UNKNOWN, ""
    # To silence a failing check must not bring back a declaration that the failure contradicted.
    failures = [
        item.track.last_failed_at.date() for item in verdict.evidence if item.withdrawn and item.track.last_failed_at
    ]
    if failures and all(declared.date <= max(failures) for declared in verdict.declarations):
        return Implemented.UNKNOWN, f"needs a declaration dated after the failure of {max(failures)}"
    if verdict.status is Status.PROVEN or verdict.declarations:
        return Implemented.YES, ""
    # A supplementary pass shows nothing here, because tools such as Prowler map their tests to controls loosely.
    shown = any(item.state is State.PASSED and not item.check.supplementary for item in verdict.evidence)
    return Implemented.PARTLY if shown else Implemented.UNKNOWN, ""


def _describe(evidence: Iterable[Evidence]) -> str:
    names: dict[State, list[str]] = {}
    for item in evidence:
        name = f"{item.check.id} (failed before)" if item.withdrawn else item.check.id
        names.setdefault(item.state, []).append(f"{name} ({item.declared[0]})" if item.declared else name)
    return "; ".join(f"{spell(state)}: {', '.join(checks)}" for state, checks in names.items())


def _explain_lapse(stated: Sequence[Declared], day: date, present: Mapping[str, str]) -> str:
    if not stated:
        return "no declaration"
    for declared in stated:
        if declared.date <= day <= declared.expires:
            return f"the declaration is about another version of {', '.join(declared.list_changed(present))}"
    last = max(stated, key=lambda declared: declared.expires)
    return f"the declaration expired on {last.expires}" if last.expires < day else f"declared only from {last.date}"
