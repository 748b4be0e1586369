"""The fields of events, for each source."""

import contextlib
import copy

import msgspec
import pytest

from sightline_secops.events.parser import parse_record
from sightline_secops.model.events import MAX_TEXT, Event
from tests.secops.events.kit import ACCOUNT, START, USER, attempt, audit, call, entry

CONSOLE = {"eventSource": "signin.amazonaws.com", "eventName": "ConsoleLogin"}
CASES = [
    (
        call(0),
        {"time": START, "actor": USER, "action": "s3:GetBucketAcl", "writes": False, "place": f"{ACCOUNT}/eu-west-1"},
    ),
    (
        call(0, eventSource="lambda.amazonaws.com", eventName="AddPermission20150331v2"),
        {"action": "lambda:AddPermission", "writes": True},
    ),
    (call(0, readOnly="false"), {"writes": True}),
    (call(0, errorCode="Client.UnauthorizedOperation"), {"outcome": "denied"}),
    (call(0, errorCode="Client.RequestLimitExceeded"), {"outcome": "throttled"}),
    (call(0, errorCode="NoSuchBucket"), {"outcome": "failed"}),
    (call(0, **CONSOLE, responseElements={"ConsoleLogin": "Failure"}), {"outcome": "denied"}),
    (call(0, requestParameters={"instancesSet": {"items": [{"instanceId": "i-1"}]}}), {"target": "i-1"}),
    (call(0, requestParameters={"clientRequestId": "x", "vaultName": "v"}), {"target": "v"}),
    (call(0, requestParameters=None, resources=[{"ARN": "arn:x"}]), {"target": "arn:x"}),
    (call(0, eventTime="2025-06-15T17:06:40+02:00"), {"time": START}),
    (call(0, eventTime="2025-06-15 15:06:40.000"), {"time": START}),
    (audit(0), {"time": START, "actor": "user-17", "group": "developers", "action": "get secrets", "place": "shop"}),
    (audit(0, sourceIPs=["10.0.0.1", "192.0.2.9"]), {"address": "192.0.2.9"}),
    (audit(0, objectRef={"resource": "pods", "subresource": "exec"}), {"action": "create pods/exec", "writes": True}),
    (audit(0, objectRef={"resource": "secrets", "apiGroup": "example.com"}), {"action": "get secrets.example.com"}),
    (audit(0, objectRef=None, requestURI="/chosen?x"), {"action": "get /*", "target": "/chosen"}),
    (audit(0, responseStatus={"code": 403}), {"outcome": "denied"}),
    (entry(0), {"time": START, "actor": "user-17", "action": "read kv/*", "target": "kv/db", "place": "kv/"}),
    (entry(0, error="1 error occurred:\n\t* permission denied\n\n"), {"outcome": "denied"}),
    (entry(0, error="unsupported path"), {"outcome": "failed"}),
    (attempt(0), {"time": START + 0.5, "actor": "user-17", "outcome": "denied", "address": "192.0.2.1"}),
    (
        attempt(0, timestamp=START * 1000, **{"evt.outcome": "SUCCESS", "usr.id": 17}),
        {"time": START, "actor": "17", "outcome": "ok"},
    ),
    (attempt(0, usr={"id": USER}), {"actor": f"sign-in:{USER}"}),
    (attempt(0, usr={}), {"actor": "anonymous:192.0.2.1", "kind": "anonymous"}),
]


@pytest.mark.parametrize(("record", "fields"), CASES, ids=range(len(CASES)))
def test_a_record_gives_its_fields(record, fields):
    """Each source's ways to say a thing give the same field."""
    event = parse_record(record, "log:1")
    assert {name: getattr(event, name) for name in fields} == fields


def test_the_first_half_of_a_pair_is_no_event():
    """On its own, only the record with the outcome counts."""
    assert parse_record(entry(0, "request"), "") is None
    assert parse_record(audit(0, "RequestReceived"), "") is None


def test_an_error_names_the_field_but_not_its_value():
    """A value may be a secret."""
    with pytest.raises(ValueError, match=r"userIdentity\.arn") as caught:
        parse_record(call(0, userIdentity={"arn": ["hunter2"]}), "")
    assert "hunter2" not in str(caught.value)


def list_paths(value, path=()):
    children = value.items() if isinstance(value, dict) else enumerate(value) if isinstance(value, list) else ()
    for key, child in children:
        yield (*path, key)
        yield from list_paths(child, (*path, key))


SESSION = {"sessionIssuer": {"arn": "a"}, "attributes": {"creationDate": "a"}, "sourceIdentity": "a"}
RICH = [
    call(
        0,
        eventSource="sts.amazonaws.com",
        eventName="AssumeRole",
        userIdentity={
            "type": "SAMLUser",
            "userName": "a",
            "invokedBy": "pods.eks.amazonaws.com",
            "sessionContext": SESSION,
        },
        requestParameters={"roleArn": "a", "tags": [{"key": "a", "value": "a"}], "instancesSet": {"items": [{}]}},
        responseElements={"credentials": {"accessKeyId": "a"}, "assumedRoleUser": {"arn": "a"}},
        resources=[{"ARN": "a"}],
        readOnly=True,
        errorCode="a",
    ),
    audit(0, user={"username": "a", "groups": ["a"], "extra": {"arn": ["a"]}}, impersonatedUser={"username": "a"}),
    entry(0, error="a", response={"auth": {"policies": ["a"]}, "data": {"error": "a"}}),
    attempt(0, usr={"id": "a", "exists": True}),
]


@pytest.mark.parametrize("record", RICH, ids=["cloudtrail", "kubernetes", "vault", "sign-in"])
def test_any_type_in_any_field_is_an_event_or_a_value_error(record):
    """An event always has the declared types, and texts within the limit."""
    for *parents, last in list_paths(record):
        for value in (
            None,
            True,
            -1,
            1e300,
            10**30,
            -(10**30),
            10**400,
            "",
            "x" * 999,
            [],
            [[]],
            [None],
            {},
            {"a": {}},
        ):
            changed = parent = copy.deepcopy(record)
            for key in parents:
                parent = parent[key]
            parent[last] = value
            event = None
            with contextlib.suppress(ValueError):
                event = parse_record(changed, "")
            if event:
                assert msgspec.convert(list(event), Event) == event
                assert max(len(each) for each in (*event, *event.via) if isinstance(each, str)) <= MAX_TEXT
