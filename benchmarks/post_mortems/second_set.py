"""The second set: 20 faults and 10 harmless changes, model-labelled.

A harmless case is the ordinary operation that its report starts from, carried out without the defect.
"""

import contextlib
import os
import signal
import time
from collections.abc import Generator
from typing import TYPE_CHECKING

from parcels import ZONES, Call
from record import case
from simulator import Failure, Simulation

if TYPE_CHECKING:
    from live import LiveSystem
    from live_service import Pod


def throttle(system: LiveSystem, process_ids: list[int], pause: float, run: float) -> None:
    """Stop and continue processes in turn, for about `pause` and `run` seconds, until the case ends."""
    while not system.done.is_set():
        for action, seconds in ((signal.SIGSTOP, pause), (signal.SIGCONT, run)):
            for process_id in process_ids:
                with contextlib.suppress(ProcessLookupError):
                    os.kill(process_id, action)
            time.sleep(seconds * system.random.uniform(0.6, 1.4))


@case(["shop-cache"], "OutSmart, a status report: Redis reached its memory limit and rejected requests", live=True)
def full_cache(system: LiveSystem) -> None:
    system.cache.config_set("maxmemory", system.cache.info("memory")["used_memory"] // 2)


@case(["shop-db"], "Buildkite, August 2016: a database was downsized to save money and could not keep up", live=True)
def undersized_database(system: LiveSystem) -> None:
    listing = system.scratch / "backends"
    backends = "SELECT pid FROM pg_stat_activity WHERE usename IN ('accounts', 'catalog', 'orders')"
    system.sql(f"COPY ({backends}) TO '{listing}'")
    throttle(system, [int(word) for word in listing.read_text().split()], 0.7, 0.08)


def catalog_update(pod: Pod) -> None:
    lookup = pod.routes["GET /products/<int:key>"]

    def _product(key: int) -> list:
        return [{"name": name, "price": price} for name, price in lookup(key)]

    pod.routes["GET /products/<int:key>"] = _product


@case(["catalog"], "Knight Capital, 2012: deployed versions disagreed on what a message meant", live=True)
def changed_response(system: LiveSystem) -> None:
    system.release("catalog", "1.9.0", catalog_update)


@case(["shop-db"], "Stack Exchange, January 2017: a failure of the primary left the data read-only", live=True)
def read_only_database(system: LiveSystem) -> None:
    system.sql("ALTER SYSTEM SET default_transaction_read_only = on", "SELECT pg_reload_conf()")


@case(["carts"], "Monzo, October 2017: service discovery listed no endpoints for running services", live=True)
def missing_endpoints(system: LiveSystem) -> None:
    system.hosts["carts"] = []
    system.publish_hosts()


def client_settings(pod: Pod) -> None:
    pod.timeout = 2.5 / 30


@case(["orders"], "NASA, Mars Climate Orbiter: a number was read in the wrong unit; here a timeout", live=True)
def short_timeout(system: LiveSystem) -> None:
    system.release("orders", "1.8.1", client_settings)


@case(["accounts"], "Zalando, a 2018 talk on cluster failures: CPU limits throttled pods; here one", live=True)
def throttled_pod(system: LiveSystem) -> None:
    pod = next(pod for pod in system.pods if pod.service == "accounts")
    throttle(system, [pod.process.pid], 0.5, 0.03)


def orders_update(pod: Pod) -> None:
    recent = pod.routes["GET /orders/<int:key>"]

    def _history(key: int) -> list:
        statement = "SELECT customer, sum(total) FROM orders GROUP BY customer ORDER BY abs(customer - %s) LIMIT 5"
        return [*recent(key), *pod.query(statement, key)]

    pod.routes["GET /orders/<int:key>"] = _history


@case(["orders"], "Foursquare, October 2010: a common request read far more history than it needed", live=True)
def whole_history(system: LiveSystem) -> None:
    system.release("orders", "1.9.0", orders_update)


@case(["api.carrier.example"], "Shippo, August 2016: a postal carrier's API timed out, and label purchases failed")
def hanging_carrier(system: Simulation) -> None:
    def hang(*_: object) -> Generator:
        yield 20 if system.random.random() < 0.6 else 0

    system.configure("api.carrier.example", hook=hang, workers=1000)


@case(["broker"], "Productsup, a status report: an unstable Kafka cluster took only about half of the writes")
def unstable_broker(system: Simulation) -> Generator:
    def refuse(*_: object) -> Generator:
        yield system.random.uniform(0.2, 1.2)
        return Failure("NotEnoughReplicasException", "There are fewer in-sync replicas than required")

    while True:
        system.configure("broker", hook=refuse)
        yield system.random.uniform(20, 40)
        system.configure("broker", hook=None)
        yield system.random.uniform(15, 30)


@case(["node-4", "reindexer"], "Universe, 2017: a job that kept restarting used up a node's resources")
def greedy_job(system: Simulation) -> Generator:
    neighbours = [pod for pods in system.pods.values() for pod in pods if pod.node == "node-4"]
    job = system.add_pod(system.pods["tracking"][0], name="reindexer", node="node-4", cores=8, megabytes=5200)
    while True:
        job.busy += system.random.uniform(6.5, 7.8)
        for pod in neighbours:
            pod.slowdown = system.random.uniform(6, 11)
        yield 1


@case(["us-east-1c"], "Amazon, June 2016: a storm cut the power to one availability zone in Sydney")
def dark_zone(system: Simulation) -> None:
    system.pods["gateway"] = [pod for pod in system.pods["gateway"] if ZONES[pod.node] != "us-east-1c"]
    for pod in [pod for pods in system.pods.values() for pod in pods if ZONES.get(pod.node) == "us-east-1c"]:
        pod.refusal = Failure("NoRouteToHostException", "No route to host", None)
        pod.kind = "outside"  # it sends no more telemetry


@case(["addresses"], "Stack Exchange, July 2016: rare input made a regular expression very expensive")
def expensive_input(system: Simulation) -> None:
    def burn(pod: object) -> Generator:
        yield (seconds := system.random.uniform(3, 7))
        pod.busy += seconds

    def trim(pod: object, *_: object) -> Generator:
        if system.random.random() < 0.07:
            yield from system.hold(pod, "cores", burn(pod))

    system.configure("addresses", hook=trim)


@case(["tracking"], "Mailgun: a change sent the secondaries' queries to the primary database, and overloaded it")
def misdirected_reads(system: Simulation) -> Generator:
    system.pods["main-db"][0].routes["SELECT events"] = (3.6,)
    routes = {"GET /events": (0.012, Call("main-db", "SELECT events", 5))}
    return system.replace(system.pods["tracking"], version="3.4.1", routes=routes)


@case(["rates"], "Spotify, 2013: retries without backoff overwhelmed the service behind a caller")
def eager_retries(system: Simulation) -> Generator:
    *steps, plan = system.pods["rates"][0].routes["POST /quote"]
    routes = {"POST /quote": (*steps, plan._replace(timeout=0.3, retries=9))}
    return system.replace(system.pods["rates"], version="3.5.0", routes=routes)


@case(["routing"], "Cloudflare, January 2017: after a leap second, a negative duration made some lookups fail")
def negative_duration(system: Simulation) -> None:
    def pick_upstream(*_: object) -> Generator:
        yield 0.0001
        if system.random.random() < 0.15:
            return Failure("IllegalArgumentException", "bound must be positive")
        return None

    system.configure("routing", hook=pick_upstream)


@case(["auth"], "Google, December 2012: a bad configuration of a quota service made its clients fail")
def wrong_quota(system: Simulation) -> None:
    def check_quota(*_: object) -> Generator:
        yield 0.0005
        return Failure("QuotaException", "Request quota exceeded", 429) if system.random.random() < 0.5 else None

    for pod in system.pods["auth"]:
        system.log(pod, "INFO", "configuration reloaded")
    system.configure("auth", hook=check_quota)


@case(["events-db"], "Joyent, July 2015: queries waited for a lock behind PostgreSQL's wraparound maintenance")
def maintenance_lock(system: Simulation) -> Generator:
    def wait_for_lock(*_: object) -> Generator:
        yield max(0, released - system.now)

    released = system.now
    system.configure("events-db", hook=wait_for_lock)
    while True:
        released = system.now + system.random.uniform(8, 20)
        yield system.random.uniform(30, 50)


@case(["shipments"], "Toyota Connected, 2018: name lookups went wrong in containers built on Alpine")
def slow_lookups(system: Simulation) -> Generator:
    usual = system.network

    def network(caller: object, callee: object) -> float:
        looks_up = caller.version == "3.4.2" and callee.kind == "service" and callee.name != "gateway"
        return usual(caller, callee) + 0.8 * (looks_up and system.random.random() < 0.4)

    system.network = network
    return system.replace(system.pods["shipments"], version="3.4.2")


@case(["billing"], "vzaar, February 2017: a release from the wrong branch did not match the database")
def wrong_branch(system: Simulation) -> Generator:
    def check_columns(_pod: object, route: str, *_: object) -> Generator:
        yield 0
        if route == "SELECT invoice_lines":
            return Failure("PSQLException", 'ERROR: relation "invoice_lines" does not exist')
        return None

    system.pods["main-db"][0].routes["SELECT invoice_lines"] = (0.001,)
    system.configure("main-db", hook=check_columns)
    routes = system.pods["billing"][0].routes | {"GET /invoices": (0.03, Call("main-db", "SELECT invoice_lines"))}
    return system.replace(system.pods["billing"], version="4.0.0", routes=routes)


@case([], "Microsoft Azure, February 2012: new certificates were issued; here they are valid")
def renewed_certificates(system: Simulation) -> Generator:
    for name in ("auth", "billing", "labels", "gateway"):
        for pod in system.pods[name]:
            system.log(pod, "WARN", "certificate expires in 14 days, requesting a new one")
        yield from system.replace(system.pods[name])


@case([], "Stack Exchange, March 2015: a new feature was switched on for all users")
def new_feature(system: Simulation) -> Generator:
    routes = system.pods["gateway"][0].routes | {"GET /map": (0.006, Call("tracking", "GET /events", retries=1))}
    yield from system.replace(system.pods["gateway"], version="3.5.0", routes=routes)
    system.mix["GET /map"] = 40
    system.rate *= 1.4


@case([], "Reddit, August 2016: an autoscaler removed servers; here only spare ones")
def scaled_in(system: Simulation) -> Generator:
    for name in ("tracking", "shipments", "gateway", "rates"):
        system.log(system.pods[name].pop(), "INFO", "received SIGTERM, shutting down")
        yield 10


@case([], "Google: a scheduled job mailed everyone who was waiting for a message; here only once")
def reminder_mails(system: Simulation) -> Generator:
    for pod in system.pods["notifier"]:
        pod.routes["POST /reminders"] = (0.02, Call("main-db", "SELECT shipments"), Call("mail.example", "POST /send"))
    while True:
        system.request("POST /reminders", "internal", "notifier")
        yield 0.8


@case([], "Amazon, April 2011: traffic was shifted to another network for an upgrade")
def shifted_network(system: Simulation) -> None:
    usual = system.network

    def network(caller: object, callee: object) -> float:
        crosses = (ZONES.get(caller.node) == "us-east-1a") != (ZONES.get(callee.node) == "us-east-1a")
        return usual(caller, callee) + 0.0005 * crosses

    system.network = network


@case([], "Dropbox, January 2014: a scheduled upgrade of the machines' operating system")
def upgraded_machines(system: Simulation) -> Generator:
    for node, spare in (("node-1", "node-4"), ("node-3", "node-1"), ("node-6", "node-3")):
        for pod in [pod for pods in system.pods.values() for pod in pods if pod.node == node]:
            yield from system.replace([pod], node=spare)


@case([], "Google Compute Engine, incident 17007: a load balancer's configuration was rolled out in stages")
def staged_rollout(system: Simulation) -> Generator:
    first, *others = system.pods["gateway"]
    yield from system.replace([first], version="3.4.1", megabytes=260)
    yield 150
    yield from system.replace(others, version="3.4.1", megabytes=260)


@case([], "CircleCI, 2015: held-back requests arrived when GitHub recovered; here within capacity")
def returning_requests(system: Simulation) -> Generator:
    for _ in range(700):
        system.request("GET /track", system.random.choice(list(system.tenants)))
        yield system.random.expovariate(5)


@case([], "Gemfury, a status report: a release kept debugging data in Redis; here it fits")
def debugging_data(system: Simulation) -> Generator:
    note = Call("cache", "SET", 0.2, optional=True)
    routes = {route: (*steps, note, note) for route, steps in system.pods["shipments"][0].routes.items()}
    return system.replace(system.pods["shipments"], version="3.4.1", routes=routes, megabytes=640)


@case([], "GitLab, January 2017: a replica was copied afresh from the primary database")
def copied_replica(system: Simulation) -> None:
    system.configure("main-db", slowdown=1.3)
