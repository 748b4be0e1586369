"""Runs a probe from its YAML."""

from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest

from sightline_synthetics.probes.loader import read_probes
from sightline_synthetics.probes.model import Probe
from sightline_synthetics.results import RunResult
from sightline_synthetics.runner import Runner
from sightline_synthetics.settings import RunSettings
from sightline_synthetics.telemetry import Recorder, recording
from tests.support.servers.tls import Authority

type Run = Callable[..., RunResult]


def read_probe(fields: str, directory: Path) -> Probe:
    text = f"version: sightline/v1\nprobes:\n  - name: it\n    {fields}\n"
    probes, findings = read_probes(text, "probes.yaml", directory)
    assert not findings
    return probes[0]


@pytest.fixture(scope="module")
def recorder() -> Iterator[Recorder]:
    with recording({"SIGHTLINE_TELEMETRY": "none"}) as made:
        yield made


@pytest.fixture
def run(recorder: Recorder, tmp_path: Path) -> Run:
    def run(fields: str, target: str = "", heartbeats: Any = None, **environ: str) -> RunResult:
        with Runner(RunSettings(environ=environ, target=target), recorder, heartbeats=heartbeats) as runner:
            return runner.run(read_probe(fields, tmp_path))

    return run


@pytest.fixture
def authority(tmp_path: Path) -> Authority:
    return Authority(tmp_path)
