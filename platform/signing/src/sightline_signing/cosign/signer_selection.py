"""Chooses the signer of the policy that matches this job's token or key."""

from collections.abc import Sequence
from datetime import datetime
from pathlib import Path
from typing import TYPE_CHECKING

from sightline_core.errors import SightlineError
from sightline_core.outputs.times import format_time
from sightline_core.suggestions import suggestion
from sightline_signing.cosign import codes
from sightline_signing.cosign.codes import RefusalError
from sightline_signing.cosign.keys import is_file
from sightline_signing.policy.model import IdentitySigner, KeySigner, Policy, TrustedSigner, describe_extensions
from sightline_signing.predicates import PROVENANCE, SIGNATURE, SUMMARY, name_predicate_type

if TYPE_CHECKING:
    from sightline_signing.cosign.model import Artifact
    from sightline_signing.cosign.tokens import Token, TokenSource


def list_signers(policy: Policy, artifact: Artifact, kind: str, *, name: str, now: datetime) -> list[TrustedSigner]:
    """Return the signers whose statement of this type would count for the artifact; with `name`, only that one.

    Raises:
        RefusalError: There is none.
        SightlineError: The policy has no signer of this name.
    """
    required = [
        need.signers or rule.signers
        for rule in artifact.rules
        for need in rule.attestations
        if kind in policy.list_types(need)
    ]
    platforms = {PROVENANCE: policy.spec.builders, SUMMARY: policy.spec.source_systems}.get(kind, ())
    groups = [*(required or (rule.signers for rule in artifact.rules)), *(platform.signers for platform in platforms)]
    names = list(dict.fromkeys(signer for group in groups for signer in group))
    if name and name not in policy.signers:
        fix = suggestion(name, policy.signers, f"use one of: {', '.join(names)}")
        raise SightlineError(f"unknown signer `{name}`", where=str(policy.file), help=fix)
    if name and name not in names:
        what = "sign" if kind == SIGNATURE else f"attest {name_predicate_type(kind)} for"
        why = f"its rules accept {', '.join(names)}"
        fix = "use a signer of the rule, or add the signer to the rule"
        raise RefusalError(codes.WRONG_SIGNER, f"`{name}` may not {what} {artifact.name}", why=why, help=fix)
    signers = [policy.signers[signer] for signer in ([name] if name else names)]
    if current := [signer for signer in signers if signer.not_after is None or now < signer.not_after]:
        return current
    why = ", ".join(
        f"`{signer.name}` counts until {format_time(signer.not_after)}" for signer in signers if signer.not_after
    )
    raise RefusalError(codes.WRONG_SIGNER, "the signer is retired", why=why, help="sign with its successor")


def choose_signer(
    signers: Sequence[TrustedSigner], tokens: TokenSource, *, now: datetime, dry_run: bool = False
) -> TrustedSigner:
    """Return the signer that the token fits, or else the only key that is at hand. A dry run needs neither.

    Raises:
        RefusalError: There is a token, but it is nobody's.
        SightlineError: There is no token and no key, or there are several keys.
    """
    identities = [signer for signer in signers if isinstance(signer, IdentitySigner)]
    token = tokens.get(now) if identities else None
    if token and (fitting := next((identity for identity in identities if token.fits(identity)), None)):
        return fitting
    keys = [signer for signer in signers if isinstance(signer, KeySigner) and signer.private]
    # A job on the wrong branch must fail, and not fall back to the emergency key.
    if token and (tokens.file or not keys or any(token.issuer == identity.issuer for identity in identities)):
        raise _refuse_token(token, identities, keys)
    at_hand = [key for key in keys if not is_file(key.private) or Path(key.private).is_file()]
    usable = at_hand or ([] if identities else keys)
    if len(usable) > 1:
        fix = f"choose one with --signer: {', '.join(key.name for key in usable)}"
        raise SightlineError("several keys could sign", help=fix)
    if usable:
        return usable[0]
    if not identities:
        fix = "add `private` to the key in the policy: awskms:///…, hashivault://NAME or an encrypted file"
        raise SightlineError(f"the policy has no private key of `{signers[0].name}`", help=fix)
    if dry_run:
        return identities[0]
    why = "\n".join(map(_describe, identities))
    raise SightlineError("no identity token for keyless signing", why=why, help=tokens.advise())


def _refuse_token(token: Token, identities: Sequence[IdentitySigner], keys: Sequence[KeySigner]) -> RefusalError:
    place = f" in {token.repository}" if any(signer.repository for signer in identities) and token.repository else ""
    given = f"the token is {token.identity or 'an unknown identity'}{place}, issued by {token.issuer}"
    restricted = {name for signer in identities for name, _ in signer.extensions}
    given += describe_extensions((name, token.extensions.get(name, "unknown")) for name in sorted(restricted))
    fix = "sign from a job with that identity, or correct the signer in the policy"
    fix += f"; for a key, add --signer {keys[0].name}" if keys else ""
    why = "; ".join([given, *map(_describe, identities)])
    return RefusalError(codes.WRONG_SIGNER, "the token is not that of a signer", why=why, help=fix)


def _describe(signer: IdentitySigner) -> str:
    place = f" in {signer.repository}" if signer.repository else ""
    place += describe_extensions(signer.extensions)
    return f"`{signer.name}` is {signer.identity}{place}, issued by {signer.issuer}"
