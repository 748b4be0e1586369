"""Jaeger 2 with its memory store, which receives OTLP over HTTP."""

import json
from pathlib import Path
from typing import Self

from tests.support.servers import ports
from tests.support.servers.json_requests import ask
from tests.support.servers.process import Server
from tests.support.servers.program import need
from tests.support.waiting import DEADLINE_S


class Jaeger(Server):
    """Serves its API at `url` and receives at `otlp_url` within a `with` block. It stores a trace before it answers."""

    def __init__(self, folder: Path) -> None:
        self._query, self._grpc, self._otlp = (f"127.0.0.1:{port}" for port in ports.free(3))
        super().__init__(
            "jaeger", [need("jaeger"), "--config=jaeger.json"], folder, {"OTEL_TRACES_SAMPLER": "always_off"}
        )
        self.url = f"http://{self._query}"
        self.otlp_url = f"http://{self._otlp}"

    def __enter__(self) -> Self:
        self.folder.mkdir(parents=True, exist_ok=True)
        self._write_configuration()
        try:
            self.start()
            self.until(lambda: ask("GET", f"{self.url}/api/v3/services").ok)
            self.until(lambda: ask("POST", f"{self.otlp_url}/v1/traces", {}).ok)
        except BaseException:
            self.close()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        self.kill()
        self.close()

    def send(self, message: object) -> None:
        """Store the spans of a message of OTLP JSON."""
        ask("POST", f"{self.otlp_url}/v1/traces", message, timeout=DEADLINE_S).expect()

    def _write_configuration(self) -> None:
        query = {"storage": {"traces": "kept"}, "http": {"endpoint": self._query}, "grpc": {"endpoint": self._grpc}}
        configuration = {
            "service": {
                "extensions": ["jaeger_storage", "jaeger_query"],
                "pipelines": {"traces": {"receivers": ["otlp"], "exporters": ["jaeger_storage_exporter"]}},
                "telemetry": {"metrics": {"level": "none"}},
            },
            "extensions": {
                "jaeger_storage": {"backends": {"kept": {"memory": {"max_traces": 200_000}}}},
                "jaeger_query": query,
            },
            "receivers": {"otlp": {"protocols": {"http": {"endpoint": self._otlp}}}},
            "exporters": {"jaeger_storage_exporter": {"trace_storage": "kept"}},
        }
        (self.folder / "jaeger.json").write_text(json.dumps(configuration, indent=2))
