"""Groups the faulty monitors and SLOs by their cause, so that one renamed tag is one line of the report."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from sightline_audit.audit.model import Entry
from sightline_audit.health.findings import Cause, Health, find_cause
from sightline_core.lookup_indexes import group_by
from sightline_core.outputs.times import format_date
from sightline_core.quantities import count_of

_SINGULAR = {"have": "has", "are": "is", "notify": "notifies", "search": "searches"}


@dataclass(frozen=True, slots=True)
class CauseGroup:
    """The entries whose main fault has one cause, pages first. `fix` is empty if their fixes differ."""

    cause: Cause
    health: Health
    entries: Sequence[Entry]
    fix: str

    @property
    def dead_pages(self) -> int:
        """The number of its entries that are meant to wake somebody, and would not."""
        return sum(entry.is_dead_page for entry in self.entries)

    def describe(self) -> str:
        """Return the sentence, such as `2 monitors filter by …`."""
        slos = sum(entry.kind == "slo" for entry in self.entries)
        counts = {"monitor": len(self.entries) - slos, "SLO": slos}
        subject = " and ".join(count_of(number, noun) for noun, number in counts.items() if number)
        verb, _, rest = self.cause.text.partition(" ")
        if len(self.entries) == 1:
            verb = _SINGULAR.get(verb, f"{verb}s")
        date = f" on {format_date(self.cause.at)}" if self.cause.at else ""
        return f"{subject} {verb} {rest}{date}"


def group_by_cause(entries: Iterable[Entry]) -> list[CauseGroup]:
    """Return the causes of entries that have a fault: by their dead pages, then by their verdict and their size."""
    ordered = sorted(entries, key=lambda entry: (not entry.pages, entry.name, entry.id))
    alike = group_by(ordered, lambda entry: (entry.main_fault.health, find_cause(entry.main_fault).text))
    groups = []
    for (health, text), members in alike.items():
        faults = [entry.main_fault for entry in members]
        at = min(find_cause(fault).at for fault in faults)
        fixes = {fault.fix for fault in faults}
        groups.append(CauseGroup(Cause(text, at), health, members, fixes.pop() if len(fixes) == 1 else ""))
    return sorted(groups, key=lambda group: (-group.dead_pages, group.health.rank, -len(group.entries), group.cause))
