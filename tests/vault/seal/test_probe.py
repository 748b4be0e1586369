"""The probe reports every result, and keeps running."""

import json
import socket
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import pytest

from sightline_core.errors import SightlineError
from sightline_vault.dogstatsd import Dogstatsd
from sightline_vault.seal.kms_errors import Failure
from sightline_vault.seal.probe import Prober, ProbeResult, format_log, probe, send
from tests.support.waiting import DEADLINE_S


class Turned:
    """A KMS that seals by turning bytes around, or by whatever it is given."""

    def __init__(self, opened: Callable[[bytes], Any] = lambda sealed: sealed[::-1]) -> None:
        self._opened = opened

    def encrypt(self, *, KeyId: str, Plaintext: bytes) -> dict[str, Any]:  # noqa: N803 - names of boto3
        assert KeyId == "alias/seal"
        return {"CiphertextBlob": Plaintext[::-1]}

    def decrypt(self, *, KeyId: str, CiphertextBlob: bytes) -> dict[str, Any]:  # noqa: N803 - names of boto3
        assert KeyId == "alias/seal"
        return {"Plaintext": self._opened(CiphertextBlob)}


@dataclass
class Time:
    """A clock that only pauses and checks advance."""

    now: float = 1000.0
    pauses: list[float] = field(default_factory=list)

    def __call__(self) -> float:
        return self.now

    def sleep(self, seconds: float) -> None:
        self.pauses.append(seconds)
        self.now += seconds


def failing(error: BaseException) -> Callable[[], Turned]:
    def make() -> Turned:
        raise error

    return make


def test_a_working_key_is_reported_as_ok() -> None:
    """What comes back is what went in."""
    outcome = probe(Turned, "alias/seal", Time())
    assert (outcome.ok, outcome.failure, outcome.key, outcome.at) == (True, None, "alias/seal", 1000.0)


@pytest.mark.parametrize(
    ("make", "failure"),
    [
        (lambda: Turned(lambda _sealed: b"other"), Failure.WRONG),
        (lambda: Turned(lambda _sealed: None), Failure.OTHER),
        (failing(ConnectionRefusedError()), Failure.UNREACHABLE),
        (failing(RuntimeError("a bug in a library")), Failure.OTHER),
    ],
)
def test_no_failure_ends_the_probe(make: Callable[[], Turned], failure: Failure) -> None:
    """Other bytes, none at all, no client: each is an outcome."""
    outcome = probe(make, "alias/seal", Time())
    assert (outcome.failure, bool(outcome.why)) == (failure, True)


def test_the_probe_keeps_its_interval_and_touches_its_file(tmp_path: Path) -> None:
    """A slow check shortens the pause, down to zero. A missing folder does not stop the probe."""
    time, took = Time(), iter((4.0, 45.0, 0.0))
    reported: list[ProbeResult] = []

    def look() -> ProbeResult:
        time.now += next(took)
        return ProbeResult("alias/seal", time.now, 1.0, Failure.DENIED)

    alive = tmp_path / "alive"
    prober = Prober(look, reported.append, 30, time, time.sleep, alive)
    prober.run(lambda: len(reported) < 2)
    assert time.pauses == [26.0, 0.0]
    assert alive.exists()
    Prober(look, reported.append, 30, time, time.sleep, tmp_path / "lost" / "alive").run_once()
    assert len(reported) == 3


def test_the_line_is_json_without_secrets() -> None:
    """Level, message and class are where Datadog looks for them."""
    output = json.loads(
        format_log(ProbeResult("alias/seal", 1.5, 0.25, Failure.THROTTLED, "ThrottlingException: slow"), "vault")
    )
    assert (output["timestamp"], output["status"], output["service"]) == (1500, "error", "vault")
    assert output["kms"] == {
        "key": "alias/seal",
        "ok": False,
        "failure": "throttled",
        "why": "ThrottlingException: slow",
        "seconds": 0.25,
    }


def test_metrics_are_sent_as_dogstatsd() -> None:
    """Gauge, distribution and count, with the cluster's tags; an agent that is away is counted and harms nothing."""
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as agent:
        agent.bind(("127.0.0.1", 0))
        agent.settimeout(DEADLINE_S)
        port = agent.getsockname()[1]
        metrics = Dogstatsd(f"127.0.0.1:{port}", ["env:prod"])
        send(ProbeResult("alias/seal", 1.0, 0.25, Failure.DENIED), metrics)
        metrics.event("drill failed", "one\ntwo", alert="error")
        lines = [agent.recv(2000).decode() for _ in range(4)]
    assert lines == [
        "vault.kms.probe.ok:0|g|#env:prod",
        "vault.kms.probe.latency:0.25|d|#env:prod",
        "vault.kms.probe.failures:1|c|#env:prod,failure:denied",
        "_e{12,8}:drill failed|one\\ntwo|t:error|#env:prod",
    ]
    away = Dogstatsd("unix:///nowhere/dsd.socket")
    away.gauge("a", 1)
    assert away.lost == 1
    Dogstatsd("").gauge("a", 1)


@pytest.mark.parametrize("address", ["http://agent", "agent:port", "unix://"])
def test_an_invalid_address_is_refused(address: str) -> None:
    """Before the first check."""
    with pytest.raises(SightlineError, match="invalid DogStatsD address"):
        Dogstatsd(address)
