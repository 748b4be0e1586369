"""Each extra, installed alone from a wheel, is enough for its use; what lacks one says how to install it.

`make test-isolated` runs this once for each extra, which SIGHTLINE_EXTRA names; elsewhere everything is installed.
"""

import json
import os
import subprocess
import sys
import urllib.request
from pathlib import Path

import pytest

from sightline_core.installation import EXTRAS
from sightline_core.shop_files import shop_path
from tests.installed.versions import check_version
from tests.support.paths import SIGHTLINE
from tests.support.versions import require_build
from tests.support.waiting import DEADLINE_S
from tests.testing.billing_project import copy_billing

pytestmark = pytest.mark.isolated
EXTRA = os.environ.get("SIGHTLINE_EXTRA", "all")
BRINGS = {
    "base": {""},
    **{extra: {"", "service", extra} for extra in ("browser", "ddtrace", "load", "otel", "postgres")},
    "demo": {"", *EXTRAS} - {"compliance", "eks", "kafka", "postgres", "sbom", "sigma", "signing", "vault"},
    "eks": {"", "eks", "vault"},
    # Quix Streams brings cryptography, which is all that `secops` lacks to verify a snapshot.
    "kafka": {"", "secops", "kafka", "vault"},
    "sigma": {"", "secops", "sigma"},
    "investigate": {"", "datadog", "investigate"},
    # Its tests bring the vendor's client; `secops` works on files.
    "local": {"", "local", "datadog", "investigate", "secops"},
    # `investigate` works on files without that client.
    "testing": {"", "testing", "local", "investigate", "secops"},
    "all": {"", *EXTRAS},
}
"""The extras that come with one, where there are others."""
INSTALLED = BRINGS.get(EXTRA, {"", EXTRA})
SPECS = str(shop_path("slo/specs/shop"))
HUB = str(Path(__file__).parents[2] / "platform/vault/clusters/hub.yaml")
FLEET = str(Path(__file__).parents[2] / "platform/eks")
SIGNING = str(Path(__file__).parents[2] / "platform/signing/signing.yaml")
SECOPS = Path(__file__).parents[2] / "platform/secops"
AUDIT_LOG = str(Path(__file__).parents[1] / "secops/datasets/vault/development/logs")
NOBODY = "http://127.0.0.1:1"
KEY = ("--public-key", HUB) if EXTRA in {"secops", "sigma"} else ()
"""`secops` has boto3, too, so there the command must get as far as reading a key."""
JOBS = [
    ("", ("slo", "validate", SPECS), 0),
    ("", ("slo", "compile", SPECS), 0),
    ("", ("slo", "test", f"{SPECS}/cart.yaml"), 0),
    ("", ("dashboards", "compile"), 0),
    ("", ("datadog", "query", "check", "avg:system.cpu.user{*}"), 0),
    ("", ("drill", "list"), 0),
    ("", ("kube", "check", SPECS), 1),
    ("", ("canary", "render", "--namespace", "shop", "--image", "sightline:1"), 0),
    ("datadog", ("canary", "--service", "cart", "--version", "2"), 2),
    ("datadog", ("slo", "push", SPECS, "--project", "shop"), 2),
    ("browser", ("journeys", "list"), 0),
    ("browser", ("journeys", "run", "buy", "--target", NOBODY), 1),
    ("load", ("load", "run", "--target", NOBODY), 2),
    ("local", ("local", "serve", "--data", "/dev/null/no"), 2),
    ("investigate", ("investigate", "--files", str(Path(__file__).parents[1] / "investigation/exported")), 3),
    ("", ("vault", "status"), 2),
    ("", ("vault", "render", HUB, "--out", "hub"), 0),
    ("vault", ("vault", "snapshot", "verify", HUB, "none.snap", *KEY), 2),
    ("", ("eks", "init", "--company", "acme"), 0),
    ("eks", ("eks", "render", FLEET, "--env", "nonprod", "--check"), 0),
    ("", ("signing", "init", "--github", "acme/shop"), 0),
    ("signing", ("verify", "blob", SIGNING, "--policy", SIGNING, "--offline"), 1),
    ("sbom", ("sbom", "python", str(Path(__file__).parents[2] / "requirements.lock"), "--out", "sbom.json"), 0),
    ("secops", ("secops", "replay", AUDIT_LOG), 1),
    ("sigma", ("secops", "sigma", "run", str(SECOPS / "examples/sigma"), AUDIT_LOG), 1),
    ("kafka", ("secops", "watch", "--kafka", "127.0.0.1:1", "audit"), 2),
    ("demo", ("drill", "run", "no-fault"), 2),
    ("demo", ("demo", "--rate", "3", "--dir", "/dev/null/no"), 2),
]
"""An extra, a command that needs it, and how it ends where the extra is there."""


def sightline(*arguments: str, cwd: Path) -> subprocess.CompletedProcess[str]:
    """Run the command as a user does: somewhere else than in a checkout."""
    environment = {**os.environ, "DD_HOST": NOBODY, "SIGHTLINE_DEBUG": "1"}
    command = [SIGHTLINE, *arguments]
    return subprocess.run(command, cwd=cwd, env=environment, capture_output=True, text=True, check=False)


def mark_job(job):
    """A short run has each command with its extra and without any; the other combinations are in `make test-all`."""
    marks = () if EXTRA in {"base", job[0]} else pytest.mark.long
    return pytest.param(*job, marks=marks, id="-".join((EXTRA, *job[1][:2])))


@pytest.mark.parametrize(("extra", "arguments", "code"), [mark_job(job) for job in JOBS])
def test_a_command_works_or_names_its_extra(extra: str, arguments: tuple[str, ...], code: int, tmp_path: Path) -> None:
    """Nobody has to guess from a module's name what to install."""
    done = sightline(*arguments, cwd=tmp_path)
    assert ("needs the extra" in done.stderr) == (extra not in INSTALLED), done.stderr
    assert done.returncode == (code if extra in INSTALLED else 2), done.stderr
    assert extra in INSTALLED or f"sightline-toolkit[{extra}]" in done.stderr


@pytest.mark.skipif(EXTRA != "base", reason="optional: only for the base installation")
def test_the_wheel_has_the_version_of_its_commit(tmp_path):
    """A wheel that is built in a checkout says which commit it came from."""
    check_version(sightline("--version", cwd=tmp_path).stdout, Path(__file__).parents[2])


@pytest.mark.skipif(EXTRA != "base", reason="optional: only for the base installation")
def test_what_init_writes_passes_check(tmp_path):
    """`doctor` names the extra that a push needs."""
    for command, code in (("init", 0), ("check", 0), ("doctor", 1)):
        done = sightline(command, cwd=tmp_path)
        assert done.returncode == code, done.stderr
    assert "sightline-toolkit[datadog]" in done.stdout


@pytest.mark.skipif(EXTRA != "compliance", reason="optional: only where the extra `compliance` is alone")
def test_a_report_is_written_with_the_catalogues_and_templates_of_the_wheel(tmp_path: Path) -> None:
    """From nothing to HTML and OSCAL."""
    require_build("trestle")
    for arguments in (("init", "--system", "shop"), ("run",), ("report",)):
        done = sightline("compliance", *arguments, cwd=tmp_path)
        assert done.returncode in {0, 3}, done.stderr
    assert "A.8.13" in (tmp_path / "compliance-report/report.html").read_text()


@pytest.mark.skipif("local" not in INSTALLED, reason="optional: the extra `local` is not in this environment")
def test_the_console_comes_with_the_backend(tmp_path: Path) -> None:
    """Served from what was installed, with nothing to build."""
    ports = [f"--{name}-port=0" for name in ("api", "agent", "otlp", "dogstatsd")]
    command = [SIGHTLINE, "local", "serve", *ports]
    with subprocess.Popen(command, cwd=tmp_path, stdout=subprocess.PIPE, text=True) as backend:
        assert backend.stdout is not None
        address = json.loads(backend.stdout.readline())["api"]
        with urllib.request.urlopen(f"{address}/console.js", timeout=DEADLINE_S) as answer:  # noqa: S310 - our own address
            assert len(answer.read()) > 10_000
        backend.terminate()


@pytest.mark.skipif(EXTRA != "testing", reason="optional: only where the extra `testing` is alone")
def test_the_example_of_the_fixture_passes(tmp_path):
    """With ddtrace's own plugin loaded as a user's pytest loads it."""
    command = [sys.executable, "-m", "pytest", "--sightline-coverage-fail"]
    environment = {name: value for name, value in os.environ.items() if name != "SIGHTLINE_NO_PROJECT"}
    done = subprocess.run(command, cwd=copy_billing(tmp_path), env=environment, capture_output=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr


@pytest.mark.skipif(EXTRA != "base", reason="optional: only for the base installation")
def test_the_plugin_names_its_extra(tmp_path):
    command = [sys.executable, "-m", "pytest", "-p", "sightline_testing"]
    done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=False)
    assert done.returncode == pytest.ExitCode.USAGE_ERROR
    assert "sightline-toolkit[testing]" in done.stderr


@pytest.mark.skipif(EXTRA not in {"service", "otel", "ddtrace"}, reason="optional: only for the extras of services")
@pytest.mark.parametrize("mode", [EXTRA if EXTRA in {"otel", "ddtrace"} else "none"])
def test_a_service_and_its_tracer_import(mode: str, tmp_path: Path) -> None:
    """These extras have no command of their own."""
    code = f"import sightline_orders.app, sightline_telemetry.providers.{mode}"
    done = subprocess.run([sys.executable, "-c", code], cwd=tmp_path, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr


PLAIN_APP = """
from wsgiref.util import setup_testing_defaults
from sightline_telemetry import configure_from_env

app = configure_from_env("plain").instrument_wsgi(lambda _, start: start("200 OK", []) or [b""])
setup_testing_defaults(environ := {})
app(environ, lambda *_: None).close()
__import__("os")._exit(0)  # nobody receives the export
"""


@pytest.mark.skipif(not EXTRA.startswith("telemetry"), reason="optional: only for the extras without Flask")
def test_a_request_is_traced_without_flask(tmp_path):
    env = {"SIGHTLINE_TELEMETRY": EXTRA.partition("-")[2] or "none", "SIGHTLINE_DOGSTATSD": "udp://127.0.0.1:1"}
    env |= {"SIGHTLINE_AGENT_URL": NOBODY, "SIGHTLINE_OTLP_URL": NOBODY}
    lines = subprocess.check_output([sys.executable, "-c", PLAIN_APP], cwd=tmp_path, env=env).splitlines()
    assert [len(line["trace_id"]) for line in map(json.loads, lines) if line["message"] == "request"] == [32]
