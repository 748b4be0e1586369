"""Exponential histograms of OpenTelemetry: bins whose bounds are powers of a base.

https://opentelemetry.io/docs/specs/otel/metrics/data-model/#exponentialhistogram
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from sightline_local.store.bins import Bin

SCALES = range(-10, 21)


@dataclass(frozen=True, slots=True)
class Exponential:
    """The counts of an exponential histogram by index; the base is `2 ** (2 ** -scale)`."""

    scale: int
    zeros: float
    positive: Mapping[int, float]
    negative: Mapping[int, float]

    def subtract(self, earlier: Exponential) -> Exponential:
        """Return what was added since an earlier state; all of it if the sender restarted."""
        scale = min(self.scale, earlier.scale)
        now, then = self._merge(scale), earlier._merge(scale)
        zeros = now.zeros - then.zeros
        positive, negative = _subtract(now.positive, then.positive), _subtract(now.negative, then.negative)
        if zeros < 0 or positive is None or negative is None:
            return self
        return Exponential(scale, zeros, positive, negative)

    def bins(self) -> dict[Bin, float]:
        """Return the counts by bounds.

        Raises:
            OverflowError: a bound is no finite number.
        """
        counts: dict[Bin, float] = {(0.0, 0.0): self.zeros} if self.zeros else {}
        width = 2.0**-self.scale
        for index, count in self.positive.items():
            counts[(2.0 ** (index * width), 2.0 ** ((index + 1) * width))] = count
        for index, count in self.negative.items():
            counts[(-(2.0 ** ((index + 1) * width)), -(2.0 ** (index * width)))] = count
        return counts

    def encode(self) -> tuple[float, ...]:
        """Return the histogram as numbers, to store it as the last total of a series."""
        pairs = [number for side in (self.positive, self.negative) for pair in side.items() for number in pair]
        return (self.scale, self.zeros, len(self.positive), *pairs)

    @classmethod
    def decode(cls, numbers: Sequence[float]) -> Exponential:
        """Return the histogram that `encode` wrote."""
        scale, zeros, size = int(numbers[0]), numbers[1], int(numbers[2])
        pairs = [(int(numbers[at]), numbers[at + 1]) for at in range(3, len(numbers), 2)]
        return cls(scale, zeros, dict(pairs[:size]), dict(pairs[size:]))

    def _merge(self, scale: int) -> Exponential:
        """Return the histogram in the wider bins of a lower scale."""
        shift = self.scale - scale
        sides: list[dict[int, float]] = []
        for side in (self.positive, self.negative):
            merged: dict[int, float] = {}
            for index, count in side.items():
                merged[index >> shift] = merged.get(index >> shift, 0.0) + count
            sides.append(merged)
        return Exponential(scale, self.zeros, *sides)


def _subtract(now: Mapping[int, float], then: Mapping[int, float]) -> dict[int, float] | None:
    if any(count > now.get(index, 0.0) for index, count in then.items()):
        return None
    return {index: count - then.get(index, 0.0) for index, count in now.items() if count > then.get(index, 0.0)}
