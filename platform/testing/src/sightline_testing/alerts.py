"""The result of `sightline.alerts`."""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_testing.errors import FixtureError
from sightline_testing.results import MonitorResult, indent

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator, Sequence

NOT_EVALUATED = "NOT EVALUATED"


class Alerts:
    """The keys of the monitors that have alerted. A monitor is evaluated when it is first asked for, within its test.

    An answer that a monitor is quiet raises `FixtureError` if the monitor cannot be evaluated, or if the traffic is
    incomplete. So does an unknown key.

    Attributes:
        assumption: the simulated traffic, and the traffic before it, in words.
    """

    def __init__(
        self, assumption: str, evaluate: Callable[[str | None], list[MonitorResult]], gaps: Sequence[str]
    ) -> None:
        """`evaluate` returns the result of a key, or of all selected monitors. `gaps` is what the traffic lacks."""
        self.assumption = assumption
        self._evaluate = evaluate
        self._gaps = gaps
        self._results: dict[str | None, list[MonitorResult]] = {}

    def __getitem__(self, key: str) -> MonitorResult:
        __tracebackhide__ = True
        if not isinstance(key, str):
            raise FixtureError(f"monitor key must be a string, got {key!r}")
        (result,) = self._get(key)
        self._require_certain([result], "ask for another monitor, or test this one with `sightline datadog test`")
        return result

    def __contains__(self, key: str) -> bool:
        __tracebackhide__ = True
        return self[key].after_s is not None

    def __iter__(self) -> Iterator[str]:
        __tracebackhide__ = True
        results = self._get(None)
        self._require_certain(results, "leave them out with `alerts(ignore=[KEY])`")
        return iter([result.key for result in results if result.after_s is not None])

    def __len__(self) -> int:
        __tracebackhide__ = True
        return sum(1 for _ in self)

    def __eq__(self, other: object) -> bool:
        """Compare with a set, list or tuple of keys. Anything else raises, as `!=` would always be true."""
        __tracebackhide__ = True
        if not isinstance(other, set | frozenset | list | tuple | Alerts):
            raise FixtureError(f"cannot compare alerts with {other!r}", help="compare them with a set of keys")
        for key in other:
            self[key]
        return set(self) == set(other)

    __hash__ = None  # type: ignore[assignment]  # as for a set

    def __repr__(self) -> str:
        states = {result.key: result.state for results in self._results.values() for result in results}
        return f"Alerts({states})"

    def __str__(self) -> str:
        """Return the assumption, and the results of the monitors that were asked for."""
        lines = dict.fromkeys(str(result) for results in self._results.values() for result in results)
        return self.assumption + indent(lines)

    def _get(self, key: str | None) -> list[MonitorResult]:
        __tracebackhide__ = True
        if key not in self._results:
            self._results[key] = self._evaluate(key)
        return self._results[key]

    def _require_certain(self, results: Sequence[MonitorResult], fix: str) -> None:
        __tracebackhide__ = True
        quiet = [result for result in results if result.after_s is None]
        if unevaluated := [f"{result.key}: {result.reason}" for result in quiet if result.state == NOT_EVALUATED]:
            raise FixtureError("cannot evaluate a monitor", why="\n".join(unevaluated), help=fix)
        if quiet and self._gaps:
            message = f"`{quiet[0].key}` has not alerted, but the test's telemetry is incomplete"
            raise FixtureError(message, why="\n".join(self._gaps))
