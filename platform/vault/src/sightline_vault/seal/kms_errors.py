"""Classifies errors of KMS, as values for the metric tag `failure`.

The error codes of Encrypt and Decrypt: <https://docs.aws.amazon.com/kms/latest/APIReference/API_Decrypt.html#API_Decrypt_Errors>
and <https://docs.aws.amazon.com/kms/latest/APIReference/CommonErrors.html>.
"""

import enum
from typing import Any


class Failure(enum.StrEnum):
    """The reason why a KMS request failed."""

    DISABLED = "disabled"
    PENDING_DELETION = "pending_deletion"
    DENIED = "denied"
    THROTTLED = "throttled"
    UNREACHABLE = "unreachable"
    MISSING = "missing"
    """The key or alias does not exist."""
    CREDENTIALS = "credentials"
    """Missing or invalid credentials: check EKS Pod Identity."""
    WRONG = "wrong"
    """Decryption returned other data."""
    OTHER = "other"


_CODES = {
    "DisabledException": Failure.DISABLED,
    "AccessDeniedException": Failure.DENIED,
    "AccessDenied": Failure.DENIED,
    "OptInRequired": Failure.DENIED,
    "NotAuthorized": Failure.DENIED,
    "ThrottlingException": Failure.THROTTLED,
    "Throttling": Failure.THROTTLED,
    "RequestLimitExceeded": Failure.THROTTLED,
    "TooManyRequestsException": Failure.THROTTLED,
    "LimitExceededException": Failure.THROTTLED,
    "NotFoundException": Failure.MISSING,
    "KeyUnavailableException": Failure.UNREACHABLE,
    "KMSInternalException": Failure.UNREACHABLE,
    "DependencyTimeoutException": Failure.UNREACHABLE,
    "InternalFailure": Failure.UNREACHABLE,
    "ServiceUnavailable": Failure.UNREACHABLE,
    "RequestExpired": Failure.CREDENTIALS,
    "ExpiredToken": Failure.CREDENTIALS,
    "ExpiredTokenException": Failure.CREDENTIALS,
    "UnrecognizedClientException": Failure.CREDENTIALS,
    "InvalidClientTokenId": Failure.CREDENTIALS,
    "InvalidSignatureException": Failure.CREDENTIALS,
    "IncompleteSignature": Failure.CREDENTIALS,
    "MissingAuthenticationToken": Failure.CREDENTIALS,
    "InvalidCiphertextException": Failure.WRONG,
    "IncorrectKeyException": Failure.WRONG,
}
_STATE = "KMSInvalidStateException"


def classify(error: BaseException) -> Failure:
    """Return the failure for an error of boto3."""
    # Imported here, because rendering a cluster needs the names of the failures only.
    from botocore import exceptions  # type: ignore[import-untyped]  # botocore ships none

    if isinstance(error, exceptions.ClientError):
        return _classify_response(error.response)
    if isinstance(
        error,
        exceptions.NoCredentialsError
        | exceptions.PartialCredentialsError
        | exceptions.CredentialRetrievalError
        | exceptions.TokenRetrievalError,
    ):
        return Failure.CREDENTIALS
    no_response = isinstance(error, exceptions.HTTPClientError | exceptions.ConnectionError | OSError)
    return Failure.UNREACHABLE if no_response else Failure.OTHER


def describe(error: BaseException) -> str:
    """Return the error message of AWS in one line."""
    from botocore import exceptions

    if isinstance(error, exceptions.ClientError):
        details = error.response.get("Error", {})
        return " ".join(f"{details.get('Code', '')}: {details.get('Message', '')}".split())
    name = "" if isinstance(error, exceptions.BotoCoreError) else f"{type(error).__name__}: "
    return " ".join(f"{name}{error}".split())


def _classify_response(response: dict[str, Any]) -> Failure:
    details = response.get("Error", {})
    # Some protocols of the SDK put a namespace before the code.
    code = str(details.get("Code", "")).rpartition("#")[2]
    if code == _STATE:
        # KMS has one code for all states of a key; only the message names the state.
        message = str(details.get("Message", "")).lower()
        if "pending" in message and "deletion" in message:
            return Failure.PENDING_DELETION
        return Failure.DISABLED if "disabled" in message else Failure.OTHER
    status = int(response.get("ResponseMetadata", {}).get("HTTPStatusCode", 0))
    if code not in _CODES and status >= 500:
        return Failure.UNREACHABLE
    return _CODES.get(code, Failure.OTHER)
