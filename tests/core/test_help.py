"""The help leads to the project's commands."""

import re

import click
import pytest

from sightline_core.cli import sightline
from sightline_core.commands import COMMANDS
from sightline_core.installation import extra_of

TWINS = {
    "dashboards": ["plan", "push"],
    "datadog": ["plan", "push", "apply", "drift"],
    "slo": ["plan", "push", "drift"],
}
NAMESAKES = {"eks": {"plan"}, "vault": {"plan", "apply", "drift"}}
"""These change AWS or Vault, which the project's commands do not."""


def load(name):
    try:
        return COMMANDS[name].load()
    except ModuleNotFoundError as error:
        if extra_of(error.name or "") is None:
            raise
        pytest.skip(f"optional: `{name}` needs an extra")


def read_help(command):
    return command.get_help(click.Context(command, info_name="sightline", terminal_width=80))


def list_names(section):
    return re.findall(r"^  ([a-z][a-z-]*)  ", section, re.MULTILINE)


@pytest.mark.parametrize("area", COMMANDS)
def test_an_area_lists_its_twins_last_and_points_to_the_project(area):
    """An area without twins does not point there, even if a command has the same name."""
    text = read_help(load(area))
    *others, last = text.split("\n\n")
    if area in TWINS:
        assert "in a project, use `sightline plan`, `push` and `drift`" in last.splitlines()[0]
        assert list_names(last) == TWINS[area]
        text = "\n\n".join(others)
    assert "sightline plan" not in text
    assert set(list_names(text)) & {"plan", "push", "apply", "drift"} == NAMESAKES.get(area, set())


def test_the_first_help_mentions_the_watcher():
    """Its line is not wrapped at 80 columns."""
    assert re.search(r"^  investigate .*--watch.*\.$", read_help(sightline), re.MULTILINE)


@pytest.mark.parametrize("name", ["doctor", *TWINS])
def test_a_command_has_one_summary(name):
    """The list in `sightline --help` repeats it, because it does not import the command."""
    assert load(name).help.splitlines()[0] == COMMANDS[name].help
