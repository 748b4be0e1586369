"""Security incidents as `sightline secops` sends them."""

from dataclasses import asdict, replace

from sightline_secops.model.incidents import Incident, Reason, Step
from sightline_secops.model.techniques import Technique

AT = 1_780_000_000.0
STOP = Technique("T1562.008", "Disable or Modify Cloud Logs", "defense-evasion")
LOOK = Step(
    start=AT,
    end=AT + 40,
    source="cloudtrail",
    action="s3:GetBucketPolicy",
    does="reads a bucket's policy",
    outcome="denied",
    count=12,
    targets=("invoices", "backups"),
    target_count=9,
    place="111122223333/eu-west-1",
    address="203.0.113.9",
    agent="aws-cli/2.17",
    via=("role/developer",),
    marks=(),
    technique=None,
    first_seen=False,
    score=0.4,
    event_id="event-1",
    origin="trail.json.gz#17",
)
HIDE = replace(
    LOOK,
    start=AT + 90,
    end=AT + 90,
    action="cloudtrail:StopLogging",
    does="stops a trail",
    outcome="ok",
    count=1,
    targets=("main",),
    target_count=1,
    place="111122223333/us-east-1",
    marks=("logging-off",),
    technique=STOP,
    first_seen=True,
    score=3.0,
    parameters="roleArn: arn:aws:iam::444455556666:role/outside",
)
INCIDENT = Incident(
    id="a1",
    revision=1,
    status="raised",
    severity="high",
    score=8.5,
    actor="user-17",
    kind="person",
    group="developer",
    start=AT,
    end=AT + 90,
    title="user-17 stops a trail",
    techniques=(STOP,),
    reasons=(
        Reason("first-seen", "It stopped a trail for the first time.", "It has used 14 other actions.", 0.7),
        Reason("denials", "12 requests were denied.", "It has 1 denial a day.", 0.2),
        Reason("hour", "It acted at 20:26 UTC.", "It works from 07:00 to 16:00 UTC.", 0.1),
    ),
    profile=("It mostly reads from S3.",),
    next_step="Start the trail again, and ask the owner.",
    timeline=(LOOK, HIDE),
    event_count=15,
)
SIGNED = {"author": "analyst-1", "note": "change 4711"}
EXPECTED = {**SIGNED, "verdict": "expected", "revision": 1, "actions": ["cloudtrail:StopLogging"], "days": 7}


def delivery(*changes):
    """Return the body of a request, with one incident for each dictionary of changed fields."""
    return {"incidents": [asdict(replace(INCIDENT, **fields)) for fields in changes]}
