"""A call with a grave name is excused only if the log shows that it loses nothing."""

import pytest

from sightline_secops.detection import resource_history
from sightline_secops.detection.detector import Detector
from sightline_secops.detection.event_features import find_grave
from sightline_secops.detection.resource_history import ResourceHistory
from sightline_secops.model.feedback import Feedback
from sightline_secops.model.settings import Settings
from tests.secops.detection.company import act, at, raised, resume, run
from tests.secops.detection.terraform import (
    DAY,
    HOUR,
    PIPELINE,
    TRAIL,
    basic,
    by_job,
    by_person,
    by_role,
    call,
    changed,
    create_flow_logs,
    create_key,
    create_trail,
    delete_flow_logs,
    delete_key,
    key_arn,
    parse,
    select,
    update_trail,
    use_key,
)
from tests.secops.knowledge.test_marks import ODD_VALUES, list_places
from tests.secops.runtime.kit import START

T0, T1, T2 = START, START + HOUR, START + 2 * HOUR
OMITTED = {"omitted": True, "originalSize": 120_000, "reason": "requestParameters too large"}
STORE = "arn:aws:cloudtrail:eu-west-1:111122223333:eventdatastore/1"
SERVICE = {"type": "AWSService", "invokedBy": "logs.amazonaws.com"}
CREATE, USE, DELETE = create_key("k"), use_key("k"), delete_key("k")
INVOICES, EXPORTS = "arn:aws:s3:::invoices/", "arn:aws:s3:::exports/"
FUNCTION = "arn:aws:lambda:eu-west-1:111122223333:function:pay"


def is_last_grave(records):
    history = ResourceHistory()
    events = [history.follow(event) if event.resources else event for event in parse(records)]
    return bool(find_grave(events[-1]))


def jobs(*calls):
    return [record for number, each in enumerate(calls) for record in by_job(START + number * HOUR, each)]


def by_subject(subject):
    return by_job(T0, CREATE, subject=subject) + by_job(T1, DELETE, subject=subject)


def advanced(category, **conditions):
    fields = {"eventCategory": {"equals": [category]}}
    if category == "Data":
        fields["resources.type"] = {"equals": ["AWS::S3::Object"]}
    fields |= {name.replace("arn", "resources.ARN"): condition for name, condition in conditions.items()}
    return {"name": category, "fieldSelectors": [{"field": name, **rest} for name, rest in fields.items()]}


def data(**operators):
    return advanced("Data", arn={name: values.split() for name, values in operators.items()})


def check(cases):
    """Compare the last record of each case with the verdict that the case's name begins with."""
    assert [name for name, records in cases.items() if is_last_grave(records) != name.startswith("grave")] == []


def test_removals():
    store = call("cloudtrail:CreateEventDataStore", {}, {"eventDataStoreArn": STORE})
    detector = call("guardduty:CreateDetector", {}, {"detectorId": "d"})
    destination = call("guardduty:CreatePublishingDestination", {"detectorId": "d"}, {"destinationId": "p"})
    graph = call("detective:CreateGraph", {}, {"graphArn": "g"})
    analyzer = call("access-analyzer:CreateAnalyzer", {"analyzerName": "a"}, {"arn": "a"})
    flows, flow = create_flow_logs("a", "b"), create_flow_logs("a")
    made, removed = by_job(T0, CREATE), by_job(T2, DELETE)
    check({
        "own key by ID": jobs(CREATE, DELETE),
        "own key by ARN": jobs(CREATE, delete_key(key_arn("k"))),
        "own key disabled, then deleted": jobs(CREATE, call("kms:DisableKey", {"keyId": "k"}), DELETE),
        "own key disabled": jobs(CREATE, call("kms:DisableKey", {"keyId": "k"})),
        "own key, throttled": jobs(CREATE, changed(DELETE, errorCode="ThrottlingException")),
        "own key, from another branch": made + by_job(T1, DELETE, subject=f"{PIPELINE}:ref:refs/heads/main"),
        "own key of GitLab": by_subject("project_path:acme/infra:ref_type:branch:ref:main"),
        "own key of a pod": by_subject("system:serviceaccount:ack:kms"),
        "own key of another provider": by_subject("organization:acme:workspace:previews"),
        "own key after seven days": made + by_job(T0 + 7 * DAY, DELETE),
        "own key, used by itself and by AWS": by_job(T0, CREATE, USE, changed(USE, userIdentity=SERVICE), DELETE),
        "own key of a volume": made + by_role(T1, USE, role="aws:ec2-infrastructure") + removed,
        "own key, denied to another": made + by_person(T1, changed(USE, errorCode="AccessDenied")) + removed,
        "own key, described by another": made + by_person(T1, call("kms:DescribeKey", {"keyId": "k"})) + removed,
        "own key, whose use is read first": by_job(T1, USE) + made + removed,
        "own flow logs": jobs(flows, delete_flow_logs("b", "a")),
        "own store": jobs(store, call("cloudtrail:DeleteEventDataStore", {"eventDataStore": STORE})),
        "own store by ID": jobs(store, call("cloudtrail:StopEventDataStoreIngestion", {"eventDataStore": "1"})),
        "own detector": jobs(detector, call("guardduty:DeleteDetector", {"detectorId": "d"})),
        "own destination": jobs(destination, call("guardduty:DeletePublishingDestination", {"destinationId": "p"})),
        "grave: another key": jobs(CREATE, delete_key("old")),
        "grave: only used": jobs(USE, DELETE),
        "grave: an alias": jobs(CREATE, delete_key(key_arn("k").replace("key/", "alias/"))),
        "grave: a replica in another region": jobs(CREATE, changed(DELETE, awsRegion="us-east-1")),
        "grave: another account": jobs(CREATE, delete_key(key_arn("k", account="444455556666"))),
        "grave: a second too old": made + by_job(T0 + 7 * DAY + 1, DELETE),
        "grave: removed before it was made": by_job(T1, CREATE) + by_job(T0, DELETE),
        "grave: a failed creation": jobs(changed(CREATE, errorCode="LimitExceededException"), DELETE),
        "grave: no response": jobs(changed(CREATE, responseElements=None), DELETE),
        "grave: no parameters": jobs(CREATE, changed(DELETE, requestParameters=OMITTED)),
        "grave: made by another repository": by_job(T0, CREATE, subject="repo:acme/shop:pull_request") + removed,
        "grave: made through another role": by_job(T0, CREATE, role="production") + removed,
        "grave: made by a person": by_person(T0, CREATE) + removed,
        "grave: a person's own": by_person(T0, CREATE, DELETE),
        "grave: a federated person's own": by_subject("ada@example.com"),
        "grave: an opaque subject's own": by_subject("00u1abcd2EFGH3ijk4x7"),
        "grave: a role's own": by_role(T0, CREATE, DELETE),
        "grave: the role without the token": made + by_role(T1, DELETE),
        "grave: used by a person": made + by_person(T1, USE) + removed,
        "grave: used by a role, then by itself": made + by_role(T1, USE, role="shop") + by_job(T2, USE, DELETE),
        "grave: used from another account": made + by_role(T1, changed(USE, recipientAccountId="4")) + removed,
        "grave: a use that is read first": by_person(T1, USE) + made + removed,
        "grave: one foreign flow log": jobs(flows, delete_flow_logs("a", "old", "b")),
        "grave: one unreadable flow log": jobs(flows, delete_flow_logs("a", None)),
        "grave: no flow log": jobs(flows, delete_flow_logs()),
        "grave: another's client token": by_person(T0, flow) + by_job(T1, flow, delete_flow_logs("a")),
        "grave: an old client token": by_job(T0, flow) + by_job(T0 + 8 * DAY, flow, delete_flow_logs("a")),
        "grave: its destination's detector": jobs(destination, call("guardduty:DeleteDetector", {"detectorId": "d"})),
        "grave: a graph": jobs(graph, call("detective:DeleteGraph", {"graphArn": "g"})),
        "grave: an analyzer's name": jobs(analyzer, call("access-analyzer:DeleteAnalyzer", {"analyzerName": "a"})),
        "grave: a trail's name": jobs(create_trail(), call("cloudtrail:DeleteTrail", {"name": TRAIL})),
        "grave: a stopped trail": jobs(create_trail(), call("cloudtrail:StopLogging", {"name": TRAIL})),
    })  # fmt: skip


@pytest.mark.parametrize(
    ("settings", "if_unknown", "if_known"),
    [
        ({"enableLogFileValidation": True, "isMultiRegionTrail": True}, False, False),
        ({"includeGlobalServiceEvents": True, "isOrganizationTrail": True, "recursiveLogging": True}, False, False),
        ({"enableLogFileValidation": False}, True, False),
        ({"isMultiRegionTrail": False}, True, True),
        ({"includeGlobalServiceEvents": False}, True, True),
        ({"isOrganizationTrail": False}, True, True),
        ({"recursiveLogging": False}, True, True),
        ({"enableLogFileValidation": True, "s3BucketName": "audit"}, True, False),
        ({"enableLogFileValidation": True, "s3BucketName": "other"}, True, True),
        ({"s3KeyPrefix": "other"}, True, True),
        ({"kmsKeyId": "other"}, True, True),
        ({"snsTopicName": ""}, True, True),
        ({"snsTopicName": "other"}, True, True),
        ({"cloudWatchLogsLogGroupArn": "first", "cloudWatchLogsRoleArn": "first"}, True, False),
        ({"enableLogFileValidation": True, "future": True}, True, True),
        ({"enableLogFileValidation": "false"}, True, True),
        ({}, True, True),
    ],
)
def test_a_trails_settings(settings, if_unknown, if_known):
    creation = create_trail(isMultiRegionTrail=True, isOrganizationTrail=True, snsTopicName="audit")
    assert is_last_grave(by_person(T0, update_trail(**settings))) == if_unknown
    assert is_last_grave(by_person(T0, creation, update_trail(**settings))) == if_known


def test_selectors():
    everything, no_kms = advanced("Management"), {"notEquals": ["kms.amazonaws.com"]}
    reads, writes = (basic(INVOICES, readWriteType=kind) for kind in ("ReadOnly", "WriteOnly"))
    only_data = basic(INVOICES, includeManagementEvents=False)
    arns = (FUNCTION, f"{FUNCTION}2", "arn:aws:lambda")
    function, longer, functions = (basic(arn, kind="AWS::Lambda::Function") for arn in arns)
    twice = {"fieldSelectors": data(startsWith=EXPORTS)["fieldSelectors"] + data(startsWith=INVOICES)["fieldSelectors"]}
    changes = {
        "the same": ([basic(INVOICES)], [basic(INVOICES)]),
        "the same without management events": ([only_data], [only_data]),
        "a bucket more": ([basic(INVOICES)], [basic(EXPORTS, INVOICES)]),
        "a shorter prefix": ([basic(f"{INVOICES}2026/")], [basic(INVOICES)]),
        "all buckets": ([basic(INVOICES, "arn:aws:s3")], [basic("arn:aws:s3:::")]),
        "all functions": ([function], [functions]),
        "reads too": ([writes], [basic(INVOICES)]),
        "reads and writes apart": ([basic(INVOICES)], [reads, writes]),
        "KMS too": ([advanced("Management", eventSource=no_kms)], [basic()]),
        "basic to advanced": ([basic(INVOICES, EXPORTS)], [everything, data(startsWith=f"{EXPORTS} {INVOICES}")]),
        "an exclusion less": ([data(notStartsWith="a b")], [data(notStartsWith="a")]),
        "a suffix": ([data(equals="a.pdf")], [data(endsWith=".pdf")]),
        "grave: a bucket less": ([basic(INVOICES, EXPORTS)], [basic(INVOICES)]),
        "grave: another bucket": ([basic(INVOICES)], [basic(EXPORTS)]),
        "grave: no bucket": ([basic(INVOICES)], [basic()]),
        "grave: a part of a bucket's name": ([basic(INVOICES)], [basic("arn:aws:s3:::inv")]),
        "grave: another partition": ([basic(INVOICES)], [basic("arn:aws-cn:s3")]),
        "grave: a longer prefix": ([basic(INVOICES)], [basic(f"{INVOICES}2026/")]),
        "grave: a prefix of colons": ([basic(INVOICES)], [basic(f"{INVOICES}:::")]),
        "grave: a function is no prefix": ([longer], [function]),
        "grave: only writes": ([basic(INVOICES)], [writes]),
        "grave: no management events": ([basic(INVOICES)], [only_data]),
        "grave: no KMS": ([basic()], [basic(excludeManagementEventSources=["kms.amazonaws.com"])]),
        "grave: advanced, no KMS": ([basic()], [advanced("Management", eventSource=no_kms)]),
        "grave: advanced, only reads": ([everything], [advanced("Management", readOnly={"equals": ["true"]})]),
        "grave: advanced, no data": ([basic(INVOICES)], [everything]),
        "grave: a condition more": ([advanced("Data")], [data(startsWith=INVOICES)]),
        "grave: an exclusion more": ([data(notStartsWith="a")], [data(notStartsWith="a b")]),
        "grave: a prefix becomes exact": ([data(startsWith="a")], [data(equals="a")]),
        "grave: a suffix becomes a prefix": ([data(endsWith="a")], [data(startsWith="a")]),
        "grave: a field twice": ([data(startsWith=INVOICES)], [twice]),
        "grave: an unknown operator": ([advanced("Data")], [data(matches="a")]),
        "grave: an unknown field": ([basic()], [basic(future=True)]),
        "grave: an empty selector": ([everything], [{"fieldSelectors": []}]),
        "grave: too long to keep": ([basic()], [basic(INVOICES + "a" * 70_000)]),
    }
    check({name: jobs(select(*old), select(*new)) for name, (old, new) in changes.items()})


def test_the_last_selectors_seen():
    narrow, wide = select(basic(INVOICES)), select(basic(INVOICES, EXPORTS))
    truncated = changed(wide, requestParameters=OMITTED, responseElements={"trailARN": TRAIL})
    check({
        "by name, then by ARN": jobs(narrow, select(basic(INVOICES), trail=TRAIL)),
        "set by somebody else": by_person(T0, narrow) + by_job(T1, wide),
        "a new trail has the default": jobs(create_trail(), narrow),
        "in the second of its creation": by_job(T0, create_trail()) + by_person(T0, narrow),
        "after other settings": jobs(narrow, update_trail(isMultiRegionTrail=True), wide),
        "a failed change is not seen": jobs(narrow, changed(wide, errorCode="AccessDenied"), narrow),
        "grave: the first sight": jobs(wide),
        "grave: a new trail without reads": jobs(create_trail(), select(basic(readWriteType="WriteOnly"))),
        "grave: a failed creation": jobs(wide, changed(create_trail(), errorCode="TrailAlreadyExists"), narrow),
        "grave: after a failed narrowing": jobs(wide, changed(narrow, errorCode="AccessDenied"), narrow),
        "grave: only the last count": jobs(narrow, wide, narrow),
        "grave: another trail": jobs(narrow, select(basic(INVOICES), trail="other")),
        "grave: another region": jobs(narrow, changed(narrow, awsRegion="us-east-1")),
        "grave: another account": jobs(narrow, changed(narrow, recipientAccountId="444455556666")),
        "grave: a deleted trail": jobs(narrow, call("cloudtrail:DeleteTrail", {"name": "main"}), narrow),
        "grave: truncated": jobs(narrow, truncated),
        "grave: after a truncated one": jobs(narrow, truncated, narrow),
        "grave: a late record": by_job(T1, narrow) + by_job(T0, wide),
        "grave: after a late record": by_job(T1, wide) + by_job(T0, narrow) + by_job(T2, narrow),
        "grave: after two in one second": by_job(T0, wide) + by_person(T0, narrow) + by_job(T2, narrow),
        "grave: after a late creation": by_job(T0, wide) + by_person(T0, create_trail()) + by_job(T2, narrow),
    })  # fmt: skip


@pytest.mark.slow
def test_any_value_may_have_any_type():
    calls = [create_trail(), select(basic(INVOICES)), select(data(equals="a")), update_trail(kmsKeyId="k")]
    calls += [create_key("k"), use_key("k"), delete_key("k"), create_flow_logs("a", "b"), delete_flow_logs("a", "b")]
    records = by_job(T0, *calls)
    for fields in (fields for _, fields in calls):
        for parent, key in list_places(list(fields.values())):
            original = parent[key]
            for odd in (*ODD_VALUES, "\ud800"):
                parent[key] = odd
                assert is_last_grave(records + by_job(T1, delete_key("old")))
            parent[key] = original


def test_what_is_remembered_is_bounded_and_what_is_forgotten_is_grave(monkeypatch):
    monkeypatch.setattr(resource_history, "MAX_RESOURCES", 2)
    monkeypatch.setattr(resource_history, "MAX_TRAILS", 2)
    keys = [create_key(name) for name in "abc"]
    trails = [select(basic(), trail=name) for name in "abc"]
    check({
        "the second key": jobs(*keys, delete_key("b")),
        "the second trail": jobs(*trails, trails[1]),
        "grave: the first key": jobs(*keys, delete_key("a")),
        "grave: the first trail": jobs(*trails, trails[0]),
    })  # fmt: skip


def test_the_history_outlasts_a_restart():
    calls = [CREATE, create_trail(), DELETE, select(basic(INVOICES)), delete_flow_logs("old")]
    detector = Detector(Settings(), watching=True)
    for event in parse(by_job(T0, *calls)):
        detector = Detector(Settings(), detector.snapshot(), watching=True)
        detector.observe([event])
    assert [incident.grave for incident in detector.finish()] == [("ec2:DeleteFlowLogs",)]


def test_feedback_on_an_excused_removal_covers_no_other():
    feedback = Feedback("a", PIPELINE, ("kms:ScheduleKeyDeletion/own",), (), (), 0, at(9), "me", "known")
    events = parse(by_job(at(7), CREATE, DELETE, delete_key("old")))
    assert [incident.grave for incident in raised(run(events, feedback=[feedback]))] == [("kms:ScheduleKeyDeletion",)]


@pytest.mark.parametrize(
    ("actor", "changes", "status"),
    [
        (PIPELINE, {}, "suppressed"),
        ("system:serviceaccount:ack:kms", {}, "suppressed"),
        (PIPELINE, {"place": "444455556666/eu-west-1"}, "raised"),
        ("arn:aws:iam::111122223333:role/deploy", {}, "raised"),
        ("aws:444455556666/AROAEXAMPLE", {}, "raised"),
        ("urn:ada", {"kind": "person"}, "raised"),
        ("system:serviceaccount:ci:deploy", {"source": "vault", "action": "update sys/seal"}, "raised"),
    ],
)
def test_feedback_holds_in_a_new_network_only_for_a_federated_workload_in_aws(actor, changes, status):
    event = act(at(7), actor, "kms:DisableKey", address="203.0.113.9")._replace(**changes)
    feedback = Feedback("a", actor, (event.action,), ("111122223333/eu-west-1",), (), 0, at(9), "me", "known")
    assert [incident.status for incident in run([event], feedback=[feedback], detector=resume())] == [status]
