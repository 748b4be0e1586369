"""The hub's rendered stack in moto, and from its three logs to incidents by the rendered command lines."""

import gzip
import json
import os
import uuid
from contextlib import closing
from datetime import UTC, datetime, timedelta
from functools import partial
from pathlib import Path

import pytest
import yaml

from sightline_vault.model.derived_names import AUDIT_FOLDER, SPEC_FILE
from tests.eks.fleets import RENDERED, copy_specs, fleet_of, write_test_lock
from tests.eks.vault.rendering import read_cluster_text, write_outputs
from tests.support.mock_server import MockServer, json_response
from tests.support.paths import SIGHTLINE
from tests.support.servers.cloudformation import KEY_PREFIX, Account, serving
from tests.support.servers.process import Server

pytestmark = [pytest.mark.costly, pytest.mark.timeout(600)]

ACCOUNT, REGION, GROUP = "111111111111", "eu-central-1", "/aws/eks/hub/cluster"
HUB, API_KEY = RENDERED / "hub", "0123456789abcdef" * 2


def list_steps(habit, attack):
    """Return the times, addresses and actions of ten usual days, and of an attack an hour ago."""
    end = datetime.now(UTC) - timedelta(hours=1)
    usual = [(end - timedelta(hours=hours), "198.51.100.7", habit) for hours in range(240, 0, -6)]
    return [(f"{time:%FT%TZ}", *rest) for time, *rest in (*usual, (end, "203.0.113.9", attack))]


def deliver_trail(client):
    (trail,) = client("cloudtrail").describe_trails()["trailList"]
    assert client("cloudtrail").get_trail_status(Name=trail["Name"])["IsLogging"]
    for time, address, action in list_steps("DescribeTrails", "StopLogging"):
        record = {
            "eventVersion": "1.09",
            "eventID": str(uuid.uuid4()),
            "eventTime": time,
            "eventSource": "cloudtrail.amazonaws.com",
            "eventName": action,
            "awsRegion": REGION,
            "sourceIPAddress": address,
            "userIdentity": {"type": "IAMUser", "arn": f"arn:aws:iam::{ACCOUNT}:user/ada", "accountId": ACCOUNT},
        }
        name = f"AWSLogs/{ACCOUNT}/CloudTrail/{REGION}/%Y/%m/%d/{ACCOUNT}_CloudTrail_{REGION}_%Y%m%dT%H%MZ_a.json.gz"
        key, body = datetime.fromisoformat(time).strftime(name), json.dumps({"Records": [record]})
        client("s3").put_object(Bucket=trail["S3BucketName"], Key=key, Body=gzip.compress(body.encode()))


def deliver_cluster_log(client):
    """Write to the log group, from where moto takes the events through the subscription and Firehose."""
    grant = {
        "verb": "create",
        "objectRef": {"apiGroup": "rbac.authorization.k8s.io", "resource": "clusterrolebindings", "name": "mine"},
        "requestObject": {"roleRef": {"name": "cluster-admin"}, "subjects": [{"kind": "User", "name": "grace"}]},
    }
    logs, where = client("logs"), {"logGroupName": GROUP, "logStreamName": "kube-apiserver-audit-0"}
    (subscription,) = logs.describe_subscription_filters(logGroupName=GROUP)["subscriptionFilters"]
    logs.create_log_stream(**where)
    for time, address, action in list_steps({"verb": "list", "objectRef": {"resource": "pods"}}, grant):
        event = {"kind": "Event", "apiVersion": "audit.k8s.io/v1", "auditID": str(uuid.uuid4()), **action}
        event |= {"stage": "ResponseComplete", "requestReceivedTimestamp": time, "responseStatus": {"code": 200}}
        message = json.dumps(event | {"user": {"username": "grace"}, "sourceIPs": [address]})
        assert all(term.strip('"') in message for term in subscription["filterPattern"].split())
        milliseconds = int(datetime.fromisoformat(time).timestamp() * 1000)
        logs.put_log_events(**where, logEvents=[{"timestamp": milliseconds, "message": message}])


def deliver_vault_log(folder, variables):
    specs = write_test_lock(copy_specs(folder / "specs"))
    write_outputs(specs, "hub")
    (folder / "cluster.yaml").write_text(read_cluster_text(fleet_of(specs)))
    auth = {"display_name": "userpass-edsger", "metadata": {"username": "edsger"}, "policies": ["staff"]}
    with (folder / "audit.log").open("w") as log:
        for time, address, (operation, path) in list_steps(("read", "sys/mounts"), ("delete", "sys/audit/stdout")):
            request = {"id": str(uuid.uuid4()), "operation": operation, "path": path, "remote_address": address}
            print(json.dumps({"time": time, "type": "response", "auth": auth, "request": request}), file=log)
    words = yaml.safe_load((HUB / "kubernetes/vault/values.yaml").read_text())["auditShippers"][-1]["arguments"]
    words = [word.replace(SPEC_FILE, "cluster.yaml").replace(AUDIT_FOLDER, str(folder)) for word in words]
    with closing(Server("copy-audit", [str(SIGHTLINE), *words], folder, variables)) as sidecar:
        sidecar.start()
        sidecar.until((folder / ".bucket-position").exists, 120, "copy the log")


def make_detector(folder, variables):
    """Return the pod's container as a process, with folders in place of its volumes."""
    _, stateful_set = yaml.safe_load_all((HUB / "kubernetes/secops/manifests/detector.yaml").read_text())
    (container,) = stateful_set["spec"]["template"]["spec"]["containers"]
    for mount in container["volumeMounts"]:
        (folder / mount["name"]).mkdir()
        container = json.loads(json.dumps(container).replace(mount["mountPath"], str(folder / mount["name"])))
    (folder / "key/api-key").write_text(API_KEY)
    own = {variable["name"]: variable["value"] for variable in container["env"]}
    return Server("detector", container["command"] + container["args"], folder, own | variables)


def list_sent(datadog, path):
    requests = [request for request in datadog.requests if request.path == path]
    assert all(request.headers["DD-API-KEY"] == API_KEY for request in requests)
    return [json.loads(gzip.decompress(sent.data) if sent.content_encoding else sent.data) for sent in requests]


def list_raised(datadog):
    incidents = (log.get("incident", {}) for logs in list_sent(datadog, "/api/v2/logs") for log in logs)
    return sorted({incident["actor"] for incident in incidents if incident.get("status") == "raised"})


def list_unfed_monitors(datadog):
    series = [one for body in list_sent(datadog, "/api/v2/series") for one in body["series"]]
    sent = {f"{one['metric']}{{{','.join(one['tags'])}}}" for one in series}
    queries = [json.loads(file.read_text())["query"] for file in HUB.glob("datadog/monitor.secops-*-missing.json")]
    assert len(queries) == 3
    return [query for query in queries if not any(name in query for name in sent)]


def test_each_log_becomes_an_incident_and_outlives_the_stack(tmp_path):
    def accept(request):
        request.get_data()
        return json_response({}, 202)

    with serving(tmp_path / "moto", 180) as moto, MockServer(accept) as datadog:
        account = Account(moto.url, ACCOUNT)
        account.deploy((HUB / "aws/template.json").read_text(), "sightline-hub", REGION)
        assert ("secops", "secops") in account.associations("hub", REGION)
        client = partial(account.client, region=REGION)
        variables = {
            "AWS_ENDPOINT_URL": moto.url,
            "AWS_ACCESS_KEY_ID": KEY_PREFIX + ACCOUNT,
            "AWS_SECRET_ACCESS_KEY": "testing",
            "AWS_EC2_METADATA_DISABLED": "true",
            "DD_HOST": datadog.url,
            "PATH": os.pathsep.join([str(Path(SIGHTLINE).parent), os.defpath]),
        }
        deliver_trail(client)
        deliver_cluster_log(client)
        deliver_vault_log(tmp_path, variables)
        with closing(make_detector(tmp_path, variables)) as detector:
            detector.start()
            detector.until(lambda: len(list_raised(datadog)) == 3, 90, "raise three incidents")
            detector.until(lambda: not list_unfed_monitors(datadog), 120, "report each log")
            detector.stop(60)
            assert detector.code == 0
            assert detector.tail(1).endswith("records: 123 read, 123 events")
        ada, grace, hidden = list_raised(datadog)
        assert (ada, grace, hidden[:5]) == (f"arn:aws:iam::{ACCOUNT}:user/ada", "grace", "hash_")

        client("eks").update_cluster_config(name="hub", deletionProtection=False)
        client("cloudformation").delete_stack(StackName="sightline-hub")
        assert client("cloudtrail").describe_trails()["trailList"] == []
        assert client("s3").list_objects_v2(Bucket=f"sightline-hub-audit-{ACCOUNT}")["KeyCount"] == 41 + 41 + 2
