"""Routes of the console's API for journeys, their runs and the evidence of runs."""

from typing import TYPE_CHECKING

from starlette.concurrency import run_in_threadpool
from starlette.requests import Request
from starlette.responses import FileResponse, Response
from starlette.routing import Route

from sightline_local import reads
from sightline_local.api.responses import ApiError, invalid_parameter, read_int, read_list, respond
from sightline_local.intake.bodies import IntakeError, read_body
from sightline_local.store import journey_evidence
from sightline_local.store.journey_runs import CAUSES
from sightline_local.web import PREFIX
from sightline_local.web.parameters import match_cursor, read_end_s, read_ms, read_window

if TYPE_CHECKING:
    from sightline_local.backend import Backend

# Evidence is content of other sites. Whatever a file contains, it must not run with the console's origin.
_EVIDENCE_HEADERS = {
    "content-security-policy": "sandbox; default-src 'none'; frame-ancestors 'none'",
    "x-content-type-options": "nosniff",
    "cross-origin-resource-policy": "same-origin",
    "cache-control": "private, no-cache",
}
_SHOWN_TYPES = {"screenshot.png": "image/png", "console.log": "text/plain; charset=utf-8"}


def routes(backend: Backend) -> list[Route]:
    """Return the routes."""
    pages = JourneyPages(backend)
    file = f"{PREFIX}/runs/{{id}}/evidence/{{name:path}}"
    return [
        Route(f"{PREFIX}/journeys", pages.list_journeys),
        Route(f"{PREFIX}/journeys/{{name}}", pages.show_journey),
        Route(f"{PREFIX}/journeys/{{name}}/runs", pages.list_runs),
        Route(f"{PREFIX}/runs/{{id}}", pages.show_run),
        Route(file, pages.send_evidence),
        Route(file, pages.save_evidence, methods=["PUT"]),
    ]


class JourneyPages:
    """The request handlers. Starlette runs those that are not `async` in threads."""

    def __init__(self, backend: Backend) -> None:
        self._backend = backend
        self._store = backend.store

    def list_journeys(self, request: Request) -> Response:
        """Return every journey and probe with its state now and its runs in the time range."""
        return respond(reads.find_journeys(self._store, self._read_period(request), self._backend.now_s() * 1000))

    def show_journey(self, request: Request) -> Response:
        """Return one journey, by location."""
        name, env = request.path_params["name"], request.query_params.get("env")
        page = reads.find_journey(self._store, name, env, self._read_period(request), self._backend.now_s() * 1000)
        if page is None:
            raise ApiError(404, f"No runs of the journey {name[:64]}" + (f" in {env[:64]}" if env else ""))
        return respond(page)

    def list_runs(self, request: Request) -> Response:
        """Return a page of a journey's runs. `cause` is a list."""
        causes = tuple(read_list(request, "cause"))
        if not set(causes) <= set(CAUSES):
            raise invalid_parameter("cause", f"use {', '.join(CAUSES)}")
        wanted = reads.RunFilter(
            journey=request.path_params["name"],
            env=request.query_params.get("env"),
            location=request.query_params.get("location") or None,
            causes=causes,
            from_ms=read_ms(request, "from"),
            to_ms=read_ms(request, "to"),
            after=_read_cursor(request),
            limit=read_int(request, "limit", 50, maximum=1000),
        )
        return respond(reads.find_runs(self._store, wanted))

    def show_run(self, request: Request) -> Response:
        """Return one run with its steps, its evidence and the service in which it failed."""
        run_id = request.path_params["id"]
        page = reads.find_run(self._store, run_id) if journey_evidence.RUN_ID.fullmatch(run_id) else None
        if page is None:
            raise ApiError(404, f"Run not found: {run_id[:64]}")
        return respond(page)

    async def save_evidence(self, request: Request) -> Response:
        """Store a file, which may arrive before the record of its run."""
        run_id, name = _read_file_name(request)
        try:
            content = await read_body(request)
            await run_in_threadpool(self._store.evidence.save, run_id, name, content)
        except IntakeError as error:
            raise ApiError(error.status, f"Invalid payload: {error.reason}") from None
        except OSError as error:
            raise ApiError(507, f"Cannot store the evidence: {error.strerror}") from None
        return respond({"name": name, "size": len(content)})

    def send_evidence(self, request: Request) -> Response:
        """Return a screenshot as a picture, a console log as plain text, and other files as downloads."""
        run_id, name = _read_file_name(request)
        path = self._store.evidence.locate(run_id, name)
        if not path.is_file():
            raise ApiError(404, f"Evidence not found: {name}")
        return FileResponse(
            path,
            headers=_EVIDENCE_HEADERS,
            media_type=_SHOWN_TYPES.get(path.name, "application/octet-stream"),
            filename=f"{run_id[:8]}-{name.replace('/', '-')}",
            content_disposition_type="inline" if path.name in _SHOWN_TYPES else "attachment",
        )

    def _read_period(self, request: Request) -> reads.Period:
        return reads.Period.ending(read_end_s(request, self._backend), read_window(request))


def _read_file_name(request: Request) -> tuple[str, str]:
    run_id, name = request.path_params["id"], request.path_params["name"]
    if not journey_evidence.RUN_ID.fullmatch(run_id):
        raise ApiError(400, "Invalid run ID: use 32 lower-case hexadecimal digits")
    if not journey_evidence.NAME.fullmatch(name):
        raise ApiError(
            400, f"Invalid name of evidence: use try-1/ to try-9/ and one of {', '.join(journey_evidence.FILES)}"
        )
    return run_id, name


def _read_cursor(request: Request) -> tuple[int, str] | None:
    match = match_cursor(request, r"([0-9]{1,15})_([0-9a-f]{32})")
    return (int(match[1]), match[2]) if match else None
