"""The faults and the harmless changes of the second night. Reading this file ends its use as a blind test."""

import contextlib
import select
import signal
import threading
from collections.abc import Iterator

import psutil
from faults import HarmlessChange, fault, repeating
from system import System, Trigger

PATCHES = ("second_code:add_loyalty_points",)
HARMLESS_CHANGES = (
    HarmlessChange(-110, lambda system: system.release("worker")),
    HarmlessChange(290, lambda system: system.release("web")),
    HarmlessChange(545, lambda system: system.configure("worker", "PRETIX_MAIL_FROM", "tickets@example.com")),
    HarmlessChange(880, lambda system: system.release("worker")),
    HarmlessChange(1335, lambda system: system.release("web")),
)


@fault(at=0, seconds=100, symptom="errors", services=("worker",), place="worker")
def missing_booking_fee(system: System) -> Iterator[Trigger]:
    """A release of the worker knows the booking fee of only one event, and is rolled back."""
    with system.released("worker", "second_code:add_booking_fees") as trigger:
        yield trigger


@fault(at=140, seconds=100, symptom="latency", services=("web", "worker"), place="cache")
def stalling_cache(system: System) -> Iterator[None]:
    """The cache keeps blocking all clients for three seconds, as under a slow command."""

    def block(stopped: threading.Event) -> None:
        system.cache.run("CLIENT", "PAUSE", 3000, "ALL")
        stopped.wait(3)

    with repeating(block, pause_seconds=1.5):
        yield


@fault(at=330, seconds=140, symptom="errors", services=("web", "worker"), place="fraud")
def rate_limited(system: System) -> Iterator[None]:
    """The provider of fraud checks answers 429, because the shop's quota is used up."""
    with system.providers["fraud"].answering(status=429):
        yield


@fault(at=400, seconds=120, symptom="latency", services=("web",), place="web")
def closed_turnstile(system: System) -> Iterator[Trigger]:
    """In a release of web, the event's page waits for a semaphore without permits. It is rolled back."""
    with system.released("web", "second_code:add_waiting_room") as trigger:
        yield trigger


@fault(at=590, seconds=110, symptom="errors", services=("worker",), place="database")
def exhausted_ids(system: System) -> Iterator[None]:
    """The sequence for the IDs of cart positions has reached its maximum."""
    with system.database.connect() as connection:
        (sequence,) = connection.execute("SELECT pg_get_serial_sequence('pretixbase_cartposition', 'id')").fetchone()
        connection.execute(f"ALTER SEQUENCE {sequence} MAXVALUE {2**31 - 1}")
        connection.execute("SELECT setval(%s, %s)", [sequence, 2**31 - 1])
    yield
    system.database.run(f"ALTER SEQUENCE {sequence} NO MAXVALUE")


@fault(at=660, seconds=100, symptom="errors", services=("web",), place="web")
def flag_before_migration(system: System) -> Iterator[Trigger]:
    """A flag makes the event's page read a column that no migration has added yet, until it is switched off."""
    with system.flag_on("web", "loyalty-points") as trigger:
        yield trigger


@fault(at=910, seconds=120, symptom="latency", services=("worker",), place="crm")
def slow_webhook_receiver(system: System) -> Iterator[None]:
    """The receiver of the shop's webhooks takes over 20 seconds, which ties up the worker while carts wait."""
    with system.providers["crm"].answering(seconds=23):
        yield


@fault(at=1000, seconds=100, symptom="errors", services=("web", "worker"), place="web")
def tight_timeout(system: System) -> Iterator[Trigger]:
    """The timeout of fraud checks is set to 20 milliseconds instead of 20 seconds, and then set back."""
    with system.configured("web", "SHOP_FRAUD_TIMEOUT", "0.02") as trigger:
        yield trigger


@fault(at=1160, seconds=90, symptom="latency", services=("web", "worker"), place="database")
def starved_database(system: System) -> Iterator[None]:
    """The database's machine keeps stalling for three seconds, as under a noisy neighbour."""
    server = psutil.Process(system.database.process.child.pid)

    def stall(stopped: threading.Event) -> None:
        server.suspend()
        children = server.children()
        for child in children:
            with contextlib.suppress(psutil.NoSuchProcess):
                child.suspend()
        stopped.wait(3)
        for process in [*children, server]:
            with contextlib.suppress(psutil.NoSuchProcess):
                process.resume()

    with repeating(stall, pause_seconds=1.5):
        yield


@fault(at=1235, seconds=100, symptom="silence", services=("worker",), place="worker")
def misspelt_queue(system: System) -> Iterator[Trigger]:
    """The worker is set to a queue that nobody writes to, and then set back."""
    with system.configured("worker", "SHOP_QUEUES", "defaults") as trigger:
        yield trigger


@fault(at=1385, seconds=75, symptom="errors", services=("web", "worker"), place="database")
def stopped_database(system: System) -> Iterator[None]:
    """The database is down, and refuses connections."""
    system.database.stop()
    yield
    system.database.start()


@fault(at=1490, seconds=85, symptom="silence", services=("web", "worker"), place="web")
def killed_web(system: System) -> Iterator[None]:
    """The web service is killed, as for lack of memory, and nothing restarts it."""
    web = system.services["web"]

    def turn_away(_: threading.Event) -> None:
        while select.select([web.listener], [], [], 0)[0]:
            web.listener.accept()[0].close()

    web.processes[-1].stop(signal.SIGKILL)
    with repeating(turn_away, pause_seconds=0.1):
        yield
    web.restart_if_dead()
