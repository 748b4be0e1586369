"""Count the items of an OTLP request in protobuf before it is decoded.

A loop over all fields would take as long as decoding. So protobuf's own parser reads one level of a small chunk at a
time, with the inner messages as bytes. Those of one field are joined, which merges their lists, and read likewise.
"""

from functools import cache
from typing import Any

from google.protobuf import descriptor_pool, message_factory
from google.protobuf.descriptor_pb2 import DescriptorProto, FieldDescriptorProto, FileDescriptorProto
from google.protobuf.message import DecodeError, Message

from sightline_local.intake import item_limits
from sightline_local.intake.sketch import read_varint

ATTRIBUTE_LISTS = frozenset({"attributes", "filtered_attributes", "filteredAttributes", "metadata", "values"})
"""The lists of messages that are not records."""
_CHUNK = 256 * 1024
_MAX_DEPTH = 100
_VARINT, _DELIMITED = 0, 2
_FIXED_SIZES = {1: 8, 5: 4}


def check_protobuf(message: type[Message], body: bytes) -> None:
    """Check the number of items in an encoded message.

    Raises:
        IntakeError: there are too many.
        DecodeError: the message is invalid.
    """
    if len(body) > 2 * item_limits.MAX_RECORDS:  # a record takes at least two bytes
        try:
            _Tally().add_message(message.DESCRIPTOR, memoryview(body), 0)
        except (LookupError, OverflowError) as error:
            raise DecodeError("a field is incomplete, or has an unknown wire type") from error


class _Tally:
    """The items so far. It raises as soon as they are too many."""

    def __init__(self) -> None:
        self._records = self._objects = self._values = self._fields = 0

    def add_message(self, descriptor: Any, data: memoryview, depth: int) -> None:
        """Count a message of any size, by cutting it into chunks between its fields."""
        chunk_start = at = 0
        while at < len(data):
            field_start = at
            tag, at = read_varint(data, at)
            if tag & 7 == _DELIMITED:
                size, at = read_varint(data, at)
            else:
                size = read_varint(data, at)[1] - at if tag & 7 == _VARINT else _FIXED_SIZES[tag & 7]
            at += size
            self._fields += 1
            if at - chunk_start > _CHUNK:
                self._add_chunk(descriptor, bytes(data[chunk_start : field_start if size > _CHUNK else at]), depth)
                if size > _CHUNK:
                    self._add_large_field(descriptor, tag >> 3, data[at - size : at], depth)
                item_limits.check_counts(values=self._fields)  # unknown fields take time, too
                chunk_start = at
        self._add_chunk(descriptor, bytes(data[chunk_start:]), depth)

    def _add_large_field(self, descriptor: Any, number: int, data: memoryview, depth: int) -> None:
        field = descriptor.fields_by_number.get(number)
        if field and number in _build_outline(descriptor)[1]:
            self._add_entries(field, 1 if field.message_type else len(data))  # a packed number can be one byte
        if field and field.message_type:
            self.add_message(field.message_type, data, depth + 1)

    def _add_chunk(self, descriptor: Any, data: bytes, depth: int) -> None:
        if depth > _MAX_DEPTH:
            raise DecodeError("messages are nested too deep")
        outline, lists = _build_outline(descriptor)
        for outlined, entries in outline.FromString(data).ListFields():
            field = descriptor.fields_by_number[outlined.number]
            if field.number in lists:
                self._add_entries(field, len(entries))
            if field.message_type:
                self._add_chunk(field.message_type, b"".join(entries), depth + 1)

    def _add_entries(self, field: Any, count: int) -> None:
        self._values += count
        if field.message_type:
            self._objects += count
            self._records += 0 if field.name in ATTRIBUTE_LISTS else count
        item_limits.check_counts(records=self._records, objects=self._objects, values=self._values)


@cache
def _build_outline(descriptor: Any) -> tuple[type[Message], frozenset[int]]:
    """Return a type with the lists of a message and its inner messages as bytes, and the numbers of the lists."""
    original, file = DescriptorProto(), FileDescriptorProto(name="outline.proto", syntax="proto3")
    descriptor.CopyToProto(original)
    outline = file.message_type.add(name="Outline")
    lists = frozenset(field.number for field in original.field if field.label == FieldDescriptorProto.LABEL_REPEATED)
    for field in original.field:
        is_message = field.type == FieldDescriptorProto.TYPE_MESSAGE
        if is_message or field.number in lists:
            kind = FieldDescriptorProto.TYPE_BYTES if is_message else field.type
            outline.field.add(name=field.name, number=field.number, type=kind, label="LABEL_REPEATED")
    pool = descriptor_pool.DescriptorPool()
    pool.Add(file)
    return message_factory.GetMessageClass(pool.FindMessageTypeByName("Outline")), lists
