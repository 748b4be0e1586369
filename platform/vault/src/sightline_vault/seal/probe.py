"""Checks regularly that KMS can encrypt and decrypt with the seal's key, and reports the result.

Vault checks its seal only every 10 minutes, and `sys/health` returns 200 meanwhile
(<https://github.com/hashicorp/vault/blob/v1.21.0/vault/seal_autoseal.go>). A server that restarts would stay sealed.
"""

import hmac
import json
import secrets
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING, Any, Protocol, cast

from sightline_vault.seal.kms_errors import Failure, classify, describe

if TYPE_CHECKING:
    from sightline_vault.dogstatsd import Dogstatsd

OK = "vault.kms.probe.ok"
"""Gauge: 1 if the key can encrypt and decrypt, else 0."""
LATENCY = "vault.kms.probe.latency"
"""Distribution in seconds: both requests together, failed ones included."""
FAILURES = "vault.kms.probe.failures"
"""Count, tagged `failure:CLASS` (see `kms_errors.Failure`)."""

CONNECT_S = 3.0
READ_S = 5.0


class Kms(Protocol):
    """The methods of boto3's KMS client that are used here."""

    def encrypt(self, *, KeyId: str, Plaintext: bytes) -> dict[str, Any]:  # noqa: N803 - names of boto3
        """Return `CiphertextBlob`."""

    def decrypt(self, *, KeyId: str, CiphertextBlob: bytes) -> dict[str, Any]:  # noqa: N803 - names of boto3
        """Return `Plaintext`."""


class KmsClient:
    """Creates a client without retries, so that the probe sees every failure.

    `AWS_ENDPOINT_URL_KMS` sets another endpoint. After a failure, call `reset`: boto3 looks for credentials and
    a region only when a client is created.
    """

    def __init__(self, region: str) -> None:
        self._region = region
        self._client: Kms | None = None

    def __call__(self) -> Kms:
        """Return the client. Errors of boto3 are not caught."""
        if self._client is None:
            # Takes 0.3 s to import, which would slow down `--help`.
            import boto3  # type: ignore[import-untyped]  # boto3 ships none
            from botocore.config import Config  # type: ignore[import-untyped]  # botocore ships none

            config = Config(connect_timeout=CONNECT_S, read_timeout=READ_S, retries={"total_max_attempts": 1})
            session = boto3.session.Session()
            self._client = cast("Kms", session.client("kms", region_name=self._region, config=config))
        return self._client

    def reset(self) -> None:
        """Create a new client at the next call."""
        self._client = None


@dataclass(frozen=True, slots=True)
class ProbeResult:
    """The result of one check: start (Unix time), duration, and the reason if it failed."""

    key: str
    at: float
    seconds: float
    failure: Failure | None = None
    why: str = ""

    @property
    def ok(self) -> bool:
        """Whether the key works."""
        return self.failure is None


def probe(make: Callable[[], Kms], key: str, clock: Callable[[], float]) -> ProbeResult:
    """Encrypt 32 random bytes and decrypt them. Every error is part of the result, also of creating the client."""
    began = clock()
    failure, why = None, ""
    try:
        kms = make()
        plain = secrets.token_bytes(32)
        sealed = kms.encrypt(KeyId=key, Plaintext=plain)["CiphertextBlob"]
        opened = kms.decrypt(KeyId=key, CiphertextBlob=sealed)["Plaintext"]
        if not hmac.compare_digest(opened, plain):
            failure, why = Failure.WRONG, "decryption returned other data"
    except Exception as error:  # noqa: BLE001 - the probe must report errors, not end
        failure, why = classify(error), describe(error)
    return ProbeResult(key, began, max(0.0, clock() - began), failure, why)


def format_log(result: ProbeResult, service: str) -> str:
    """Return the log event as JSON, with the attribute names of Datadog."""
    message = f"{result.key} encrypts and decrypts" if result.ok else f"{result.key} fails: {result.failure}"
    event = {
        "timestamp": round(result.at * 1000),
        "status": "info" if result.ok else "error",
        "service": service,
        "message": message,
        "kms": {
            "key": result.key,
            "ok": result.ok,
            "failure": result.failure,
            "why": result.why,
            "seconds": round(result.seconds, 4),
        },
    }
    return json.dumps(event, separators=(",", ":"))


def send(result: ProbeResult, metrics: Dogstatsd) -> None:
    """Send the metrics of one check."""
    metrics.gauge(OK, 1 if result.ok else 0)
    metrics.distribution(LATENCY, round(result.seconds, 6))
    if result.failure is not None:
        metrics.count(FAILURES, 1, [f"failure:{result.failure}"])


@dataclass(frozen=True, slots=True)
class Prober:
    """Checks the key every `every_s` seconds.

    The file `alive` is touched after each check, also after a failed one: it is for the liveness probe of the pod.
    """

    check: Callable[[], ProbeResult]
    report: Callable[[ProbeResult], None]
    every_s: float
    clock: Callable[[], float]
    sleep: Callable[[float], object]
    alive: Path | None = None

    def run_once(self) -> ProbeResult:
        """Check the key once, and report the result."""
        result = self.check()
        self.report(result)
        if self.alive is not None:
            # If it cannot be written, the liveness probe fails and the pod is restarted, as it must be.
            with suppress(OSError):
                self.alive.touch()
        return result

    def run(self, is_running: Callable[[], bool]) -> None:
        """Check the key until `is_running` returns False."""
        while is_running():
            began = self.clock()
            self.run_once()
            self.sleep(max(0.0, self.every_s - (self.clock() - began)))
