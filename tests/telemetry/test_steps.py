"""Templates, new connections and mails have one span each in a request's trace, and none outside of it."""

import socket
from contextlib import contextmanager
from types import SimpleNamespace

import pytest
from sqlalchemy import make_url

from tests.support.postgres import fresh_database
from tests.telemetry.mail_server import mail_server
from tests.telemetry.servers import GUNICORN, LAUNCHERS, get, read_log, serving, stop

pytestmark = pytest.mark.slow
PAGES = {
    "jinja_page": "page.html",
    "jinja_async": "page.html",
    "flask_page": "page.html",
    "django_page": "page.html",
    "jinja_in_django": "lazy.html",
}
CONNECTIONS = [
    *("sqlite_connection", "psycopg_connection", "psycopg_subclass", "psycopg_async", "psycopg2_connection"),
    *("django_connection", "engine_connection", "instrumented_engine"),
]
VIEWS = [
    *PAGES,
    *CONNECTIONS,
    *("query_in_django", "broken_jinja", "broken_django", "refused_connections", "garbled_addresses"),
    *("django_mail", "refused_mail", "mail_in_open_session", "suppressed"),
]
DATABASE_KEYS = {
    "otel": ("db.system.name", "db.namespace", "server.address", "server.port"),
    "ddtrace": ("db.system", "db.name", "server.address", "out.host", "network.destination.port"),
}


@contextmanager
def closed_port():
    with socket.socket() as unused:
        unused.bind(("127.0.0.1", 0))
        yield unused.getsockname()[1]


def request_views(views, folder, postgres, mode, launcher="", **variables):
    authority = folder / "authority.pem"
    with mail_server(authority) as (mail_port, mails), closed_port() as closed:
        variables |= {
            "POSTGRES": postgres,
            "MAIL_PORT": str(mail_port),
            "CLOSED_PORT": str(closed),
            "SSL_CERT_FILE": str(authority),
            "DD_UNLOAD_MODULES_FROM_SITECUSTOMIZE": "false",
        }
        with serving(f"{launcher} {GUNICORN} --timeout 120 steps_app:app", folder, mode, **variables) as served:
            state, process, port = served
            traces = {view: get(port, f"/{view}?") for view in views}
            stop(folder, process)
    assert [line["status"] for line in read_log(folder, message="request")] == [200] * len(views)
    assert [line for line in read_log(folder, level="warning") if line["logger"].startswith("sightline")] == []
    spans = state.spans()
    return SimpleNamespace(
        mode=mode,
        state=state,
        spans={view: [span for span in spans if span.trace_id == trace] for view, trace in traces.items()},
        database=make_url(postgres).database,
        mail_port=mail_port,
        closed_port=closed,
        mails=mails,
    )


@pytest.fixture(scope="module")
def postgres(_postgres_server):
    with fresh_database(_postgres_server) as url:
        yield url


@pytest.fixture(scope="module", params=["otel", "ddtrace"])
def run(request, tmp_path_factory, postgres):
    return request_views(VIEWS, tmp_path_factory.mktemp("steps"), postgres, request.param)


def find_templates(spans):
    keys = {"jinja2.template_name", "django.template.name"}
    return [span for span in spans if span.type == "template" or keys & span.attributes.keys()]


def find_connections(spans):
    return [span for span in spans if span.name.split(".")[-1] == "connect"]


def find_mail_steps(spans):
    return [span for span in spans if span.name.startswith("SMTP")]


def find_steps(spans):
    return [*find_templates(spans), *find_connections(spans), *find_mail_steps(spans)]


def read_server(span):
    return span.attributes["server.address"], span.attributes["server.port"]


@pytest.mark.parametrize("view", PAGES)
def test_a_page_with_500_includes_has_one_span(run, view):
    [span] = find_templates(run.spans[view])
    assert span.attributes.get("resource.name", span.resource) == PAGES[view]
    assert span.type == {"ddtrace": "template", "otel": None}[run.mode]


def test_a_lazy_query_and_its_connection_are_inside_the_template(run):
    spans = run.spans["query_in_django"]
    [template] = find_templates(spans)
    assert template.attributes["django.template.name"] == "lazy.html"
    children = [span for span in spans if span.parent_id == template.span_id]
    assert len(find_connections(children)) == 1
    assert any("AS wanted" in str(span) for span in children)


@pytest.mark.parametrize("view", CONNECTIONS)
def test_a_new_connection_has_one_span_that_is_no_statement(run, view):
    [span] = find_connections(run.spans[view])
    assert (span.name, span.resource, span.kind, span.type) == ("connect", "connect", "client", None)
    assert span.attributes.keys().isdisjoint({"db.query.text", "db.statement", "sql.query"})
    if view != "sqlite_connection":
        assert run.database in span.attributes.values()


@pytest.mark.parametrize("view", [view for view in CONNECTIONS if view != "instrumented_engine"])
def test_a_connection_names_its_database_as_the_driver_s_statements_do(run, view):
    [span] = find_connections(run.spans[view])
    statement = next(span for span in run.spans[view] if "AS wanted" in str(span))
    for key in DATABASE_KEYS[run.mode]:
        found, wanted = (str(each.attributes.get(key) or "").removesuffix(".0") for each in (span, statement))
        assert found == wanted, key


def test_a_refused_connection_names_the_server_and_the_reason(run):
    spans = find_steps(run.spans["refused_connections"])
    assert [span.name for span in spans] == ["connect", "connect", "SMTP connect"]
    assert {(span.error, *read_server(span)) for span in spans} == {(True, "127.0.0.1", run.closed_port)}
    if run.mode == "ddtrace":
        assert all("refused" in span.attributes["error.message"] for span in spans)
    else:
        assert {span.events for span in spans} == {("exception",)}


@pytest.mark.parametrize(
    ("view", "names"),
    [
        ("django_mail", ["SMTP connect", "SMTP starttls", "SMTP login", "SMTP send", "SMTP quit"]),
        ("refused_mail", ["SMTP connect", "SMTP send", "SMTP quit"]),
        ("mail_in_open_session", ["SMTP send"]),
    ],
)
def test_each_wait_for_the_mail_server_has_a_span(run, view, names):
    spans = find_mail_steps(run.spans[view])
    assert [span.resource for span in spans] == names
    assert {(span.kind, *read_server(span)) for span in spans} == {("client", "127.0.0.1", run.mail_port)}


@pytest.mark.parametrize(
    ("view", "error"),
    [("broken_jinja", "UndefinedError"), ("broken_django", "VariableDoesNotExist"), ("refused_mail", "SMTPDataError")],
)
def test_a_failed_step_has_the_type_of_its_error(run, view, error):
    [span] = [span for span in run.spans[view] if span.error]
    assert span.attributes["error.type"].endswith(error)


def test_no_span_has_a_password_a_mail_or_the_text_of_a_template(run):
    assert any(b"plum" in mail for mail in run.mails)
    assert b"plum" not in run.state.every_byte()


def test_steps_are_children_in_the_service_and_only_of_requests(run):
    steps = find_steps(run.state.spans())
    in_requests = [span for view in VIEWS if view != "suppressed" for span in run.spans[view]]
    assert {span.parent_id for span in steps} <= {span.span_id for span in in_requests}
    assert {span.service for span in steps} == {"app"}
    assert {span.kind for span in steps} == {"client", "internal"}


@pytest.mark.costly
@pytest.mark.parametrize(
    ("mode", "variables"),
    [
        ("otel", {"OTEL_PYTHON_DISABLED_INSTRUMENTATIONS": "jinja2,psycopg,smtplib"}),
        ("ddtrace", {f"DD_TRACE_{name}_ENABLED": "false" for name in ("JINJA2", "PSYCOPG", "SMTPLIB")}),
    ],
)
def test_a_tracer_s_variables_switch_a_library_off(tmp_path, postgres, mode, variables):
    views = ["jinja_page", "psycopg_connection", "django_mail", "django_page"]
    run = request_views(views, tmp_path, postgres, mode, **variables)
    assert [len(find_steps(run.spans[view])) for view in views] == [0, 0, 0, 1]


@pytest.mark.costly
def test_a_step_that_ddtrace_s_own_integration_traces_has_no_second_span(tmp_path, postgres):
    views = ["broken_jinja", "broken_django", "psycopg_connection", "psycopg2_connection"]
    variables = {"DD_DJANGO_INSTRUMENT_TEMPLATES": "true", "DD_PSYCOPG_TRACE_CONNECT": "true"}
    run = request_views(views, tmp_path, postgres, "ddtrace", LAUNCHERS["ddtrace"], **variables)
    for view in views:
        [span] = [span for span in find_steps(run.spans[view]) if span.name != "jinja2.compile"]
        assert span.attributes["component"] in {"jinja2", "django", "psycopg"}
