"""Sightline for a locustfile. Importing it gives plain `locust -f` the rate, thresholds, trace headers and reports.

from sightline_synthetics.load.plugin import configure, create_key

configure(rate=20, thresholds=["GET /tickets: p95 <= 300ms"])
"""

import itertools
import secrets
import sys

from sightline_core.errors import SightlineError
from sightline_synthetics.load.in_locust.session import SESSION

__all__ = ["configure", "create_key"]

_KEYS = itertools.count()


def configure(**settings: object) -> None:
    """Set defaults for `LoadSettings`, at the top of a locustfile.

    Options of the command and `SIGHTLINE_LOAD_*` variables override them; thresholds are added up. An invalid setting
    ends the process with an error and exit code 2.
    """
    caller = sys._getframe(1)  # noqa: SLF001 - the documented way
    for name, value in settings.items():
        where = f"{caller.f_code.co_filename}:{caller.f_lineno}: {name}"
        try:
            SESSION.defaults = SESSION.defaults.change(name, value, where=where)
        except SightlineError as error:
            SESSION.refuse(error)


def create_key() -> str:
    """Return an idempotency key that no other call, worker or run has; during a run, it begins with the run's ID."""
    generator = SESSION.generator
    return f"{generator.key_prefix}-k{next(_KEYS)}" if generator else secrets.token_hex(16)
