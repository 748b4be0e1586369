"""Translates a Playwright selector to CSS selectors and XPaths that may mean the same.

They are only candidates: ARIA roles and names depend on more than XPath can see. `locators` tries them in the page.
"""

import itertools
import json
import re
from dataclasses import dataclass

from sightline_synthetics.datadog_tests.xpath import compare, convert_css, quote

MAX_CANDIDATES = 500
_STRING = r'"(?:[^"\\]|\\.)*"'
_PART = re.compile(rf"""(?:\\.|{_STRING}|'(?:[^'\\]|\\.)*'|(?! >> ).)+""", re.DOTALL)
_ENGINE = re.compile(r"([a-z][\w:-]*)=(.*)", re.DOTALL)
_TEXT = re.compile(rf"({_STRING})([is]?)", re.DOTALL)
_ATTRIBUTE = re.compile(rf"\[([\w-]+)=(?:({_STRING})([is]?)|(\w+))\]", re.DOTALL)
_ROLE = re.compile(rf"([a-z]+)((?:{_ATTRIBUTE.pattern})*)", re.DOTALL)
_SHOWN = "body//*[not(self::script or self::style)]"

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
_FIELD = "*[self::input or self::textarea or self::select]"


@dataclass(frozen=True, slots=True)
class Candidate:
    """A locator as Datadog takes it; `type` is `css` or `xpath`."""

    type: str
    value: str


def split_selector(selector: str) -> list[tuple[str, str]]:
    """Return the engine and the text of each part of a selector."""
    parts, position = [], 0
    while match := _PART.match(selector, position):
        position, text = match.end() + len(" >> "), match[0].strip()
        if named := _ENGINE.fullmatch(text):
            parts.append((named[1].removeprefix("internal:"), named[2]))
        else:
            parts.append(("xpath" if re.match(r"\(*//|\.\.", text) else "css", text))
    return [part for part in parts if part[0] != "describe"]


def list_texts(selector: str) -> list[str]:
    """Return what the journey wrote in a selector: names, texts, CSS and XPath."""
    texts = []
    for engine, body in split_selector(selector):
        if engine in {"has", "has-not", "and", "or", "chain"}:
            texts += list_texts(json.loads(body))
        elif engine in {"role", "attr", "testid"}:
            texts += [_unquote(string) for string in re.findall(_STRING, body)]
        elif engine not in {"nth", "visible", "control"}:
            texts.append(_unquote(match[1]) if (match := _TEXT.fullmatch(body)) else body)
    return texts


def list_candidates(selector: str) -> list[Candidate]:
    """Return the candidates, simplest first. The last one is the widest; there are none for a regular expression."""
    parts = split_selector(selector)
    css = [_convert_to_css(engine, body) for engine, body in parts]
    candidates = []
    if all(css):
        joined = " ".join(f":is({part})" if "," in part and len(css) > 1 else part for part in css)
        candidates.append(Candidate("css", joined))
    choices = [_list_steps(engine, body) for engine, body in parts]
    if all(choices):
        chains = [*itertools.islice(itertools.product(*choices), MAX_CANDIDATES), [steps[-1] for steps in choices]]
        candidates += [Candidate("xpath", _join(list(chain))) for chain in chains]
    return candidates


def _convert_to_css(engine: str, body: str) -> str:
    if engine == "testid" and (match := _ATTRIBUTE.fullmatch(body)) and match[2]:
        return f"[{match[1]}={match[2]}]"
    if engine in {"id", "data-testid", "data-test-id", "data-test"}:
        return f"[{engine}={json.dumps(body, ensure_ascii=False)}]"
    return body if engine == "css" else ""


def _join(steps: list[str]) -> str:
    path = ""
    for step in steps:
        if step.startswith("#"):
            path = f"({path})[{step[1:]}]"
        else:
            path += _make_relative(step) if path else step
    return path


def _make_relative(path: str) -> str:
    # Within an element, Playwright finds a text in that element too.
    return re.sub(r"^//body//", "/descendant-or-self::", path)


def _list_steps(engine: str, body: str) -> list[str]:  # noqa: PLR0911 - one for each engine
    """Return the ways to continue a path: `//step`, `[condition]` or `#position`."""
    if engine == "nth":
        index = int(body)
        return [f"#{index + 1}" if index >= 0 else "#last()" + (str(index + 1) if index < -1 else "")]
    if engine == "xpath":
        return [body.removeprefix(".") if re.match(r"\(|/|\./", body) else f"/{body}"]
    if engine == "role":
        return _list_role_steps(body)
    if engine in {"attr", "testid"}:
        return _list_attribute_steps(body)
    if engine in {"has", "has-not"}:
        return _list_inner_steps(engine, body)
    if engine in {"text", "label", "has-text", "has-not-text"}:
        return _list_text_steps(engine, body)
    css = _convert_to_css(engine, body)
    return [path] if css and (path := convert_css(css)) else []


def _list_inner_steps(engine: str, body: str) -> list[str]:
    inner = [candidate.value for candidate in list_candidates(json.loads(body)) if candidate.type == "xpath"]
    paths = ["." + _make_relative(path) for path in inner if path.startswith("//")]
    return [f"[{path}]" if engine == "has" else f"[not({path})]" for path in paths]


def _list_role_steps(body: str) -> list[str]:
    match = _ROLE.fullmatch(body)
    options = {option[1]: option for option in _ATTRIBUTE.finditer(match[2])} if match else {}
    if match is None or options.keys() - {"name", "level"}:
        return []
    elements = _list_elements(match[1], options["level"][4] if "level" in options else "")
    if "name" not in options:
        return [f"//{element}" for element in elements]
    text, exact = _unquote(options["name"][2] or options["name"][4]), options["name"][3] == "s"
    steps = []
    for fold in _list_folds(exact=exact):
        names = _list_names(text, exact=exact, fold=fold)
        steps += [f"//{element}[{name}]" for element in elements for name in [*names, " or ".join(names)]]
    return steps


def _list_attribute_steps(body: str) -> list[str]:
    match = _ATTRIBUTE.fullmatch(body)
    if match is None or not match[2]:
        return []
    name, text = f"@{match[1]}", _unquote(match[2])
    if match[3] == "s":
        return [f"//*[{name}={quote(text)}]"]
    return [f"//*[{compare(name, text, exact=False, fold=fold)}]" for fold in (False, True)]


def _list_text_steps(engine: str, body: str) -> list[str]:
    if body.startswith("/"):
        return []
    match = _TEXT.fullmatch(body)
    text, exact = (_unquote(match[1]), match[2] != "i") if match else (body, False)
    steps = []
    for fold in _list_folds(exact=exact):
        has_text = compare(".", text, exact=exact, fold=fold)
        if engine == "label":
            labels = _list_labels(text, exact=exact, fold=fold)
            steps += [f"//{_FIELD}[{label}]" for label in [*labels, " or ".join(labels)]]
            steps.append(f"//*[{labels[0]} or self::{_FIELD}[{' or '.join(labels[1:])}]]")
        elif engine == "text":
            steps.append(f"//{_SHOWN}[{has_text} and not(*[{has_text}])]")  # the innermost, as in Playwright
        else:
            steps.append(f"[{has_text}]" if engine == "has-text" else f"[not({has_text})]")
    return steps


def _list_folds(*, exact: bool) -> tuple[bool, ...]:
    return (False,) if exact else (False, True)


def _unquote(string: str) -> str:
    try:
        return str(json.loads(string, strict=False))
    except ValueError:  # the escapes of an attribute's value are those of CSS
        return re.sub(r"\\(.)", r"\1", string.strip('"'))


def _list_elements(role: str, level: str = "") -> list[str]:
    """Return a step for each kind of element with a role. The last one matches all kinds."""
    kinds = [f"h{level}"] if role == "heading" and level else list(_NATIVE.get(role, ()))
    kinds.append(f"*[@role={quote(role)}]" + (f"[@aria-level={quote(level)}]" if level else ""))
    return [*kinds, "*[" + " or ".join(f"self::{kind}" for kind in kinds) + "]"] if len(kinds) > 1 else kinds


def _list_labels(text: str, *, exact: bool, fold: bool) -> list[str]:
    """Return a condition for each way in which an element can have a label."""
    has_text = compare(".", text, exact=exact, fold=fold)
    return [
        compare("@aria-label", text, exact=exact, fold=fold),
        f"ancestor::label[{has_text}]",
        f"@id=//label[{has_text}]/@for",
        f"@aria-labelledby=//*[{has_text}]/@id",
    ]


def _list_names(text: str, *, exact: bool, fold: bool) -> list[str]:
    """Return a condition for each way in which an element can have an accessible name."""
    sources = ("@value", "@alt", ".//img/@alt", "@title", "@placeholder", "caption", "legend")
    return [
        compare(".", text, exact=exact, fold=fold),
        *_list_labels(text, exact=exact, fold=fold),
        *(compare(source, text, exact=exact, fold=fold) for source in sources),
    ]
