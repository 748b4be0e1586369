"""Reads the evidence folder, and trusts only what verifies.

Each record lists the digests of its observations and of the record before it. So a change anywhere shows, except for
the removal of the newest or the oldest runs as a whole. An anchor, a digest that is kept elsewhere, shows the first.
"""

import base64
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from pathlib import Path
from typing import TYPE_CHECKING

from sightline_compliance.evidence import folder, model
from sightline_compliance.evidence.model import Observation, Run, SignedFile
from sightline_core.errors import SightlineError
from sightline_core.outputs.times import format_timestamp
from sightline_signing import dsse, intoto

if TYPE_CHECKING:
    from sightline_compliance.project_loader import Configuration
    from sightline_signing.signer import Verifier

CLOCK_SKEW = timedelta(minutes=5)


@dataclass(frozen=True, slots=True)
class Entry:
    """A place in the history.

    Attributes:
        number: The number of the run; the highest if several are missing.
        run: Its record; None if that is missing or does not verify, so that nobody knows what it observed.
        file: The file of that record.
        problem: Why it cannot be trusted. With a record, its time is wrong.
    """

    number: int
    run: Run | None = None
    file: SignedFile | None = None
    problem: str = ""


def read_history(configuration: Configuration, now: datetime, anchor: str = "") -> list[Entry]:
    """Return the runs, newest first. `anchor` is the digest of a run; without that run, none is trusted.

    Raises:
        SightlineError: The folder cannot be read.
    """
    entries: list[Entry] = []
    for number in reversed(folder.list_runs(configuration.evidence)):
        if entries and (last := entries[-1].number - 1) > number:
            missing = f"run {last} is" if last == number + 1 else f"runs {number + 1} to {last} are"
            entries.append(Entry(last, problem=f"{missing} missing"))
        entries.append(_read_entry(configuration, number, entries[-1].run if entries else None, now))
    problem = check_anchor(entries, anchor)
    return [Entry(0, problem=problem)] if problem else entries


def check_anchor(entries: Sequence[Entry], anchor: str) -> str:
    """Return a problem if an anchor is given, and no run has it as its digest."""
    if not anchor or any(entry.file and entry.file.digest == anchor for entry in entries):
        return ""
    return f"the run with the digest {anchor[:12]}… is missing: the newest runs were removed or replaced"


def load_observation(configuration: Configuration, run: Run, check: str) -> tuple[Observation, SignedFile]:
    """Return an observation that a run lists.

    Raises:
        SightlineError: It is missing, changed, or not the one that the run lists. The message says which.
    """
    path = f"{folder.name_run(run.number)}/{folder.name_observation(check)}"
    observation, file = _verify(configuration, path, model.OBSERVATION, model.read_observation)
    if file.digest != run.observations[check]:
        seen = f"{observation.check} at {format_timestamp(observation.time)}"
        raise SightlineError(f"{path}: replaced by another observation ({seen})")
    return observation, file


def find_problems(configuration: Configuration, entries: Sequence[Entry]) -> Iterator[str]:
    """Verify every observation of every run; yield all that is wrong with the history."""
    verifiers = {key.verifier.keyid: key.verifier for key in configuration.keys}
    for entry in entries:
        if entry.problem:
            yield entry.problem
        if entry.run is None or entry.file is None:
            continue
        place = configuration.evidence / folder.name_run(entry.number)
        names = {check: folder.name_observation(check) for check in entry.run.observations}
        for check, digest in entry.run.observations.items():
            try:
                if not _is_intact(place / names[check], digest, verifiers[entry.file.keyid]):
                    load_observation(configuration, entry.run, check)
            except SightlineError as error:
                yield error.message
        for name in sorted(folder.list_files(place) - {folder.RECORD, *names.values()}):
            yield f"{place.name}/{name}: not part of this run"
    yield from (f"{name}: not part of any run" for name in folder.list_strays(configuration.evidence))


def _is_intact(file: Path, digest: str, verifier: Verifier) -> bool:
    """Whether a file has the statement that its run lists, signed by that run's key. It is cheaper than reading it."""
    try:
        _, envelope = folder.read_envelope(file)
        dsse.verify(envelope, [verifier], payload_type=intoto.PAYLOAD_TYPE)
    except SightlineError:
        return False
    return len(envelope.signatures) == 1 and folder.hash_statement(envelope) == digest


def _read_entry(configuration: Configuration, number: int, following: Run | None, now: datetime) -> Entry:
    path = f"{folder.name_run(number)}/{folder.RECORD}"
    try:
        run, file = _verify(configuration, path, model.RUN, model.read_run)
    except SightlineError as error:
        return Entry(number, problem=error.message)
    if run.number != number:
        return Entry(number, problem=f"{path}: this is the record of run {run.number}")
    if following and following.previous != file.digest:
        return Entry(number, problem=f"{path}: not the record that run {following.number} follows")
    entry, dated = Entry(number, run, file), f"run {number} is dated {format_timestamp(run.time)}"
    if run.time - now > CLOCK_SKEW:
        return replace(entry, problem=f"{dated}, which is in the future")
    if following and run.time - following.time > CLOCK_SKEW:
        return replace(entry, problem=f"{dated}, which is later than run {following.number}")
    return entry


def _verify[T: (Observation, Run)](
    configuration: Configuration, path: str, kind: str, read: Callable[[intoto.Statement], T]
) -> tuple[T, SignedFile]:
    keys = {key.verifier.keyid: key for key in configuration.keys}
    verifiers = [key.verifier for key in keys.values()]
    try:
        content, envelope = folder.read_envelope(configuration.evidence / path)
        # Ours have one signature, so the one that is shown is the one that was verified.
        if len(envelope.signatures) > 1:
            raise SightlineError("a signature was added")  # noqa: TRY301 - gets the path like the others
        value = read(intoto.verified(content, verifiers, predicate_type=kind, where=path))
    except SightlineError as error:
        raise SightlineError(f"{path}: {error.why or error.message}") from error
    except (LookupError, TypeError, ValueError) as error:
        raise SightlineError(f"{path}: the signature is valid, but the content is not of type {kind}") from error
    (signature,) = envelope.signatures
    (keyid,) = dsse.verify(envelope, verifiers, payload_type=intoto.PAYLOAD_TYPE).keyids
    if value.system != configuration.spec.system:
        raise SightlineError(f"{path}: about another system, `{value.system}`")
    if (retired := keys[keyid].entry.not_after) and value.time > retired:
        raise SightlineError(f"{path}: signed after its key was retired at {format_timestamp(retired)}")
    return value, SignedFile(
        path, content, folder.hash_statement(envelope), keyid, base64.b64encode(signature.sig).decode()
    )
