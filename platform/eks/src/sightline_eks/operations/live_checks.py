"""The checks of an account or a cluster, and their report. What could not be read never counts as passed."""

from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, replace

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic
from sightline_core.errors import SightlineError
from sightline_core.exit_codes import ExitCode
from sightline_eks.operations.readiness.model import Reason

FAILED = Code(
    "EKS400",
    "failed check of an account or a cluster",
    "`sightline eks preflight` or `status` read something that keeps the environment from working as its spec says.",
    fix="Follow the section of the runbook that the finding names, and run the command again.",
)
NOT_CHECKED = Code(
    "EKS401",
    "not checked",
    "`sightline eks preflight` or `status` was refused an answer, or got none. That part may be faulty.",
    fix="Restore the connection, or use a role with the rights in `docs/eks/verify.md`.",
)


def fail(text: str) -> Reason:
    """Return a failure. Like the other reasons, it gets its topic from the check that yields it."""
    return Reason("", "fail", text)


def warn(text: str) -> Reason:
    """Return something that works, but needs attention."""
    return Reason("", "warning", text)


def passed(text: str) -> Reason:
    """Return why a check has nothing to object to, where its subject would claim too much."""
    return Reason("", "ok", text)


def unknown(text: str) -> Reason:
    """Return something that could not be checked."""
    return Reason("", "unknown", text)


@dataclass(frozen=True)
class Check[Target]:
    """One question to an account or a cluster.

    Args:
        topic: the heading of its section in the runbook.
        subject: what it looks at.
        find_problems: yields what is wrong, and raises `SightlineError` if it cannot read something.
    """

    topic: str
    subject: str
    find_problems: Callable[[Target], Iterable[Reason]]

    def run(self, target: Target) -> list[Reason]:
        """Return the problems, also those found before a read failed; without any, one reason that is `ok`."""
        reasons = [replace(reason, topic=self.topic) for reason in self._collect(target)]
        return list(dict.fromkeys(reasons)) or [Reason(self.topic, "ok", self.subject)]

    def _collect(self, target: Target) -> Iterator[Reason]:
        try:
            yield from self.find_problems(target)
        except SightlineError as error:
            cause = " ".join((error.why or error.message).split())
            yield Reason("", "unknown", f"{self.subject}: {cause}", error.help)


@dataclass(frozen=True, slots=True)
class Report:
    """The results of all checks, that of the identity first. `limits` is what no check looks at."""

    reasons: tuple[Reason, ...]
    runbook: str
    limits: str

    def count(self, status: str) -> int:
        """Return the number of reasons with a status."""
        return sum(reason.status == status for reason in self.reasons)

    @property
    def verdict(self) -> str:
        """`failed`, `incomplete` or `passed`."""
        if self.count("fail"):
            return "failed"
        return "incomplete" if self.count("unknown") else "passed"

    @property
    def exit_code(self) -> ExitCode:
        """The code of the verdict; an error if not even the identity could be read."""
        if self.reasons[0].status == "unknown":
            return ExitCode.ERROR
        return {"passed": ExitCode.OK, "failed": ExitCode.FAILED, "incomplete": ExitCode.NOTHING}[self.verdict]

    def link(self, reason: Reason) -> str:
        """Return the section of the runbook for a reason; empty if it is `ok`."""
        section = "not-checked" if reason.status == "unknown" else reason.topic.replace(" ", "-")
        return "" if reason.status == "ok" else f"{self.runbook}#{section}"

    def list_findings(self) -> Iterator[Diagnostic]:
        """Yield a finding for each reason that keeps the report from passing."""
        for reason in self.reasons:
            if reason.status == "fail":
                yield Diagnostic.error(FAILED, reason.text, fix=f"see {self.link(reason)}")
            elif reason.status == "unknown":
                yield Diagnostic.warning(NOT_CHECKED, f"not checked: {reason.text}", fix=f"see {self.link(reason)}")


def run_checks[Target](target: Target, identity: Check[Target], checks: Iterable[Check[Target]]) -> tuple[Reason, ...]:
    """Return the reasons of all checks. Unless `identity` proves that the target is the right one, no other runs."""
    reasons = identity.run(target)
    if any(reason.status in {"fail", "unknown"} for reason in reasons):
        return (*reasons, Reason("all others", "unknown", "nothing else is read until the identity is confirmed"))
    for check in checks:
        reasons += check.run(target)
    return tuple(dict.fromkeys(reasons))
