"""Tells another spelling of an environment's name from the name of another environment."""

import re
from collections.abc import Iterable

from sightline_core.quantities import join_names
from sightline_slo.canary.indicators import UnsplittableError

_SPELLINGS = {
    "prod": ("prod", "production", "prd", "live"),
    "staging": ("staging", "stage", "stg"),
    "dev": ("dev", "development"),
    "test": ("test", "testing"),
    **{name: (name,) for name in ("qa", "uat", "preprod", "nonprod", "preview", "sandbox")},
}
_STAGES = {spelling: stage for stage, spellings in _SPELLINGS.items() for spelling in spellings}


class OtherEnvironmentError(UnsplittableError):
    """An SLO has only events of other environments. Unlike other SLOs that cannot be split, it prevents a pass."""

    def __init__(self, found: Iterable[str], env: str) -> None:
        fix = "if that is the same environment, give its name as the variable `env`"
        super().__init__(f"its events are in {join_names(sorted(set(found)))}, and none is in {env}; {fix}")


def is_same_env(name: str, env: str) -> bool:
    """Whether two names differ only in spelling, as `Production-EU` and `prod_eu` do."""
    return _list_words(name) == _list_words(env)


def names_other_stage(name: str, env: str) -> bool:
    """Whether a name such as `shop-staging` has a stage that `env` lacks. An `env` without one may be production."""
    own = _find_stages(env) or {"prod"}
    return not _find_stages(name) <= own


def _list_words(name: str) -> list[str]:
    joined = re.sub(r"(pre|non)[\W_]?prod(uction)?", r"\1prod", name.lower())
    return [_STAGES.get(word, word) for word in re.findall(r"[^\W\d_]+|\d+", joined)]


def _find_stages(name: str) -> set[str]:
    return _SPELLINGS.keys() & _list_words(name)
