"""KPIs over DogStatsD: one timestamped count per series and ten-second bucket.

`shop.orders.placed:7|c|#outcome:accepted,...|T1700000000` is the total of the bucket. Datadog replaces the value if it
is sent again, because the agent does not aggregate values with a timestamp.

Limits, which OTLP does not have: DogStatsD has no acknowledgement. If the local agent is down, the socket reports it
and the cursor stays. A datagram lost later (a full buffer, the network) is not noticed; the buckets of the last minutes
are sent again when the relay is idle, which repairs short losses only. Datadog drops counts older than an hour.
"""

import errno
import socket
from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence

from datadog.util.format import normalize_tags

from sightline_telemetry.kpi import BUCKET_S, KpiRow, KpiStore, Series
from sightline_telemetry.meters.dogstatsd import address
from sightline_telemetry.settings import Settings

_MAX_UDP = 1432
_MAX_UNIX = 8192


class DogstatsdKpiTransport:
    """Sends the totals of buckets; they count as accepted if no datagram was refused."""

    def __init__(self, settings: Settings, *, resend_s: float = 300.0) -> None:
        self._address = address(settings.dogstatsd)
        self._tags = {"service": settings.service, "env": settings.env, "kpi_source": settings.service}
        if settings.kpi_host:
            # A bucket replaces only one of the same host, and each replica may have another agent.
            self._tags["host"] = settings.kpi_host
        self._resend_s = resend_s
        self._socket: socket.socket | None = None
        self._newest = 0.0

    def send(self, store: KpiStore, rows: Sequence[KpiRow], totals: Mapping[Series, int]) -> bool:
        """Send the totals of the buckets that `rows` change."""
        del totals
        last = rows[-1].id
        self._newest = max(self._newest, *(row.occurred_at for row in rows))
        lines: list[str] = []
        # Each round reads its whole bucket again. The faster way is not part of `KpiStore`, which others implement.
        read = getattr(store, "_read_merged", store.read_between)
        for bucket in sorted({row.bucket for row in rows}):
            touched = {row.series for row in rows if row.bucket == bucket}
            lines += self._lines(bucket, read(bucket, bucket + BUCKET_S, last), touched)
        return self._send_lines(lines)

    def refresh(self, store: KpiStore, totals: Mapping[Series, int]) -> bool:
        """Send the buckets of the last minutes again."""
        del totals
        if not self._newest:
            return True
        start = (self._newest - self._resend_s) // BUCKET_S * BUCKET_S
        by_bucket: dict[int, list[KpiRow]] = defaultdict(list)
        for row in store.read_between(start, self._newest + BUCKET_S, store.cursor()):
            by_bucket[row.bucket].append(row)
        lines = [line for bucket, rows in sorted(by_bucket.items()) for line in self._lines(bucket, rows, None)]
        return self._send_lines(lines)

    def close(self) -> None:
        """Close the socket."""
        if self._socket is not None:
            self._socket.close()
            self._socket = None

    def _lines(self, bucket: int, rows: Iterable[KpiRow], wanted: set[Series] | None) -> list[str]:
        totals: dict[Series, int] = defaultdict(int)
        for row in rows:
            if wanted is None or row.series in wanted:
                totals[row.series] += row.value
        return [self._line(series, total, bucket) for series, total in sorted(totals.items())]

    def _line(self, series: Series, total: int, bucket: int) -> str:
        tags = {**dict(series.attributes), **self._tags}
        text = ",".join(normalize_tags([f"{key}:{value}" for key, value in sorted(tags.items())]))
        return f"{series.name}:{total}|c|#{text}|T{bucket}"

    def _send_lines(self, lines: Sequence[str]) -> bool:
        try:
            for datagram in pack_datagrams(lines, _MAX_UNIX if "socket_path" in self._address else _MAX_UDP):
                self._connect().send(datagram)
            # A connected socket reports a refused datagram on its next use.
            refused = self._connect().getsockopt(socket.SOL_SOCKET, socket.SO_ERROR)
        except OSError:
            self.close()
            return False
        if refused in {errno.ECONNREFUSED, errno.EHOSTUNREACH, errno.ENETUNREACH}:
            self.close()
            return False
        return True

    def _connect(self) -> socket.socket:
        if self._socket is None:
            unix = self._address.get("socket_path")
            made = socket.socket(socket.AF_UNIX if unix else socket.AF_INET, socket.SOCK_DGRAM)
            made.settimeout(1.0)
            try:
                made.connect(unix or (self._address["host"], self._address["port"]))
            except OSError:
                made.close()
                raise
            self._socket = made
        return self._socket


def pack_datagrams(lines: Iterable[str], limit: int) -> list[bytes]:
    """Join the lines into datagrams of at most `limit` bytes."""
    datagrams: list[bytes] = []
    current = b""
    for line in lines:
        data = line.encode()
        if current and len(current) + 1 + len(data) > limit:
            datagrams.append(current)
            current = b""
        current = current + b"\n" + data if current else data
    if current:
        datagrams.append(current)
    return datagrams
