"""Archives and OCI layouts for tests."""

import gzip
import hashlib
import io
import json
import tarfile
import zipfile

FILES = {"a.py": {}, "b.py": {}}


def make_tar(files=FILES, *, level=9):
    """Return a tar archive, compressed unless `level` is None; each file has `content` and fields of `TarInfo`."""
    stream = io.BytesIO()
    with tarfile.open(fileobj=stream, mode="w") as archive:
        for name, fields in files.items():
            member, content = tarfile.TarInfo(name), fields.get("content", b"text")
            member.size = len(content)
            for field in fields.keys() - {"content"}:
                setattr(member, field, fields[field])
            archive.addfile(member, io.BytesIO(content))
    return stream.getvalue() if level is None else gzip.compress(stream.getvalue(), level, mtime=0)


def make_zip(files=FILES, *, level=9):
    """Return a zip archive of the same description."""
    stream = io.BytesIO()
    with zipfile.ZipFile(stream, "w") as archive:
        for name, fields in files.items():
            member = zipfile.ZipInfo(name, (2020, 1, 1, 0, 0, fields.get("mtime", 0)))
            member.external_attr = fields.get("mode", 0o644) << 16
            archive.writestr(member, fields.get("content", b"text"), zipfile.ZIP_DEFLATED, level)
    return stream.getvalue()


def write_layout(folder, layers, config=None, *, tag="1"):
    """Write a layout with one image."""
    (folder / "blobs/sha256").mkdir(parents=True)

    def store(content):
        name = hashlib.sha256(content).hexdigest()
        (folder / "blobs/sha256" / name).write_bytes(content)
        return {"digest": f"sha256:{name}"}

    manifest = {"config": store(json.dumps(config or {}).encode()), "layers": [store(layer) for layer in layers]}
    entry = store(json.dumps(manifest).encode()) | {"annotations": {"org.opencontainers.image.ref.name": tag}}
    (folder / "index.json").write_text(json.dumps({"manifests": [entry]}))
    (folder / "oci-layout").write_text('{"imageLayoutVersion": "1.0.0"}')
