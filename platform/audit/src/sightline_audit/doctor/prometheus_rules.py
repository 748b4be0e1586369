"""Compares the rules that a server has loaded with those of the specs."""

import re
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from sightline_audit.doctor.verdicts import Verdict
from sightline_core.lookup_indexes import group_by
from sightline_core.quantities import count_of, join_names
from sightline_slo.backends.prometheus.identity import ENV_LABEL
from sightline_slo.backends.prometheus.rules import groups
from sightline_slo.model import Slo
from sightline_slo.promql.tree import parse_normalized
from sightline_slo.status.prometheus_slos import RecordedSlo

Rule = Mapping[str, Any]

_DEPLOY = "write the files with `sightline render --out rules`, list them under `rule_files`, and reload the server"
_SELECT = (
    "with the Prometheus Operator, `prometheus_rule_labels` in sightline.yaml must meet the server's `ruleSelector`, "
    "which in kube-prometheus-stack is `release: HELM_RELEASE`"
)
_SLOTH_ID = re.compile(r'sloth_id="([^"]+)"')
_TOKEN = re.compile(r"[\w.:]+|[^\w\s(){},]")


def name_slo(slo: Slo) -> str:
    """Return the key of an SLO, with its environment if the project has several."""
    return f"{slo.key} in {slo.environment}" if slo.environment and not slo.owns_unlabelled else slo.key


def check_rules(slos: Sequence[Slo], loaded: Sequence[Rule]) -> Iterator[Verdict]:
    """Yield a verdict for each SLO whose rules are missing, outdated or failing, and one for all others."""
    by_identity = group_by(loaded, _identify)
    passed = 0
    for slo in slos:
        own = by_identity.get((slo.key, slo.environment), [])
        unlabelled = by_identity.get((slo.key, ""), []) if slo.environment else []
        verdicts = list(_check_slo(slo, own, unlabelled, by_identity.get((slo.key, None), [])))
        passed += not verdicts
        yield from verdicts
    if passed:
        yield Verdict("ok", "rules", f"{passed} of {count_of(len(slos), 'SLO')}: loaded, current and healthy")


def check_series(slos: Sequence[Slo], recorded: Sequence[RecordedSlo], why: str) -> Iterator[Verdict]:
    """Yield what the recorded series tell about the rules, where the rules themselves cannot be read."""
    known = {(slo.key, slo.environment) for slo in recorded}
    missing = [slo for slo in slos if not {(slo.key, slo.environment), (slo.key, "")} & known]
    for slo in missing:
        yield _fail(slo, "no rule records its series", f"{_DEPLOY}; {_SELECT}")
    if found := len(slos) - len(missing):
        message = f"{count_of(found, 'SLO')} recorded, but not whether the rules are current and healthy: {why}"
        yield Verdict("unknown", "rules", message)


def _identify(rule: Rule) -> tuple[str, str | None]:
    """Return the key and the environment of a rule's SLO. The environment is None for Sloth's rules."""
    labels = rule.get("labels") or {}
    # Sloth's alerts have the ID only in their queries.
    if sloth_ids := [labels["sloth_id"]] if "sloth_id" in labels else _SLOTH_ID.findall(str(rule.get("query"))):
        return sloth_ids[0], None
    return labels.get("slo", ""), labels.get(ENV_LABEL, "")


def _check_slo(slo: Slo, own: Sequence[Rule], unlabelled: Sequence[Rule], sloth: Sequence[Rule]) -> Iterator[Verdict]:
    where = str(slo.places.name)
    if own and (differences := _list_differences(slo, own)):
        yield _fail(slo, f"its rules differ from the spec in {join_names(differences)}", _DEPLOY)
    if own and unlabelled:
        message = f"{name_slo(slo)}: rules without `{ENV_LABEL}` are loaded too, so an outage may page twice"
        yield Verdict("warning", "rules", message, "remove the older file from the server", where)
    elif unlabelled:
        yield _fail(slo, f"its rules are not current: they lack the label `{ENV_LABEL}`", _DEPLOY)
    elif sloth and not own:
        message = f"{name_slo(slo)}: its rules are Sloth's, and are not compared with the spec"
        yield Verdict("unknown", "rules", message, where=where)
    elif not own:
        yield _fail(slo, "its rules are not loaded", f"{_DEPLOY}; {_SELECT}")
    rules = own or unlabelled or sloth
    if failing := [rule for rule in rules if rule.get("health") == "err"]:
        first = f"{failing[0].get('name')}: {failing[0].get('lastError')}"
        yield _fail(slo, f"{len(failing)} of its {len(rules)} rules fail, such as {first}")
    elif any(rule.get("health") != "ok" for rule in rules):
        message = f"{name_slo(slo)}: its rules have not all been evaluated yet"
        yield Verdict("unknown", "rules", message, "run the command again in a minute", where)


def _fail(slo: Slo, message: str, fix: str = "") -> Verdict:
    return Verdict("failed", "rules", f"{name_slo(slo)}: {message}", fix, str(slo.places.name))


def _list_differences(slo: Slo, loaded: Sequence[Rule]) -> list[str]:
    """Return the names of the rules that only one side has. Copies count once: each replica of a server lists them."""
    expected = {
        _describe(rule.get("record") or rule["alert"], rule["expr"], rule)
        for group in groups(slo)
        for rule in group["rules"]
    }
    actual = {_describe(str(rule.get("name")), str(rule.get("query")), rule) for rule in loaded}
    return sorted({description[0] for description in expected ^ actual})


def _describe(name: str, query: str, rule: Rule) -> tuple[Any, ...]:
    texts = (frozenset((rule.get(field) or {}).items()) for field in ("labels", "annotations"))
    return (name, _count_tokens(query), *texts)


def _count_tokens(query: str) -> frozenset[tuple[str, int]]:
    """Return what stays of a query when a server prints it, with its matchers sorted and without an empty `by`."""
    parsed = parse_normalized(query)
    tokens = _TOKEN.findall(query if parsed is None else str(parsed))
    return frozenset(Counter(token for token in tokens if token != "by").items())  # noqa: S105 - a word of PromQL
