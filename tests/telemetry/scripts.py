"""Runs a script of a user in its own process, against receivers of one's own."""

import os
import re
import subprocess
import sys
from pathlib import Path

from sightline_core.loopback import without_vendor_env
from tests.telemetry.receivers import Receiver


def environment(state: Receiver, mode: str, **variables: str) -> dict[str, str]:
    """An environment without anybody's settings, which sends to `state`."""
    clean = {key: value for key, value in without_vendor_env(os.environ).items() if not key.startswith("SIGHTLINE_")}
    return {
        **clean,
        "SIGHTLINE_TELEMETRY": mode,
        "SIGHTLINE_AGENT_URL": state.url,
        "SIGHTLINE_OTLP_URL": state.url,
        "SIGHTLINE_DOGSTATSD": state.dogstatsd,
        "SIGHTLINE_LOG_FILE": "log.jsonl",
        **variables,
    }


def write_examples(page: str, folder: Path) -> dict[str, str]:
    """Write the code blocks of a Markdown page that follow a file's name; return their texts by name."""
    files = dict(re.findall(r"^`([\w/]+\.\w+)`[^\n]*:\n\n```\w+\n(.*?)```", page, re.DOTALL | re.MULTILINE))
    for name, text in files.items():
        (folder / name).parent.mkdir(exist_ok=True)
        (folder / name).write_text(text)
    return files


def run_script(code: str, folder: Path, env: dict[str, str]) -> str:
    """Run `code` as a file in `folder` and return its output."""
    script = folder / "script.py"
    script.write_text(code)
    done = subprocess.run(
        [sys.executable, str(script)], cwd=folder, env=env, capture_output=True, text=True, timeout=180, check=False
    )
    assert (done.returncode, done.stderr) == (0, ""), done.stderr
    return done.stdout
