"""Measures the CPU time of a `sightline` command without its start-up."""

import gc
import multiprocessing
import os
import pkgutil
import resource
import shlex
import sys
import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from functools import cache, partial
from importlib import import_module
from pathlib import Path
from typing import TYPE_CHECKING, Any

from growth_cases import CaseError, Workload
from sightline_core.cli import run

if TYPE_CHECKING:
    from multiprocessing.context import ForkServerContext

MAX_CPU_S = 30
PACKAGES = ("core", "dashboards", "datadog", "kube", "slo", "vault")


def time_command(command: str, folder: Path, *, exit_code: int = 0, env: Mapping[str, str] | None = None) -> float:
    """Run `sightline COMMAND` in a folder, in a new process that has its modules imported; return its CPU seconds.

    Its output is in the folder's `.output`. Of the variables `DD_*`, it gets only those in `env`.

    Raises:
        CaseError: it ended with another exit code, or took more than `MAX_CPU_S`.
    """
    context = _start_fork_server()
    seconds = context.Value("d", 0.0)
    process = context.Process(target=_run, args=(command, folder, dict(env or {}), seconds))
    process.start()
    process.join()
    if process.exitcode is not None and process.exitcode < 0:
        raise CaseError(f"killed; the limit is {MAX_CPU_S} s")
    if process.exitcode != exit_code:
        raise CaseError(f"exit code {process.exitcode}: {(folder / '.output').read_text()[:600]}")
    return float(seconds.value)


def on_files(
    objects: str, size: int, generate: Callable[[int], Mapping[str, str]], commands: Mapping[str, int]
) -> Workload[Path]:
    """Return a workload of files: `generate` returns their texts by name; `commands` has each command's exit code."""

    @contextmanager
    def prepare(folder: Path, count: int) -> Iterator[Path]:
        write_files(folder, generate(count))
        yield folder

    cases = {command: partial(time_command, command, exit_code=code) for command, code in commands.items()}
    return Workload(objects, size, prepare, cases)


def repeat(template: str, count: int) -> str:
    """Return so many copies of a text, with `<n>`, `<next>` and `<previous>` replaced by their numbers in a ring."""
    return "".join(
        template.replace("<n>", str(number))
        .replace("<next>", str((number + 1) % count))
        .replace("<previous>", str((number - 1) % count))
        for number in range(count)
    )


def write_files(folder: Path, texts: Mapping[str, str]) -> None:
    for name, text in texts.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text, encoding="utf-8")


@cache
def _start_fork_server() -> ForkServerContext:
    packages = [import_module(f"sightline_{name}") for name in PACKAGES]
    modules = [
        module.name
        for package in packages
        for module in pkgutil.walk_packages(package.__path__, f"{package.__name__}.")
    ]
    context = multiprocessing.get_context("forkserver")
    context.set_forkserver_preload(modules)
    return context


def _run(command: str, folder: Path, env: dict[str, str], seconds: Any) -> None:
    os.chdir(folder)
    for name in [name for name in os.environ if name.startswith(("DD_", "GITHUB_"))]:
        del os.environ[name]
    os.environ.update({"XDG_CACHE_HOME": str(folder / ".cache"), **env})
    resource.setrlimit(resource.RLIMIT_CPU, (MAX_CPU_S, MAX_CPU_S))
    with (folder / ".output").open("wb") as output:
        os.dup2(output.fileno(), 1)
        os.dup2(output.fileno(), 2)
    gc.freeze()  # the modules of other commands are not this one's cost
    began = time.process_time()
    code = run(shlex.split(command))
    children = resource.getrusage(resource.RUSAGE_CHILDREN)
    seconds.value = time.process_time() - began + children.ru_utime + children.ru_stime
    sys.exit(code)
