"""Extras: finding missing ones, and the commands that install them."""

import json
import re
import shlex
import sys
import tomllib
from importlib.metadata import packages_distributions
from pathlib import Path

import pytest
from packaging.requirements import Requirement
from packaging.utils import canonicalize_name

from sightline_core import installation
from sightline_core.errors import SightlineError

PROJECT = tomllib.loads((Path(__file__).resolve().parents[2] / "pyproject.toml").read_text())["project"]


def list_declared(extra):
    """The distributions of an extra, with those of the extras that it includes."""
    wanted = [Requirement(line) for line in PROJECT["optional-dependencies"][extra]]
    included = [list_declared(name) for item in wanted if item.name == PROJECT["name"] for name in item.extras]
    return {canonicalize_name(item.name) for item in wanted}.union(*included)


DECLARED = {extra: list_declared(extra) for extra in PROJECT["optional-dependencies"]}


class _Distribution:
    """An installation as its metadata records it."""

    def __init__(self, recorded: dict[str, object] | None) -> None:
        self._recorded = recorded

    def read_text(self, name: str) -> str | None:
        assert name == "direct_url.json"
        return None if self._recorded is None else json.dumps(self._recorded)


@pytest.mark.slow
def test_each_module_is_named_with_an_extra_that_brings_it() -> None:
    """The table of extras agrees with pyproject.toml."""
    brought = packages_distributions()
    for extra, modules in installation.EXTRAS.items():
        for module in modules:
            if module in brought:  # an environment of one extra has not all of them
                assert {canonicalize_name(name) for name in brought[module]} & DECLARED[extra], f"{module}: {extra}"


def test_an_extra_is_found_by_a_module_s_full_name() -> None:
    """A failed import has the name of the submodule."""
    assert installation.extra_of("opentelemetry.sdk") == "otel"
    assert installation.extra_of("duckdb") == "local"
    assert installation.extra_of("json") is None


@pytest.mark.parametrize(
    ("recorded", "requirement"),
    [
        (None, "sightline-toolkit[local]"),
        (
            {"url": "https://git.example.com/sightline", "vcs_info": {"vcs": "git", "requested_revision": "v0.1.0"}},
            "sightline-toolkit[local] @ git+https://git.example.com/sightline@v0.1.0",
        ),
        ({"url": "file:///tmp/a.whl", "archive_info": {}}, "sightline-toolkit[local] @ file:///tmp/a.whl"),
    ],
)
def test_an_extra_is_installed_from_the_same_source(
    recorded: dict[str, object] | None, requirement: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    """An index may hold another release, or another project's, under this name."""
    monkeypatch.setattr("importlib.metadata.distribution", lambda _name: _Distribution(recorded))
    monkeypatch.setattr(sys, "prefix", "/nowhere/at/all")
    command = shlex.split(installation.install_command("local"))
    assert command[-1] == requirement
    assert sys.executable in command


@pytest.mark.parametrize(
    ("receipt", "begin"),
    [("uv-receipt.toml", "uv tool install "), ("pipx_metadata.json", "pipx install --force ")],
)
def test_the_install_command_uses_the_same_installer(
    receipt: str, begin: str, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    """Uv and pipx recreate the environment, so the installed extras are named, too."""
    (tmp_path / receipt).touch()
    monkeypatch.setattr(sys, "prefix", str(tmp_path))
    monkeypatch.setattr(installation, "EXTRAS", {"here": ("json",), "local": ("no_such_module",)})
    monkeypatch.setattr(installation, "_source", lambda: "")
    assert installation.install_command("local") == f"{begin}'sightline-toolkit[here,local]'"


def test_uvx_gets_a_run_command(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    """Its environment is a cache, which cannot be changed."""
    monkeypatch.setattr(sys, "prefix", str(tmp_path / "archive-v0" / "x1"))
    assert installation.install_command("local").startswith("uvx --from ")


def test_a_missing_module_is_an_error() -> None:
    """The error names the extra and the module."""
    installation.require_extra("local", "json", what="this")
    with pytest.raises(SightlineError, match="this needs the extra `local`") as caught:
        installation.require_extra("local", "json", "no_such_module", what="this")
    assert "no_such_module" in caught.value.why


@pytest.mark.parametrize(("extra", "module"), [("compliance", "trestle"), ("kafka", "quixstreams")])
def test_a_library_without_a_build_names_the_python_that_has_it(extra, module, monkeypatch):
    """Installing the extra again would not help there."""
    monkeypatch.setitem(sys.modules, module, None)
    with pytest.raises(SightlineError) as caught:
        installation.require_extra(extra, module, what="this")
    if sys.version_info >= (3, 15):
        assert caught.value.message == "this needs Python 3.14"
        assert "python3.14 -m venv" in caught.value.help
    else:
        assert caught.value.message == f"this needs the extra `{extra}`"
    assert f"[{extra}]" in caught.value.help


def test_the_version_is_valid() -> None:
    """It comes from the tag or from pyproject.toml."""
    assert re.match(r"\d+\.\d+", installation.version())
