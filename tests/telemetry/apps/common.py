"""What the apps do in a request or job. Each line says which trace it belongs to."""

import logging
import os
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from sightline_telemetry import configure_from_env, get_logger, span

telemetry = configure_from_env("app")
POOL = ThreadPoolExecutor(2)


def note(place, trace):
    get_logger("app").info("note", place=place, wanted=trace, process=os.getpid())
    with span(place):
        logging.getLogger("app").warning("mail to ann@example.com", extra={"place": place, "wanted": trace})


def hold(trace):
    """Stay busy until the test has sent its signal."""
    note("hold", trace)
    while not Path("signalled").exists():
        time.sleep(0.02)
    time.sleep(0.2)


def stream(trace, *, fail=False):
    yield b"one"
    note("stream", trace)
    if fail:
        raise RuntimeError("broken stream")
    yield b"two"
