"""Makes sure that children do not outlive this process, even if it is killed."""

import subprocess
import sys
from contextlib import suppress

from sightline_core import orphan_cleanup


class Guardian:
    """A process that ends the guarded process groups if this one ends without `close`.

    It then also kills the processes that have one of the `marks`, `NAME=value`, in their environment.
    """

    def __init__(self, *marks: str) -> None:
        command = [sys.executable, "-I", "-S", orphan_cleanup.__file__, *marks]
        self._process = subprocess.Popen(command, stdin=subprocess.PIPE, bufsize=0, start_new_session=True)  # noqa: S603 - our own script
        self.pid = self._process.pid

    def guard(self, group: int) -> None:
        """Add a process group."""
        self._tell(f"+{group}")

    def release(self, group: int) -> None:
        """Forget a group that has ended, because its number can be used again."""
        self._tell(f"-{group}")

    def close(self) -> None:
        """End the guardian, and nothing else."""
        self._tell("bye")
        self._process.communicate()

    def _tell(self, line: str) -> None:
        # The guardian may have been killed; its owner cleans up itself.
        with suppress(OSError, ValueError):
            if self._process.stdin:
                self._process.stdin.write(f"{line}\n".encode())
