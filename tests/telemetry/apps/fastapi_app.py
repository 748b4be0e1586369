"""FastAPI with a mounted app and an included router, instrumented more often than it needs."""

import asyncio
from contextlib import asynccontextmanager

from common import POOL, get_logger, hold, note, stream, telemetry
from fastapi import APIRouter, BackgroundTasks, FastAPI, Request, Response
from fastapi.responses import StreamingResponse


@asynccontextmanager
async def lifespan(_app):
    yield
    get_logger("app").info("lifespan ended")


app = telemetry.instrument_asgi(FastAPI(lifespan=lifespan))
shop, router = FastAPI(), APIRouter()


def guard(app):
    async def call(scope, receive, send):
        refused = b"refuse" in scope.get("query_string", b"")
        await (Response(status_code=503) if refused else app)(dict(scope), receive, send)

    return call


@app.get("/items/{id:int}")
@router.get("/items/{id}")  # noqa: FAST003 - only the route matters
async def item(trace: str, tasks: BackgroundTasks):
    await asyncio.sleep(0)
    note("view", trace)
    await asyncio.get_running_loop().run_in_executor(POOL, note, "pool", trace)
    tasks.add_task(note, "background", trace)


@app.get("/stream")
def streamed(trace: str, fail: str = ""):
    return StreamingResponse(stream(trace, fail=bool(fail)))


@app.get("/boom")
def boom():
    raise RuntimeError("no mail to ann@example.com")


@app.post("/upload")
async def upload(request: Request):
    await request.body()


app.get("/hold")(hold)
app.get("/healthz")(lambda: None)
app.add_middleware(guard)
shop.include_router(router, prefix="/v1")
app.mount("/shops/{shop}", telemetry.instrument_asgi(shop))
telemetry.instrument_asgi(app)
