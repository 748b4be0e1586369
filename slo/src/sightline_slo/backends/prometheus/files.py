"""`--backend prometheus` and `prometheus-rule`: the rules of each service, as a file or as a Kubernetes object.

The YAML is written directly, which is some twenty times as fast as a YAML library.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import lru_cache

from sightline_core.yaml_writer import format_string
from sightline_slo.backends.output import Loss, Output, by_service
from sightline_slo.backends.prometheus.rules import Group, Rule, groups
from sightline_slo.model import Backend, Slo, Spec

BANNER = "# Made by `sightline slo compile`; changes here are lost.\n"


def _rule_files(specs: Sequence[Spec]) -> Iterator[tuple[str, str]]:
    """Yield one file per service, because Prometheus only loads the first document of a file."""
    for name, slos in by_service(specs).items():
        rule_groups = [group for slo in slos for group in groups(slo)]
        if rule_groups:
            yield f"{name}.yaml", rules(rule_groups)


def _rules(specs: Sequence[Spec]) -> str:
    """Return all rules as one document."""
    rule_groups = [group for slos in by_service(specs).values() for slo in slos for group in groups(slo)]
    return rules(rule_groups) if rule_groups else ""


def _objects(specs: Sequence[Spec]) -> Iterator[tuple[str, str]]:
    """Yield one object per service, with the metadata of the Kubernetes object that the SLOs were read from.

    That object's labels replace the project's, and those replace ours: a server may select its rules by any label.
    """
    sources = {slo.service: spec for spec in specs for slo in spec.slos}
    for service, slos in by_service(specs).items():
        rule_groups = [group for slo in slos for group in groups(slo)]
        head = sources[service].kubernetes
        labels = {**_labels(slos), **sources[service].object_labels}
        if rule_groups and head is not None:
            meta = {"labels": {**labels, **head.labels}, "annotations": head.annotations}
            yield f"{service}.yaml", _rule_object(head.name, rule_groups, meta, head.namespace)
        elif rule_groups:
            yield f"{service}.yaml", _rule_object(f"slo-{service}", rule_groups, {"labels": labels})


def _all_objects(specs: Sequence[Spec]) -> str:
    """Return all objects as one text for `kubectl apply -f -`."""
    return "---\n".join(text for _, text in _objects(specs))


def _labels(slos: list[Slo]) -> dict[str, str]:
    return {"app.kubernetes.io/managed-by": "sightline", "app.kubernetes.io/part-of": slos[0].service}


def rules(groups: Iterable[Group]) -> str:
    """Return the text of a rule file."""
    return BANNER + "groups:\n" + _groups(groups, "  ")


def _rule_object(name: str, groups: Iterable[Group], meta: Mapping[str, Mapping[str, str]], namespace: str = "") -> str:
    """Return a `PrometheusRule` of the Prometheus Operator; `meta` are its labels and annotations."""
    head = f"{BANNER}apiVersion: monitoring.coreos.com/v1\nkind: PrometheusRule\nmetadata:\n  name: {_scalar(name)}\n"
    if namespace:
        head += f"  namespace: {_scalar(namespace)}\n"
    for key, values in meta.items():
        head += _mapping(key, values, "  ")
    return head + "spec:\n  groups:\n" + _groups(groups, "    ")


def _groups(groups: Iterable[Group], indent: str) -> str:
    parts: list[str] = []
    for group in groups:
        parts.append(f"{indent}- name: {_scalar(group['name'])}\n{indent}  rules:\n")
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
    return f"{indent}- {kind}: {_scalar(rule[kind])}\n{indent}  expr: {expr}\n{pending}{labels}{annotations}"


def _mapping(key: str, values: Mapping[str, str], indent: str) -> str:
    if not values:
        return ""
    return f"{indent}{key}:\n" + "".join(
        [f"{indent}  {_scalar(name)}: {_scalar(value)}\n" for name, value in values.items()]
    )


def _text(text: str, indent: str) -> str:
    if "\n" not in text or text[0].isspace() or not text.replace("\n", "").isprintable():
        # Not cached, because each expression is different.
        return format_string(text)
    if "\n\n" in text or text[-1] == "\n":
        return "|-\n" + "\n".join(f"{indent}{line}" if line else "" for line in text.split("\n"))
    return "|-\n" + indent + text.replace("\n", f"\n{indent}")


@lru_cache(maxsize=65536)
def _scalar(text: str) -> str:
    """Return a string as YAML, in quotes if it needs them."""
    return format_string(text)


def _list_losses(slo: Slo) -> list[Loss]:
    names = [*slo.datadog_fields, "alerting.combine"] if slo.combine else slo.datadog_fields
    return [Loss(f"`{name}`") for name in names]


RULES = Output(Backend.PROMETHEUS, _rule_files, _rules, _list_losses)
OBJECTS = Output(Backend.PROMETHEUS, _objects, _all_objects, _list_losses)
