"""Mode `none`: the cursor and the totals of KPIs are updated, but nothing is sent."""

from collections.abc import Mapping, Sequence

from sightline_telemetry.kpi import KpiRow, KpiStore, Series


class NoKpiTransport:
    """Accepts all KPIs and discards them."""

    def send(self, store: KpiStore, rows: Sequence[KpiRow], totals: Mapping[Series, int]) -> bool:
        """Accept the rows."""
        del store, rows, totals
        return True

    def refresh(self, store: KpiStore, totals: Mapping[Series, int]) -> bool:
        """Send nothing."""
        del store, totals
        return True

    def close(self) -> None:
        """Do nothing."""
