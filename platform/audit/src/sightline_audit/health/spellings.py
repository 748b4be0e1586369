"""What the names of metrics, tags and fields suggest: that they count failures, or that two mean the same."""

import re
from collections.abc import Iterable
from difflib import SequenceMatcher

_FAILURE = re.compile(
    r"err(or|no)?s?|\w*(error|fail|exception|timeout)\w*|timed|[45](xx|\d\d|\d?\*)|bad|fatal|critical|warn\w*|faults?"
    r"|(reject|drop|throttl|evict|crash|panic|abort|kill|restart|retr[yi]|deadlock|violat|overflow|discard|declin"
    r"|cancel|expir|exceed|corrupt|conflict|refus|oom)\w*"
    r"|denied|blocked|invalid|unhealthy|unavailable|unauthorized|dead|dlq|lost|slow|stuck"
)
_OUTCOME_KEY = re.compile(r"status|code|outcome|result|reason|state|phase|level|severity|success|condition")
_FILLERS = frozenset({"count", "total"})
_ABBREVIATIONS = {"production": "prod", "prd": "prod", "stg": "staging", "stage": "staging", "environment": "env"}
_MIN_SIMILARITY = 0.8
_MIN_TYPO_LENGTH = 5


def split_words(name: str) -> list[str]:
    """Return the words of a name in lower case, also those of `camelCase`."""
    return re.findall(r"[a-z0-9*]+", re.sub(r"(?<=[a-z])(?=[A-Z])", " ", name).lower())


def names_failure(name: str) -> bool:
    """Whether a name is that of something which should not happen, so that it may never be sent."""
    return any(_FAILURE.fullmatch(word) for word in split_words(name))


def names_outcome(tag: str) -> bool:
    """Whether a tag says how something ended, rather than where it happened."""
    key = tag.partition(":")[0]
    return names_failure(key) or any(_OUTCOME_KEY.fullmatch(word) for word in split_words(key))


def is_respelling(name: str, other: str) -> bool:
    """Whether two names differ only by separators, a plural, an ending such as `.count`, or one mistyped word.

    Siblings do not count, such as `rx_errors` and `tx_errors`, `2xx` and `5xx`, or `healthy` and `unhealthy`.
    """
    words = _list_stems(name)
    others = _list_stems(other)
    if "".join(words) == "".join(others):
        return name != other
    different = [pair for pair in zip(words, others, strict=False) if pair[0] != pair[1]]
    return len(words) == len(others) and len(different) == 1 and _is_typo(*different[0])


def is_related(name: str, other: str) -> bool:
    """Whether one name is a respelling of the other, or has all of its words."""
    words = set(split_words(name))
    others = set(split_words(other))
    return words <= others or others <= words or is_respelling(name, other)


def share_subject(name: str, other: str) -> bool:
    """Whether two names have a word in common, beyond one such as `errors`."""
    return not all(map(names_failure, set(_list_stems(name)) & set(_list_stems(other))))


def find_respelling(name: str, known: Iterable[str]) -> str:
    """Return the first known name that is another spelling of a name; empty if there is none."""
    return next((other for other in known if is_respelling(name, other)), "")


def _list_stems(name: str) -> list[str]:
    words = [_ABBREVIATIONS.get(word, word) for word in split_words(name)]
    if len(words) > 1 and words[-1] in _FILLERS:
        words.pop()
    return [re.sub(r"^fail(ed|ure)$", "fail", word.removesuffix("s")) for word in words]


def _is_typo(word: str, other: str) -> bool:
    if not (word + other).isalpha() or word[:1] != other[:1] or abs(len(word) - len(other)) > 1:
        return False
    if sorted(word) == sorted(other):
        return len(word) >= _MIN_TYPO_LENGTH - 1
    is_long = max(len(word), len(other)) >= _MIN_TYPO_LENGTH
    return is_long and SequenceMatcher(None, word, other).ratio() >= _MIN_SIMILARITY
