"""The conditions of a rule on one claim. Each raises a `RefusalError` if the claim does not meet it."""

from collections.abc import Collection
from datetime import datetime
from typing import TYPE_CHECKING

from sightline_core.durations import format_duration
from sightline_core.errors import SightlineError
from sightline_core.outputs.times import format_timestamp
from sightline_signing.policy.patterns import matches
from sightline_signing.predicates import list_result_fields
from sightline_signing.registry.references import parse_image
from sightline_signing.verification import codes
from sightline_signing.verification.refusals import RefusalError, quote
from sightline_signing.verification.results import Claim

if TYPE_CHECKING:
    from sightline_signing.policy.spec import Rule

_MAX_NAME_LENGTH = 1024


def check_signer(claim: Claim, names: Collection[str]) -> None:
    """Check that one of the named signers made the claim."""
    if not any(name in names for name in claim.signers):
        raise RefusalError(codes.OTHER_SIGNER, f"is by `{claim.signers[0]}`, who may not sign this")


def check_repository(claim: Claim, repository: str, rule: Rule) -> None:
    """Check that a claim that names repositories names the image's, or one of `signed_as`."""
    named = [name for name in map(_parse_repository, claim.repositories) if name]
    if any(name == repository or any(matches(other, name) for other in rule.signed_as) for name in named):
        return
    if named:
        why = f"it is for {quote(named[0])}, not `{repository}`"
        raise RefusalError(codes.OTHER_REPOSITORY, "is for another repository", why)
    if claim.repositories:
        raise RefusalError(codes.OTHER_KIND, "is not for an image", f"it is for {quote(claim.repositories[0])}")


def check_age(claim: Claim, max_age: int | None, now: datetime) -> None:
    """Check that a claim is at most `max_age` seconds old."""
    if max_age is None:
        return
    if claim.time is None:
        why = "no timestamp authority or log of the trusted root vouches for one"
        raise RefusalError(codes.NO_TIME, "has no verified time, which `max_age` needs", why)
    time = min(claim.time, claim.stated_time or claim.time)
    if (now - time).total_seconds() > max_age:
        problem = f"is older than {format_duration(max_age, several=True)}"
        raise RefusalError(codes.TOO_OLD, problem, f"it was made at {format_timestamp(time)}")


def check_result(claim: Claim) -> None:
    """Check that a claim that is a verification summary has the result `PASSED`."""
    fields = list_result_fields(claim.predicate_type)
    predicate = claim.predicate
    for field in [name for name in fields if predicate.get(name)] or fields:
        result = predicate.get(field)
        if result != "PASSED":
            actual = quote(result) if isinstance(result, str) else "missing" if result is None else "not a string"
            raise RefusalError(codes.NOT_PASSED, "did not pass", f"`{field}` is {actual}, expected `PASSED`")


def _parse_repository(name: str) -> str:
    if not name.isascii():
        # The lower case of the Kelvin sign is `k`.
        return ""
    name = name.removeprefix("https://")  # as Cloud Build writes it
    # Without a slash it is the name of a file, which must not pass for an official image of Docker Hub.
    try:
        return parse_image(name.lower()).repository if "/" in name and len(name) <= _MAX_NAME_LENGTH else ""
    except SightlineError:
        return ""
