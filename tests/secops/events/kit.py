"""Invented records in the forms that the vendors document, and a reader."""

import json
from datetime import UTC, datetime

from sightline_secops.events.stream import EventStream

START = 1_750_000_000
NOW = START + 400 * 86400
ACCOUNT = "111122223333"
USER = f"arn:aws:iam::{ACCOUNT}:user/user-17"


def stamp(second):
    return datetime.fromtimestamp(START + second, UTC).isoformat().replace("+00:00", "Z")


def call(number, second=None, **fields):
    """A CloudTrail record with the ID `number`."""
    return {
        "eventVersion": "1.09",
        "userIdentity": {"type": "IAMUser", "arn": USER, "accountId": ACCOUNT, "userName": "user-17"},
        "eventTime": stamp(number if second is None else second),
        "eventSource": "s3.amazonaws.com",
        "eventName": "GetBucketAcl",
        "awsRegion": "eu-west-1",
        "sourceIPAddress": "192.0.2.1",
        "requestParameters": {"bucketName": 'b"ü}],{'},
        "eventID": str(number),
        "recipientAccountId": ACCOUNT,
        **fields,
    }


def audit(number, stage="ResponseComplete", **fields):
    """A Kubernetes audit event."""
    return {
        "kind": "Event",
        "apiVersion": "audit.k8s.io/v1",
        "level": "Metadata",
        "auditID": str(number),
        "stage": stage,
        "requestURI": "/api/v1/namespaces/shop/secrets/db",
        "verb": "get",
        "user": {"username": "user-17", "groups": ["developers", "system:authenticated"]},
        "sourceIPs": ["192.0.2.1"],
        "objectRef": {"resource": "secrets", "namespace": "shop", "name": "db"},
        "responseStatus": {"code": 200},
        "requestReceivedTimestamp": stamp(number),
        **fields,
    }


def entry(number, kind="response", **fields):
    """An entry of Vault's audit log."""
    return {
        "time": stamp(number),
        "type": kind,
        "auth": {"display_name": "userpass-user-17", "metadata": {"username": "user-17"}, "policies": ["shop"]},
        "request": {"id": str(number), "operation": "read", "path": "kv/db", "mount_type": "kv", "mount_point": "kv/"},
        **fields,
    }


def attempt(number, **fields):
    """A sign-in in a service's log."""
    return {
        "timestamp": stamp(number + 0.5),
        "level": "info",
        "service": "storefront",
        "evt": {"category": "authentication", "outcome": "failure"},
        "usr": {"id": "user-17"},
        "network": {"client": {"ip": "192.0.2.1"}},
        **fields,
    }


def lines(records):
    return "".join(json.dumps(record) + "\n" for record in records).encode()


def delivery(second, account=ACCOUNT, region="eu-west-1", kind="CloudTrail"):
    """The key under which CloudTrail delivers a file."""
    time = datetime.fromtimestamp(START + second, UTC)
    name = f"{account}_{kind}_{region}_{time:%Y%m%dT%H%M}Z_a{second}.json.gz"
    return f"AWSLogs/o-example/{account}/{kind}/{region}/{time:%Y/%m/%d}/{name}"


class Run:
    """Reads inputs to their end, and checks that the counts add up after each batch."""

    def __init__(self, *inputs, **options):
        self.rejected, self.events, self.saves = [], [], []
        stream = EventStream(list(map(str, inputs)), reject=self.rejected.append, **{"clock": lambda: NOW, **options})
        self.counts = stream.counts
        for batch in stream.read():
            self.events += batch
            self.saves.append((len(self.events), len(self.rejected), stream.snapshot()))
            self._check()
        self._check()
        self.saved = stream.snapshot()
        self.ids = [int(event.id) if event.id.isdigit() else event.id for event in self.events]

    def _check(self):
        counts = self.counts
        parts = (counts.events, counts.waiting, counts.double, counts.paired, counts.skipped, counts.broken)
        assert counts.read == sum(parts)


def read(folder, content, **options):
    """Read bytes, or records as JSON lines."""
    (folder / "log").write_bytes(content if isinstance(content, bytes) else lines(content))
    return Run(folder / "log", **options)
