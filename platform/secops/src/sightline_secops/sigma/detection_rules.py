"""Converts rules to the detection rules of Datadog's Cloud SIEM, with Datadog's backend for pySigma.

Where the backend's query would mean something else than the rule, the test is replaced or the rule is refused. The
syntax: https://docs.datadoghq.com/logs/explorer/search_syntax/
"""

import hashlib
import json
import math
import re
from collections.abc import Iterable
from itertools import product
from typing import Any

from sigma.backends.datadog import DatadogBackend
from sigma.conversion.state import ConversionState
from sigma.rule import SigmaLogSource, SigmaRule
from sigma.types import (
    SigmaBool,
    SigmaCIDRExpression,
    SigmaCompareExpression,
    SigmaExists,
    SigmaExpansion,
    SigmaNull,
    SigmaNumber,
    SigmaString,
    SigmaTimestampPart,
    SpecialChars,
)

from sightline_core.outputs.plain_text import to_plain_text
from sightline_datadog.names import normalize_tag
from sightline_secops.model.events import Source
from sightline_secops.sigma.fields import find_paths
from sightline_secops.sigma.rules import Rule, Skipped, describe_error
from sightline_secops.sigma.spellings import find_spellings

_LOGS = {
    "cloudtrail": ("cloudtrail", "@userIdentity.arn"),
    "kubernetes": ("kubernetes.audit", "@user.username"),
    "vault": ("vault", "@auth.display_name"),
}
"""The tag `source` of each log in Datadog, and the attribute with the actor."""
_FIELD = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_./-]*")
_SPECIAL = re.compile(r"[^\w./,]")
_MAX_SPELLINGS = 16
_OPERATORS = {"LT": "<", "LTE": "<=", "GT": ">", "GTE": ">="}


def render_rules(rules: Iterable[Rule]) -> tuple[dict[str, str], list[Skipped]]:
    """Return a file for each rule by name, and the rules that cannot be converted."""
    files, skipped = {}, []
    for rule in rules:
        name = re.sub("[^a-z0-9]+", "-", rule.title.lower())[:60].strip("-") or "rule"
        digest = hashlib.sha256(rule.id.encode()).hexdigest()[:8]
        try:
            files[f"{name}-{digest}.json"] = json.dumps(convert_rule(rule), indent=2) + "\n"
        except (NotImplementedError, RecursionError) as error:
            skipped.append(Skipped(rule.place, rule.title, describe_error(error)))
    return files, skipped


def convert_rule(rule: Rule) -> dict[str, Any]:
    """Return the body for `POST /api/v2/security_monitoring/rules`.

    Raises:
        NotImplementedError: Datadog's queries cannot express the rule.
    """
    if rule.source not in _LOGS:
        raise NotImplementedError("sign-ins have no `source` of their own in Datadog")
    log, actor = _LOGS[rule.source]
    backend, state = _Backend(), ConversionState()
    backend.source = rule.source
    query = backend.convert_condition_group(rule.condition, state)
    head = SigmaRule(title=to_plain_text(rule.title), logsource=SigmaLogSource(service=log), detection=None)
    body: dict[str, Any] = json.loads(backend.finalize_query_siem_rule(head, query, 0, state))
    body["queries"][0] |= {"name": "a", "groupByFields": [actor]}
    body["cases"][0]["status"] = "info" if rule.level == "informational" else rule.level
    notes = {"False positives": "; ".join(rule.false_positives), "Author": rule.author, "Sigma rule": rule.id}
    lines = [rule.description or rule.title, *(f"{name}: {text}" for name, text in notes.items() if text)]
    body["message"] = to_plain_text("\n\n".join(lines))
    tags = (normalize_tag(tag.replace(".", ":", 1)) for tag in rule.tags)
    body["tags"] = [f"source:{log}", "format:sigma", *filter(None, tags)]
    return body


def list_case_sensitive_fields(rule: Rule) -> list[str]:
    """Return the fields whose case the rule ignores, but whose spelling in the logs is unknown."""
    fields, pending = set(), [rule.condition]
    while pending:
        node = pending.pop()
        pending += getattr(node, "args", ())
        if hasattr(node, "field") and not _respell(find_paths(rule.source, node.field)[0], node.value):
            fields.add(node.field)
    return sorted(fields)


def _respell(path: str, value: Any) -> list[Any]:
    """Return a value as the rule and the logs spell it; nothing if the logs' spelling is unknown."""
    if type(value) is not SigmaString:  # also if it is `cased`
        return [value]
    choices = [find_spellings(path, part) if isinstance(part, str) else [part] for part in value.s]
    if not 0 < math.prod(map(len, choices)) <= _MAX_SPELLINGS:
        return []
    values = []
    for parts in dict.fromkeys([*product(*choices), tuple(value.s)]):
        values.append(SigmaString())
        values[-1].s = parts
    return values


class _Backend(DatadogBackend):  # type: ignore[misc]
    source: Source

    def convert_condition_field_eq_val(self, cond: Any, _state: Any) -> str:
        if not _FIELD.fullmatch(cond.field):
            raise NotImplementedError(f"`{cond.field}` is not the name of an attribute in Datadog")
        value = cond.value
        absent = isinstance(value, SigmaNull) or (isinstance(value, SigmaExists) and not value.exists)
        paths = find_paths(self.source, cond.field)
        values = _respell(paths[0], value) or [value]
        terms = ["*"] if isinstance(value, SigmaNull | SigmaExists) else _write_values(SigmaExpansion(values))
        tests = [f"@{_escape(path)}:{term}" for path in paths for term in terms]
        joined = tests[0] if len(tests) == 1 else f"({' OR '.join(tests)})"
        return f"(-{joined})" if absent else joined

    def convert_condition_val(self, _cond: Any, _state: Any) -> str:
        raise NotImplementedError("Datadog would search for keywords only in the message, not in the attributes")


def _write_values(value: Any) -> list[str]:
    if isinstance(value, SigmaExpansion):
        return [term for item in value.values for term in _write_values(item)]
    if isinstance(value, SigmaCIDRExpression) and value.network.version == 4:
        return [_write_text(SigmaString(pattern)) for pattern in value.expand()]
    if isinstance(value, SigmaString):
        return [_write_text(value)]
    if isinstance(value, SigmaNumber | SigmaBool) and not isinstance(value, SigmaTimestampPart):
        return [_escape(str(value).lower())]
    if isinstance(value, SigmaCompareExpression) and not isinstance(value.number, SigmaTimestampPart):
        return [f"{_OPERATORS[value.op.name]}{value.number}"]
    raise NotImplementedError("Datadog's queries have no regular expressions, IPv6 networks, `fieldref` or times")


def _write_text(value: Any) -> str:
    if value.contains_placeholder():
        raise NotImplementedError("a placeholder of `expand` has no values; write them into the rule")
    if SpecialChars.WILDCARD_SINGLE in value.s:
        raise NotImplementedError("in Datadog, `?` matches only special characters")
    if not all(part.isprintable() for part in value.s if isinstance(part, str)):
        raise NotImplementedError("a value has a control character")
    if value.contains_special():
        return "".join(_escape(part) if isinstance(part, str) else "*" for part in value.s)
    return json.dumps("".join(value.s), ensure_ascii=False)


def _escape(text: str) -> str:
    return _SPECIAL.sub(r"\\\g<0>", text)
