"""A registry that lies, or whose answers do not end, gets nothing verified, in bounded memory. `s` is the scene."""

import gzip
import itertools
import json
import subprocess
import sys

import pytest

from sightline_signing.registry.limits import LIMITS, MIB
from sightline_signing.registry.manifests import compute_digest
from tests.signing.forgeries.parties import PAYLOAD, alter, encode
from tests.signing.forgeries.scene import Forgery, Scene, dump, signed
from tests.signing.registry.memory import MANIFEST, MISSING, OK, describe, endless, write_index

MAX_MEMORY_BYTES = 320 * MIB
MEASURE = """
import sys
from sightline_core.cli import run
status = run(sys.argv[1:])
print(next(line for line in open("/proc/self/status") if line.startswith("VmHWM")).split()[1], file=sys.stderr)
sys.exit(status)
"""
"""`ru_maxrss` would include the memory of pytest before the `exec`."""


def answering(path, answer):
    """Return a step that replaces an answer; `path` may have {digest}, and {signature} for that of the bundle."""

    def forge(s):
        signature = compute_digest(dump(s.signatures[0]))
        s.answers[path.format(digest=s.image.digest, signature=signature)] = answer

    return forge


def serve_other_image(path):
    """The other image is served, with the digest of the signed one in the header."""

    def forge(s):
        _, _, manifest = s.registry.answers["/v2/acme/shop/manifests/2"]
        answering(path, (200, {"Docker-Content-Digest": s.image.digest}, manifest))(s)

    return forge


def list_pages(entries):
    numbers = itertools.count()
    return lambda _: (200, {"Link": f'<?n={next(numbers)}>; rel="next"'}, write_index(entries))


def fill_with_bundles(s):
    """Each is as large as allowed, and well-formed, so that it is decoded and hashed."""
    payload = encode(bytes(LIMITS.bundle * 3 // 4 - 1024))
    s.signatures = [alter(s.sign(), PAYLOAD, payload) for _ in range(6)]


def fill_with_values(s):
    s.signatures = [b"[" + b"{}," * (LIMITS.bundle // 3 - 9) + b"%d]" % number for number in range(3)]


def fill_with_wide_text(s):
    """One character outside the Basic Multilingual Plane makes Python store each in four bytes."""
    padding = b', "a": "%b%b"}' % ("\U0001f600".encode(), b"a" * (LIMITS.bundle - 4096))
    s.signatures = [dump(s.sign(s.stranger))[:-1] + padding for _ in range(4)]


def fill_lists(s):
    page = list_pages([describe(str(number).encode(), MANIFEST, artifactType="a/b") for number in range(5000)])
    answering("referrers/{digest}", page)(s)


def bomb(s):
    member = gzip.compress(bytes(16 * MIB))
    answering("blobs/{signature}", endless(OK + b"Content-Encoding: gzip\r\n\r\n", member))(s)


# fmt: off
LIES = [
    Forgery("another image for a digest", "CORE005", "digest does not match", serve_other_image("manifests/{digest}")),
    Forgery("another image for a tag, with the signed digest", "CORE005", "digest does not match",
            serve_other_image("manifests/1"), lambda s: s.put(name=str(s.image.retag("1")))),
    Forgery("signatures without their image", "CORE005", "no such", answering("manifests/{digest}", MISSING)),
    Forgery("another bundle for a digest", "SIG118", "digest does not match", answering("blobs/{signature}", b"{}")),
    Forgery("a redirect loop", "CORE005", "redirects more than 5 times",
            answering("manifests/{digest}", lambda asked: (307, {"Location": asked.path}, b""))),
    Forgery("a redirect to a file", "SIG118", "invalid URL",
            answering("blobs/{signature}", (307, {"Location": "file:///bundle.json"}, b""))),
    Forgery("endless pages", "SIG118", "the pages do not end", answering("referrers/{digest}", list_pages([]))),
    Forgery("a failing list of referrers", "CORE005", "HTTP 501",
            lambda s: s.put(signatures=[], attestations=[],
                            answers={f"manifests/{s.image.digest.replace(':', '-')}": (501, {}, b"")})),
]
FLOODS = [
    Forgery("an endless manifest", "CORE005", "more than 4 MiB", answering("manifests/{digest}", endless())),
    Forgery("an endless list", "SIG118", "more than 4 MiB", answering("referrers/{digest}", endless())),
    Forgery("an endless bundle", "SIG118", "too large", answering("blobs/{signature}", endless())),
    Forgery("endless headers", "CORE005", "invalid HTTP", answering("manifests/{digest}", endless(OK, b"A: b\r\n"))),
    Forgery("a gzip bomb", "SIG118", "compressed", bomb),
    Forgery("endless full pages", "SIG118", "the pages do not end", fill_lists),
    Forgery("a huge bundle", "SIG118", "more than 16 MiB", signed(lambda _: bytes(LIMITS.bundle + 1))),
    Forgery("a huge bundle of a file", "SIG118", "more than 16 MiB", signed(lambda _: bytes(64 * MIB)), Scene.use_file),
    Forgery("bundles of millions of values", "SIG118", "too many values", fill_with_values),
    Forgery("bundles of wide text", "SIG105", "a key that the policy does not name", fill_with_wide_text),
    Forgery("the largest bundles", "SIG103", "does not match what was signed", fill_with_bundles),
]
# fmt: on


@pytest.mark.parametrize("forgery", LIES, ids=str)
def test_a_lie_is_refused_and_its_control_is_not(forgery, scene):
    """The two differ only by the lie."""
    forgery.check(scene)


@pytest.mark.slow
@pytest.mark.skipif(sys.platform != "linux", reason="peak memory is read from /proc")
@pytest.mark.parametrize("forgery", FLOODS, ids=str)
def test_a_flood_is_refused_in_bounded_memory(forgery, scene, record_property):
    """The peak is that of the whole command, in a process of its own."""
    forgery.given(scene)
    assert scene.verify()[0] == 0
    forgery.forge(scene)
    done = subprocess.run([sys.executable, "-c", MEASURE, *scene.publish()], capture_output=True, check=False)
    forgery.check_refusal(done.returncode, json.loads(done.stdout))
    peak = int(done.stderr.split()[-1]) * 1024
    record_property("peak_mib", peak // MIB)
    assert peak < MAX_MEMORY_BYTES
