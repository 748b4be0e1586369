"""The exit codes of every `sightline` command."""

from enum import IntEnum


class ExitCode(IntEnum):
    """The exit code of a command. Errors are 2, as click's usage errors are."""

    OK = 0
    """Success: no findings, no changes, all checks passed."""

    FAILED = 1
    """Findings, changes, or a failed check."""

    ERROR = 2
    """An error: invalid usage, unreadable input, network, bug."""

    NOTHING = 3
    """Nothing was found or checked."""

    INTERRUPTED = 130
    """Stopped by Ctrl-C."""
