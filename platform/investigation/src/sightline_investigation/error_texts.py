"""Patterns for the errors of calls, as common drivers and clients word them. They suit both Python and DuckDB."""

import re

VALUES = r"\w*\d\w*"
"""IDs, ports and durations, which make no other error."""
UNREACHABLE = (
    "(?i)refused|connection reset|no such host|(not|to) resolve|ENOTFOUND|unreachable|no route to host|broken pipe"
    "|(not|to|n't) connect|bad connection|connection (is |was )?closed|closed the connection|terminating connection"
    "|shutting down|starting up"
)
TIMED_OUT = "(?i)timed? ?out|deadline"
CANCELLED = '(?i)context cancell?ed|(code = |statuscode[.="]+|^[0-9 ]*)cancell?ed\\b'
"""Go and gRPC say this if the request that made a call has ended. For a time-out, they use other words."""
ABORTED = "(?i)cancell?ed|abort(error|ed)|due to user request"
"""Other clients say this in both cases."""
REJECTED = (
    "(?i)not.?found|no rows|no ?result|does.?not.?exist\\b.*query|: nil|miss\\b|duplicate|unique|constraint|integrity"
    "|already.?exists|invalid.?(argument|input)|unauthenticated|code = permission|precondition"
)
"""The callee works, and says that the request was wrong."""
DISK_FULL = "(?i)no space left|ENOSPC|disk ?(is )?full|disk quota|could not extend file|table \\S+ is full|out of disk"
CONNECTION_LIMIT = (
    "(?i)too ?many ?(connections|clients)|connection slots|max(imum)? number of (clients|connections|sessions)"
    "|max_(user_connections|client_conn)|connection limit"
)
"""The server's limit. A client's pool has other words."""
POOL_EMPTY = (
    "(?i)pool ?time|QueuePool limit|pool (has been |is )?exhausted|connection is not available"
    "|(get|acquiring|obtain) a connection"
)
"""A client has waited in vain for a connection of its own pool."""
UNFIT = "|".join(
    (DISK_FULL, CONNECTION_LIMIT.removeprefix("(?i)"), "read.?only|maxmemory|out of memory|shutting down|starting up")
)
"""A store says that it cannot serve, whoever asks."""
ONLY_STATUS = r"(?i)(\W|\d|http|error|exception|status|code|internal|server)*"
"""The whole of an error that says no more than a status."""
LOCKED = "(?i)\\b(dead)?lock(s|ed)?\\b|\\b(dead)?lock_?(not|timeout|wait|detected)"


def strip_values(error: str) -> str:
    """Return what equal errors have in common."""
    return re.sub(VALUES, "", error)
