"""A team's tests: sends the paths of its arguments through each test client of a framework, each in its own trace."""

import asyncio
import secrets
import sys
from contextlib import suppress
from importlib import import_module


def create_django_clients():
    import_module("django_app")
    assert ("django.test" in sys.modules) == (sys.argv[2] == "django.test")
    from django.test.client import AsyncClient, Client, ClientHandler

    class OwnHandler(ClientHandler):
        """Django REST framework's client has such a subclass."""

    def get(url, headers):
        client = Client(SERVER_PORT=8000)  # a server would pass a string
        client.handler = OwnHandler()
        response = client.get(url, headers=headers)
        if response.streaming and "unread" not in url:
            assert response.getvalue() == b"onetwo"

    async def get_async(url, headers):
        response = await AsyncClient().get(url, headers=headers)
        if response.streaming and "unread" not in url:
            assert [chunk async for chunk in response] == [b"one", b"two"]

    return get, lambda *request: asyncio.run(get_async(*request))


def create_fastapi_clients():
    import httpx
    from fastapi.testclient import TestClient
    from fastapi_app import app

    async def get_async(url, headers):
        async with httpx.AsyncClient(transport=httpx.ASGITransport(app), base_url="http://testserver") as client:
            await client.get(url, headers=headers)

    return lambda url, headers: TestClient(app).get(url, headers=headers), lambda *request: asyncio.run(
        get_async(*request)
    )


def create_flask_clients():
    from common import note, stream
    from flask import request
    from flask_app import app

    @app.get("/stream")
    def streamed():
        return stream(request.args["trace"], fail="fail" in request.args)

    @app.get("/boom")
    def boom():
        note("view", request.args["trace"])
        raise RuntimeError("broken view")

    def get(url, headers, **options):
        response = app.test_client().get(url, headers=headers, **options)
        if "unread" in url:
            response.close()
        elif "stream" in url:
            assert response.data == b"onetwo"

    return get, lambda *request: get(*request, buffered=True)


def main(framework, first_import, *paths):
    import_module(first_import)
    from common import get_logger

    clients = {"django": create_django_clients, "fastapi": create_fastapi_clients, "flask": create_flask_clients}
    for get in clients[framework]():
        for path in paths:
            trace = secrets.token_hex(16)
            with suppress(RuntimeError):
                get(f"{path}&trace={trace}", {"traceparent": f"00-{trace}-00000000000000aa-01"})
            get_logger("tests").info("sent", path=path, trace=trace)


main(*sys.argv[1:])
