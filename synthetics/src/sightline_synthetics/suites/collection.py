"""Turns the tests that pytest has collected into journeys, and reports each one that is left out.

Slots, metrics and monitors are keyed by the names given here, so these must not change.
"""

import hashlib
import inspect
import os
import re
import sys
import unicodedata
from annotationlib import Format
from collections import defaultdict
from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pytest

from sightline_core.diagnostics import Diagnostic, Span
from sightline_core.quantities import count_of
from sightline_synthetics.codes import COLLECTED, LEFT_OUT
from sightline_synthetics.journeys.discovery import report_unusable
from sightline_synthetics.journeys.model import FIXTURES, Journey, SuiteTest, journey, read_parameters
from sightline_synthetics.journeys.worker_messages import Collect, Collected
from sightline_synthetics.library_internals import require_internals
from sightline_synthetics.secret_values import Redactor, guess_secrets
from sightline_synthetics.suites.session import SuiteSession

if TYPE_CHECKING:
    from warnings import WarningMessage


_BY_FIXTURES = frozenset({"device", "context", "login", "login_kept"})

_MAX_LENGTH = 40
_WORD_START = re.compile(r"(?<=[a-z0-9])(?=[A-Z])")
_ESCAPE = re.compile(r"\\(?:x[0-9a-f]{2}|u[0-9a-f]{4}|U000[0-9a-f]{5})")
"""How pytest writes the characters of an ID that are not ASCII."""


class Collection:
    """The plugin of a session that runs no test."""

    def __init__(self, request: Collect, scratch: Path) -> None:
        self._request = request
        self._session = SuiteSession(request.suite.directory, scratch)
        self._files, self._findings = self._session.files, self._session.errors
        self._redactor = Redactor(guess_secrets(os.environ))
        self._items: list[pytest.Item] = []
        self._journeys: tuple[Journey, ...] = ()
        self._imported: tuple[Path, ...] = ()
        self._left_out: dict[tuple[str, str], list[tuple[str, Span]]] = defaultdict(list)

    def run(self) -> Collected:
        """Collect the suite."""
        self._session.run(self, self._request.target)
        if not (self._imported or self._items or self._findings):
            self._findings.append(report_unusable("pytest stopped before it collected the tests", None))
        for (_, reason), tests in self._left_out.items():
            message = f"left out {', '.join(f'`{name}`' for name, _ in tests)}: {reason}"
            self._findings.append(Diagnostic.warning(LEFT_OUT, message, tests[0][1]))
        findings = tuple(replace(finding, message=self._redactor.text(finding.message)) for finding in self._findings)
        return Collected(self._journeys, findings, self._files.sources, self._imported)

    @pytest.hookimpl(tryfirst=True)
    def pytest_configure(self, config: pytest.Config) -> None:
        """Tell the suite's hooks that no test will run."""
        config.option.collectonly = True

    def pytest_itemcollected(self, item: pytest.Item) -> None:
        """Note a test before anything can deselect it."""
        self._items.append(item)

    @pytest.hookimpl(wrapper=True)
    def pytest_make_collect_report(self, collector: pytest.Collector) -> Any:
        """Note a file that skips itself."""
        report = yield
        if report.skipped:
            self._leave_out(collector.name, self._files.locate(collector.path, 1), report.longrepr[2])
        return report

    def pytest_warning_recorded(self, warning_message: WarningMessage) -> None:
        """Note what looks like a test to pytest, but is none."""
        if warning_message.category is pytest.PytestCollectionWarning:
            span = self._files.locate(Path(warning_message.filename), warning_message.lineno)
            self._leave_out(f"line {span.line}", span, str(warning_message.message))

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtestloop(self, session: pytest.Session) -> bool:
        """Describe the tests, in the order of their files."""
        selected, journeys = set(session.items), {}
        for item in self._items:
            span = self._files.locate(item.path, (item.location[1] or 0) + 1)
            try:
                if reason := _explain_omission(item) if item in selected else "deselected by pytest's configuration":
                    self._leave_out(item.nodeid.partition("::")[2], span, reason)
                elif isinstance(item, pytest.Function):
                    journeys[item] = self._describe(item)
            except (TypeError, ValueError, pytest.fail.Exception) as error:
                self._findings.append(report_unusable(f"cannot run `{item.name}`: {error}", span))
        taken = set(self._request.taken)
        for item in sorted(
            journeys, key=lambda item: ("name" not in _read_options(item), not self._is_plain(item), item.nodeid)
        ):
            if journeys[item].name in taken and ("name" not in _read_options(item) or self._read_parameters(item)):
                journeys[item] = replace(journeys[item], name=_make_unique(journeys[item].name, self._identify(item)))
            taken.add(journeys[item].name)
        self._journeys = tuple(journeys[item] for item in session.items if item in journeys)
        self._imported = _list_imported(session.config)
        if new := [journeys[item].name for item in journeys if not (self._is_plain(item) or _is_marked(item))]:
            message = f"pytest adds {count_of(len(new), 'journey')}: {', '.join(new)}"
            fix = "confirm a test with `@pytest.mark.journey`, or leave it out with `@pytest.mark.no_journey`"
            self._findings.append(Diagnostic.warning(COLLECTED, message, None, fix))
        return True

    def _describe(self, item: pytest.Function) -> Journey:
        fixtures, options = _list_fixtures(item), _read_options(item)
        if inspect.iscoroutinefunction(item.function):
            raise TypeError("it is async; use `playwright.sync_api`")
        if unknown := set(item.fixturenames) - {*fixtures, "request", "browser_name"}:
            raise TypeError(f"fixture `{min(unknown)}` not found")
        if refused := options.keys() & _BY_FIXTURES:
            raise TypeError(f"the marker has no `{min(refused)}`; use fixtures, such as `browser_context_args`")
        classes = [node.name for node in item.listchain() if isinstance(node, pytest.Class)]
        parameters, node_id = self._read_parameters(item), self._identify(item)
        if "name" not in options:
            options["name"] = name_test(item.originalname, classes, parameters, node_id)
        elif parameters:
            options["name"] = name_test(options["name"], [], parameters, node_id)
        if not self._request.target:
            options.setdefault("target", item.config.getoption("base_url") or item.config.getini("base_url"))
        own = {name for name, fixture in fixtures.items() if is_own_fixture(fixture)}
        own |= {mark.name for mark in item.iter_markers("browser_context_args")}
        declared = journey(**options)(SuiteTest(self._request.suite, item.nodeid, tuple(sorted(own))))
        summary = (item.function.__doc__ or "").strip().partition("\n")[0]
        return self._files.place(replace(declared, summary=summary), item.function, item.path)

    def _identify(self, item: pytest.Item) -> str:
        """Return the ID of a test from the suite's directory; pytest's own depends on the working directory."""
        return f"{os.path.relpath(item.path, self._files.directory)}::{item.nodeid.partition('::')[2]}"

    def _read_parameters(self, item: pytest.Function) -> str:
        text = item.callspec.id if hasattr(item, "callspec") else ""
        return self._redactor.text(re.sub(r"\bchromium\b", "", text, count=1))

    def _is_plain(self, item: pytest.Function) -> bool:
        """Whether the test was a journey before pytest collected them, so that its name is in use."""
        parameters = read_parameters(item.function).values()
        required = {parameter.name for parameter in parameters if parameter.default is parameter.empty}
        at_top = item.path.parent == self._files.directory and not item.cls
        return at_top and bool(required) and required <= set(FIXTURES) and not self._read_parameters(item)

    def _leave_out(self, name: str, span: Span, reason: str) -> None:
        self._left_out[span.file, reason].append((name, span))


def is_own_fixture(fixture: pytest.FixtureDef[Any]) -> bool:
    """Whether a fixture is the suite's, and not pytest's or one that an installed plugin adds to every test."""
    installed = "-packages" in str(getattr(sys.modules.get(fixture.func.__module__), "__file__", ""))
    if installed and getattr(fixture, "_autouse", True):
        return False
    return not (fixture.func.__module__ or "").startswith(("_pytest", "pytest_", "sightline_", "faker"))


def _explain_omission(item: pytest.Item) -> str:
    """Return why a test is no journey; nothing if it is one."""
    from _pytest.skipping import evaluate_skip_marks, evaluate_xfail_marks  # `SuiteSession` has checked them

    if not isinstance(item, pytest.Function):
        return "not a Python function"
    skip, xfail = evaluate_skip_marks(item), evaluate_xfail_marks(item)
    browsers = [item.callspec.params.get("browser_name", "chromium")] if hasattr(item, "callspec") else []
    browsers += [name for mark in item.iter_markers("only_browser") for name in mark.args[:1]]
    skips_chromium = any(mark.args[:1] == ("chromium",) for mark in item.iter_markers("skip_browser"))
    reasons = {
        "marked `no_journey`": item.get_closest_marker("no_journey"),
        f"skipped ({skip and skip.reason})": skip,
        f"expected to fail ({(xfail and xfail.reason) or 'xfail'})": xfail,
        "journeys run only in Chromium": skips_chromium or set(browsers) - {"chromium"},
        "no use of Playwright, and no marker `journey`": not (_is_marked(item) or _uses_playwright(item)),
    }
    return next((reason for reason, applies in reasons.items() if applies), "")


def _uses_playwright(item: pytest.Function) -> bool:
    functions = [item.function, *(fixture.func for fixture in _list_fixtures(item).values())]
    names = {name for function in functions for name in getattr(getattr(function, "__code__", 0), "co_names", ())}
    asked = {*item.fixturenames} - {"base_url"} | {*read_parameters(item.function)}
    return "sync_playwright" in names or not asked.isdisjoint({"playwright", "browser", "page", "base_url"})


def _list_fixtures(item: pytest.Function) -> dict[str, pytest.FixtureDef[Any]]:
    require_internals("pytest", item, "_fixtureinfo.name2fixturedefs")
    definitions = item._fixtureinfo.name2fixturedefs  # noqa: SLF001 - only the names are public
    return {name: fixtures[-1] for name, fixtures in definitions.items() if fixtures}


def _is_marked(item: pytest.Item) -> bool:
    return item.get_closest_marker("journey") is not None


def _read_options(item: pytest.Item) -> dict[str, Any]:
    """Return the options of a test's markers; those of the function win over those of its class and file."""
    options: dict[str, Any] = {}
    for mark in item.iter_markers("journey"):
        options = {
            **inspect.signature(journey, annotation_format=Format.STRING)
            .bind_partial(*mark.args, **mark.kwargs)
            .arguments,
            **options,
        }
    return options


def _list_imported(config: pytest.Config) -> tuple[Path, ...]:
    """Return the files of the configuration and of the modules, without libraries; at least the root directory's."""
    modules = [module for name, module in list(sys.modules.items()) if not name.startswith("sightline_")]
    files = {Path(file) for module in modules if (file := getattr(module, "__dict__", {}).get("__file__"))}
    own = [file for file in files if "site-packages" not in file.parts and Path(os.__file__).parent not in file.parents]
    return config.inipath or config.rootpath / "pytest.ini", *sorted(own)


def name_test(function: str, classes: list[str], parameters: str, node_id: str) -> str:
    """Return `log-in` for `test_log_in`, and `cart-add-mug` for `TestCart::test_add[mug]`."""
    name = re.sub(r"[^a-z0-9]", "-", function.removeprefix("test_").lower())
    if classes or parameters:
        words = [
            *(_WORD_START.sub("-", part.removeprefix("Test")) for part in classes),
            name,
            _ESCAPE.sub(_spell, parameters),
        ]
        name = "-".join(re.findall(r"[a-z0-9]+", " ".join(words).lower()))
    if not name[:_MAX_LENGTH].lstrip("-")[:1].isalpha():
        name = f"test-{name.lstrip('-')}"
    if len(name) > _MAX_LENGTH and (classes or parameters):
        return _make_unique(name, node_id)
    return name[:_MAX_LENGTH].strip("-")


def _make_unique(name: str, node_id: str) -> str:
    """Return a name that ends in a hash of the test's ID."""
    return f"{name[: _MAX_LENGTH - 7].rstrip('-')}-{hashlib.sha256(node_id.encode()).hexdigest()[:6]}"


def _spell(escape: re.Match[str]) -> str:
    """Return a letter without its accent; any other character stays escaped, which keeps names apart."""
    letters = unicodedata.normalize("NFKD", escape[0].encode().decode("unicode_escape").casefold())
    return letters.encode("ascii", "ignore").decode() or escape[0]
