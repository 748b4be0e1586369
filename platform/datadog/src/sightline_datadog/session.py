"""The connection of a command to its target."""

import os
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass

from sightline_core.console import Console
from sightline_core.progress import progress_line
from sightline_datadog import settings
from sightline_datadog.documents import Document, Kind
from sightline_datadog.settings import Target
from sightline_datadog.sync.cache import Cache, open_cache
from sightline_datadog.sync.remote import RemoteObject, read_remote
from sightline_datadog.transport import ClientTransport, Transport


@dataclass(frozen=True, slots=True)
class Session:
    """A connection with its cache; `tell` shows a progress line, which replaces the one before."""

    target: Target
    transport: Transport
    cache: Cache
    tell: Callable[[str], None]

    def read(
        self, documents: Sequence[Document], kinds: Iterable[Kind], project: str | None, others: Iterable[Kind] = ()
    ) -> list[RemoteObject]:
        """Read the remote objects that a plan of these documents needs, and show the progress.

        Raises:
            SightlineError: the API refused or did not answer.
        """
        remote = read_remote(
            self.transport, documents, kinds, self.tell, cache=self.cache, project=project, others=others
        )
        self.tell("")
        return remote


def open_session(console: Console, *, project: str, cache: bool = True, both_keys: bool = True) -> Session:
    """Connect to the target that the environment variables describe, and print its address.

    Raises:
        SightlineError: there are keys but no site, or a remote target without keys.
    """
    target = settings.resolve(os.environ, both_keys=both_keys)
    console.note(f"target: {target.describe()}" + (f", project: {project}" if project else ""))
    tell = progress_line(console)
    transport = ClientTransport(target, waiting=tell)
    return Session(target, transport, open_cache(target) if cache else Cache(None), tell)
