"""Matches label selectors, as the API server does.

https://kubernetes.io/docs/concepts/overview/working-with-objects/labels/#label-selectors
"""

from collections.abc import Iterable, Iterator, Mapping
from typing import TYPE_CHECKING, Any, Protocol

from sightline_core.lookup_indexes import TermIndex
from sightline_core.typed_values import items, mapping, words

if TYPE_CHECKING:
    from sightline_kube.manifests import Manifest

OPERATORS = frozenset({"In", "NotIn", "Exists", "DoesNotExist"})


def matches(selector: Any, labels: Mapping[str, str]) -> bool:
    """Whether a selector with `matchLabels` and `matchExpressions` matches labels.

    An empty selector matches everything, an invalid expression nothing.
    """
    wanted = mapping(mapping(selector).get("matchLabels"))
    return all(labels.get(key) == value for key, value in wanted.items()) and all(
        _holds(expression, labels) for expression in items(mapping(selector).get("matchExpressions"))
    )


def equals(selector: Any, labels: Mapping[str, str]) -> bool:
    """Whether a Service's selector matches labels. Unlike in `matches`, an empty one matches nothing."""
    wanted = mapping(selector)
    return bool(wanted) and all(labels.get(key) == value for key, value in wanted.items())


def _holds(expression: Any, labels: Mapping[str, str]) -> bool:
    operator, key = mapping(expression).get("operator"), str(mapping(expression).get("key"))
    values = items(mapping(expression).get("values"))
    if operator == "In":
        return key in labels and labels[key] in values
    if operator == "NotIn":
        return key not in labels or labels[key] not in values
    if operator == "Exists":
        return key in labels
    return operator == "DoesNotExist" and key not in labels


class Labelled(Protocol):
    """A pod, or a template of pods."""

    @property
    def namespace(self) -> str:
        """Its namespace."""

    @property
    def labels(self) -> Mapping[str, str]:
        """Its labels."""


class PodIndex[PodT: Labelled]:
    """Finds the pods of a selector without trying all. `namespaces` has the labels of each namespace."""

    def __init__(self, pods: Iterable[PodT], namespaces: Mapping[str, Mapping[str, str]] | None = None) -> None:
        self._namespaces = namespaces or {}
        self._index = TermIndex(pods, self._list_terms)

    def select(self, namespace: str, selector: Any = None) -> Iterator[PodT]:
        """Yield the pods of a namespace that a selector `matches`, in order."""
        candidates = self._index.find_candidates([[namespace], *_conditions("pod", selector)])
        return (pod for pod in candidates if pod.namespace == namespace and matches(selector, pod.labels))

    def select_across(self, namespace_selector: Any, selector: Any) -> Iterator[PodT]:
        """Yield the selected pods of all selected namespaces."""
        conditions = [*_conditions("namespace", namespace_selector), *_conditions("pod", selector)]
        for pod in self._index.find_candidates(conditions):
            if matches(namespace_selector, self._namespaces.get(pod.namespace, {})) and matches(selector, pod.labels):
                yield pod

    def select_behind(self, service: Manifest) -> Iterator[PodT]:
        """Yield the pods of a Service; one without a selector has none."""
        if labels := service.mapping("spec", "selector"):
            yield from self.select(service.effective_namespace, {"matchLabels": labels})

    def _list_terms(self, pod: PodT) -> Iterator[str | tuple[str, ...]]:
        yield pod.namespace
        for owner, labels in (("pod", pod.labels), ("namespace", self._namespaces.get(pod.namespace, {}))):
            for key, value in labels.items():
                yield from ((owner, key), (owner, key, value))


def _conditions(owner: str, selector: Any) -> Iterator[list[tuple[str, ...]]]:
    """Yield lists of terms; whatever the selector matches has one of each list."""
    for key, value in words(mapping(selector).get("matchLabels")).items():
        yield [(owner, key, value)]
    for expression in map(mapping, items(mapping(selector).get("matchExpressions"))):
        key = str(expression.get("key"))
        if expression.get("operator") == "In":
            yield [(owner, key, str(value)) for value in items(expression.get("values"))]
        elif expression.get("operator") == "Exists":
            yield [(owner, key)]
