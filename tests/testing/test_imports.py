"""The plugin runs where only pytest is installed, also on Python 3.10."""

import ast
import sys
from pathlib import Path

import sightline_testing

FOLDER = Path(sightline_testing.__file__).parent


def test_the_plugin_imports_only_pytest_and_the_standard_library():
    modules = set()
    for file in [*FOLDER.glob("*.py"), *FOLDER.glob("tracers/*.py"), FOLDER / "run/autoload.py"]:
        for node in ast.walk(ast.parse(file.read_text(), feature_version=(3, 10))):
            if isinstance(node, ast.Import):
                modules.update(alias.name for alias in node.names)
            elif isinstance(node, ast.ImportFrom):
                modules.add(node.module)
    assert {name.partition(".")[0] for name in modules} - sys.stdlib_module_names == {"pytest", "sightline_testing"}
    assert not [name for name in modules if name.startswith(("sightline_testing.server", "sightline_testing.run"))]
