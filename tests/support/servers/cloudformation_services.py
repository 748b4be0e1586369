"""The handlers of logs, trails, queues, events, DNS, certificates and budgets; see `cloudformation_types`."""

import json
from collections.abc import Callable

from tests.support.servers.cloudformation_calls import Call, Made, recreating


def _instance_profile(call: Call) -> Made:
    iam, (role,) = call.client("iam"), call.given.pop("Roles")
    name = call.given.pop("InstanceProfileName", call.name)
    arn = call.send("iam", "create_instance_profile", InstanceProfileName=name)["InstanceProfile"]["Arn"]
    iam.add_role_to_instance_profile(InstanceProfileName=name, RoleName=role)

    def remove() -> None:
        iam.remove_role_from_instance_profile(InstanceProfileName=name, RoleName=role)
        iam.delete_instance_profile(InstanceProfileName=name)

    return Made(name, arn, remove)


def _log_group(call: Call) -> Made:
    logs, name, days = call.client("logs"), call.given["LogGroupName"], call.given.pop("RetentionInDays")
    call.send("logs", "create_log_group")
    logs.put_retention_policy(logGroupName=name, retentionInDays=days)
    arn = f"arn:aws:logs:{call.region}:{call.account}:log-group:{name}:*"
    return Made(name, arn, lambda: logs.delete_log_group(logGroupName=name))


def _subscription(call: Call) -> Made:
    where = {"logGroupName": call.given["LogGroupName"], "filterName": call.name}
    call.send("logs", "put_subscription_filter", filterName=call.name)
    return Made(call.name, remove=lambda: call.client("logs").delete_subscription_filter(**where))


def _delivery_stream(call: Call) -> Made:
    arn = call.send("firehose", "create_delivery_stream", DeliveryStreamName=call.name)["DeliveryStreamARN"]
    return Made(call.name, arn, lambda: call.client("firehose").delete_delivery_stream(DeliveryStreamName=call.name))


def _trail(call: Call) -> Made:
    cloudtrail, is_logging = call.client("cloudtrail"), call.given.pop("IsLogging")
    # CloudTrail refuses a bucket without a policy; moto does not.
    call.client("s3").get_bucket_policy(Bucket=call.given["S3BucketName"])
    made = call.send("cloudtrail", "create_trail", **call.take(Name="TrailName", TagsList="Tags"))
    if is_logging:
        cloudtrail.start_logging(Name=made["Name"])
    return Made(made["Name"], made["TrailARN"], lambda: cloudtrail.delete_trail(Name=made["Name"]))


def _queue(call: Call) -> Made:
    sqs = call.client("sqs")
    attributes = call.take("MessageRetentionPeriod", "SqsManagedSseEnabled")
    url = call.send("sqs", "create_queue", Attributes=attributes)["QueueUrl"]
    arn = sqs.get_queue_attributes(QueueUrl=url, AttributeNames=["QueueArn"])["Attributes"]["QueueArn"]
    return Made(url, arn, lambda: sqs.delete_queue(QueueUrl=url))


def _queue_policy(call: Call) -> Made:
    (url,), policy = call.given.pop("Queues"), json.dumps(call.given.pop("PolicyDocument"))
    call.client("sqs").set_queue_attributes(QueueUrl=url, Attributes={"Policy": policy})
    return Made(url)


def _event_rule(call: Call) -> Made:
    events, targets = call.client("events"), call.given.pop("Targets")
    arn = call.send("events", "put_rule", Name=call.name)["RuleArn"]
    assert not events.put_targets(Rule=call.name, Targets=targets)["FailedEntryCount"]

    def remove() -> None:
        events.remove_targets(Rule=call.name, Ids=[target["Id"] for target in targets])
        events.delete_rule(Name=call.name)

    return Made(call.name, arn, remove)


def _zone(call: Call) -> Made:
    route53, tags = call.client("route53"), call.given.pop("HostedZoneTags")
    if "VPCs" in call.given:
        (call.given["VPC"],) = call.given.pop("VPCs")
        call.given.setdefault("HostedZoneConfig", {})["PrivateZone"] = True
    made = call.send("route53", "create_hosted_zone", CallerReference=call.name)
    name, servers = made["HostedZone"]["Id"].rpartition("/")[2], made.get("DelegationSet", {}).get("NameServers")
    route53.change_tags_for_resource(ResourceType="hostedzone", ResourceId=name, AddTags=tags)
    return Made(name, "", lambda: route53.delete_hosted_zone(Id=name), {"NameServers": servers})


def _record(call: Call) -> Made:
    zone, values = call.given.pop("HostedZoneId"), [{"Value": each} for each in call.given.pop("ResourceRecords")]
    record = call.take("Name", "Type") | {"TTL": int(call.given.pop("TTL")), "ResourceRecords": values}

    def change(action: str) -> None:
        changes = {"Changes": [{"Action": action, "ResourceRecordSet": record}]}
        call.client("route53").change_resource_record_sets(HostedZoneId=zone, ChangeBatch=changes)

    change("CREATE")
    return Made(record["Name"], remove=lambda: change("DELETE"))


def _certificate(call: Call) -> Made:
    """Request a certificate. Its zone must exist, but nothing waits for the validation."""
    for option in call.given.pop("DomainValidationOptions"):
        call.client("route53").get_hosted_zone(Id=option["HostedZoneId"])
    arn = call.send("acm", "request_certificate")["CertificateArn"]
    return Made(arn, remove=lambda: call.client("acm").delete_certificate(CertificateArn=arn))


def _budget(call: Call) -> Made:
    name = call.given["Budget"].setdefault("BudgetName", call.name)
    call.given.setdefault("NotificationsWithSubscribers", [])
    call.send("budgets", "create_budget", AccountId=call.account)
    return Made(name, remove=lambda: call.client("budgets").delete_budget(AccountId=call.account, BudgetName=name))


HANDLERS: dict[str, Callable[[Call], Made]] = {
    "AWS::IAM::InstanceProfile": recreating(_instance_profile),
    "AWS::Logs::LogGroup": recreating(_log_group),
    "AWS::Logs::SubscriptionFilter": recreating(_subscription),
    "AWS::KinesisFirehose::DeliveryStream": recreating(_delivery_stream),
    "AWS::CloudTrail::Trail": recreating(_trail),
    "AWS::SQS::Queue": recreating(_queue),
    "AWS::SQS::QueuePolicy": _queue_policy,
    "AWS::Events::Rule": recreating(_event_rule),
    "AWS::Route53::HostedZone": recreating(_zone),
    "AWS::Route53::RecordSet": recreating(_record),
    "AWS::CertificateManager::Certificate": recreating(_certificate),
    "AWS::Budgets::Budget": recreating(_budget),
}
