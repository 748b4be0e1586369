"""Turns the texts of one run into texts that are right for every run: constants and variables."""

import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING
from urllib.parse import unquote, urlsplit

from sightline_datadog.references import references
from sightline_synthetics.datadog_tests.model import UnsupportedError

if TYPE_CHECKING:
    from sightline_synthetics.datadog_tests.python_trace import Source

VARIABLE = re.compile(r"\{\{ ([A-Z0-9_]+) \}\}")
_WORD = re.compile(r"[^\W_]+")
_UUID = re.compile(r"[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[0-9a-f]{4}-[0-9a-f]{12}")


def name_variable(secret: str) -> str:
    """Return the global variable of a secret. Datadog takes three or more capitals, digits and `_`."""
    name = re.sub(r"[^A-Z0-9_]", "_", secret.upper())
    return name if len(name) >= 3 and name[0].isalpha() else f"SECRET_{name}"


def refer_to(variable: str) -> str:
    """Return the text for which Datadog puts in a variable."""
    return f"{{{{ {variable} }}}}"


def check_plain(text: str) -> None:
    """Raise UnsupportedError if Datadog or `sightline datadog` would replace a part of the text."""
    if re.search(r"\{\{.*\}\}", text, re.DOTALL) or references(text):
        raise UnsupportedError("the text has `{{ … }}` or `${…}`, which would be read as a variable")


@dataclass(frozen=True, slots=True)
class _Read:
    value: str
    extract: Callable[[str], None] | None


class Values:
    """Knows where the texts of a run come from.

    A text is constant if each of its words is written in the journey's source. What is neither constant nor a
    variable would be wrong in the next run, or might be derived from a secret; so it is refused.
    """

    def __init__(self, target: str, secrets: Mapping[str, str], sources: Sequence[Source]) -> None:
        self.target = target
        self.secrets: set[str] = set()
        """The global variables that texts refer to."""
        self.uuids: list[str] = []
        """The variables for which Datadog must make a UUID."""
        self._secrets = {value: name_variable(name) for name, value in secrets.items() if value}
        self._constants = {constant for source in sources for constant in source.constants}
        self._words = {word for text in self._constants for word in _list_words(text)} | {"true", "false", "null"}
        self._varying = sorted({name for source in sources for name in source.varying})
        self._reads: list[_Read] = []
        self._variables: dict[str, str] = {}

    def remember(self, value: str, extract: Callable[[str], None] | None = None) -> None:
        """Note a value that was read from the site. `extract` makes the test store it in the variable of a name."""
        if value.strip():
            self._reads.append(_Read(value.strip(), extract))

    def require(self, secret: str) -> str:
        """Return the reference to a global variable, for a value that must not be written."""
        self.secrets.add(name_variable(secret))
        return refer_to(name_variable(secret))

    def is_constant(self, text: str) -> bool:
        """Whether the journey's source has exactly this text."""
        return text in self._constants

    def has_secret(self, text: str) -> bool:
        """Whether the value of a secret is in a text."""
        return any(secret in VARIABLE.sub(" ", text) for secret in self._secrets)

    def fill(self, text: str, notes: list[str]) -> str:
        """Return the text with variables for secrets and for what was read; add to `notes` why that is not exact.

        Raises:
            UnsupportedError: the text cannot be made in the same way at Datadog.
        """
        check_plain(text)
        target = self.target.rstrip("/")
        if target and text.startswith(target) and "@" not in urlsplit(target).netloc:
            return target + self.fill(text[len(target) :], notes)
        filled = self._replace(text, self._secrets, whole_words=False)
        self.secrets.update(VARIABLE.findall(filled))
        if filled == text and self.is_constant(text):
            return text
        filled = self._fill_reads(filled, notes)
        if "uuid" in self._varying:
            filled = _UUID.sub(lambda match: self._fill_uuid(match[0]), filled)
        if not _list_words(VARIABLE.sub(" ", filled)) <= self._words:
            notes.append(self._explain_computed())
        return filled

    def hide(self, text: str) -> str:
        """Return a text for a name or a report, with the names of variables instead of their values."""
        hidden = self._replace(text, self._secrets, whole_words=False)
        if not self.is_constant(text):
            changing = {read.value: "READ" for read in self._reads if not _list_words(read.value) <= self._words}
            hidden = _UUID.sub("UUID", self._replace(hidden, changing | self._variables, whole_words=True))
        return VARIABLE.sub(r"\1", hidden)

    def _fill_reads(self, text: str, notes: list[str]) -> str:
        # The longest first, and of equal ones the latest.
        for read in sorted(self._reads, key=lambda read: len(read.value))[::-1]:
            is_also_written = _list_words(read.value) <= self._words and read.value != text.strip()
            if is_also_written or self._replace(text, {read.value: "X"}, whole_words=True) == text:
                continue
            if read.extract is None:
                raise UnsupportedError("it uses a value from the site that Datadog cannot extract in the same way")
            if read.value not in self._variables:
                variable = f"READ_{len(self._variables) - len(self.uuids) + 1}"
                read.extract(variable)
                self._variables[read.value] = variable
            variable = self._variables[read.value]
            text = self._replace(text, {read.value: variable}, whole_words=True)
            notes.append(f"a value equals one that was read before, and is taken to be that one: {variable}")
        return text

    def _fill_uuid(self, value: str) -> str:
        if any(value in constant for constant in self._constants):
            return value
        if value not in self._variables:
            self.uuids.append(f"UUID_{len(self.uuids) + 1}")
            self._variables[value] = self.uuids[-1]
        return refer_to(self._variables[value])

    def _explain_computed(self) -> str:
        if self._varying:
            raise UnsupportedError(
                f"Python computes a value, perhaps by `{self._varying[0]}`; use a constant, `visit.secret` or `uuid4()`"
            )
        if self._secrets or self._reads:
            origin = "a secret" if self._secrets else "what it read from the site"
            raise UnsupportedError(f"Python computes a value, perhaps from {origin}; use it unchanged, or a constant")
        return "Python computes a value; the test always uses that of this run"

    @staticmethod
    def _replace(text: str, variables: Mapping[str, str], *, whole_words: bool) -> str:
        """Replace values by their variables, in one pass and outside of the variables that the text has."""
        if not variables:
            return text
        values = "|".join(map(re.escape, sorted(variables, key=len, reverse=True)))
        pattern = rf"{VARIABLE.pattern}|" + (rf"(?<![^\W_])(?:{values})(?![^\W_])" if whole_words else values)
        return re.sub(pattern, lambda match: match[0] if match[1] else refer_to(variables[match[0]]), text)


def _list_words(text: str) -> set[str]:
    return set(_WORD.findall(unquote(text).lower()))
