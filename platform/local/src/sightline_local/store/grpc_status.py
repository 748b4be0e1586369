"""The tag `rpc.grpc.status_code` of trace metrics, which is a number whatever the tracer has written.

https://github.com/DataDog/datadog-agent, `pkg/trace`: `stats/aggregation.go` and `semantics/mappings.json`
"""

from collections.abc import Mapping

from sightline_core.grpc_statuses import find_grpc_code

GRPC_STATUS = "rpc.grpc.status_code"
_KEYS = (GRPC_STATUS, "grpc.code", "rpc.grpc.status.code", "grpc.status.code")
_ANY_RPC_STATUS = "rpc.response.status_code"
GRPC_ATTRIBUTES = (*_KEYS, _ANY_RPC_STATUS, "rpc.system.name", "rpc.system")


def name_grpc_status(attributes: Mapping[str, str]) -> str | None:
    """Return the value of the tag, such as `5` for `StatusCode.NOT_FOUND`; None if the span has no such status."""
    status = next(filter(None, map(attributes.get, _KEYS)), None)
    if status is None and attributes.get("rpc.system.name", attributes.get("rpc.system")) == "grpc":
        status = attributes.get(_ANY_RPC_STATUS)
    return None if status is None else find_grpc_code(status)
