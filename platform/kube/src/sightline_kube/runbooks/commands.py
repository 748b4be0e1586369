"""Checks the programs, sub-commands and options in the commands of a runbook."""

from collections.abc import Iterator
from typing import TYPE_CHECKING

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic, Span
from sightline_core.suggestions import did_you_mean, suggestion
from sightline_kube.runbooks.allowed_programs import PROGRAMS
from sightline_kube.runbooks.shell import HIDDEN, Command, Unreadable, read_script
from sightline_kube.runbooks.sightline_commands import OWN, wrong_call

if TYPE_CHECKING:
    from sightline_kube.runbooks.markdown import Block

UNREADABLE = Code(
    "RUN002",
    "invalid shell command",
    "A command has quotes or brackets that are not closed.",
    fix="Close them. Write placeholders as `<name>` or `$NAME`.",
)
NO_PROGRAM = Code(
    "RUN003",
    "unknown program",
    "The command calls a program that is not in the list of known programs. It may be misspelt, or "
    "missing on the machine of the person on call.",
    fix="Use a known program, or add it to `sightline_kube.runbooks.allowed_programs`.",
)
NO_VERB = Code(
    "RUN004",
    "unknown sub-command or option",
    "The program has no such sub-command or option.",
    fix="Use the one that the finding suggests.",
)

_WRAPPERS = {"watch": ("-n", "--interval"), "timeout": ("-k", "-s"), "xargs": ("-n", "-I", "-P", "-L"), "env": ()}
"""Programs that run another one, and their options with a value."""


def check_script(block: Block) -> Iterator[Diagnostic]:
    """Yield the findings of a code block; only scripts have any."""
    for parsed in read_script(block):
        if isinstance(parsed, Unreadable):
            yield Diagnostic.error(
                UNREADABLE, f"invalid shell command: {parsed.why}", parsed.span, "close the quotes or brackets"
            )
        else:
            yield from _check(parsed)


def _check(call: Command) -> Iterator[Diagnostic]:
    name, words = call.words[0].rpartition("/")[2], call.words[1:]
    if HIDDEN in name or name.startswith("$"):
        return
    if name == OWN:
        if wrong := wrong_call(words):
            yield Diagnostic.error(NO_VERB, wrong.message, call.span, wrong.help)
        return
    program = PROGRAMS.get(name)
    if program is None:
        hint = suggestion(
            name, (*PROGRAMS, OWN), "use a program of sightline_kube.runbooks.allowed_programs, or add it there"
        )
        yield Diagnostic.error(NO_PROGRAM, f"unknown program {name}", call.span, hint)
        return
    if program.verbs:
        yield from _verb(name, words, call.span)
    inner = _inner(name, words)
    if inner:
        yield from _check(Command(inner, call.span))


def _verb(name: str, words: tuple[str, ...], span: Span) -> Iterator[Diagnostic]:
    program = PROGRAMS[name]
    verbs, path, skip = program.verbs, name, False
    for word in words:
        if skip or word.startswith("-"):
            skip = not skip and word in program.valued
            continue
        if HIDDEN in word or word.startswith("$"):
            return
        if word not in verbs:
            near = did_you_mean(word, verbs)
            hint = f"did you mean `{path} {near}`?" if near else f"available: {', '.join(sorted(verbs))}"
            yield Diagnostic.error(NO_VERB, f"unknown sub-command `{path} {word}`", span, hint)
            return
        verbs, path = verbs[word], f"{path} {word}"
        if not verbs:
            return
    if not any(word in {"-h", "-help", "--help", "-version", "--version"} for word in words):
        yield Diagnostic.error(
            NO_VERB, f"`{path}` requires a sub-command", span, f"available: {', '.join(sorted(verbs))}"
        )


def _inner(name: str, words: tuple[str, ...]) -> tuple[str, ...]:
    """Return the command that another one runs, such as `kubectl exec … -- command` or `watch command`."""
    if name == "kubectl" and "--" in words:
        return words[words.index("--") + 1 :]
    if name not in _WRAPPERS:
        return ()
    skip = False
    for index, word in enumerate(words):
        if skip or word.startswith("-") or "=" in word or word[:1].isdigit():
            skip = not skip and word in _WRAPPERS[name]
        else:
            return words[index:] if " " not in word else tuple(word.split())
    return ()
