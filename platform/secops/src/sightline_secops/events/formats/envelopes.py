"""Takes records out of what AWS, Kubernetes, log shippers and log stores wrap them in."""

import base64
import io
import re
from collections.abc import Iterable
from typing import Any, NamedTuple

from sightline_core.quantities import format_size
from sightline_core.typed_values import pick, pick_text
from sightline_secops.events.counts import Rejected
from sightline_secops.events.formats.cluster_names import find_cluster
from sightline_secops.events.formats.decoder import Decoder
from sightline_secops.events.formats.exports import PARTIAL_REPLY, is_partial, open_export
from sightline_secops.events.formats.json_text import MAX_VALUES, close_truncated, load
from sightline_secops.events.formats.shippers import is_from_logger, open_shipped
from sightline_secops.events.parser import find_source

OWN_LISTS = ("Records", "Events", "logEvents")
"""Keys of lists of records: in CloudTrail's files, from `lookup-events`, in subscriptions of CloudWatch Logs."""
LISTS = ("items", "events", "data", "Messages", "streams", "resourceLogs")
"""The same for an `EventList`, `filter-log-events`, Datadog's API, SQS, Loki and OTLP. These words are
common, so what else the object has must be in `BESIDE_LISTS`."""
BESIDE_LISTS = frozenset(
    {"kind", "apiVersion", "metadata", "searchedLogStreams", "nextToken", "NextToken", "nextForwardToken"}
    | {"nextBackwardToken", "meta", "links", "ResponseMetadata", "dropped_entries", "encodingFlags"}
)
VAULT_PREFIX = r"[\w.-]{1,64}+|@cee: ?|\[?(?i:vault)[\w-]{0,64}+[\]:|]{0,2} ?"
"""Those prefixes of an audit device that no service would write before a user's text."""
_LINE_START = re.compile(rf"(?:\d{{4}}-\d\d-\d\dT\S++ std(?:out|err) F )?({VAULT_PREFIX})?(?=\{{)")
_BASE64_PATHS = {"awslogs": ("awslogs", "data"), "kinesis": ("kinesis", "data"), "SequenceNumber": ("Data",)}
_FIREHOSE_FIELDS = frozenset({"data", "recordId", "approximateArrivalTimestamp", "kinesisRecordMetadata"})
_TIME_FIELDS = {"cloudtrail": "eventTime", "kubernetes": "requestReceivedTimestamp", "vault": "time"}
_MAX_DEPTH = 12
_MAX_UNPACKED_BYTES = 32 << 20


class Record(NamedTuple):
    """A record as its source wrote it, and where it is."""

    value: dict[str, Any]
    origin: str


def are_bare(values: Iterable[tuple[object, str]]) -> bool:
    """Return whether all values are plainly records, so that an `Unwrapper` would only copy them."""
    for value, _ in values:
        if type(value) is not dict or "_raw" in value:
            return False
        if not (
            ("eventTime" in value and "eventID" in value)
            or "requestReceivedTimestamp" in value
            or (
                "time" in value or "timestamp" in value
                if "request" in value
                else "level" in value and "auditID" not in value
            )
        ):
            return False
    return True


class Unwrapper:
    """Collects the records in the values of one chunk.

    Attributes:
        records: The objects that are no envelopes.
        clusters: By the index of a record, the cluster that its envelopes name.
        rejected: What cannot be read.
        repaired: The number of wrapped records that were cut off, or had invalid Unicode.
    """

    def __init__(self) -> None:
        self.records: list[tuple[dict[str, Any], str]] = []
        self.clusters: dict[int, str] = {}
        self.rejected: list[Rejected] = []
        self.repaired = 0
        self._unpacked_bytes = 0

    def add(self, value: object, origin: str, cluster: str = "", time: object = None, depth: int = 0) -> None:
        """Add the records in a JSON value. `cluster` and `time` are what the envelopes around it say."""
        if depth > _MAX_DEPTH:
            self.rejected.append(Rejected(origin, f"the record is in more than {_MAX_DEPTH} envelopes"))
        elif isinstance(value, dict):
            time = value.get("@timestamp") or value.get("timestamp") or value.get("date") or time
            source = None if "_raw" in value or "kinesis" in value or "s3" in value else find_source(value)
            try:
                inner = None if source else self._open(value)
            except ValueError as error:
                self.rejected.append(Rejected(origin, str(error)))
                return
            if inner is not None:
                if {"_raw", "log", "message"}.isdisjoint(value) and is_partial(value):  # a line may have any fields
                    self.rejected.append(Rejected(origin, PARTIAL_REPLY))
                self.add(inner, origin, find_cluster(value, cluster), time, depth + 1)
                return
            # Shippers move the time to a field of their own.
            if time and source and source != "sign-in" and _TIME_FIELDS[source] not in value:
                value.setdefault("eventTime" if source == "cloudtrail" else "timestamp", time)
            self.clusters[len(self.records)] = cluster
            self.records.append((value, origin))
        elif isinstance(value, list) and value and all(pick_text(cell, "field") for cell in value):
            row = {cell["field"]: cell.get("value") for cell in value if cell["field"].startswith("@")}
            self.add(row, origin, cluster, time, depth + 1)  # of Logs Insights
        elif isinstance(value, list) and (not value or any(isinstance(item, dict | list) for item in value)):
            for index, item in enumerate(value):
                self.add(item, f"{origin.removesuffix(':1')}#{index}", cluster, time, depth + 1)
        else:
            self.rejected.append(Rejected(origin, "the record is not a JSON object"))

    def _open(self, value: dict[str, Any]) -> object:
        """Return the content of an envelope; None if the value is none. Raise a ValueError if it cannot be read."""
        if "_raw" in value and ("_time" in value or len(value) == 1):  # Splunk puts the line's fields beside it
            return {"message": value["_raw"], "timestamp": value.get("_time")}
        if is_from_logger(value):
            return None
        if (line := open_shipped(value)) is not None:
            return self._load_line(line) if isinstance(line, str) else line
        for key in (*OWN_LISTS, *LISTS):
            if isinstance(value.get(key), list) and (key in OWN_LISTS or value.keys() - {key} <= BESIDE_LISTS):
                return value[key]
        paths = [path for key, path in _BASE64_PATHS.items() if key in value]
        for path in [("data",)] if value.keys() <= _FIREHOSE_FIELDS else paths:
            if isinstance(data := pick(value, *path), str):
                return self._unpack(data)
        content = open_export(value)
        return self._load_line(content) if isinstance(content, str) else content

    def _load_line(self, line: str) -> object:
        start = _LINE_START.match(line)
        if start is None:
            return None
        text = line[start.end() :].encode()
        try:
            value, is_repaired = load(text)
        except ValueError as error:
            value, is_repaired = close_truncated(text), True
            if value is None and not start[1]:
                raise ValueError(f"the wrapped record is broken: {error}") from None
        if start[1] and find_source(value or {}) != "vault":
            return None
        self.repaired += is_repaired
        return value

    def _unpack(self, data: str) -> object:
        """Return the value or the lines in base64, which may be compressed."""
        try:
            decoder, content = Decoder(io.BytesIO(base64.b64decode(data, validate=True)).read), bytearray()
        except ValueError:
            raise ValueError("the wrapped data is not base64") from None
        while self._unpacked_bytes <= _MAX_UNPACKED_BYTES and (piece := decoder.read()):
            content += piece
            self._unpacked_bytes += len(piece)
        decoder.close()
        count = len(self.records) + len(self.rejected) + content.count(b"\n")
        if self._unpacked_bytes > _MAX_UNPACKED_BYTES or count > MAX_VALUES:
            raise ValueError(f"the wrapped data exceeds {format_size(_MAX_UNPACKED_BYTES)} or {MAX_VALUES:,} records")
        if decoder.damage or decoder.is_cut or b"\0" in content:
            raise ValueError(f"the wrapped data is broken: {decoder.damage or 'it is cut off, or no text'}")
        text = content.decode(errors="replace").strip()
        lines = text.split("\n") if "\n{" in text else [text]
        return [{"message": line} for line in lines if line] if len(lines) > 1 else {"message": text}
