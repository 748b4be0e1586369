"""Writes XPath 1.0: literals, comparisons of text, and simple CSS selectors."""

import re

_CSS_TOKEN = re.compile(
    r"""(?P<tag>[a-zA-Z][\w-]*|\*)
    |\#(?P<id>[\w-]+)
    |\.(?P<class>[\w-]+)
    |\[(?P<name>[\w-]+)(?:(?P<operator>[*^]?=)(?:"(?P<double>[^"\\]*)"|'(?P<single>[^'\\]*)'|(?P<bare>[\w-]+)))?\]
    |(?P<combinator>\s*>\s*|\s+)""",
    re.VERBOSE,
)


def quote(text: str) -> str:
    """Return an expression for a text. XPath 1.0 has no escapes."""
    if "'" not in text:
        return f"'{text}'"
    if '"' not in text:
        return f'"{text}"'
    return "concat(" + ', "\'", '.join(f"'{part}'" for part in text.split("'")) + ")"


def compare(subject: str, text: str, *, exact: bool, fold: bool = False) -> str:
    """Return a condition: `subject` is the text, or contains it; with `fold`, in any case."""
    value, text = f"normalize-space({subject})", " ".join(text.split())
    if exact:
        return f"{value}={quote(text)}"
    if fold:
        text = text.lower()
        letters = "".join(sorted({char for char in text if char.upper() != char and len(char.upper()) == 1}))
        value = f"translate({value}, {quote(letters.upper())}, {quote(letters)})"
    return f"contains({value}, {quote(text)})"


def convert_css(selector: str) -> str | None:
    """Return the XPath of a selector of tags, IDs, classes, attributes and descendants; None for any other."""
    path, position, selector = "//*", 0, selector.strip()
    while position < len(selector):
        token = _CSS_TOKEN.match(selector, position)
        if token is None or (token["tag"] and not path.endswith("*")):
            return None
        position = token.end()
        if token["tag"]:
            path = path[:-1] + token["tag"].lower()
        elif token["combinator"]:
            path += "/*" if ">" in token["combinator"] else "//*"
        else:
            path += f"[{_convert_condition(token)}]"
    return path


def _convert_condition(token: re.Match[str]) -> str:
    if token["id"]:
        return f"@id={quote(token['id'])}"
    if token["class"]:
        return f"contains(concat(' ', normalize-space(@class), ' '), ' {token['class']} ')"
    name, value = f"@{token['name']}", quote(token["double"] or token["single"] or token["bare"] or "")
    forms = {None: name, "=": f"{name}={value}", "*=": f"contains({name}, {value})"}
    return forms.get(token["operator"], f"starts-with({name}, {value})")
