"""The HTML elements that have an ARIA role, and the sources of their names, as XPath."""

from __future__ import annotations

from sightline_synthetics.compiling.xpath import compare, quote

_TEXT_INPUT = "input[not(@type) or @type='text' or @type='email' or @type='tel' or @type='url' or @type='password']"
_NATIVE = {
    "article": ("article",),
    "banner": ("header",),
    "button": ("button", "input[@type='submit' or @type='button' or @type='reset' or @type='image']"),
    "cell": ("td",),
    "checkbox": ("input[@type='checkbox']",),
    "columnheader": ("th",),
    "combobox": ("select", "input[@list]"),
    "complementary": ("aside",),
    "contentinfo": ("footer",),
    "dialog": ("dialog",),
    "form": ("form",),
    "group": ("fieldset", "details"),
    "heading": ("*[self::h1 or self::h2 or self::h3 or self::h4 or self::h5 or self::h6]",),
    "img": ("img",),
    "link": ("a[@href]",),
    "list": ("ul", "ol"),
    "listbox": ("select",),
    "listitem": ("li",),
    "main": ("main",),
    "navigation": ("nav",),
    "option": ("option",),
    "paragraph": ("p",),
    "progressbar": ("progress",),
    "radio": ("input[@type='radio']",),
    "region": ("section",),
    "row": ("tr",),
    "rowheader": ("th[@scope='row']",),
    "searchbox": ("input[@type='search']",),
    "slider": ("input[@type='range']",),
    "spinbutton": ("input[@type='number']",),
    "status": ("output",),
    "table": ("table",),
    "textbox": (_TEXT_INPUT, "textarea"),
}
FIELD = "*[self::input or self::textarea or self::select]"


def list_elements(role: str, level: str = "") -> list[str]:
    """Return a step for each kind of element with a role. The last one matches all kinds."""
    kinds = [f"h{level}"] if role == "heading" and level else list(_NATIVE.get(role, ()))
    kinds.append(f"*[@role={quote(role)}]" + (f"[@aria-level={quote(level)}]" if level else ""))
    return [*kinds, "*[" + " or ".join(f"self::{kind}" for kind in kinds) + "]"] if len(kinds) > 1 else kinds


def list_labels(text: str, *, exact: bool, fold: bool) -> list[str]:
    """Return a condition for each way in which an element can have a label."""
    has_text = compare(".", text, exact=exact, fold=fold)
    return [
        compare("@aria-label", text, exact=exact, fold=fold),
        f"ancestor::label[{has_text}]",
        f"@id=//label[{has_text}]/@for",
        f"@aria-labelledby=//*[{has_text}]/@id",
    ]


def list_names(text: str, *, exact: bool, fold: bool) -> list[str]:
    """Return a condition for each way in which an element can have an accessible name."""
    sources = ("@value", "@alt", ".//img/@alt", "@title", "@placeholder", "caption", "legend")
    return [
        compare(".", text, exact=exact, fold=fold),
        *list_labels(text, exact=exact, fold=fold),
        *(compare(source, text, exact=exact, fold=fold) for source in sources),
    ]
