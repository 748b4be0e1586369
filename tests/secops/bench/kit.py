"""A small invented set in the form of the public one."""

import json
import uuid


def name_run(number):
    return str(uuid.UUID(int=number))


def build_record(second, call, agent="aws-cli/2", service="iam", **parameters):
    return {
        "eventTime": f"2026-03-02T10:{second // 60:02}:{second % 60:02}Z",
        "eventID": f"event-{second}",
        "eventSource": f"{service}.amazonaws.com",
        "eventName": call,
        "userAgent": agent,
        "userIdentity": {"type": "IAMUser", "arn": "arn:aws:iam::111122220000:user/user-17", "userName": "user-17"},
        "requestParameters": parameters,
    }


def write_set(folder):
    """Write 120 records, the later ones into the first file. Each half has an attack."""
    records = [build_record(second, "ListRoles") for second in range(120)]
    tool = "stratus-red-team_"
    records[10] = build_record(10, "DescribeAccountAttributes", tool + name_run(1), "ec2")
    records[20] = build_record(20, "DescribeAccountAttributes", tool + name_run(2), "ec2")
    records[21] = build_record(21, "StopLogging", tool + name_run(2), "cloudtrail", name="stratus-red-team-trail")
    records[30] = build_record(30, "CreateRole", f"Terraform/1.1 {tool}{name_run(2)}", roleName="lab-role")
    records[31] = build_record(31, "GetPolicy", policyArn="arn:aws:iam::111122220000:policy/lab-role")
    records[90] = build_record(90, "DescribeAccountAttributes", tool + name_run(3), "ec2")
    records[91] = build_record(91, "PutBucketPolicy", f"[{tool}{name_run(3)}]", "s3", bucketName="lab-bucket")
    (folder / "CloudTrail").mkdir(parents=True)
    (folder / "CloudTrail" / "a.json").write_text(json.dumps({"Records": records[50:]}))
    (folder / "CloudTrail" / "b.json").write_text(json.dumps({"Records": records[:50]}))
    (folder / "README.md").write_text("# A set\n")
    return folder
