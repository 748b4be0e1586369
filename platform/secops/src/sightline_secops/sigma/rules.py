"""Reads the Sigma rules of files and folders. Each rule is either returned, or named with the reason why not."""

import warnings
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from sightline_core.errors import SightlineError
from sightline_core.files import read_text
from sightline_core.outputs.markdown import flat
from sightline_core.yaml_document import load_all
from sightline_secops.model.events import MAX_TEXT, Source
from sightline_secops.sigma.fields import find_source
from sightline_secops.sigma.matches import LEVELS

# pySigma 0.11 calls pyparsing by names that are deprecated.
_OLD_NAMES = "'[a-zA-Z]+' deprecated - use"
with warnings.catch_warnings():
    warnings.filterwarnings("ignore", _OLD_NAMES)
    from sigma.conditions import ConditionAND, ConditionNOT, ConditionOR
    from sigma.exceptions import SigmaError
    from sigma.rule import SigmaDetections

    from sightline_secops.sigma.websockets import SUBRESOURCES, include_websockets


@dataclass(frozen=True, slots=True)
class Rule:
    """A rule for one of the sources. `condition` is pySigma's tree, with the filters that apply to the rule."""

    id: str
    title: str
    level: str
    description: str
    author: str
    tags: tuple[str, ...]
    false_positives: tuple[str, ...]
    source: Source
    place: str
    condition: Any


@dataclass(frozen=True, slots=True, order=True)
class Skipped:
    """A rule or file that is not used. Unless it `failed`, it is for another log or is not meant to be run."""

    place: str
    title: str
    reason: str
    failed: bool = True


@dataclass(frozen=True, slots=True)
class _Document:
    place: str
    value: Mapping[str, Any]

    @property
    def title(self) -> str:
        return flat(str(self.value.get("title") or "untitled"), MAX_TEXT)

    @property
    def names(self) -> set[str]:
        return {str(self.value[key]) for key in ("id", "name") if self.value.get(key)}

    def section(self, key: str) -> Mapping[str, Any]:
        section = self.value.get(key)
        return section if isinstance(section, dict) else {}

    def skip(self, reason: str, *, failed: bool = True) -> Skipped:
        return Skipped(self.place, self.title, reason, failed)


def load_rules(paths: Iterable[Path]) -> tuple[list[Rule], list[Skipped]]:
    """Return the rules in files and below folders, and what was skipped."""
    loaded = [item for file in _list_files(paths) for item in _read_documents(file)]
    skipped = [item for item in loaded if isinstance(item, Skipped)]
    documents = [item for item in loaded if isinstance(item, _Document)]
    filters = [document for document in documents if "filter" in document.value]
    correlations = [document.section("correlation") for document in documents]
    parts = {
        name for section in correlations if not section.get("generate") for name in _list_texts(section.get("rules"))
    }
    rules: dict[str, Rule] = {}
    used: set[str] = set()
    for document in documents:
        if "filter" in document.value:
            continue
        own = [given for given in filters if _applies(given, document)]
        used.update(given.place for given in own)
        rule = _read_rule(document, own, parts)
        if isinstance(rule, Skipped):
            skipped.append(rule)
        elif rules.setdefault(rule.id, rule) is not rule:
            skipped.append(document.skip(f"the rule at {rules[rule.id].place} has the same ID"))
    skipped += [given.skip("the filter applies to none of the rules") for given in filters if given.place not in used]
    return list(rules.values()), sorted(skipped)


def describe_error(error: Exception) -> str:
    """Return an error of pySigma as a reason."""
    known = isinstance(error, SigmaError | NotImplementedError)
    return flat(str(error) if known else f"invalid detection: {error}", 300)


def _list_files(paths: Iterable[Path]) -> list[Path]:
    files: dict[Path, Path] = {}
    for path in paths:
        below = (
            file
            for file in path.rglob("*")
            if file.suffix.lower() in {".yml", ".yaml"}
            and not file.is_dir()
            and not any(part.startswith(".") for part in file.relative_to(path).parts)
        )
        for file in sorted(below) if path.is_dir() else [path]:
            files.setdefault(file.absolute(), file)
    return list(files.values())


def _read_documents(file: Path) -> Iterator[_Document | Skipped]:
    try:
        documents, findings = load_all(read_text(file), str(file))
    except SightlineError as error:
        yield Skipped(str(file), file.name, f"{error.message}: {error.why}")
        return
    if findings:
        yield Skipped(str(findings[0].span or file), file.name, findings[0].message)
    elif not documents or not all(isinstance(document.value, dict) for document in documents):
        yield Skipped(str(file), file.name, "expected a mapping with `title`, `logsource` and `detection`")
    elif any("action" in document.value for document in documents):
        yield Skipped(str(file), file.name, "`action` is not part of Sigma 2; write each rule in full")
    else:
        yield from (_Document(f"{file}:{document.span_of(()).line}", document.value) for document in documents)


def _applies(given: _Document, rule: _Document) -> bool:
    names = set(_list_texts(given.section("filter").get("rules")))
    same_log = find_source(given.section("logsource")) == find_source(rule.section("logsource"))
    return same_log and (names == {"any"} or bool(names & rule.names))


def _read_rule(document: _Document, filters: Sequence[_Document], parts: set[str]) -> Rule | Skipped:
    value, logsource = document.value, document.section("logsource")
    source = find_source(logsource)
    if "correlation" in value:
        return document.skip("correlation rules are not supported")
    if not logsource or not document.section("detection"):
        return document.skip("a rule needs the mappings `logsource` and `detection`")
    if source is None or value.get("status") in ("deprecated", "unsupported"):
        log = "/".join(str(logsource[key]) for key in ("product", "category", "service") if logsource.get(key))
        return document.skip(f"its status is {value['status']}" if source else f"for the log {log}", failed=False)
    if document.names & parts:
        return document.skip("it is only a part of a correlation rule, and those are not supported")
    level = str(value.get("level") or "medium").lower()
    try:
        if level not in LEVELS:
            raise SigmaError(f"unknown level `{level}`; use one of {', '.join(LEVELS)}")  # noqa: TRY301 - as pySigma's
        conditions = [_parse(document.section("detection")), *map(_parse_filter, filters)]
        if source == "kubernetes" and any(name in str(value["detection"]).lower() for name in SUBRESOURCES):
            conditions = list(map(include_websockets, conditions))
    except Exception as error:  # noqa: BLE001 - pySigma raises errors of any type for malformed rules
        return document.skip(describe_error(error))
    return Rule(
        id=flat(str(value.get("id") or document.title), MAX_TEXT),
        title=document.title,
        level=level,
        description=flat(str(value.get("description") or ""), 1000),
        author=flat(str(value.get("author") or "")),
        tags=_list_texts(value.get("tags")),
        false_positives=_list_texts(value.get("falsepositives")),
        source=source,
        place=document.place,
        condition=ConditionAND(conditions) if filters else conditions[0],
    )


def _parse_filter(document: _Document) -> Any:
    try:
        return _parse({key: value for key, value in document.section("filter").items() if key != "rules"})
    except Exception as error:
        raise SigmaError(f"its filter at {document.place} is invalid: {describe_error(error)}") from error


def _parse(detection: Mapping[str, Any]) -> Any:
    if "timeframe" in detection:
        raise SigmaError("`timeframe` is not supported")
    for selection in detection.values():
        for fields in selection if isinstance(selection, list) else [selection]:
            # pySigma would compare the field with the keys of the mapping.
            if isinstance(fields, dict) and any(isinstance(field, dict) for field in fields.values()):
                raise SigmaError("the value of a field is a mapping; write nested fields as `outer.inner`")
    with warnings.catch_warnings():
        warnings.filterwarnings("ignore", _OLD_NAMES)
        conditions = [condition.parsed for condition in SigmaDetections.from_dict(dict(detection)).parsed_condition]
    tree = conditions[0] if len(conditions) == 1 else ConditionOR(conditions)
    _check_branches(tree)
    return tree


def _check_branches(tree: Any) -> None:
    """Refuse a branch without tests, which pySigma would leave out."""
    is_branch = isinstance(tree, ConditionAND | ConditionOR | ConditionNOT)
    if tree is None or (is_branch and not tree.args):
        raise SigmaError("a selection is empty, or a pattern in the condition matches no selection")
    for branch in tree.args if is_branch else ():
        _check_branches(branch)


def _list_texts(value: Any) -> tuple[str, ...]:
    return tuple(flat(str(item), MAX_TEXT) for item in (value if isinstance(value, list) else [value]) if item)
