"""The conditions of `admission.strict`, in CEL for an ImageValidatingPolicy and in JMESPath for a ClusterPolicy.

They follow `verification`: tests/signing/admission/test_strict_cluster.py compares the verdicts. In CEL, `i` is the
image and `p` the statement. Kyverno's JMESPath fails on a missing field unless `||` follows:
https://github.com/kyverno/go-jmespath/blob/95e59c162877/interpreter.go
"""

import json
from typing import TYPE_CHECKING

from sightline_signing.admission.image_patterns import match_in_cel, name_repository_in_cel, to_inert_regex
from sightline_signing.predicates import PROVENANCE, SEVERITIES

if TYPE_CHECKING:
    from sightline_signing.policy.spec import Rule

SOURCE_URI = r"^(?:git[+])?([a-z]+://[^/]+/[^@#?]*?)(?:[.]git)?/?(?:[@#?].*)?$"
_BEFORE_REF = r"^(?:(?:git[+])?[a-z]+://[^/]+/[^@#?]*[@#]|.*)"
"""All of a URI but its ref."""
_PLACES = (
    ("external.workflow", "repository"),
    ("external.source", "uri"),
    ("external", "source"),
    ("external", "repository"),
    ("checkout", "uri"),
    ("external.source", "repository"),
)
"""Where builders name a repository. The ref is in that URI, or beside it in `ref`."""
_EXTERNAL = "buildDefinition.externalParameters"
_CHECKOUT = "buildDefinition.resolvedDependencies[0]"


def check_ref_in_cel(pattern: str, uri: str) -> str:
    """Return whether provenance of the type `uri` names a ref of the built repository, and all such refs match."""
    checkout = _read(f"p.predicate.{_CHECKOUT}")
    if uri != PROVENANCE:
        config = "p.predicate.invocation.configSource"
        checkout = f"{_read(f'{config}.uri')} != '' ? {_read(config)} : {_read('p.predicate.materials[0]')}"
    pairs = ", ".join(f"[{_read(f'{parent}.{field}')}, {_read(f'{parent}.ref')}]" for parent, field in _PLACES)
    repository = f"regex.replace(e[0], {json.dumps(SOURCE_URI)}, r'\\1')"
    ref = f"regex.replace(e[0], {json.dumps(_BEFORE_REF)}, '')"
    sources = (
        f"[{pairs}].filter(e, type(e[0]) == string && e[0] != '')"
        f".map(e, [{repository}, {ref} == '' && type(e[1]) == string ? string(e[1]) : {ref}])"
    )
    no_refs = f"[dyn(''), {_read('checkout.digest.gitCommit')}, {_read('checkout.digest.sha1')}]"
    refs = f"sources.filter(e, e[0] == sources[0][0] && !(e[1] in {no_refs})).map(e, e[1])"
    # `[VALUE].all(NAME, …)` gives a value a name.
    return (
        f"[{_read(f'p.predicate.{_EXTERNAL}')}].all(external, [{checkout}].all(checkout, [{sources}].all(sources, "
        f"[{refs}].all(refs, size(refs) > 0 && refs.all(e, {match_in_cel('e', [pattern])})))))"
    )


def check_ref_in_jmespath(pattern: str, uri: str) -> str:
    """Return the same as `check_ref_in_cel`."""
    pairs = ", ".join(f"[{parent}.{field} || '', {parent}.ref || '']" for parent, field in _PLACES)
    repository = f"regex_replace_all('{SOURCE_URI}', @[0], '$1')"
    ref = f"regex_replace_all('{_BEFORE_REF}', @[0], '') || (type(@[1]) == 'string' && @[1])"
    sources = f"[{pairs}][?type(@[0]) == 'string' && @[0] != ''].[{repository}, {ref}]"
    # A filter cannot see the first source or the commit, so each place has an expression of its own.
    places = (f"sources[{number}]" for number in range(len(_PLACES)))
    refs = ", ".join(f"{place}[0] == sources[0][0] && {place}[1] != commit && {place}[1]" for place in places)
    steps = (
        f"{{external: {_EXTERNAL} || '', checkout: {_find_checkout(uri)} || ''}}",
        f"{{commit: checkout.digest.gitCommit || checkout.digest.sha1 || '', sources: {sources}}}",
        f"[{refs}][?@]",
        f"length(@) > `0` && !(@[?!regex_match('{to_inert_regex(pattern)}', @)])",
    )
    return " | ".join(steps)


def check_clean_in_jmespath(uri: str) -> str:
    """Return whether provenance does not mark its source as dirty."""
    return f"!({_find_checkout(uri)}.annotations.dirty || `false`)"


def check_scan_in_cel(fail_on: str) -> str:
    """Return whether a scan by Sightline, grype or trivy has a result, and nothing of this severity or a higher one."""
    ours, grype, targets = (f"scan.?{field}.orValue([])" for field in ("vulnerabilities", "matches", "Results"))
    entries = f"dyn({_read('t.Vulnerabilities')} in [dyn(''), dyn(null)] ? [] : t.Vulnerabilities)"
    finished = (
        f"scan.?checked.orValue(0) > 0 && type({_read('scan.vulnerabilities')}) == list "
        f"|| type({_read('scan.matches')}) == list "
        f"|| {targets}.exists(t, {_read('t.Class')}.endsWith('-pkgs') || size({entries}) > 0)"
    )
    fails = f"matches('{_match_severities(fail_on)}')"
    found = (
        f"{ours}.exists(e, {_read('e.severity')}.{fails}) "
        f"|| {grype}.exists(e, {_read('e.vulnerability.severity')}.{fails}) "
        f"|| {targets}.exists(t, {entries}.exists(e, {_read('e.Severity')}.{fails}))"
    )
    return f"[{_read('p.predicate.scanner.result')}].all(scan, ({finished}) && !({found}))"


def check_scan_in_jmespath(fail_on: str) -> str:
    """Return the same as `check_scan_in_cel`."""
    trivy = "map(&(Vulnerabilities || `[]`), Results || `[]`)[]"
    finished = (
        "(checked > `0` && type(vulnerabilities) == 'array') || type(matches) == 'array' "
        f"|| (Results || `[]`)[?ends_with(Class || '', '-pkgs')] || {trivy}"
    )
    severities = (
        "[map(&(severity || ''), vulnerabilities || `[]`), map(&(vulnerability.severity || ''), matches || `[]`), "
        f"map(&(Severity || ''), {trivy})][]"
    )
    found = f"{severities} | [?regex_match('{_match_severities(fail_on)}', @)]"
    return f"(scanner.result || '') | !(!({finished}) || ({found}))"


def check_repository_in_cel(rule: Rule) -> str:
    """Return whether a statement names the image's repository, one of `signed_as`, or none if the rule allows that."""
    subjects = f"p.subject.filter(e, !i.contains('@') || i.endsWith('@sha256:' + {_read('e.digest.sha256')}))"
    names = f"{subjects}.map(e, e.?annotations.?repository.orValue({_read('e.name')})).filter(e, !(e in ['', '_']))"
    named = name_repository_in_cel("regex.replace(e, '^https://', '').lowerAscii()")
    allowed = f"[{named}].all(n, n == {name_repository_in_cel('i')} || {match_in_cel('n', rule.signed_as)})"
    unbound = "" if rule.require_repository else "size(names) == 0 || "
    return f"[{names}].all(names, {unbound}names.exists(e, e.contains('/') && {allowed}))"


def _read(path: str) -> str:
    """Return the CEL for the value at a path, which is an empty string if it is missing."""
    return f"dyn({path.replace('.', '.?').replace('[', '[?')}.orValue(''))"


def _find_checkout(uri: str) -> str:
    if uri == PROVENANCE:
        return _CHECKOUT
    return "((invocation.configSource.uri && invocation.configSource) || materials[0])"


def _match_severities(fail_on: str) -> str:
    return f"(?i)^(?:{'|'.join(SEVERITIES[: SEVERITIES.index(fail_on) + 1])})$"
