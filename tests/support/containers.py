"""Runs a server by testcontainers where a Docker engine can, and an embedded one elsewhere."""

import os
import re
import socket
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, ExitStack, contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

import pytest

from tests.support.waiting import wait_until

ROOT = Path(__file__).parents[2]
MODE_VARIABLE = "SIGHTLINE_TEST_CONTAINERS"
IMAGES = {
    **dict(re.findall(r"image: \$\{(\w+)_IMAGE:-(\S+)\}", (ROOT / "docker-compose.yml").read_text())),
    # The Agent itself needs an account, and does not show what it has received.
    "TEST_AGENT": "ghcr.io/datadog/dd-apm-test-agent/ddapm-test-agent:v1.69.1",
}


def get_image(server: str) -> str:
    """Return the image of a server: `<SERVER>_IMAGE`, by default that of docker-compose.yml."""
    return os.environ.get(f"{server.upper()}_IMAGE") or IMAGES[server.upper()]


@dataclass
class Engine:
    """The Docker engine as one test process sees it. A container that has failed is not tried again.

    `pull_budget_s` is for all pulls together, which count towards the time limit of a test. `notes` say what was used.
    """

    pull_budget_s: float = 45.0
    notes: set[str] = field(default_factory=set)
    failed: set[str] = field(default_factory=set)

    @contextmanager
    def provide[T](
        self, server: str, container: AbstractContextManager[T], embedded: AbstractContextManager[T]
    ) -> Iterator[T]:
        """Enter `container`, or `embedded` if that fails. Errors of the block itself are never caught."""
        mode = os.environ.get(MODE_VARIABLE) or "auto"
        if mode not in {"auto", "always", "never"}:
            raise pytest.UsageError(f"invalid {MODE_VARIABLE}={mode}: use auto, always or never")
        with ExitStack() as stack:
            started = None
            if mode == "never":
                self.notes.add(f"{server}: embedded ({MODE_VARIABLE}=never)")
            elif server not in self.failed:
                try:
                    started = stack.enter_context(container)
                    self.notes.add(f"{server}: container {get_image(server)}")
                except Exception as error:
                    if mode == "always":
                        raise
                    self.failed.add(server)
                    self.notes.add(f"{server}: embedded ({' '.join(str(error).split())[:300]})")
            yield stack.enter_context(embedded) if started is None else started

    @contextmanager
    def run(self, server: str, *, port: int, is_ready: Callable[[int], bool], **options: Any) -> Iterator[int]:
        """Run a container until the end of the block; give the port of 127.0.0.1 at which `is_ready` holds.

        `options` are those of testcontainers' `DockerContainer`.
        """
        client = _connect()
        from testcontainers.core.config import testcontainers_config as config
        from testcontainers.core.container import DockerContainer

        try:
            if reason := self._pull(client, config.hub_image_name_prefix + get_image(server)):
                raise RuntimeError(reason)
            # Ryuk only removes the containers of a killed run, so tests can do without its image.
            if not config.ryuk_disabled and self._pull(client, config.hub_image_name_prefix + config.ryuk_image):
                config.ryuk_disabled = True
        finally:
            client.close()
        container = DockerContainer(get_image(server), **options)
        if options.get("network_mode") != "host":
            container.ports[str(port)] = ("127.0.0.1", None)  # `with_exposed_ports` publishes on all interfaces
        with container:
            yield _wait_until_ready(container.get_wrapped_container(), port, is_ready)

    def _pull(self, client: Any, image: str) -> str:
        """Pull an image unless the engine has it; return why that failed, or an empty string."""
        from docker.errors import DockerException

        if client.api.images(name=image, quiet=True):
            return ""
        reason = f"cannot pull {image} in time: run `docker pull {image}`"

        def pull() -> None:
            nonlocal reason
            try:
                client.images.pull(image)
                reason = ""
            except (DockerException, OSError) as error:
                reason = f"cannot pull {image}: {getattr(error, 'explanation', error)}"

        if self.pull_budget_s > 0:
            # The client has no time limit for pulls.
            thread = threading.Thread(target=pull, daemon=True)
            started = time.monotonic()
            thread.start()
            thread.join(self.pull_budget_s)
            self.pull_budget_s -= time.monotonic() - started
        return reason


def _connect() -> Any:
    from docker.errors import DockerException
    from testcontainers.core.docker_client import DockerClient, get_docker_host

    host = get_docker_host() or "unix:///var/run/docker.sock"
    try:
        # The client does not close a socket that fails to connect, and pytest blames some later test for it.
        if host.startswith("unix://"):
            with socket.socket(socket.AF_UNIX) as probe:
                probe.settimeout(5)
                probe.connect(host.removeprefix("unix://"))
        elif urlsplit(host).hostname not in {"localhost", "127.0.0.1", "::1"}:
            raise RuntimeError(f"the Docker engine at {host} is not on this machine")
        return DockerClient(timeout=10).client
    except (DockerException, OSError) as error:
        raise RuntimeError(f"no Docker engine answers at {host}") from error


def _wait_until_ready(container: Any, port: int, is_ready: Callable[[int], bool]) -> int:
    def describe() -> str:
        return f"an answer of the container: {container.logs(tail=10).decode(errors='replace')}"

    def find_port() -> int | None:
        if container.status == "exited":
            raise RuntimeError(f"the container does not answer: {container.logs(tail=10).decode(errors='replace')}")
        container.reload()
        on_host = container.attrs["HostConfig"]["NetworkMode"] == "host"
        bindings = [{"HostPort": port}] if on_host else container.ports.get(f"{port}/tcp")
        if bindings and is_ready(host_port := int(bindings[0]["HostPort"])):
            return host_port
        return None

    return wait_until(find_port, describe)


ENGINE = Engine()
