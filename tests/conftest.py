"""Shared by every suite: nothing leaves this machine, and no vendor's account is found."""

import atexit
import gc
import ipaddress
import os
import signal
import socket
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import TYPE_CHECKING, Any, cast

import pytest
from hypothesis import settings
from hypothesis.internal import charmap
from hypothesis.internal.entropy import deterministic_PRNG
from hypothesis.internal.intervalsets import IntervalSet

# Two busy cores make any one example slow: a deadline would fail what is right.
settings.register_profile("sightline", deadline=None, derandomize=True)
# For `make test`. CI runs the property tests again with the full number of examples.
settings.register_profile("quick", settings.get_profile("sightline"), max_examples=20)
settings.load_profile("sightline")
# jsonschema imports this if it is installed, which takes seconds. It checks the format `iri`, which no test uses.
sys.modules["rfc3987_syntax"] = None

if TYPE_CHECKING:
    from playwright.sync_api import Browser

pytest.register_assert_rewrite("tests.support.demo")
pytest_plugins = [
    "tests.support.fixtures",
    "tests.support.results",
    "tests.support.servers.fixtures",
    "tests.support.tiers",
]
VENDOR_PREFIXES = ("DD_", "DATADOG_", "OTEL_")


def pytest_configure(config):
    """In the quick suite, spare Hypothesis two slow preparations for which it has no settings.

    It would parse all our modules for constants, and try each character to learn that UTF-8 lacks the surrogates.
    """
    if config.getoption("--hypothesis-profile") == "quick":
        patch = pytest.MonkeyPatch()
        patch.setattr("hypothesis.internal.conjecture.providers.is_local_module_file", lambda _: False)
        utf8 = IntervalSet([(0, 0xD7FF), (0xE000, sys.maxunicode)]), IntervalSet([])
        compute = charmap.intervals_from_codec
        patch.setattr(charmap, "intervals_from_codec", lambda codec: utf8 if codec == "utf-8" else compute(codec))
        config.add_cleanup(patch.undo)


@pytest.hookimpl(wrapper=True)
def pytest_collection():
    """Hide modules and collected tests from the garbage collector, which would scan them for a second each time."""
    # On first use, Hypothesis asks the collector who holds its generator, and warns if that object is hidden.
    with deterministic_PRNG():
        pass
    gc.disable()
    try:
        return (yield)
    finally:
        gc.freeze()
        gc.enable()
        gc.set_threshold(20_000)
        atexit.register(gc.unfreeze)  # or DuckDB reports its frozen types as leaks


def pytest_sessionfinish():
    """Spare the five full collections with which pytest ends; one finds the resources that tests left open."""
    gc.collect()
    gc.freeze()


@pytest.fixture(autouse=True, scope="session")
def _no_vendor_account() -> None:
    """Keep a developer's own keys out of every test: none is sent anywhere, none changes a result."""
    for name in [name for name in os.environ if name.upper().startswith(VENDOR_PREFIXES)]:
        del os.environ[name]


@pytest.fixture(autouse=True, scope="session")
def _no_project():
    """Tests run in this repository, whose own project file must not change their results."""
    os.environ["SIGHTLINE_NO_PROJECT"] = "1"


@pytest.fixture(autouse=True, scope="session")
def _no_links():
    """Nor must the `origin` of this checkout, to which reports would link."""
    os.environ["SIGHTLINE_NO_LINKS"] = "1"


@pytest.fixture(autouse=True, scope="session")
def _children_get_signals():
    """`nohup make test-all &` ignores these signals. A child inherits that, but not a handler that does nothing."""
    for number in (signal.SIGINT, signal.SIGHUP):
        if signal.getsignal(number) == signal.SIG_IGN:
            signal.signal(number, lambda *_: None)


@pytest.fixture(autouse=True, scope="module")
def _no_earlier_telemetry() -> None:
    """A process has one telemetry, so a command that a test ran would pass its settings on to later files."""
    if module := sys.modules.get("sightline_telemetry.telemetry"):
        module._active = None


@pytest.fixture(scope="module")
def _playwright() -> Iterator[list[Any]]:
    """Playwright, and behind it the browser in use. It ends with the file, as its event loop breaks `asyncio.run`."""
    with pytest.importorskip("playwright.sync_api").sync_playwright() as playwright:
        yield [playwright]


@pytest.fixture
def chromium(_playwright: list[Any]) -> Browser:
    """A browser that lives: the one that `make browser` found, or Playwright's own.

    It is started once for a file, and again if it has died.
    """
    found = Path(__file__).parents[1] / ".tools" / "chromium"
    executable = os.environ.get("SIGHTLINE_CHROMIUM") or (found.read_text().strip() if found.is_file() else "")
    if len(_playwright) == 1 or not _answers(_playwright[-1]):
        _playwright[1:] = [_playwright[0].chromium.launch(executable_path=executable or None)]
    return cast("Browser", _playwright[-1])


def _answers(browser: Any) -> bool:
    """Ask it for something: until then Playwright has not heard that it was killed."""
    try:
        browser.new_context().close()
    except Exception:  # noqa: BLE001 - Playwright's own class, which is not imported where it is not installed
        return False
    return True


def _is_here(host: object) -> bool:
    if host in {None, "", b"", "localhost", socket.gethostname()}:
        return True
    try:
        return ipaddress.ip_address(host.decode() if isinstance(host, bytes) else str(host)).is_loopback
    except ValueError:
        return False


def _stays_here(event: str, arguments: tuple[object, ...]) -> None:
    if event in {"socket.connect", "socket.sendto"}:
        # A str or bytes is a Unix socket's path; only a (host, port, …) tuple is a network address.
        address = arguments[1]
        host = address[0] if isinstance(address, tuple) and len(address) >= 2 else None
    elif event == "socket.getaddrinfo":
        host = arguments[0]
    else:
        return
    if isinstance(host, str | bytes) and not _is_here(host):
        raise PermissionError(f"a test tried to reach {host!r}: tests talk to loopback addresses only")


# An audit hook cannot be removed, so no test can switch the guard off by accident.
sys.addaudithook(_stays_here)
