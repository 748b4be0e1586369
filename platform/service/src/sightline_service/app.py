"""Creates the Flask app of a service."""

from collections.abc import Callable, Mapping
from typing import TYPE_CHECKING

from flask import Flask, Response
from flask.typing import ResponseReturnValue

from sightline_service import problems
from sightline_service.body import IdConverter
from sightline_service.problems import Problem
from sightline_telemetry import Telemetry, configure_from_env

if TYPE_CHECKING:
    from sightline_service.settings import ServiceSettings

MAX_BODY = 64 * 1024


def make_app(
    settings: ServiceSettings,
    import_name: str,
    ready: Mapping[str, Callable[[], bool]] | None = None,
    render: Callable[[Problem], Response] = Problem.response,
    outages: Mapping[type[Exception], str] | None = None,
) -> tuple[Flask, Telemetry]:
    """Return an instrumented app with health checks and problem+json errors.

    Args:
        settings: the settings of the service.
        import_name: its package, where Flask finds templates.
        ready: the readiness checks by name.
        render: renders a problem.
        outages: names of dependencies by the exception raised if they are unavailable, such as `database.OUTAGES`.
    """
    telemetry = configure_from_env(settings.name)
    app = Flask(import_name, static_folder=None)
    telemetry.instrument_flask(app)
    app.config["MAX_CONTENT_LENGTH"] = MAX_BODY
    app.json.sort_keys = False  # type: ignore[attr-defined]  # the default provider has it
    app.url_map.converters["id"] = IdConverter
    problems.install(app, render, outages)
    add_health_checks(app, ready)
    return app, telemetry


def add_health_checks(app: Flask, ready: Mapping[str, Callable[[], bool]] | None = None) -> None:
    """Add `/healthz`, and `/readyz`, which answers 503 unless all checks in `ready` pass."""

    def healthz() -> ResponseReturnValue:
        return {"status": "ok"}

    def readyz() -> ResponseReturnValue:
        checks = {name: check() for name, check in (ready or {}).items()}
        if all(checks.values()):
            return {"status": "ready", "checks": checks}
        # Returned, not raised: probes come ten times a second during the start, and each raised problem is logged.
        return Problem(503, "not-ready", "Not ready", checks=checks).response()

    app.add_url_rule("/healthz", view_func=healthz)
    app.add_url_rule("/readyz", view_func=readyz)
