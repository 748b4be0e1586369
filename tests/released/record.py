"""Record the release that this Python has installed: `python -m tests.released.record COMMIT [PART...]`."""

import json
import sys
from pathlib import Path

import tests.conftest  # noqa: F401 - it refuses connections to other machines
from tests.released import read_stored, record_commands, record_names, record_outputs, record_python, write_stored
from tests.released.public_names import list_public
from tests.released.releases import find_file, list_earlier

PARTS = ("stored", "contents", "outputs", "names")


def record(folder, parts):
    assert Path(__file__).parents[2] != record_names.ROOT, "use the Python of the release's checkout"

    def write(name, lines):
        (folder / name).write_text("".join(f"{line}\n" for line in lines))

    if "stored" in parts:
        write_stored.write_all(folder / "stored")
    if "contents" in parts:
        (folder / "contents").mkdir(exist_ok=True)
        for name in read_stored.READERS:
            objects = read_stored.read(name, folder)
            write(f"contents/{name}.jsonl", map(json.dumps, objects.items()))
    if "outputs" in parts:
        for file in sorted(folder.glob("outputs/*.txt")):
            file.write_text(record_outputs.replay(file))
    if "names" in parts:
        (folder / "commands.json").write_text(record_commands.as_text())
        for name, find in record_names.LISTS.items():
            write(name, sorted(find()))
        write("python.txt", record_python.record(list_public(record_names.ROOT)))
    remove_unchanged(folder)


def remove_unchanged(folder):
    """Delete the data that equals that of the release before."""
    files = [file for part in ("inputs", "stored", "contents") for file in (folder / part).rglob("*")]
    for file in filter(Path.is_file, files):
        earlier = find_file(list_earlier(folder)[-1], file.relative_to(folder))
        if earlier and earlier.read_bytes() == file.read_bytes():
            file.unlink()


if __name__ == "__main__":
    record(Path(__file__).parent / sys.argv[1], sys.argv[2:] or PARTS)
