"""The hardening checklist: twenty points, the rules that check each, the required input, and the score.

The points are from Vault's production hardening guide, network port reference and integrated storage reference
architecture: https://developer.hashicorp.com/vault/docs/concepts/production-hardening.
"""

import re
from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass
from enum import StrEnum
from typing import TYPE_CHECKING, Any

from sightline_aws.simulation import statements, texts
from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic
from sightline_core.lookup_indexes import SpanIndex
from sightline_core.yaml_document import Located
from sightline_kube.suppressions import PREFIX
from sightline_vault.lint.server_finder import Server, commands

if TYPE_CHECKING:
    from sightline_vault.lint.lint_input import LintInput


class Evidence(StrEnum):
    """The input that is required to check a point."""

    SERVERS = "the servers' manifests"
    CONFIGURATION = "a server's configuration"
    NETWORK = "NetworkPolicies, with the servers or the spec"
    MODEL = "the cluster spec"
    RELOAD = "a sidecar that reloads certificates"
    KEY = "the seal key's policy, or the cluster spec"
    AUDIT = "the audit devices, in the configuration or the cluster spec"
    BUCKET = "the snapshots' bucket, or the cluster spec"


@dataclass(frozen=True, slots=True)
class Point:
    """One point of the checklist.

    `rules` are the codes of its rules. `others` are codes of `sightline_kube`, or their prefixes; such findings only
    count if they are about the servers. `further_evidence` shows the part of the title that `evidence` does not.
    """

    number: int
    title: str
    evidence: Evidence
    rules: tuple[str, ...]
    others: tuple[str, ...] = ()
    further_evidence: Evidence | None = None


POINTS = (
    Point(
        1,
        "TLS 1.2 or newer on all listeners, with renewed certificates reloaded",
        Evidence.CONFIGURATION,
        ("VLT100", "VLT101", "VLT102", "VLT103", "VLT104", "VLT105"),
        further_evidence=Evidence.RELOAD,
    ),
    Point(
        2,
        "servers join by name over verified TLS",
        Evidence.CONFIGURATION,
        ("VLT106", "VLT107", "VLT108", "VLT109", "VLT159"),
    ),
    Point(3, "clients verify certificates", Evidence.SERVERS, ("VLT110", "VLT111")),
    Point(4, "mlock is set correctly for Raft", Evidence.CONFIGURATION, ("VLT112", "VLT154")),
    Point(
        5,
        "two audit devices, not on the Raft volume",
        Evidence.SERVERS,
        ("VLT113", "VLT114"),
        further_evidence=Evidence.AUDIT,
    ),
    Point(
        6,
        "auto-unseal with a separate, protected key",
        Evidence.CONFIGURATION,
        ("VLT115", "VLT116", "VLT117", "VLT118", "VLT119", "VLT120", "VLT121"),
        further_evidence=Evidence.KEY,
    ),
    Point(
        7,
        "no root token or recovery keys in pods and Secrets",
        Evidence.SERVERS,
        ("VLT124", "VLT125", "VLT126", "VLT164"),
        ("KUBE022",),
    ),
    Point(8, "disruption budget keeps the quorum", Evidence.SERVERS, ("VLT127", "VLT128"), ("KUBE017",)),
    Point(9, "servers run on separate nodes and zones", Evidence.SERVERS, ("VLT129", "VLT130"), ("KUBE018",)),
    Point(10, "restricted pod security", Evidence.SERVERS, (), ("PSS", "KUBE013")),
    Point(11, "resource requests and limits", Evidence.SERVERS, ("VLT131",), ("KUBE011",)),
    Point(
        12,
        "ingress only from known clients, port 8201 only between servers",
        Evidence.NETWORK,
        ("VLT132", "VLT133", "VLT160", "VLT161", "VLT162"),
    ),
    Point(13, "egress only to known destinations", Evidence.NETWORK, ("VLT134", "VLT135"), ("KUBE023",)),
    Point(
        14,
        "least privilege for accounts, policies and tokens",
        Evidence.SERVERS,
        ("VLT136", "VLT137", "VLT151", "VLT152", "VLT163"),
        ("KUBE014", "KUBE020"),
        further_evidence=Evidence.MODEL,
    ),
    Point(
        15,
        "clients are only routed to ready servers, and servers find each other",
        Evidence.SERVERS,
        ("VLT138", "VLT153", "VLT157", "VLT158"),
    ),
    Point(
        16,
        "restarts are controlled, and sealed servers are not restarted",
        Evidence.SERVERS,
        ("VLT139", "VLT148", "VLT155", "VLT156"),
        ("KUBE012",),
    ),
    Point(17, "metrics are enabled and require a token", Evidence.CONFIGURATION, ("VLT140", "VLT141")),
    Point(18, "autopilot removes dead servers", Evidence.MODEL, ("VLT142",)),
    Point(
        19,
        "storage and snapshots are encrypted, locked and replicated",
        Evidence.SERVERS,
        ("VLT122", "VLT123", "VLT144", "VLT145", "VLT146", "VLT147", "VLT149", "VLT150"),
        further_evidence=Evidence.BUCKET,
    ),
    Point(20, "images are pinned by digest", Evidence.SERVERS, (), ("KUBE010",)),
)


def _is_available(inputs: LintInput, evidence: Evidence) -> bool:
    """Return whether the input has this evidence."""
    return {
        Evidence.SERVERS: bool(inputs.servers),
        Evidence.CONFIGURATION: bool(inputs.configurations or inputs.broken),
        Evidence.NETWORK: next(inputs.selected(), None) is not None,
        Evidence.MODEL: bool(inputs.models),
        # Without manifests, the servers of a spec are those of our chart, which has the sidecar.
        Evidence.RELOAD: all(map(_has_reloader, inputs.servers)) if inputs.servers else bool(inputs.models),
        Evidence.KEY: any(required.needs.keys for required in inputs.asked)
        or any(map(_is_key_policy, inputs.policies)),
        Evidence.AUDIT: bool(inputs.models or [*inputs.blocks("audit")]),
        Evidence.BUCKET: any(required.needs.buckets for required in inputs.asked),
    }[evidence]


def _has_reloader(server: Server) -> bool:
    """Return whether a sidecar can signal the server, and has a command that says that it does.

    A suppression of the rule states how certificates are reloaded instead.
    """
    if f"{PREFIX}VLT104" in server.manifest.mapping("metadata", "annotations"):
        return True
    return server.pod.get("spec", "shareProcessNamespace") is True and any(
        re.search(r"reload|HUP\b", command)
        for container in server.pod.containers(running=True)
        if container.name != server.container.name
        for command, _ in commands(container)
    )


def _is_key_policy(policy: Located) -> bool:
    return any(
        "Principal" in statement and action.startswith("kms:")
        for statement in statements(policy.value)
        for action in texts(statement.get("Action"))
    )


class State(StrEnum):
    """The state of a point; `UNSEEN` if the input does not show all of it."""

    PASSED = "passed"
    FAILED = "failed"
    UNSEEN = "unseen"


@dataclass(frozen=True, slots=True)
class PointResult:
    """The result for one point. `codes` are those of its findings, `wanted` those of what the spec asks for."""

    point: Point
    state: State
    codes: tuple[str, ...]
    wanted: tuple[Code, ...] = ()
    missing: Evidence | None = None

    def line(self) -> str:
        """Return the result as a line of text."""
        why = {State.FAILED: f" ({', '.join(self.codes)})", State.UNSEEN: f" (needs {self.missing})"}
        exceptions = "; ".join(f"{code} {code.summary}" for code in self.wanted)
        wanted = f" (except, as the spec has it: {exceptions})" if exceptions else ""
        return f"{self.point.number:>3} {self.state:<7} {self.point.title}{why.get(self.state, '')}{wanted}"


@dataclass(frozen=True, slots=True)
class Score:
    """The results of all points, in the order of their numbers."""

    results: tuple[PointResult, ...]

    def count(self, state: State) -> int:
        """Return the number of points with a state."""
        return sum(result.state is state for result in self.results)

    def lines(self) -> Iterator[str]:
        """Yield the score as text, with one line for each point."""
        failed, unseen = self.count(State.FAILED), self.count(State.UNSEEN)
        more = f", {failed} failed" if failed else ""
        if unseen:
            more += f", {unseen} unseen"
        yield f"{self.count(State.PASSED)} of {len(self.results)} points{more}"
        yield from (result.line() for result in self.results)

    def data(self) -> dict[str, Any]:
        """Return the score as JSON values."""
        return {
            "passed": self.count(State.PASSED),
            "failed": self.count(State.FAILED),
            "unseen": self.count(State.UNSEEN),
            "points": [
                {
                    "number": result.point.number,
                    "title": result.point.title,
                    "state": result.state,
                    "codes": list(result.codes),
                    "wanted": list(result.wanted),
                }
                for result in self.results
            ],
        }


def score(inputs: LintInput, findings: Sequence[Diagnostic], wanted: Collection[Code] = ()) -> Score:
    """Return the score. Findings of `sightline_kube` only count if they are about the servers."""
    about_servers = [*_filter_servers(inputs, findings)]
    results = []
    for point in POINTS:
        codes = [finding.code for finding in findings if finding.code in point.rules]
        codes += [server.code for server in about_servers if point.others and server.code.startswith(point.others)]
        required = filter(None, (point.evidence, point.further_evidence))
        missing = next((evidence for evidence in required if not _is_available(inputs, evidence)), None)
        state = State.UNSEEN if missing else State.PASSED
        excepted = tuple(sorted(code for code in wanted if code in point.rules))
        results.append(
            PointResult(point, State.FAILED if codes else state, tuple(sorted(set(codes))), excepted, missing)
        )
    return Score(tuple(results))


def _filter_servers(inputs: LintInput, findings: Iterable[Diagnostic]) -> Iterator[Diagnostic]:
    servers = SpanIndex(inputs.servers, lambda server: server.manifest.at())
    return (finding for finding in findings if servers.find_enclosing(finding.span))
