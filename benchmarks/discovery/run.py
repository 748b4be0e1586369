"""Checks the dashboards that `sightline init --discover` writes for an application.

Exit code 1 unless every widget is drawn with data. The method is in docs/development/dashboards.md.
"""

import argparse
import contextlib
import json
import os
import shutil
import subprocess
import sys
import tempfile
import urllib.request
from collections.abc import Iterator
from pathlib import Path

from applications import run_hotrod, run_wagtail
from playwright.sync_api import Page, sync_playwright

SIGHTLINE = Path(sys.executable).with_name("sightline")
DRAWN = "canvas, tbody tr, .heat rect, .slo-widget"
"""What only a widget with data has."""


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", type=Path, help="for the telemetry (in `backend`), the project and the screenshots")
    parser.add_argument("--hotrod", action="store_true", help="run HotROD first")
    parser.add_argument("--wagtail", type=Path, metavar="VENV", help="run Wagtail first, from this environment")
    parser.add_argument("--port", type=int, default=21000, help="the first port of the application")
    options = parser.parse_args()
    folder = options.folder.resolve()
    folder.mkdir(parents=True, exist_ok=True)
    with serve(folder) as backend:
        if options.hotrod:
            run_hotrod(folder, backend, options.port)
        if options.wagtail:
            run_wagtail(folder, backend, options.port, options.wagtail.absolute() / "bin")
        push_project(folder, backend["api"])
        return int(not inspect_dashboards(folder, backend["api"]))


@contextlib.contextmanager
def serve(folder: Path) -> Iterator[dict[str, str]]:
    """Run the local backend, and yield its addresses."""
    ports = [f"--{name}-port=0" for name in ("api", "agent", "otlp", "dogstatsd")]
    command = [SIGHTLINE, "local", "serve", "--data", folder / "backend", "--tail", folder / "*.jsonl", *ports]
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as process:
        try:
            yield json.loads(process.stdout.readline())
        finally:
            process.terminate()


def push_project(folder: Path, api: str) -> None:
    """Write a new project, hold it to Datadog's specification and to ruff's format, and push it."""
    environ = {key: value for key, value in os.environ.items() if not key.startswith("DD_")} | {"DD_HOST": api}
    with tempfile.TemporaryDirectory() as project:
        for line in ("init --discover --name discovered --notify @team", "check --strict", "push --yes --adopt"):
            subprocess.run([SIGHTLINE, *line.split()], cwd=project, env=environ, stdout=sys.stderr, check=True)
        subprocess.run([SIGHTLINE.with_name("ruff"), "format", "--quiet", "--diff"], cwd=project, check=True)
        shutil.copytree(Path(project, "dashboards"), folder / "dashboards", dirs_exist_ok=True)


def inspect_dashboards(folder: Path, api: str) -> bool:
    """Print the counts of each dashboard, save its screenshots, and return whether all widgets have data."""
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"{api}/api/v1/dashboard") as response:
        boards = [board for board in json.load(response)["dashboards"] if "discovered" in board["description"]]
    complete = bool(boards)
    with sync_playwright() as playwright:
        page = playwright.chromium.launch(executable_path=os.environ.get("SIGHTLINE_CHROMIUM")).new_page()
        for board in boards:
            page.set_viewport_size({"width": 1280, "height": 4000})
            page.goto("about:blank")
            page.goto(f"{api}/#/dashboards/{board['id']}")
            complete &= count_widgets(page, board["title"])
            for width in (1280, 390):
                page.set_viewport_size({"width": width, "height": 800})
                page.wait_for_timeout(500)
                page.set_viewport_size({"width": width, "height": page.evaluate("document.body.scrollHeight")})
                page.screenshot(path=folder / f"{board['title'].split()[0]}-{width}.png")
    return complete


def count_widgets(page: Page, title: str) -> bool:
    """Print how many widgets are drawn with data, and return whether all are."""
    widgets = page.locator(".widget")
    widgets.first.wait_for()
    page.locator("[aria-busy=true]").first.wait_for(state="detached", timeout=120_000)
    page.wait_for_timeout(2000)
    empty = widgets.filter(has_not=page.locator(DRAWN)).all_inner_texts()
    marked = widgets.filter(has=page.locator(".marker")).count()
    print(f"{title}: {widgets.count() - len(empty)} of {widgets.count()} widgets have data, {marked} have markers")
    for text in empty:
        print(f"  {text!r}")
    return not empty


if __name__ == "__main__":
    sys.exit(main())
