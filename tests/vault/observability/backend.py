"""Our commands as processes, and the local backend with the rendered monitors."""

import json
import os
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any
from urllib.request import Request, urlopen

import pytest

from sightline_vault.model import VaultClusterSpec
from sightline_vault.render.output_files import render_observability
from tests.support.paths import SIGHTLINE
from tests.support.waiting import DEADLINE_S


@contextmanager
def started(*words: str, environ: dict[str, str] | None = None) -> Iterator[subprocess.Popen[str]]:
    """Run a command of ours until the end of the block."""
    env = {**os.environ, **(environ or {})}
    process = subprocess.Popen(
        [SIGHTLINE, *words], stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True, env=env
    )
    try:
        yield process
    finally:
        process.terminate()
        process.communicate(timeout=DEADLINE_S)


@contextmanager
def serving(folder: Path) -> Iterator[dict[str, str]]:
    """Run `sightline local serve`, which evaluates monitors each second and follows what the shipper writes."""
    pytest.importorskip("starlette", reason="the extra `local` is not in this environment")
    ports = [word for name in ("api", "agent", "otlp", "dogstatsd") for word in (f"--{name}-port", "0")]
    options = ["--data", str(folder / "local"), "--evaluate-every", "1s", "--tail", str(folder / "shipped*.jsonl")]
    with started("local", "serve", *options, *ports) as process:
        assert process.stdout is not None
        yield json.loads(process.stdout.readline())


def call(address: str, path: str, body: object = None) -> Any:
    """Ask the backend."""
    data = None if body is None else json.dumps(body).encode()
    asked = Request(f"{address}{path}", data, {"Content-Type": "application/json"})  # noqa: S310 - our own address
    with urlopen(asked, timeout=DEADLINE_S) as answer:  # noqa: S310 - our own address
        return json.loads(answer.read())


def states(address: str) -> dict[str, str]:
    """Return the state of each monitor by the last words of its name."""
    found = call(address, "/api/v1/monitor")
    return {each["name"].partition(": ")[2]: each["overall_state"] for each in found}


def pushed(address: str, tmp_path: Path, spec: VaultClusterSpec) -> None:
    """Plan and apply what the spec renders, SLOs and dashboard among it."""
    for name, text in render_observability(spec).items():
        path = tmp_path / "build" / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text, encoding="utf-8")
    env = {**os.environ, "DD_HOST": address}
    plan = tmp_path / "plan.json"
    documents = tmp_path / "build" / "observability" / "datadog"
    words = [SIGHTLINE, "datadog", "plan", str(documents), "--project", "vault", "--out", str(plan)]
    assert subprocess.run(words, env=env, capture_output=True, check=False).returncode == 1
    subprocess.run([SIGHTLINE, "datadog", "apply", str(plan)], env=env, capture_output=True, check=True)
