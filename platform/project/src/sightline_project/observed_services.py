"""Finds what the services of a plain `sightline init` send, or guesses it. A failure to ask is never an error."""

import os
import re
import time
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from sightline_core.errors import SightlineError
from sightline_core.files import read_text
from sightline_core.http_client.responses import NoAnswerError
from sightline_core.http_client.retry_policy import RetryPolicy
from sightline_datadog import settings
from sightline_datadog.names import normalize_service, normalize_tag_value
from sightline_slo.suggestions.discovery import (
    NotMeasurableError,
    choose_env,
    list_operations,
    rank_entries,
    read_entries,
)

OTEL_OPERATION = "http.server.request"
"""Datadog's name for the HTTP server spans of OpenTelemetry, in every language and framework."""
_LIBRARY_OPERATIONS = {"django": "wsgi.request", "fastapi": "asgi.request", "flask": "flask.request"}
"""ddtrace's names for the spans that Sightline's library opens."""
TIMEOUT_S = 5
_NO_WAITS = RetryPolicy(attempts=1, first_s=0, longest_s=0)


@dataclass(frozen=True, slots=True)
class Observation:
    """A service's entry operation, and a `note` for the user.

    `envs` have its requests, and the first of them was read. A guess has none.
    """

    operation: str
    note: str
    envs: tuple[str, ...] = ()
    has_library: bool = False


def observe(services: Sequence[str], env: str | None) -> list[Observation]:
    """Ask the configured site, else the local backend, about each service.

    Where it has no requests in `env`, another environment is read. Without `env`, production is preferred.
    """
    try:
        return _read(services, env)
    except ImportError:
        reason = "asking needs the extra `datadog`"
    except NoAnswerError as error:
        reason = f"{error.where} does not answer"
    except SightlineError as error:
        reason = error.describe()
    return [_guess(reason)] * len(services)


def _read(services: Sequence[str], env: str | None) -> list[Observation]:
    from sightline_datadog.transport import ClientTransport
    from sightline_slo.suggestions.api import Api
    from sightline_slo.suggestions.customers import find_customers

    target = settings.resolve(os.environ)
    api = Api(ClientTransport(target, timeout_s=TIMEOUT_S, retry=_NO_WAITS), int(time.time()))
    operations = list_operations(api, list(map(normalize_service, services)))
    observations = []
    for service in map(normalize_service, services):
        try:
            ranks = rank_entries(service, operations[service], None)
            wanted = [entry for entry in ranks if env and entry.env == normalize_tag_value(env)]
            found = choose_env(wanted or ranks)
            entry, *_ = read_entries(api, service, {entry: rank for entry, rank in ranks.items() if entry.env == found})
        except NotMeasurableError as error:
            observations.append(_guess(f"{target.host} has {str(error).partition(';')[0]}"))
            continue
        customers = find_customers(api, entry)
        note = f"{entry.operation.name} in env:{found} at {target.host}"
        if customers:
            note += "; its SLO counts only customers' requests" + ("" if customers.share else ", and it has had none")
        envs = (entry.operation.env, *(other.env for other in ranks))
        observations.append(Observation(entry.operation.name, note, envs, has_library=bool(customers)))
    return observations


def _guess(reason: str) -> Observation:
    operation = guess_operation(Path())
    return Observation(operation, f"guessed the operation {operation}, because {reason}")


def guess_operation(folder: Path) -> str:
    """Return ddtrace's name if the folder's requirements have it and a framework, else OpenTelemetry's."""
    text = ""
    for path in (*folder.glob("requirements*.txt"), folder / "pyproject.toml", folder / "Pipfile"):
        with suppress(SightlineError):
            text += read_text(path).lower() + "\n"
    words = set(re.findall(r"[a-z]+", text))
    frameworks = [name for name in ("django", "fastapi", "flask") if name in words]
    if not frameworks or "ddtrace" not in words:
        return OTEL_OPERATION
    if re.search(r"sightline.toolkit *\[[^\]]*ddtrace", text):
        return _LIBRARY_OPERATIONS[frameworks[0]]
    return f"{frameworks[0]}.request"
