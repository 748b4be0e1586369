"""A hundred faults of a site, its network, the runner and the journey, and how each is injected."""

import os
import subprocess
import sys
import threading
from collections.abc import Callable
from contextlib import ExitStack, suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import TYPE_CHECKING

import psutil

from sightline_synthetics.catalog import load_catalog
from sightline_synthetics.results import RunResult, StepResult
from sightline_synthetics.runner import Runner
from sightline_synthetics.settings import RunSettings
from tests.synthetics.journeys import faulty_site as sites
from tests.synthetics.journeys.faulty_site import CORS, PAGES, RESULTS, answering, delayed

if TYPE_CHECKING:
    from sightline_synthetics.telemetry import Recorder

JOURNEY = """
import time
from playwright.sync_api import expect
from sightline_synthetics.journeys import journey

@journey("visit", budget_s={budget_s} * 3, origins={origins})
def visit_site(visit):
    page = visit.page
    with visit.step("open", budget_s={budget_s}):
        page.goto("/")
    with visit.step("log in", budget_s={budget_s}):
        page.get_by_label("Password").fill("correct horse")
        page.get_by_role("button", name="Log in").click()
        expect(page.locator("#items")).to_have_text("2 items")
        expect(page.locator("#news")).to_have_text("no news")
    with visit.step("search", budget_s={budget_s}):
        {bug}
        page.get_by_role("searchbox").fill("mug")
        page.get_by_role("button", name="Search").click()
        expect(page.get_by_test_id("count")).to_have_text("3 results")
        expect(page.get_by_test_id("count")).to_be_visible()
"""
BURNER = [sys.executable, "-c", "import os\nparent = os.getppid()\nwhile os.getppid() == parent: pass"]
"""Start each in a session of its own: Linux may share the CPU between sessions first, and then between processes."""
_PROCESSES = {
    "all": "",
    "browser": "chrom",
    "renderer": "--type=renderer",
    "network service": "network.mojom",
    "driver": "run-driver",
    "worker": "journeys.worker",
}


@dataclass(frozen=True)
class Fault:
    """`harm` is (stop, kill or a share of the CPU; the processes), and is done in each try after the step `after`."""

    group: str
    name: str
    answers: dict[str, Callable[[sites.Handler], None]] = field(default_factory=dict)
    target: str = "{url}"
    declared: bool = False
    bug: str = "pass"
    harm: tuple[str | float, str] | None = None
    after: str = "open"
    burners: int = 0


def _home(old: str, new: str) -> dict[str, Callable[[sites.Handler], None]]:
    assert old in PAGES["/home"]
    return {"/home": answering(200, PAGES["/home"].replace(old, new))}


_STATUSES = (500, 502, 503, 504, 404, 403, 429)
_SITE = {
    **{
        f"{path} answers {status}": {path: answering(status)}
        for path in ("/search", "/api/items")
        for status in _STATUSES
    },
    "login answers 500": {"/login": answering(500)},
    "all answers 503 without a body": {"*": answering(503, "")},
    "script answers 500": {"/app.js": answering(500)},
    "script is missing": {"/app.js": answering(404)},
    "500 with the right content": {"/search": answering(500, RESULTS)},
    "wrong text": {"/search": answering(200, RESULTS.replace("3 results", "Nothing"))},
    "missing element": {"/search": answering(200, "<h1>Results</h1>")},
    "hidden element": {"/search": answering(200, RESULTS.replace("<p ", "<p hidden "))},
    "empty page": {"/search": answering(200, "")},
    "disabled button": _home("<button>", "<button disabled>"),
    "covered button": _home("<h1>", "<div style='position:fixed;inset:0'></div><h1>"),
    "script throws": {"/app.js": answering(200, "undefinedFunction()", content_type="text/javascript")},
    "script never ends": {"/app.js": answering(200, "setTimeout(() => {for (;;);})", content_type="text/javascript")},
    "invalid JSON": {"/api/items": answering(200, "<html>")},
    "logged out again": {"/search": answering(302, location="/")},
    "slow page": {"/search": delayed(6)},
    "slow API": {"/api/items": delayed(6)},
    "no answer at all": {"*": delayed(120)},
}
_BROKEN_ANSWERS = {
    "reset": sites.reset,
    "empty reply": lambda _: None,
    "cut short": answering(200, "{", content_length="9999"),
}
_NETWORK = {
    **{
        f"{path}: {name}": {path: fault}
        for path in ("/search", "/api/items")
        for name, fault in _BROKEN_ANSWERS.items()
    },
    "invalid gzip": {"/search": answering(200, RESULTS, content_encoding="gzip")},
    "redirect loop": {"/search": answering(302, location="/search")},
    "unknown host": {"/search": answering(302, location="http://gone.invalid/")},
    "dripping answer": {"/search": sites.drip},
}
_CORS = {
    "no allowed origin": {"GET /news": answering(200, "no news")},
    "wrong origin": {"/news": answering(200, "no news", **{**CORS, "access-control-allow-origin": "https://a.test"})},
    "preflight refused": {"OPTIONS /news": answering(403)},
    "header not allowed": {"OPTIONS /news": answering(204, "", access_control_allow_origin="*")},
}
_BUGS = {
    "invalid selector": 'page.click("button[name=")',
    "invalid XPath in expect": 'expect(page.locator("xpath=//[")).to_be_visible()',
    "ambiguous locator": 'page.locator("p").click()',
    "unknown name": "serach()",
    "wrong argument": 'page.get_by_role("searchbox").fill(3)',
    "unknown key": 'page.keyboard.press("Entr")',
    "missing secret": 'visit.secret("NO_SUCH_SECRET")',
    "invalid JavaScript": 'page.evaluate("1 +")',
    "endless loop": "while True: pass",
    "endless sleep": "time.sleep(3600)",
}
_SICK = "site, on a sick runner"
FAULTS = [
    *(Fault("site", name, answers) for name, answers in _SITE.items()),
    *(Fault("network", name, answers) for name, answers in _NETWORK.items()),
    Fault("network", "connection refused", target="http://127.0.0.1:{closed}"),
    Fault("network", "no TLS", target="https://127.0.0.1:{port}"),
    *(
        Fault("CORS", f"{name}, {'own' if declared else 'other'} API", answers, declared=declared)
        for name, answers in _CORS.items()
        for declared in (True, False)
    ),
    Fault(_SICK, "503, starved", {"/login": answering(503)}, harm=(0.3, "browser")),
    Fault(_SICK, "503, frozen", {"*": answering(503)}, harm=("stop", "browser")),
    Fault(_SICK, "500, killed", {"/home": answering(500)}, harm=("kill", "worker"), after="log in"),
    Fault(_SICK, "missing element, starved", _SITE["missing element"], harm=(0.4, "browser"), after="log in"),
    Fault(_SICK, "wrong text, 8 burners", _SITE["wrong text"], burners=8),
    Fault(_SICK, "slow page, 8 burners", {"/search": delayed(60)}, burners=8),
    *(
        Fault("runner starved", f"{share:.0%} of the time for {which}", harm=(share, which))
        for share in (0.01, 0.02, 0.04, 0.08, 0.15, 0.3)
        for which in ("browser", "all")
    ),
    *(Fault("runner starved", f"{burners} burners", burners=burners) for burners in (16, 32)),
    *(
        Fault("browser frozen or killed", f"{how} {which} after {after}", harm=(how, which), after=after)
        for how in ("stop", "kill")
        for which in ("browser", "renderer", "driver", "worker", "network service")
        for after in (("open",) if which == "network service" else ("open", "log in"))
    ),
    *(Fault("script bug", name, bug=bug) for name, bug in _BUGS.items()),
]


def inject(fault: Fault, recorder: Recorder, folder: Path, *, budget_s: float = 3.0) -> RunResult:
    """Run the journey once with the fault."""
    with ExitStack() as stack:
        site = stack.enter_context(sites.faulty_site())
        site.faults.update(fault.answers)
        folder.mkdir(parents=True, exist_ok=True)
        origins = [site.other] if fault.declared else []
        (folder / "visit.py").write_text(JOURNEY.format(budget_s=budget_s, origins=origins, bug=fault.bug))
        with _IMPORTING:
            journey = load_catalog(folder).checks["visit"]
        target = fault.target.format(url=site.url, port=site.url.rpartition(":")[2], closed=sites.find_closed_port())
        settings = RunSettings(environ=dict(os.environ), target=target, evidence=folder / "evidence")
        runner = stack.enter_context(Runner(settings, recorder))
        for _ in range(fault.burners):
            burner = stack.enter_context(subprocess.Popen(BURNER, start_new_session=True))
            stack.callback(burner.kill)
        ended = threading.Event()
        stack.callback(ended.set)

        def harm(step: StepResult) -> None:
            if fault.harm and step.name == fault.after:
                (worker,) = runner.journeys._pool._busy
                _harm(worker._family[0], *fault.harm, ended)

        return runner.run(journey, on_step=harm)


_IMPORTING = threading.Lock()


def _harm(worker: psutil.Process, how: str | float, which: str, ended: threading.Event) -> None:
    def apply(action: Callable[[psutil.Process], None]) -> int:
        done = 0
        with suppress(psutil.Error):
            for process in (worker, *worker.children(recursive=True)):
                with suppress(psutil.Error):
                    if _PROCESSES[which] in " ".join(process.cmdline()):
                        action(process)
                        done += 1
        return done

    def throttle(share: float) -> None:
        while apply(psutil.Process.suspend) and not ended.wait(0.5 * (1 - share)):
            apply(psutil.Process.resume)
            ended.wait(0.5 * share)

    if isinstance(how, float):
        threading.Thread(target=throttle, args=(how,), daemon=True).start()
    else:
        assert apply(psutil.Process.suspend if how == "stop" else psutil.Process.kill), f"no process: {which}"
