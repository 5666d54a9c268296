"""Buffers records until they're sent. Each record is encoded straight into its partition's open batch.

`send` calls :meth:`Accumulator.try_append` from any thread, and the sender removes batches on the
engine's thread. Both must hold `lock` to touch the state here.

A batch is ready when it reaches `batch_size` bytes or has lingered long enough. It stays open until the
sender takes it, so while requests are in flight it can grow up to the request size limit. Busier brokers
therefore get larger batches: `batch_size` is a trigger, not a limit.
"""

from __future__ import annotations

import threading
from collections import deque
from typing import Any, Callable, Deque, Dict, List, Optional, Sequence, Tuple

from .._errors import GofkaError
from ..records import Header, RecordMetadata
from . import varint
from .producer_options import REQUEST_OVERHEAD, ProducerConfig
from .record_batch import HEADER_BYTES, NO_PRODUCER, RECORD_OVERHEAD_MAX, encode_record
from .tasks import call_out

_small = varint.SMALL
_encode = varint.encode

#: Delivery callback: `(error, None)` on failure, `(None, metadata)` on success.
Delivery = Callable[[Optional[GofkaError], Optional[RecordMetadata]], None]


class PendingBatch:
    """A batch that is queued or in flight, with its callbacks and eventual result."""

    __slots__ = (
        "part",
        "buf",
        "count",
        "base_timestamp",
        "max_timestamp",
        "created",
        "deadline",
        "sequence",
        "producer",
        "sealed",
        "attempts",
        "done",
        "error",
        "last_error",
        "base_offset",
        "append_time",
        "callbacks",
        "timestamps",
        "reserved",
        "pieces",
    )

    def __init__(self, part: Part, timestamp: int, now: float, deadline: float) -> None:
        self.part = part
        self.buf = bytearray()
        self.count = 0
        self.base_timestamp = timestamp
        self.max_timestamp = timestamp
        self.created = now
        self.deadline = deadline
        #: -1 until the sender first takes the batch.
        self.sequence = -1
        self.producer = NO_PRODUCER
        self.sealed: Optional[bytearray] = None
        self.attempts = 0
        self.done = False
        self.error: Optional[GofkaError] = None
        self.last_error: Optional[GofkaError] = None
        self.base_offset = -1
        #: Log append time from the broker, or -1.
        self.append_time = -1
        self.callbacks: Optional[List[Tuple[int, Delivery]]] = None
        #: Timestamp of each record, or None while they're all the same.
        self.timestamps: Optional[List[int]] = None
        self.reserved = 0
        #: Batches that this one was split into, each with the index of its first record.
        self.pieces: Optional[List[Tuple[int, PendingBatch]]] = None

    def leaf(self, index: int) -> Tuple[PendingBatch, int]:
        """Return the batch that holds the record after any splits, and the record's index in it."""
        batch = self
        while batch.pieces is not None:
            first, chosen = batch.pieces[0]
            for start, piece in batch.pieces:
                if start <= index:
                    first, chosen = start, piece
            batch, index = chosen, index - first
        return batch, index

    def run_callback(self, index: int, callback: Delivery) -> None:
        """Call `callback` with a record's result. The batch must be done. Exceptions are logged."""
        metadata = self.metadata(index) if self.error is None else None
        call_out("a delivery callback", callback, self.error, metadata)

    def text_of(self, index: int) -> str:
        """Return the ``repr`` of a record's future."""
        batch, index = self.leaf(index)
        place = f"{batch.part.topic}-{batch.part.number}"
        if not batch.done:
            return f"<RecordFuture {place}, not delivered yet>"
        if batch.error is not None:
            return f"<RecordFuture {place}, failed: {batch.error!r}>"
        return f"<RecordFuture {place}, offset {batch.metadata(index).offset}>"

    def metadata(self, index: int) -> RecordMetadata:
        offset = self.base_offset + index if self.base_offset >= 0 else -1
        if self.append_time >= 0:
            timestamp = self.append_time
        elif self.timestamps is not None:
            timestamp = self.timestamps[index]
        else:
            timestamp = self.base_timestamp
        return RecordMetadata(self.part.topic, self.part.number, offset, timestamp)


class Part:
    """The producer's state for one partition."""

    __slots__ = (
        "topic",
        "number",
        "queue",
        "open",
        "in_flight",
        "producer",
        "next_sequence",
        "must_reset",
        "not_before",
        "failures",
        "payload_max",
        "in_transaction",
        "urgent",
    )

    def __init__(self, topic: str, number: int, payload_max: int) -> None:
        self.topic = topic
        self.number = number
        #: Oldest first; the open batch, if any, is the last.
        self.queue: Deque[PendingBatch] = deque()
        self.open: Optional[PendingBatch] = None
        self.in_flight: List[PendingBatch] = []
        self.producer = NO_PRODUCER
        self.next_sequence = 0
        #: Set when a batch with a sequence failed. A new epoch starts once nothing is in flight.
        self.must_reset = False
        self.not_before = 0.0
        self.failures = 0
        self.payload_max = payload_max
        self.in_transaction = False
        #: Set when a caller is waiting for one of its records, which skips the linger time.
        self.urgent = False


class Accumulator:
    def __init__(self, config: ProducerConfig, wake: Callable[[], None]) -> None:
        self.lock = threading.RLock()
        #: Notified when a batch is done and its memory is freed, if there are `waiters`.
        self.changed = threading.Condition(self.lock)
        self.waiters = 0
        self.parts: Dict[Tuple[str, int], Part] = {}
        #: Partitions with queued batches.
        self.active: Dict[Part, None] = {}
        self.incomplete: Dict[PendingBatch, None] = {}
        self.used = 0
        self.flushing = 0
        #: Set while a `send` is waiting for buffer space.
        self.is_full = False
        self.wake_posted = False
        self.now: Callable[[], float] = lambda: 0.0
        self._wake = wake
        self._memory = config.memory
        self._batch_bytes = config.batch_bytes
        self._delivery_s = config.delivery_s
        self._partitioner = config.partitioner
        self._payload_max = config.request_bytes_max - REQUEST_OVERHEAD - HEADER_BYTES

    def is_held_here(self) -> bool:
        """Return True if this thread holds the lock, which means a signal handler has interrupted `send`."""
        lock: Any = self.lock
        return bool(lock._is_owned())

    def part(self, topic: str, number: int) -> Part:
        key = (topic, number)
        part = self.parts.get(key)
        if part is None:
            with self.lock:
                part = self.parts.setdefault(key, Part(topic, number, self._payload_max))
        return part

    def try_append(
        self,
        part: Part,
        timestamp: int,
        key: Optional[bytes],
        value: Optional[bytes],
        headers: Optional[Sequence[Header]],
    ) -> Optional[PendingBatch]:
        """Append a record and return its batch, or None if the buffer is full. Call with `lock` held."""
        batch = part.open
        if batch is None:
            batch = self._open(part, timestamp)
        index = batch.count
        delta = timestamp - batch.base_timestamp
        at = _small[delta] if 0 <= delta < 4096 else _encode(delta)
        number = _small[index] if index < 4096 else _encode(index)
        if headers:
            record = encode_record(index, delta, key, value, headers)
        elif value is None or key is not None:
            record = encode_record(index, delta, key, value, ())
        else:
            size = len(value)
            length = _small[size] if size < 4096 else _encode(size)
            size += len(at) + len(number) + len(length) + 3
            record = b"".join(
                (
                    _small[size] if size < 4096 else _encode(size),
                    b"\0",
                    at,
                    number,
                    b"\1",
                    length,
                    value,
                    b"\0",
                )
            )
        size, buf = len(record), batch.buf
        before = len(buf)
        if batch.count != index:
            # A signal handler or finalizer appended a record in the meantime (the lock is reentrant).
            return self.try_append(part, timestamp, key, value, headers)
        if self.used + size > self._memory:
            if index == 0:
                self.discard(part, batch)
            return None
        if before + size > part.payload_max and index:
            self._close(part)
            return self.try_append(part, timestamp, key, value, headers)
        self.used += size
        batch.reserved += size
        buf += record
        batch.count = index + 1
        if delta:
            if batch.timestamps is None:
                batch.timestamps = [batch.base_timestamp] * index
            if timestamp > batch.max_timestamp:
                batch.max_timestamp = timestamp
        if batch.timestamps is not None:
            batch.timestamps.append(timestamp)
        if not self.wake_posted and (
            index == 0 or before < self._batch_bytes <= before + size
        ):
            self.wake_posted = True
            self._wake()
        return batch

    def close_open(self, part: Part) -> None:
        """Stop adding records to the open batch. Call with `lock` held."""
        if part.open is not None:
            self._close(part)

    def finish(self, batch: PendingBatch) -> None:
        """Mark a batch as done, free its memory and wake waiters. Call with `lock` held."""
        batch.done = True
        self.used -= batch.reserved
        batch.reserved = 0
        batch.buf = bytearray()
        batch.sealed = None
        self.incomplete.pop(batch, None)
        self.is_full = False
        if self.waiters:
            self.changed.notify_all()

    def split(self, batch: PendingBatch) -> List[PendingBatch]:
        """Split a batch into two halves with the same deadline. Call with `lock` held."""
        from .record_batch import batches, seal

        sealed = seal(batch.buf, batch.count, batch.base_timestamp, batch.max_timestamp)
        [whole] = batches(bytes(sealed))
        records = whole.records("", 0)
        half = (len(records) + 1) // 2
        pieces: List[Tuple[int, PendingBatch]] = []
        for start in (0, half):
            mine = records[start : start + half] if start == 0 else records[half:]
            piece = PendingBatch(batch.part, mine[0].timestamp, batch.created, batch.deadline)
            for i, record in enumerate(mine):
                delta = record.timestamp - piece.base_timestamp
                piece.buf += encode_record(i, delta, record.key, record.value, record.headers)
                piece.max_timestamp = max(piece.max_timestamp, record.timestamp)
            piece.count = len(mine)
            piece.timestamps = [record.timestamp for record in mine]
            piece.reserved = len(piece.buf)
            self.used += piece.reserved
            if batch.sequence >= 0:
                piece.sequence = batch.sequence + start
                piece.producer = batch.producer
            pieces.append((start, piece))
            self.incomplete[piece] = None
        for index, callback in batch.callbacks or ():
            at, piece = pieces[0] if index < half else pieces[1]
            if piece.callbacks is None:
                piece.callbacks = []
            piece.callbacks.append((index - at, callback))
        batch.pieces = pieces
        self.used -= batch.reserved
        batch.reserved = 0
        batch.buf = bytearray()
        batch.sealed = None
        self.incomplete.pop(batch, None)
        return [piece for _, piece in pieces]

    def _open(self, part: Part, timestamp: int) -> PendingBatch:
        now = self.now()
        batch = PendingBatch(part, timestamp, now, now + self._delivery_s)
        part.open = batch
        part.queue.append(batch)
        self.active[part] = None
        self.incomplete[batch] = None
        return batch

    def _close(self, part: Part) -> None:
        part.open = None
        self._partitioner.on_new_batch(part.topic)

    def discard(self, part: Part, batch: PendingBatch) -> None:
        """Remove the open batch, which must be empty."""
        part.open = None
        batch.done = True
        part.queue.pop()
        if not part.queue:
            self.active.pop(part, None)
        self.incomplete.pop(batch, None)


def record_bytes_max(
    key: Optional[bytes], value: Optional[bytes], headers: Optional[Sequence[Any]]
) -> int:
    """Return an upper bound on a record's encoded size."""
    from .record_batch import headers_bytes

    size = RECORD_OVERHEAD_MAX
    size += (len(key) + 5 if key is not None else 1) + (len(value) + 5 if value is not None else 1)
    return size + (headers_bytes(headers) if headers else 0)
