"""Why a try of a probe ends early, and whose fault an error of the network is."""

import errno
import ssl

from sightline_synthetics.results import Cause, Reason

_OWN_ERRORS = frozenset(
    {
        errno.EMFILE,
        errno.ENFILE,
        errno.ENOMEM,
        errno.ENOBUFS,
        errno.EADDRNOTAVAIL,
        errno.EADDRINUSE,
        errno.EAFNOSUPPORT,
        errno.ENETDOWN,
        errno.ENETUNREACH,
        errno.EACCES,
        errno.EPERM,
    }
)
"""The errors of this machine. EHOSTUNREACH is not one: it is what a network says about a host that is down."""


class ProbeError(Exception):
    """A try has not passed. `reason` is how the target failed, if it did."""

    def __init__(self, message: str, cause: Cause, reason: Reason | None = None) -> None:
        super().__init__(message)
        self.cause = cause
        self.reason = reason


def blame_target(reason: Reason, message: str) -> ProbeError:
    """Return a failure of the target."""
    return ProbeError(message, Cause.FAILED, reason)


def blame_runner(message: str) -> ProbeError:
    """Return a fault of the runner."""
    return ProbeError(message, Cause.RUNNER_FAULT)


def blame_probe(message: str) -> ProbeError:
    """Return an error in the probe's declaration, or in the files and secrets that it names."""
    return ProbeError(message, Cause.SCRIPT_ERROR)


def classify_error(error: OSError, action: str) -> ProbeError:
    """Return what an error of a socket means. `action` is what failed, such as `cannot connect to db:5432`."""
    if isinstance(error, TimeoutError):
        return blame_target(Reason.SLOWNESS, f"{action}: timeout")
    if isinstance(error, ssl.SSLCertVerificationError):
        return blame_target(Reason.REFUSAL, f"{action}: invalid certificate: {error.verify_message}")
    # The numbers of these errors are OpenSSL's, not the system's.
    if isinstance(error, ssl.SSLError):
        why = (getattr(error, "reason", None) or "connection closed").replace("_", " ").lower()
        return blame_target(Reason.REFUSAL, f"{action}: TLS error: {why}")
    message = f"{action}: {error.strerror or error}"
    return blame_runner(message) if is_own_error(error) else blame_target(Reason.REFUSAL, message)


def is_own_error(error: BaseException | None) -> bool:
    """Whether this machine lacks a resource, a route or a permission."""
    return isinstance(error, OSError) and not isinstance(error, ssl.SSLError) and error.errno in _OWN_ERRORS
