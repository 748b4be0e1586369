"""Checks metrics against their declarations.

What contradicts them raises in tests and development. In production it is dropped, counted and logged once, so that a
wrong metric never fails a request. A name is unknown if the first word of no declared metric is its own: such a metric
is sent as it is, with limited values for each attribute.
"""

import json
import math
import threading
from collections import Counter
from collections.abc import Mapping

from sightline_telemetry import metric_registry, request_scope
from sightline_telemetry.logs import get_logger
from sightline_telemetry.signals import Instrument, InstrumentKind, RuntimeValues

MAX_UNKNOWN_NAMES = 200
UNKNOWN_VALUES = RuntimeValues(64)


class UndeclaredSignalError(ValueError):
    """The name, kind, attribute or value of a metric contradicts the declarations."""


class Checker:
    """Checks each emitted value; combinations that were accepted are cached."""

    def __init__(self, *, strict: bool) -> None:
        self._strict = strict
        self._accepted: dict[tuple[str, frozenset[tuple[str, str]]], Instrument] = {}
        self._unknown: dict[str, Instrument] = {}
        self._in_memory: set[str] = set()
        self._seen_values: dict[tuple[str, str], set[str]] = {}
        self._lock = threading.Lock()
        self.dropped: Counter[str] = Counter()

    def check(
        self, name: str, kind: InstrumentKind, value: float, attributes: Mapping[str, str], *, kpi: bool
    ) -> tuple[Instrument, Mapping[str, str]] | None:
        """Return the instrument and its attributes with `traffic` added; None if the value is to be dropped.

        `kpi`: whether it is sent through the outbox, which must match the declaration.
        """
        attributes = {"traffic": request_scope.traffic(), **{key: _as_text(text) for key, text in attributes.items()}}
        try:
            return self._validate(name, kind, value, attributes, kpi=kpi), attributes
        except UndeclaredSignalError as error:
            if self._strict:
                raise
            with self._lock:
                self.dropped[name] += 1
                first = self.dropped[name] == 1
            if first:
                get_logger(__name__).error("undeclared signal dropped", signal=name, reason=str(error))
            return None

    def _validate(
        self, name: str, kind: InstrumentKind, value: float, attributes: Mapping[str, str], *, kpi: bool
    ) -> Instrument:
        if not math.isfinite(value) or (kind == "counter" and value < 0):
            raise UndeclaredSignalError(f"`{name}` cannot take the value {value}")
        if kpi and value % 1:
            raise UndeclaredSignalError(f"`{name}` counts whole numbers, not {value}: use a minor unit, such as cents")
        key = (name, frozenset(attributes.items()))
        known = self._accepted.get(key)
        if known is not None and known.kind == kind and (known.kpi == kpi or (name in self._in_memory and not kpi)):
            return known
        instrument = metric_registry.find(name) or self._accept_unknown(name, kind, kpi=kpi)
        if instrument.kind != kind:
            raise UndeclaredSignalError(f"`{name}` is a {instrument.kind}, not a {kind}")
        if instrument.kpi and not kpi and metric_registry.is_own(name):
            self._allow_in_memory(name)
        elif instrument.kpi != kpi:
            raise UndeclaredSignalError(
                f"`{name}` is {'a KPI: write it to the outbox' if instrument.kpi else 'not a KPI'}"
            )
        if name not in self._unknown and attributes.keys() != instrument.attributes.keys():
            raise UndeclaredSignalError(
                f"`{name}` has the attributes {sorted(instrument.attributes)}, not {sorted(attributes)}"
            )
        if kpi and len(json.dumps(sorted(attributes.items()))) > metric_registry.MAX_KPI_ATTRIBUTES:
            raise UndeclaredSignalError(f"the attributes of `{name}` are too long: {attributes}")
        with self._lock:
            for attribute, text in attributes.items():
                self._check_value(instrument, attribute, text)
            self._accepted[key] = instrument
        return instrument

    def _allow_in_memory(self, name: str) -> None:
        """Accept a KPI of the service as a metric, for services without a database."""
        if name not in self._in_memory:
            self._in_memory.add(name)
            help_ = "record it by `sightline_service.kpis`, or declare it by `declare_counter`"
            get_logger(__name__).warning("KPI counted in memory: a crash loses its last seconds", kpi=name, help=help_)

    def _accept_unknown(self, name: str, kind: InstrumentKind, *, kpi: bool) -> Instrument:
        """Return the instrument of a name that is not declared, as its first use has it."""
        known = self._unknown.get(name)
        if known is not None:
            return known
        if metric_registry.is_known_namespace(name):
            raise UndeclaredSignalError(f"`{name}` is not declared, unlike others of its first word")
        try:
            metric_registry.check_name(name)
        except metric_registry.DeclarationError as error:
            raise UndeclaredSignalError(str(error)) from error
        if len(self._unknown) >= MAX_UNKNOWN_NAMES:
            raise UndeclaredSignalError(f"`{name}` is one of over {MAX_UNKNOWN_NAMES} undeclared names")
        self._unknown[name] = Instrument(name, "", kind, "", {}, kpi=kpi)
        function = f"declare_{'kpi' if kpi else kind}"
        get_logger(__name__).warning("undeclared metric", metric=name, help=f"declare it: `{function}({name!r}, ...)`")
        return self._unknown[name]

    def _check_value(self, instrument: Instrument, attribute: str, text: str) -> None:
        values = instrument.attributes.get(attribute, UNKNOWN_VALUES)
        if isinstance(values, RuntimeValues):
            seen = self._seen_values.setdefault((instrument.name, attribute), set())
            if text not in seen:
                if len(seen) >= values.limit:
                    raise UndeclaredSignalError(f"`{attribute}` of `{instrument.name}` has over {values.limit} values")
                seen.add(text)
        elif text not in values:
            raise UndeclaredSignalError(f"`{text}` is not a declared value of `{attribute}` of `{instrument.name}`")


def _as_text(value: object) -> str:
    return str(value).lower() if isinstance(value, bool) else str(value)
