"""Apps without a framework: bare, and wrapped twice by the factories."""

from common import note, telemetry


def wsgi(environ, start_response):
    note("view", environ["QUERY_STRING"][-32:])
    start_response("200 OK", [])
    yield b"ok"


async def asgi(scope, _receive, send):
    if scope["type"] == "http":
        note("view", scope["query_string"].decode()[-32:])
        await send({"type": "http.response.start", "status": 200, "headers": []})
        await send({"type": "http.response.body", "body": b"ok"})


def wrap_wsgi():
    return telemetry.instrument_wsgi(telemetry.instrument_wsgi(wsgi, route=lambda _: "/items/<int:id>"))


def wrap_asgi():
    return telemetry.instrument_asgi(telemetry.instrument_asgi(asgi, route=lambda _: "/items/{id}"))
