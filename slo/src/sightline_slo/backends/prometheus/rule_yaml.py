"""Writes rules as YAML, some twenty times as fast as a YAML library."""

from __future__ import annotations

from functools import lru_cache
from typing import TYPE_CHECKING

from sightline_core.yaml_text import format_string

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping

    from sightline_slo.backends.prometheus.rules import Group, Rule

BANNER = "# Made by `sightline slo compile`; changes here are lost.\n"


def rules(groups: Iterable[Group]) -> str:
    """Return the text of a rule file."""
    return BANNER + "groups:\n" + _groups(groups, "  ")


def rule_object(name: str, groups: Iterable[Group], meta: Mapping[str, Mapping[str, str]], namespace: str = "") -> str:
    """Return a `PrometheusRule` of the Prometheus Operator; `meta` are its labels and annotations."""
    head = f"{BANNER}apiVersion: monitoring.coreos.com/v1\nkind: PrometheusRule\nmetadata:\n  name: {scalar(name)}\n"
    if namespace:
        head += f"  namespace: {scalar(namespace)}\n"
    for key, values in meta.items():
        head += _mapping(key, values, "  ")
    return head + "spec:\n  groups:\n" + _groups(groups, "    ")


def _groups(groups: Iterable[Group], indent: str) -> str:
    parts: list[str] = []
    for group in groups:
        parts.append(f"{indent}- name: {scalar(group['name'])}\n{indent}  rules:\n")
        labels, labels_text = None, ""
        for rule in group["rules"]:
            # All recording rules of an SLO have the same labels, which are most of the text.
            if rule.get("labels") is not labels:
                labels = rule.get("labels")
                labels_text = _mapping("labels", labels or {}, f"{indent}      ")
            parts.append(_rule(rule, f"{indent}    ", labels_text))
    return "".join(parts)


def _rule(rule: Rule, indent: str, labels: str) -> str:
    kind = "record" if "record" in rule else "alert"
    annotations = _mapping("annotations", rule["annotations"], f"{indent}  ") if "annotations" in rule else ""
    expr = _text(rule["expr"], f"{indent}    ")
    pending = f"{indent}  for: {rule['for']}\n" if "for" in rule else ""
    return f"{indent}- {kind}: {scalar(rule[kind])}\n{indent}  expr: {expr}\n{pending}{labels}{annotations}"


def _mapping(key: str, values: Mapping[str, str], indent: str) -> str:
    if not values:
        return ""
    return f"{indent}{key}:\n" + "".join(
        [f"{indent}  {scalar(name)}: {scalar(value)}\n" for name, value in values.items()]
    )


def _text(text: str, indent: str) -> str:
    if "\n" not in text or text[0].isspace() or not text.replace("\n", "").isprintable():
        # Not cached, because each expression is different.
        return format_string(text)
    if "\n\n" in text or text[-1] == "\n":
        return "|-\n" + "\n".join(f"{indent}{line}" if line else "" for line in text.split("\n"))
    return "|-\n" + indent + text.replace("\n", f"\n{indent}")


@lru_cache(maxsize=65536)
def scalar(text: str) -> str:
    """Return a string as YAML, in quotes if it needs them."""
    return format_string(text)
