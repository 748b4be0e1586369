"""With a key, hidden names stay apart for the detector, and still no secret leaves."""

import gzip
import json
from contextlib import closing
from functools import cache
from unittest.mock import Mock

import pytest

from sightline_core.cli import run
from sightline_core.errors import SightlineError
from sightline_vault.model.validation import problems
from sightline_vault.observability.audit import shipper
from sightline_vault.observability.audit.follower import Follower
from sightline_vault.observability.audit.scrubber import Scrubber
from sightline_vault.observability.audit.vocabulary import vocabulary
from tests.eks.operations.aws import use_credentials
from tests.vault.chart.clusters import HUB, hub
from tests.vault.observability.events import events, secrets

read_spec = cache(hub)


def make_scrubber(read_key=lambda: b"k" * 32):
    return Scrubber(vocabulary(read_spec(), read_key), ())


def make_event(user="alice", path="secret/data/payroll", method="userpass", **data):
    auth = {"display_name": f"{method}-{user}", "policies": ["finance"], "metadata": {"username": user}}
    request = {"operation": "update", "path": path, "data": data}
    return {"time": "2026-11-25T09:53:22Z", "type": "response", "auth": auth, "request": request}


def parse(event):
    pytest.importorskip("msgspec", reason="the extra `secops` is not in this environment")
    from sightline_secops.events.sources import vault

    return vault.parse(event, "log").event


def detect(event):
    return parse(make_scrubber().event(event))


def test_no_secret_leaves():
    scrubber, looked_for = make_scrubber(), secrets()
    for event in events(150, seed=4):
        text = json.dumps(scrubber.line(event.line))
        assert not [secret for secret in looked_for if secret in text]


def test_names_stay_apart_and_depend_on_the_key():
    alice, again, bob = map(detect, (make_event(), make_event("Alice"), make_event("bob", "secret/data/\ud800")))
    assert alice.actor == again.actor != bob.actor
    assert alice.target == again.target != bob.target
    assert make_scrubber().event(make_event()) != make_scrubber(lambda: b"j" * 32).event(make_event())


def test_a_token_that_is_named_after_a_person_is_not_that_person():
    assert detect(make_event(method="token")).actor == f"vault:token-{detect(make_event()).actor}"


@pytest.mark.parametrize(
    "event",
    [
        make_event(path="sys/policies/acl/finance"),
        make_event(path="auth/userpass/users/alice/policies", policies="admin"),
        make_event(path="auth/token/create", no_parent=True),
        make_event() | {"error": "2 errors occurred:\n\t* permission denied\n\t* invalid token\n\n"},
    ],
)
def test_the_marks_are_those_of_the_raw_log(event):
    event["request"]["mount_type"] = "userpass"
    assert detect(event).marks == parse(event).marks != ()


def test_a_short_key_is_refused_before_anything_is_shipped(tmp_path, capsys):
    (tmp_path / "key").write_text("short\n")
    options = [f"--hash-key={tmp_path / 'key'}", "--statsd=", "--once"]
    assert run(["vault", "audit-ship", str(HUB), str(tmp_path / "log"), *options]) == 2
    assert "openssl rand" in capsys.readouterr().err


def test_a_bucket_needs_a_file_to_copy():
    found = problems(hub(audit_bucket="logs", audit=read_spec().audit[1:]))
    assert "no audit log can be copied to `logs`" in [problem.message for problem in found]


def test_a_busy_log_is_sent_once_a_period_and_waits_for_its_key(tmp_path):
    log, line, sent, warnings = tmp_path / "log", json.dumps(make_event()) + "\n", [], []
    log.write_text(line)

    def send(records):
        sent.append(len(records))
        if len(sent) < 3:
            log.write_text(log.read_text() + line)

    def wait(_seconds):
        progress.append(sum(sent))
        return len(progress) == 3

    scrubber, progress = make_scrubber(cache(Mock(side_effect=[SightlineError("S3 is down"), b"k" * 32]))), []
    with closing(Follower(log, tmp_path / ".position")) as follower:
        copier = shipper.Shipper(log, follower, scrubber, Mock(send=send), Mock())
        shipper.run(copier, clock=lambda: 0, wait=wait, warn=warnings.append, rotate=lambda: None, period_s=60)
    assert (progress, sum(sent), len(warnings)) == ([0, 1, 2], 3, 1)


@pytest.mark.slow
def test_servers_share_the_key_in_the_bucket_and_lose_nothing_before_it_exists(tmp_path, monkeypatch, capsys):
    import boto3
    from moto import mock_aws

    def ship(server):
        (tmp_path / server).write_text(json.dumps(make_event()) + "\n")
        options = ["--to=s3://acme/vault/", "--hash-key=s3://acme/key", "--statsd=", "--once"]
        return run(["vault", "audit-ship", str(HUB), str(tmp_path / server), *options])

    use_credentials(monkeypatch, "123456789012")
    with mock_aws():
        assert ship("first") == 2
        assert "NoSuchBucket" in capsys.readouterr().err
        bucket = boto3.resource("s3", region_name="us-east-1").create_bucket(Bucket="acme")
        assert ship("first") == ship("second") == 0
        first, second = (gzip.decompress(item.get()["Body"].read()) for item in bucket.objects.filter(Prefix="vault/"))
    assert first == second
    assert b"secret/data/hash_" in first
