"""`bootstrap` warns if the revision that Argo CD will deploy lacks what is about to be installed."""

import subprocess

from sightline_eks.bootstrap.preconditions import check_revision
from tests.eks.fleets import environment


def test_the_pinned_revision_must_have_the_rendered_files(tmp_path):
    """A tag from before the hub's CA was saved would take that CA from the injector."""
    prod, file = environment("prod"), tmp_path / "prod/values.yaml"

    def git(*arguments):
        settings = ("-c", "user.name=test", "-c", "user.email=test@example.com", "-c", "commit.gpgSign=false")
        subprocess.run(["git", "-C", tmp_path, *settings, *arguments], check=True, capture_output=True)

    git("init")
    git("commit", "--allow-empty", "--message=empty")
    assert "does not find" in check_revision(prod, tmp_path)
    git("update-ref", f"refs/tags/{prod.spec.revision}", "HEAD")
    file.parent.mkdir()
    file.write_text("ca: new")
    assert "has other rendered files" in check_revision(prod, tmp_path)
    git("add", ".")
    git("commit", "--message=render")
    assert "has other rendered files" in check_revision(prod, tmp_path)
    git("update-ref", f"refs/tags/{prod.spec.revision}", "HEAD")
    assert check_revision(prod, tmp_path) == ""
