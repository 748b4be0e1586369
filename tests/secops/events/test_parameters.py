"""The parameters that an event keeps for the analyst."""

import json

import pytest

from sightline_secops.events.parser import parse_record
from sightline_secops.events.sources.parameters import list_parameters

OUTSIDER = "arn:aws:iam::444455556666:root"
SECRET = "planted-secret"


def call(service, name, parameters):
    record = {
        "eventTime": "2026-03-02T10:00:00Z",
        "eventSource": f"{service}.amazonaws.com",
        "eventName": name,
        "userIdentity": {"type": "IAMUser", "arn": "arn:aws:iam::111122223333:user/user-1"},
        "recipientAccountId": "111122223333",
        "requestParameters": parameters,
    }
    return parse_record(record, "")


def test_a_trust_policy_names_the_other_account():
    policy = {"Statement": [{"Effect": "Allow", "Principal": {"AWS": OUTSIDER}, "Action": "sts:AssumeRole"}]}
    event = call("iam", "UpdateAssumeRolePolicy", {"roleName": "deploy", "policyDocument": json.dumps(policy)})
    assert event.parameters == f"roleName: deploy; Effect: Allow; Principal: {OUTSIDER}; Action: sts:AssumeRole"


def test_a_replication_names_its_destination_and_an_attachment_its_policy():
    rule = {"Destination": {"Bucket": "arn:aws:s3:::copy", "Account": "444455556666"}}
    replication = call("s3", "PutBucketReplication", {"ReplicationConfiguration": {"Rule": rule}})
    assert replication.parameters == "Destination: arn:aws:s3:::copy, 444455556666"
    policy = "arn:aws:iam::aws:policy/AmazonS3ReadOnlyAccess"
    assert call("iam", "AttachRolePolicy", {"policyArn": policy}).parameters == f"policyArn: {policy}"


def test_a_routine_request_keeps_none():
    assert call("ec2", "DescribeImages", {"imageId": "ami-1"}).parameters == ""


@pytest.mark.parametrize(
    ("source", "record"),
    [
        ("cloudtrail", {"requestParameters": {"image": "x", "parameters": {"username": SECRET}, "userData": SECRET}}),
        ("cloudtrail", {"requestParameters": {"image": "x", "environment": {"variables": {"role": SECRET}}}}),
        ("kubernetes", {"requestObject": {"data": {"image": SECRET}, "spec": [{"image": "x", "args": [SECRET]}]}}),
    ],
)
def test_values_under_names_that_users_choose_are_not_kept(source, record):
    assert list_parameters(source, "any", ("public",), record) == "image: x"


def test_large_and_deep_parameters_are_cut():
    deep = {"image": "hidden"}
    for _ in range(5000):
        deep = {"inner": deep}
    record = {"requestParameters": {"deep": deep, "resource": [f"{number}" * 300 for number in range(10_000)]}}
    text = list_parameters("cloudtrail", "any", ("public",), record)
    assert (len(text), text[:13], text[-1]) == (512, "resource: 000", "…")
