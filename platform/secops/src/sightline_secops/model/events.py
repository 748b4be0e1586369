"""The one form of an audit event, whatever its source."""

from typing import Literal, NamedTuple, get_args

Source = Literal["cloudtrail", "kubernetes", "vault", "sign-in"]
SOURCES: tuple[Source, ...] = get_args(Source)

ActorKind = Literal["person", "workload", "service", "anonymous"]
"""A `workload` is the customer's program, a `service` is a part of AWS, Kubernetes or Vault itself."""

Outcome = Literal["ok", "denied", "failed", "throttled"]

SERVICE_ACCOUNT = "system:serviceaccount:"

MAX_TEXT = 256
"""Longer texts of an event are cut to this many characters."""


class Event(NamedTuple):
    """Somebody did something.

    It is a tuple, because a frozen dataclass takes several times as long to create. Texts may be empty, and come from
    whoever caused the event: they are compared and shown, never searched for words. Snapshots store it by
    position, so a new field comes last and has a default.

    Attributes:
        time: Seconds since 1970, in UTC.
        source: The kind of log.
        id: The source's ID of the event.
        actor: The person or workload at the start of the role chain.
        kind: What the actor is.
        group: The actor's peer group: its role, Kubernetes group, or Vault role or policies.
        action: `iam:CreateAccessKey`, `create pods/exec`, `update sys/policies/acl/*`, `read kv/*` or `sign-in`. It
            never contains a name that a user chose; in Vault, a mount is replaced by its type.
        writes: Whether the action changes something.
        outcome: How it ended.
        target: The name of the resource; `BUCKET/KEY` for an object in S3.
        place: `ACCOUNT/REGION`, the namespace, the mount, or the service that was signed in to. In a named
            cluster it begins with `CLUSTER/`.
        address: The client's IP address, or the name of the AWS service that made the call.
        marks: What the parameters show, such as `public`; `knowledge.marks` has the list.
        via: The roles through which the actor acted, in order.
        agent: The user agent. It is only shown, as an attacker chooses it.
        origin: Where the record is: `FILE:LINE`, or `FILE#INDEX` in a list.
        parameters: Of a risky request, those that say who gets which access, and what runs. They are only shown.
        cluster: The cluster whose log has it, if that is known. CloudTrail's events have none.
        console: Whether it is a management call with the credentials of a session in AWS's console.
        session: Of a management call with temporary credentials in AWS, when their session began.
        resources: Those in AWS whose history decides whether an action is grave; see `knowledge.cloudtrail_resources`.
        settings: What the request sets in a trail or another log, as JSON. It may be longer than `MAX_TEXT`.
    """

    time: float
    source: Source
    id: str
    actor: str
    kind: ActorKind
    group: str
    action: str
    writes: bool
    outcome: Outcome
    target: str = ""
    place: str = ""
    address: str = ""
    marks: tuple[str, ...] = ()
    via: tuple[str, ...] = ()
    agent: str = ""
    origin: str = ""
    parameters: str = ""
    cluster: str = ""
    console: bool = False
    session: str = ""
    resources: tuple[str, ...] = ()
    settings: str = ""


def is_federated(event: Event) -> bool:
    """Whether a workload calls AWS under a name from an identity provider, such as `repo:acme/infra`."""
    return event.kind == "workload" and event.source == "cloudtrail" and is_federated_name(event.actor)


def is_federated_name(actor: str) -> bool:
    """Whether an actor in AWS has the name of a token's subject, and not that of a role, an account or a person."""
    prefix, _, subject = actor.partition(":")
    if "." in prefix:
        # The subject of a pipeline names its project. An opaque one may be a person's, as are all of Cognito.
        return not prefix.startswith("cognito-") and (":" in subject or "/" in subject)
    return bool(prefix and subject) and prefix not in {"arn", "aws", "anonymous"}


def split_actor(event: Event) -> tuple[str, str]:
    """Return the cluster in the name of an event's actor, if there is one, and the name without it."""
    if event.kind == "person":
        return "", event.actor
    # With EKS Pod Identity, a cluster's service account also acts outside of the cluster's log.
    cluster = event.actor.rpartition(f"/{SERVICE_ACCOUNT}")[0] or event.cluster
    name = event.actor.removeprefix(f"{cluster}/")
    return (cluster, name) if cluster and name != event.actor else ("", event.actor)


def remove_cluster(event: Event) -> Event:
    """Return an event as it is when nothing names its cluster."""
    place = event.place.removeprefix(f"{event.cluster}/") if event.cluster else event.place
    return event._replace(actor=split_actor(event)[1], place=place, cluster="")
