"""Flask behind a middleware, alone and mounted in FastAPI."""

from common import telemetry
from flask import Flask
from werkzeug.middleware.proxy_fix import ProxyFix

app = Flask("app")
app.get("/items/<int:id>")(lambda **_: "")
wsgi = telemetry.instrument_wsgi(ProxyFix(app))


def mount():
    from fastapi import FastAPI
    from starlette.middleware.wsgi import WSGIMiddleware

    outer = FastAPI()
    outer.mount("/", WSGIMiddleware(wsgi))
    return telemetry.instrument_asgi(outer)
