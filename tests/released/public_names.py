"""The Python names that `docs/reference/python-api.md` makes public, and those that a text imports."""

import ast
import re
from pathlib import Path

PAGE = Path(__file__).parents[2] / "docs/reference/python-api.md"
_FROM_IMPORT = re.compile(r"\bfrom (sightline_[\w.]+) import (\([^)]*\)|[\w, *]+)")
_PLAIN_IMPORT = re.compile(r"\bimport ([\w., ]+)")


def read_page():
    """Return the names of each module in the table; None stands for all."""
    rows = re.findall(r"^\| `([\w.]+)` \| (.+?) \|", PAGE.read_text(), re.MULTILINE)
    return {module: None if names == "all" else re.findall(r"`(\w+)`", names) for module, names in rows}


def find_modules(root):
    """Return the file of each module of a checkout."""
    return {
        ".".join(file.relative_to(source).with_suffix("").parts).removesuffix(".__init__"): file
        for source in (*root.glob("[a-z]*/src"), *root.glob("[a-z]*/*/src"))
        for file in source.glob("sightline_*/**/*.py")
    }


def read_exports(tree):
    """Return a module's `__all__`; empty if it has none."""
    for node in tree.body:
        if isinstance(node, ast.Assign) and ast.unparse(node.targets[0]) == "__all__":
            return ast.literal_eval(node.value)
    return []


def list_definitions(node):
    """Yield the functions, classes and constants that a module defines when it is imported."""
    if isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef | ast.ClassDef):
        yield node.name
    elif isinstance(node, ast.Assign | ast.AnnAssign):
        for target in getattr(node, "targets", None) or [node.target]:
            yield from (part.id for part in getattr(target, "elts", [target]) if isinstance(part, ast.Name))
    elif not (isinstance(node, ast.If) and re.search("TYPE_CHECKING|__main__", ast.unparse(node.test))):
        for child in ast.iter_child_nodes(node):
            yield from list_definitions(child)


def list_public(root):
    """Return the modules and names that today's page makes public in a checkout."""
    files = find_modules(root)
    public = set()
    for listed, names in read_page().items():
        public |= {listed.partition(".")[0], listed, *(f"{listed}.{name}" for name in names or ())}
        for module, file in files.items():
            if names is None and f"{module}.".startswith(f"{listed}."):
                tree = ast.parse(file.read_text())
                public |= {module, *(f"{module}.{name}" for name in (*list_definitions(tree), *read_exports(tree)))}
    return {name for name in public if "._" not in name}


def list_imported(text, modules):
    """Return the names of ours that a text imports, or takes from one of the `modules` that it imports.

    Manuals and templates are not valid Python, so the text is not parsed.
    """
    text = re.sub(r"(?<=[,(]) +#.*", "", text)
    clauses = [(f"{module}.", names) for module, names in _FROM_IMPORT.findall(text)]
    clauses += [("", names) for names in _PLAIN_IMPORT.findall(text)]
    imported = set()
    for prefix, names in clauses:
        for name, alias in re.findall(r"(?:^|[,(])\s*([\w.*]+)(?: as (\w+))?", names):
            imported.add(prefix + name)
            if prefix + name in modules:
                used = re.findall(rf"(?<![\w./\"'-]){re.escape(alias or name)}\.(?!py\b|md\b)(\w+)", text)
                imported |= {f"{prefix}{name}.{member}" for member in used}
    return {name for name in imported if name.startswith("sightline_")}


def list_sample_imports(root):
    """Return what the sample services of a checkout import from the libraries."""
    modules = find_modules(root)
    return {
        name
        for package in root.glob("services/*/src/sightline_*")
        for file in package.rglob("*.py")
        for name in list_imported(file.read_text(), modules)
        if name.partition(".")[0] != package.name
    }
