"""A small CloudTrail log with attacks, incidents, and the commands in this process."""

import json
import random
from dataclasses import replace
from pathlib import Path

from sightline_core.cli import run
from sightline_core.outputs.times import format_timestamp
from sightline_secops.model.incidents import Incident, Reason, Step

RULES = Path(__file__).parents[3] / "platform/secops/examples/sigma"
START = 1_750_000_000
ROUTINE = ("ec2:DescribeInstances", "s3:ListBuckets", "logs:DescribeLogGroups", "ecs:ListTasks")
ATTACK = ("iam:CreateAccessKey", "iam:AttachUserPolicy", "cloudtrail:StopLogging", "cloudtrail:DeleteTrail")


def record(moment, user, action, address="192.0.2.1"):
    service, name = action.split(":")
    identity = {"type": "IAMUser", "accountId": "111122223333", "arn": f"arn:aws:iam::111122223333:user/{user}"}
    return {
        "eventVersion": "1.08",
        "eventTime": format_timestamp(moment),
        "eventID": f"{moment}-{user}-{name}",
        "eventSource": f"{service}.amazonaws.com",
        "eventName": name,
        "awsRegion": "eu-west-1",
        "sourceIPAddress": address,
        "userIdentity": identity | {"userName": user},
        "recipientAccountId": "111122223333",
        "readOnly": action in ROUTINE,
    }


def routine(count, start=START, seconds=5 * 86400):
    rng = random.Random(1)
    moments = (start + number * seconds // count for number in range(count))
    return [record(moment, f"user-{rng.randrange(8)}", rng.choice(ROUTINE)) for moment in moments]


def attack(moment, user="user-1"):
    return [record(moment + step, user, action, "203.0.113.9") for step, action in enumerate(ATTACK)]


def write(path, records):
    """Append the records in order of time."""
    with path.open("a") as file:
        file.writelines(json.dumps(each) + "\n" for each in sorted(records, key=lambda each: each["eventTime"]))
    return path


def secops(capsys, *words):
    """Run a command; return the exit code, the output (its data with --json) and the messages."""
    code = run(["secops", *map(str, words)])
    out, err = capsys.readouterr()
    return code, json.loads(out)["data"] if "--json" in words else out, err


def incident(name="one", text="text", **changes):
    step = Step(START, START, "cloudtrail", text, text, "ok", 1, (text,), 1, text, text, text, (), (), None, True, 1, text, "")  # fmt: skip  # noqa: E501, FBT003 - any values
    reasons = (Reason("first-seen", text, text, 0.5),) * 3
    made = Incident(
        name, 1, "raised", "high", 9, text, "person", "", START, START, text, (), reasons, (), text, (step,), 1
    )
    return replace(made, **changes)
