"""What shippers, queues and log stores make of a record, and what only looks like that."""

import base64
import copy
import gzip
import json
import random

import pytest

from sightline_secops.events.chunk_parser import parse_bytes
from sightline_secops.events.counts import Counts
from sightline_secops.events.formats import decoder, envelopes
from sightline_secops.events.formats.exports import PARTIAL_REPLY
from sightline_secops.events.parser import AMBIGUOUS, parse_record
from tests.secops.events.kit import ACCOUNT, START, USER, Run, attempt, audit, call, entry, lines, read, stamp
from tests.secops.events.test_parser import list_paths

GROUP, PROD = "/aws/eks/prod/cluster", f"{ACCOUNT}/prod"
LINE, VAULT = json.dumps(audit(1)), json.dumps(entry(1))


def parse(content):
    """Return the events, the reasons of rejections and the counts of bytes, a line of text, or a JSON value."""
    if not isinstance(content, bytes):
        content = f"{content}\n".encode() if isinstance(content, str) else lines([content])
    counts, rejected = Counts(), []
    events = [result.event for part in parse_bytes(content, "log", counts, rejected.append) for result in part]
    assert counts.read == len(events) + counts.skipped + len(rejected)
    return events, [record.reason for record in rejected], counts


def subscription(*messages, owner=ACCOUNT):
    events = [{"id": "1", "timestamp": START * 1000, "message": message} for message in messages]
    return {"messageType": "DATA_MESSAGE", "owner": owner, "logGroup": GROUP, "logEvents": events}


def pack(content):
    return base64.b64encode(gzip.compress(content, 1)).decode()


def any_value(value):
    if isinstance(value, dict):
        return {"kvlistValue": {"values": [{"key": key, "value": any_value(item)} for key, item in value.items()]}}
    if isinstance(value, list):
        return {"arrayValue": {"values": list(map(any_value, value))}}
    return {"intValue" if isinstance(value, int) else "stringValue": str(value)}


def otlp(body, scope="", **fields):
    resource = {"attributes": [{"key": "k8s.cluster.name", "value": any_value("prod")}]}
    logs = {"scope": {"name": scope}, "logRecords": [{"body": any_value(body), **fields}]}
    return {"resourceLogs": [{"resource": resource, "scopeLogs": [logs]}]}


PACKED = pack(lines([subscription(LINE)]))
SNS = {"Type": "Notification", "TopicArn": "arn:x", "Message": LINE}
BEAT = {"@timestamp": stamp(9), "agent": {"type": "filebeat"}, "log": {"offset": 0}}
LOKI = [{"stream": {"cluster": "prod"}, "values": [["1", LINE]]}]
ROW = [{"field": "@message", "value": LINE}, {"field": "@log", "value": f"{ACCOUNT}:{GROUP}"}]
FORWARDED = {"aws": {"awslogs": {"logGroup": GROUP, "owner": ACCOUNT}}}
TAGS = ["source:kubernetes.audit", "kube_cluster_name:prod"]
KINESIS = {"eventSource": "aws:kinesis", "eventName": "aws:kinesis:record", "eventID": "1"}
WRAPPED = {
    "subscription": (subscription(LINE), PROD),
    "Lambda": ({"awslogs": {"data": PACKED}}, PROD),
    "Kinesis to Lambda": ({"Records": [{**KINESIS, "kinesis": {"data": PACKED}}]}, PROD),
    "get-records": ({"Records": [{"SequenceNumber": "1", "Data": PACKED}]}, PROD),
    "Firehose to HTTP": ({"requestId": "1", "timestamp": 1, "records": [{"data": PACKED}]}, PROD),
    "Firehose to Lambda": ({"deliveryStreamArn": "x", "records": [{"recordId": "1", "data": PACKED}]}, PROD),
    "SNS to Lambda": ({"Records": [{"EventSubscriptionArn": "x", "Sns": SNS}]}, ""),
    "SNS to SQS": ({"Messages": [{"ReceiptHandle": "x", "Body": json.dumps(SNS)}]}, ""),
    "SQS by boto3": ({"Messages": [{"ReceiptHandle": "x", "Body": LINE}], "ResponseMetadata": {}}, ""),
    "SQS to Lambda": ({"Records": [{"receiptHandle": "x", "body": LINE, "attributes": {}}]}, ""),
    "Logs Insights": ({"results": [ROW], "statistics": {}, "status": "Complete"}, PROD),
    "its console": ([{"@timestamp": stamp(1), "@message": audit(1)}], ""),
    "Lake": ({"QueryStatus": "FINISHED", "QueryResultRows": [[{"eventJson": LINE}]]}, ""),
    "Lake, lower case": ({"QueryResultRows": [[{"eventid": "1"}, {"eventjson": LINE}]]}, ""),
    "Fluent Bit": ({"date": 1.5, "log": LINE, "cluster": "prod", "team": "a"}, "prod"),
    "Fluent Bit, CRI": ({"log": f"{stamp(1)} stdout F {LINE}"}, ""),
    "Fluent Bit, parsed": (audit(1, cluster_name="prod"), "prod"),
    "a cluster's ARN": ({"log": LINE, "cluster": f"arn:aws:eks:eu-west-1:{ACCOUNT}:cluster/prod"}, PROD),
    "Fluentd": ({"message": LINE, "tag": "audit"}, ""),
    "Vector": ({"message": LINE, "source_type": "file", "file": "a", "host": "b"}, ""),
    "Filebeat": ({**BEAT, "message": LINE, "orchestrator": {"cluster": {"name": "prod"}}}, "prod"),
    "Elastic Agent": ({**BEAT, "kubernetes": {"audit": audit(1)}}, ""),
    "Logstash": ({"@version": "1", "event": {"original": LINE}, "host": {}}, ""),
    "Elasticsearch": ({"_shards": {}, "hits": {"hits": [{"_index": "a", "_id": "1", "_source": audit(1)}]}}, ""),
    "OTLP": (otlp(LINE), "prod"),
    "OTLP, parsed": (otlp(audit(1)), "prod"),
    "Splunk's export": ({"preview": False, "result": {"_raw": LINE, "_time": "1", "auditID": "1", "level": "a"}}, ""),
    "Splunk's collector": ({"sourcetype": "a", "event": audit(1), "fields": {"cluster": "prod"}}, "prod"),
    "Splunk's search": ({"preview": False, "init_offset": 0, "results": [{"_raw": LINE}]}, ""),
    "Splunk's collector, no type": ({"time": 1, "event": audit(1)}, ""),
    "Splunk's collector, shipped": ({"time": 1, "sourcetype": "a", "event": {"log": LINE}}, ""),
    "Loki's query": ({"status": "success", "data": {"resultType": "streams", "result": LOKI}}, "prod"),
    "Loki's push": ({"streams": LOKI}, "prod"),
    "Loki's metadata": ({"streams": [{"stream": {}, "values": [["1", LINE, {"cluster": "prod"}]]}]}, "prod"),
    "Loki's parser": ({"labels": {"level": "Metadata", "verb": "get"}, "line": LINE}, ""),
    "logcli": ({"labels": {}, "line": LINE, "timestamp": stamp(1)}, ""),
    "Datadog's archive": ({"_id": "1", "source": "kubernetes.audit", "message": LINE, "attributes": FORWARDED}, PROD),
    "Datadog's API": ({"data": [{"type": "log", "attributes": {"message": LINE, "tags": TAGS}}]}, "prod"),
}


@pytest.mark.parametrize("form", WRAPPED)
def test_an_envelope_gives_its_event_and_cluster(form):
    value, cluster = WRAPPED[form]
    for content in (value, json.dumps(value).encode(), json.dumps(value, indent=1, sort_keys=True)):
        events, reasons, _ = parse(content)
        assert [(event.actor, event.time, event.cluster) for event in events] == [("user-17", START + 1, cluster)]
        assert not reasons


def test_a_partial_reply_gives_its_events_and_a_rejection():
    for form, partial, whole in (
        ("Elasticsearch", {"timed_out": True}, {"timed_out": False, "terminated_early": True}),
        ("Elasticsearch", {"_shards": {"failed": 1}}, {"_shards": {"failed": 0, "skipped": 1}}),
        ("Elasticsearch", {"_clusters": {"skipped": 1}}, {"_clusters": {"skipped": 0}}),
        ("Splunk's search", {"preview": True}, {"messages": [{"type": "INFO"}]}),
        ("Splunk's export", {"messages": [{"type": "WARN"}]}, {"preview": True, "lastrow": True}),
        ("Loki's query", {"warnings": ["a"]}, {}),
        ("Loki's push", {"dropped_entries": [{}]}, {"encodingFlags": []}),
        ("Lake", {"QueryStatus": "TIMED_OUT"}, {"NextToken": "a"}),
        ("Logs Insights", {"status": "Running"}, {}),
        ("Datadog's API", {"meta": {"status": "timeout"}}, {"meta": {"status": "done"}}),
    ):
        for fields, expected in ((partial, [PARTIAL_REPLY]), (whole, [])):
            reply = WRAPPED[form][0] | fields
            for content in (reply, json.dumps(reply, indent=1), json.dumps(fields | reply, indent=1)):
                events, reasons, _ = parse(content)
                assert (len(events), reasons) == (1, expected), content


def test_the_end_of_splunks_export_is_no_record():
    assert parse({"preview": False, "lastrow": True})[2].read == 0


def test_elastics_integrations_give_the_original_event():
    for record, dataset, fields in (
        (call(1), "aws.cloudtrail", {"event": {"original": json.dumps(call(1))}}),
        (audit(1), "kubernetes.audit_logs", {"kubernetes": {"audit": audit(1)}}),
        (entry(1), "hashicorp_vault.audit", {"hashicorp_vault": {"audit": entry(1)}}),
    ):
        document = {**BEAT, "data_stream": {"dataset": dataset}, "user": {}, "related": {}, **fields}
        assert parse(document)[0] == [parse_record(record, "log:1")]


def test_syslog_gives_its_events_and_other_lines_are_skipped():
    header = f"<13>1 {stamp(1)} host vault 7 -"
    for prefix in ("Jun  5 15:06:40 host vault[7]: ", f"{header} - ", f"{header} -  ", f'{header} [a b="c"] '):
        events, reasons, counts = parse(f"{prefix}started\n{prefix}{LINE}\n{prefix}@cee: {VAULT}")
        assert (len(events), reasons, counts.skipped) == (2, [], 1), prefix


def test_what_a_user_may_have_typed_is_rejected():
    own = {"level": "info", "message": LINE}
    for content in (
        own,
        {"message": LINE, "service": "shop", "host": "a"},
        {"log": LINE, "user": "a"},
        {"event": LINE, "time": 1},
        {"date": 1, "log": json.dumps(own)},
        {"date": 1, "log": f"search for {LINE}"},
        {"@version": "1", "logger_name": "shop", "message": LINE},
        {**BEAT, "message": LINE, "user": "a"},
        {**BEAT, "message": LINE, "log": {"level": "info"}},
        {"_id": "1", "source": "python", "message": LINE},
        {"labels": {"severity_text": "INFO"}, "line": LINE},
        {"labels": {"level": "Metadata", "severity_text": "INFO"}, "line": LINE},
        {"stream": {}, "values": [["1", LINE, {"severity_text": "INFO"}]]},
        {"stream": {}, "values": [["1", LINE, {"structuredMetadata": {"severity_text": "INFO"}}]]},
        {"sourcetype": "a", "event": {"message": LINE, "severity": "INFO"}},
        {**BEAT, "event": {"dataset": "shop", "original": LINE}, "user": {}},
        {"_id": "1", "text": LINE},
        {"detail-type": "forwarded", "detail": LINE},
        {"msg": "forwarded", "data": {"type": "response", "request": {"operation": "read", "client_token": "x"}}},
        f"<13>1 {stamp(1)} host shop - - - search for {LINE}",
        {"message": "received", "receiptHandle": "x", "body": LINE},
        {"level": "info", "message": json.dumps(attempt(1))},
        otlp(LINE, "shop"),
        otlp(LINE, severityNumber=9),
        *(prefix + VAULT for prefix in ("search: ", "q=", "ERROR:root:", "INFO:shop.vault:", f"{stamp(1)} a b c ")),
        f"staging{LINE}",
    ):
        assert parse(content)[:2] == ([], [AMBIGUOUS]), content


def test_the_prefix_of_an_audit_device_is_passed():
    for prefix in ("staging", "@cee: ", "vault-audit: ", "[vault] "):
        for content in (prefix + VAULT, f"Jun  5 15:06:40 host vault[7]: {prefix}{VAULT}", {"log": prefix + VAULT}):
            assert [event.action for event in parse(content)[0]] == ["read kv/*"], content


def test_a_time_that_a_shipper_moved_is_found():
    for record, field in ((call(1), "eventTime"), (audit(1), "requestReceivedTimestamp"), (entry(1), "time")):
        record["@timestamp"] = record.pop(field)
        assert [event.time for event in parse(record)[0]] == [START + 1]


ATHENA = {
    "useridentity": {"type": "IAMUser", "arn": USER, "accountid": ACCOUNT, "sessioncontext": None},
    **{key.lower(): value for key, value in call(1).items() if isinstance(value, str)},
    "requestparameters": json.dumps(call(1)["requestParameters"]),
}
OCSF = {
    "class_uid": 6003,
    "severity": "Informational",
    "time": (START + 1) * 1000,
    "metadata": {"product": {"name": "CloudTrail"}, "version": "1.1.0", "uid": "1"},
    "api": {
        "operation": "GetBucketAcl",
        "service": {"name": "s3.amazonaws.com"},
        "request": {"data": ATHENA["requestparameters"]},
    },
    "actor": {"user": {"type": "IAMUser", "uid": USER}},
    "cloud": {"region": "eu-west-1"},
    "src_endpoint": {"ip": "192.0.2.1"},
    "unmapped": {"recipientAccountId": ACCOUNT},
}


def test_athena_and_ocsf_give_the_original_event(tmp_path):
    assert parse(ATHENA)[0] == parse(OCSF)[0] == [parse_record(call(1), "log:1")]
    assert read(tmp_path, [call(1), ATHENA, OCSF]).counts.double == 2


def test_an_unreadable_export_is_told_the_way():
    for content, advice in (
        ('"1","{type=IAMUser}","s3","{""a"":1}"', "UNLOAD"),
        ({"ResultSet": {"Rows": []}}, "UNLOAD"),
        ({"QueryResultRows": [[{"eventName": "a"}]]}, "lookup-events"),
        ({"results": [[{"field": "@ptr", "value": "a"}]], "statistics": {}}, "@message"),
        ({"Records": [{"eventSource": "aws:s3", "eventName": "a", "eventTime": stamp(1), "s3": {}}]}, "s3://"),
        ({"_id": "1", "_index": "a", "fields": {"message": [LINE]}}, "_source=true"),
        (OCSF | {"metadata": {}}, "original log"),
        (f"audit: [1.5, {LINE}]", "Format plain"),
        (b"\0\0\1\2" + decoder.zstd.compress(lines([otlp(LINE)])), "no `compression`"),
    ):
        (reason,) = parse(content)[1]
        assert advice in reason
        assert len(reason) <= 300


def test_an_event_that_eks_cut_in_its_body_is_repaired():
    about = {"resource": "clusterrolebindings", "apiGroup": "rbac.authorization.k8s.io"}
    body = {"roleRef": {"kind": "ClusterRole", "name": "cluster-admin"}, "a": [{"b": '\\"],{ü'}, 12]}
    record = audit(0, verb="create", objectRef=about, requestObject=body)
    whole = parse_record(record, "")
    del record["requestReceivedTimestamp"]
    text = json.dumps(record)
    for end in range(text.index('"objectRef'), len(text)):
        cut = text[:end] + "[Truncated...]"
        events, _, counts = parse(subscription(cut) if end % 2 else f"{stamp(0)} {cut}")
        if end < text.index('"roleRef'):
            assert (events, counts.broken) == ([], 1)
        else:
            assert (events[0].time, events[0].action, counts.repaired) == (START, whole.action, 1)
    assert events[0].marks == whole.marks != ()


@pytest.mark.usefixtures("small_buffer")
def test_clusters_of_one_name_stay_apart_also_after_a_restart(tmp_path, monkeypatch):
    monkeypatch.setattr("sightline_secops.events.inputs.file_reader.CHUNK", 8192)
    messages = [json.dumps(audit(number)) for number in range(200)]
    run = read(tmp_path, [subscription(*messages[:180]), subscription(*messages[180:], owner="4" * 12), audit(200)])
    assert [event.cluster for event in run.events] == [PROD] * 180 + ["444444444444/prod"] * 20 + [""]
    count, _, saved = run.saves[0]
    assert Run(tmp_path / "log", saved=saved).events == run.events[count:]


def test_zstd_is_read_in_frames_and_up_to_damage():
    first, second = (decoder.zstd.compress(lines([call(number)]) + b" " * 70_000) for number in (1, 2))
    assert [event.id for event in parse(first + second)[0]] == ["1", "2"]
    for rest, reason in ((second[:-9], "cut off"), (b"garbage", "not valid zstd")):
        events, reasons, _ = parse(first + rest)
        assert (len(events), reason in reasons[0]) == (1, True)


def test_decompression_is_bounded(monkeypatch):
    monkeypatch.setattr(decoder, "_BOMB_BYTES", 1000)
    monkeypatch.setattr(envelopes, "_MAX_UNPACKED_BYTES", 100_000)
    assert parse(decoder.zstd.compress(b" " * 2_000_000))[1] == [decoder.BOMB]
    events, reasons, _ = parse(lines([{"data": pack(LINE.encode() + b" " * 60_000)}] * 2))
    assert (len(events), "exceeds" in reasons[0]) == (1, True)


@pytest.mark.slow
def test_any_type_in_any_field_raises_nothing_and_hides_no_record():
    chance = random.Random(1)
    for value in (ATHENA, OCSF, *(value for value, _ in WRAPPED.values())):
        for *parents, last in chance.choices(list(list_paths(value)), k=20):
            changed = parent = copy.deepcopy(value)
            for key in parents:
                parent = parent[key]
            parent[last] = chance.choice([None, True, -1, 1e300, 10**400, "", "x", [], [[]], [None], {}, {"a": {}}])
            events, reasons, _ = parse(changed)
            assert events or reasons or json.dumps(LINE) not in json.dumps(changed), changed
