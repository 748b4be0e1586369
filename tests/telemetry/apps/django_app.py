"""Django with nothing but `configure_from_env()`, and a LOGGING that replaces the root's handlers."""

import asyncio

from common import POOL, hold, note, stream
from django.core.asgi import get_asgi_application
from django.core.wsgi import get_wsgi_application
from django.http import HttpResponse, StreamingHttpResponse
from django.urls import include, path, re_path


def guard(get_response):
    return lambda request: HttpResponse(status=503) if "refuse" in request.GET else get_response(request)


async def item(request, **_):
    await asyncio.sleep(0)
    note("view", request.GET["trace"])
    await asyncio.get_running_loop().run_in_executor(POOL, note, "pool", request.GET["trace"])
    return HttpResponse()


def streamed(request):
    chunks = stream(request.GET["trace"], fail="fail" in request.GET)

    async def forward():
        for chunk in chunks:
            yield chunk

    return StreamingHttpResponse(forward() if hasattr(request, "scope") else chunks)


def boom(_request):
    raise RuntimeError("no mail to ann@example.com")


urlpatterns = [
    path("items/<int:id>", item),
    path("shops/<shop>/", include([re_path(r"^v1/items/(?P<id>[0-9]+)$", item)])),
    path("stream", streamed),
    path("boom", boom),
    path("upload", lambda request: HttpResponse(request.body)),
    path("hold", lambda request: HttpResponse(hold(request.GET["trace"]))),
    path("healthz", lambda _: HttpResponse()),
]
wsgi = get_wsgi_application()
asgi = get_asgi_application()
