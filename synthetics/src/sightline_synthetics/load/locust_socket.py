"""The socket between `sightline load` and its locust: lines of JSON go up, and closing it says that a side is gone.

A message has one of: `ready` (signals are handled from now on), `within` (seconds in which locust will have ended, or
null), `code` and `output` (the verdict), `error` (the fields of a `SightlineError`).
"""

import json
import os
from collections.abc import MutableMapping
from contextlib import suppress
from dataclasses import dataclass

VARIABLE = "SIGHTLINE_LOAD_CHANNEL"


@dataclass(slots=True)
class Channel:
    """Locust's end; `descriptor` is None if locust was started by hand, and a `muted` one only stays open."""

    descriptor: int | None = None
    muted: bool = False

    @classmethod
    def take(cls, environ: MutableMapping[str, str]) -> Channel:
        """Return the channel of this process, and keep it from the programs that a locustfile starts."""
        if VARIABLE not in environ:
            return cls()
        descriptor = int(environ.pop(VARIABLE))
        os.set_inheritable(descriptor, False)  # noqa: FBT003 - it has no keywords
        return cls(descriptor)

    def send(self, **message: object) -> bool:
        """Send a message; return whether there is a command to send it to."""
        if self.descriptor is None or self.muted:
            return False
        rest = json.dumps(message).encode() + b"\n"
        with suppress(OSError):
            while rest:
                rest = rest[os.write(self.descriptor, rest) :]
        return True

    def wait_for_close(self) -> bool:
        """Block until the command has ended; return False at once if there is none."""
        if self.descriptor is None:
            return False
        with suppress(OSError):
            os.read(self.descriptor, 1)
        return True
