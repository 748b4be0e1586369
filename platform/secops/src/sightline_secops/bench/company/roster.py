"""The people and programs of the company: when each is active, and from where.

Public addresses are drawn from the reserved block 240.0.0.0/4, so that none is anybody's.
"""

from dataclasses import dataclass
from random import Random

import numpy as np
from numpy.typing import NDArray

HOUR, DAY = 3600, 86400
PLATFORM = "platform"
TEAMS = (
    PLATFORM, "checkout", "catalog", "payments", "search", "fulfilment",
    "accounts", "pricing", "reviews", "marketing", "warehouse", "support",
)  # fmt: skip
REGIONS = ("eu-west-1", "us-east-1", "eu-central-1", "us-west-2", "ap-south-1", "ap-southeast-2", "sa-east-1")
PEOPLE = ("developer", "analyst", "operator", "security")
CONTROLLERS = ("replicaset", "endpointslice", "autoscaler", "garbage", "argocd", "cert-manager", "external-secrets")
AWS_SERVICES = ("autoscaling", "config", "backup", "lambda")

_UTC_OFFSETS = (1, 1, 1, -5, -5, -8, 5)
_SERVICES = ("api", "worker", "web", "consumer", "indexer", "gateway")


@dataclass(frozen=True, slots=True, eq=False)
class Actor:
    """A person or a program.

    Attributes:
        name: Unique in the company.
        role: One of `PEOPLE`, or `service`, `job`, `ci`, `controller`, `node`, `aws`, `scanner` or `customer`.
        team: One of `TEAMS`.
        presence: For each hour of the run, how active it is; about 1 while it works.
        addresses: All that it ever has.
        whereabouts: For each hour, the index of its address.
        replicas: It uses this many addresses at once, from that index on.
    """

    name: str
    role: str
    team: str
    presence: NDArray[np.float64]
    addresses: tuple[str, ...]
    whereabouts: NDArray[np.intp]
    replicas: int = 1


def draw_address(random: Random) -> str:
    """Return a public address of one of 60 providers, of which a few are large."""
    provider = int(60 * random.random() ** 2)
    return f"{240 + provider % 15}.{provider * 4}.{random.randrange(256)}.{random.randrange(1, 255)}"


def draw_pod_address(random: Random) -> str:
    """Return an address in the cluster's network."""
    return f"10.20.{random.randrange(48)}.{random.randrange(4, 255)}"


class ActorFactory:
    """Invents actors for a run of `days` from the time `start`."""

    def __init__(self, random: Random, start: float, days: int) -> None:
        self._random = random
        self._noise = np.random.default_rng(random.getrandbits(64))
        self._days = days
        self._hours = np.arange(days * 24)
        self._first_weekday = int(start // DAY + 3) % 7
        self._offices = {offset: draw_address(random) for offset in _UTC_OFFSETS}
        self._vpn = draw_address(random)
        self._numbers = random.sample(range(1, 1000), 999)
        self._shoppers = (1 + 0.6 * np.sin((self._hours - 11) * np.pi / 12)) * (1 + 0.01 * self._hours / 24)

    def create_all(self, teams: tuple[str, ...], customers: int) -> list[Actor]:
        """Return everybody."""
        actors = []
        for team in teams:
            roles = ["developer"] * self._random.randint(8, 14) + ["analyst"] * self._random.randint(0, 2)
            if team == PLATFORM:
                roles = ["operator"] * (3 + len(teams) // 2) + ["security"] * 3 + ["analyst"]
            offset = self._random.choice(_UTC_OFFSETS)
            actors += [self._create_person(role, team, offset, number) for number, role in enumerate(roles)]
            names = _SERVICES[: self._random.randint(3, len(_SERVICES))]
            actors += [self.start_program(f"{team}-{name}", "service", team) for name in names]
            actors += [self._schedule_job(f"{team}-{name}", team) for name in ("export", "cleanup")]
            actors.append(self._start_ci(team, offset))
        actors += [self.start_program(name, "controller", PLATFORM) for name in CONTROLLERS]
        actors += [self.start_program(f"node-{number}", "node", PLATFORM) for number in range(2 * len(teams))]
        actors += [self._schedule_job(name, PLATFORM, role="scanner") for name in ("posture-scanner", "backup-agent")]
        still = np.zeros_like(self._hours)
        actors += [
            Actor(name, "aws", PLATFORM, np.ones(len(still)), (f"{name}.amazonaws.com",), still)
            for name in AWS_SERVICES
        ]
        for number in range(customers):
            addresses = tuple(draw_address(self._random) for _ in range(self._random.randint(1, 3)))
            actors.append(
                Actor(f"customer-{number}", "customer", PLATFORM, self._shoppers, addresses, still, len(addresses))
            )
        return actors

    def start_program(self, name: str, role: str, team: str, since: int = 0) -> Actor:
        """Return a program that runs from the hour `since` on. A service gets new addresses whenever it is deployed."""
        replicas = self._random.randint(1, 3) if role == "service" else 1
        restarts = np.cumsum(self._noise.random(len(self._hours)) < (1 / 50 if role == "service" else 1 / 300))
        addresses = tuple(draw_pod_address(self._random) for _ in range((restarts[-1] + 1) * replicas))
        load = self._shoppers if role == "service" else 1.0
        bursts = np.where(self._noise.random(len(self._hours)) < 0.004, 5, 1)
        presence = load * bursts * self._noise.lognormal(0, 0.25, len(self._hours)) * (self._hours >= since)
        return Actor(name, role, team, presence, addresses, restarts * replicas, replicas)

    def _create_person(self, role: str, team: str, offset: int, number: int) -> Actor:
        random, days = self._random, self._days + 2
        offset = offset if random.random() < 0.75 else random.choice(_UTC_OFFSETS)
        addresses = [self._offices[offset], self._vpn, draw_address(random)]
        home, at_home = 2, random.random()
        trip = random.randrange(self._days) if random.random() < 0.1 else days
        holiday = random.randrange(-4, self._days) if random.random() < 0.15 else days
        joins = random.randrange(2, self._days) if random.random() < 0.05 and number > 1 else 0
        presence, whereabouts = np.zeros(days * 24), np.zeros(days * 24, dtype=np.intp)
        begins, diligence = random.randint(7, 10), random.lognormvariate(0, 0.7)
        for day in range(-1, days - 1):
            hours = slice((day + 1) * 24, (day + 2) * 24)
            if random.random() < 0.06 or trip <= day < trip + 4:
                addresses.append(draw_address(random))
                home = len(addresses) - 1
            away = trip <= day < trip + 3
            whereabouts[hours] = 1 if random.random() < 0.15 else home
            first = begins + random.randint(-1, 1) + (5 if away else 0)
            today = presence[hours]
            today[max(first - 1, 6) : 23] = 0.02
            if (self._first_weekday + day) % 7 < 5 or random.random() < 0.03:
                today[first : first + 9] = random.lognormvariate(0, 0.5)
                today[12] *= 0.4
                if not away and random.random() > at_home:
                    whereabouts[hours][first : first + 9] = 0
            on_call = (day // 7 + number) % 5 == 0 and role != "analyst"
            if on_call and random.random() < 0.2:
                today[random.randrange(24)] = 3
            absent = holiday <= day < holiday + 5 or (joins and day < joins)
            today *= 0 if absent else diligence
        local = self._hours + 24 + offset
        return Actor(f"user-{self._numbers.pop()}", role, team, presence[local], tuple(addresses), whereabouts[local])

    def _schedule_job(self, name: str, team: str, role: str = "job") -> Actor:
        day, hour = np.divmod(self._hours, 24)
        weekly = role == "job" and self._random.random() < 0.25
        runs = (hour == self._random.randrange(5)) & ((day % 7 == self._random.randrange(7)) | (not weekly))
        addresses = tuple(draw_pod_address(self._random) for _ in range(self._days))
        return Actor(name, role, team, runs.astype(np.float64), addresses, day)

    def _start_ci(self, team: str, offset: int) -> Actor:
        """Hosted runners have another address every time."""
        day, hour = np.divmod(self._hours + offset, 24)
        working = (hour >= 8) & (hour < 19) & ((self._first_weekday + day) % 7 < 5)
        addresses = tuple(
            f"255.{self._random.randrange(4)}.{self._random.randrange(256)}.{self._random.randrange(1, 255)}"
            for _ in range(len(self._hours) + 2)
        )
        return Actor(f"{team}-ci", "ci", team, np.where(working, 1.0, 0.04), addresses, self._hours, 2)
