"""Step 2: push SLOs, monitors and a dashboard by Datadog's client, twice; the second push changes nothing."""

import json
import math
from typing import TYPE_CHECKING, Any

from sightline_core.errors import SightlineError
from sightline_core.exit_codes import ExitCode
from sightline_core.outputs import shell
from sightline_core.quantities import count_of
from sightline_core.shop_files import shop_path
from sightline_demo.step_result import Check, StepResult

if TYPE_CHECKING:
    from sightline_demo.context import RunContext

TITLE = "compile the SLO specs; push SLOs, burn-rate monitors and the dashboard; push again"
PROJECT = "shop"
TIMEOUT_S = 60.0


def run(context: RunContext) -> StepResult:
    """Push twice: the first push creates everything, the second changes nothing."""
    first = push(context)
    created = _count(first, "create")
    context.note(f"created {created} objects with Datadog's own client: {_kinds(first)}")
    second = push(context)
    changes = sum(_count(second, action) for action in ("create", "update", "delete"))
    kept = _count(second, "keep")
    context.note(f"a second push: {changes} changes, {kept} unchanged")
    kinds = {change["kind"] for pushed in first for change in pushed["changes"]}
    return StepResult(
        2,
        TITLE,
        (
            Check("SLOs, monitors and a dashboard are pushed", {"slo", "monitor", "dashboard"} <= kinds, _kinds(first)),
            Check("a second push changes nothing", changes == 0 and kept == created, f"{changes} changes"),
        ),
        facts={"pushed": {"created": created, "changed_again": changes}},
    )


def push(context: RunContext) -> list[dict[str, Any]]:
    """Push the shop's SLOs and dashboards; return the JSON data of both commands.

    Raises:
        SightlineError: a push has failed.
    """
    env = {"DD_HOST": context.ports.url("api")}
    results = []
    silence = f"max_silence={math.ceil(1 / context.options.rate)}m"  # the time of at least 60 visits
    for arguments in (("slo", "push", str(shop_path("slo/specs/shop")), "--var", silence), ("dashboards", "push")):
        done = context.sightline(*arguments, "--project", PROJECT, "--json", timeout=TIMEOUT_S, env=env)
        if done.code != ExitCode.OK:
            raise SightlineError(
                f"`{shell.command('sightline', *arguments)}` exited with code {done.code}",
                why=(done.stderr or done.stdout).strip(),
            )
        results.append(json.loads(done.stdout)["data"])
    return results


def _count(pushed: list[dict[str, Any]], action: str) -> int:
    return sum(int(result["counts"][action]) for result in pushed)


def _kinds(pushed: list[dict[str, Any]]) -> str:
    kinds = [change["kind"] for result in pushed for change in result["changes"] if change["action"] == "create"]
    return ", ".join(count_of(kinds.count(kind), kind) for kind in dict.fromkeys(kinds))
