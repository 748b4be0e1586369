"""Django with a view for each way to render a template, open a connection or send a mail.

Everything that must not be in a span has the word `plum`.
"""

import asyncio
import os
import smtplib
import sqlite3
from contextlib import closing

import jinja2  # before the telemetry starts; the others after it
from common import telemetry

# isort: split
import django.template
import flask
import psycopg
import psycopg2
import pytest
from django.conf import settings
from django.core.mail import send_mail
from django.core.wsgi import get_wsgi_application
from django.db import connections
from django.http import HttpResponse
from django.template.loader import render_to_string
from django.urls import path
from sqlalchemy import create_engine

from sightline_telemetry import suppress_tracing

POSTGRES = os.environ["POSTGRES"]
DSN = POSTGRES.replace("+psycopg", "")
CLOSED_PORT = os.environ["CLOSED_PORT"]
MAIL_PORT = int(os.environ["MAIL_PORT"])
TEMPLATES = {
    "page.html": 'plum {% for item in items %}{% include "row.html" %}{% endfor %}',
    "row.html": "{{ item }}",
    "lazy.html": "{{ load }}",
}
JINJA = jinja2.Environment(loader=jinja2.DictLoader(TEMPLATES), autoescape=True)
ITEMS = ["plum"] * 500
PAGE = "plum " + "plum" * 500

options = psycopg.conninfo.conninfo_to_dict(DSN)
settings.configure(
    ROOT_URLCONF=__name__,
    ALLOWED_HOSTS=["127.0.0.1"],
    DATABASES={
        "default": {"ENGINE": "django.db.backends.postgresql", "NAME": options.pop("dbname"), "OPTIONS": options}
    },
    TEMPLATES=[
        {
            "BACKEND": "django.template.backends.django.DjangoTemplates",
            "OPTIONS": {"loaders": [("django.template.loaders.locmem.Loader", TEMPLATES)]},
        }
    ],
    MAILERS={
        "default": {
            "BACKEND": "django.core.mail.backends.smtp.EmailBackend",
            "OPTIONS": {
                "host": "127.0.0.1",
                "port": MAIL_PORT,
                "use_tls": True,
                "username": "plum",
                "password": "plum",
            },
        }
    },
)
app = telemetry.instrument_wsgi(get_wsgi_application())


def query(connection):
    with closing(connection):
        connection.cursor().execute("SELECT 1 AS wanted")


def jinja_page():
    assert JINJA.get_template("page.html").render(items=ITEMS, template="plum", original="plum") == PAGE


def jinja_async():
    template = JINJA.overlay(enable_async=True, cache_size=0).get_template("page.html")
    assert asyncio.run(template.render_async(items=ITEMS)) == PAGE


def flask_page():
    pages = flask.Flask("pages")
    pages.jinja_loader = JINJA.loader
    with pages.app_context():
        assert flask.render_template("page.html", items=ITEMS) == PAGE


def django_page():
    assert render_to_string("page.html", {"items": ITEMS}) == PAGE


def jinja_in_django():
    render_to_string("lazy.html", {"load": jinja_page})


def query_in_django():
    render_to_string("lazy.html", {"load": django_connection})


def broken_jinja():
    with pytest.raises(jinja2.UndefinedError, match="plum"):
        JINJA.from_string("{{ plum.stone }}").render()


def broken_django():
    with pytest.raises(django.template.VariableDoesNotExist, match="plum"):
        django.template.Template("{{ 1|add:cart.stone }}").render(django.template.Context({"cart": {"plum": 1}}))


def sqlite_connection():
    query(sqlite3.connect(":memory:"))


def psycopg_connection():
    query(psycopg.connect(DSN))


def psycopg_subclass():
    class Connection(psycopg.Connection):
        pass

    connection = Connection.connect(conninfo=DSN)
    assert isinstance(connection, Connection)
    query(connection)


def psycopg_async():
    async def run():
        async with await psycopg.AsyncConnection.connect(DSN) as connection:
            await connection.cursor().execute("SELECT 1 AS wanted")

    asyncio.run(run())


def psycopg2_connection():
    query(psycopg2.connect(DSN))


def django_connection():
    with connections["default"].cursor() as cursor:
        cursor.execute("SELECT 1 AS wanted")


def engine_connection(*, is_instrumented=False):
    engine = create_engine(POSTGRES, pool_pre_ping=True)
    if is_instrumented:
        telemetry.instrument_engine(engine)
    engine.connect().close()
    with engine.connect() as connection:
        connection.exec_driver_sql("SELECT 1 AS wanted")
    engine.dispose()


def instrumented_engine():
    engine_connection(is_instrumented=True)


def refused_connections():
    for driver in (psycopg, psycopg2):
        with pytest.raises(driver.OperationalError):
            driver.connect(f"postgresql://shop:plum@127.0.0.1:{CLOSED_PORT}/orders")
    with pytest.raises(ConnectionRefusedError):
        smtplib.SMTP(f"127.0.0.1:{CLOSED_PORT}")


def garbled_addresses():
    for dsn in (
        "host=127.0.0.1 password=ripe plum",
        f"postgresql://127.0.0.1:plum/plum@127.0.0.1:{CLOSED_PORT}/orders",
    ):
        for driver in (psycopg, psycopg2):
            with pytest.raises(driver.Error, match="plum"):
                driver.connect(dsn)
    with pytest.raises(OSError, match="nonnumeric port"):
        smtplib.SMTP("shop:plum@127.0.0.1")


def django_mail():
    send_mail("plum", "plum", "plum@example.com", ["plum@example.com"])


def refused_mail():
    with pytest.raises(smtplib.SMTPDataError, match="plum"), smtplib.SMTP("127.0.0.1", MAIL_PORT, "shop") as client:
        client.sendmail("plum@example.com", ["plum@example.com"], "Subject: plum spam")


def mail_in_open_session():
    SESSION.sendmail("plum@example.com", ["plum@example.com"], "Subject: plum")


def everything():
    for work in (jinja_page, flask_page, django_page, sqlite_connection, instrumented_engine, django_mail):
        work()


def suppressed():
    with suppress_tracing():
        everything()


def view(_request, name):
    globals()[name]()
    return HttpResponse()


urlpatterns = [path("healthz", lambda _: HttpResponse()), path("<name>", view)]
SESSION = smtplib.SMTP("127.0.0.1", MAIL_PORT, "shop")
everything()
