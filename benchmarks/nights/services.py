"""Runs pretix's web service and worker, and replaces them without losing a request."""

import secrets
import socket
from dataclasses import dataclass, field
from pathlib import Path

from installation import SHOP_CODE, Installation, describe_storage
from observer import ENVIRONMENT
from processes import Address, Process


@dataclass(frozen=True)
class Build:
    """What a service runs: its patches, as `module:function`, and the variables that differ from the usual ones."""

    version: str
    patches: tuple[str, ...] = ()
    settings: dict[str, str] = field(default_factory=dict)


def describe_shop(addresses: dict[str, Address], scratch: Path) -> dict[str, str]:
    """Return the variables of both services."""
    variables = describe_storage(addresses["database"], scratch / "pretix")
    for provider in ("fraud", "tax", "reviews"):
        variables[f"SHOP_{provider.upper()}_URL"] = addresses[provider].url
    return variables | {
        "HOME": str(scratch),
        "PYTHONPATH": str(SHOP_CODE),
        "SHOP_FLAGS_FILE": str(scratch / "flags.json"),
        "CELERY_SKIP_CHECKS": "1",
        "PRETIX_DJANGO_SECRET": secrets.token_hex(),
        "PRETIX_PRETIX_URL": addresses["web"].url,
        "PRETIX_PRETIX_LOGLEVEL": "WARNING",
        "PRETIX_PRETIX_ALLOW_HTTP_TO_PRIVATE_NETWORKS": "true",
        "PRETIX_LANGUAGES_ENABLED": "en",
        "PRETIX_REDIS_LOCATION": f"redis://{addresses['cache']}/0",
        "PRETIX_CELERY_BROKER": f"redis://{addresses['broker']}/0",
        "PRETIX_CELERY_BACKEND": f"redis://{addresses['broker']}/1",
        "PRETIX_MAIL_HOST": addresses["mail"].host,
        "PRETIX_MAIL_PORT": str(addresses["mail"].port),
        "OTEL_EXPORTER_OTLP_ENDPOINT": addresses["otlp"].url,
        "OTEL_EXPORTER_OTLP_PROTOCOL": "http/protobuf",
        "OTEL_METRICS_EXPORTER": "none",
        "OTEL_BSP_SCHEDULE_DELAY": "2000",
    }


class Service:
    """The service `web`, which takes its requests from `listener`, or the service `worker`."""

    def __init__(
        self,
        name: str,
        build: Build,
        *,
        installation: Installation,
        variables: dict[str, str],
        listener: socket.socket | None,
        scratch: Path,
        logs: Path,
    ) -> None:
        self.name = name
        self.build = build
        self.programs = installation.programs
        self.variables = variables
        self.listener = listener
        self.scratch = scratch
        self.log = logs / f"{name}.log"
        self.processes: list[Process] = []

    def start(self, build: Build) -> None:
        """Start an instance beside those that run, and return when it takes work."""
        instance = f"{self.name}-{secrets.token_hex(4)}"
        ready_file = self.scratch / f"{instance}.ready"
        resource = f"service.version={build.version},service.instance.id={instance}"
        variables = self.variables | build.settings
        variables["OTEL_SERVICE_NAME"] = self.name
        variables["OTEL_RESOURCE_ATTRIBUTES"] = f"{resource},deployment.environment.name={ENVIRONMENT}"
        variables["SHOP_PATCHES"] = " ".join(build.patches)
        variables["SHOP_READY_FILE"] = str(ready_file)
        command = [self.programs / "opentelemetry-instrument"]
        descriptors = []
        if self.listener:
            descriptors.append(self.listener.fileno())
            command += [self.programs / "gunicorn", "entry:application", f"--bind=fd://{self.listener.fileno()}"]
            command += ["--preload", "--threads=16", "--no-control-socket"]
        else:
            command += [self.programs / "celery", "--app=entry:app", "worker", f"--hostname={instance}"]
            command += ["--concurrency=3", "--without-gossip", "--without-mingle", "--without-heartbeat"]
            if queues := variables.get("SHOP_QUEUES"):
                command.append(f"--queues={queues}")
        process = Process(command, self.log, variables, descriptors=descriptors)
        self.processes.append(process)
        process.wait_until(ready_file.exists)
        self.build = build

    def restart_if_dead(self) -> None:
        """Do what a supervisor would."""
        if not self.processes[-1].alive:
            self.start(self.build)

    def retire_old_instances(self) -> None:
        """Let all instances but the newest finish their work and end."""
        for process in self.processes[:-1]:
            process.stop()

    def stop(self) -> None:
        """End all instances."""
        for process in self.processes:
            process.stop()
