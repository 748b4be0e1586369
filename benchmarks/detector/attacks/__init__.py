"""The scripted attacks on the generated company.

Only the set `reserve` is held out; the others were used to develop the detector. It was written without reading or
running the detector. If you work on the detector, do not read `reserve_*.py` or tune anything on their results: the set
would no longer be held out.
"""

from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING

from benchmarks.detector.attacks import additional, mitre_aws, mitre_services, reserve_aws, reserve_services
from sightline_secops.bench import attacks

if TYPE_CHECKING:
    from sightline_secops.bench.company.script_player import Script


def _mix(aws: Sequence[Script], services: Sequence[Script]) -> tuple[Script, ...]:
    # A run plays one half or the other, so each half needs attacks on every source.
    return (*aws[::2], *services[::2], *aws[1::2], *services[1::2])


ATTACK_SETS: Mapping[str, tuple[Script, ...]] = {
    "development": attacks.SCRIPTS,
    "development-2": additional.SCRIPTS,
    "development-3": _mix(mitre_aws.SCRIPTS, mitre_services.SCRIPTS),
    "reserve": _mix(reserve_aws.SCRIPTS, reserve_services.SCRIPTS),
    "none": (),
}
"""The attacks for each value of `--episodes`."""
