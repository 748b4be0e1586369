"""Runs Sloth's commands, with the same output and exit codes."""

import os
import sys
from collections.abc import Callable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import TextIO

from sightline_core.outputs import log
from sightline_slo.sloth.command.flags import UsageError, Values, parse, usage
from sightline_slo.sloth.command.settings import Settings, filters, version
from sightline_slo.sloth.model import SlothCrashError, SlothError
from sightline_slo.sloth.specs import paths
from sightline_slo.sloth.specs.spec_files import Source, SpecsToCheck, read_content

OK, FAILED, CRASHED = 0, 1, 2


def main(
    arguments: Sequence[str],
    out: TextIO | None = None,
    environment: Mapping[str, str] | None = None,
    report: Callable[[Values, dict[str, str]], None] | None = None,
) -> int:
    """Run Sloth's command line, and return its exit code.

    Args:
        arguments: the command line without the name of the program.
        out: replaces standard output.
        environment: replaces the environment variables of the process.
        report: called with the texts of specs that may have findings, by path.
    """
    out = out or sys.stdout
    environment = os.environ if environment is None else environment
    try:
        values = parse(arguments, environment)
    except UsageError as error:
        return _report_error(f"error: invalid command configuration: {error}")
    if values.help:
        out.write(usage())
        return OK
    to_check = SpecsToCheck()
    try:
        _run(values, out, environment, to_check)
    except SlothError as error:
        return _report_error(f'error: "{values.command}" command failed: {error}')
    except SlothCrashError as error:
        return _report_error(f"error: {error}", CRASHED)
    finally:
        if report is not None and to_check and not values.flags.get("no-log"):
            report(values, to_check)
        if report is not None and not values.flags.get("no-log"):
            sys.stderr.write(to_check.describe())
    return OK


def _run(values: Values, out: TextIO, environment: Mapping[str, str], to_check: SpecsToCheck) -> None:
    if values.command == "version":
        out.write(version(environment))
    elif values.command == "generate":
        from sightline_slo.sloth.command.generate import generate

        generate(values, out, environment, to_check)
    else:
        _validate(values, environment, to_check)


def _report_error(text: str, code: int = FAILED) -> int:
    sys.stderr.write(log.lines(text) + "\n")
    return code


def compile_as_sloth(
    specs: Sequence[str],
    out: str | None,
    *,
    include: Sequence[str] = (),
    exclude: Sequence[str] = (),
    report: Callable[[Values, dict[str, str]], None] | None = None,
) -> int:
    """Generate the rules of specs, into the directory `out` or to standard output.

    Returns:
        Sloth's exit code for the first spec that fails, after which it stops, or 0.
    """
    filters = [
        *(["--fs-include", "|".join(f"({pattern})" for pattern in include)] if include else []),
        *(["--fs-exclude", "|".join(f"({pattern})" for pattern in exclude)] if exclude else []),
    ]
    for spec in specs:
        # `--out -` is not possible, because kingpin reads a single dash as an empty value.
        target: list[str] = []
        if out is not None:
            Path(out).mkdir(parents=True, exist_ok=True)
            # `out` is a directory, but Sloth requires a file if the spec is one.
            target = ["--out", str(Path(out) / Path(spec).name) if Path(spec).is_file() else out]
        code = main(["generate", "--input", spec, *target, *filters], report=report)
        if code != OK:
            return code
    return OK if specs else FAILED


def _validate(values: Values, environment: Mapping[str, str], to_check: SpecsToCheck) -> None:
    """Check all specs below a path, and print their errors.

    Raises:
        SlothError: a spec has an error.
    """
    exclude, include = filters(values)
    spec_paths = paths.find_specs(values.texts["input"], exclude, include)
    settings = Settings.of(values, environment)
    first: dict[str, str] | None = None if values.flags.get("ignore-slo-duplicates") else {}
    failed = False
    for path in spec_paths:
        for message in _find_errors(Source(path, read_content(path), to_check), settings, first):
            failed = True
            if not values.flags.get("no-log"):
                sys.stderr.write(log.line(f"error: {path}: {message}") + "\n")
    if failed:
        raise SlothError("validation failed")


def _find_errors(source: Source, settings: Settings, first: dict[str, str] | None) -> Iterator[str]:
    """Yield the errors of a file. `first` has the file of each SLO so far; None if duplicates are allowed."""
    for document in source.documents():
        try:
            spec = source.load(document, settings)
            settings.generator.check(spec)
        except SlothError as error:
            yield f"invalid SLO: {error}"
            continue
        for slo in spec.slos if first is not None else ():
            if first is not None and slo.id in first:
                yield f"SLO duplicated: {slo.id} already exists in a file: {first[slo.id]}"
            elif first is not None:
                first[slo.id] = source.path
