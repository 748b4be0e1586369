"""Common parts of OTLP traces, metrics and logs: encodings, attributes, resources, errors."""

import base64
import binascii
import math
from collections.abc import Iterable, Mapping
from typing import TYPE_CHECKING, Any

import msgspec
from google.protobuf import json_format
from google.protobuf.message import DecodeError, Message
from starlette.responses import Response

from sightline_core import fast_json
from sightline_local.hostname import HOSTNAME
from sightline_local.intake.bodies import FullError, IntakeError
from sightline_local.intake.item_limits import check_counts, check_json
from sightline_local.intake.otlp_item_count import ATTRIBUTE_LISTS, check_protobuf

if TYPE_CHECKING:
    from opentelemetry.proto.common.v1.common_pb2 import AnyValue, KeyValue

JSON = "application/json"
PROTOBUF = "application/x-protobuf"
_ID_FIELDS = frozenset({"traceId", "spanId", "parentSpanId", "trace_id", "span_id", "parent_span_id"})
_NUMBER_LISTS = frozenset({"bucketCounts", "explicitBounds", "bucket_counts", "explicit_bounds"})
_MAX_ATTRIBUTES = 2000
_MAX_DEPTH = 12
_TAGS = {
    "cloud.provider": "cloud_provider",
    "cloud.region": "region",
    "cloud.availability_zone": "zone",
    "aws.ecs.task.family": "task_family",
    "aws.ecs.cluster.arn": "ecs_cluster_name",
    "aws.ecs.task.revision": "task_version",
    "k8s.cluster.name": "kube_cluster_name",
    "k8s.namespace.name": "kube_namespace",
    "k8s.pod.name": "pod_name",
    "k8s.container.name": "kube_container_name",
    "k8s.deployment.name": "kube_deployment",
    "k8s.replicaset.name": "kube_replica_set",
    "k8s.statefulset.name": "kube_stateful_set",
    "k8s.daemonset.name": "kube_daemon_set",
    "k8s.job.name": "kube_job",
    "k8s.cronjob.name": "kube_cronjob",
}
"""https://github.com/DataDog/datadog-agent, `pkg/opentelemetry-mapping-go/otlp/attributes`"""


def parse[M: Message](message: type[M], body: bytes, content_type: str) -> M:
    """Decode a request in protobuf or JSON.

    Raises:
        IntakeError: the content type is not supported (415), the body is invalid (400) or has too many items (413).
    """
    if content_type == PROTOBUF:
        try:
            check_protobuf(message, body)
            return message.FromString(body)
        except DecodeError as error:
            raise IntakeError(400, f"invalid {message.__name__}: {error}") from error
    if content_type != JSON:
        raise IntakeError(415, f"unsupported content-type `{content_type[:60]}`; use {PROTOBUF} or {JSON}")
    check_json(body)
    try:
        data = fast_json.loads(body)
        if not isinstance(data, dict):
            raise IntakeError(400, f"invalid {message.__name__}: expected a JSON object")
        return json_format.ParseDict(_prepare_json(data), message(), ignore_unknown_fields=True)
    except (json_format.ParseError, ValueError, TypeError, OverflowError, RecursionError) as error:
        raise IntakeError(400, f"invalid {message.__name__}: {str(error)[:300]}") from error


def _prepare_json(request: dict[str, Any]) -> dict[str, Any]:
    """Convert IDs in place from hexadecimal (OTLP) to base64 (protobuf), and limit the messages in lists."""
    records = objects = 0
    pending = [request]
    while pending:
        fields = pending.pop()
        for key, value in fields.items():
            if isinstance(value, dict):
                pending.append(value)
            elif isinstance(value, list) and key not in _NUMBER_LISTS:
                objects += len(value)
                records += 0 if key in ATTRIBUTE_LISTS else len(value)
                pending += [item for item in value if isinstance(item, dict)]
            elif key in _ID_FIELDS and isinstance(value, str):
                fields[key] = _base64(value)
    check_counts(records=records, objects=objects)
    return request


def check_shared_text(groups: Iterable[tuple[Message, Message, int]]) -> None:
    """Raise a `IntakeError` if resources and scopes are too large to be copied to their numbers of records."""
    size = 0
    for resource, scope, records in groups:
        size += (resource.ByteSize() + scope.ByteSize()) * max(records, 1)
        check_counts(shared_text=size)


def _base64(text: str) -> str:
    try:
        # Protobuf decodes with the alphabet for URLs.
        return base64.urlsafe_b64encode(binascii.unhexlify(text)).decode()
    except ValueError as error:
        raise IntakeError(400, f"invalid ID `{text[:40]}`: expected hexadecimal digits") from error


def to_json(value: AnyValue, depth: int = 0) -> Any:
    """Return the value of an attribute as a JSON value; None if JSON has no such value."""
    kind = value.WhichOneof("value")
    result: Any = None
    if kind in {"string_value", "int_value", "bool_value"}:
        result = getattr(value, kind)
    elif kind == "double_value":
        result = value.double_value if math.isfinite(value.double_value) else None
    elif kind == "bytes_value":
        result = base64.b64encode(value.bytes_value).decode()
    elif kind == "array_value" and depth < _MAX_DEPTH:
        result = [to_json(item, depth + 1) for item in value.array_value.values]
    elif kind == "kvlist_value" and depth < _MAX_DEPTH:
        result = {pair.key: to_json(pair.value, depth + 1) for pair in value.kvlist_value.values}
    return result


def read_attributes(pairs: Iterable[KeyValue]) -> dict[str, Any]:
    """Return attributes as a dictionary of JSON values.

    Raises:
        IntakeError: there are more than `_MAX_ATTRIBUTES`.
    """
    result: dict[str, Any] = {}
    for pair in pairs:
        value = pair.value
        result[pair.key] = value.string_value or to_json(value)
    if len(result) > _MAX_ATTRIBUTES:
        raise IntakeError(400, f"more than {_MAX_ATTRIBUTES} attributes")
    return result


def read_identity(resource: Mapping[str, Any]) -> tuple[str, str | None, str | None]:
    """Return the service, environment and version of a resource."""
    env = resource.get("deployment.environment.name") or resource.get("deployment.environment")
    version = resource.get("service.version")
    return (
        str(resource.get("service.name") or "unknown_service"),
        None if env is None else str(env),
        None if version is None else str(version),
    )


def read_host(resource: Mapping[str, Any]) -> str:
    """Return the host of a resource, by default this machine, like the Agent."""
    return str(resource.get("datadog.host.name") or resource.get("host.name") or HOSTNAME)


def read_resource_tags(resource: Mapping[str, Any]) -> list[str]:
    """Return the attributes of a resource that are tags of its metrics, by Datadog's names."""
    return [f"{tag}:{resource[key]}" for key, tag in _TAGS.items() if resource.get(key)]


def respond(content_type: str, message: Message) -> Response:
    """Return a response with a message in the encoding of the request."""
    if content_type == JSON:
        return Response(msgspec.json.encode(json_format.MessageToDict(message)), media_type=JSON)
    return Response(message.SerializeToString(), media_type=PROTOBUF)


def respond_error(content_type: str, error: IntakeError) -> Response:
    """Return an error response with a `google.rpc.Status` in the encoding of the request."""
    code = 14 if isinstance(error, FullError) else 3  # UNAVAILABLE, INVALID_ARGUMENT
    headers = {"retry-after": "1"} if isinstance(error, FullError) else {}
    if content_type == JSON:
        body = msgspec.json.encode({"code": code, "message": error.reason})
        return Response(body, error.status, headers, JSON)
    text = error.reason[:250].encode()  # at most 1000 bytes, without splitting a character
    # message Status { int32 code = 1; string message = 2; }, encoded here to avoid a dependency.
    length = bytes([len(text)]) if len(text) < 128 else bytes([len(text) & 0x7F | 0x80, len(text) >> 7])
    return Response(bytes([0x08, code, 0x12]) + length + text, error.status, headers, PROTOBUF)
