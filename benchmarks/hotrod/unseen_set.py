"""Twenty faults and eight harmless changes, labelled without sight of the analysis. Reading on ends the blind test."""

import asyncio
import re
import signal
import time

from cases import case, configuration, flag, release, traffic
from proxy import Forward, Pod, Rule, answer
from system import CUSTOMERS, System


async def throttle(pods: list[Pod], running: float, paused: float) -> None:
    """Let pods run and pause by turns, for so many seconds each, as a CPU quota or a busy collector of garbage does."""
    while True:
        for number, seconds in ((signal.SIGSTOP, paused), (signal.SIGCONT, running)):
            for pod in pods:
                pod.process.send_signal(number)
            await asyncio.sleep(seconds)


def delay(system: System, seconds: float) -> Rule:
    async def rule(request: bytes, forward: Forward) -> bytes:
        await asyncio.sleep(seconds * system.random.lognormvariate(0, 0.25))
        return await forward(request)

    return rule


def rewrite(pattern: bytes, new: bytes) -> Rule:
    return lambda request, forward: forward(re.sub(pattern, new, request))


# Faults after a reported release


@case("customer", alert="errors", change=release("customer"), nearby={-35: release("route")}, replicas={"customer": 2})
async def canary_misses_migrated_rows(system: System) -> None:
    """One pod of three has the new version, which looks customers up by a key that the database does not have yet."""
    canary = await system.add_pod("customer")
    system.proxies["customer"].pod_rules[canary] = rewrite(rb"\?customer=", b"?customer=10")


@case("driver", alert="errors", change=release("driver"), nearby={25: release("frontend")})
async def release_stalls_past_the_deadline(system: System) -> None:
    """Long pauses take most calls past the caller's deadline of one second."""
    await system.roll_out("driver")
    await throttle(system.proxies["driver"].pods, 0.04, 0.26)


@case("customer", alert="errors", change=release("customer"), nearby={-170: release("frontend")})
async def release_breaks_the_contract(system: System) -> None:
    """A field turns from a string into a number. The service answers 200, and its caller cannot read that."""

    async def with_numeric_id(request: bytes, forward: Forward) -> bytes:
        return re.sub(rb'"ID":"(\d+)"', rb'"ID": \1 ', await forward(request))

    await system.roll_out("customer")
    system.proxies["customer"].rule = with_numeric_id


@case(
    "frontend",
    alert="errors",
    change=release("frontend"),
    nearby={-75: release("driver"), -200: flag("customer", "loyalty-badge")},
)
async def caller_sends_malformed_ids(system: System) -> None:
    """The new caller formats half of the IDs wrongly, which the healthy callee refuses with 400."""
    await system.roll_out("frontend")
    system.proxies["customer"].rule = rewrite(rb"\?customer=([57])", rb"?customer=cus_\1")


@case("customer", alert="errors", change=release("customer"), begins=-130, nearby={-25: release("driver")})
async def leak_ends_in_a_crash_loop(system: System) -> None:
    """Two minutes after its release, the pod runs out of memory, and then again after each restart."""
    await system.roll_out("customer")
    name = system.proxies["customer"].pods[0].name
    for killed, restarted in ((0, 10), (35, 55), (80, 120), (140, 220)):
        await system.until(killed)
        system.kill("customer")
        await system.until(restarted)
        await system.add_pod("customer", name)


# Faults after a reported flag


@case("route", alert="latency", change=flag("route", "alternative-routes"), nearby={-50: release("customer")})
async def flag_triples_the_work(system: System) -> None:
    async def compute_three_routes(request: bytes, forward: Forward) -> bytes:
        await forward(request)
        await forward(request)
        return await forward(request)

    system.proxies["route"].rule = compute_three_routes


@case(
    "driver",
    alert="latency",
    change=flag("driver", "match-scoring-model", "v2", "v1"),
    begins=-20,
    nearby={70: release("route"), -10: flag("frontend", "winter-banner")},
)
async def flag_makes_matching_expensive(system: System) -> None:
    """The service sees the flag when its cache expires. It gets much slower, but stays within the deadline."""
    await system.until(0)
    await throttle(system.proxies["driver"].pods, 0.025, 0.085)


@case("frontend", alert="latency", change=flag("frontend", "request-profiling"), nearby={-110: release("route")})
async def flag_starves_the_caller(system: System) -> None:
    """All calls look slower to the caller, although no callee is."""
    await throttle(system.proxies["frontend"].pods, 0.015, 0.15)


# Faults after a reported change of configuration


@case(
    "frontend",
    alert="latency",
    change=configuration("frontend", "worker_pool_size", "1", "3"),
    nearby={-15: release("route")},
)
async def pool_too_small(system: System) -> None:
    await system.roll_out("frontend", "--fix-route-worker-pool-size=1")


@case(
    "route",
    alert="latency",
    change=configuration("route", "resources.limits.cpu", "100m", "1"),
    nearby={-240: release("route"), 45: release("customer")},
    replicas={"route": 2},
)
async def cpu_limit_too_low(system: System) -> None:
    await system.roll_out("route")
    await throttle(system.proxies["route"].pods, 0.015, 0.16)


@case(
    "customer",
    alert="errors",
    change=configuration("customer", "rate_limit.per_minute", "20", "2000"),
    nearby={-60: release("frontend")},
)
async def rate_limit_too_low(system: System) -> None:
    admitted = 0.0

    async def limit(request: bytes, forward: Forward) -> bytes:
        nonlocal admitted
        if time.time() - admitted < 3:
            return answer(429, "local_rate_limited")
        admitted = time.time()
        return await forward(request)

    system.proxies["customer"].rule = limit


@case(
    "frontend",
    alert="errors",
    change=configuration("frontend", "upstreams.profile", "consolidated", "default"),
    nearby={-95: release("driver")},
)
async def address_of_another_service(system: System) -> None:
    """The gRPC client gets the address of a live HTTP service."""
    await system.roll_out("frontend", f"--driver-service-port={system.proxies['route'].port}")


@case(
    "driver",
    alert="errors",
    change=configuration("driver", "network_policy.ingress", "same-namespace", "allow-all"),
    nearby={10: release("customer"), -150: configuration("route", "alert_channel", "maps-on-call", "maps")},
)
async def policy_drops_packets(system: System) -> None:
    system.proxies["driver"].rule = delay(system, 3600)


# Faults without a reported change


@case("route", alert="latency", nearby={-40: release("frontend")}, replicas={"route": 3})
async def noisy_neighbour_of_one_pod(system: System) -> None:
    await throttle(system.proxies["route"].pods[:1], 0.03, 0.45)


@case("mysql", "customer", alert="latency", nearby={-65: release("driver"), 100: release("route")})
async def database_degrades(system: System) -> None:
    """A volume runs out of burst credits. HotROD's database is inside `customer`, which restarts under its own name."""
    for seconds, milliseconds in ((0, 550), (30, 750), (70, 950)):
        await system.until(seconds)
        await system.roll_out("customer", f"--fix-db-query-delay={milliseconds}ms", keep_names=True)


@case("customer", "mysql", alert="latency", change=traffic("customer"), nearby={-30: release("route")})
async def batch_job_takes_the_connection(system: System) -> None:
    """An export without tracing reads customers with four workers. The users' traffic stays the same."""

    async def export() -> None:
        while True:
            await system.get("customer", f"/customer?customer={system.random.choice(CUSTOMERS)}")

    await asyncio.gather(*(export() for _ in range(4)))


@case("customer", alert="errors", nearby={-120: release("route"), 60: flag("frontend", "status-banner")})
async def process_hangs(system: System) -> None:
    """It still accepts connections, and the users give up."""
    system.proxies["customer"].pods[0].process.send_signal(signal.SIGSTOP)


@case("driver", alert="errors", nearby={-220: release("driver"), 30: release("route")})
async def connections_are_cut(system: System) -> None:
    """The node's table of connections is full, so a third of the calls lose theirs."""

    async def cut(request: bytes, forward: Forward) -> bytes:
        if system.random.random() < 0.35:
            raise ConnectionResetError
        return await forward(request)

    system.proxies["driver"].rule = cut


@case("route", alert="latency", nearby={15: release("driver")}, replicas={"route": 4})
async def dead_pod_stays_in_rotation(system: System) -> None:
    """A node is lost, and the mesh answers for its pod after a timeout."""

    async def time_out(_request: bytes, _forward: Forward) -> bytes:
        await asyncio.sleep(1)
        return answer(503, "upstream connect error")

    lost = system.proxies["route"].pods[0]
    system.proxies["route"].pod_rules[lost] = time_out
    lost.process.send_signal(signal.SIGSTOP)


@case("route", alert="latency", change=release("route", reported=False), nearby={-80: release("customer")})
async def release_past_the_pipeline(system: System) -> None:
    """A version that is deployed by hand checks each caller's token remotely, before its span starts."""
    await system.roll_out("route")
    system.proxies["route"].rule = delay(system, 0.13)


# Harmless changes


@case(change=release("customer"), nearby={55: release("frontend")})
async def faster_query(system: System) -> None:
    await system.roll_out("customer", "--fix-db-query-delay=180ms")


@case(change=release("route"), nearby={-100: release("driver")}, replicas={"route": 2})
async def canary_is_promoted(system: System) -> None:
    old = list(system.proxies["route"].pods)
    for seconds, pod in zip((0, 80), old, strict=True):
        await system.until(seconds)
        await system.add_pod("route")
        system.retire("route", pod)


@case(change=configuration("customer", "replicas", "3", "1"), nearby={-30: release("route")})
async def scale_out(system: System) -> None:
    await system.add_pod("customer")
    await system.add_pod("customer")


@case(change=configuration("frontend", "worker_pool_size", "5", "3"), nearby={20: release("driver")})
async def larger_pool(system: System) -> None:
    await system.roll_out("frontend", "--fix-route-worker-pool-size=5")


@case(change=flag("customer", "verify-caller-identity"), nearby={-15: release("frontend")})
async def flag_costs_milliseconds(system: System) -> None:
    system.proxies["customer"].rule = delay(system, 0.012)


@case(change=traffic("frontend"), nearby={-55: release("customer"), 35: flag("driver", "show-vehicle-colour")})
async def busier_hour(system: System) -> None:
    system.rate *= 1.7


@case(nearby={-180: release("customer")})
async def node_is_drained(system: System) -> None:
    for seconds, service in ((0, "driver"), (10, "route"), (20, "frontend"), (30, "customer")):
        await system.until(seconds)
        await system.roll_out(service)


@case(change=configuration("frontend", "probe.path", "/config", "none"), nearby={90: release("route")})
async def new_probe(system: System) -> None:
    """Many fast requests join the users' slow ones."""
    while True:
        await system.get("frontend", "/config")
        await asyncio.sleep(3)
