"""Role chains lead to whoever began them, and nobody can choose to be somebody else."""

import random

import pytest

from sightline_secops.events.limits import Limits
from tests.secops.events.kit import ACCOUNT, USER, audit, call, entry, read, stamp

PERSON = "user-17@example.com"
SSO = "AWSReservedSSO_Admin_0123456789abcdef"
POD = "system:serviceaccount:shop:cart"


def role(name):
    return f"arn:aws:iam::{ACCOUNT}:role/{name}"


def session(name, label="s", key=None, start=-1, **context):
    return {
        "type": "AssumedRole",
        "arn": f"arn:aws:sts::{ACCOUNT}:assumed-role/{name}/{label}",
        "accessKeyId": key or f"KEY-{name}",
        "sessionContext": {"attributes": {"creationDate": stamp(start)}, **context},
    }


def assume(number, caller, made, second=0, name="AssumeRole", **fields):
    return call(
        number,
        second,
        eventSource="sts.amazonaws.com",
        eventName=name,
        responseElements={"credentials": {"accessKeyId": made["accessKeyId"]}, "assumedRoleUser": {"arn": made["arn"]}},
        **({"userIdentity": caller} if caller else {}),
        **fields,
    )


def find_last(folder, records, last):
    return read(folder, [*records, call(999, userIdentity=last)]).events[-1]


@pytest.mark.parametrize("seed", range(5))
def test_a_chain_is_resolved_in_any_order_within_one_second(tmp_path, seed):
    """The actor is the person, and `via` has the roles in order."""
    records = [
        assume(1, session(SSO, "User-17@Example.com"), session("a")),
        assume(2, session("a"), session("b")),
        assume(3, session("b"), session("c")),
        call(4, 0, userIdentity=session("c")),
    ]
    random.Random(seed).shuffle(records)
    events = {event.id: event for event in read(tmp_path, records).events}
    assert {(event.actor, event.kind, event.group) for event in events.values()} == {(PERSON, "person", "Admin")}
    assert events["4"].via == tuple(map(role, (SSO, "a", "b", "c")))


def test_a_session_that_renews_itself_stays_its_owners(tmp_path):
    """The number of hops is not limited."""
    hops = [assume(n, session("a", key=f"K{n - 1}"), session("a", key=f"K{n}"), n) for n in range(1, 40)]
    event = find_last(tmp_path, [assume(0, None, session("a", key="K0")), *hops], session("a", key="K39"))
    assert (event.actor, event.via) == (USER, (role("a"),))


SERVICE = {"type": "AWSService", "invokedBy": "ec2.amazonaws.com"}
TAGS = [{"key": "kubernetes-namespace", "value": "shop"}, {"key": "kubernetes-service-account", "value": "cart"}]


@pytest.mark.parametrize(
    ("caller", "actor", "kind"),
    [
        ({"type": "SAMLUser", "userName": PERSON}, PERSON, "person"),
        ({"type": "WebIdentityUser", "userName": POD}, POD, "workload"),
        ({"type": "WebIdentityUser", "userName": "repo:shop/cart:ref:refs/pull/7"}, "repo:shop/cart", "workload"),
        ({"type": "AWSService", "invokedBy": "pods.eks.amazonaws.com"}, POD, "workload"),
        (SERVICE, role("a"), "workload"),
        ({"type": "AWSAccount", "accountId": "9", "principalId": f"AROA1:{PERSON}"}, "aws:9/AROA1", "workload"),
        ({"type": "Root", "arn": f"arn:aws:iam::{ACCOUNT}:root"}, f"arn:aws:iam::{ACCOUNT}:root", "person"),
    ],
)
def test_a_session_belongs_to_its_caller(tmp_path, caller, actor, kind):
    """Only EKS Pod Identity is believed when its tags name a service account."""
    made = session("a", "i-0123456789abcdef0")
    event = find_last(tmp_path, [assume(1, caller, made, requestParameters={"tags": TAGS})], made)
    assert (event.actor, event.kind) == (actor, kind)


@pytest.mark.parametrize(
    ("identity", "actor", "kind"),
    [
        (session("a", PERSON), role("a"), "workload"),
        (session("a", sourceIdentity=PERSON), PERSON, "person"),
        (session("AWSServiceRoleForConfig"), role("AWSServiceRoleForConfig"), "service"),
        (
            {
                "type": "FederatedUser",
                "arn": f"arn:aws:sts::1:federated-user/{PERSON}",
                "sessionContext": {"sessionIssuer": {"arn": USER}},
            },
            USER,
            "person",
        ),
        ({"type": "IAMUser", "accountId": ACCOUNT, "userName": "user-17"}, USER, "person"),
        ({"type": "IAMUser", "userName": "HIDDEN_DUE_TO_SECURITY_REASONS"}, "anonymous:192.0.2.1", "anonymous"),
        (SERVICE, "ec2.amazonaws.com", "service"),
    ],
)
def test_without_a_chain_the_record_names_the_actor(tmp_path, identity, actor, kind):
    """A name that the caller chose for a session is not believed."""
    event = find_last(tmp_path, [], identity)
    assert (event.actor, event.kind) == (actor, kind)


def identity_center(number, name, user_id=None, outcome="Success", **additional):
    known = {"type": "IdentityCenterUser", "onBehalfOf": {"userId": user_id}} if user_id else {"type": "Unknown"}
    return call(
        number,
        eventSource="signin.amazonaws.com" if additional else "sso.amazonaws.com",
        eventName=name,
        userIdentity={**known, "arn": "", "accountId": ACCOUNT, "accessKeyId": ""},
        additionalEventData=additional or None,
        serviceEventDetails={name: outcome},
    )


def test_identity_center_names_a_user_once_for_all_records(tmp_path):
    """A wrong password is found by the sign-in's ID, and the access portal by the user's."""
    records = [
        identity_center(1, "CredentialChallenge", AuthWorkflowID="w1", UserName=PERSON),
        identity_center(2, "CredentialVerification", outcome="Failure", AuthWorkflowID="w1"),
        identity_center(3, "UserAuthentication", "u17", AuthWorkflowID="w2", UserName=PERSON),
        identity_center(4, "GetRoleCredentials", "u17"),
        identity_center(5, "GetRoleCredentials", "u18"),
    ]
    events = read(tmp_path, records).events
    assert [(event.actor, event.kind) for event in events] == [(PERSON, "person")] * 4 + [("u18", "person")]
    assert [event.id for event in events if event.outcome == "denied"] == ["2"]


def test_a_wrong_name_in_identity_center_is_nobody(tmp_path):
    """The text that hides it is no person, and the account is no workload."""
    records = [
        identity_center(1, "CredentialChallenge", AuthWorkflowID="w", UserName="HIDDEN_DUE_TO_SECURITY_REASONS"),
        identity_center(2, "CredentialVerification", outcome="Failure", AuthWorkflowID="w"),
    ]
    assert [event.actor for event in read(tmp_path, records).events] == ["anonymous:192.0.2.1"] * 2


def test_the_chain_outranks_what_the_caller_claims(tmp_path):
    """Neither the session's name nor its source identity changes who called AssumeRole."""
    made = session("a", PERSON, sourceIdentity=PERSON)
    assert find_last(tmp_path, [assume(1, None, made)], made).actor == USER


def test_a_console_session_is_found_by_its_start(tmp_path):
    """Its access key differs from the issued one. If two callers match, neither is blamed."""
    issued, used = assume(1, None, session("a"), 5), session("a", key="OTHER", start=5)
    assert find_last(tmp_path, [issued], used).actor == USER
    rival = assume(2, session(SSO, PERSON), session("a", key="RIVAL"), 5)
    assert find_last(tmp_path, [issued, rival], used).actor == role("a")
    assert find_last(tmp_path, [issued, rival], session("a", start=5)).actor == USER


@pytest.mark.usefixtures("small_buffer")
@pytest.mark.parametrize("step", [1, -1])
def test_a_call_across_accounts_is_one_event(tmp_path, step):
    """Of its two records, the one that names the caller counts."""
    outside = {"type": "AWSAccount", "accountId": ACCOUNT, "principalId": "AIDA1"}
    pair = [assume(1, None, session("a"), sharedEventID="x"), assume(2, outside, session("a"), sharedEventID="x")]
    run = read(tmp_path, [*pair[::step], call(3, userIdentity=session("a"))])
    assert ([event.actor for event in run.events], run.counts.paired) == ([USER, USER], 1)


def test_one_person_is_one_actor_in_all_sources(tmp_path):
    """On EKS the IAM identity counts, not the mapped name; an impersonated user is a role."""
    made = session("a", "anybody")
    mapped = {"username": "admin:anybody", "extra": {"arn": [made["arn"]], "accessKeyId": [made["accessKeyId"]]}}
    records = [
        assume(1, session(SSO, PERSON), made),
        audit(2, user=mapped, impersonatedUser={"username": "user-18"}),
        audit(3, user={"username": f"oidc:{PERSON}"}),
        entry(4, auth={"display_name": f"oidc-{PERSON}"}),
    ]
    events = read(tmp_path, records).events
    assert [event.actor for event in events] == [PERSON] * 4
    assert events[1].via == (role(SSO), role("a"), "user-18")


def test_short_lived_names_become_their_workload(tmp_path):
    """Nodes are one actor, and a pod is its service account, in Vault too."""
    metadata = {"service_account_namespace": "shop", "service_account_name": "cart"}
    records = [
        audit(1, user={"username": "system:node:ip-10-0-0-1"}),
        audit(2, user={"username": POD}),
        entry(3, auth={"display_name": "kubernetes-shop-cart", "metadata": metadata}),
    ]
    assert [event.actor for event in read(tmp_path, records).events] == ["system:node", POD, POD]


@pytest.mark.slow
@pytest.mark.usefixtures("small_buffer")
def test_sessions_in_use_outlive_those_that_are_not(tmp_path):
    """The table is bounded; a forgotten session falls back to its role."""
    records = [assume(0, None, session("idle")), assume(1, None, session("busy"))]
    for number in range(2, 1600, 2):
        records += [assume(number, None, session(f"r{number}"), number), call(number + 1, userIdentity=session("busy"))]
    events = read(
        tmp_path,
        [*records, call(2000, userIdentity=session("idle"))],
        limits=Limits(max_buffer_bytes=30_000, max_session_bytes=180_000),
    ).events
    assert [event.actor for event in events[-2:]] == [USER, role("idle")]
