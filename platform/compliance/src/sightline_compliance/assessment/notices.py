"""What a reader should know, although it changes no status and no exit code."""

from __future__ import annotations

from collections.abc import Iterator

from sightline_compliance.assessment.model import Assessment, Status, spell
from sightline_core.quantities import count_of

_NOTICE_DAYS = 30


def list_notices(assessment: Assessment) -> Iterator[str]:
    """Yield one line for each."""
    for each in assessment.list_withdrawn():
        yield f"{each.check.id} failed in run {each.track.last_failed_run}, and is now {spell(each.state)}"
    if removed := assessment.chain.removed:
        yield f"the history begins with run {removed + 1}: earlier runs were removed"
    yield from _list_by_date(assessment)
    if number := sum(not each.justification for each in assessment.select("iso27001")) if assessment.run else 0:
        yield f"`inclusions` gives no reason for {count_of(number, 'control')} of ISO/IEC 27001 (clause 6.1.3 d)"


def _list_by_date(assessment: Assessment) -> Iterator[str]:
    today, declarations = assessment.time.date(), assessment.scope.declarations
    for declared in declarations:
        renewed = {name for each in declarations if each.expires > declared.expires for name in each.controls}
        verdicts = (assessment.verdicts.get(name) for name in declared.controls if name not in renewed)
        names = [verdict.control.id for verdict in verdicts if verdict and verdict.status is not Status.NOT_APPLICABLE]
        if declared.date > today:
            controls = ", ".join(declared.controls)
            yield f"counts only from {declared.date}: the declaration of {declared.owner} for {controls}"
        elif names and (declared.expires - today).days <= _NOTICE_DAYS:
            verb = "expired" if declared.expires < today else "expires"
            yield f"{verb} on {declared.expires}: the declaration of {declared.owner} for {', '.join(names)}"
