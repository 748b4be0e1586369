"""How many audit events a second `sightline secops replay` reads and scores, and its memory at a million actors.

    python benchmarks/secops.py [--events 1000000] [--actors 1000000] [--people 20000] [--only-people] [--seed 1]

The events are the gzip files of `sightline secops bench generate`, of all four sources. The time is that of the whole
command by the clock, with its start and its saved state, so it needs two idle cores. The memory is the sum of the peaks
of both processes. Unpacking and parsing the JSON alone is measured beside it, because no detector is faster than that.
Real CloudTrail records are twice as long as those, so as many of 1.4 kB are measured, too.
Each of the actors is a role with its own address and key, and makes one call to AWS.
The people are copies of the company's employees after 14 days, because playing their days would take an hour. The
command loads them, reads a call of each, and saves them. So they share the company's groups, and have few open cases.
"""

import argparse
import gzip
import hashlib
import json
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any, NamedTuple

import msgspec

from sightline_core.garbage_collector import pause_collection
from sightline_secops.bench.generator import generate
from sightline_secops.detection.detector import Detector
from sightline_secops.detection.snapshots import read_state, write_state
from sightline_secops.model.settings import Settings
from sightline_secops.runtime.state import open_state

WANTED_PER_S, WANTED_MB, WANTED_PEOPLE_MB = 20_000, 512, 3000
CALLS_PER_HOUR, ROLES = 10_000, 500
# The command, which then tells what it and its second process took. From outside, only the larger peak can be seen.
MEASURED = """
import resource, sys
from sightline_core.cli import run
code = run(sys.argv[1:])
for usage in map(resource.getrusage, (resource.RUSAGE_SELF, resource.RUSAGE_CHILDREN)):
    print(usage.ru_utime + usage.ru_stime, usage.ru_maxrss * (1 if sys.platform == "darwin" else 1024) / 1e6)
sys.exit(code)
"""


class Cost(NamedTuple):
    """What a command took; its first process detects, and its second reads."""

    events: int
    wall_s: float
    detecting_cpu_s: float
    detecting_mb: float
    reading_cpu_s: float
    reading_mb: float

    @property
    def per_s(self) -> float:
        """Events a second, by the clock."""
        return self.events / self.wall_s

    @property
    def peak_mb(self) -> float:
        """At least the most that both held at once."""
        return self.detecting_mb + self.reading_mb

    def __str__(self) -> str:
        return (
            f"{self.events:,} events in {self.wall_s:.1f} s, {self.per_s:,.0f} a second, {self.peak_mb:.0f} MB\n"
            f"  reading: {self.reading_cpu_s:.1f} s of CPU, {self.reading_mb:.0f} MB; "
            f"detecting: {self.detecting_cpu_s:.1f} s of CPU, {self.detecting_mb:.0f} MB"
        )


def main() -> None:
    """Measure and print."""
    asked = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    asked.add_argument("--events", type=int, default=1_000_000)
    asked.add_argument("--actors", type=int, default=1_000_000)
    asked.add_argument("--seed", type=int, default=1)
    asked.add_argument("--people", type=int, default=20_000)
    asked.add_argument("--only-people", action="store_true")
    options = asked.parse_args()
    with tempfile.TemporaryDirectory() as name, pause_collection():
        _measure_people(Path(name), options.people, options.events, options.seed)
    if options.only_people:
        return
    with tempfile.TemporaryDirectory() as name:
        company, trail, crowd = (Path(name) / each for each in ("company", "trail", "crowd"))
        written = _run("bench", "generate", company, "--events", options.events, "--seed", options.seed)
        parse_s = _parse(company / "logs")
        speed = _run("replay", company / "logs", "--state", company / "state")
        print(f"the company: {speed}")
        print(f"the JSON alone: {speed.events / parse_s:,.0f} a second, {speed.wall_s / parse_s:.1f} times as many")
        _write_calls(trail / "logs", options.events, _whole_call)
        whole = _run("replay", trail / "logs", "--state", trail / "state")
        print(f"CloudTrail records of {len(msgspec.json.encode(_whole_call(1))) / 1000:.1f} kB: {whole}")
        _write_calls(crowd / "logs", options.actors, _call)
        memory = _run("replay", crowd / "logs", "--state", crowd / "state")
        print(f"a new actor in every event: {memory}")
    assert (speed.events, whole.events, memory.events) == (written.events, options.events, options.actors)
    slowest = min(speed.per_s, whole.per_s)
    print(f"the aim of {WANTED_PER_S:,} events a second is {'met' if slowest >= WANTED_PER_S else 'missed'}")
    assert memory.peak_mb <= WANTED_MB


def _measure_people(folder: Path, count: int, events: int, seed: int) -> None:
    detector = Detector(Settings())
    for batch in generate(seed, events=events, attacks=()).batches():
        detector.observe(batch)
    learned = read_state(detector.snapshot())
    memory = learned.memory
    employees = [profile for name, profile in memory.actors.items() if "@" in name]
    people = {f"arn:aws:iam::111122220000:user/{number}": employees[number % len(employees)] for number in range(count)}
    memory.actors |= people
    estimate = sum(map(memory.trim, people.values()))
    # The running estimate only grows, so sooner or later it reaches the limit, and the detector must make room.
    memory.size = Settings().max_profile_bytes + 1
    with open_state(folder, create=True) as state:
        state.write_snapshot("detector", write_state(learned))
    names, now = list(people), time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(learned.clock.time))
    usual = {"eventTime": now, "eventSource": "s3.amazonaws.com", "eventName": "GetObject"}
    _write_calls(
        folder / "logs", count, lambda number: _call(number) | usual | {"userIdentity": {"arn": names[number]}}
    )
    cost = _run("replay", folder / "logs", "--state", folder)
    print(f"{count:,} people: {cost}", flush=True)
    with open_state(folder) as state:
        saved = state.read_snapshot("detector") or b""
    kept = read_state(saved).memory.actors
    lost = sum(name not in kept or not kept[name].actions.keys() >= people[name].actions.keys() for name in names)
    print(f"  {lost} profiles lost; estimated at {estimate / 1e6:,.0f} MB; the snapshot has {len(saved) / 1e6:.0f} MB")
    assert not lost
    assert cost.peak_mb <= WANTED_PEOPLE_MB


def _run(*words: object) -> Cost:
    # A process inherits the peak of memory of the one that starts it, so a small shell stands in between.
    command = [
        "sh",
        "-c",
        '"$@"; exit',
        "sh",
        sys.executable,
        "-P",
        "-c",
        MEASURED,
        "secops",
        *map(str, words),
        "--json",
    ]
    began = time.monotonic()
    done = subprocess.run(command, stdout=subprocess.PIPE, check=False)
    wall_s = time.monotonic() - began
    assert done.returncode in {0, 1}, done.stdout
    output, *figures = done.stdout.rsplit(maxsplit=4)
    data = json.loads(output)["data"]
    return Cost(data.get("counts", data)["events"], wall_s, *map(float, figures))


def _parse(logs: Path) -> float:
    began = time.process_time()
    for file in logs.rglob("*.gz"):
        for line in gzip.decompress(file.read_bytes()).splitlines():
            msgspec.json.decode(line)
    return time.process_time() - began


def _write_calls(logs: Path, count: int, make: Callable[[int], object]) -> None:
    logs.mkdir(parents=True)
    for first in range(0, count, CALLS_PER_HOUR):
        records = [make(number) for number in range(first, min(first + CALLS_PER_HOUR, count))]
        (logs / f"{first:09}.json.gz").write_bytes(
            gzip.compress(msgspec.json.encode({"Records": records}), compresslevel=1)
        )


def _call(number: int) -> dict[str, Any]:
    """Every tenth call is a risky one, so that the detector also opens cases."""
    service, name = ("iam", "CreateAccessKey") if number % 10 == 0 else ("s3", "GetObject")
    return {
        "eventTime": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(1_772_409_600 + number * 3600 // CALLS_PER_HOUR)),
        "eventID": f"{number:032x}",
        "eventSource": f"{service}.amazonaws.com",
        "eventName": name,
        "awsRegion": "eu-west-1",
        "sourceIPAddress": f"240.{number >> 16 & 255}.{number >> 8 & 255}.{number & 255}",
        "userIdentity": {
            "type": "AssumedRole",
            "arn": f"arn:aws:sts::111122220000:assumed-role/role-{number}/session",
            "accountId": "111122220000",
            "accessKeyId": f"KEY{number:017}",
        },
        "requestParameters": {"bucketName" if service == "s3" else "userName": f"resource-{number}"},
    }


def _whole_call(number: int) -> dict[str, Any]:
    """Return a call of one of a few roles, with the other fields that CloudTrail writes."""
    call, role = _call(number % ROLES), f"role-{number % ROLES}"
    account, noise = call["userIdentity"]["accountId"], hashlib.sha512(str(number).encode()).hexdigest()
    issuer = {"type": "Role", "principalId": f"ROLE{number % ROLES:017}", "accountId": account, "userName": role}
    call["userIdentity"] |= {
        "principalId": f"{issuer['principalId']}:session",
        "sessionContext": {
            "sessionIssuer": {**issuer, "arn": f"arn:aws:iam::{account}:role/{role}"},
            "attributes": {"creationDate": call["eventTime"], "mfaAuthenticated": "false"},
        },
    }
    return {
        "eventVersion": "1.10",
        **call,
        "eventTime": _call(number)["eventTime"],
        "eventID": noise[:36],
        "requestID": noise[36:72],
        "userAgent": "Boto3/1.38.0 md/Botocore#1.38.0 ua/2.1 os/linux#6.1 md/arch#x86_64 lang/python#3.13.3",
        "responseElements": None,
        "additionalEventData": {"SignatureVersion": "SigV4", "bytesTransferredOut": number, "x-amz-id-2": noise[72:]},
        "resources": [{"accountId": account, "type": "AWS::S3::Bucket", "ARN": f"arn:aws:s3:::{role}"}],
        "readOnly": call["eventName"] == "GetObject",
        "eventType": "AwsApiCall",
        "managementEvent": False,
        "recipientAccountId": account,
        "eventCategory": "Data",
        "tlsDetails": {
            "tlsVersion": "TLSv1.3",
            "cipherSuite": "TLS_AES_128_GCM_SHA256",
            "clientProvidedHostHeader": f"{role}.s3.eu-west-1.amazonaws.com",
        },
    }


if __name__ == "__main__":
    main()
