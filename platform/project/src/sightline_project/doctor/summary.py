"""The verdicts of `doctor` for a bug report: without names, queries, addresses or values."""

from collections import Counter
from collections.abc import Sequence

from sightline_core.quantities import count_of
from sightline_project.doctor.verdicts import Verdict

_OWN_WORDS = frozenset({"assumption", "endpoint"})
"""The subjects whose messages have nothing of the organisation."""


def summarize(verdicts: Sequence[Verdict]) -> list[Verdict]:
    """Return the messages about Datadog's behaviour, and only the number of the other verdicts."""
    counts = Counter((verdict.state, verdict.subject) for verdict in verdicts if verdict.subject not in _OWN_WORDS)
    kept = [verdict for verdict in verdicts if verdict.subject in _OWN_WORDS]
    return [
        *(Verdict(state, subject, count_of(number, "check")) for (state, subject), number in counts.items()),
        *(Verdict(verdict.state, verdict.subject, verdict.message, line=verdict.line) for verdict in kept),
    ]
