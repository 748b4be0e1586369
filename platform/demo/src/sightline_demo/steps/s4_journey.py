"""Step 4: run the shop's journeys in a browser, and its probes."""

import json
from typing import Any

from sightline_core.shop_files import shop_path
from sightline_demo import stack
from sightline_demo.context import RunContext
from sightline_demo.step_result import Check, StepResult
from sightline_demo.supervisor import Completed

TITLE = "a browser searches, adds to cart and checks out"
TIMEOUT_S = 240.0
NO_BROWSER = "Chromium not found"
NO_LIBRARIES = "Chromium lacks system libraries"
"""The command's messages if no browser can run; the step is skipped then."""


def run(context: RunContext) -> StepResult:
    """Run all journeys and probes against the storefront, and print their results."""
    done, answer = _run_journeys(context, "--all")
    if any(finding["message"] in {NO_BROWSER, NO_LIBRARIES} for finding in answer.get("diagnostics", ())):
        return StepResult(4, TITLE, (), skipped=_last_output(done.stderr))
    results = answer.get("data")
    if not results:  # the command failed without a result
        return StepResult(4, TITLE, (Check("the journey runs", held=False, found=_last_output(done.stderr)),))
    context.has_browser = True
    context.note(f"their steps and traces: {context.link('/journeys')}")
    errors = [f"{result['journey']}: {result['error']}" for result in results if result["verdict"] != "passed"]
    detail = "; ".join(errors) or f"{len(results)} runs, {sum(len(result['steps']) for result in results)} steps"
    return StepResult(
        4,
        TITLE,
        (Check("the journeys and probes pass", not errors and done.code == 0, detail),),
        facts={"journey": next(result for result in results if result["journey"] == "buy"), "journeys": results},
    )


def check_outage(context: RunContext) -> list[Check]:
    """While payments fail, run a journey that pays and one that does not."""
    if not context.has_browser:
        return []
    done, answer = _run_journeys(context, "checkout", "browse")
    results = {result["journey"]: result for result in answer.get("data") or ()}
    if not results:
        return [Check("the journey runs", held=False, found=_last_output(done.stderr))]
    paying, browsing = results["checkout"], results["browse"]
    context.note(f"the failing step, its evidence and its log line: {context.link('/runs/' + paying['run_id'])}")
    held = paying["cause"] == "failed" and browsing["verdict"] == "passed"
    return [Check("the journey that pays fails, and no other", held, (paying["error"] or "").partition("\n")[0])]


def _run_journeys(context: RunContext, *selection: str) -> tuple[Completed, dict[str, Any]]:
    env = {"SIGHTLINE_TRAFFIC_KEY": context.traffic_key, "DD_HOST": context.ports.url("api")}
    done = context.sightline(
        "journeys", "run", *selection, "--dir", str(shop_path("synthetics/journeys")),
        "--target", context.ports.url("storefront"), "--evidence", str(context.folder / "evidence"), "--send", "--json",
        timeout=TIMEOUT_S,
        env={**stack.telemetry_env(context, "journeys"), **env},
    )  # fmt: skip
    try:
        answer: dict[str, Any] = json.loads(done.stdout)
    except ValueError:
        return done, {}
    for result in answer["data"] or ():
        sign = "+" if result["verdict"] == "passed" else "-"
        context.note(f"{sign} {result['journey']:<16} {result['cause']:<12} {result['duration_ms']:>7.0f} ms")
    return done, answer


def _last_output(text: str) -> str:
    return " ".join(text.split()[-60:]) or "no output"
