"""The JSON envelope, loopback addresses, suggestions and errors."""

import json

import pytest

from sightline_core.diagnostics import Diagnostic, Severity, Span
from sightline_core.errors import SightlineError
from sightline_core.json_output import dumps, envelope
from sightline_core.loopback import is_loopback, require_loopback, without_vendor_env
from sightline_core.suggestions import did_you_mean


class TestEnvelope:
    def test_has_one_shape(self) -> None:
        """It always has version, data and diagnostics; empty fields of findings are left out."""
        finding = Diagnostic("X1", Severity.ERROR, "bad", Span("f", 1, 2, 1, 3), help="mend it")
        assert json.loads(dumps(envelope({"a": 1}, [finding, Diagnostic("X2", Severity.INFO, "general")]))) == {
            "version": 1,
            "data": {"a": 1},
            "diagnostics": [
                {
                    "code": "X1",
                    "severity": "error",
                    "message": "bad",
                    "span": {"file": "f", "line": 1, "column": 2, "end_line": 1, "end_column": 3},
                    "help": "mend it",
                },
                {"code": "X2", "severity": "info", "message": "general", "span": None},
            ],
        }

    def test_refuses_nan(self) -> None:
        """JSON has no NaN."""
        with pytest.raises(ValueError, match="JSON compliant"):
            dumps(envelope(float("nan")))


class TestLoopback:
    @pytest.mark.parametrize(
        "target",
        [
            "http://127.0.0.1:4280",
            "127.0.0.1:8125",
            "http://[::1]:1/",
            "::1",
            "localhost",
            "http://LOCALHOST:1",
            "127.8.9.1",
            "unix:///run/dsd.socket",
            "/run/dsd.socket",
        ],
    )
    def test_loopback(self, target: str) -> None:
        """Loopback addresses, localhost and Unix sockets are on this machine."""
        assert is_loopback(target)
        assert require_loopback(target, setting="X") == target

    @pytest.mark.parametrize(
        "target",
        [
            "https://api.datadoghq.com",
            "10.0.0.1",
            "http://127.0.0.1.example.com",
            "http://localhost.example.com",
            "",
            "http://127.0.0.1@example.com/",
            "0.0.0.0",
            "http://[::1",
            "http://2130706433/",
            "http://user:x@",
        ],
    )
    def test_remote(self, target: str) -> None:
        """All other addresses are refused, also similar ones."""
        assert not is_loopback(target)
        with pytest.raises(SightlineError, match="refused") as caught:
            require_loopback(target, setting="DD_HOST")
        assert "DD_HOST" in caught.value.frame()

    def test_vendor_variables_are_dropped(self) -> None:
        """Variables of Datadog and OpenTelemetry are removed, in upper and lower case."""
        environ = {"DD_API_KEY": "k", "DATADOG_APP_KEY": "k", "OTEL_EXPORTER_OTLP_ENDPOINT": "x", "dd_site": "x"}
        assert without_vendor_env({**environ, "PATH": "/bin", "ODD_NAME": "1"}) == {"PATH": "/bin", "ODD_NAME": "1"}


def test_suggestions_ignore_case() -> None:
    """A similar word is suggested in its own spelling."""
    assert did_you_mean("Objetive", ["objective", "name"]) == "objective"
    assert did_you_mean("pagealert", ["pageAlert"]) == "pageAlert"
    assert did_you_mean("zzz", ["objective"]) is None


def test_an_error_without_details_is_one_line() -> None:
    """Parts that are empty are not printed."""
    assert SightlineError("no").frame() == "error: no"
