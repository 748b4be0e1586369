"""What a check is given: the project's settings, the time, and readers that record what was read."""

import hashlib
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field, replace
from datetime import datetime
from pathlib import Path
from typing import Any

from sightline_compliance.project.development_spec import Development
from sightline_compliance.project.operations_spec import Operations
from sightline_core.errors import SightlineError
from sightline_core.files import read_bytes


class NotConfiguredError(SightlineError):
    """The project does not name what a check needs. The check gives no evidence, for or against."""


@dataclass(frozen=True, slots=True)
class Project:
    """A project, as one check sees it.

    Attributes:
        root: The folder of `compliance.yaml`; paths are relative to it.
        now: The time of the run.
        environ: The environment variables.
        development: That section of the file.
        operations: That section of the file.
        inputs: The SHA-256 of everything that this check has read, by name: the subjects of its evidence.
        shared: The values of `once`, for all checks of a run.
        evidence: The folder of the signed evidence.
        system: The name of what is assessed.
    """

    root: Path
    now: datetime
    environ: Mapping[str, str] = field(default_factory=dict)
    development: Development = field(default_factory=Development)
    operations: Operations = field(default_factory=Operations)
    inputs: dict[str, str] = field(default_factory=dict)
    shared: dict[Callable[..., Any], tuple[Any, dict[str, str]]] = field(default_factory=dict)
    evidence: str = "evidence"
    system: str = ""

    def read(self, path: str | Path) -> bytes:
        """Return the content of a file, and record it as an input.

        Raises:
            SightlineError: It cannot be read.
        """
        file = self.root / path
        content = read_bytes(file)
        self.record(self.shorten(file), content)
        return content

    def shorten(self, path: str | Path) -> str:
        """Return a path relative to the project, if it is below it."""
        file = Path(path)
        return str(file.relative_to(self.root) if file.is_relative_to(self.root) else file)

    def record(self, name: str, content: bytes) -> None:
        """Record an input that is not a file, such as the response of a server."""
        self.inputs[name] = hashlib.sha256(content).hexdigest()

    def once[T](self, collect: Callable[[Project], T]) -> T:
        """Call a function once for all checks of a run; what it reads is an input of each."""
        if collect not in self.shared:
            own = replace(self, inputs={})
            self.shared[collect] = (collect(own), own.inputs)
        value: T
        value, inputs = self.shared[collect]
        self.inputs.update(inputs)
        return value


def require[T](value: T | None, name: str) -> T:
    """Return the value of a field of `compliance.yaml`, such as `operations.vault`.

    Raises:
        NotConfiguredError: It is not set.
    """
    if not value:
        raise NotConfiguredError(f"`{name}` is not set", help="set it in compliance.yaml")
    return value
