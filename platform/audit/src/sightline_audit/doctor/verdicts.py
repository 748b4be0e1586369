"""The result of one check."""

from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Literal

if TYPE_CHECKING:
    from sightline_core.errors import SightlineError


@dataclass(frozen=True, slots=True)
class Verdict:
    """What was found about a subject, such as `keys`. Only `failed` fails the command; `unknown` is not checked."""

    state: Literal["ok", "failed", "warning", "unknown"]
    subject: str
    message: str
    help: str = ""
    where: str = ""
    line: str = field(default="", compare=False)
    """What a terminal shows instead of the subject and the message, which are released as JSON."""

    @classmethod
    def of(cls, subject: str, error: SightlineError) -> Verdict:
        """Return an error as a failure."""
        return cls("failed", subject, error.describe(), error.help, error.where)
