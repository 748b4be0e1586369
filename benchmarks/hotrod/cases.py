"""What a case consists of. Its times are seconds from the onset, in a recording of the full length."""

import hashlib
from collections.abc import Callable, Coroutine
from dataclasses import dataclass, field

BASELINE_SECONDS = 300
FAULT_SECONDS = 150


@dataclass(frozen=True)
class Change:
    """A release, flag, configuration or rise of traffic. A release gets its versions when it is made."""

    kind: str
    service: str
    name: str = ""
    value: str = ""
    previous: str = ""
    author: str = ""
    reported: bool = True


@dataclass(frozen=True)
class Case:
    """A fault, or a harmless change if it has no `causes`.

    At the time `begins`, `change` is announced, and `act` gets the `System` to carry it out. It may run until the end.
    `nearby` has harmless changes by their time. Of these, a release is rolled out, and the others are only reported.
    """

    act: Callable[..., Coroutine]
    nearby: dict[int, Change]
    causes: tuple[str, ...] = ()
    alert: str = ""
    change: Change | None = None
    begins: int = 0
    replicas: dict[str, int] = field(default_factory=dict)

    @property
    def id(self) -> str:
        """A name that says nothing about the case."""
        return hashlib.sha256(f"{self.act.__module__}.{self.act.__name__}".encode()).hexdigest()[:8]


def case(*causes: str, **fields: object) -> Callable[[Callable], Case]:
    """Make a case of a function. `causes` are the services that count as right."""
    return lambda act: Case(act, causes=causes, **fields)


def release(service: str, *, reported: bool = True) -> Change:
    return Change("release", service, author="deploy-bot", reported=reported)


def flag(service: str, name: str, value: str = "on", previous: str = "off") -> Change:
    return Change("flag", service, name, value, previous, "product-team")


def configuration(service: str, name: str, value: str, previous: str) -> Change:
    return Change("configuration", service, name, value, previous, "platform-team")


def traffic(service: str) -> Change:
    return Change("traffic", service, reported=False)
