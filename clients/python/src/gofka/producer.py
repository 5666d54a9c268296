"""The blocking producer.

    with Producer(bootstrap_servers="localhost:9092") as producer:
        future = producer.send("topic", b"value", key=b"key")
        print(future.get(timeout=10))
"""

from __future__ import annotations

import time
import weakref
from contextlib import contextmanager
from typing import TYPE_CHECKING, Any, Dict, Iterator, List, Optional, Tuple, Union

from ._core.accumulator import Delivery, Part, PendingBatch
from ._core.arguments import CommitOffsets, group_of, offsets_of
from ._core.cluster import TopicInfo
from ._core.producer import Headers, ProducerCore
from ._core.readable import client_text
from ._core.shown_options import ShownOptions
from ._core.transactions import Transactions
from ._errors import (
    BufferFullError,
    ClientClosedError,
    ClientTimeoutError,
    IllegalStateError,
    SerializationError,
    WrongThreadError,
)
from ._shell.leftovers import Leftover
from ._shell.record_future import RecordFuture
from ._shell.threads import ThreadShell, slice_of
from .records import ConsumerGroupMetadata, Header

# Re-exported for programs that import these names from this module.
from ._errors import GofkaError as GofkaError
from .records import OffsetAndMetadata as OffsetAndMetadata
from .records import RecordMetadata as RecordMetadata
from .records import TopicPartition as TopicPartition

if TYPE_CHECKING:
    from typing_extensions import Unpack

    from ._core.producer_options import ProducerOptions

__all__ = ["Producer", "RecordFuture"]


class Producer:
    """Sends records to Kafka. Thread-safe.

    `send` queues a record and returns, and a background thread delivers it. Options have the same names
    as in kafka-python. If the program exits without calling `close()`, the producer waits up to ten
    seconds for queued records and logs how many it couldn't deliver.
    """

    __signature__ = ShownOptions("producer_options.ProducerOptions")

    def __init__(self, **options: Unpack[ProducerOptions]) -> None:
        """Create a producer.

        :raises ConfigurationError: if an option is unknown or invalid.
        :raises MissingCodecError: if compression_type needs a package that isn't installed.
        """
        shell = self._shell = ThreadShell("gofka-producer")
        # The thread must not reference this object, or it would never be collected and the thread never
        # stop.
        self._core = ProducerCore(shell, options, lambda: shell.post(sender.wake))
        sender = self._core.sender
        self._accumulator = self._core.accumulator
        self._accumulator.now = time.monotonic
        config = self._core.config
        self._config = config
        self._topics = self._core.client.cluster.topics
        self._parts = self._accumulator.parts
        self._lock = self._accumulator.lock
        self._closed = self._has_ended = False
        shell.is_interrupting = self._accumulator.is_held_here
        self._size_free = min(config.request_bytes_max, config.memory) // 2
        self._sender = sender
        self._leftover = Leftover(self._shell, self._core)
        self._finalizer = weakref.finalize(self, self._leftover.deliver)
        # At exit, leftovers.py flushes all producers in parallel instead.
        self._finalizer.atexit = False  # type: ignore[misc]  # typeshed lacks its setter

    def send(
        self,
        topic: str,
        value: Any = None,
        key: Any = None,
        headers: Headers = None,
        partition: Optional[int] = None,
        timestamp_ms: Optional[int] = None,
        on_delivery: Optional[Delivery] = None,
    ) -> RecordFuture:
        """Queue a record and return a future for its delivery.

        Blocks for up to max_block_ms if the topic's metadata isn't known yet or the buffer is full.

        :param value: bytes, a str (sent as UTF-8), or anything value_serializer accepts. None is a
            tombstone, which deletes the key from a compacted topic; the serializer isn't called for it.
        :param headers: a list of (name, bytes) pairs, or a mapping.
        :param timestamp_ms: milliseconds since the Unix epoch. Defaults to the current time.
        :param on_delivery: called as `callback(error, metadata)` on the producer's thread.
        :raises SerializationError: if a serializer fails, or the key or value needs one and none is set.
        :raises RecordTooLargeError: if the record exceeds max_request_size.
        :raises BufferFullError: if the buffer is still full after max_block_ms.
        :raises ClientTimeoutError: if the topic's metadata isn't available within max_block_ms.
        :raises ClientClosedError, ForkedError: if the producer is closed or was created before a fork.
        """
        config = self._config
        if key is not None and (config.key_serializer is not None or type(key) is not bytes):
            key = self._core.serialized(config.key_serializer, "key", key)
        if value is not None and (config.value_serializer is not None or type(value) is not bytes):
            value = self._core.serialized(config.value_serializer, "value", value)
        pairs = None if headers is None else self._core.headers_of(headers)
        info = self._topics.get(topic)
        if info is None or not info.all or self._closed or self._shell.forked:
            info = self._learn(topic)
        if pairs or (len(value) if value else 0) + (len(key) if key else 0) > self._size_free:
            self._core.check_size(key, value, pairs)
        if partition is None:
            number = config.partitioner.partition(topic, key, info.all, info.available)
        else:
            number = partition
        part = self._parts.get((topic, number))
        if part is None:
            if number not in info.partitions:
                # The partition may have been added since the last metadata refresh.
                self._shell.run(lambda: self._core.client.cluster.refresh([topic]))
                info = self._learn(topic)
            part = self._accumulator.part(topic, self._core.pick(info, key, number))
        if self._sender.fatal is not None:
            raise self._sender.fatal.with_traceback(None)
        stamp = int(time.time() * 1000) if timestamp_ms is None else self._core.stamp_of(timestamp_ms)
        with self._lock:
            if self._core.transactions is not None:
                self._core.transactions.check_sending()
            batch = self._accumulator.try_append(part, stamp, key, value, pairs)
            if batch is None:
                batch = self._append_when_free(part, stamp, key, value, pairs)
            index = batch.count - 1
            if on_delivery is not None:
                if batch.callbacks is None:
                    batch.callbacks = []
                batch.callbacks.append((index, on_delivery))
        return RecordFuture(batch, index, self)

    def flush(self, timeout: Optional[float] = None) -> None:
        """Send all queued records and wait until each is delivered or has failed.

        :param timeout: maximum time to wait, in seconds.
        :raises ClientTimeoutError: if records are still pending after the timeout.
        """
        self._check_open()
        self._shell.run(self._sender.flush, timeout)

    def close(self, timeout: Optional[float] = None) -> None:
        """Deliver queued records and close the producer. Aborts an open transaction. Safe to call twice.

        A signal handler that interrupted `send` can't wait. In that case `close` returns immediately,
        and queued records get up to ten seconds when the program exits.

        :param timeout: maximum time to wait, in seconds. Records still pending then fail with
            ClientClosedError. None waits as long as delivery_timeout_ms allows.
        """
        if self._has_ended or self._shell.forked:
            return
        self._closed = True
        if self._accumulator.is_held_here():
            return
        self._has_ended = True
        self._finalizer.detach()
        self._leftover.forget()
        if self._shell.is_own_thread():
            self._sender.fail_all(ClientClosedError("the producer was closed in a callback"))
            self._core.client.close()
            self._shell.stop()
            return
        try:
            if self._shell.started:
                self._shell.run(lambda: self._core.close(timeout))
        except ClientClosedError:
            pass
        finally:
            self._shell.close()

    def partitions_for(self, topic: str) -> List[int]:
        """Return a topic's partition numbers. Creates the topic if the broker allows it.

        :raises ClientTimeoutError: if the metadata isn't available within max_block_ms.
        """
        return list(self._learn(topic).all)

    def metrics(self) -> Dict[str, float]:
        """Return the producer's counters and its current buffer usage."""
        numbers = dict(self._core.client.metrics)
        numbers["buffer_bytes"] = self._accumulator.used
        numbers["batches_waiting"] = len(self._accumulator.incomplete)
        return numbers

    # Transactions.

    def init_transactions(self) -> None:
        """Register the transactional_id and abort any transaction that its previous producer left open.

        :raises ProducerFencedError: if a newer producer uses the same transactional_id.
        :raises ClientTimeoutError: if this takes longer than max_block_ms.
        :raises IllegalStateError: if transactional_id isn't set or transactions are already initialized.
        """
        self._shell.run(self._transactions.init)

    def begin_transaction(self) -> None:
        """Start a transaction. Calls :meth:`init_transactions` first if needed.

        :raises IllegalStateError: if the previous transaction is still open.
        """
        self._check_open()
        if self._transactions.is_new:
            self.init_transactions()
        self._transactions.begin()

    def commit_transaction(self) -> None:
        """Deliver the transaction's records and offsets, then commit it.

        :raises GofkaError: if a record failed or the coordinator rejected the commit. Abort the
            transaction.
        :raises ClientTimeoutError: if the coordinator didn't respond. Call this method again.
        """
        self._shell.run(self._transactions.commit)

    def abort_transaction(self) -> None:
        """Abort the transaction. Unsent records fail, and read_committed consumers skip those already sent."""
        self._shell.run(self._transactions.abort)

    def send_offsets_to_transaction(
        self,
        offsets: CommitOffsets,
        group: Union[None, str, ConsumerGroupMetadata] = None,
        *,
        group_id: Optional[str] = None,
        group_metadata: Union[None, str, ConsumerGroupMetadata] = None,
    ) -> None:
        """Commit a consumer's offsets as part of the transaction.

        :param offsets: the next offset to read for each partition, as an int or an OffsetAndMetadata.
        :param group: `consumer.group_metadata()` or the group id. Prefer the metadata, which also fences
            consumers that have lost their partitions.
        :param group_id: aiokafka's name for `group`.
        :param group_metadata: kafka-python's name for `group`.
        """
        given, metadata = offsets_of(offsets), group_of(group, group_id, group_metadata)
        transactions = self._transactions
        self._shell.run(lambda: transactions.send_offsets(given, metadata))

    @contextmanager
    def transaction(self) -> Iterator[Producer]:
        """Run a block in a transaction. Commits when the block ends, and aborts if it raises."""
        self.begin_transaction()
        try:
            yield self
            self.commit_transaction()
        except BaseException:
            if self._transactions.state in ("in", "abortable", "ending"):
                self._shell.run(self._transactions.abort_if_open)
            raise

    def __repr__(self) -> str:
        return client_text(
            self,
            self._config.common,
            self._closed,
            transactional_id=self._config.transactional_id,
            batches_waiting=len(self._accumulator.incomplete),
        )

    def __enter__(self) -> Producer:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    # Internals.

    @property
    def _transactions(self) -> Transactions:
        if self._core.transactions is None:
            raise IllegalStateError("transactions require the transactional_id option")
        return self._core.transactions

    def _check_open(self) -> None:
        if self._closed or self._shell.closed or self._shell.forked:
            self._shell.refuse()

    def _learn(self, topic: str) -> TopicInfo:
        self._check_open()
        if not isinstance(topic, str) or not topic:
            raise SerializationError(f"topic must be a non-empty str, not {topic!r}")
        info = self._topics.get(topic)
        if info is not None and info.all:
            return info
        limit_s = self._config.block_s
        return self._shell.run(lambda: self._core.client.cluster.topic(topic, limit_s))

    def _append_when_free(
        self,
        part: Part,
        stamp: int,
        key: Optional[bytes],
        value: Optional[bytes],
        headers: Optional[List[Header]],
    ) -> PendingBatch:
        """Wait for buffer space, then append. Call with the lock held; it's released while waiting."""
        if self._shell.is_own_thread():
            raise WrongThreadError("the buffer is full, and a callback cannot wait for it")
        accumulator = self._accumulator
        deadline = time.monotonic() + self._config.block_s
        accumulator.waiters += 1
        try:
            while True:
                batch = accumulator.try_append(part, stamp, key, value, headers)
                if batch is not None:
                    return batch
                left = deadline - time.monotonic()
                if left <= 0:
                    seconds = self._config.block_s
                    raise BufferFullError(
                        f"the buffer is still full after {seconds:.3g} s, with {accumulator.used} bytes queued"
                    )
                if not accumulator.is_full:
                    accumulator.is_full = True
                    if not accumulator.wake_posted:
                        accumulator.wake_posted = True
                        self._shell.post(self._sender.wake)
                accumulator.changed.wait(slice_of(left))
                self._check_open()
        finally:
            accumulator.waiters -= 1

    def _await(self, future: RecordFuture, timeout: Optional[float]) -> Tuple[PendingBatch, int]:
        if self._shell.is_own_thread():
            raise WrongThreadError("a callback cannot wait for the delivery of a record")
        self._shell.check_free()
        accumulator = self._accumulator
        deadline = None if timeout is None else time.monotonic() + timeout
        with self._lock:
            batch, index = future._batch.leaf(future._index)
            if batch is batch.part.open and not batch.done and not batch.part.urgent:
                batch.part.urgent = True
                if self._config.linger_s and not accumulator.wake_posted:
                    accumulator.wake_posted = True
                    self._shell.post(self._sender.wake)
            accumulator.waiters += 1
            try:
                while True:
                    batch, index = future._batch.leaf(future._index)
                    if batch.done:
                        return batch, index
                    left = None if deadline is None else deadline - time.monotonic()
                    if left is not None and left <= 0:
                        raise ClientTimeoutError(f"the record was not delivered within {timeout:.3g} s")
                    if self._shell.forked:
                        self._shell.refuse()
                    accumulator.changed.wait(slice_of(left))
            finally:
                accumulator.waiters -= 1
