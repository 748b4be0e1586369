"""The codes of findings, with the explanations for `sightline rule CODE` and `docs/checks`."""

import ast
import pkgutil
import re
from collections.abc import Iterator
from importlib.util import find_spec
from pathlib import Path
from typing import Self


class Code(str):
    """The code of a finding: a string with an explanation.

    Args:
        code: the letters of its family and three digits.
        summary: the finding in a few words.
        explanation: what is wrong, and why it matters.
        fix: what to do.
    """

    __slots__ = ("explanation", "fix", "summary")
    summary: str
    explanation: str
    fix: str

    def __new__(cls, code: str, summary: str, explanation: str, *, fix: str) -> Self:
        """Create the string and add the explanation."""
        declared = super().__new__(cls, code)
        declared.summary, declared.explanation, declared.fix = summary, explanation, fix
        return declared

    def __getnewargs_ex__(self) -> tuple[tuple[str, str, str], dict[str, str]]:
        """Return the arguments for copying and pickling."""
        return (str(self), self.summary, self.explanation), {"fix": self.fix}

    @property
    def help(self) -> str:
        """`fix` as the help of a finding: in lower case at the start, and without a full stop."""
        return self.fix[0].lower() + self.fix[1:].removesuffix(".")

    @property
    def family(self) -> str:
        """The letters before the number."""
        return self.rstrip("0123456789")


_DECLARING = ("Code", "rule", "control")
"""The functions that declare codes: this class, and the decorators of rules."""


def find(code: str = "") -> dict[str, Code]:
    """Return the codes of all installed packages, or only the given one.

    They are read from the source, because importing all rules takes seconds and needs all extras.
    """
    wanted = re.compile(rf'\b(?:{"|".join(_DECLARING)})\(\s*"{re.escape(code)}')
    codes = {declared: declared for file in _files() for declared in _declared(file, wanted) if code in {"", declared}}
    return dict(sorted(codes.items()))


def _files() -> Iterator[Path]:
    for package in pkgutil.iter_modules():
        if package.name.startswith("sightline_") and (spec := find_spec(package.name)) is not None:
            for folder in spec.submodule_search_locations or ():
                yield from Path(folder).rglob("*.py")


def _declared(file: Path, wanted: re.Pattern[str]) -> Iterator[Code]:
    text = file.read_text(encoding="utf-8")
    if not wanted.search(text):
        return
    for node in ast.walk(ast.parse(text)):
        if (
            isinstance(node, ast.Call)
            and isinstance(node.func, ast.Name)
            and node.func.id in _DECLARING
            and isinstance(node.args[0], ast.Constant)
        ):
            code, summary, explanation = (ast.literal_eval(argument) for argument in node.args)
            fix = next(ast.literal_eval(keyword.value) for keyword in node.keywords if keyword.arg == "fix")
            yield Code(code, summary, explanation, fix=fix)
