"""The HTTP client: timeouts, retries, TLS, a maximum size of responses, and no redirects by default.

urllib3 is imported with the first request, because it is slow to import.
"""

from sightline_core.http_client.client import HttpClient
from sightline_core.http_client.responses import NoAnswerError, Response
from sightline_core.http_client.retry_policy import ONCE, RetryPolicy
from sightline_core.http_client.tls import Tls
from sightline_core.http_client.validation import (
    find_origin,
    is_http_url,
    require_encryption,
    secret_text,
    secret_variable,
)
from sightline_core.outputs.urls import without_credentials

__all__ = [
    "ONCE",
    "HttpClient",
    "NoAnswerError",
    "Response",
    "RetryPolicy",
    "Tls",
    "find_origin",
    "is_http_url",
    "require_encryption",
    "secret_text",
    "secret_variable",
    "without_credentials",
]
