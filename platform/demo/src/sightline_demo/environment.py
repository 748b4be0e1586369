"""The environment variables of the demo's processes: no credentials, no proxies, no settings of other runs."""

from collections.abc import Mapping

from sightline_core.loopback import require_loopback, without_vendor_env
from sightline_core.project.discovery import DISABLE_VARIABLE

RUN_MARK = "SIGHTLINE_DEMO_RUN"
"""Every process of a run has this variable, by which left-over processes are found."""

_KEPT = frozenset({"SIGHTLINE_CHROMIUM", "SIGHTLINE_DEBUG"})
_ACCOUNTS = ("SIGHTLINE_ACCOUNTS", "SIGHTLINE_ACCOUNTS_FILE")
_PROXIES = frozenset({"HTTP_PROXY", "HTTPS_PROXY", "ALL_PROXY", "FTP_PROXY"})
_TOOLS = ("LOCUST_", "GUNICORN_", "FLASK_", "PLAYWRIGHT_")


def build_environment(environ: Mapping[str, str], run_id: str) -> dict[str, str]:
    """Return the base environment of the demo's processes.

    Removed are DD_*, DATADOG_* and OTEL_* variables, proxies (which would get requests to this machine, too),
    SIGHTLINE_* settings, and settings of the tools that the demo starts.
    """
    kept = {
        name: value
        for name, value in without_vendor_env(environ).items()
        if name.upper() not in _PROXIES
        and (not name.startswith("SIGHTLINE_") or name in _KEPT)
        and (not name.startswith(_TOOLS) or name == "PLAYWRIGHT_BROWSERS_PATH")
    }
    return {
        **kept,
        "NO_PROXY": "*",
        "no_proxy": "*",
        "PYTHONUNBUFFERED": "1",
        DISABLE_VARIABLE: "1",  # the demo shows the shop, also in the folder of a project
        RUN_MARK: run_id,
    }


def select_accounts(environ: Mapping[str, str]) -> dict[str, str]:
    """Return the variables with the accounts of the shop's customers, which only the storefront gets."""
    return {name: environ[name] for name in _ACCOUNTS if name in environ}


def require_loopback_addresses(settings: Mapping[str, str]) -> None:
    """Check that all addresses are on this machine.

    Raises:
        SightlineError: an address is not a loopback address.
    """
    for name, value in settings.items():
        if "://" in value and not value.startswith("sqlite:"):
            require_loopback(value, setting=name)
