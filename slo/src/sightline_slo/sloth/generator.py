"""Generates the rules of an SLO with a chain of plugins, as Sloth does."""

from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING

from sightline_slo.sloth.go import formats
from sightline_slo.sloth.model import Info, PluginUse, Process, Request, Result, Rules, Slo, SlothError, Spec, Windows

if TYPE_CHECKING:
    from sightline_slo.sloth import plugins

DEFAULT_CHAIN = tuple(
    PluginUse(f"sloth.dev/core/{name}/v1") for name in ("validate", "sli_rules", "metadata_rules", "alert_rules")
)


class Generator:
    """Generates the rules of specs with the options of a run."""

    def __init__(
        self,
        windows: Mapping[int, Windows],
        repository: plugins.Repository,
        version: str,
        *,
        extra_labels: Mapping[str, str] | None = None,
        command_plugins: Sequence[PluginUse] = (),
        default_plugins: bool = True,
    ) -> None:
        self.windows = windows
        self._repository = repository
        self._version = version
        self._extra_labels = dict(extra_labels or {})
        self._command_plugins = list(command_plugins)
        self._checking = False
        self._default_chain = DEFAULT_CHAIN if default_plugins else ()

    def generate(self, spec: Spec) -> list[Result]:
        """Return the rules of every SLO of a spec.

        Raises:
            SlothError: the first error.
        """
        ids: set[str] = set()
        for slo in spec.slos:
            if slo.id in ids:
                raise SlothError(
                    f'could not generate Prometheus SLO rules: invalid SLO group: SLO ID "{slo.id}" is repeated'
                )
            ids.add(slo.id)
        info = Info(self._version, spec.mode, spec.version)
        results = []
        for slo in spec.slos:
            slo.labels = slo.labels | self._extra_labels
            try:
                results.append(self._generate_slo(info, spec, slo))
            except SlothError as error:
                raise SlothError(
                    f'could not generate Prometheus SLO rules: could not generate "{slo.id}" slo: {error}'
                ) from error
        return results

    def check(self, spec: Spec) -> None:
        """Find the errors that `generate` would find, without generating all rules.

        Raises:
            SlothError: the first error.
        """
        self._checking = True
        try:
            self.generate(spec)
        finally:
            self._checking = False

    def _generate_slo(self, info: Info, spec: Spec, slo: Slo) -> Result:
        windows = self.windows.get(slo.period_ms)
        if windows is None:
            raise SlothError(f"the {formats.format_ms(slo.period_ms)} SLO period time window is not supported")
        request = Request(info, slo, windows, spec.kubernetes)
        rules = Rules()
        for process in self._chain(slo):
            try:
                process(request, rules)
            except SlothError as error:
                raise SlothError(f"slo processor failed: {error}") from error
        for group, kind in (
            (rules.sli, "sli-recordings"),
            (rules.metadata, "meta-recordings"),
            (rules.alerts, "alerts"),
        ):
            group.name = group.name or f"sloth-slo-{kind}-{slo.id}"
        # Extra groups have no name, because Sloth by mistake only sets it on a copy.
        return Result(request.slo, rules)

    def _chain(self, slo: Slo) -> list[Process]:
        uses = [*([] if slo.override_plugins else self._command_plugins), *slo.plugins]
        uses.sort(key=lambda use: use.priority)
        processes = [(use.priority, self._repository.slo(use)) for use in uses]
        # For a check, the rules for metadata and alerts are only needed if other plugins use them.
        default_uses = self._default_chain[:2] if self._checking and not processes else self._default_chain
        default = [] if slo.override_plugins else [self._repository.slo(use) for use in default_uses]
        before = [process for priority, process in processes if priority < 0]
        return [*before, *default, *(process for priority, process in processes if priority >= 0)]
