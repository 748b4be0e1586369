"""A small invented company with regular habits, and ways to run a detector over it."""

import random
from functools import cache

from sightline_secops.detection.detector import Detector
from sightline_secops.model.events import Event
from sightline_secops.model.settings import Settings

HOUR, DAY = 3600, 86400
START = 20_000 * DAY
SETTINGS = Settings()
SECRET = "secretsmanager:GetSecretValue"
READS = ("ec2:DescribeInstances", "s3:ListBuckets", "logs:FilterLogEvents")


def at(day, hour=12.0):
    return START + day * DAY + hour * HOUR


def act(time, actor, action, **changes):
    """Return an event of a developer (`user-N`) or a workload (`app-N`), from its usual network."""
    person = actor.startswith("user")
    usual = Event(
        time=time,
        source="cloudtrail",
        id=f"{actor}@{time}",
        actor=actor,
        kind="person" if person else "workload",
        group="developers" if person else "apps",
        action=action,
        writes=action not in {*READS, SECRET},
        outcome="ok",
        place="111122223333/eu-west-1",
        address="192.0.2.10" if person else "10.0.1.5",
    )
    return usual._replace(**changes)


@cache
def work(first, last):
    """Return the ordinary events of the days from `first` up to `last`."""
    events = []
    for day in range(first, last):
        rng = random.Random(day)
        for user in range(6):
            events += [act(at(day, rng.uniform(9, 17)), f"user-{user}", rng.choice(READS)) for _ in range(10)]
        for app in range(2):
            events += [
                act(at(day, hour + app / 2), f"app-{app}", SECRET, target=f"app-{app}/key-{hour % 3}")
                for hour in range(24)
            ]
    return tuple(sorted(events))


@cache
def _learn_a_week():
    detector = Detector(SETTINGS)
    detector.observe(work(0, 7))
    return detector.snapshot()


def resume(settings=SETTINGS, **options):
    """Return a detector that has seen days 0 to 6."""
    return Detector(settings, _learn_a_week(), **options)


def run(extra, *, days=1, feedback=(), detector=None):
    """Return the last revision of each incident of the days from 7 on, with `extra` among their events."""
    detector = detector or resume()
    revisions = detector.observe(sorted((*work(7, 7 + days), *extra)), feedback).incidents + detector.finish()
    return list({incident.id: incident for incident in revisions}.values())


def raised(incidents):
    return [incident for incident in incidents if incident.status == "raised"]


def break_in(day=7, actor="user-1"):
    """Return an attack with a stolen key."""
    actions = ("iam:ListUsers", "iam:CreateAccessKey", SECRET, "cloudtrail:StopLogging")
    return [
        act(at(day, 20) + 200 * step, actor, action, address="203.0.113.9", target=f"thing-{step}")
        for step, action in enumerate(actions)
    ]


def spray(accounts, address="203.0.113.77", **changes):
    return [
        act(at(7) + 20 * n, f"customer-{n}", "sign-in", source="sign-in", address=address, outcome="denied")._replace(
            **changes
        )
        for n in range(accounts)
    ]


def sign_ins(day, hour, count, *, outcome="ok", first=0):
    """Return sign-ins within an hour, each of another account and from another network."""
    return [
        act(
            at(day, hour) + 3000 * n / count,
            f"customer-{first + n}",
            "sign-in",
            source="sign-in",
            kind="person",
            outcome=outcome,
            address=f"240.{(first + n) // 250}.{(first + n) % 250}.1",
        )
        for n in range(count)
    ]


SHOP = [
    event
    for hour in range(30)
    for event in (*sign_ins(7, hour, 10, first=250 * hour), *sign_ins(7, hour, 1, outcome="denied", first=9000 + hour))
]
