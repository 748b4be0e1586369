"""What a service reads from the environment, and what it gives the tracer before it is loaded."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from sightline_core.errors import SightlineError
from sightline_service.settings import PORTS, from_env


def test_without_settings_a_service_finds_its_peers() -> None:
    """Each on its own port of this machine, with a file of its own and nothing secret."""
    found = from_env("orders", {})
    assert (found.host, found.port) == ("127.0.0.1", PORTS["orders"])
    assert found.peer("payments") == f"http://127.0.0.1:{PORTS['payments']}"
    assert found.database_url.endswith("/orders.db")
    assert found.admin_token == ""


def test_secrets_are_not_shown() -> None:
    """Printed settings tell no token."""
    found = from_env("orders", {"SIGHTLINE_ADMIN_TOKEN": "hunter2", "SIGHTLINE_TRAFFIC_KEY": "hunter3"})
    assert "hunter" not in repr(found)


@pytest.mark.parametrize("bad", ["x", "-1", "1.5", "4 3", "65536", "\u0661"])
def test_an_invalid_port_is_named(bad: str) -> None:
    with pytest.raises(SightlineError) as raised:
        from_env("orders", {"SIGHTLINE_PORT": bad})
    assert f"SIGHTLINE_PORT={bad}" in raised.value.frame()


def run(code: str, **environ: str) -> subprocess.CompletedProcess[str]:
    env = {key: value for key, value in os.environ.items() if not key.startswith(("DD_", "SIGHTLINE_"))}
    return subprocess.run(
        [sys.executable, "-c", code], env={**env, **environ}, capture_output=True, text=True, check=False, timeout=60
    )


@pytest.mark.slow
def test_ddtrace_is_told_its_agent_before_it_is_loaded() -> None:
    """It reads the address once, while it is imported: what comes later would send every trace to port 8126."""
    pytest.importorskip("ddtrace")
    code = (
        "from sightline_service.runner import prepare; prepare('orders');"
        "from ddtrace.internal.settings._agent import config; print(config.trace_agent_url)"
    )
    done = run(code, SIGHTLINE_TELEMETRY="ddtrace", SIGHTLINE_AGENT_URL="http://127.0.0.1:41234")
    assert done.stdout.strip() == "http://127.0.0.1:41234", done.stderr


@pytest.mark.slow
def test_an_invalid_mode_is_an_error_without_a_traceback() -> None:
    code = "from sightline_service.runner import run; run('orders')"
    done = run(code, SIGHTLINE_TELEMETRY="telepathy")
    assert done.returncode == 1
    assert "telepathy" in done.stderr
    assert "Traceback" not in done.stderr


def test_any_service_has_settings_and_peers() -> None:
    """A peer's URL comes from its variable, and the error names a missing one."""
    found = from_env("bike-rentals", {"SIGHTLINE_TAX_RATES_URL": "http://127.0.0.1:8001/"})
    assert (found.port, found.data.name, found.peer("tax-rates")) == (8000, "bike-rentals", "http://127.0.0.1:8001")
    with pytest.raises(SightlineError) as raised:
        found.peer("locks")
    assert raised.value.where == "SIGHTLINE_LOCKS_URL"


@pytest.mark.parametrize("name", ["", "a/b", "two words"])
def test_an_invalid_name_is_refused(name: str) -> None:
    with pytest.raises(SightlineError, match="invalid service name"):
        from_env(name, {})


@pytest.mark.parametrize("field", ["database_url", "redis_url", "admin_token", "traffic_key"])
def test_a_secret_is_read_from_its_file(tmp_path: Path, field: str) -> None:
    """Without the final line break, and it is not shown."""
    (tmp_path / "secret").write_text(" hunter2 \n")
    found = from_env("orders", {f"SIGHTLINE_{field.upper()}_FILE": str(tmp_path / "secret")})
    assert getattr(found, field) == " hunter2 "
    assert "hunter2" not in repr(found)


@pytest.mark.parametrize(
    ("text", "variable", "message"), [(None, "", "cannot read"), ("\n", "", "is empty"), ("a", "b", "set twice")]
)
def test_a_doubtful_secret_is_refused(tmp_path: Path, text: str | None, variable: str, message: str) -> None:
    """The service does not fall back to a database of its own."""
    file = tmp_path / "secret"
    if text is not None:
        file.write_text(text)
    with pytest.raises(SightlineError, match=message):
        from_env("orders", {"SIGHTLINE_DATABASE_URL_FILE": str(file), "SIGHTLINE_DATABASE_URL": variable})
