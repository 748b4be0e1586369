"""Finds the values of `sightline eks init` that were not replaced.

Only values that cannot be real count, so the tag `1.0.0` and the role `deploy` do not.
"""

import re
from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic
from sightline_core.typed_values import dig, items
from sightline_core.yaml_document import Located, Path, load_all

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Fleet

PLACEHOLDER = Code(
    "EKS006",
    "placeholder",
    "A field still has the value that `sightline eks init` wrote. Such specs render, so that you can look at the "
    "result, but are not fit to deploy. `sightline eks check --strict` fails on them. Sightline's own samples are "
    "exempt; a copy of them is checked once it names your `repository`.",
    fix="Replace the value before you deploy a stack.",
)
_SAMPLE_REPOSITORY = "https://git.example.com/sightline.git"
"""Identifies Sightline's own example specs, whose values are made up on purpose."""
_ACCOUNT = "1{12}|2{12}|3{12}"
_REPLACEMENTS = {
    _ACCOUNT: "your AWS account, here and in the roles",
    rf"arn:aws:iam::({_ACCOUNT}):role/.+": "a role of your account",
    r"https://git\.example\.com/.+": "the Git repository that holds these specs",
    r"registry\.example\.com(/.+)?": "your registry",
    r"https://vault\.example\.com(:[0-9]+)?": "the address of your Vault",
    r"argocd-agent\.example\.com(:[0-9]+)?": "the name that the principal beside your Argo CD will have",
    r"192\.0\.2\.0/24": "the networks that the address resolves to",
    r"(https://github\.com/)?your\.org/.+": "the repository whose workflow signs the images",
}
_OPERATORS = ("first", "second", "third")


def find_placeholders(fleet: Fleet, sources: Mapping[str, str]) -> Iterator[Diagnostic]:
    """Yield a warning for each placeholder in the files that a fleet uses. `sources` has their texts by name."""
    if fleet.shared.repository == _SAMPLE_REPOSITORY:
        return
    documents = [env.document for env in fleet.environments]
    documents += [fleet.external.document] if fleet.external else []
    for file in sorted({str(env.policy.file) for env in fleet.environments if env.policy}):
        documents += load_all(sources[file], file)[0]
    for document in documents:
        yield from _check_texts(document)
    for index, operator in enumerate(items(dig(fleet.vault.value, ("operators",)))):
        if (name := dig(operator, ("name",))) in _OPERATORS:
            yield _report(fleet.vault, ("operators", index, "name"), name, "the person who gets this recovery key")
    shared = fleet.external.document.value if fleet.external else fleet.hub.document.value["hub"]
    if shared.get("notify") == []:
        fix = 'name their recipients, such as "@pagerduty-platform", or remove the field'
        yield Diagnostic.warning(PLACEHOLDER, "the monitors notify nobody", fleet.locate_shared("notify"), fix)


def _check_texts(document: Located) -> Iterator[Diagnostic]:
    # The finding at `account` covers its roles.
    own_roles = f"arn:aws:iam::{document.value.get('account')}:"
    for path, text in _list_texts(document.value, ()):
        for pattern, replacement in _REPLACEMENTS.items():
            if re.fullmatch(pattern, text) and not text.startswith(own_roles):
                yield _report(document, path, text, replacement)


def _list_texts(value: object, path: Path) -> Iterator[tuple[Path, str]]:
    if isinstance(value, str):
        yield path, value
    elif isinstance(value, list):
        for index, item in enumerate(value):
            yield from _list_texts(item, (*path, index))
    # `init` writes no Helm values.
    elif isinstance(value, dict) and path != ("addons",):
        for key, item in value.items():
            yield from _list_texts(item, (*path, key))


def _report(document: Located, path: Path, text: str, replacement: str) -> Diagnostic:
    fix = f"before you deploy, replace it with {replacement}"
    return Diagnostic.warning(PLACEHOLDER, f"`{text}` is a placeholder", document.span_of(path), fix)
