"""Static files of the console."""

from pathlib import Path

from starlette.concurrency import run_in_threadpool
from starlette.requests import Request
from starlette.responses import FileResponse, PlainTextResponse, Response
from starlette.routing import Route

STATIC = Path(__file__).parent.parent / "console" / "static"
HEADERS = {
    # No external resources, no inline scripts, no frames.
    "content-security-policy": (
        "default-src 'none'; script-src 'self'; style-src 'self' 'unsafe-inline'; img-src 'self' data:;"
        " connect-src 'self'; font-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"
    ),
    "x-content-type-options": "nosniff",
    "referrer-policy": "no-referrer",
    "cache-control": "no-cache",
}


def _files(folder: Path) -> dict[str, Path]:
    return {file.name: file for file in folder.iterdir() if file.is_file()} if folder.is_dir() else {}


def routes(folder: Path = STATIC) -> list[Route]:
    """Return the routes of the page and of the files in its folder."""

    async def page(_request: Request) -> Response:
        return FileResponse(folder / "index.html", headers=HEADERS)

    async def asset(request: Request) -> Response:
        name = request.path_params["name"]
        # The name is looked up in the folder's listing, which prevents path traversal.
        path = (await run_in_threadpool(_files, folder)).get(name)
        return FileResponse(path, headers=HEADERS) if path else PlainTextResponse("Not found\n", 404)

    return [Route("/", page), Route("/{name}", asset)]
