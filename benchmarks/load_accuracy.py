"""Whether `sightline load run` measures a server with known pauses correctly, and `--baseline` finds a slower one.

Usage: load_accuracy.py [pauses] [baseline]. The method is in docs/development/synthetics.md. Both take 12 minutes.
"""

import asyncio
import itertools
import json
import os
import random
import sys
import tempfile
import time
from contextlib import closing, suppress
from pathlib import Path
from typing import Any

LOCUSTFILE = """
from locust import {client}, task

class Reader({client}):
    @task
    def read(self):
        self.client.get("{path}", name="/page")
"""
COMMAND = (sys.executable, "-P", "-c", "from sightline_core.cli import main; main()", "load", "run")
PAUSES = ((0.9, 3, "FastHttpUser"), (0.5, 5, "HttpUser"), (2.5, 5, "FastHttpUser"))
"""The seconds of a pause and of its period, and the client. The last pause is so long that visits are missed."""
MEDIAN_S, SIGMA = 0.05, 0.4


async def answer(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    """Serve `/pauses/SECONDS/PERIOD` and `/lognormal/MEDIAN/SIGMA`."""
    with closing(writer), suppress(asyncio.IncompleteReadError, ConnectionError):
        while True:
            _, kind, seconds, second = (await reader.readuntil(b"\r\n\r\n")).split()[1].split(b"/")
            if kind == b"pauses":
                await asyncio.sleep(max(float(seconds) - time.monotonic() % float(second), 0))
            else:
                await asyncio.sleep(float(seconds) * random.lognormvariate(0, float(second)))
            writer.write(b"HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok")


async def run(folder: Path, client: str, path: str, *options: str) -> Any:
    """Return the report of 15 seconds at 50 visits per second."""
    (folder / "reader.py").write_text(LOCUSTFILE.format(client=client, path=path))
    async with await asyncio.start_server(answer, "127.0.0.1", 0) as server:
        target = f"--target=http://127.0.0.1:{server.sockets[0].getsockname()[1]}"
        words = (*COMMAND, "-f", "reader.py", target, "--rate=50", "--for=15s", "--json", *options)
        pipe = asyncio.subprocess.PIPE
        process = await asyncio.create_subprocess_exec(*words, cwd=folder, stdout=pipe, stderr=pipe)
        out, err = await process.communicate()
    assert process.returncode in {0, 1}, (out, err)
    return json.loads(out)["data"]


async def measure_pauses(folder: Path) -> None:
    for (pause, period, client), (users, workers) in itertools.product(PAUSES, ((60, 1), (60, 2), (4, 1))):
        options = (f"--users={users}", f"--processes={workers}", "--threshold=p95 <= 200ms")
        data = await run(folder, client, f"/pauses/{pause}/{period}", *options)
        cells = [f"{pause} s in {period} s", client, f"{users} users on {workers}"]
        for percent in (95, 99):
            # Visits are due evenly, and one that is due during a pause waits for the rest of it.
            computed, measured = (pause - period * (1 - percent / 100)) * 1000, data["requests"][f"p{percent}_ms"]
            cells.append(f"p{percent} {measured:.0f} of {computed:.0f} ms ({measured / computed - 1:+.1%})")
        cells.append("{late} late ({late_by_generator} by the generator), {missed} missed".format_map(data["visits"]))
        print(*cells, "held" if data["thresholds"][0]["held"] else "failed", sep=" | ", flush=True)


async def measure_baseline(folder: Path) -> None:
    failed = {1.0: 0, 1.3: 0}
    for _ in range(10):
        await run(folder, "FastHttpUser", f"/lognormal/{MEDIAN_S}/{SIGMA}", "--users=60", "--report=before")
        for factor in failed:
            path = f"/lognormal/{MEDIAN_S * factor}/{SIGMA}"
            data = await run(folder, "FastHttpUser", path, "--users=60", "--baseline=before")
            failed[factor] += not all(check["held"] for check in data["thresholds"])
            figures = (f"{check['measured']} for {check['threshold']}" for check in data["thresholds"][1:3])
            print(f"x {factor}", f"exit code {data['exit_code']}", *figures, sep=" | ", flush=True)
    print(f"failed: {failed[1.0]} of 10 equal runs, {failed[1.3]} of 10 that are 30 % slower")


if __name__ == "__main__":
    parts = {"pauses": measure_pauses, "baseline": measure_baseline}
    for part in sys.argv[1:] or parts:
        with tempfile.TemporaryDirectory() as name:
            asyncio.run(parts[part](Path(name)))
        print(f"load average {os.getloadavg()[1]:.1f} on {os.cpu_count()} CPUs")
