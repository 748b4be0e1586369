"""`generate`: writes the rules of a spec to a file or standard output, and those of a directory to a directory."""

import os
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import TYPE_CHECKING, TextIO

from sightline_core import atomic_files
from sightline_slo.files.staged_files import Staging
from sightline_slo.sloth.command.settings import Settings, filters, version
from sightline_slo.sloth.model import Group, Result, SlothError, Spec
from sightline_slo.sloth.output import rule_files
from sightline_slo.sloth.plugins import PROMETHEUS_RULE
from sightline_slo.sloth.specs import paths
from sightline_slo.sloth.specs.spec_files import Source, SpecsToCheck, is_directory, read_content

if TYPE_CHECKING:
    from sightline_slo.sloth.command.flags import Values


def generate(values: Values, out: TextIO, environment: Mapping[str, str], to_check: SpecsToCheck) -> None:
    """Write the rules of a spec, or of a directory of specs.

    Raises:
        SlothError: a spec has an error, or a file cannot be written. No file is written then.
    """
    source, target = values.texts.get("input", ""), values.texts["out"]
    if is_directory(source):
        _check_directories(source, target)
        _directory(_Writer(values, environment, to_check), source, target)
        return
    content = read_content(source)
    if target != "-" and (not Path(target).parent.is_dir() or Path(target).is_dir()):
        raise SlothError(f"could not create out file: open {target}: no such file or directory, or a directory")
    documents = _Writer(values, environment, to_check).documents(source, content)
    if target == "-":
        out.writelines(documents)
        return
    if not atomic_files.write_text(Path(target), "".join(documents)):
        # Build tools such as make compare timestamps: the rules must be newer than the spec.
        Path(target).touch()


def _check_directories(source: str, target: str) -> None:
    if not is_directory(target):
        raise SlothError(f'the path "{target}" is not a directory, however input is a directory')
    if os.path.abspath(source) == os.path.abspath(target):  # noqa: PTH100 - does not follow links, as in Go
        raise SlothError(f"input and output can't be the same directory: {source}")


def _directory(writer: _Writer, source: str, out: str) -> None:
    spec_paths = paths.find_specs(source, *filters(writer.values))
    with Staging(Path(out)) as staging:
        for path in spec_paths:
            staging.add(Path(paths.output_path(path, source, out)), "".join(writer.documents(path, read_content(path))))
        staging.move()


class _Writer:
    """Generates the text of rule files."""

    def __init__(self, values: Values, environment: Mapping[str, str], to_check: SpecsToCheck) -> None:
        self.values = values
        self.to_check = to_check
        self.settings = Settings.of(values, environment)
        self._head = rule_files.DISCLAIMER.format(version=version(environment))

    def documents(self, path: str, content: bytes) -> Iterator[str]:
        """Yield the rules of each document in a file.

        Raises:
            SlothError: a document has an error; the rules of earlier ones were yielded.
        """
        source = Source(path, content, self.to_check)
        for document in source.documents():
            try:
                spec = source.load(document, self.settings)
                results = self.settings.generator.generate(spec)
            except SlothError as error:
                raise SlothError(f"could not generate SLOs: {error} ({path})") from error
            for result in results:
                self._disable(result)
            try:
                yield from self._format(spec, results)
            except SlothError as error:
                raise SlothError(f"could not store SLOs: {error} ({path})") from error

    def _disable(self, result: Result) -> None:
        if self.values.flags.get("disable-alerts"):
            result.rules.alerts = Group()
        if self.values.flags.get("disable-recordings"):
            result.rules.sli, result.rules.metadata = Group(), Group()

    def _format(self, spec: Spec, results: list[Result]) -> Iterator[str]:
        if spec.kubernetes is None:
            rules = rule_files.rule_file(results)
            if rules is None:
                raise SlothError("0 SLO Prometheus rules generated")
            yield self._head + rules
            return
        plugin = self.values.texts["k8s-transform-plugin-id"]
        if plugin == PROMETHEUS_RULE:
            yield self._head + rule_files.prometheus_rule(spec.kubernetes, results)
            return
        from sightline_slo.sloth.output.rule_files import format_object

        for manifest in self.settings.repository.transform(plugin)(spec.kubernetes, results):
            yield self._head + format_object(manifest)
