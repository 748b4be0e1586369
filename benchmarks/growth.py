"""How the CPU time of each command and page grows with ten times the objects, and how fast too much is refused.

    python benchmarks/growth.py [--list] [--scale 1] [NAME ...]

NAME selects the rows that contain it, such as `kube` or `refuse`. The cases are the `WORKLOADS` and `REFUSALS` of
the modules in `growth_cases/`. Start-up is not counted in growth, which it would hide; it is counted in refusals.
The exit code is 1 if a limit is exceeded.
"""

import argparse
import pkgutil
import sys
import tempfile
from collections.abc import Callable
from contextlib import ExitStack
from importlib import import_module
from pathlib import Path
from statistics import fmean
from typing import Any

import growth_cases
from growth_cases import CaseError, Refusal, Workload

FACTOR, MAX_RATIO, MAX_REFUSAL_S = 10, 13, 1.0
ROUNDS = 3


def collect(attribute: str) -> list[Any]:
    """Return the entries of this list in all modules of cases."""
    modules = (import_module(f"growth_cases.{module.name}") for module in pkgutil.iter_modules(growth_cases.__path__))
    return [entry for module in modules for entry in getattr(module, attribute, ())]


def measure_both(measure: Callable[[Any], float], small: Any, large: Any) -> tuple[float, float]:
    """Return the CPU seconds at both sizes; the means of more runs if the first pair is somewhat above the limit.

    A shared processor changes its speed from second to second, so both sizes take turns, for equally long.
    """
    small_s, large_s = measure(small), measure(large)
    if not MAX_RATIO * small_s < large_s < 2 * MAX_RATIO * small_s:
        return small_s, large_s
    rounds = [(fmean(measure(small) for _ in range(FACTOR)), measure(large)) for _ in range(ROUNDS)]
    small_runs, large_runs = zip(*rounds, strict=True)
    return fmean(small_runs), fmean(large_runs)


def report_growth(workload: Workload[Any], names: list[str], scale: float) -> int:
    """Print a row for each of the named cases; return how many failed."""
    size, failures = max(round(workload.size * scale), 1), 0
    with ExitStack() as stack:
        small, large = (
            stack.enter_context(workload.prepare(Path(stack.enter_context(tempfile.TemporaryDirectory())), count))
            for count in (size, size * FACTOR)
        )
        for name in names:
            try:
                small_s, large_s = measure_both(workload.cases[name], small, large)
                ratio = large_s / max(small_s, 1e-4)
                passed, result = ratio <= MAX_RATIO, f"{small_s:7.3f} {large_s:7.3f} {ratio:6.1f}"
            except CaseError as error:
                passed, result = False, str(error)
            print_row(name, f"{size:,} {workload.objects}", result, passed=passed)
            failures += not passed
    return failures


def report_refusal(refusal: Refusal) -> bool:
    """Print the row of a refusal; return whether it failed."""
    with tempfile.TemporaryDirectory() as folder:
        try:
            seconds = refusal.measure(Path(folder))
            passed, result = seconds <= MAX_REFUSAL_S, f"{seconds:7.3f}"
        except CaseError as error:
            passed, result = False, str(error)
    print_row(refusal.name, "refuses too much input", result, passed=passed)
    return not passed


def print_row(name: str, given: str, result: str, *, passed: bool = True) -> None:
    print(f"{name:<60} {given:<34} {result}{'' if passed else '  FAILED'}", flush=True)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("names", nargs="*", metavar="NAME")
    parser.add_argument("--list", action="store_true", help="list the cases without running them")
    parser.add_argument("--scale", type=float, default=1, help="multiply all sizes")
    options = parser.parse_args()

    def is_selected(row: str) -> bool:
        return not options.names or any(name in row for name in options.names)

    workloads = [
        (workload, names)
        for workload in collect("WORKLOADS")
        if (names := [name for name in workload.cases if is_selected(f"{name}: {workload.objects}")])
    ]
    refusals = [refusal for refusal in collect("REFUSALS") if is_selected(f"{refusal.name}: refuses")]
    rows = [f"{name}: {workload.objects}" for workload, names in workloads for name in names]
    rows += [f"{refusal.name}: refuses" for refusal in refusals]
    if not rows:
        parser.error("no case has such a name; see --list")
    if options.list:
        print("\n".join(rows))
        return 0
    print_row("CPU seconds of", "input at 1x", f"{'1x':>7} {'10x':>7} {'ratio':>6}")
    failures = sum(report_growth(workload, names, options.scale) for workload, names in workloads)
    failures += sum(report_refusal(refusal) for refusal in refusals)
    print(f"{failures} of {len(rows)} failed (limits: ratio {MAX_RATIO}, refusal {MAX_REFUSAL_S:g} s)")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
