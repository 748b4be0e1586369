"""No answer of a registry takes unlimited time or memory."""

import gzip
import itertools
from dataclasses import replace

import pytest

from sightline_core.errors import SightlineError
from sightline_signing.registry.evidence import fetch_evidence
from sightline_signing.registry.limits import KIB, LIMITS
from tests.signing.registry.memory import MANIFEST, OK, describe, endless, write_index
from tests.signing.registry.test_evidence import list_contents

CHUNKED = OK + b"Transfer-Encoding: chunked\r\n\r\n"
DRIPPING = {
    "body": endless(piece=b" ", pause_s=0.01),
    "header": endless(OK + b"Server: ", b"a", 0.01),
    "interim answers": endless(b"", b"HTTP/1.1 100 Continue\r\n\r\n", 0.01),
    "trailers": endless(CHUNKED + b"0\r\n", b"A: b\r\n", 0.01),
}


@pytest.mark.parametrize("answer", DRIPPING.values(), ids=DRIPPING)
def test_a_dripping_answer_ends(answer, memory, image, environ):
    """Each byte arrives before the timeout of the socket."""
    memory.put(image, f"manifests/{image.digest}", answer)
    with pytest.raises(SightlineError, match="no response") as caught:
        fetch_evidence(image, environ, replace(LIMITS, answer_s=0.1))
    assert caught.value.why == "timeout after 0.1 s"


def test_an_answer_that_is_fast_enough_ends_at_the_deadline(memory, image, environ):
    """Its bytes earn it more time, but not beyond the total."""
    memory.put(image, f"manifests/{image.digest}", DRIPPING["body"])
    with pytest.raises(SightlineError, match="is too slow"):
        fetch_evidence(image, environ, replace(LIMITS, total_s=0.1, bytes_per_s=1))


@pytest.mark.slow
def test_after_some_timeouts_no_more_is_asked(memory, image, environ):
    """Each of many referrers would otherwise take its own timeout."""
    for number in range(40):
        entry = memory.refer(image, describe(bytes(number), MANIFEST))
        memory.put(image, f"manifests/{entry['digest']}", DRIPPING["body"])
    with pytest.raises(SightlineError, match=r"no response|too slow"):
        fetch_evidence(image, environ, replace(LIMITS, answer_s=0.5, timeouts=1))
    assert len(memory.asked) < 20


@pytest.mark.parametrize(
    ("answer", "words"),
    [
        (endless(), "too large"),
        (endless(b"HTTP/1.1 501 No\r\n\r\n"), "failed"),
        ((200, {"Content-Encoding": "gzip"}, gzip.compress(write_index([]))), "compressed"),
        (b'{"schemaVersion": 2, "manifests": [' + b"{}," * 100_000 + b"{}]}", "not the manifest"),
    ],
    ids=["endless", "endless failure", "gzip", "many objects"],
)
def test_a_large_answer_is_not_read_to_its_end(answer, words, memory, image, environ):
    """Nor is one unpacked or parsed that would grow by it."""
    memory.put(image, "manifests/1", answer)
    with pytest.raises(SightlineError, match=words):
        fetch_evidence(image.retag("1"), environ)


@pytest.mark.parametrize(("numbers", "words"), [(itertools.repeat(1), "a loop"), (itertools.count(), "more than 20")])
def test_pages_end(numbers, words, memory, image, environ):
    """What they have listed so far is kept."""
    page = write_index([memory.attach(image, b"good")])
    memory.put(image, f"referrers/{image.digest}", lambda _: (200, {"Link": f"<?n={next(numbers)}>; rel=next"}, page))
    found = fetch_evidence(image, environ)
    assert list_contents(found) == [b"good"]
    assert [words in problem for problem in found.problems] == [True]


def test_the_number_of_referrers_and_of_problems_is_limited(memory, image, environ):
    """Each referrer costs a request, and each problem a line."""
    for number in range(40):
        memory.refer(image, describe(bytes(number), MANIFEST))
    problems = fetch_evidence(image, environ, replace(LIMITS, referrers=25)).problems
    assert sum("/manifests/sha256:" in path for path, _ in memory.asked) == 1 + 25
    assert (len(problems), problems[-1]) == (21, f"{image}: and 6 more problems")
    assert any("only the first 25 are read" in problem for problem in problems)


def test_the_newest_legacy_signatures_are_kept(memory, image, environ):
    """An image that is signed again each night keeps verifying."""
    for number in "123":
        memory.attach_legacy(image, b"payload", {"number": number})
    found = fetch_evidence(image, environ, replace(LIMITS, referrers=2))
    assert [each.annotations["number"] for each in found.legacy] == ["2", "3"]


def test_large_bundles_do_not_crowd_out_small_ones(memory, image, environ):
    """They are listed first, and would use up the memory."""
    for content in (b"a" * KIB, b"b" * KIB, b"good"):
        memory.attach(image, content)
    found = fetch_evidence(image, environ, replace(LIMITS, blobs=2 * KIB))
    assert [len(each) for each in list_contents(found)] == [KIB, 4]
    assert ["more than 2 KiB" in problem for problem in found.problems] == [True]


def test_all_answers_together_are_limited(memory, image, environ):
    """Each of them is within its own limit."""
    page, numbers = write_index([]) + b" " * KIB, itertools.count()
    memory.put(image, f"referrers/{image.digest}", lambda _: (200, {"Link": f"<?n={next(numbers)}>; rel=next"}, page))
    with pytest.raises(SightlineError, match="sends too much"):
        fetch_evidence(image, environ, replace(LIMITS, total=8 * KIB))
