"""A renewed certificate reaches the server once it fits, and no other does."""

import datetime as dt
import json
import signal
import subprocess
import sys
import threading
from pathlib import Path

import pytest

from sightline_vault.certificate_reload import (
    Action,
    CertificateStatus,
    Reloader,
    check_certificate,
    decide,
    read_pair,
    read_served,
)
from sightline_vault.dogstatsd import Dogstatsd
from sightline_vault.seal.sighup import find_servers, send_sighup
from tests.support.mock_server import MockServer
from tests.support.servers.tls import Authority
from tests.support.socket_server import create_tls
from tests.support.waiting import DEADLINE_S
from tests.vault.seal.mounted import swap

NOW = dt.datetime.now(dt.UTC)
ONE, TWO = CertificateStatus("1" * 64, NOW), CertificateStatus("2" * 64, NOW)
BAD = CertificateStatus("3" * 64, NOW, "the key does not match the certificate")


@pytest.mark.parametrize(
    ("mounted", "serving", "action"),
    [
        (ONE, ONE, Action.NOTHING),
        (TWO, ONE, Action.SIGNAL),
        (BAD, ONE, Action.REFUSE),
        (BAD, BAD, Action.NOTHING),
        (TWO, None, Action.NOTHING),
        (BAD, None, Action.REFUSE),
        (None, ONE, Action.NOTHING),
    ],
)
def test_the_action_depends_on_the_mounted_and_the_served_certificate(
    mounted: CertificateStatus | None, serving: CertificateStatus | None, action: Action
) -> None:
    """Nothing is signalled for a bad pair, a server that is not up, or a swap under way."""
    assert decide(mounted, serving) is action


class Pod:
    """A mounted pair and a server, both as plain values."""

    def __init__(self) -> None:
        self.mounted: CertificateStatus | None = ONE
        self.served: CertificateStatus | None = ONE
        self.obeys = True
        self.signalled: list[int] = []
        self.lines: list[dict[str, object]] = []
        self.reloader = Reloader(
            lambda: self.mounted,
            lambda: self.served,
            lambda: [7],
            self.send_sighup,
            Dogstatsd(""),
            lambda line: self.lines.append(json.loads(line)),
            lambda: NOW,
        )

    def send_sighup(self, pid: int) -> bool:
        self.signalled.append(pid)
        if self.obeys:
            self.served = self.mounted
        return True


def test_a_failed_reload_is_retried_and_logged_once() -> None:
    """The server may have read the files during an update. Only changes of the state are logged."""
    pod = Pod()
    pod.obeys = False
    pod.mounted = TWO
    assert [pod.reloader.run_once() for _ in range(3)] == [Action.SIGNAL] * 3
    pod.obeys = True
    assert [pod.reloader.run_once() for _ in range(3)] == [Action.SIGNAL, Action.NOTHING, Action.NOTHING]
    assert pod.signalled == [7, 7, 7, 7]
    assert [str(line["message"]).partition(": ")[2] for line in pod.lines] == [
        "reloaded [7]",
        "the certificate on disk is served",
    ]


def test_an_invalid_pair_is_logged_and_not_reloaded() -> None:
    """Then the next good one is."""
    pod = Pod()
    pod.mounted = BAD
    assert pod.reloader.run_once() is Action.REFUSE
    assert (pod.signalled, pod.lines[0]["status"]) == ([], "error")
    pod.mounted = TWO
    assert pod.reloader.run_once() is Action.SIGNAL
    assert pod.signalled == [7]


def test_a_certificate_is_checked_against_its_key(tmp_path: Path) -> None:
    """Good; of another key; expired; not yet valid; no certificate; no key."""
    authority, now = Authority(tmp_path), dt.datetime.now(dt.UTC)
    crt, key = (each.read_bytes() for each in authority.issue("a", ["localhost"]))
    other = authority.issue("b", ["localhost"])[1].read_bytes()
    assert check_certificate(crt, key, now).problem == ""
    assert (
        check_certificate(crt + authority.ca.read_bytes(), key, now).fingerprint
        == check_certificate(crt, key, now).fingerprint
    )
    assert check_certificate(crt, other, now).problem == "the key does not match the certificate"
    assert check_certificate(crt, key, now + dt.timedelta(days=2)).problem.startswith("the certificate expired on")
    assert check_certificate(crt, key, now - dt.timedelta(days=2)).problem.startswith("the certificate is valid from")
    assert check_certificate(b"", key, now).problem.startswith("no certificate")
    assert check_certificate(crt, b"", now).problem == "invalid key: ValueError"


@pytest.mark.costly
@pytest.mark.slow
def test_both_files_are_read_from_one_generation(tmp_path: Path) -> None:
    """However often the kubelet swaps: a pair that is read at all fits."""
    done = threading.Event()

    def swapping() -> None:
        for number in range(100):
            swap(tmp_path, {"tls.crt": b"%d" % number, "tls.key": b"%d" % number})
        done.set()

    swap(tmp_path, {"tls.crt": b"0", "tls.key": b"0"})
    swapper = threading.Thread(target=swapping)
    swapper.start()
    pairs = set()
    while not done.is_set():
        try:
            pairs.add(read_pair(tmp_path / "tls.crt", tmp_path / "tls.key"))
        except FileNotFoundError:
            continue
    swapper.join()
    assert read_pair(tmp_path / "tls.crt", tmp_path / "tls.key") == (b"99", b"99")
    assert all(crt == key for crt, key in pairs)


def test_the_served_certificate_is_read_from_the_listener(tmp_path: Path) -> None:
    """Its leaf, whoever signed it; None where nobody listens."""
    crt, key = Authority(tmp_path).issue("a", ["localhost"])
    with MockServer(tls=create_tls((crt, key))) as server:
        found = read_served("127.0.0.1", server.port)
    assert found is not None
    assert found.fingerprint == check_certificate(crt.read_bytes(), key.read_bytes(), NOW).fingerprint
    assert read_served("127.0.0.1", server.port) is None


def test_the_server_is_found_by_its_command_line(tmp_path: Path) -> None:
    """The program and its first word, not a mere mention; processes that end meanwhile are passed over."""
    for pid, words in {
        "7": b"/bin/vault\0server\0-config=x\0",
        "8": b"/usr/bin/vault\0agent\0",
        "9": b"/bin/sh\0-c\0vault server\0",
        "10": b"bao\0server\0",
        "11": b"",
    }.items():
        (tmp_path / pid).mkdir()
        (tmp_path / pid / "cmdline").write_bytes(words)
    (tmp_path / "12").mkdir()
    (tmp_path / "self").mkdir()
    assert find_servers(tmp_path) == [7, 10]


def test_sighup_reaches_only_existing_processes() -> None:
    """The result is False for a process that has ended."""
    # Whoever runs the tests by `nohup` has SIGHUP ignored, and children inherit that.
    waits = "import signal; signal.signal(signal.SIGHUP, signal.SIG_DFL); print(flush=True); input()"
    sleeping = subprocess.Popen([sys.executable, "-c", waits], stdin=subprocess.PIPE, stdout=subprocess.PIPE)
    assert sleeping.stdout is not None
    sleeping.stdout.readline()
    assert send_sighup(sleeping.pid)
    assert sleeping.wait(DEADLINE_S) == -signal.SIGHUP
    assert not send_sighup(sleeping.pid)
    sleeping.communicate()
