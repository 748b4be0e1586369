"""Reads the images and the commands of a Dockerfile, as https://docs.docker.com/reference/dockerfile/ defines them."""

import json
import re
import shlex
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import takewhile
from posixpath import basename

from sightline_compliance.collectors.development.accepted_problems import match

_HEREDOC = re.compile(r"(?<!\S)\d*<<-? ?[\"']?([A-Za-z_][\w.-]*)[\"']?")
_READS_SCRIPT = re.compile(r"^\s*$|(?:^|[\s/|])(?:(?:ba|z|da|k|a)?sh|pwsh)(?:\s|$)")
_OTHER_LANGUAGE = re.compile(r"#!(?!.*sh\b)")
_VARIABLE = re.compile(r"\$(?:\{(\w+)(?::?-([^}]{0,1000}+))?\}|(\w+))")
_ASSIGNMENT = re.compile(r"""\b(\w++)=("[^"]*"|'[^']*'|\S*)""")
_MAX_VALUE_LENGTH = 1000


@dataclass(frozen=True, slots=True)
class Instruction:
    """An instruction without `ONBUILD`, with its leading `--` options, its other words and its here-documents."""

    line: int
    name: str
    options: tuple[str, ...]
    words: tuple[str, ...]
    documents: str


def list_instructions(text: str) -> Iterator[Instruction]:
    """Yield the instructions, with continued lines joined. The words of the exec form are quoted for a shell."""
    escape = "`" if re.match(r"(#.*\n){0,3}#\s*escape\s*=\s*`", text, re.IGNORECASE) else "\\"
    lines = [line.strip() for line in [*text.split("\n"), "END"]]
    words: list[str] = []
    start = 0
    end = 0
    for number, line in enumerate(lines, 1):
        if number <= end or not line or line.startswith("#"):
            continue
        start = start if words else number
        words += line.removesuffix(escape).split()
        if not words or line.endswith(escape):
            continue
        name, *rest = words[1:] if words[1:] and words[0].upper() == "ONBUILD" else words
        end = number
        for delimiter in _HEREDOC.findall(" ".join(rest)):
            # Without its closing line, it is something else, such as a shift.
            if delimiter in lines[end:]:
                end = lines.index(delimiter, end) + 1
        options = tuple(takewhile(lambda word: word.startswith("--"), rest))
        yield Instruction(start, name.upper(), options, _read_words(rest[len(options) :]), "\n".join(lines[number:end]))
        words = []


def _read_words(words: list[str]) -> tuple[str, ...]:
    try:
        listed = json.loads(" ".join(words))
    except ValueError, RecursionError:
        return tuple(words)
    return tuple(shlex.quote(str(word)) for word in listed) if isinstance(listed, list) else tuple(words)


def _resolve(text: str, values: Mapping[str, str]) -> str:
    return _VARIABLE.sub(lambda use: (values.get(use[1] or use[3]) or use[2] or use[0])[:_MAX_VALUE_LENGTH], text)


def _read_variables(instruction: Instruction, values: Mapping[str, str]) -> dict[str, str]:
    text = " ".join(instruction.words)
    if instruction.name == "ENV":
        text = re.sub(r"^(\w+) (.*)", r"\1='\2'", text)
    return {name: _resolve(value.strip("\"'"), values) for name, value in _ASSIGNMENT.findall(text)}


def list_images(instructions: Sequence[Instruction]) -> Iterator[tuple[int, str]]:
    """Yield the line and the name of each image that is not a stage, with the defaults of arguments."""
    arguments: dict[str, str] = {}
    stages: set[str] = set()
    for instruction in instructions:
        if instruction.name == "ARG" and not stages:
            arguments |= _read_variables(instruction, arguments)
        used = re.findall(r"[-,=]from=([^, ]+)", " ".join(instruction.options))
        for word in instruction.words[:1] if instruction.name == "FROM" else used:
            image = _resolve(word.strip("\"'"), arguments)
            # A name such as `build-$TARGETARCH` chooses among stages.
            chosen = _VARIABLE.sub("*", image).lower()
            if not image.isdigit() and not (chosen.strip("*") and any(match(stage, chosen) for stage in stages)):
                yield instruction.line, image
        if instruction.name == "FROM":
            stages |= {"", *(word.lower() for word in instruction.words[2:3])}


def list_scripts(instructions: Sequence[Instruction]) -> Iterator[tuple[int, str]]:
    """Yield the line and the shell script of each `RUN`. An `ADD` without a checksum counts as a download by curl."""
    values: dict[str, str] = {}
    for instruction in instructions:
        command = _resolve(" ".join(instruction.words), values)
        options = " ".join(instruction.options)
        if instruction.name in {"ARG", "ENV"}:
            values |= _read_variables(instruction, values)
        elif instruction.name == "RUN":
            if _READS_SCRIPT.search(_HEREDOC.sub("", command)) and not _OTHER_LANGUAGE.match(instruction.documents):
                command += f"\n{_resolve(instruction.documents, values)}"
            yield instruction.line, command
        elif instruction.name == "ADD" and re.search(r"https?://", command) and "--checksum=" not in options:
            sources, _, target = command.rpartition(" ")
            modes = "".join(f"; chmod {mode} {target} {sources}" for mode in re.findall(r"--chmod=(\S+)", options))
            yield instruction.line, f"curl -o {target} {sources}{modes}"


def find_origin(instructions: Sequence[Instruction], path: str) -> str:
    """Return the name in the build context of a file in the image; only its last part if no `COPY` names the file."""
    for instruction in reversed(instructions):
        if instruction.name in {"COPY", "ADD"}:
            for source in instruction.words[:-1]:
                if basename(path) in {basename(source), basename(instruction.words[-1])}:
                    return source
    return basename(path)
