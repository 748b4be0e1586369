"""Step 1: start the backend, Redis and six services."""

from sightline_demo import stack
from sightline_demo.context import RunContext
from sightline_demo.step_result import Check, StepResult
from sightline_demo.supervisor import RunningProcess

TITLE = "start the local backend and six services"
TIMEOUT_S = 60.0


def run(context: RunContext) -> StepResult:
    """Start all processes and wait until they are healthy."""
    if context.ports.moved:
        context.tell(f"ports in use, others chosen for: {', '.join(context.ports.moved)}")
    started = context.clock()
    for spec in stack.specs(context):
        context.supervisor.start(spec)

    def report(running: RunningProcess) -> None:
        context.note(f"{running.name:<11} healthy after {running.healthy_after_s:.1f} s")
        if running.name == stack.BACKEND:
            context.note(f"the console is at {context.ports.url('api')}/")

    context.supervisor.wait_healthy(TIMEOUT_S, on_healthy=report)
    took = context.clock() - started
    context.note(f"the shop is at {context.ports.url('storefront')}/")
    return StepResult(
        1,
        TITLE,
        (Check("backend and six services healthy", held=True, found=f"after {took:.1f} s"),),
        facts={
            "console": context.ports.url("api") + "/",
            "page": context.link("/demo"),
            "shop": context.ports.url("storefront") + "/",
            "telemetry": {name: context.options.mode_of(name) for name in stack.SERVICES},
            "healthy_after_s": round(took, 2),
        },
    )
