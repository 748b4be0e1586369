"""A declaration that does not count says why: it is dated in the future, or its document has changed."""

import hashlib
import re

import pytest

from sightline_compliance.evidence.model import Declared
from tests.compliance.assessment.small import DECLARATION, POLICY


def bind(content, name="policy.txt"):
    return f"{name}@sha256:{hashlib.sha256(content.encode()).hexdigest()}"


def declare(small, *documents, **fields):
    small.configure(frameworks=["iso27001"], declarations=[DECLARATION | {"documents": list(documents)} | fields])


def find_line(small, part):
    lines = (small.root / "compliance.yaml").read_text().splitlines()
    return next(f"compliance.yaml:{number}:" for number, line in enumerate(lines, 1) if part in line)


def read_report(small):
    assert small.call("report") == 0, small.err
    return (small.root / "compliance-report/report.html").read_text()


def test_a_future_date_is_named_with_its_line_until_it_has_come(small):
    """It is a note in JSON and in the report, and changes no exit code."""
    declare(small, date="2026-06-16")
    data = small.run()
    assert (small.code, data["warnings"], data["controls"][POLICY]["status"]) == (0, [], "no-evidence")
    assert data["notices"][0].startswith("counts only from 2026-06-16: the declaration of Head of security")
    small.call("status")
    assert ("warning[CMP006]" in small.err, find_line(small, "2026-06-16") in small.err) == (True, True)
    small.wait(days=1)
    assert (small.status(POLICY), small.err) == ("declared", "")


@pytest.mark.slow
def test_a_bound_declaration_ends_with_its_document_at_once(small):
    """A run does not restore it, but a renewal with the digest that the warning gives does."""
    declare(small, bind("The policy.\n"))
    small.record()
    assert (small.status(POLICY, "--strict"), small.code, small.err) == ("declared", 0, "")
    (small.root / "policy.txt").write_text("Another policy.\n")
    for _ in range(2):
        data = small.ask("status", POLICY, "--strict")
        assert (data["controls"][POLICY]["status"], small.code, len(data["warnings"])) == ("no-evidence", 1, 1)
        assert data["controls"][POLICY]["reason"] == "the declaration is about another version of policy.txt"
        assert ("warning[CMP007]" in small.err, find_line(small, "@sha256") in small.err) == (True, True)
        renewed = re.search(r"policy.txt@sha256:\w+", small.err.partition("help:")[2])[0]
        assert small.call("diff", "1") == 1
        card = read_report(small).partition('id="declaration-1"')[2].partition("</article>")[0]
        assert ("not in force" in card, "another version of policy.txt" in card) == (True, True)
        small.record()
    declare(small, renewed, date="2026-06-15")
    small.record()
    assert (small.status(POLICY, "--strict"), small.code, small.err) == ("declared", 0, "")


def test_only_the_present_depends_on_the_files(small):
    """The past, and a reader who has no documents, go by the digests that the runs signed."""
    declare(small, bind("The policy.\n"))
    small.record()
    small.wait(hours=1)
    (small.root / "policy.txt").write_text("Another policy.\n")
    found = [small.status(POLICY, "--at", time) for time in ("2026-06-15T01:30", "2026-06-16")]
    assert found == ["declared", "no-evidence"]
    small.record()
    (small.root / "policy.txt").unlink()
    assert small.status(POLICY) == "no-evidence"
    assert small.status(POLICY, "--at", "2026-06-15T01:30") == "declared"


def test_a_new_date_does_not_cover_a_change_of_a_bound_document(small):
    """`diff` says so."""
    declare(small, bind("The policy.\n"), date="2026-06-15")
    small.record()
    (small.root / "policy.txt").write_text("Another policy.\n")
    small.record()
    changes = {change["id"]: change["direction"] for change in small.ask("diff")["changes"]}
    assert changes == {"policy.txt": "regression", POLICY: "regression"}


def test_one_wrong_digest_is_enough(small):
    """Also if the same document is listed again with the right one."""
    declare(small, bind("An older policy."), bind("The policy.\n"))
    assert small.run()["controls"][POLICY]["status"] == "no-evidence"


@pytest.mark.parametrize("ending", ["@sha256", "@sha256:", "@sha256:12ab"])
def test_an_incomplete_digest_is_answered_with_the_text_to_paste(small, ending):
    """No run is recorded."""
    declare(small, f"policy.txt{ending}")
    assert (small.call("run"), small.evidence.exists(), bind("The policy.\n") in small.err) == (2, False, True)


def test_a_declaration_without_a_digest_is_signed_and_counts_as_before(small):
    """Also if a file's name looks like a bound one. `status` tells how to bind a document."""
    odd = bind("Something else.", "image")
    (small.root / odd).write_text("An SBOM.")
    declare(small, "policy.txt", odd)
    (signed,) = small.run()["controls"][POLICY]["declarations"]
    assert (set(signed), set(signed["documents"])) == (set(DECLARATION), {"policy.txt", odd})
    (small.root / "policy.txt").write_text("Another policy.\n")
    assert small.run()["controls"][POLICY]["status"] == "declared"
    small.call("status", POLICY)
    assert bind("Another policy.\n") in small.out


def test_binding_changes_no_uuid_of_other_declarations():
    """OSCAL's UUID of a declaration is derived from this text."""
    text = "Declared(controls=(), owner='a', statement='b', date=1, expires=2, documents={})"
    assert repr(Declared((), "a", "b", 1, 2, {})) == text
