"""Starts pytest with a suite's own configuration, but keeps it away from the suite's reports and folders."""

import glob
import os
import sys
from collections.abc import Generator, Iterator
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path
from types import ModuleType
from typing import Any

import _pytest
import pytest

from sightline_core.diagnostics import Diagnostic
from sightline_core.outputs.urls import remove_login
from sightline_synthetics.journeys.discovery import IMPORT_TIMEOUT_S, JourneyFiles, limit_time, report_unusable
from sightline_synthetics.library_internals import UnsupportedVersionError, require_internals
from sightline_synthetics.suites.layout import read_layout

with suppress(ImportError):  # `SuiteSession.run` reports it
    import _pytest.skipping

# These come with Sightline. ddtrace's would report each run as a CI test, and locust's takes the option `--host`.
_BLOCKED_PLUGINS = ("ddtrace", "ddtrace.pytest_bdd", "ddtrace.pytest_benchmark", "locust")
_REPORTS = ("xmlpath", "htmlpath", "allure_report_dir", "json_report", "report_log", "cov_source", "rp_enabled")
_OVERRIDES = {
    **dict.fromkeys(_REPORTS),
    **dict.fromkeys(("tracing", "video", "screenshot"), "off"),
    **dict.fromkeys(("usepdb", "trace", "looponfail", "stepwise", "setuponly", "setupplan", "collectonly"), False),
    # pytest-randomly would give each run of a test the same "random" user or order.
    **dict.fromkeys(("randomly_reset_seed", "randomly_reorganize"), False),
    "numprocesses": 0,
    "dist": "no",
    "maxfail": 0,
    "log_file": os.devnull,
}
_INTERNALS = ("runner.runtestprotocol", "skipping.evaluate_skip_marks", "skipping.evaluate_xfail_marks")
_FIX = "make `python -m pytest --collect-only` work in Sightline's environment; options go into PYTEST_ADDOPTS"


class LooseModule(pytest.Module):
    """A file with tests that is imported as one with `@journey` is: see `Layout.loose`."""

    def _getobj(self) -> ModuleType:
        return JourneyFiles(self.path.parent).import_file(self.path.stem, self.path)


class SuiteSession:
    """The plugin that configures a session. `errors` has what could not be collected."""

    def __init__(self, directory: Path, scratch: Path) -> None:
        self.files = JourneyFiles(directory)
        self.errors: list[Diagnostic] = []
        self.wants_traces = False
        self._scratch = scratch
        self._loose = read_layout(directory).loose
        self._stack = ExitStack()

    def run(self, plugin: object, target: str) -> None:
        """Run the session with a plugin that replaces its loop over the tests."""
        arguments = [
            str(self.files.directory),
            *(f"-pno:{name}" for name in _BLOCKED_PLUGINS),
            "-psightline_synthetics.pytest_plugin",
            # pytest would shorten and split the values of an `assert`, after which secrets cannot be found in them.
            "--assert=plain",
            "--capture=no",
            "--tb=line",
            # pytest-playwright and pytest empty these folders when they start.
            f"--output={self._scratch / 'output'}",
            f"--basetemp={self._scratch / 'temp'}",
            *([f"--base-url={remove_login(target)}"] if target else []),
        ]
        with self._stack, suppress(Exception, SystemExit), self._noting_errors():
            require_internals("pytest", _pytest, *_INTERNALS)
            pytest.main(arguments, plugins=[self, plugin])

    def pytest_addoption(self, parser: pytest.Parser) -> None:
        """Accept the options of the blocked plugins."""
        parser.addoption("--ddtrace", "--ddtrace-patch-all", "--no-ddtrace", action="store_true")

    @pytest.hookimpl(wrapper=True)
    def pytest_cmdline_parse(self) -> Generator[None, Any, Any]:
        """Note errors of the options and of `conftest.py`."""
        with self._noting_errors():
            return (yield)

    @pytest.hookimpl(wrapper=True, tryfirst=True)
    def pytest_load_initial_conftests(self, early_config: pytest.Config) -> Generator[None, Any, Any]:
        """Prepare the suite's imports, and override the options that plugins read early."""
        vars(early_config.known_args_namespace).update(_OVERRIDES)
        self._stack.enter_context(self.files.importing())
        sys.path.append(str(Path.cwd()))  # for suites that are run by `python -m pytest`
        return (yield)

    @pytest.hookimpl(wrapper=True, tryfirst=True)
    def pytest_cmdline_main(self, config: pytest.Config) -> Generator[None, Any, Any]:
        """Override the options, and give the session a cache of its own and no terminal."""
        self.wants_traces = config.getoption("tracing", "off") != "off"
        vars(config.option).update(_OVERRIDES)
        require_internals("pytest", config, "_inicache")
        config._inicache["cache_dir"] = str(self._scratch / "cache")  # noqa: SLF001 - `-o` fails without its plugin
        for file in self._loose:
            config.addinivalue_line("python_files", glob.escape(str(file)))
        sys.stdout = self._stack.enter_context(Path(os.devnull).open("w", encoding="utf-8"))  # noqa: SIM115 - closed
        with self._noting_errors():
            return (yield)

    @pytest.hookimpl(wrapper=True)
    def pytest_collection(self, session: pytest.Session) -> Generator[None, Any, Any]:
        """Show what the tests print."""
        sys.stdout = sys.stderr
        with self._noting_errors():
            require_internals("pytest", session, "_setupstate.teardown_exact")
            return (yield)

    @pytest.hookimpl(tryfirst=True)
    def pytest_pycollect_makemodule(self, module_path: Path, parent: pytest.Collector) -> pytest.Module | None:
        """Import loose files."""
        return LooseModule.from_parent(parent, path=module_path) if module_path in self._loose else None

    @pytest.hookimpl(wrapper=True)
    def pytest_make_collect_report(self, collector: pytest.Collector) -> Generator[None, Any, Any]:
        """Let a file that exits or never ends stop only its own tests."""
        try:
            with limit_time(IMPORT_TIMEOUT_S):
                report = yield
        except SystemExit as error:
            self._note(error, collector.path)
            return pytest.CollectReport(collector.nodeid, "failed", str(error), [])
        if report.failed:
            self._note(report.call.excinfo.value, collector.path)
        return report

    def pytest_internalerror(self, excinfo: pytest.ExceptionInfo[BaseException]) -> bool:
        """Note the exception of a hook."""
        self._note(excinfo.value)
        return True

    def pytest_keyboard_interrupt(self, excinfo: pytest.ExceptionInfo[BaseException]) -> None:
        """Note a call of `pytest.exit`."""
        self._note(excinfo.value)

    @contextmanager
    def _noting_errors(self) -> Iterator[None]:
        try:
            yield
        except (Exception, SystemExit) as error:
            self._note(error)
            raise

    def _note(self, error: BaseException, file: Path | None = None) -> None:
        if type(error).__name__ in {"CollectError", "ConftestImportFailure"}:
            file, error = getattr(error, "path", file), error.__cause__ or error
        message = f"pytest stopped: {type(error).__name__}: {str(error).rpartition(': error: ')[2]}"
        finding = report_unusable(" ".join(message.split()), self.files.locate_exception(error), _FIX)
        finding = self.files.report_import(file, error) if file else finding
        if isinstance(error, UnsupportedVersionError):
            finding = report_unusable(error.message, None, error.help)
        if finding not in self.errors:
            self.errors.append(finding)
