"""The verdicts of `doctor` for a bug report: without names, queries, addresses or values."""

from collections import Counter
from collections.abc import Sequence

from sightline_audit.doctor.verdicts import Verdict
from sightline_core.quantities import count_of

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
