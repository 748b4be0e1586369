"""Runs the backend in a thread, and answers each line of the input, until an empty line or its end."""

from __future__ import annotations

import asyncio
import json
import os
import shutil
import sys
import threading
import traceback
from concurrent.futures import Future
from pathlib import Path
from typing import Any

from sightline_core.errors import SightlineError
from sightline_local.server import Settings, serve
from sightline_testing.server.requests import Requests
from sightline_testing.server.store import ClearableStore


def _start(folder: Path) -> Requests:
    settings = Settings(folder / "data", api_port=0, agent_port=0, otlp_port=0, dogstatsd_port=0)
    ready: Future[Requests] = Future()

    def run() -> None:
        try:
            asyncio.run(
                serve(settings, lambda *parts: ready.set_result(Requests(*parts)), asyncio.Event(), ClearableStore.open)
            )
        except Exception as error:  # noqa: BLE001 - the main thread raises it
            ready.set_exception(error)

    threading.Thread(target=run, daemon=True).start()
    return ready.result()


def _answer(requests: Requests, line: bytes) -> list[Any]:
    number, method, arguments = json.loads(line)
    try:
        return [number, getattr(requests, method)(**arguments), None]
    except SightlineError as error:
        return [number, None, {"message": error.message, "where": error.where, "why": error.why, "help": error.help}]
    except Exception:  # noqa: BLE001 - the other tests still need the backend
        return [number, None, {"message": "internal error of the fixture", "why": traceback.format_exc()}]


def main(folder: Path) -> None:
    """Serve from a folder, and delete it in the end."""
    # Dashboards are Python, and may print.
    replies = os.fdopen(os.dup(sys.stdout.fileno()), "w")
    os.dup2(sys.stderr.fileno(), sys.stdout.fileno())
    requests = _start(folder)
    try:
        while line := sys.stdin.buffer.readline().strip():
            print(json.dumps(_answer(requests, line)), file=replies, flush=True)
    finally:
        shutil.rmtree(folder, ignore_errors=True)
        os._exit(0)  # nothing is worth saving


if __name__ == "__main__":
    main(Path(sys.argv[1]))
