"""Starts the demo, and checks a whole run of it."""

import ipaddress
import json
import os
import subprocess
import time
from contextlib import suppress
from pathlib import Path
from typing import Any

import psutil

from tests.support.paths import SIGHTLINE
from tests.support.traps import KEY, traps
from tests.support.waiting import DEADLINE_S, wait_until

ROOT = Path(__file__).resolve().parents[2]
RUN_WITHIN_S = 2400.0


def demo(folder: Path, *arguments: str, **environment: str) -> subprocess.Popen[str]:
    """Start what `make demo` starts, on free ports."""
    command = [ROOT / ".make/clean-env", SIGHTLINE, "demo", "--free-ports", "--dir", str(folder), *arguments]
    with (folder.parent / "narration").open("w") as narration:
        return subprocess.Popen(
            command,
            cwd=folder.parent,
            env={**os.environ, **environment},
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=narration,
            text=True,
        )


def left(folder: Path) -> list[str]:
    """Return the living processes that know the run's folder."""
    found = []
    for process in psutil.process_iter():
        try:
            words = [*process.cmdline(), *process.environ().values()]
        except psutil.Error:
            continue
        if process.pid != os.getpid() and process.status() != psutil.STATUS_ZOMBIE and str(folder) in " ".join(words):
            found.append(" ".join(process.cmdline())[:200])
    return found


def narrated(folder: Path) -> str:
    """Return the output of the demo so far."""
    return (folder.parent / "narration").read_text()


def list_connections(pids):
    """Yield each connection of these processes, with the ID of its process."""
    if psutil.LINUX:
        # Asking a process reads the whole machine's table, so it is read once. Other systems let only root do that.
        yield from ((found.pid, found) for found in psutil.net_connections("inet") if found.pid in pids)
        return
    for pid in pids:
        with suppress(psutil.Error):
            yield from ((pid, found) for found in psutil.Process(pid).net_connections("inet"))


def foreign(root: int) -> set[str]:
    """Return the addresses beyond this machine that the process or one of its descendants talks to now."""
    names = {}
    for process in [psutil.Process(root), *psutil.Process(root).children(recursive=True)]:
        with suppress(psutil.Error):
            names[process.pid] = process.name()
    return {
        f"{names[pid]} -> {connection.raddr.ip}"
        for pid, connection in list_connections(names)
        if connection.raddr and not ipaddress.ip_address(connection.raddr.ip.removeprefix("::ffff:")).is_loopback
    }


def check_demo(tmp_path, *arguments):
    """The page fires within three minutes and recovers; the planted accounts receive nothing."""
    folder = tmp_path / "run"
    is_quick = "--no-quick" not in arguments
    beyond: set[str] = set()
    with traps() as trapped:
        process = demo(folder, "--json", *arguments, **trapped.environment)

        def has_ended():
            if process.poll() is not None:
                return True
            beyond.update(foreign(process.pid))
            return False

        try:
            # An even pause, because each look is a sample of its connections.
            wait_until(has_ended, "the end of the demo", deadline_s=RUN_WITHIN_S, pause=lambda _: time.sleep(0.5))
            output, _ = process.communicate(timeout=DEADLINE_S)
        finally:
            process.kill()
            process.wait()
    result: dict[str, Any] = json.loads(output)["data"]
    assert result["not_held"] == [], f"{narrated(folder)}{result['steps'][-1]}"
    assert process.returncode == 0
    assert [step["step"] for step in result["steps"] if not step["skipped"]] == [1, 2, 3, 4, 5, 6]
    facts = {name: value for step in result["steps"] for name, value in step["facts"].items()}
    assert facts["paged_after_s"] <= 180
    assert facts["recovery_forecast" if is_quick else "recovered_after_s"] is not None
    assert {"browse", "search", "checkout", "declined-card", "account"} < {run["journey"] for run in facts["journeys"]}
    log = (folder / "logs/demo.out").read_text()
    assert "passed: the journey that pays fails, and no other" in log
    assert {"storefront", "orders", "payments"} <= set(facts["chain"]["services"])
    assert {line["service"] for line in facts["chain"]["logs"]} == set(facts["chain"]["services"])
    assert facts["investigation"][1].startswith("Likely cause: Errors in payments, after a change of the flag")
    assert sum(facts["bought_before_fault"]["declined"].values()) > 0
    assert ["BuyingErrors" in page["title"] for page in facts["pages"]] == [True]
    of_payments = [item for item in facts["messages"] if (item["cause"] or {}).get("service") == "payments"]
    assert of_payments[0]["title"] in narrated(folder)
    assert any(item["kind"] == "recovered" for item in facts["messages"]) or is_quick
    assert "Datadog's recommendation" in log
    assert len(narrated(folder).splitlines()) <= 30
    assert beyond == set()
    assert trapped.caught == []
    assert [file for file in folder.rglob("*") if file.is_file() and KEY.encode() in file.read_bytes()] == []
    assert left(folder) == []
