"""The first set: 20 faults and 10 harmless changes, model-labelled.

A harmless case is the ordinary operation that its report starts from, carried out without the defect.
"""

import socket
import threading
import time
from collections.abc import Generator
from typing import TYPE_CHECKING

from parcels import SIGN_IN, ZONES, Call
from record import case
from simulator import Failure, Simulation

if TYPE_CHECKING:
    from live import LiveSystem
    from live_service import Pod


@case(
    ["shop-db"], "GoCardless, Postgres migrations: a quick ALTER waited for a long read and blocked a table", live=True
)
def blocked_migration(system: LiveSystem) -> None:
    report = ("BEGIN", "SELECT * FROM orders LIMIT 1", "SELECT pg_sleep(61)", "COMMIT")
    threading.Thread(target=system.sql, args=report).start()
    time.sleep(0.5)
    system.sql("ALTER TABLE orders ADD COLUMN note text")


@case(["shop-db"], "Strava, July 2014: a primary key reached the largest signed integer", live=True)
def exhausted_key(system: LiveSystem) -> None:
    system.sql("SELECT setval('orders_id_seq', 2147483645)")


def history_with_early_return(pod: Pod) -> None:
    def _history(key: int) -> list:
        connection = pod.pool.getconn()
        statement = "SELECT id, total FROM orders WHERE customer = %s ORDER BY created DESC LIMIT 10"
        if rows := connection.execute(statement, [key]).fetchall():
            pod.pool.putconn(connection)
        return rows

    pod.routes["GET /orders/<int:key>"] = _history


@case(["orders"], "node-postgres issue 1777: unreleased connections emptied a production pool", live=True)
def leaked_connections(system: LiveSystem) -> None:
    system.release("orders", "1.9.0", history_with_early_return)


@case(["shop-db"], "Stripe, October 2015: an index was dropped before its replacement existed", live=True)
def dropped_index(system: LiveSystem) -> None:
    system.sql("DROP INDEX orders_customer")


@case(["shop-cache"], "Twilio, July 2013: the Redis primary came back as a read-only replica", live=True)
def read_only_cache(system: LiveSystem) -> None:
    with socket.create_server((f"{system.network}.5", 0)) as silent_primary:
        system.cache.replicaof(*silent_primary.getsockname())
        system.done.wait()


@case(["api.payments.example"], "PagerDuty: an outside provider failed along with its cloud region", live=True)
def failing_provider(system: LiveSystem) -> None:
    system.provider = lambda: (system.random.lognormvariate(0.6, 0.7), system.random.choice([200, 200, 503]))


def product_links(pod: Pod) -> None:
    def _product(key: int) -> list:
        return pod.call("GET", "catalog", f"/products/{key:,}" if key % 2 else f"/products/{key}")

    pod.routes["GET /products/<int:key>"] = _product


@case(["storefront"], "crates.io, July 2023: a release built wrong URLs for downloads", live=True)
def wrong_urls(system: LiveSystem) -> None:
    system.release("storefront", "1.8.1", product_links)


@case(["accounts", "shop-db"], "Travis CI: a password rotation did not reach every user of the password", live=True)
def incomplete_rotation(system: LiveSystem) -> None:
    disconnect = "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'accounts'"
    system.sql("ALTER USER accounts PASSWORD 'second'", disconnect)


@case(["node-3"], "Moonlight, 2019: pods were placed on a host that was failing", live=True)
def stalling_node(system: LiveSystem) -> None:
    processes = [pod.process for pod in system.pods if pod.node == "node-3"]
    while not system.done.wait(system.random.uniform(0.1, 0.6)):
        for process in processes:
            process.suspend()
        time.sleep(system.random.uniform(0.3, 1.5))
        for process in processes:
            process.resume()


@case(["shop-cache"], "Discord: the Redis primary dropped out while its host was migrated", live=True)
def pausing_cache(system: LiveSystem) -> None:
    while not system.done.is_set():
        system.cache.client_pause(system.random.randint(4000, 8000))
        system.done.wait(10)


@case([], "Etsy, 2012: the deployment of a small fix", live=True)
def small_release(system: LiveSystem) -> None:
    system.release("catalog", "1.8.1")


@case([], "GitHub, November 2021: a routine schema migration", live=True)
def online_migration(system: LiveSystem) -> None:
    system.sql("ALTER TABLE orders ADD COLUMN currency text", "CREATE INDEX CONCURRENTLY ON customers (name)")
    for customer in range(1, 56):
        system.sql(f"UPDATE orders SET currency = 'EUR' WHERE customer = {customer}")  # noqa: S608 - a number
        system.done.wait(1)


@case(["gateway"], "Cloudflare, July 2019: a new firewall rule backtracked and used up the CPU at the edge")
def expensive_rule(system: Simulation) -> None:
    system.configure("gateway", slowdown=200)


@case(["us-east-1b"], "Slack, January 2021: saturated network gateways dropped packets; here those of one zone")
def lossy_zone(system: Simulation) -> None:
    usual = system.network

    def network(caller: object, callee: object) -> float:
        crosses = (ZONES.get(caller.node) == "us-east-1b") != (ZONES.get(callee.node) == "us-east-1b")
        lost = crosses and system.random.random() < 0.2
        return usual(caller, callee) + lost * system.random.choice([0.2, 0.2, 0.2, 0.6, 1.4])

    system.network = network


@case(["addresses"], "Skyliner, January 2017: a library leaked memory until the service was unavailable")
def leaked_memory(system: Simulation) -> Generator:
    yield from system.replace(system.pods["addresses"], version="3.4.1")
    while True:
        yield 1
        for pod in list(system.pods["addresses"]):
            pod.megabytes += system.random.uniform(0, 16)
            pod.slowdown = 1 + max(0, pod.megabytes - 1100) / 14
            if pod.megabytes > 1600:
                pod.megabytes = 610
                pod.refusal = Failure("ConnectException", "Connection refused", None)
                system.later(15, lambda pod=pod: vars(pod).update(refusal=None))
                system.later(15, lambda pod=pod: system.log(pod, "INFO", "addresses 3.4.1 started"))


@case(["cache"], "Slack, February 2022: cache nodes were taken away, and the misses overloaded a database")
def emptied_cache(system: Simulation) -> Generator:
    system.configure("cache", hit_rate=0.1)
    while True:
        system.configure("cache", refusal=Failure("RedisConnectionException", "Connection closed by server", None))
        yield 3
        system.configure("cache", refusal=None)
        yield 45


@case(["t-1159"], "Google Filestore: one client flooded a shared API, and all customers were held up")
def flooding_tenant(system: Simulation) -> Generator:
    while True:
        system.request("POST /quotes", "t-1159")
        yield system.random.expovariate(14)


@case(["billing"], "Mozilla, May 2019: a certificate expired; here that of an internal service")
def expired_certificate(system: Simulation) -> None:
    message = "PKIX path validation failed: validity check failed"
    system.configure("billing", refusal=Failure("SSLHandshakeException", message, None))


@case(["notifier"], "Heroku, incident 2451: an upgraded dependency slowed task workers, and their queue grew")
def slow_workers(system: Simulation) -> Generator:
    def wait_for_lock(*_: object) -> Generator:
        yield system.random.uniform(7, 13)

    return system.replace(system.pods["notifier"], version="3.5.0", hook=wait_for_lock)


@case(["routing"], "Amazon S3, February 2017: a mistyped command removed too many servers")
def removed_servers(system: Simulation) -> None:
    del system.pods["routing"][1:]
    system.configure("routing", slowdown=1.7)  # the last pod now also holds the others' map regions


@case(["tracking"], "Cloudflare, October 2022: a partly rolled out release failed a small share of requests")
def partial_release(system: Simulation) -> Generator:
    def read_header(*_: object) -> Generator:
        yield 0.001
        return Failure("NullPointerException", "origin is null") if system.random.random() < 0.6 else None

    return system.replace(system.pods["tracking"][:2], version="3.5.0", hook=read_header)


@case(["shipments"], "Square, March 2017: a neighbouring service overloaded the authentication service")
def repeated_calls(system: Simulation) -> Generator:
    def verify_each_row(pod: object, _route: str, tenant: str, span: dict) -> Generator:
        checks = [system.spawn(system.call(pod, SIGN_IN, tenant, span)) for _ in range(system.random.randint(30, 70))]
        for check in checks:
            if not check.done:
                yield check

    return system.replace(system.pods["shipments"], version="3.5.0", hook=verify_each_row)


@case([], "Allegro, 2018: a marketing campaign brought more visitors; here new pods start")
def campaign(system: Simulation) -> Generator:
    system.rate *= 1.8
    yield 15
    for name in ("routing", "gateway"):
        for node in list(ZONES)[: len(system.pods[name])]:
            system.add_pod(system.pods[name][0], node=node)


@case([], "Amazon Kinesis, November 2020: servers were added to a front-end fleet")
def added_servers(system: Simulation) -> None:
    for node in ("node-4", "node-5", "node-6"):
        system.add_pod(system.pods["gateway"][0], node=node)


@case([], "Loveholidays, 2019: a cluster upgrade drained nodes")
def drained_node(system: Simulation) -> Generator:
    for pod in [pod for pods in system.pods.values() for pod in pods if pod.node == "node-2"]:
        yield from system.replace([pod], node="node-5")


@case([], "CCP Games, a long downtime of EVE Online: a patch brought a new logging channel")
def more_logging(system: Simulation) -> Generator:
    def warn(pod: object, _route: str, _tenant: str, span: dict) -> Generator:
        system.log(pod, "WARN", "setting tariff.legacy_zones is deprecated", span)
        yield 0.0001

    return system.replace(system.pods["rates"], version="3.5.0", hook=warn, span_names={"POST /quote": "Rates.quote"})


@case([], "Tarsnap: a batch job scanned the stored data for unused blocks")
def batch_job(system: Simulation) -> Generator:
    routes = {"POST /archive": (1.1, *[Call("events-db", "SELECT events")] * 8)}
    system.add_pod(system.pods["tracking"][0], name="archiver", routes=routes, megabytes=1400)
    while True:
        system.request("POST /archive", "internal", "archiver")
        yield 2


@case([], "Instapaper, 2017: the data moved to a new hosted database")
def moved_database(system: Simulation) -> Generator:
    system.add_pod(system.pods["events-db"][0], name="events-db-2")
    routes = {"GET /events": (0.012, Call("events-db-2", "SELECT events", 2))}
    return system.replace(system.pods["tracking"], routes=routes)


@case([], "Netflix, October 2012: traffic was moved out of one availability zone")
def evacuated_zone(system: Simulation) -> Generator:
    for pod in [pod for pods in system.pods.values() for pod in pods if ZONES.get(pod.node) == "us-east-1c"]:
        yield from system.replace([pod], node=system.random.choice(["node-1", "node-2", "node-4", "node-5"]))


@case([], "Flowdock, April 2020: customers' usage shifted suddenly; here within capacity")
def growing_customer(system: Simulation) -> Generator:
    while True:
        system.request(system.random.choice(["GET /track", "GET /track", "POST /shipments"]), "t-1125")
        yield system.random.expovariate(1)
