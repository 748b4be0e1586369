"""Reads the files of specs, splits them into documents, and collects the specs that need warnings."""

import os
import re
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import TYPE_CHECKING

from sightline_core.files import read_bytes
from sightline_slo.promql.labels import LabelValues, find_label
from sightline_slo.promql.ratios import find_ratios, never_zero
from sightline_slo.promql.templates import find_template_error
from sightline_slo.promql.tree import find_whole_buckets, parse_query
from sightline_slo.sloth.model import Slo, SlothCrashError, SlothError, Spec, Windows
from sightline_slo.sloth.specs.loader import split

if TYPE_CHECKING:
    from sightline_slo.sloth.command.settings import Settings


_SUM = re.compile(r"\s*sum\s*\(\s*(?:rate|increase)\s*\([^()]*\)\s*\)\s*")


class SpecsToCheck(dict[str, str]):
    """The texts of specs that the strict reader should check, by path.

    `zero_totals` are the SLOs that can divide by 0, `overwritten` those whose series differ in a label of the rules.
    """

    def __init__(self) -> None:
        super().__init__()
        self.zero_totals: list[str] = []
        self.overwritten: list[tuple[str, str]] = []

    def add(self, spec: Spec) -> None:
        """Find such SLOs in a spec."""
        self.zero_totals += _find_zero_totals(spec)
        self.overwritten += _find_overwritten(spec)

    def describe(self) -> str:
        """Return the warnings about them."""
        warnings = "".join(
            f"warning[SLO037]: the rules of `{key}` set the label `{label}`, in which its series differ; Prometheus"
            " refuses them\n  = help: give the label of the rules another name, or use `sightline slo compile`\n"
            "  = see: sightline rule SLO037\n"
            for key, label in self.overwritten
        )
        return warnings + (_describe_zero_totals(self.zero_totals) if self.zero_totals else "")


def _find_zero_totals(spec: Spec) -> Iterator[str]:
    """Yield the IDs of the SLOs whose total query can return 0."""
    for slo in spec.slos:
        total = slo.events[1] if slo.events is not None else None
        # Parsing takes a third of the time, and nearly all queries are a sum of rates.
        if total is not None and (_SUM.fullmatch(total) or not never_zero(parse_query(total))):
            yield slo.id


def _find_overwritten(spec: Spec) -> Iterator[tuple[str, str]]:
    """Yield the ID of an SLO and each label that overwrites that of its series."""
    for slo in spec.slos:
        alerts = [alert for alert in (slo.page, slo.ticket) if not alert.disable]
        names = dict.fromkeys(slo.labels)
        names |= {name: None for alert in alerts for name, text in alert.labels.items() if "{{" not in text}
        for query in slo.events or (slo.raw or "",):
            if _SUM.fullmatch(query):
                continue
            parsed = parse_query(query)
            for name in [name for name in names if find_label(parsed, name) is LabelValues.DIFFERENT]:
                names.pop(name)
                yield slo.id, name


def _describe_zero_totals(ids: Sequence[str]) -> str:
    """Return one warning for all of them, as most specs are written like this."""
    which = f"`{ids[0]}`" if len(ids) == 1 else f"{len(ids)} SLOs, such as `{ids[0]}`,"
    return (
        f"warning[SLO034]: without traffic the error ratio of {which} is NaN, and so is the budget for a whole period\n"
        "  = help: write `(… > 0)` around the total query, or use `sightline slo compile`\n"
        "  = see: sightline rule SLO034\n"
    )


def read_content(path: str) -> bytes:
    """Return the content of a file.

    Raises:
        SlothError: the file cannot be read.
        SightlineError: it is too large.
    """
    try:
        return read_bytes(Path(path))
    except OSError as error:
        raise SlothError(f"could not open SLOs spec file: open {path}: {(error.strerror or '').lower()}") from error


def is_directory(path: str) -> bool:
    """Whether a path is a directory.

    Raises:
        SlothError: the path does not exist.
    """
    try:
        os.stat(path)  # noqa: PTH116 - `Path("")` would be the current directory
    except OSError as error:
        raise SlothError(f"stat {path}: {(error.strerror or '').lower()}") from error
    return os.path.isdir(path)  # noqa: PTH112 - as above


class Source:
    """A file of specs. If it needs a check by the strict reader, its text is added to `to_check`."""

    def __init__(self, path: str, content: bytes, to_check: SpecsToCheck) -> None:
        self.path = path
        self._to_check = to_check
        try:
            self.text: str | None = content.decode()
        except UnicodeDecodeError:
            self.text = None

    def documents(self) -> Iterator[str]:
        """Yield each document. A file that is not UTF-8 has one document, which `load` rejects."""
        yield from split(self.text) if self.text is not None else [""]

    def load(self, document: str, settings: Settings) -> Spec:
        """Return the SLOs of a document.

        Raises:
            SlothError: Sloth would reject the document.
            SlothCrashError: Sloth would crash.
        """
        if self.text is None:
            raise SlothError("yaml: invalid leading UTF-8 octet")
        try:
            spec = settings.loader.load(document)
        except SlothError, SlothCrashError:
            # The strict reader reports the error with its location.
            self._to_check[self.path] = self.text
            raise
        if spec.needs_check or _needs_report(spec, settings.catalogue):
            self._to_check[self.path] = self.text
        self._to_check.add(spec)
        return spec


def _needs_report(spec: Spec, catalogue: Mapping[int, Windows]) -> bool:
    """Whether the strict reader would report something that Sloth accepts."""
    alerted = spec.mode != "cli-gen-openslo"
    return any(
        _has_problem(slo, catalogue.get(slo.period_ms)) or (alerted and slo.page.disable and slo.ticket.disable)
        for slo in spec.slos
    )


def _has_problem(slo: Slo, windows: Windows | None) -> bool:
    """Whether an alert cannot fire, a label, template or bucket is wrong, or a `raw` query can divide by zero."""
    budget = 1 - slo.objective / 100
    if windows is None or budget <= 0 or windows.page_quick.factor * budget >= 1:
        return True
    if any(label.startswith("sloth_") for label in slo.labels):
        return True
    if any(find_whole_buckets(query) for query in (slo.raw, *(slo.events or ())) if query is not None):
        return True
    if slo.raw is not None and any(not never_zero(ratio.rhs) for ratio in find_ratios(slo.raw)):
        return True
    alerts = (slo.page, slo.ticket)
    texts = (text for alert in alerts for text in (*alert.labels.values(), *alert.annotations.values()))
    return any(find_template_error(text) for text in texts)
