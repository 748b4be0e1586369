"""The steps that daily work and attacks are both made of."""

import json
from functools import partial
from typing import TYPE_CHECKING, NamedTuple

if TYPE_CHECKING:
    from sightline_secops.model.events import Outcome, Source


class Step(NamedTuple):
    """One kind of request, made once or several times in a row.

    Attributes:
        source: The log that records it.
        name: `s3:GetObject`, `create pods/exec`, or Vault's operation and path, with `{}` for the target.
        pool: The kind of target, such as `bucket`; empty if there is none.
        detail: Names further parameters, such as `public`; `resources.py` has them.
        outcome: How it ends.
        times: How often it is made, on average.
        chance: How likely it is made at all.
        gap: The mean number of seconds before each request.
        extra: The parameters that `having` gave it, as JSON.
        console: Whether a page of AWS's console makes it.
    """

    source: Source
    name: str
    pool: str = ""
    detail: str = ""
    outcome: Outcome = "ok"
    times: float = 1
    chance: float = 1
    gap: float = 4
    extra: str = ""
    console: bool = False

    def having(self, **parameters: object) -> Step:
        """Return the step with parameters in AWS, or an object in Kubernetes, that only one script needs."""
        return self._replace(extra=json.dumps(parameters))


class Call(NamedTuple):
    """A step with its target, in the account, namespace or folder of secrets of a team."""

    step: Step
    target: str
    team: str
    region: str


Task = tuple[Step, ...]

aws = partial(Step, "cloudtrail")
kube = partial(Step, "kubernetes")
vault = partial(Step, "vault")
sign_in = partial(Step, "sign-in", "sign-in")


def browse(service: str, names: str, *, chance: float = 0.6, gap: float = 6, outcome: Outcome = "ok") -> Task:
    """Return calls to one AWS service that have no target; `names` are separated by spaces."""
    return tuple(aws(f"{service}:{name}", chance=chance, gap=gap, outcome=outcome) for name in names.split())
