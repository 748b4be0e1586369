"""HTML pages from Jinja templates, in which every value is text unless it is `Markup`."""

import re
from collections.abc import Callable
from functools import cache
from typing import Any

import jinja2
from markupsafe import Markup

from sightline_core.outputs.log import visible
from sightline_core.outputs.times import format_time


def create_environment(*packages: str, clean: Callable[[str], str] = visible) -> jinja2.Environment:
    """Return an environment for the folders `templates` of these packages, and for `document.html`.

    Every text passes `clean` before it is escaped, because characters that reverse or hide text would mislead a reader.
    The filter `prose` shows what is between backticks as code, and `time` formats a Unix second.
    """

    def finalize(value: object) -> object:
        if isinstance(value, str) and not isinstance(value, Markup):
            return clean(value)
        return value

    def mark_code(text: str) -> Markup:
        parts = enumerate(re.split("`([^`]+)`", clean(text)))
        return Markup().join(Markup("<code>{}</code>").format(part) if index % 2 else part for index, part in parts)

    environment = jinja2.Environment(
        loader=jinja2.ChoiceLoader([jinja2.PackageLoader(name) for name in (*packages, "sightline_core.outputs")]),
        autoescape=True,
        undefined=jinja2.StrictUndefined,
        trim_blocks=True,
        lstrip_blocks=True,
        finalize=finalize,
        auto_reload=False,
    )
    environment.filters |= {"prose": mark_code, "time": format_time}
    return environment


_get_environment = cache(create_environment)


def render_page(template: str, *packages: str, **values: Any) -> str:
    """Return the page of a template in one of these packages."""
    return _get_environment(*packages).get_template(template).render(values) + "\n"
