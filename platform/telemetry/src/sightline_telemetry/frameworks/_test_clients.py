"""Traces and counts the requests of test clients that do not act like a server: those of Django and Flask."""

import types
from collections.abc import AsyncIterator, Generator, Iterator
from contextlib import closing, contextmanager, suppress
from contextvars import Context
from typing import Any

from structlog.contextvars import bind_contextvars, get_contextvars

from sightline_telemetry import request_scope
from sightline_telemetry.frameworks.patches import Active, ProcessTelemetry, around
from sightline_telemetry.request import current_request
from sightline_telemetry.wsgi import ENVIRON_KEY

_streams: set[_StandIn] = set()


class _StandIn:
    """Takes the place of Django's test handler in the middleware, and waits there until the response has ended.

    That handler is no WSGI or ASGI app. It runs in the test's context, because tests check what it leaves there,
    such as the language. The middleware has a context of its own, so that an unread stream leaves no active span.
    """

    def __init__(self, telemetry: ProcessTelemetry, handler: Any, source: Any, *, asgi: bool) -> None:
        self.app = handler  # by which the middleware recognises Django
        self._tracing = telemetry.tracing
        self._status = 500
        self._headers: list[tuple[str, str]] = []
        self._error: BaseException | None = None
        self._context = Context()
        if asgi:
            self._steps = telemetry.instrument_asgi(self._answer_asgi)(source, _do_nothing, _do_nothing)
        else:
            # Tests pass values such as `SERVER_PORT=8000`, on which ddtrace fails.
            source = {key: str(value) if key.isupper() else value for key, value in source.items()}
            self._steps = _serve_wsgi(telemetry.instrument_wsgi(self._answer_wsgi), source)
        self._context.run(self._steps.send, None)
        self._request = source[ENVIRON_KEY]

    @contextmanager
    def enter(self) -> Iterator[None]:
        """Run the block as part of the request, which an exception ends as failed."""
        try:
            with request_scope.enter(self._request), self._tracing.use_context(self._trace):
                yield
        except BaseException as error:
            self._error = error
            self.end()
            raise

    def follow(self, response: Any) -> Any:
        """Return the response, with whose end the request ends."""
        self._status = response.status_code
        self._headers = list(response.items())
        self._context.run(bind_contextvars, **get_contextvars())  # the view's fields for the access log
        if not response.streaming:
            self.end()
            return response
        _streams.add(self)
        read = self._read_async if response.is_async else self._read
        response.streaming_content = read(response.streaming_content)
        return response

    def end(self) -> None:
        """Let the middleware finish, unless it has."""
        _streams.discard(self)
        steps = self._steps
        self._steps = None
        if steps is not None:
            with suppress(type(self._error) if self._error else StopIteration):
                self._context.run(steps.send, None)

    def _answer_wsgi(self, _environ: Any, start_response: Any) -> Iterator[bytes]:
        def answer() -> Iterator[bytes]:
            start_response(f"{self._status} Test", self._headers)
            if self._error:
                raise self._error
            yield b""

        self._trace = self._tracing.context()
        return answer()

    async def _answer_asgi(self, _scope: Any, _receive: Any, send: Any) -> None:
        self._trace = self._tracing.context()
        await _pause()
        headers = [(name.encode(), value.encode()) for name, value in self._headers]
        await send({"type": "http.response.start", "status": self._status, "headers": headers})
        if self._error:
            raise self._error
        await send({"type": "http.response.body"})

    def _read(self, chunks: Iterator[bytes]) -> Iterator[bytes]:
        while True:
            with self.enter():
                chunk = next(chunks, None)
            if chunk is None:
                break
            yield chunk
        self.end()

    async def _read_async(self, chunks: AsyncIterator[bytes]) -> AsyncIterator[bytes]:
        while True:
            with self.enter():
                chunk = await anext(chunks, None)
            if chunk is None:
                break
            yield chunk
        self.end()


def _serve_wsgi(app: Any, environ: Any) -> Iterator[None]:
    with closing(app(environ, lambda *_: None)) as body:
        yield
        list(body)


@types.coroutine
def _pause() -> Generator[None]:
    yield


async def _do_nothing(*_message: Any) -> dict[str, str]:
    return {"type": "http.request"}


def end_streams() -> None:
    """End the requests of Django's test clients whose streams nobody has read to the end. They stay readable."""
    for stand_in in _streams.copy():
        stand_in.end()


def patch_django(active: Active, module: Any) -> None:
    """Instrument `Client` and `AsyncClient`. A view that uses one of them is still a single request."""

    @around(module.ClientHandler, "__call__")
    def call(original: Any, handler: Any, environ: Any) -> Any:
        if current_request():
            return original(handler, environ)
        stand_in = _StandIn(active(), handler, environ, asgi=False)
        with stand_in.enter():
            response = original(handler, environ)
        return stand_in.follow(response)

    @around(module.AsyncClientHandler, "__call__")
    async def call_async(original: Any, handler: Any, scope: Any) -> Any:
        if current_request():
            return await original(handler, scope)
        stand_in = _StandIn(active(), handler, scope, asgi=True)
        with stand_in.enter():
            response = await original(handler, scope)
        return stand_in.follow(response)


def patch_werkzeug(_active: Active, module: Any) -> None:
    """Let Flask's test client close our responses, as a server does, because only that ends a request."""

    def read(body: Any) -> Iterator[bytes]:
        with closing(body):
            yield from body

    @around(module.Client, "run_wsgi_app")
    def run(original: Any, client: Any, environ: Any, *args: Any, **options: Any) -> Any:
        before = current_request()
        body, status, headers = original(client, environ, *args, **options)
        request = current_request()
        if request is None or request is before or not hasattr(body, "close"):
            return body, status, headers
        if "Content-Length" in headers or status.startswith(("204", "304")) or environ["REQUEST_METHOD"] == "HEAD":
            return iter(list(read(body))), status, headers
        return module.ClosingIterator(read(body), body.close), status, headers  # a stream may be endless
