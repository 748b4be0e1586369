"""Imports users' Python files from a directory, and finds the places of their mistakes."""

import importlib.util
import sys
import traceback
from collections.abc import Iterator
from contextlib import contextmanager, redirect_stdout
from pathlib import Path
from types import ModuleType

from sightline_core.diagnostics import Span


class PythonFiles:
    """The files of a directory as modules of `package`; `sources` has the text of each file that a place is in."""

    def __init__(self, directory: Path, package: str) -> None:
        self.directory = directory.resolve()
        self.sources: dict[str, str] = {}
        self._package = package

    @contextmanager
    def importing(self) -> Iterator[None]:
        """Let the files import each other, by name or relatively. What they print goes to standard error."""
        package = ModuleType(self._package)
        package.__path__ = [str(self.directory)]
        modules, path, no_bytecode = set(sys.modules), list(sys.path), sys.dont_write_bytecode
        sys.modules[self._package] = package
        # Last, because the files have names such as `queue.py` or `redis.py`, which must not replace libraries.
        sys.path.append(str(self.directory))
        sys.dont_write_bytecode = True
        try:
            with redirect_stdout(sys.stderr):
                yield
        finally:
            for name in [name for name in sys.modules.keys() - modules if self._owns(name)]:
                del sys.modules[name]
            sys.path[:], sys.dont_write_bytecode = path, no_bytecode
            sys.path_importer_cache.pop(str(self.directory), None)

    def import_file(self, name: str, file: Path) -> ModuleType:
        """Import a file as the module `name`, within `importing`. Its code may raise anything."""
        qualified = f"{self._package}.{name.replace('.', '-')}"
        if qualified in sys.modules:
            return sys.modules[qualified]
        spec = importlib.util.spec_from_file_location(qualified, file)
        if spec is None or spec.loader is None:
            raise ImportError("not a Python file")
        module = sys.modules[qualified] = importlib.util.module_from_spec(spec)
        try:
            spec.loader.exec_module(module)
        except BaseException:
            del sys.modules[qualified]
            raise
        return module

    def locate(self, file: Path, line: int) -> Span:
        """Return the place of a line, without its indentation."""
        here = Path.cwd()
        name = str(file.relative_to(here) if file.is_relative_to(here) else file)
        if name not in self.sources:
            try:
                self.sources[name] = file.read_text(encoding="utf-8", errors="replace")
            except OSError:
                self.sources[name] = ""  # the import reports it
        text = "".join(self.sources[name].split("\n")[line - 1 : line]).rstrip()
        return Span(name, line, len(text) - len(text.lstrip()) + 1, line, len(text) + 1)

    def locate_exception(self, error: BaseException) -> Span | None:
        """Return the innermost line of the directory's code in the traceback, if there is one."""
        places = [(Path(frame.f_code.co_filename), line) for frame, line in traceback.walk_tb(error.__traceback__)]
        if isinstance(error, SyntaxError) and error.filename:
            places.append((Path(error.filename), error.lineno or 1))
        own = [place for place in places if self._contains(place[0])]
        return self.locate(*own[-1]) if own else None

    def _contains(self, file: Path) -> bool:
        return file.is_relative_to(self.directory) and "site-packages" not in file.relative_to(self.directory).parts

    def _owns(self, name: str) -> bool:
        """Whether a module was imported from the directory; not so a library in a virtual environment below it."""
        top = name.partition(".")[0]
        module = sys.modules.get(top)
        locations = [getattr(module, "__file__", None), *getattr(module, "__path__", ())]
        return top == self._package or any(Path(place).parent == self.directory for place in locations if place)
