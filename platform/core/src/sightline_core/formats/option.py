"""The option `--format`. It does not import the formats."""

import os
from collections.abc import Callable, Mapping
from typing import Any

import click

AUTOMATIC = "auto"
NAMES = ("github", "json", "junit", "sarif", "text")
"""The formats; a test compares them with the modules here."""


def format_option(command: Callable[..., Any]) -> Callable[..., Any]:
    """Add `--format`."""
    return click.option(
        "--format",
        "form",
        type=click.Choice([AUTOMATIC, *NAMES]),
        default=AUTOMATIC,
        help="Output format. Default: github in GitHub Actions, else text. sarif always exits 0.",
    )(command)


def resolve_format(name: str, environ: Mapping[str, str] | None = None) -> str:
    """Return the format; `auto` is github in GitHub Actions, else text."""
    if name != AUTOMATIC:
        return name
    return "github" if (os.environ if environ is None else environ).get("GITHUB_ACTIONS") == "true" else "text"
