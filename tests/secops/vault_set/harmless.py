"""Honest work that happens once and looks unusual. An alert on it is a false one, but an understandable one."""

from random import Random

from tests.secops.vault_set.company import (
    PEOPLE,
    READ,
    SERVICES,
    Person,
    add_role,
    allow_secrets,
    describe_user,
    format_policy,
    list_secrets,
    make_value,
)
from tests.secops.vault_set.routine import LEAVER, LEAVES, run_service, schedule_day
from tests.secops.vault_set.scenario import Scenario, collect_into
from tests.secops.vault_set.world import DAYS, HOUR, MINUTE, Activity, World

HARMLESS: list[Scenario] = []
harmless = collect_into(HARMLESS)


@harmless(day=1, hour=11)
def yearly_key_rotation(world: World, _: Random) -> Activity:
    """An administrator rotates the key for cards and Vault's own encryption key."""
    client = world.log_in("user-01", PEOPLE["user-01"].office)
    for path in ("transit/keys/cards/rotate", "sys/rotate"):
        yield 2 * MINUTE
        client.call(path, {})


@harmless(day=3, hour=9.5)
def new_colleague(world: World, random: Random) -> Activity:
    """An administrator creates a user, who sets a password and looks around, also where that is denied."""
    person = Person("user-18", "shop", "10.20.1.28", "10.30.0.28", 9)
    passwords = world.credentials.passwords
    passwords[person.name] = make_value()
    administrator = world.log_in("user-02", PEOPLE["user-02"].office)
    administrator.call(f"auth/userpass/users/{person.name}", describe_user(person, passwords[person.name]))
    yield HOUR
    client = world.log_in(person.name, person.office)
    passwords[person.name] = make_value()
    client.call(f"auth/userpass/users/{person.name}/password", {"password": passwords[person.name]})
    for folder in ("", "staging/", "staging/cart/", "staging/orders/", "production/", "production/payments/"):
        yield random.uniform(5, 40)
        client.list_keys(f"apps/metadata/{folder}")
    for day in range(4, DAYS):
        schedule_day(world, person, day, random, 1)


@harmless(day=4, hour=13)
def new_service(world: World, random: Random) -> Activity:
    """An administrator adds a policy, a role and secrets for a new service, which then starts."""
    client = world.log_in("user-03", PEOPLE["user-03"].office)
    client.call("sys/policies/acl/search", format_policy(allow_secrets("production/search/*", READ)))
    yield MINUTE
    world.credentials.approles["search"] = add_role(client.call, "search", "search")
    for name in list_secrets("search", "production"):
        yield random.uniform(10, 50)
        client.call(f"apps/data/{name}", {"data": {"value": make_value()}})
    world.schedule(world.now + 20 * MINUTE, run_service(world, random, "search", 1))


@harmless(day=5, hour=3.2)
def night_call(world: World, random: Random) -> Activity:
    """Somebody on call is paged on Saturday night, and reads a few production secrets from home."""
    client = world.log_in("user-16", PEOPLE["user-16"].home)
    for name in ("orders/database", "orders/queue", "payments/database"):
        yield random.uniform(1, 6) * MINUTE
        client.get_secret(f"production/{name}")


@harmless(day=6, hour=15)
def stale_token(world: World, _: Random) -> Activity:
    """A pod keeps retrying with a token that is no longer valid, until it is restarted."""
    client = world.log_in("catalog", "10.40.2.61")
    client.call("auth/token/revoke-self", {})
    for _step in range(30):
        yield MINUTE
        client.attempt("apps/data/production/catalog/database")


@harmless(day=LEAVES, hour=10)
def colleague_leaves(world: World, random: Random) -> Activity:
    """An administrator deletes a user who has left, and replaces the secrets that the user knew."""
    client = world.log_in("user-02", PEOPLE["user-02"].office)
    client.call(f"auth/userpass/users/{LEAVER}", method="DELETE")
    for name in (name for service in SERVICES[:3] for name in list_secrets(service, "production")[:4]):
        yield random.uniform(10, 60)
        client.call(f"apps/data/{name}", {"data": {"value": make_value()}})


@harmless(day=8, hour=19)
def business_trip(world: World, random: Random) -> Activity:
    """A developer works from a hotel in the evening."""
    client = world.log_in("user-10", "203.0.113.140")
    for name in list_secrets("orders", "staging")[:2]:
        yield random.uniform(1, 9) * MINUTE
        client.get_secret(name)


@harmless(day=9, hour=8.5)
def forgotten_password(world: World, random: Random) -> Activity:
    """A developer fails to log in six times, and an administrator sets a new password."""
    for _ in range(6):
        world.connect(PEOPLE["user-13"].office).attempt("auth/userpass/login/user-13", {"password": make_value()})
        yield random.uniform(5, 40)
    yield 20 * MINUTE
    world.credentials.passwords["user-13"] = password = make_value()
    administrator = world.log_in("user-01", PEOPLE["user-01"].office)
    administrator.call("auth/userpass/users/user-13/password", {"password": password})
    yield 3 * MINUTE
    world.log_in("user-13", PEOPLE["user-13"].office)
