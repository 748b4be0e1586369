"""The running shop, on which faults act, and the pipeline that changes it."""

import contextlib
import json
import secrets
import socket
import threading
import time
from collections.abc import Iterator
from dataclasses import dataclass, replace
from pathlib import Path

from installation import Installation
from observer import Observer
from processes import Address
from providers import MailHandler, Provider, Server
from stores import DATABASE, Postgres, Redis

from services import Build, Service, describe_shop
from sightline_core import atomic_files

FIRST_VERSIONS = {"web": "4.12.0", "worker": "2.31.0"}
PROVIDER_SECONDS = {"fraud": 0.04, "tax": 0.03, "crm": 0.06, "reviews": 0.07}
AUTHORS = ("amira", "jonas", "mei", "tomas")


@dataclass(frozen=True)
class Change:
    """A reported change. It began at `at`, users first met it at `live_at`, and it was complete at `done_at`."""

    kind: str
    service: str
    at: float
    live_at: float
    done_at: float
    version: str | None = None
    flag: str | None = None
    key: str | None = None


@dataclass
class Trigger:
    """The change that sets a fault off. `remedy` is filled in with the change that ends the fault."""

    change: Change
    remedy: Change | None = None
    is_undone: bool = True


def list_names(place: str, addresses: dict[str, Address]) -> list[str]:
    """Return the names by which spans know a service, a store or a third party."""
    if place in FIRST_VERSIONS:
        return [place]
    kinds = {"database": ["postgresql", DATABASE], "cache": ["redis"], "broker": ["redis"]}
    return [*kinds.get(place, []), addresses[place].host, str(addresses[place])]


class System:
    """Starts the shop, and leaves its end to `stack`. `patches` are in both services from the start."""

    def __init__(
        self,
        stack: contextlib.ExitStack,
        installation: Installation,
        observer: Observer,
        scratch: Path,
        patches: tuple[str, ...],
    ) -> None:
        addresses = observer.addresses
        logs = observer.logs
        self.observer = observer
        self.changes: list[Change] = []
        self._flags: set[str] = set()
        self._flags_file = scratch / "flags.json"
        self._flags_file.write_text("[]")
        self._versions = dict(FIRST_VERSIONS)
        # A change keeps its service until it is undone, so that no other release ends its fault early.
        self._pipelines = {name: threading.RLock() for name in FIRST_VERSIONS}

        self.providers = {}
        for name, seconds in PROVIDER_SECONDS.items():
            self.providers[name] = stack.enter_context(Provider(addresses[name], seconds))
        stack.enter_context(Server(addresses["mail"], MailHandler))

        template = installation.template
        self.database = Postgres(addresses["database"], scratch / "database", logs / "database.log", template)
        self.cache = Redis(installation.redis, addresses["cache"], logs / "cache.log")
        self.broker = Redis(installation.redis, addresses["broker"], logs / "broker.log")
        for store in (self.database, self.cache, self.broker):
            stack.callback(store.stop)
            store.start()
        with self.database.connect() as connection:
            connection.execute("UPDATE pretixapi_webhook SET target_url = %s", [f"{addresses['crm'].url}/orders"])

        listeners = {"web": stack.enter_context(socket.create_server((addresses["web"].host, addresses["web"].port)))}
        variables = describe_shop(addresses, scratch)
        self.services = {}
        for name, version in FIRST_VERSIONS.items():
            service = Service(
                name,
                Build(version, patches),
                installation=installation,
                variables=variables,
                listener=listeners.get(name),
                scratch=scratch,
                logs=logs,
            )
            self.services[name] = service
            stack.callback(service.stop)
            service.start(service.build)

    def release(self, service: str, *patches: str) -> Change:
        """Roll out the next version, with further patches."""
        with self._pipelines[service]:
            build = self.services[service].build
            version = self._take_version(service)
            return self._deploy(service, replace(build, version=version, patches=build.patches + patches))

    def configure(self, service: str, key: str, value: str) -> Change:
        """Restart a service with another value of a variable."""
        with self._pipelines[service]:
            build = self.services[service].build
            return self._reconfigure(service, key, replace(build, settings=build.settings | {key: value}))

    def set_flag(self, service: str, flag: str, *, on: bool = True) -> Change:
        """Switch a flag, which needs no restart."""
        if on:
            self._flags.add(flag)
            values = ["--previous=off", "--value=on"]
        else:
            self._flags.discard(flag)
            values = ["--previous=on", "--value=off"]
        atomic_files.write_text(self._flags_file, json.dumps(sorted(self._flags)))
        now = time.time()
        change = Change("flag", service, now, now, now, flag=flag)
        return self._report(change, "changed", f"--flag={flag}", f"--at={int(now)}", *values)

    @contextlib.contextmanager
    def released(self, service: str, patch: str, *, roll_back: bool = True) -> Iterator[Trigger]:
        """Release a patch for a while. Afterwards, roll back, or else release a newer version without it."""
        with self._pipelines[service]:
            good = self.services[service].build
            trigger = Trigger(self.release(service, patch), is_undone=roll_back)
            try:
                yield trigger
            finally:
                if roll_back:
                    trigger.remedy = self._deploy(service, good)
                else:
                    trigger.remedy = self._deploy(service, replace(good, version=self._take_version(service)))

    @contextlib.contextmanager
    def configured(self, service: str, key: str, value: str) -> Iterator[Trigger]:
        """Set a variable for a while."""
        with self._pipelines[service]:
            good = self.services[service].build
            trigger = Trigger(self.configure(service, key, value))
            try:
                yield trigger
            finally:
                trigger.remedy = self._reconfigure(service, key, good)

    @contextlib.contextmanager
    def flag_on(self, service: str, flag: str) -> Iterator[Trigger]:
        """Switch a flag on for a while."""
        trigger = Trigger(self.set_flag(service, flag))
        try:
            yield trigger
        finally:
            trigger.remedy = self.set_flag(service, flag, on=False)

    def _take_version(self, service: str) -> str:
        major, minor, _ = self._versions[service].split(".")
        self._versions[service] = f"{major}.{int(minor) + 1}.0"
        return self._versions[service]

    def _roll_out(self, service: str, build: Build) -> float:
        self.services[service].start(build)
        live_at = time.time()
        self.services[service].retire_old_instances()
        return live_at

    def _deploy(self, service: str, build: Build) -> Change:
        began = time.time()
        live_at = self._roll_out(service, build)
        change = Change("release", service, began, live_at, time.time(), version=build.version)
        return self._report(change, "deployed", f"--version={build.version}", f"--started-at={int(began)}")

    def _reconfigure(self, service: str, key: str, build: Build) -> Change:
        began = time.time()
        live_at = self._roll_out(service, build)
        change = Change("configuration", service, began, live_at, time.time(), key=key)
        return self._report(change, "changed", f"--configuration={key}", f"--at={int(began)}")

    def _report(self, change: Change, *arguments: str) -> Change:
        self.observer.report(*arguments, f"--service={change.service}", f"--author={secrets.choice(AUTHORS)}")
        self.changes.append(change)
        return change
