"""Reads the text of a project file."""

import os
import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any

from sightline_core.diagnostics import Diagnostic, Span, has_errors, ordered
from sightline_core.kubernetes_labels import LABEL_VALUE, is_label_key
from sightline_core.project import codes
from sightline_core.project.model import Environment, Part, Project, PrometheusServer
from sightline_core.project.moves import PROJECT, Move, select_moves
from sightline_core.project.spec import (
    NAME,
    NAME_HELP,
    VERSION,
    DashboardsSpec,
    EnvironmentSpec,
    GateSpec,
    JourneysSpec,
    LinkedServerSpec,
    PartSpec,
    PlatformSpec,
    ProjectSpec,
    PrometheusSpec,
    SlosSpec,
)
from sightline_core.spec import Codes, Spec, field_names, read_spec_text
from sightline_core.suggestions import suggestion
from sightline_core.variables import VARIABLE, substitute

_AREAS = {"slos": SlosSpec, "monitors": PartSpec, "dashboards": DashboardsSpec, "journeys": JourneysSpec}


def read_project(text: str, file: Path) -> tuple[Project | None, list[Diagnostic]]:
    """Return the project, None if it has errors, and the findings. The paths that it names are not opened."""
    spec, findings = read_spec_text(ProjectSpec, text, str(file), Codes(codes.INVALID), version=VERSION)
    if spec is None:
        return None, ordered(findings)
    reader, root = _Reader(spec, file.parent), spec.value
    declared = root.environments or {"": EnvironmentSpec(project=root.name)}
    environments = tuple(reader.read_environment(name, env) for name, env in declared.items())
    unmanaged = [*reader.read_parts(root, "external")]
    unmanaged += [part for area in field_names(PlatformSpec) for part in reader.read_parts(root.platform, area)]
    findings += _find_shared_names(environments)
    moves = list(reader.read_moves())
    environments = tuple(replace(env, moves=select_moves(moves, env.name, env.owners)) for env in environments)
    environments = tuple(
        replace(env, others=tuple(other for other in environments if other is not env)) for env in environments
    )
    findings += _check_project_moves(moves, environments)
    project = Project(root.name, file, text, environments, tuple(unmanaged), root.removed, root.repository)
    project = replace(project, coverage=root.coverage, cardinality=root.cardinality, n_plus_one=root.n_plus_one)
    return None if has_errors(findings) else project, ordered(findings)


class _Reader:
    def __init__(self, spec: Spec[ProjectSpec], folder: Path) -> None:
        self._spec, self._root, self._folder = spec, spec.value, folder

    def read_environment(self, name: str, env: EnvironmentSpec) -> Environment:
        root = self._root
        if root.environments and not re.fullmatch(NAME, name):
            span = self._spec.key_span(env)
            self._spec.report(codes.INVALID, f"invalid name of an environment `{name}`", span, help=NAME_HELP)
        variables: dict[str, str] = {**root.vars, **({"env": name} if name else {}), **env.vars}
        parts = [
            self._resolve(part, variables, env.project or f"{root.name}-{name}", name)
            for area in _AREAS
            for part in self.read_parts(root, area)
            if self._applies(part.spec, name)
        ]
        gates = [
            (replace(gate, env=self._fill_name(gate.env, variables, span)), span)
            for gate, span in self._list_entries(root, "gates")
            if self._applies(gate, name)
        ]
        values = frozenset(other.vars.get("env", key) for key, other in root.environments.items())
        if name and "env" in root.vars:
            span, fix = self._spec.key_span(root, "vars", "env"), "move it to the `vars:` of an environment"
            self._spec.report(codes.INVALID, "each environment has its own `env`", span, help=fix)
        prometheus = env.prometheus or root.prometheus
        jaeger = env.jaeger or root.jaeger
        replicas = self._list_entries(env, "alertmanager") or self._list_entries(root, "alertmanager")
        return Environment(
            name,
            variables,
            tuple(parts),
            tuple(gates),
            frozenset() if "env" in env.vars else values,
            prometheus=self._read_server(prometheus, variables) if prometheus else None,
            is_alone=len(root.environments) < 2,
            prometheus_rule_labels=dict(self._read_rule_labels(variables)),
            jaeger=self._read_server(jaeger, variables) if jaeger else None,
            alertmanagers=tuple(self._read_server(replica, variables) for replica, _ in replicas),
        )

    def _read_rule_labels(self, variables: Mapping[str, str]) -> Iterator[tuple[str, str]]:
        fix = "use at most 63 letters, digits, - _ and ., with a letter or digit at both ends"
        for key, text in self._root.prometheus_rule_labels.items():
            span = self._spec.key_span(self._root, "prometheus_rule_labels", key)
            value = self._fill(text, variables, span)
            if not is_label_key(key):
                message = f"invalid key `{key}` of a Kubernetes label"
                self._spec.report(codes.INVALID, message, span, help=f"{fix}, optionally after a domain and /")
            elif not LABEL_VALUE.fullmatch(value) and variables.keys() >= set(VARIABLE.findall(text)):
                message = f"invalid value `{value}` of the Kubernetes label `{key}`"
                self._spec.report(codes.INVALID, message, span, help=fix)
            yield key, value

    def _read_url(self, given: PrometheusSpec, name: str, variables: Mapping[str, str]) -> str:
        # Loaded here, because the HTTP client is slow to import, and few projects have a server.
        from sightline_core.http_client.validation import is_http_url

        span = self._spec.span(given, name)
        url = self._fill(getattr(given, name), variables, span)
        if not is_http_url(url) and not VARIABLE.search(url):
            self._spec.report(codes.INVALID, "invalid URL", span, help="use one such as http://localhost:9090")
        elif "@" in url.split("/")[2 if "//" in url else 0]:
            fix = "use `user` and `token_variable`, so that the file has no secret"
            self._spec.report(codes.INVALID, "the URL has a user or a password", span, help=fix)
        return url

    def _read_server(self, given: PrometheusSpec, variables: Mapping[str, str]) -> PrometheusServer:
        from sightline_core.http_client.validation import explain_header

        url = self._read_url(given, "url", variables)
        public_url = None
        if isinstance(given, LinkedServerSpec) and given.public_url:
            public_url = self._read_url(given, "public_url", variables)
        headers = []
        for name, text in given.headers.items():
            span = self._spec.key_span(given, "headers", name)
            value = self._fill(text, variables, span)
            if name.lower() == "authorization":
                fix = "use `token_variable`, so that the file has no secret"
                self._spec.report(codes.INVALID, "`Authorization` cannot be set here", span, help=fix)
            elif why := explain_header(name, value):
                self._spec.report(codes.INVALID, "invalid header", span, help=why)
            headers.append((name, value))
        user = self._fill(given.user, variables, self._spec.span(given, "user"))
        return PrometheusServer(url, tuple(headers), given.token_variable, user, public_url)

    def read_parts(self, parent: object, area: str) -> Iterator[Part]:
        for entry, span in self._list_entries(parent, area):
            options = _AREAS.get(area, PartSpec)(entry) if isinstance(entry, str) else entry
            place = span if isinstance(entry, str) else self._spec.span(entry, "path")
            yield Part(area, self._locate(options.path), options, place)

    def read_moves(self) -> Iterator[Move]:
        targets: dict[str, str] = {}
        for entry, span in self._list_entries(self._root, "moved"):
            kind, _, old = entry.old.partition(".")
            new_kind, _, new = entry.new.partition(".")
            if kind != new_kind or old == new:
                message = f"cannot move `{entry.old}` to `{entry.new}`"
                self._spec.report(codes.INVALID, message, span, help=f"write a new name as `to: {kind}.NAME`")
            elif kind != PROJECT and targets.setdefault(entry.old, entry.new) != entry.new:
                message = f"`{entry.old}` has already moved to `{targets[entry.old]}`"
                self._spec.report(codes.INVALID, message, span, help="move it on from there, or remove one entry")
            else:
                yield Move(kind, old, new, span)

    def _locate(self, path: str) -> Path:
        return Path(os.path.relpath(self._folder / path))

    def _list_entries(self, parent: object, area: str) -> list[tuple[Any, Span]]:
        value = getattr(parent, area)
        if not isinstance(value, tuple):
            return [(value, self._spec.span(parent, area))]
        return [(entry, self._spec.span(parent, area, index)) for index, entry in enumerate(value)]

    def _applies(self, entry: PartSpec | GateSpec, env: str) -> bool:
        for index, name in enumerate(entry.environments):
            if name not in self._root.environments:
                fix = suggestion(name, self._root.environments, "add it under `environments:`")
                span = self._spec.span(entry, "environments", index)
                self._spec.report(codes.INVALID, f"unknown environment `{name}`", span, help=fix)
        return not entry.environments or env in entry.environments

    def _resolve(self, part: Part, variables: Mapping[str, str], owner: str, env: str) -> Part:
        options = part.spec
        if options.project:
            owner = self._fill_name(options.project, variables, self._spec.span(options, "project"))
        if isinstance(options, JourneysSpec):
            options = replace(
                options,
                env=self._fill(options.env, variables, part.span),
                notify=tuple(handle for text in options.notify for handle in self._fill_words(text, variables, part)),
                locations=tuple(self._fill(location, variables, part.span) for location in options.locations),
            )
        if isinstance(options, SlosSpec | JourneysSpec):
            suffix = self._choose_suffix(part.area, env) if options.name_suffix is None else options.name_suffix
            options = replace(options, name_suffix=self._fill(suffix, variables, part.span))
        path = self._locate(self._fill(options.path, variables, part.span))
        return replace(part, path=path, spec=options, owner=owner)

    def _choose_suffix(self, area: str, env: str) -> str:
        """Return what tells an environment's SLOs from the others': its tag, else its name. Empty if it is alone."""
        parts = list(self.read_parts(self._root, area))
        tags = {
            name: other.vars.get("env", name)
            for name, other in self._root.environments.items()
            if any(self._applies(part.spec, name) for part in parts)
        }
        if len(tags) < 2:
            return ""
        return tags[env] if len(set(tags.values())) == len(tags) else env

    def _fill_words(self, text: str, variables: Mapping[str, str], part: Part) -> list[str]:
        """Return the handles of an entry; a variable can give several, or the empty one that stands for nobody."""
        filled = self._fill(text, variables, part.span)
        return [text] if filled == text else filled.split() or [""]

    def _fill(self, text: str, variables: Mapping[str, str], span: Span) -> str:
        for name in VARIABLE.findall(text):
            if name not in variables:
                fix = "add `environments:`, or `vars: {env: …}`" if name == "env" else suggestion(name, variables, "")
                self._spec.findings.append(codes.report(codes.UNDEFINED, f"undefined variable `{name}`", span, fix))
        return str(substitute(text, variables))

    def _fill_name(self, text: str, variables: Mapping[str, str], span: Span) -> str:
        name = self._fill(text, variables, span)
        if not re.fullmatch(NAME, name) and variables.keys() >= set(VARIABLE.findall(text)):
            self._spec.report(codes.INVALID, f"invalid name `{name}`", span, help=NAME_HELP)
        return name


def _check_project_moves(moves: Sequence[Move], environments: Sequence[Environment]) -> Iterator[Diagnostic]:
    users = {owner: env.name for env in environments for owner in env.owners}
    used = {move.span for env in environments for move in env.moves}
    for move in moves:
        if move.kind == PROJECT and move.span not in used:
            fix = f"move it to the project's `name`, or to one of {', '.join(users)}"
            yield codes.report(codes.INVALID, f"no part uses the project name `{move.new}`", move.span, fix)
    for env in environments:
        for move in env.moves:
            if move.kind == PROJECT and users.get(move.old, env.name) != env.name:
                message = f"`{env.name}` would take objects from `{move.old}`, which `{users[move.old]}` uses"
                yield codes.report(codes.SHARED_NAME, message, move.span, "remove the entry")


def _find_shared_names(environments: Sequence[Environment]) -> Iterator[Diagnostic]:
    first: dict[str, str] = {}
    gated: dict[tuple[str, str], str] = {}
    for env in environments:
        for part in env.parts:
            if (other := first.setdefault(part.owner, env.name)) != env.name:
                message = f"`{other}` and `{env.name}` both use the project name `{part.owner}`"
                yield codes.report(codes.SHARED_NAME, message, part.span)
        for gate, span in env.gates:
            if (other := gated.setdefault((gate.env, gate.identifier), env.name)) != env.name:
                message = f"the SLOs of both `{other}` and `{env.name}` would gate deployments to `{gate.env}`"
                yield codes.report(codes.SHARED_NAME, message, span, "limit the gates with `environments:`")
