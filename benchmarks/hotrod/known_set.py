"""Five faults and a harmless release, which may be read and used for tuning."""

import contextlib

from cases import case, flag, release, traffic
from proxy import Forward
from system import System


@case("frontend", alert="errors", change=release("frontend"), nearby={-140: release("route")})
async def release_with_wrong_port(system: System) -> None:
    await system.roll_out("frontend", f"--customer-service-port={system.reserve_closed_port()}")


@case("driver", alert="errors", change=release("driver"), nearby={-45: release("customer")})
async def release_that_never_starts(system: System) -> None:
    system.kill("driver")
    system.options["driver"].append("--otel-exporter=jaeger")  # HotROD no longer has this one, and exits
    with contextlib.suppress(ChildProcessError):
        await system.add_pod("driver")


@case("customer", alert="errors", change=flag("customer", "new-customer-lookup"), nearby={40: release("driver")})
async def flag_that_fails_half(system: System) -> None:
    async def ask_for_unknown_customer(request: bytes, forward: Forward) -> bytes:
        if system.random.random() < 0.5:
            request = request.replace(b"?customer=", b"?customer=9")
        return await forward(request)

    system.proxies["customer"].rule = ask_for_unknown_customer


@case("customer", "mysql", alert="latency", change=release("customer"), nearby={-20: release("route")})
async def release_with_slow_query(system: System) -> None:
    await system.roll_out("customer", "--fix-db-query-delay=1.2s")


@case("customer", "mysql", alert="latency", change=traffic("frontend"), nearby={-90: release("frontend")})
async def eightfold_traffic(system: System) -> None:
    system.rate *= 8


@case(change=release("driver"), nearby={-60: release("frontend")})
async def harmless_release(system: System) -> None:
    await system.roll_out("driver")
