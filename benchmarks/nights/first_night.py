"""The faults and the harmless changes of the first night."""

import contextlib
import signal
import threading
from collections.abc import Iterator

import psycopg
from faults import HarmlessChange, fault, repeating
from stores import DATABASE
from system import System, Trigger

PATCHES = ("first_code:add_reviews",)
HARMLESS_CHANGES = (
    HarmlessChange(-150, lambda system: system.release("web")),
    HarmlessChange(320, lambda system: system.release("web")),
    HarmlessChange(490, lambda system: system.release("worker")),
    HarmlessChange(1010, lambda system: system.set_flag("web", "new-footer")),
    HarmlessChange(1290, lambda system: system.release("web")),
)


@fault(at=0, seconds=100, symptom="latency", services=("web", "worker"), place="database")
def locked_table(system: System) -> Iterator[None]:
    """A backfill locks the table of products for four seconds with each batch."""

    def run_batch(stopped: threading.Event) -> None:
        with system.database.connect() as connection, connection.transaction():
            connection.execute("LOCK TABLE pretixbase_item")
            stopped.wait(4)

    with repeating(run_batch, pause_seconds=2):
        yield


@fault(at=170, seconds=90, symptom="errors", services=("web",), place="web")
def broken_event_page(system: System) -> Iterator[Trigger]:
    """A release of web computes with a date that is not set, and is rolled back."""
    with system.released("web", "first_code:add_countdown") as trigger:
        yield trigger


@fault(at=350, seconds=150, symptom="latency", services=("web",), place="fraud")
def slow_fraud_check(system: System) -> Iterator[None]:
    """The provider of fraud checks takes three seconds to answer."""
    with system.providers["fraud"].answering(seconds=3):
        yield


@fault(at=420, seconds=150, symptom="errors", services=("worker",), place="tax")
def failing_tax_provider(system: System) -> Iterator[None]:
    """The provider of tax rates answers 503, so no cart is filled."""
    with system.providers["tax"].answering(status=503):
        yield


@fault(at=620, seconds=80, symptom="errors", services=("web", "worker"), place="cache")
def stopped_cache(system: System) -> Iterator[None]:
    """The cache is down, and refuses connections."""
    system.cache.stop()
    yield
    system.cache.start()


@fault(at=730, seconds=130, symptom="latency", services=("web",), place="web")
def reviews_one_by_one(system: System) -> Iterator[Trigger]:
    """A flag makes the event's page load 30 reviews in turn from a healthy provider, until it is switched off."""
    with system.flag_on("web", "show-reviews") as trigger:
        yield trigger


@fault(at=805, seconds=110, symptom="silence", services=("worker",), place="worker")
def frozen_worker(system: System) -> Iterator[None]:
    """The worker hangs, and takes no tasks."""
    process = system.services["worker"].processes[-1]
    process.signal_group(signal.SIGSTOP)
    yield
    process.signal_group(signal.SIGCONT)


@fault(at=1030, seconds=80, symptom="errors", services=("web", "worker"), place="database")
def no_free_connections(system: System) -> Iterator[None]:
    """After the database has dropped its clients, a reporting job that leaks connections takes all of them."""
    with contextlib.ExitStack() as leaked:
        administrator = leaked.enter_context(system.database.connect())
        administrator.execute("DROP ROLE IF EXISTS reports")
        administrator.execute(f"CREATE ROLE reports LOGIN PASSWORD '{DATABASE}'")

        def leak(_: threading.Event | None = None) -> None:
            with contextlib.suppress(psycopg.OperationalError):
                while True:
                    leaked.enter_context(system.database.connect("reports"))

        leak()
        with repeating(leak, pause_seconds=0.2):
            system.database.drop_clients()
            yield


@fault(at=1140, seconds=100, symptom="latency", services=("worker",), place="worker")
def waiting_for_holds(system: System) -> Iterator[Trigger]:
    """A release of the worker polls with growing pauses for a key that nobody sets. A newer release mends it."""
    with system.released("worker", "first_code:add_seat_holds", roll_back=False) as trigger:
        yield trigger


@fault(at=1220, seconds=90, symptom="errors", services=("web", "worker"), place="database")
def read_only_database(system: System) -> Iterator[None]:
    """The database refuses writes, as after a failover to a replica."""
    system.database.run("ALTER SYSTEM SET default_transaction_read_only = on", "SELECT pg_reload_conf()")
    yield
    system.database.run("ALTER SYSTEM RESET default_transaction_read_only", "SELECT pg_reload_conf()")


@fault(at=1360, seconds=80, symptom="errors", services=("worker",), place="worker")
def wrong_password(system: System) -> Iterator[Trigger]:
    """The worker is given a wrong password for the database, and then the old one again."""
    with system.configured("worker", "PRETIX_DATABASE_PASSWORD", "rotated-too-early") as trigger:
        yield trigger


@fault(at=1490, seconds=80, symptom="errors", services=("web", "worker"), place="broker")
def full_broker(system: System) -> Iterator[None]:
    """The broker has reached its limit of memory, and refuses new tasks."""
    system.broker.run("CONFIG", "SET", "maxmemory", "500kb")
    yield
    system.broker.run("CONFIG", "SET", "maxmemory", "0")
    system.services["worker"].restart_if_dead()
