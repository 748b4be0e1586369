"""Counts different signers, and describes those of a policy."""

from __future__ import annotations

from itertools import chain
from typing import TYPE_CHECKING

from sightline_signing.policy.model import KeySigner, identify_signer

if TYPE_CHECKING:
    from collections.abc import Collection, Iterable

    from sightline_signing.policy.model import Policy, TrustedSigner
    from sightline_signing.policy.spec import Rule
    from sightline_signing.verification.results import Claim


def count_signers(claims: Iterable[Claim], names: Collection[str], policy: Policy) -> int:
    """Return how many of the named signers have signed, if nobody stands for two of them.

    Claims that share a key or an identity are by one party. Parties and signers are paired so that most signers have
    one, which makes the result independent of the order of the claims.
    """
    parties: list[tuple[set[str], set[str]]] = []
    for claim in claims:
        marks = {claim.key, f"{claim.certificate.get('issuer')} {claim.identity}"} - {""}
        roles = {identify_signer(policy.signers[name]) for name in claim.signers if name in names}
        for party in [each for each in parties if each[0] & marks]:
            parties.remove(party)
            marks, roles = marks | party[0], roles | party[1]
        parties.append((marks, roles))
    paired: dict[str, int] = {}

    def pair(party: int, tried: set[str]) -> bool:
        for role in parties[party][1]:
            if role not in tried:
                tried.add(role)
                if role not in paired or pair(paired[role], tried):
                    paired[role] = party
                    return True
        return False

    return sum(pair(party, set()) for party in range(len(parties)))


def list_signers(rules: Iterable[Rule]) -> set[str]:
    """Return the names of all signers whose signatures or attestations the rules ask for."""
    return {name for rule in rules for name in chain(rule.signers, *(each.signers for each in rule.attestations))}


def describe_signer(signer: TrustedSigner) -> str:
    """Return the name of a signer with what it stands for."""
    if isinstance(signer, KeySigner):
        return f"`{signer.name}` (a key)"
    ran = f" running in {signer.repository}" if signer.is_called else ""
    return f"`{signer.name}` ({signer.identity}{ran} of {signer.issuer})"
