"""Whatever a user is shown or given to copy imports only what `docs/reference/python-api.md` makes public."""

import ast
import subprocess
from pathlib import Path

import pytest

from tests.released import public_names

ROOT = Path(__file__).parents[2]
OUR_OWN = ("tests", "benchmarks", ".make", "*Dockerfile", "platform/demo/src/sightline_demo/context.py")
"""These import from the commit that they belong to. The last one starts the demo's commands with `python -c`."""


def list_shown_texts():
    """Yield each file with its text. Of a library, only strings count: its docstrings and the code it generates."""
    command = ["git", "grep", "--untracked", "-lIF", "sightline_", "--", *(f":!{path}" for path in OUR_OWN)]
    files = subprocess.check_output(command, cwd=ROOT, text=True).splitlines()
    files += [str(file.relative_to(ROOT)) for file in ROOT.glob("tests/checks/*.md")]
    for file in files:
        text = (ROOT / file).read_text()
        if file.endswith(".py") and "/src/" in file and "/boards/" not in file:
            text = "\n".join(str(node.value) for node in ast.walk(ast.parse(text)) if isinstance(node, ast.Constant))
        yield file, text


@pytest.mark.slow
def test_manuals_templates_and_examples_import_only_public_names():
    public = public_names.list_public(ROOT)
    modules = public_names.find_modules(ROOT)
    imports = {(file, name) for file, text in list_shown_texts() for name in public_names.list_imported(text, modules)}
    one_of_each_kind = {"README.md", "dashboard.tmpl", "conversion.py", "buy.py", "shop.py", "syn.md"}
    assert one_of_each_kind <= {Path(file).name for file, _ in imports}
    assert sorted((file, name) for file, name in imports if name not in public) == []


@pytest.mark.slow
def test_sample_services_import_only_public_names():
    imported = public_names.list_sample_imports(ROOT)
    assert "sightline_service.runner.run" in imported
    assert imported - public_names.list_public(ROOT) == set()


@pytest.mark.slow
def test_a_listed_module_exports_the_listed_names():
    files = public_names.find_modules(ROOT)
    for module, names in public_names.read_page().items():
        exports = public_names.read_exports(ast.parse(files[module].read_text()))
        assert names is None or sorted(exports) == sorted(names), module


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("Write `from sightline_a.b import c as d, e`.", {"b.c", "b.e"}),
        ("from sightline_a.b import (\n    c,  # one (or two), three\n    d,\n)", {"b.c", "b.d"}),
        ("from sightline_a import b as c\nc._hidden()", {"b", "b._hidden"}),
        ("import os, sightline_a.b\nsightline_a.b.c()", {"b", "b.c"}),
        ("from sightline_a.b import *", {"b.*"}),
    ],
)
def test_each_form_of_import_is_found(text, expected):
    assert public_names.list_imported(text, {"sightline_a.b"}) == {f"sightline_a.{name}" for name in expected}


def test_all_means_what_is_defined_or_exported_without_an_underscore(tmp_path):
    package = tmp_path / "service/src/sightline_service"
    package.mkdir(parents=True)
    for name in ("open.py", "_closed.py"):
        (package / name).write_text("import os, re\n__all__ = ['re']\nA, _B = 1, 2\nC: int = 3\nasync def d(): e = 4")
    public = {name for name in public_names.list_public(tmp_path) if name.startswith("sightline_service.")}
    assert public == {f"sightline_service.open{name}" for name in ("", ".re", ".A", ".C", ".d")}
