"""Encodes and decodes record batches in format 2. Older formats are in old_records.py.

accumulator.py appends encoded records, and :func:`seal` prepends the header. partition.py iterates over
:func:`batches` in a fetch response and decodes their records on demand.
"""

from __future__ import annotations

from functools import partial
from itertools import repeat
from struct import Struct
from typing import Any, Callable, Iterator, List, Optional, Sequence, Tuple, Union

from .._codecs import decompress
from .._codecs.crc32c import crc32c
from .._errors import CorruptBatchError
from ..records import ConsumerRecord, Header
from . import varint
from .old_records import OldBatch, old_batch
from .plain_records import Columns, columns
from .record_fields import Deserializer, read_fields

_small = varint.SMALL
_encode = varint.encode

_header = Struct(">qiibIhiqqqhii")
_start = Struct(">qi")
_ints = Struct(">I")
_producer = Struct(">qhi")

HEADER_BYTES = 61
#: The base offset and length fields, which the length doesn't include.
START_BYTES = 12
_MAGIC_AT = 16
#: The checksum starts at the attributes.
CHECKED_FROM = 21
#: Upper bound on a record's size apart from its key, value and headers.
RECORD_OVERHEAD_MAX = 21

CODEC_MASK = 7
APPEND_TIME = 8
TRANSACTIONAL = 16
CONTROL = 32

NO_PRODUCER = (-1, -1)
#: Minimum record count at which columnar decoding is faster.
_MANY = 6
#: Default limit on a batch's decompressed size.
INFLATED_BYTES_MAX = 1 << 30

_make_record: Callable[[Tuple[Any, ...]], ConsumerRecord] = partial(tuple.__new__, ConsumerRecord)


def encode_record(
    offset_delta: int,
    timestamp_delta: int,
    key: Optional[bytes],
    value: Optional[bytes],
    headers: Sequence[Header],
) -> bytes:
    """Encode one record. The accumulator inlines this for records without a key or headers."""
    parts = [
        b"\0",
        _small[timestamp_delta] if 0 <= timestamp_delta < 4096 else _encode(timestamp_delta),
        _encode(offset_delta),
    ]
    _put(parts, key)
    _put(parts, value)
    parts.append(_encode(len(headers)))
    for name, header in headers:
        _put(parts, name.encode())
        _put(parts, header)
    body = b"".join(parts)
    return _encode(len(body)) + body


def _put(parts: List[bytes], data: Optional[bytes]) -> None:
    if data is None:
        parts.append(b"\1")
    else:
        parts.append(_encode(len(data)))
        parts.append(data)


def headers_bytes(headers: Sequence[Header]) -> int:
    """Return an upper bound on the encoded size of the headers."""
    total = 0
    for name, value in headers:
        total += 10 + 3 * len(name) + (len(value) if value is not None else 0)
    return total


def seal(
    records: Union[bytes, bytearray],
    count: int,
    base_timestamp: int,
    max_timestamp: int,
    attributes: int = 0,
    producer: Tuple[int, int] = NO_PRODUCER,
    sequence: int = -1,
) -> bytearray:
    """Build a batch from records that are already encoded, and compressed if the attributes say so."""
    batch = bytearray(HEADER_BYTES)
    batch += records
    _header.pack_into(
        batch,
        0,
        0,
        len(batch) - START_BYTES,
        -1,
        2,
        0,
        attributes,
        count - 1,
        base_timestamp,
        max_timestamp,
        producer[0],
        producer[1],
        sequence,
        count,
    )
    _ints.pack_into(batch, 17, crc32c(memoryview(batch)[CHECKED_FROM:]))
    return batch


def reseal(batch: bytearray, producer: Tuple[int, int], sequence: int) -> None:
    """Rewrite a sealed batch's producer id, epoch and sequence in place."""
    _producer.pack_into(batch, 43, producer[0], producer[1], sequence)
    _ints.pack_into(batch, 17, crc32c(memoryview(batch)[CHECKED_FROM:]))


class Batch:
    """A fetched batch. The header is decoded immediately, and the records on demand."""

    __slots__ = (
        "base_offset",
        "last_offset",
        "leader_epoch",
        "attributes",
        "base_timestamp",
        "max_timestamp",
        "producer_id",
        "producer_epoch",
        "base_sequence",
        "count",
        "size",
        "_payload",
    )

    def __init__(self, view: memoryview, size: int) -> None:
        (
            self.base_offset,
            _,
            self.leader_epoch,
            _,
            _,
            self.attributes,
            last_offset_delta,
            self.base_timestamp,
            self.max_timestamp,
            self.producer_id,
            self.producer_epoch,
            self.base_sequence,
            self.count,
        ) = _header.unpack_from(view, 0)
        self.last_offset = self.base_offset + last_offset_delta
        #: Size on the wire, in bytes.
        self.size = size
        self._payload = view[HEADER_BYTES:size]

    @property
    def codec(self) -> int:
        return int(self.attributes & CODEC_MASK)

    @property
    def is_control(self) -> bool:
        return bool(self.attributes & CONTROL)

    @property
    def is_transactional(self) -> bool:
        return bool(self.attributes & TRANSACTIONAL)

    @property
    def append_time(self) -> Optional[int]:
        """The log append time in milliseconds, or None if the records use create time."""
        return int(self.max_timestamp) if self.attributes & APPEND_TIME else None

    def control_type(self) -> int:
        """Return a control batch's type: 0 for abort, 1 for commit. Other types are internal to the broker."""
        for record in self.records("", 0, self.base_offset):
            key = record.key
            if isinstance(key, bytes) and len(key) >= 4:
                return int.from_bytes(key[2:4], "big")
        return -1

    def _inflated(self, limit: int) -> memoryview:
        """Return the decompressed records."""
        codec = self.attributes & CODEC_MASK
        return memoryview(decompress(codec, self._payload, limit)) if codec else self._payload

    def records(
        self,
        topic: str,
        partition: int,
        from_offset: int = 0,
        key_deserializer: Deserializer = None,
        value_deserializer: Deserializer = None,
        limit: int = INFLATED_BYTES_MAX,
    ) -> List[ConsumerRecord]:
        """Decode the records starting at `from_offset`."""
        payload = self._inflated(limit)
        if self.count >= _MANY:
            plain = columns(payload, self.count)
            if plain is not None:
                made = self._assemble(
                    plain, topic, partition, from_offset, key_deserializer, value_deserializer
                )
                if made is not None:
                    return made
        where = f"{topic}-{partition} from offset {self.base_offset}"
        try:
            found, end = read_fields(
                self, bytes(payload), topic, partition, from_offset, key_deserializer, value_deserializer
            )
        except (IndexError, ValueError) as error:
            raise CorruptBatchError(f"batch of {where}: {error}") from error
        if end != len(payload):
            raise CorruptBatchError(f"batch of {where}: {len(payload) - end} trailing bytes after the last record")
        return found

    def _assemble(
        self,
        plain: Columns,
        topic: str,
        partition: int,
        from_offset: int,
        key_deserializer: Deserializer,
        value_deserializer: Deserializer,
    ) -> Optional[List[ConsumerRecord]]:
        """Build records from columns. Return None if a deserializer raises."""
        skip = max(0, from_offset - self.base_offset)
        times = plain.times[skip:]
        keys: Sequence[Any] = plain.keys[skip:]
        values: Sequence[Any] = plain.values[skip:]
        try:
            if key_deserializer is not None:
                keys = [None if key is None else key_deserializer(key) for key in keys]
            if value_deserializer is not None:
                values = list(map(value_deserializer, values))
        except Exception:
            return None
        base, append_time = self.base_timestamp, self.append_time
        if append_time is None:
            times = [base + time for time in times]
        else:
            times = [append_time] * len(times)
        first = self.base_offset + skip
        fields = zip(
            repeat(topic),
            repeat(partition),
            range(first, first + len(values)),
            times,
            repeat(0 if append_time is None else 1),
            keys,
            values,
            repeat(()),
            repeat(self.leader_epoch),
        )
        return list(map(_make_record, fields))


def batches(data: Union[bytes, memoryview], check_crcs: bool = True) -> Iterator[Union[Batch, OldBatch]]:
    """Yield the batches in a fetch response, ignoring an incomplete one at the end."""
    view = memoryview(data)
    p, end = 0, len(view)
    while end - p > _MAGIC_AT:
        if view[p + _MAGIC_AT] < 2:
            old = old_batch(view[p:], check_crcs)
            if old is None:
                return
            yield old
            p += old.size
            continue
        if end - p < HEADER_BYTES:
            return
        offset, length = _start.unpack_from(view, p)
        size = length + START_BYTES
        if view[p + _MAGIC_AT] != 2:
            raise CorruptBatchError(f"the batch at offset {offset} has unknown format {view[p + _MAGIC_AT]}")
        if size < HEADER_BYTES:
            raise CorruptBatchError(f"the batch at offset {offset} is too short ({size} bytes)")
        if size > end - p:
            return
        yield _checked(view[p : p + size], offset, check_crcs)
        p += size


def _checked(whole: memoryview, offset: int, check_crcs: bool) -> Batch:
    if check_crcs:
        (crc,) = _ints.unpack_from(whole, 17)
        if crc32c(whole[CHECKED_FROM:]) != crc:
            raise CorruptBatchError(f"checksum mismatch in the batch at offset {offset}")
    batch = Batch(whole, len(whole))
    if batch.count < 0 or batch.last_offset < batch.base_offset:
        raise CorruptBatchError(f"the batch at offset {offset} has an inconsistent header")
    return batch
