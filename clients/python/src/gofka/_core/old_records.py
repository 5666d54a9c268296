"""Records in formats 0 and 1, which Kafka wrote before 0.11. Brokers still return them from old segments.

    offset int64 | size int32 | CRC-32 int32 | magic int8 | attributes int8 | timestamp int64 (format 1)
    key and value: each an int32 length, -1 for null, and the bytes

A compressed message contains other messages in its value, and has the offset of the last one.
"""

from __future__ import annotations

from struct import Struct
from struct import error as StructError
from typing import Any, Callable, Iterator, List, NamedTuple, Optional, Tuple
from zlib import crc32

from .._codecs import decompress
from .._errors import CorruptBatchError
from ..records import ConsumerRecord
from .record_fields import Deserializer, refused

_start = Struct(">qiIbb")
_long = Struct(">q")
_length = Struct(">i")
#: The offset and size fields, which the size doesn't include.
_START_BYTES = 12
_CHECKED_FROM = 16
#: Size of a message with neither key nor value.
SIZE_MIN = 14
_CODEC_MASK = 7
_APPEND_TIME = 8
_NO_TIMESTAMP = -1


class _Message(NamedTuple):
    offset: int
    magic: int
    attributes: int
    timestamp: int
    key: Optional[bytes]
    value: Optional[bytes]


def _messages(data: bytes, check_crcs: bool) -> Iterator[_Message]:
    at = 0
    while at < len(data):
        offset, size, crc, magic, attributes = _start.unpack_from(data, at)
        end = at + _START_BYTES + size
        if size < SIZE_MIN or end > len(data) or magic not in (0, 1):
            raise CorruptBatchError(
                f"the message at offset {offset} has an invalid format ({magic}) or size ({size} bytes)"
            )
        if check_crcs and crc32(memoryview(data)[at + _CHECKED_FROM : end]) != crc:
            raise CorruptBatchError(f"checksum mismatch in the message at offset {offset}")
        at += _start.size
        timestamp = _NO_TIMESTAMP
        if magic == 1:
            (timestamp,) = _long.unpack_from(data, at)
            at += _long.size
        key, at = _bytes(data, at, end)
        value, at = _bytes(data, at, end)
        if at != end:
            raise CorruptBatchError(f"the message at offset {offset} has {end - at} trailing bytes")
        yield _Message(offset, magic, attributes, timestamp, key, value)


def _bytes(data: bytes, at: int, end: int) -> Tuple[Optional[bytes], int]:
    (length,) = _length.unpack_from(data, at)
    at += _length.size
    if length == -1:
        return None, at
    if length < 0 or length > end - at:
        raise CorruptBatchError(f"a key or value of {length} bytes doesn't fit in its message")
    return data[at : at + length], at + length


class OldBatch:
    """One compressed message, or a run of uncompressed messages."""

    __slots__ = ("base_offset", "last_offset", "size", "_data", "_check_crcs")

    leader_epoch = -1
    producer_id = -1
    is_control = False
    is_transactional = False

    def __init__(self, data: bytes, last_offset: int, check_crcs: bool) -> None:
        (self.base_offset,) = _long.unpack_from(data)
        self.last_offset = last_offset
        self.size = len(data)
        self._data = data
        self._check_crcs = check_crcs

    def control_type(self) -> int:
        """Return -1: these formats have no transaction markers."""
        return -1

    def records(
        self,
        topic: str,
        partition: int,
        from_offset: int = 0,
        key_deserializer: Deserializer = None,
        value_deserializer: Deserializer = None,
        limit: int = 1 << 30,
    ) -> List[ConsumerRecord]:
        """Decode the records starting at `from_offset`. See :meth:`Batch.records`."""
        found = []
        try:
            for message in self._unpacked(limit):
                offset = message.offset
                if offset < from_offset:
                    continue
                where = (topic, partition, offset)
                key = _deserialized("key", key_deserializer, message.key, where)
                value = _deserialized("value", value_deserializer, message.value, where)
                kind = -1 if message.magic == 0 else 1 if message.attributes & _APPEND_TIME else 0
                found.append(ConsumerRecord(*where, message.timestamp, kind, key, value, ()))
        except (CorruptBatchError, StructError) as error:
            about = f"message set of {topic}-{partition} from offset {self.base_offset}: "
            raise CorruptBatchError(about + str(getattr(error, "message", error))) from error
        return found

    def _unpacked(self, limit: int) -> Iterator[_Message]:
        for outer in _messages(self._data, self._check_crcs):
            codec = outer.attributes & _CODEC_MASK
            if codec:
                yield from _inner(outer, decompress(codec, outer.value or b"", limit), self._check_crcs)
            else:
                yield outer


def _inner(outer: _Message, data: bytes, check_crcs: bool) -> Iterator[_Message]:
    messages = list(_messages(data, check_crcs))
    if not messages or any(each.magic != outer.magic or each.attributes & _CODEC_MASK for each in messages):
        raise CorruptBatchError(
            f"the compressed message at offset {outer.offset} has missing or invalid inner messages"
        )
    # Inner offsets are relative in format 1 and absolute in format 0.
    base = outer.offset - messages[-1].offset if outer.magic == 1 else 0
    has_append_time = outer.magic == 1 and outer.attributes & _APPEND_TIME
    for each in messages:
        timestamp = outer.timestamp if has_append_time else each.timestamp
        yield each._replace(offset=base + each.offset, timestamp=timestamp, attributes=outer.attributes)


def _deserialized(
    what: str, deserializer: Optional[Callable[[bytes], Any]], data: Optional[bytes], where: Tuple[str, int, int]
) -> Any:
    if data is None or deserializer is None:
        return data
    try:
        return deserializer(data)
    except Exception as error:
        raise refused(what, *where, error) from error


def old_batch(view: memoryview, check_crcs: bool) -> Optional[OldBatch]:
    """Return the batch at the start of `view`, or None if its first message is incomplete.

    :raises CorruptBatchError: if a message has an invalid size.
    """
    end, last_offset = 0, -1
    while end + _start.size <= len(view):
        offset, size, _, magic, attributes = _start.unpack_from(view, end)
        is_compressed = bool(attributes & _CODEC_MASK)
        if magic not in (0, 1) or (is_compressed and end):
            break
        if size < SIZE_MIN:
            raise CorruptBatchError(f"the message at offset {offset} is too short ({size} bytes)")
        if end + _START_BYTES + size > len(view):
            break
        end += _START_BYTES + size
        last_offset = offset
        if is_compressed:
            break
    return OldBatch(bytes(view[:end]), last_offset, check_crcs) if end else None
