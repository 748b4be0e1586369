"""Finds the browser, chooses its options and its folder, and kills it."""

import base64
import hashlib
import os
import re
import shlex
import shutil
import signal
import socket
import ssl
import sys
import tempfile
import time
from collections.abc import Callable, Collection, Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import TYPE_CHECKING
from urllib.parse import urlsplit

import psutil

from sightline_core.errors import SightlineError
from sightline_core.http_client import Tls
from sightline_core.loopback import is_loopback
from sightline_core.programs import require_program
from sightline_core.suggestions import suggestion

if TYPE_CHECKING:
    from sightline_synthetics.journeys.trace_headers import Origins

CHROMIUM_VARIABLE = "SIGHTLINE_CHROMIUM"
# The headless shell comes first, because it needs a third of the CPU time.
ON_PATH = ("chromium-headless-shell", "chromium", "google-chrome")
_LAST_BLOCKED_PORT = 10_080
"""Chromium refuses some ports up to this one, even if they are the target's."""

_HANDSHAKE_TIMEOUT_S = 5.0
_NO_LIBRARIES = re.compile("Host system is missing dependencies|error while loading shared libraries: [^:]+")
"""The messages of Playwright and of the system's loader."""
_ERROR_LINE = re.compile(r"\[pid=\d+\]\[err\] (?:\[[^\]]*:([A-Z]+):[^\]]*\] )?(.*\S)")
"""A line of the browser's standard error in Playwright's log, with its level if Chromium's logger wrote it."""
_MIN_SCRATCH_BYTES = 64 * 2**20
_MAX_PLACE_BYTES = 28
"""The path of a socket has at most 103 bytes on macOS. A full Chromium adds 46 to its TMPDIR, and we add up to 29."""


class BrowserMissingError(SightlineError):
    """No journey can run."""


def find_executable(environ: Mapping[str, str], which: Callable[[str], str | None] = shutil.which) -> str | None:
    """Return the path of the browser; None = use the one that Playwright has downloaded.

    Raises:
        SightlineError: SIGHTLINE_CHROMIUM is not an executable file.
    """
    if environ.get(CHROMIUM_VARIABLE):
        return require_program("chromium", environ)
    return next((path for path in map(which, ON_PATH) if path), None)


def require_browser(path: str) -> None:
    """Check that Playwright's browser at `path` is installed.

    Raises:
        SightlineError: it is not.
    """
    # `install --only-shell` puts the headless shell beside the folder of the full browser.
    folders = [folder for folder in Path(path).parents if folder.name.startswith("chromium-")]
    shells = [folder.with_name(folder.name.replace("chromium", "chromium_headless_shell")) for folder in folders]
    if not Path(path).is_file() and not any(shell.is_dir() for shell in shells):
        install = f"{shlex.quote(sys.executable)} -m playwright install --only-shell chromium"
        fix = f"set SIGHTLINE_CHROMIUM to the path of one, install Chromium or Chrome, or run: {install}"
        raise BrowserMissingError("Chromium not found", help=fix)


def require_libraries(launch_error: str) -> None:
    """Raise SightlineError if a launch failed for lack of system libraries, which Playwright's download omits."""
    if match := _NO_LIBRARIES.search(launch_error):
        install = f"{shlex.quote(sys.executable)} -m playwright install-deps chromium"
        raise BrowserMissingError("Chromium lacks system libraries", why=match[0], help=f"as root, run: {install}")


def find_last_error(log: str) -> str:
    """Return what a browser that did not start has said last, from Playwright's message; empty if it was silent.

    A fatal error is preferred, because the crash reporter and the helper processes complain after it.
    """
    lines = _ERROR_LINE.findall(log)
    fatal = [text for level, text in lines if level == "FATAL"]
    texts: list[str] = fatal or [text for _, text in lines]
    return texts[-1] if texts else ""


def make_scratch(environ: Mapping[str, str]) -> Path:
    """Create the browser's TMPDIR, for its profile and traces.

    It is in the user's TMPDIR unless that is too long for Chromium's socket, and in memory if the disk is full or not
    writable.
    """
    places = [environ.get("TMPDIR") or "/tmp", "/tmp", "/dev/shm", "/var/tmp"]  # noqa: S108 - for `mkdtemp`
    places.sort(key=lambda place: len(os.fsencode(Path(place).absolute())) > _MAX_PLACE_BYTES)
    for place in places:
        with suppress(OSError):
            if os.access(place, os.W_OK) and shutil.disk_usage(place).free >= _MIN_SCRATCH_BYTES:
                return Path(tempfile.mkdtemp(prefix="sightline-browser-", dir=place))
    return Path(tempfile.mkdtemp(prefix="sightline-browser-"))


def require_device(device: str, devices: Collection[str]) -> None:
    """Raise SightlineError unless `device` is one of Playwright's `devices`."""
    if device not in devices:
        fix = suggestion(device, devices, "use one of Playwright's devices, such as `Pixel 7`")
        raise SightlineError(f"unknown device `{device}`", help=fix)


def build_arguments(target: str, *, as_root: bool, pinned_keys: Sequence[str] = (), isolated: bool = True) -> list[str]:
    """Return the browser's command-line options for a run against `target`; see `pin_keys` for `pinned_keys`."""
    switches = ["--disable-dev-shm-usage"]
    if as_root:
        # Chromium's sandbox does not work for root, as which containers and CI run.
        switches.append("--no-sandbox")
    if isolated and is_loopback(target):
        # If the target is local, the browser must not connect to other machines.
        local = ("localhost", "*.localhost", "127.0.0.1", "::1", urlsplit(target).hostname)
        excluded = ", ".join(f"EXCLUDE {host}" for host in dict.fromkeys(local))
        switches.append(f"--host-resolver-rules=MAP * ~NOTFOUND, {excluded}")
    port = urlsplit(target).port
    if port is not None and port <= _LAST_BLOCKED_PORT:
        switches.append(f"--explicitly-allowed-ports={port}")
    if pinned_keys:
        switches.append(f"--ignore-certificate-errors-spki-list={','.join(pinned_keys)}")
    return switches


def kill_processes(processes: Sequence[psutil.Process], *, within_s: float = 2.0) -> None:
    """Kill processes with their groups and descendants, and wait for up to `within_s` seconds until they have ended."""
    every = [*processes, *(child for process in processes for child in _list_descendants(process))]
    for process in every:
        with suppress(OSError, psutil.Error):
            # Playwright starts each browser in a group of its own. `is_running` also notices a reused ID.
            if process.is_running() and os.getpgid(process.pid) == process.pid:
                os.killpg(process.pid, signal.SIGKILL)
            process.kill()
    deadline = time.monotonic() + within_s
    while any(_is_alive(process) for process in every) and time.monotonic() < deadline:
        time.sleep(0.01)


def _list_descendants(process: psutil.Process) -> list[psutil.Process]:
    try:
        return process.children(recursive=True)
    except psutil.Error:
        return []


def _is_alive(process: psutil.Process) -> bool:
    try:
        return process.is_running() and process.status() != psutil.STATUS_ZOMBIE
    except psutil.Error:
        return False


def pin_keys(origins: Origins, ca_file: Path) -> tuple[list[str], dict[str, str]]:
    """Return the hashes of the keys that a private CA has signed, and the verification errors of other origins.

    Chromium has no option to trust a CA, only one to accept certain keys without any check. So each certificate is
    verified here before each try, with its name and dates. The browser checks the others as usual, but could only
    report an unknown CA.

    Raises:
        SightlineError: the file cannot be read.
    """
    context = Tls(ca_file=ca_file).context()
    keys, refused = set(), {}
    for origin in (urlsplit(name) for name in origins.names if name.startswith("https:")):
        try:
            with (
                socket.create_connection((origin.hostname, origin.port or 443), _HANDSHAKE_TIMEOUT_S) as plain,
                context.wrap_socket(plain, server_hostname=origin.hostname) as secure,
            ):
                keys.add(_hash_key(secure.getpeercert(binary_form=True) or b""))
        except ssl.SSLCertVerificationError as error:
            refused[origin.geturl()] = error.verify_message
        except OSError:
            continue
    return sorted(keys), refused


def _hash_key(certificate: bytes) -> str:
    from cryptography import x509
    from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

    key = x509.load_der_x509_certificate(certificate).public_key()
    digest = hashlib.sha256(key.public_bytes(Encoding.DER, PublicFormat.SubjectPublicKeyInfo)).digest()
    return base64.b64encode(digest).decode()
