"""A trail's bucket, on moto."""

import gzip
import json
import uuid
from contextlib import closing

import pytest

from sightline_core.errors import SightlineError
from sightline_secops.events.inputs import cloudtrail_deliveries
from tests.secops.events.kit import START, Run, audit, call, delivery, lines
from tests.secops.events.test_following import Follower
from tests.support.servers.moto import CREDENTIALS

pytestmark = pytest.mark.slow


class Trail:
    """A bucket that is created when it is first written to."""

    def __init__(self, moto):
        from sightline_secops.events.inputs.s3 import _connect

        self.environ = {**CREDENTIALS, "AWS_ENDPOINT_URL": moto.url}
        self.client = _connect(self.environ)
        self.name = uuid.uuid4().hex
        self.url = f"s3://{self.name}"

    def create(self):
        self.client.create_bucket(Bucket=self.name, CreateBucketConfiguration={"LocationConstraint": "eu-west-1"})

    def put(self, key, content, **options):
        self.client.put_object(Bucket=self.name, Key=key, Body=content, **options)

    def deliver(self, second, **where):
        self.put(delivery(second, **where), gzip.compress(json.dumps({"Records": [call(second)]}).encode()))

    def read(self, prefix="", **options):
        return Run(self.url + prefix, environ=self.environ, **options)


@pytest.fixture
def trail(moto, monkeypatch):
    monkeypatch.setenv("AWS_EC2_METADATA_DISABLED", "true")
    made = Trail(moto)
    made.create()
    with closing(made.client):
        yield made


@pytest.fixture
def listings(monkeypatch):
    """The keys that listings have returned."""
    from botocore.client import BaseClient

    keys, send = [], BaseClient._make_api_call

    def record(client, operation, parameters):
        answer = send(client, operation, parameters)
        keys.extend(each["Key"] for each in answer.get("Contents", ()))
        return answer

    monkeypatch.setattr(BaseClient, "_make_api_call", record)
    return keys


def test_accounts_and_regions_are_merged_and_listed_incrementally(trail, listings, monkeypatch):
    """Even without a reorder buffer. A second run lists only recent keys, and finds a late delivery among them."""
    monkeypatch.setattr(cloudtrail_deliveries, "_PER_LANE", (3, 3))
    monkeypatch.setattr("sightline_secops.events.reorder_buffer.BUFFER_BYTES", 0)
    monkeypatch.setattr("sightline_secops.events.stream._BATCH", 1)
    lanes = [{}, {"region": "us-east-1"}, {"account": "444455556666"}]
    seconds = list(range(0, 30 * 6000, 6000))
    for index, second in enumerate(seconds):
        trail.deliver(second, **lanes[index % 3])
    trail.deliver(1, kind="CloudTrail-Digest")
    trail.put("AWSLogs/o-example/111122223333/elasticloadbalancing/a.log", b"not ours")
    first = trail.read()
    assert (first.ids, first.counts.late, first.counts.skipped, first.rejected) == (seconds, 0, 1, [])
    trail.deliver(seconds[-3] - 600)
    trail.deliver(200_000, region="ap-south-1")
    listings.clear()
    second = trail.read(saved=first.saved)
    assert (second.ids, second.counts.double) == ([seconds[-3] - 600, 200_000], 0)
    assert len(listings) == 3 * 3 + 3
    events, _, saved = first.saves[14]
    assert [each for each in trail.read(saved=saved).ids if each in seconds] == seconds[events:]


def test_since_lists_no_earlier_day(trail, listings):
    """A prefix may end anywhere in the tree."""
    for second in (0, 5 * 86400):
        trail.deliver(second)
    assert trail.read("/AWSLogs/", since=START + 4 * 86400).ids == [5 * 86400]
    assert delivery(0) not in listings
    assert trail.read("/" + delivery(0).rpartition("/")[0]).ids == trail.read("/" + delivery(0)).ids == [0]


def test_a_stream_is_listed_from_where_it_was_left(trail, listings, monkeypatch):
    monkeypatch.setattr(cloudtrail_deliveries, "_PER_LANE", (2, 2))
    keys = [f"eks/sightline-stream/2026/03/01/00/eks-1-2026-03-01-00-0{minute}-00-a" for minute in range(6)]
    for minute, key in enumerate(keys[:5]):
        trail.put(key, lines([audit(minute)]))
    first = trail.read("/eks/")
    trail.put(keys[5], lines([audit(5)]))
    listings.clear()
    assert first.ids + trail.read("/eks/", saved=first.saved).ids == list(range(6))
    assert listings == keys[3:]


def test_other_objects_are_read_like_files(trail):
    """A prefix does not match a longer name, and an archived object is reported."""
    trail.put("eks/b/000000.gz", gzip.compress(lines(map(audit, range(0, 2000, 2)))))
    trail.put("eks/a/000000", lines(map(audit, range(1, 2000, 2))))
    trail.put("eks/old", lines([audit(5000)]), StorageClass="GLACIER")
    trail.put("eks-test/a", lines([audit(6000)]))
    first = trail.read("/eks")
    assert first.ids == list(range(2000))
    assert [(each.origin, "InvalidObjectState" in each.reason) for each in first.rejected] == [
        (f"{trail.url}/eks/old", True)
    ]
    assert trail.read("/eks", saved=first.saved).ids == []


def test_following_outlasts_a_failure(trail):
    """At the start it is an error; later it is counted, and shown until the bucket is back."""
    with closing(Follower(trail.url, environ=trail.environ)) as follower:
        assert follower.poll(2) == []
        trail.client.delete_bucket(Bucket=trail.name)
        with pytest.raises(SightlineError, match="cannot read from S3") as raised:
            trail.read()
        assert "name of the bucket" in raised.value.help
        assert follower.poll(2) == []
        assert "NoSuchBucket" in follower.stream.problem
        trail.create()
        trail.deliver(0)
        assert (follower.poll(6), follower.stream.problem) == ([0], "")
        assert follower.stream.counts.errors > 0


def test_a_download_goes_on_after_its_connection_is_lost(trail, monkeypatch):
    """No byte is missed or repeated."""
    from botocore.exceptions import ResponseStreamingError
    from botocore.response import StreamingBody

    read = StreamingBody.read

    def fail_later(body, amt=None):
        if body.tell() > 300_000:
            raise ResponseStreamingError(error="closed")
        return read(body, amt)

    trail.put("log", lines(map(audit, range(2000))))
    monkeypatch.setattr(StreamingBody, "read", fail_later)
    run = trail.read()
    assert (run.ids, run.counts.read) == (list(range(2000)), 2000)
