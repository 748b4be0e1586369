"""`preflight` compares `secops` with the trails and subscriptions that an account has."""

import pytest

from sightline_eks.model.spec import Trail
from sightline_eks.operations.aws_reader import AwsReader
from sightline_eks.operations.preflight.account import Account
from sightline_eks.operations.preflight.audit_logs import check_subscription, check_trail
from tests.eks.fleets import RENDERED, environment
from tests.eks.live.company import ACCOUNT, REGION, ROLE, open_account

pytestmark = pytest.mark.slow

KEY, GROUP = f"arn:aws:kms:{REGION}:{ACCOUNT}:key/1234", "/aws/eks/prod/cluster"


@pytest.fixture
def client():
    with open_account() as company:
        company.client("s3").create_bucket(Bucket="acme", CreateBucketConfiguration={"LocationConstraint": REGION})
        yield company.client


def list_statuses(check, *arguments):
    template = (RENDERED / "prod/aws/template.json").read_text()
    account = Account(environment("prod"), AwsReader(REGION, None), lambda _: template)
    return [reason.status for reason in check(account, *arguments)]


def test_a_second_trail_costs_and_a_sixth_is_refused(client):
    for count, statuses in enumerate([[], *[["warning"]] * 4, ["fail"]]):
        assert list_statuses(check_trail, None) == statuses
        client("cloudtrail").create_trail(Name=f"trail-{count}", S3BucketName="acme")


def test_an_existing_trail_must_be_as_described(client):
    client("cloudtrail").create_trail(Name="main", S3BucketName="acme", S3KeyPrefix="logs", KmsKeyId=KEY)
    assert list_statuses(check_trail, Trail("acme", "logs/", kms_key=KEY)) == []
    for wrong in (Trail("acme", "logs"), Trail("acme", kms_key=KEY), Trail("acme", "logs", "o-a1b2c3d4e5", KEY)):
        assert list_statuses(check_trail, wrong) == ["fail"]


def test_a_third_subscription_is_refused(client):
    client("logs").create_log_group(logGroupName=GROUP)
    destination = {"RoleARN": f"{ROLE}ci", "BucketARN": "arn:aws:s3:::acme"}
    stream = client("firehose").create_delivery_stream(
        DeliveryStreamName="theirs", ExtendedS3DestinationConfiguration=destination
    )
    for name in ("first", "second"):
        assert list_statuses(check_subscription) == []
        client("logs").put_subscription_filter(
            logGroupName=GROUP, filterName=name, filterPattern="", destinationArn=stream["DeliveryStreamARN"]
        )
    assert list_statuses(check_subscription) == ["fail"]
