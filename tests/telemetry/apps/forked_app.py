"""Flask that uses all of its telemetry while it loads, as it may in uWSGI's master."""

import os
import sys
import time
from pathlib import Path

from common import hold, telemetry
from flask import Flask, request, send_file

from sightline_service.background import Background
from sightline_service.kpis import start_kpis
from sightline_telemetry import declare_counter, declare_kpi, get_logger, span

BOOKED = declare_kpi("app.booked", "Bookings.")
app = Flask("app")
telemetry.instrument_flask(app)
kpis = start_kpis("sqlite:///kpis.db")
with span("load"):
    declare_counter("app.loads", "Times that the app was loaded.").add(1)
    kpis.add(BOOKED)
Background(app).every("tick", 0.1, Path("ticked").touch)
Path("threads").write_text(str(len(sys._current_exceptions())))


def after_fork():
    with span("forked"):
        get_logger("app").info("forked")


if "OWN_HOOKS" in os.environ:
    sys.modules["uwsgi"].post_fork_hook = after_fork
    sys.modules["uwsgi"].atexit = Path("ended").touch


@app.get("/book")
def book():
    time.sleep(0.01)
    kpis.add(BOOKED)
    get_logger("app").info("booked", process=os.getpid())
    return send_file(__file__)


@app.get("/healthz")
def health():
    return ""


@app.get("/hold")
def held():
    hold(request.args["trace"])
    return ""
