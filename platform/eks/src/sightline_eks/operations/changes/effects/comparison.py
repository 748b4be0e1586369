"""The rendered folder before and after a change, and what each cluster runs of it."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING

from sightline_core.typed_values import pick_text
from sightline_eks.model.fleet import Environment
from sightline_eks.model.spec import PINNED, Application
from sightline_eks.operations.rendered_files import Rendering
from sightline_eks.render.files import SUMMARY

if TYPE_CHECKING:
    from sightline_eks.checks.applications.reader import Contents

type ApplicationReader = Callable[[Environment, Sequence[Application]], Mapping[Application, Contents]]


@dataclass(frozen=True, slots=True)
class Comparison:
    """Two states of a rendered folder.

    Args:
        before: the old files by their paths.
        after: the new ones.
        read_revision: returns the files at a revision of Git; None if they are not known.
        read_applications: reads applications at their revisions; without it, their contents are not compared.
    """

    before: Mapping[str, str]
    after: Mapping[str, str]
    read_revision: Callable[[str], Mapping[str, str] | None]
    read_applications: ApplicationReader | None = None

    def select(self, name: str) -> tuple[Rendering, Rendering]:
        """Return an environment's old and new files."""
        return Rendering(name, self.before), Rendering(name, self.after)

    def find_running(self, rendering: Rendering) -> Rendering | None:
        """Return what Argo CD deploys for a rendering: itself, or the files at its pin; None if those are not known."""
        pin = read_pin(rendering)
        if not pin:
            return rendering
        files = self.read_revision(pin)
        return Rendering(rendering.name, files) if files and f"{rendering.name}/{SUMMARY}" in files else None


def read_pin(rendering: Rendering) -> str:
    """Return the environment's `revision`; empty if it follows a branch."""
    revision = pick_text(rendering.read_json(SUMMARY), "revision")
    return revision if PINNED.fullmatch(revision) else ""
