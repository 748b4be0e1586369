"""The options of drills on the sample shop."""

from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from sightline_demo.options import Mode

SHOP_DRILLS = Path(__file__).with_name("drills.yaml")


@dataclass(frozen=True, slots=True)
class ShopOptions:
    """The options of `sightline drill run` that are marked "Shop", and the visits per second."""

    save: Path | None
    telemetry: Mode
    warm_up_s: float
    simulate_after_s: float
    seed: int
    rate: float = 1.0
