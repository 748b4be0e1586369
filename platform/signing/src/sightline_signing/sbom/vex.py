"""OpenVEX documents: whether a vulnerability of a package affects a product.

https://github.com/openvex/spec/blob/main/OPENVEX-SPEC.md. Grype can apply them too, but does not report the
justifications.
"""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

from sightline_core.errors import SightlineError
from sightline_core.typed_values import pick, pick_list, pick_text
from sightline_signing.predicates import VEX
from sightline_signing.sbom.reader import Component, parse_purl
from sightline_signing.unverified_json import read_documents

SUPPRESSING = ("not_affected", "fixed")
_STATUSES = (*SUPPRESSING, "affected", "under_investigation")
_JUSTIFICATIONS = (
    "component_not_present",
    "vulnerable_code_not_present",
    "vulnerable_code_not_in_execute_path",
    "vulnerable_code_cannot_be_controlled_by_adversary",
    "inline_mitigations_already_exist",
)


@dataclass(frozen=True, slots=True)
class Product:
    """The identifiers of a product, and of those of its packages that are meant; all, if `parts` is None."""

    names: tuple[str, ...]
    parts: tuple[str, ...] | None


@dataclass(frozen=True, slots=True)
class VexStatement:
    """A statement; `names` are those of the vulnerability, in upper case."""

    where: str
    names: frozenset[str]
    products: tuple[Product, ...]
    status: str
    why: str
    time: datetime

    def concerns(self, names: Iterable[str], purl: str, root: Component | None) -> bool:
        """Whether it is about a vulnerability in a package, by itself or as a part of `root`."""
        return not self.names.isdisjoint(map(str.upper, names)) and any(
            any(_covers(name, purl) or _names_root(name, root) for name in product.names)
            and (product.parts is None or any(_covers(part, purl) for part in product.parts))
            for product in self.products
        )


def read_vex(file: Path) -> list[VexStatement]:
    """Return the statements of a document, which may be in an attestation. A signature is not verified.

    Raises:
        SightlineError: It is not OpenVEX, or a statement is incomplete.
    """
    statements = []
    for value in read_documents(file):
        document = pick(value, "predicate") or value
        listed = pick(document, "statements")
        if not pick_text(document, "@context").startswith(VEX) or not isinstance(listed, list):
            why = f"it needs `statements`, and an `@context` such as {VEX}/v0.2.0"
            raise SightlineError("not an OpenVEX document", where=str(file), why=why)
        statements += [_read_statement(one, document, f"{file}, statement {n}") for n, one in enumerate(listed, 1)]
    return statements


def choose_statement(statements: Sequence[VexStatement]) -> VexStatement | None:
    """Return the latest statement; of several at one time, one that does not suppress."""
    return max(statements, key=lambda item: (item.time, item.status not in SUPPRESSING), default=None)


def _read_statement(statement: Any, document: Any, where: str) -> VexStatement:
    def refuse(fix: str) -> SightlineError:
        return SightlineError("invalid VEX statement", where=where, help=fix)

    # Before version 0.2.0, vulnerabilities and products were strings.
    name = pick_text(statement, "vulnerability", "name") or pick_text(statement, "vulnerability")
    aliases = [alias for alias in pick_list(statement, "vulnerability", "aliases") if isinstance(alias, str)]
    status, justification = pick_text(statement, "status"), pick_text(statement, "justification")
    explanation = pick_text(statement, "impact_statement").strip()
    products = tuple(_read_product(product, statement) for product in pick_list(statement, "products"))
    if not name:
        raise refuse("add `vulnerability` with its `name`")
    if status not in _STATUSES:
        raise refuse(f"use one of these as `status`: {', '.join(_STATUSES)}")
    if (justification or (status == "not_affected" and not explanation)) and justification not in _JUSTIFICATIONS:
        raise refuse(f"use one of these as `justification`: {', '.join(_JUSTIFICATIONS)}")
    if not products or not all(product.names for product in products):
        raise refuse("add `products`, each with its package URL as `@id`")
    try:
        time = datetime.fromisoformat(pick_text(statement, "timestamp") or pick_text(document, "timestamp"))
    except ValueError:
        raise refuse("add a `timestamp` such as 2027-03-01T12:00:00Z to it, or to the document") from None
    why = ": ".join(filter(None, [justification, explanation or pick_text(statement, "status_notes")]))
    names = frozenset(alias.strip().upper() for alias in (name, *aliases))
    return VexStatement(where, names, products, status, why, time if time.tzinfo else time.replace(tzinfo=UTC))


def _read_product(product: Any, statement: Any) -> Product:
    parts = pick(product, "subcomponents") or pick(statement, "subcomponents")
    listed = parts if isinstance(parts, list) else [parts]
    return Product(_identify(product), tuple(name for part in listed for name in _identify(part)) if parts else None)


def _identify(component: Any) -> tuple[str, ...]:
    digest = pick_text(component, "hashes", "sha-256")
    names = [pick_text(component), pick_text(component, "@id"), pick_text(component, "identifiers", "purl")]
    return tuple(filter(None, [*names, digest and f"sha256:{digest.lower()}"]))


def _covers(general: str, purl: str) -> bool:
    """Whether a package URL has all that a more general one states."""
    wanted, actual = parse_purl(general), parse_purl(purl)
    if wanted is None or actual is None or wanted[:3] != actual[:3] or wanted.version not in {None, actual.version}:
        return False
    stated, given = (url.to_dict()["qualifiers"] or {} for url in (wanted, actual))
    return bool(stated.items() <= given.items())


def _names_root(name: str, root: Component | None) -> bool:
    if root is None:
        return False
    if (purl := parse_purl(name)) and purl.type == "oci" and not root.purl:
        repository = (purl.to_dict()["qualifiers"] or {}).get("repository_url")
        same = purl.name == root.key.rpartition("/")[2] and repository in {None, root.key, root.key.rpartition("/")[0]}
        tag = (purl.to_dict()["qualifiers"] or {}).get("tag")
        return same and (purl.version or tag) in {None, root.version}
    return _covers(name, root.purl) or name in {*root.hashes, root.key, f"{root.key}@{root.version}"}
