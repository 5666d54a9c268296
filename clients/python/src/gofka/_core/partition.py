"""A consumer's state for one partition: its position and its prefetched data.

The fetcher appends raw chunks, and the application's thread decodes them on demand.

The two threads share this state without a lock. ``chunks`` is a deque, each counter has a single writer,
and the engine's thread makes other changes (seeks, pauses) only while the application is waiting for it.
"""

from __future__ import annotations

import struct
from collections import deque
from typing import Any, Callable, Deque, Iterator, List, NamedTuple, Optional, Sequence, Set, Tuple, Union

from .._errors import CorruptBatchError, MissingCodecError, ProtocolError, SerializationError
from ..records import ConsumerRecord, TopicPartition
from .old_records import SIZE_MIN, OldBatch
from .record_batch import Batch, batches

EARLIEST = -2
LATEST = -1

Deserializer = Optional[Callable[[bytes], Any]]
#: Producer ids and first offsets of aborted transactions (KIP-98).
Aborted = Sequence[Tuple[int, int]]

_BATCH_START = struct.Struct(">qii7xi")
#: Offset and size in formats 0 and 1.
_MESSAGE_START = struct.Struct(">qi")
_MAGIC_AT = 16
_OVERHEAD = 12
_HEADER = 61
_ABORT = 0


class Chunk(NamedTuple):
    """The complete batches that one fetch returned for a partition."""

    data: memoryview
    next_offset: int
    #: Leader epoch of the last batch.
    epoch: int
    aborted: Aborted


def whole_batches(data: memoryview, fetch_offset: int) -> Tuple[memoryview, int, int]:
    """Return the complete batches in `data`, the offset after them, and the last one's leader epoch.

    :raises CorruptBatchError: if a batch header is invalid.
    """
    at, size, next_offset, epoch = 0, len(data), fetch_offset, -1
    while size - at > _MAGIC_AT:
        magic = data[at + _MAGIC_AT]
        if magic == 2:
            if size - at < _HEADER:
                break
            base_offset, length, epoch_of_batch, last_delta = _BATCH_START.unpack_from(data, at)
            last_offset, length_min = base_offset + last_delta, _HEADER - _OVERHEAD
        else:
            last_offset, length = _MESSAGE_START.unpack_from(data, at)
            epoch_of_batch, length_min = -1, SIZE_MIN
        if length < length_min or magic > 2:
            raise CorruptBatchError(
                f"the batch after offset {next_offset - 1} has an invalid format ({magic}) or size ({length} bytes)"
            )
        if length + _OVERHEAD > size - at:
            break
        at += length + _OVERHEAD
        next_offset = max(next_offset, last_offset + 1)
        epoch = epoch_of_batch
    return data[:at], next_offset, epoch


class AssignedPartition:
    """One period of ownership of a partition. Reassigning the partition creates a new object."""

    __slots__ = (
        "tp",
        "topic",
        "partition",
        "position",
        "epoch",
        "fetch_epoch",
        "leader_epoch",
        "committed",
        "is_paused",
        "is_held",
        "version",
        "chunks",
        "bytes_in",
        "bytes_out",
        "fetch_offset",
        "reset",
        "wants_committed",
        "high_watermark",
        "last_stable_offset",
        "log_start_offset",
        "blocked_until",
        "read_from",
        "read_from_until",
        "ready",
        "ready_at",
        "_ready_next",
        "_batches",
        "_aborted",
        "_aborting",
        "_error",
        "is_stuck",
    )

    def __init__(self, tp: TopicPartition) -> None:
        self.tp = tp
        self.topic, self.partition = tp
        #: Offset of the next record to return, or None if it isn't known yet.
        self.position: Optional[int] = None
        #: Leader epoch of the record before the position.
        self.epoch = -1
        #: Leader epoch of the record before the fetch offset.
        self.fetch_epoch = -1
        #: Epoch of the last leader that was read from or that confirmed the position.
        self.leader_epoch = -1
        #: Last offset that this consumer committed, used to skip redundant commits.
        self.committed: Optional[int] = None
        self.is_paused = False
        self.is_held = True
        #: Incremented on each seek, to detect responses to earlier requests.
        self.version = 0
        self.chunks: Deque[Chunk] = deque()
        self.bytes_in = 0
        self.bytes_out = 0
        #: Next offset to fetch, or None if it isn't known yet.
        self.fetch_offset: Optional[int] = None
        #: Pending offset lookup: EARLIEST, LATEST, a timestamp in milliseconds, or None.
        self.reset: Optional[int] = None
        self.wants_committed = False
        self.high_watermark: Optional[int] = None
        self.last_stable_offset: Optional[int] = None
        self.log_start_offset: Optional[int] = None
        #: Don't fetch before this time.
        self.blocked_until = 0.0
        #: Preferred read replica (KIP-392).
        self.read_from: Optional[int] = None
        self.read_from_until = 0.0
        #: Decoded records. Those from index ``ready_at`` haven't been returned yet.
        self.ready: List[ConsumerRecord] = []
        self.ready_at = 0
        self._ready_next = 0
        self._forget_chunk()
        self._error: Optional[SerializationError] = None
        #: Set after a decoding error. No records are returned until :meth:`rewind` or :meth:`seek`.
        self.is_stuck = False

    def _forget_chunk(self) -> None:
        self._batches: Optional[Iterator[Union[Batch, OldBatch]]] = None
        self._aborted: List[Tuple[int, int]] = []
        self._aborting: Set[int] = set()

    # Called on the engine's thread.

    def seek(self, offset: Optional[int], reset: Optional[int] = None) -> None:
        """Move to this offset, or to the result of the ``reset`` lookup."""
        self.version += 1
        self.position = self.fetch_offset = offset
        self.epoch = self.fetch_epoch = -1
        self.reset = reset
        self.wants_committed = False
        self._drop()

    def rewind(self) -> None:
        """Drop buffered data and refetch from the position."""
        self.version += 1
        self.fetch_offset, self.fetch_epoch = self.position, self.epoch
        self._drop()

    def _drop(self) -> None:
        self.chunks.clear()
        self.bytes_in = self.bytes_out = 0
        self.ready = []
        self.ready_at = 0
        self._error = None
        self._forget_chunk()
        self.is_stuck = False

    def add(self, chunk: Chunk) -> None:
        self.bytes_in += len(chunk.data)
        self.fetch_offset, self.fetch_epoch = chunk.next_offset, chunk.epoch
        self.chunks.append(chunk)

    @property
    def buffered(self) -> int:
        return self.bytes_in - self.bytes_out

    @property
    def has_more(self) -> bool:
        """True if there are decoded records left to return."""
        return self.ready_at < len(self.ready)

    def lag(self, read_committed: bool) -> Optional[int]:
        """Return the number of offsets after the position as of the last fetch, or None before the first."""
        end = self.last_stable_offset if read_committed else self.high_watermark
        if end is None or self.position is None:
            return None
        return max(0, end - self.position)

    # Called on the application's thread.

    def fill(self, key: Deserializer, value: Deserializer, filters: bool, check_crcs: bool) -> bool:
        """Decode the next batch that has records. Return False if no fetched data is left.

        :raises CorruptBatchError: if the batch at the position is corrupt. :meth:`rewind` refetches it.
        :raises SerializationError: if the record at the position can't be deserialized. Seek past it to
            continue.
        """
        while self.ready_at >= len(self.ready):
            if self.is_stuck:
                return False
            if self._error is not None:
                self.is_stuck = True
                raise self._error
            if self.ready:
                self.position = self._ready_next
                self.ready = []
                self.ready_at = 0
            if self._batches is None:
                if not self.chunks:
                    return False
                self._begin(self.chunks[0], check_crcs)
            try:
                batch = next(self._batches, None)  # type: ignore[arg-type]
                if batch is None:
                    self._end_chunk()
                elif not self._is_skipped(batch, filters):
                    self._decode(batch, key, value)
                else:
                    self.position = max(self.position or 0, batch.last_offset + 1)
            except BaseException:  # Includes Ctrl-C, which leaves the iterator in an unknown state.
                self.ready = []
                self.ready_at = 0
                self.is_stuck = True
                raise
        return True

    def _begin(self, chunk: Chunk, check_crcs: bool) -> None:
        self._batches = iter(batches(chunk.data, check_crcs))
        self._aborted = sorted(chunk.aborted, key=lambda each: each[1], reverse=True)
        self._aborting = set()

    def _end_chunk(self) -> None:
        chunk = self.chunks.popleft()
        self.bytes_out += len(chunk.data)
        self.position = max(self.position or 0, chunk.next_offset)
        self._forget_chunk()

    def _is_skipped(self, batch: Union[Batch, OldBatch], filters: bool) -> bool:
        """Return True for control batches, and for aborted batches when reading committed records."""
        if filters:
            aborted = self._aborted
            while aborted and aborted[-1][1] <= batch.last_offset:
                self._aborting.add(aborted.pop()[0])
        if batch.is_control:
            if filters and batch.control_type() == _ABORT:
                self._aborting.discard(batch.producer_id)
            return True
        return filters and batch.is_transactional and batch.producer_id in self._aborting

    def _decode(self, batch: Union[Batch, OldBatch], key: Deserializer, value: Deserializer) -> None:
        begin = self.position or 0
        try:
            self.ready = batch.records(self.topic, self.partition, begin, key, value)
        except (ProtocolError, MissingCodecError):
            raise
        except Exception:
            self._decode_one_by_one(batch, key, value)
        self._ready_next = batch.last_offset + 1
        self.epoch = batch.leader_epoch
        if not self.ready:
            if self._error is None:
                self.position = max(begin, self._ready_next)

    def _decode_one_by_one(
        self, batch: Union[Batch, OldBatch], key: Deserializer, value: Deserializer
    ) -> None:
        """Decode up to the record whose deserializer fails, so that the earlier ones are returned first."""
        for record in batch.records(self.topic, self.partition, self.position or 0, None, None):
            try:
                done = record._replace(
                    key=record.key if key is None or record.key is None else key(record.key),
                    value=record.value
                    if value is None or record.value is None
                    else value(record.value),
                )
            except Exception as error:
                about = f"{self.topic}-{self.partition} at offset {record.offset}: {error!r}"
                self._error = SerializationError(about)
                self._error.__cause__ = error
                return
            self.ready.append(done)

    def unstick(self) -> None:
        """Reread the current chunk on the next :meth:`fill`, which raises the error again."""
        self._forget_chunk()
        self.is_stuck = False

    def give_back(self, position: Optional[int], epoch: int) -> None:
        """Restore the position after records failed to reach the application. Call :meth:`rewind` next."""
        self.position, self.epoch = position, epoch
        self.ready = []
        self.ready_at = 0
        self.is_stuck = True

    def take(self, most: int) -> List[ConsumerRecord]:
        """Return at most `most` of the records that :meth:`fill` decoded."""
        begin = self.ready_at
        taken = self.ready[begin : begin + most] if begin or most < len(self.ready) else self.ready
        self.ready_at = begin + len(taken)
        self.position = taken[-1].offset + 1
        if self.ready_at >= len(self.ready) and self._error is None:
            self.position = self._ready_next
        return taken
