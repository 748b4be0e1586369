"""The error of the fixture. It has the form of `SightlineError`, which a team's environment may not have."""

from __future__ import annotations

import re
from importlib import import_module
from typing import Any

USE_RUN = "start the tests with `sightline run -- pytest`, which sets the tracers' variables before they start"
# Control characters, and the start of a command in the log of a CI job.
_UNSAFE = re.compile(r"[\x00-\x08\x0b-\x1f\x7f-\x9f]|#(?=#\w*\[)")


class FixtureError(Exception):
    """The fixture cannot answer. pytest shows its text, so that has the place, the cause and the help too."""

    def __init__(self, message: str, *, where: str = "", why: str = "", help: str = "") -> None:  # noqa: A002 - as in `SightlineError`
        super().__init__(message)
        self.message = message
        self.where = where
        self.why = why
        self.help = help

    def __str__(self) -> str:
        lines = [self.message]
        if self.where:
            lines.append(f"  --> {self.where}")
        for word, text in (("why", self.why), ("help", self.help)):
            if text:
                lines.append(f"  = {word}: " + text.strip().replace("\n", "\n    "))
        return _UNSAFE.sub("\ufffd", "\n".join(lines))

    def frame(self) -> str:
        """Return the error as a command would print it."""
        return f"error: {self}"

    def diagnostic(self) -> Any:
        """Return the error as a finding. This alone needs Sightline in the environment."""
        errors = import_module("sightline_core.errors")
        return errors.SightlineError(self.message, where=self.where, why=self.why, help=self.help).diagnostic()
