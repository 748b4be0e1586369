"""`sightline slsa reproduce` says whether two builds are equal, and what differs."""

import gzip
import hashlib
import json
import os
import tarfile
import tracemalloc

import pytest

from sightline_core.cli import run
from tests.signing.release.archives import FILES, make_tar, make_zip, write_layout


@pytest.fixture
def compare(tmp_path, capsys):
    """Compare `a` and `b`, which are written first if contents are given; return the exit code and the differences."""

    def compare_both(*contents):
        for name, content in zip("ab", contents, strict=False):
            (tmp_path / name).write_bytes(content)
        status = run(["slsa", "reproduce", str(tmp_path / "a"), str(tmp_path / "b"), "--json"])
        output = json.loads(capsys.readouterr().out)
        compare_both.output = output
        return status, [(each["kind"], *each["place"]) for each in (output["data"] or {}).get("differences", ())]

    return compare_both


@pytest.mark.parametrize("make", [make_tar, make_zip])
@pytest.mark.parametrize(
    ("files", "found"),
    [
        (FILES, []),
        (FILES | {"b.py": {"content": b"test"}}, [("content", "b.py")]),
        (FILES | {"a.py": {"mtime": 2}, "b.py": {"mode": 0o600}}, [("mode", "b.py"), ("time", "a.py")]),
        ({"b.py": {}, "a.py": {}}, [("order",)]),
        ({"a.py": {}, "c.py": {}}, [("missing", "b.py"), ("missing", "c.py")]),
    ],
)
def test_the_member_and_the_kind_of_difference_are_named(compare, make, files, found):
    """In wheels and in charts alike."""
    assert compare(make(), make(files)) == (1 if found else 0, found)


@pytest.mark.parametrize(
    ("first", "second", "found"),
    [
        (make_tar(), make_tar(level=0), ("packing",)),
        (make_zip(), make_zip(level=0), ("packing",)),
        (make_tar(level=None), make_tar(FILES | {"a.py": {"uid": 1}}, level=None), ("owner", "a.py")),
        (make_tar(), make_tar(FILES | {"a.py": {"pax_headers": {"SCHILY.xattr.a": "b"}}}), ("attributes", "a.py")),
        (make_tar(), make_tar()[:60], ("content",)),
        (make_zip(), make_zip()[:-9], ("content",)),
        (b'{"a": [1, 2]}', b'{"a": [1, 3]}', ("content", ".a[1]")),
        (b'{"a": 1}', b'{"a":1}', ("content",)),
        (b"[" * 9999, b"[" * 9998, ("content",)),
        (b"", b"\0", ("content",)),
    ],
    ids=range(10),
)
def test_other_bytes_are_never_equal(compare, first, second, found):
    """Also if all members or values are, or if an archive is damaged."""
    assert compare(first, second) == (1, [found])


@pytest.mark.slow
def test_a_huge_header_or_member_is_not_held_in_memory(compare):
    """Each expands to 32 MiB."""
    zeros = gzip.compress(bytes(2**20)) * 32
    for kind, why in ((tarfile.GNUTYPE_LONGNAME, "a header is too large"), (tarfile.REGTYPE, "33554432 bytes")):
        header = tarfile.TarInfo("a.py")
        header.type, header.size = kind, 2**25
        archives = make_tar({"a.py": {}}), gzip.compress(header.tobuf()) + zeros
        compare(b"", b"")
        tracemalloc.start()
        status, _ = compare(*archives)
        peak = tracemalloc.get_traced_memory()[1]
        tracemalloc.stop()
        assert (status, peak < 2**23) == (1, True)
        assert why in compare.output["data"]["differences"][0]["detail"]


def test_one_changed_file_is_shown_before_many_times(compare):
    """All are counted."""
    old = {f"{number}.py": {} for number in range(50)}
    _, found = compare(make_tar(old), make_tar({name: {"mtime": 9} for name in old} | {"49.py": {"content": b""}}))
    assert (found[0], len(found)) == (("content", "49.py"), 21)
    assert compare.output["data"]["counts"] == {"content": 1, "time": 49}


def test_a_difference_of_images_is_traced_to_the_file_of_its_layer(compare, tmp_path):
    """Layouts are found inside folders, and their tags do not count."""
    base = make_tar({"base": {}})
    for name, files in (("a", FILES), ("b", FILES | {"b.py": {"content": b""}})):
        write_layout(tmp_path / name / "cart", [base, make_tar(files)], {"created": name})
        write_layout(tmp_path / name / "orders", [base], tag=name)
    assert compare() == (1, [("content", "cart", "layer 2", "b.py"), ("time", "cart", "config", ".created")])


@pytest.mark.parametrize("index", [None, "{}", "[", '{"manifests": [{"digest": "sha256:../../index.json"}]}'])
def test_a_damaged_layout_is_not_equal(compare, tmp_path, index):
    """A blob that was changed under its name counts, and a digest is never used as a path."""
    for name in "ab":
        write_layout(tmp_path / name, [b"layer"])
    assert compare() == (0, [])
    blob = f"blobs/sha256/{hashlib.sha256(b'layer').hexdigest()}"
    (tmp_path / "b" / ("index.json" if index else blob)).write_text(index or "other")
    assert compare() == (2, [])


def test_bundles_are_left_out_only_beside_a_manifest(compare, tmp_path):
    """So a signed release equals its rebuild. Pipes and links are not opened, and empty folders prove nothing."""
    for name in "ab":
        (tmp_path / name).mkdir()
    assert compare() == (2, [])
    (tmp_path / "a/shop.whl.sigstore.json").touch()
    assert compare() == (1, [("missing", "shop.whl.sigstore.json")])
    for name in "ab":
        (tmp_path / name / "shop.release.json").touch()
    assert compare() == (0, [])
    os.mkfifo(tmp_path / "a/odd")
    (tmp_path / "b/odd").symlink_to("..")
    assert compare() == (1, [("content", "odd")])
