"""The statuses of gRPC, as libraries spell them. The list is that of https://grpc.io/docs/guides/status-codes/."""

_NAMES = (
    "OK", "CANCELLED", "UNKNOWN", "INVALIDARGUMENT", "DEADLINEEXCEEDED", "NOTFOUND", "ALREADYEXISTS",
    "PERMISSIONDENIED", "RESOURCEEXHAUSTED", "FAILEDPRECONDITION", "ABORTED", "OUTOFRANGE", "UNIMPLEMENTED",
    "INTERNAL", "UNAVAILABLE", "DATALOSS", "UNAUTHENTICATED",
)  # fmt: skip
_CODES = {name: str(code) for code, name in enumerate(_NAMES)} | {"CANCELED": "1"}


def find_grpc_code(status: str) -> str | None:
    """Return the number of a status, such as `5` for `NotFound` or `StatusCode.NOT_FOUND`; None for another text."""
    if status.isdecimal():
        return status
    return _CODES.get(status.removeprefix("StatusCode.").replace("_", "").upper())
