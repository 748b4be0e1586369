"""Go templates, which Prometheus fills in labels and annotations of alerting rules.

A single one that does not parse makes Prometheus refuse the whole file. The syntax is that of text/template
(https://pkg.go.dev/text/template), the functions those of
https://prometheus.io/docs/prometheus/latest/configuration/template_reference/.
"""

import re
from dataclasses import dataclass, field
from functools import lru_cache

FUNCTIONS = frozenset({
    "and", "call", "eq", "ge", "gt", "html", "index", "js", "le", "len", "lt", "ne", "not", "or", "print",
    "printf", "println", "slice", "urlquery", "args", "externalURL", "first", "graphLink", "humanize",
    "humanize1024", "humanizeDuration", "humanizePercentage", "humanizeTimestamp", "label", "match", "now",
    "parseDuration", "pathPrefix", "query", "reReplaceAll", "safeHtml", "sortByLabel", "stripDomain",
    "stripPort", "strvalue", "tableLink", "title", "tmpl", "toDuration", "toLower", "toTime", "toUpper",
    "urlQueryEscape", "value",
})  # fmt: skip
_VARIABLES = frozenset({"$", "$labels", "$externalLabels", "$externalURL", "$value"})
_VALUES = frozenset({".", "true", "false", "nil"})
_COMMENT = re.compile(r"(- )?/\*.*?\*/( -)?\}\}", re.DOTALL)
_TOKEN = re.compile(
    r"""(?P<space>\s+)|(?P<text>"(?:[^"\\\n]|\\.)*"|`[^`]*`|'(?:[^'\\\n]|\\.)+')"""
    r"""|(?P<number>[-+]?(?:0[xXbBoO][0-9a-fA-F_]+|(?:[0-9][0-9_]*\.?[0-9_]*|\.[0-9]+)(?:[eE][-+]?[0-9]+)?)i?(?![\w.]))"""
    r"""|(?P<variable>\$\w*)|(?P<field>\.\w+)|(?P<word>\w+)|(?P<sign>:=|[.|(),=])"""
)
_OPENING = frozenset({"if", "range", "with", "block", "define"})
_END = re.compile(r"( -)?\}\}")


def escape_template(text: str) -> str:
    """Return a text so that a template shows it as it is."""
    return text.replace("{{", '{{"{{"}}')


@lru_cache(maxsize=4096)
def find_template_error(template: str) -> str | None:
    """Return why Prometheus would refuse a template, or None."""
    if "{{" not in template:
        return None
    try:
        _Reader(template).read()
    except _TemplateError as error:
        return str(error)
    return None


class _TemplateError(Exception):
    pass


_Token = tuple[str, str]


@dataclass(slots=True)
class _Reader:
    template: str
    blocks: list[tuple[str, set[str]]] = field(default_factory=list)
    variables: set[str] = field(default_factory=lambda: set(_VARIABLES))

    def read(self) -> None:
        at = 0
        while (start := self.template.find("{{", at)) >= 0:
            comment = _COMMENT.match(self.template, start + 2)
            if comment is not None:
                at = comment.end()
                continue
            tokens, at = self._tokens(start + 2)
            self._action(tokens)
        if self.blocks:
            raise _TemplateError(f"`{{{{{self.blocks[-1][0]}}}}}` without `{{{{end}}}}`")

    def _tokens(self, at: int) -> tuple[list[_Token], int]:
        """Return the tokens of an action, and where the text after it begins."""
        if re.compile(r"-\s").match(self.template, at):
            at += 1
        tokens: list[_Token] = []
        while True:
            end = _END.match(self.template, at)
            if end is not None:
                return tokens, end.end()
            match = _TOKEN.match(self.template, at)
            if match is None:
                rest = self.template[at : at + 1]
                raise _TemplateError(f"unexpected `{rest}` in an action" if rest else "`{{` without `}}`")
            if match.lastgroup != "space":
                tokens.append((str(match.lastgroup), match[0]))
            elif _END.match(self.template, match.end()) is None and tokens:
                tokens.append(("space", " "))
            at = match.end()

    def _action(self, tokens: list[_Token]) -> None:
        kind, word = tokens[0] if tokens else ("", "")
        rest = _strip(tokens[1:])
        if kind != "word" or word not in {*_OPENING, "else", "end", "break", "continue", "template"}:
            self._pipeline(_strip(tokens))
        elif word == "end":
            if not self.blocks or rest:
                raise _TemplateError("unexpected `{{end}}`")
            self.variables = self.blocks.pop()[1]
        elif word == "else":
            self._else(rest)
        elif word in {"break", "continue"}:
            if rest or all(name != "range" for name, _ in self.blocks):
                raise _TemplateError(f"`{{{{{word}}}}}` outside of `{{{{range}}}}`")
        else:
            if word in _OPENING:
                self.blocks.append((word, set(self.variables)))
            if word in {"template", "define", "block"}:
                self._named(word, rest)
            else:
                self._pipeline(rest, several=word == "range")

    def _else(self, rest: list[_Token]) -> None:
        name = self.blocks[-1][0] if self.blocks else ""
        if name not in {"if", "range", "with"}:
            raise _TemplateError("unexpected `{{else}}`")
        self.variables = set(self.blocks[-1][1])
        if not rest:
            self.blocks[-1] = (f"{name} … else", self.blocks[-1][1])
        elif rest[0] == ("word", name) and name != "range":
            self._pipeline(_strip(rest[1:]))
        else:
            raise _TemplateError(f"unexpected `{rest[0][1]}` after `else`")

    def _named(self, word: str, rest: list[_Token]) -> None:
        if not rest or rest[0][0] != "text":
            raise _TemplateError(f"`{word}` requires a name in quotes")
        if more := _strip(rest[1:]):
            self._pipeline(more)
        elif word == "block":
            raise _TemplateError("`block` requires a value")

    def _pipeline(self, tokens: list[_Token], *, several: bool = False) -> None:
        """Check a pipeline, after the variables that it may set."""
        signs = [index for index, token in enumerate(tokens) if token in {("sign", ":="), ("sign", "=")}]
        if signs:
            names = [token for token in tokens[: signs[0]] if token[0] != "space" and token != ("sign", ",")]
            if not names or len(names) > 1 + several or any(kind != "variable" for kind, _ in names):
                raise _TemplateError(f"unexpected `{tokens[signs[0]][1]}`")
            declared = {name for _, name in names}
            tokens = _strip(tokens[signs[0] + 1 :])
        self._operands(tokens)
        if signs:
            self.variables |= declared

    def _operands(self, tokens: list[_Token]) -> None:
        depth, empty, first = 0, True, True
        for index, token in enumerate(tokens):
            match token:
                case ("space", _):
                    pass
                case ("sign", ")"):
                    depth -= 1
                    if depth < 0 or empty:
                        raise _TemplateError("unexpected `)`")
                case ("sign", "("):
                    depth += 1
                    empty = first = True
                case ("sign", "|") if not empty:
                    empty, first = True, False
                case ("sign", sign) if sign != ".":
                    raise _TemplateError(f"unexpected `{sign}`")
                case _:
                    self._operand(token, tokens[index - 1] if index else ("space", " "), piped=empty and not first)
                    empty = False
        if empty and (not tokens or tokens[-1] != ("sign", "|")):  # Go accepts a `|` at the end
            raise _TemplateError("an action has no value")
        if depth:
            raise _TemplateError("`(` without `)`")

    def _operand(self, token: _Token, before: _Token, *, piped: bool) -> None:
        kind, text = token
        if piped and (kind in {"text", "number"} or text in _VALUES):
            raise _TemplateError(f"`{text}` after `|` is not a function")
        if kind == "word" and text not in FUNCTIONS and text not in _VALUES:
            raise _TemplateError(f"function `{text}` is not defined")
        if kind == "variable" and text not in self.variables:
            raise _TemplateError(f"undefined variable `{text}`")
        if kind != "field" and (before[0] not in {"space", "sign"} or before[1] in {".", ")"}):
            raise _TemplateError(f"unexpected `{text}`")


def _strip(tokens: list[_Token]) -> list[_Token]:
    return tokens[1:] if tokens and tokens[0][0] == "space" else tokens
