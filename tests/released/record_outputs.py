"""Runs the commands of a transcript on a release's stored data, and describes what they return.

A transcript has `$ COMMAND`, and below it `PLACE: FACT ...`: the exit code, the environment variables that were read,
and the keys of each JSON object with their types. In a command, `$last_id` is the last value of a key `id`.
The JSON of `run --report FILE` is that file.
"""

import gc
import io
import json
import os
import shlex
import subprocess
import sys
from collections import defaultdict
from contextlib import ExitStack, redirect_stdout
from pathlib import Path
from string import Template
from unittest import mock

from sightline_core.cli import run
from tests.released import servers
from tests.released.comparing import parse
from tests.released.read_stored import unpacked

_TYPES = {bool: "bool", int: "number", float: "number", str: "text", list: "list", dict: "object"}
_PREFIXES = ("SIGHTLINE_", "DD_", "DATADOG_", "VAULT_", "GITHUB_")
_TABLES = (".controls", ".checks", ".outcomes", ".protocols", ".escalations", "[].cluster", ".namespaces.shop")
"""The keys of these objects are data, and are recorded as `*`."""
_NOT_OURS = {"body"}
"""Below these are the keys of a vendor's objects."""
_JSII_CACHE = {"JSII_RUNTIME_PACKAGE_CACHE_ROOT": str(Path.home() / ".cache/aws/jsii/package-cache")}
"""Shared with other tests. In a transcript's own HOME, jsii would unpack the CDK again."""


def replay(file):
    """Return the transcript as it is now. It runs in a new process, without the user's variables."""
    programs = {name: os.environ[name] for name in servers.PROGRAM_VARIABLES if name in os.environ}
    command = [sys.executable, *["-B"] * sys.dont_write_bytecode, "-m", "tests.released.record_outputs", str(file)]
    return subprocess.check_output(command, cwd=Path(__file__).parents[2], env=programs | _JSII_CACHE, text=True)


def _list_keys(value, place="json"):
    """Yield the place, name and value of each key of a JSON value."""
    if isinstance(value, list):
        for element in value:
            yield from _list_keys(element, f"{place}[]")
    elif isinstance(value, dict):
        for name, part in value.items():
            key = "*" if place.endswith(_TABLES) else name
            yield place, key, part
            if key not in _NOT_OURS:
                yield from _list_keys(part, f"{place}.{key}")


def _describe(command, returned):
    facts, look_up = defaultdict(set), type(os.environ).__getitem__

    def spy(environ, name):
        # Copying the environment reads all that is set, so the variables that are set prove nothing.
        if name.startswith(_PREFIXES) and name not in given:
            facts["variables"].add(name)
        return look_up(environ, name)

    given = {*os.environ, *servers.PROGRAM_VARIABLES}
    arguments = shlex.split(Template(command).safe_substitute({**os.environ, **returned}))
    with redirect_stdout(io.StringIO()) as out, mock.patch.object(type(os.environ), "__getitem__", spy):
        code = run(arguments)
    text = out.getvalue().strip() if "--json" in arguments else ""
    if arguments[:2] == ["run", "--report"]:
        text = Path(arguments[2]).read_text()
    if code == 2 or '"data": null' in text:
        sys.stderr.write(f"{command}: {text}\n")
    while text:
        document, end = json.JSONDecoder().raw_decode(text)
        text = text[end:].lstrip()
        for place, key, value in _list_keys(document):
            # The fields of a plan have values of any type.
            facts[place].add(key if value is None or place.endswith(".fields[]") else f"{key}={_TYPES[type(value)]}")
            returned[f"last_{key}"] = value
    return {"exit": {str(code)}, **facts}


def _main(file):
    import tests.conftest  # noqa: F401 - it refuses connections to other machines

    # As in `tests/conftest.py`: the collector would scan all modules again and again.
    gc.freeze()
    gc.set_threshold(20_000)
    with ExitStack() as stack:
        folder = stack.enter_context(unpacked(file.parents[1]))
        os.environ.update(HOME=str(folder), PATH=str(folder / "bin"), AWS_EC2_METADATA_DISABLED="true")
        os.environ.update(servers.start(file.stem, folder, stack))
        returned = {}
        for command, _ in parse(file.read_text()):
            sys.stdout.write(f"$ {command}\n")
            for place, facts in _describe(command, returned).items():
                sys.stdout.write(f"  {place}: {' '.join(sorted(facts))}\n" if facts else "")


if __name__ == "__main__":
    _main(Path(sys.argv[1]))
