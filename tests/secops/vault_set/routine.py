"""What people and workloads do every day. `load` scales how often; at 1, it is about a thousand requests a day."""

import base64
from random import Random

from tests.secops.vault_set.company import (
    PEOPLE,
    POLICIES,
    SERVICES,
    SHARED_NAMES,
    TEAMS,
    WORKLOADS,
    Person,
    format_policy,
    list_secrets,
    make_value,
)
from tests.secops.vault_set.world import DAY, DAYS, HOUR, MINUTE, Activity, Client, World

PLAINTEXT = {"plaintext": base64.b64encode(b"invented").decode()}
LEAVER, LEAVES = "user-08", 7


def is_workday(day: float) -> bool:
    return day % 7 < 5


def schedule_routine(world: World, seed: int, load: float) -> None:
    """Schedule it all. Each activity has its own random numbers, so scenarios do not change the routine."""
    for name, person in PEOPLE.items():
        for day in range(LEAVES if name == LEAVER else DAYS):
            schedule_day(world, person, day, Random(f"{seed} {name} {day}"), load)
    for service in SERVICES:
        random = Random(f"{seed} {service}")
        world.schedule(random.uniform(0, HOUR), run_service(world, random, service, load))
    for job in (_handle_cards, _issue_certificates, _monitor, _deploy, _configure, _report, _back_up):
        random = Random(f"{seed} {job.__name__}")
        world.schedule(HOUR + random.uniform(0, 30 * MINUTE), job(world, random, load))


def schedule_day(world: World, person: Person, day: int, random: Random, load: float) -> None:
    if random.random() < (0.9 if is_workday(day) else 0.06) * load:
        world.schedule(day * DAY + (person.starts + random.uniform(0, 1.5)) * HOUR, _work(world, random, person))


def _work(world: World, random: Random, person: Person) -> Activity:
    address = person.office if random.random() < 0.6 else person.home
    while random.random() < 0.1:
        world.connect(address).attempt(f"auth/userpass/login/{person.name}", {"password": make_value()})
        yield random.uniform(4, 15)
    client = world.sessions[person.name] = world.log_in(person.name, address)
    client.call("auth/token/lookup-self")
    task = {"platform": _administer, "security": _review}.get(person.team, _develop)
    for _ in range(random.randint(2, 7)):
        yield random.uniform(1, 110) * MINUTE
        yield from task(client, random, person)


def _develop(client: Client, random: Random, person: Person) -> Activity:
    own = TEAMS.get(person.team, SERVICES)
    # Now and then, somebody tries another team's secret and is denied.
    service = random.choice(own if random.random() < 0.93 else SERVICES)
    stage = "production" if random.random() < (0.8 if person.team == "on-call" else 0.25) else "staging"
    if random.random() < 0.3:
        client.call("sys/internal/ui/mounts")
        for folder in ("", f"{stage}/", f"{stage}/{service}/"):
            client.list_keys(f"apps/metadata/{folder}")
            yield random.uniform(1, 8)
    for name in random.sample(list_secrets(service, stage), random.choice((1, 1, 1, 2, 3))):
        client.get_secret(name if random.random() < 0.95 else name[:-1])
        yield random.uniform(3, 60)
        if random.random() < (0.25 if stage == "staging" else 0.04):
            client.attempt(f"apps/data/{name}", {"data": {"value": make_value()}})


def _administer(client: Client, random: Random, _: Person) -> Activity:
    service = random.choice(SERVICES)
    secret = random.choice(list_secrets(service, "production"))
    tasks: list[list[tuple[str, object]]] = [
        [("sys/mounts", None), ("sys/auth", None)],
        [("sys/policies/acl?list=true", None), (f"sys/policies/acl/{service}", None)],
        [("auth/approle/role?list=true", None), (f"auth/approle/role/{service}", None)],
        [("sys/storage/raft/configuration", None), ("sys/storage/raft/autopilot/state", None)],
        [(f"apps/metadata/{secret}", None), (f"apps/data/{secret}", {"data": {"value": make_value()}})],
        [(f"sys/internal/ui/mounts/apps/{secret}", None), (f"apps/data/{secret}", None)],
        [(f"shared/{random.choice(SHARED_NAMES)}", None)],
        [(f"sys/policies/acl/{service}", None), (f"sys/policies/acl/{service}", format_policy(POLICIES[service]))],
        [("auth/token/create", {"policies": ["platform"], "ttl": "1h"})],
    ]
    for path, body in random.choices(tasks, (3, 3, 3, 2, 3, 4, 4, 1, 1))[0]:
        client.attempt(path, body)
        yield random.uniform(3, 90)


def _review(client: Client, random: Random, _: Person) -> Activity:
    folder = random.choice(("sys/policies/acl", "auth/approle/role", "auth/userpass/users"))
    if random.random() < 0.3:
        client.call("sys/audit")
    names = sorted(set(client.list_keys(folder)) - {"root"})
    for _step in range(3):
        yield random.uniform(10, 200)
        client.attempt(f"{folder}/{names[int(random.random() * len(names))]}")


def run_service(world: World, random: Random, service: str, load: float) -> Activity:
    """Log in, renew and read the secrets again, until a new pod at another address takes over."""
    network = WORKLOADS.get(service, "10.40.9.10").rpartition(".")[0]
    while True:
        client = world.sessions[service] = world.log_in(service, f"{network}.{random.randint(10, 60)}")
        for _ in range(random.randint(3, 5)):
            for name in list_secrets(service, "production")[:4]:
                client.attempt(f"apps/data/{name}")
            yield random.uniform(1.9, 2.1) * HOUR / load
            client.call("auth/token/renew-self", {})


def _handle_cards(world: World, random: Random, load: float) -> Activity:
    while True:
        client = world.borrow("payments")
        ciphertext = client.call("transit/encrypt/cards", PLAINTEXT)["data"]["ciphertext"]
        if random.random() < 0.6:
            yield random.uniform(1, 90)
            client.call("transit/decrypt/cards", {"ciphertext": ciphertext})
        busy = 8 <= world.now % DAY / HOUR < 22
        yield random.expovariate(load / ((9 if busy else 45) * MINUTE))


def _issue_certificates(world: World, random: Random, load: float) -> Activity:
    while True:
        client = world.sessions["cert-issuer"] = world.log_in("cert-issuer", WORKLOADS["cert-issuer"])
        for service in SERVICES:
            client.call("pki/issue/services", {"common_name": f"{service}.svc.example.com"})
            yield random.uniform(1, 5)
        yield 12 * HOUR / load


def _monitor(world: World, _: Random, load: float) -> Activity:
    while True:
        client = world.sessions["monitoring"] = world.log_in("monitoring", WORKLOADS["monitoring"])
        for _step in range(10):
            client.call("sys/storage/raft/autopilot/state")
            yield HOUR / load


def _wait_for_office_hours(world: World) -> Activity:
    while not (is_workday(world.now // DAY) and 8 <= world.now % DAY / HOUR < 18):
        yield 37 * MINUTE


def _deploy(world: World, random: Random, load: float) -> Activity:
    while True:
        yield from _wait_for_office_hours(world)
        service = random.choice(SERVICES)
        client = world.log_in("deploy", f"10.50.0.{random.randint(10, 13)}")
        for name in list_secrets(service, "staging")[:3]:
            client.attempt(f"apps/data/{name}")
        yield random.uniform(2, 6) * MINUTE
        client.attempt("shared/registry")
        client.call("transit/sign/releases", {"input": PLAINTEXT["plaintext"]})
        if random.random() < 0.4:
            client.call(f"auth/approle/role/{service}/secret-id", {})
        client.call("auth/token/revoke-self", {})
        yield random.expovariate(load / (80 * MINUTE))


def _configure(world: World, random: Random, load: float) -> Activity:
    """Plan and sometimes apply, with a child token, as Terraform's provider does."""
    while True:
        yield from _wait_for_office_hours(world)
        parent = world.log_in("terraform", WORKLOADS["terraform"])
        parent.call("auth/token/lookup-self")
        child = parent.call("auth/token/create", {"display_name": "terraform", "ttl": "20m"})["auth"]["client_token"]
        client = world.connect(parent.address, child)
        policies = [f"sys/policies/acl/{name}" for name in POLICIES]
        roles = [f"auth/approle/role/{name}" for name in WORKLOADS]
        for path in ("sys/mounts", "sys/auth", "pki/roles/services", "transit/keys/cards", *policies, *roles):
            client.attempt(path)
        if random.random() < 0.5:
            yield random.uniform(1, 9) * MINUTE
            name = random.choice((*SERVICES, *TEAMS))
            client.call(f"sys/policies/acl/{name}", format_policy(POLICIES[name]))
            client.call(f"auth/approle/role/{random.choice(SERVICES)}", {"token_ttl": "12h"})
        yield random.uniform(4, 12) * HOUR / load


def _report(world: World, _: Random, load: float) -> Activity:
    while True:
        client = world.log_in("reporting", WORKLOADS["reporting"])
        for service in SERVICES:
            client.attempt(f"apps/data/production/{service}/database")
        yield DAY / load


def _back_up(world: World, _: Random, load: float) -> Activity:
    while True:
        client = world.log_in("backup", WORKLOADS["backup"])
        assert client.attempt("sys/storage/raft/snapshot").ok
        client.call("auth/token/revoke-self", {})
        yield 12 * HOUR / load
