"""Checks that the extras and programs which the parts of a project need are installed."""

import os
import sys
from collections.abc import Collection, Iterator
from importlib.util import find_spec

from sightline_audit.doctor.verdicts import Verdict
from sightline_core.errors import SightlineError
from sightline_core.installation import EXTRAS, install_command
from sightline_core.outputs import shell
from sightline_eks.checks.programs import describe_missing, find_tool

_EXTRAS = {"journeys": "browser", "compliance": "compliance", "eks": "eks", "signing": "signing", "vault": "vault"}
_PROGRAMS = {
    "dashboards": ("git",),
    "eks": ("aws", "checkov", "helm", "kubeconform", "kubectl"),
    "signing": ("cosign",),
    "vault": ("helm", "kubectl"),
}


def has_extra(extra: str) -> bool:
    """Whether an extra is installed."""
    return all(map(find_spec, EXTRAS[extra]))


def check_installation(areas: Collection[str], *, pushes: bool = True) -> Iterator[Verdict]:
    """Yield a verdict for each extra and program that these areas use, and that a push to Datadog does."""
    extras = {"push": "datadog"} if pushes else {}
    extras |= {area: _EXTRAS[area] for area in areas if area in _EXTRAS}
    for user, extra in extras.items():
        if has_extra(extra):
            yield Verdict("ok", "extra", extra)
        else:
            yield Verdict("failed", "extra", f"{extra} is not installed, for {user}", install_command(extra))
    for program, area in {name: user for user in areas for name in _PROGRAMS.get(user, ())}.items():
        if find_tool(program):
            yield Verdict("ok", "program", program)
        else:
            yield Verdict("failed", "program", f"{describe_missing(program)}, for {area}", "add it to PATH")
    if "journeys" in areas and has_extra("browser"):
        yield _check_browser()


def _check_browser() -> Verdict:
    from playwright.sync_api import Error, sync_playwright

    from sightline_synthetics.journeys.browser import find_executable

    try:
        if find_executable(os.environ) is None:
            with sync_playwright() as playwright:
                playwright.chromium.launch().close()
    except SightlineError as error:
        return Verdict.of("program", error)
    except Error:
        install = shell.command(sys.executable, "-m", "playwright", "install", "--only-shell", "chromium")
        fix = f"install Chromium, or run: {install}"
        # No failure: a CI job that only pushes the monitors needs no browser, and neither do probes.
        return Verdict("warning", "program", "Chromium is not installed, so journeys cannot run here", fix)
    return Verdict("ok", "program", "Chromium")
