"""The blocking consumer.

    consumer = Consumer("topic", bootstrap_servers="localhost:9092", group_id="readers")
    for record in consumer:
        print(record.offset, record.value)

This module wraps _core/consumer.py. A background thread prefetches, sends heartbeats and commits. The
polling thread decodes records and calls listeners. tools/asyncio_methods.py generates most of the
asyncio consumer from the methods here.
"""

from __future__ import annotations

import time
from typing import TYPE_CHECKING, Any, Callable, Coroutine, Dict, Iterator, List, Mapping
from typing import Optional, Sequence, Set, Type, TypeVar, Union

from ._core.arguments import CommitOffsets, offsets_of, partition_of, partitions_of, times_of
from ._core.arguments import topics_of
from ._core.consumer import ConsumerCore
from ._core.consumer_face import ConsumerFace, InUse, RebalanceListener
from ._core.consumer_face import committed_answer, listener_call
from ._core.consumer_options import ConsumerSettings
from ._core.gates import Gate
from ._core.partition import EARLIEST, LATEST, AssignedPartition
from ._core.shown_options import ShownOptions
from ._core.subscription import TopicPattern
from ._errors import GofkaError
from ._log import get_logger
from ._shell.leftovers import Membership
from ._shell.threads import ThreadShell
from .records import ConsumerRecord, OffsetAndMetadata, OffsetAndTimestamp, TopicPartition

if TYPE_CHECKING:
    from types import TracebackType

    from typing_extensions import Unpack

    from ._core.consumer_options import ConsumerOptions

__all__ = ["Consumer", "RebalanceListener"]

log = get_logger("gofka.consumer")
T = TypeVar("T")
#: Added to a call's timeout so that the core's more specific error is raised first.
_GRACE_S = 5.0


class Consumer(ConsumerFace):
    """Reads records from Kafka, alone or as a member of a consumer group.

    Not thread-safe, except for :meth:`wakeup`. If the program exits without calling :meth:`close`, the
    consumer leaves its group but doesn't commit.

    :param topics: topics to subscribe to. You can also call :meth:`subscribe` or :meth:`assign` later.
    :param options: bootstrap_servers, group_id, auto_offset_reset and so on; see ``ConsumerOptions``.
    :raises ConfigurationError: if an option is unknown or invalid.
    """

    __signature__ = ShownOptions("consumer_options.ConsumerOptions", "topics")
    _shell: ThreadShell
    _now = staticmethod(time.monotonic)

    def __init__(self, *topics: str, **options: Unpack[ConsumerOptions]) -> None:
        settings = ConsumerSettings(options)
        self._wanted = topics_of(topics)
        self._closed = False
        self._shell = ThreadShell("gofka-consumer")
        self._core = ConsumerCore(self._shell, settings)
        self._listener: Optional[RebalanceListener] = None
        self._iterator: Optional[Iterator[ConsumerRecord]] = None
        self._is_woken = False
        self._in_use = InUse()
        self._leftover = Membership(self._shell, self._core)
        if self._wanted:
            self.subscribe(self._wanted)

    # Subscriptions and assignments.

    def subscribe(
        self,
        topics: Union[str, Sequence[str]] = (),
        pattern: TopicPattern = None,
        listener: Optional[RebalanceListener] = None,
    ) -> None:
        """Subscribe to topics and share their partitions with the group. Replaces any earlier subscription.

        :param topics: topic names.
        :param pattern: a regular expression to use instead of `topics`, matched at the start of each
            name. Matching topics created later are included. A :class:`SubscriptionPattern` is matched
            by the broker.
        :param listener: a :class:`RebalanceListener` to call when partitions are assigned or revoked.
        :raises IllegalStateError: if partitions were assigned with :meth:`assign`.
        """
        self._check_open()
        names = topics_of(topics)
        if not names and pattern is None:
            return self.unsubscribe()
        self._listener = listener
        self._wanted = []
        self._run(lambda: self._core.subscribe(names, pattern))

    def unsubscribe(self) -> None:
        """Stop reading and leave the group. Commits first if enable_auto_commit is set."""
        self._check_open()
        self._wanted = []
        self._leave(True, self._seconds(None))

    def assign(self, partitions: Sequence[TopicPartition]) -> None:
        """Read these partitions without group coordination. Replaces any earlier assignment.

        :raises IllegalStateError: if the consumer is subscribed to topics.
        """
        self._check_open()
        wanted = partitions_of(partitions)
        self._run(lambda: self._core.assign(wanted))

    def pause(self, *partitions: TopicPartition) -> None:
        """Stop returning records from these partitions until you call :meth:`resume`."""
        wanted = partitions_of(partitions)
        self._core.attention = True
        self._run(lambda: self._core.pause(wanted, True))

    def resume(self, *partitions: TopicPartition) -> None:
        """Resume reading partitions that were paused."""
        wanted = partitions_of(partitions)
        self._run(lambda: self._core.pause(wanted, False))

    # Reading.

    def poll(
        self, timeout_ms: float = 0, max_records: Optional[int] = None
    ) -> Dict[TopicPartition, List[ConsumerRecord]]:
        """Return the next records, grouped by partition and in offset order. Returns an empty dict on
        timeout.

        :param timeout_ms: how long to wait if no records are available.
        :param max_records: maximum number of records to return. Defaults to ``max_poll_records``.
        :raises GofkaError: for any error since the last poll, such as NoBrokersError (no broker
            responded within request_timeout_ms), AuthenticationError, NoOffsetError, CorruptBatchError
            or SerializationError.
        :raises IllegalStateError: if there's no subscription or assignment, or another thread is
            polling.
        """
        self._check_open()
        most = self._core.settings.max_poll_records if max_records is None else max_records
        if most < 1:
            raise ValueError("max_records must be at least 1")
        deadline = self._now() + max(0.0, timeout_ms) / 1000
        self._yield_to_loop()
        with self._in_use:
            while True:
                if self._core.attention:
                    self._attend()
                records = self._decoding(lambda: self._core.take(most))
                if records or not self._wait(deadline):
                    self._core.polls += 1
                    return records

    def __iter__(self) -> Iterator[ConsumerRecord]:
        """Iterate over records. Runs forever unless consumer_timeout_ms is set and passes without a record."""
        return self._records()

    def __next__(self) -> ConsumerRecord:
        if self._iterator is None:
            self._iterator = self._records()
        try:
            return next(self._iterator)
        except BaseException:
            self._iterator = None
            raise

    def _records(self) -> Iterator[ConsumerRecord]:
        core = self._core
        while not self._closed:
            partition = self._next_partition()
            if partition is None:
                return
            records, at = partition.ready, partition.ready_at
            begin = at
            try:
                for record in records[at:] if at else records:
                    at += 1
                    partition.ready_at = at
                    partition.position = record.offset + 1
                    yield record
                    # The loop body may have called seek, pause or poll, or the partition was revoked.
                    if core.attention or partition.ready is not records or partition.ready_at != at:
                        break
            finally:
                core.client.count("records_consumed", at - begin)

    def _next_partition(self) -> Optional[AssignedPartition]:
        deadline = self._now() + self._core.settings.consumer_timeout_s
        self._yield_to_loop()
        with self._in_use:
            while not self._closed:
                if self._is_woken:
                    self._is_woken = False
                    return None
                if self._core.attention:
                    self._attend()
                self._core.polls += 1
                partition = self._decoding(self._core.next_ready)
                if partition is not None:
                    return partition
                if not self._wait(deadline):
                    return None
        return None

    def _yield_to_loop(self) -> None:
        """Do nothing. gofka.aio yields to the event loop here."""

    def _wait(self, deadline: float) -> bool:
        """Wait for records. Return False on timeout or after :meth:`wakeup`."""
        if self._is_woken:
            self._is_woken = False
            return False
        left = deadline - self._now()
        if left <= 0:
            return False
        self._run(lambda: self._core.wait(left, lambda: self._is_woken), left)
        return True

    def _decoding(self, step: Callable[[], T]) -> T:
        try:
            return step()
        except BaseException:
            if not self._closed:
                self._shell.post(self._core.rewind)
            raise
        finally:
            if self._core.wants_wake and not self._closed:
                self._shell.post(self._core.wake_fetcher)

    def _attend(self) -> None:
        """Run the pending rebalance callbacks."""
        while True:
            gate = self._run(self._core.next_gate)
            if gate is None:
                return
            try:
                self._call_listener(gate)
            finally:
                self._pass(gate)

    def _call_listener(self, gate: Gate) -> None:
        listener_call(self._listener, gate.kind, gate.partitions)

    def _pass(self, gate: Gate) -> None:
        async def passed() -> None:
            self._core.gate_passed(gate)

        self._run(passed)

    def wakeup(self) -> None:
        """Interrupt the current poll or iteration, or the next one if none is running.

        Safe to call from other threads and signal handlers. An iteration stops before its next record,
        even if more have been fetched.
        """
        self._is_woken = self._core.attention = True
        if not self._closed:
            self._shell.post(self._core.attend)

    # Positions.

    def seek(self, partition: TopicPartition, offset: int) -> None:
        """Set the offset of the next record to read from a partition.

        :raises IllegalStateError: if the partition isn't assigned to this consumer.
        """
        tp = partition_of(partition)
        if not isinstance(offset, int) or offset < 0:
            raise ValueError(f"{offset!r} is not a valid offset")
        self._run(lambda: self._core.seek(tp, offset))

    def seek_to_beginning(self, *partitions: TopicPartition) -> None:
        """Seek to the oldest available record. Defaults to all assigned partitions."""
        wanted = partitions_of(partitions)
        self._run(lambda: self._core.seek_to(wanted, EARLIEST))

    def seek_to_end(self, *partitions: TopicPartition) -> None:
        """Seek to the end, so that only new records are read. Defaults to all assigned partitions."""
        wanted = partitions_of(partitions)
        self._run(lambda: self._core.seek_to(wanted, LATEST))

    def position(self, partition: TopicPartition, timeout_ms: Optional[float] = None) -> int:
        """Return the offset of the next record to read, waiting until it's known.

        :raises ClientTimeoutError: if the position isn't known within the timeout.
        """
        tp, limit_s = partition_of(partition), self._seconds(timeout_ms)
        return self._run(lambda: self._core.position(tp, limit_s), limit_s)

    def beginning_offsets(
        self, partitions: Sequence[TopicPartition], timeout_ms: Optional[float] = None
    ) -> Dict[TopicPartition, int]:
        """Return the first available offset of each partition."""
        return self._edges(partitions, EARLIEST, timeout_ms)

    def end_offsets(
        self, partitions: Sequence[TopicPartition], timeout_ms: Optional[float] = None
    ) -> Dict[TopicPartition, int]:
        """Return the offset after each partition's last record, or the last stable offset if
        read_committed.
        """
        return self._edges(partitions, LATEST, timeout_ms)

    def _edges(
        self, partitions: Sequence[TopicPartition], where: int, timeout_ms: Optional[float]
    ) -> Dict[TopicPartition, int]:
        times = {tp: where for tp in partitions_of(partitions)}
        limit_s = self._seconds(timeout_ms)
        found = self._run(lambda: self._core.offsets(times, limit_s), limit_s)
        return {tp: found[tp].offset for tp in times}

    def offsets_for_times(
        self, timestamps: Mapping[TopicPartition, int], timeout_ms: Optional[float] = None
    ) -> Dict[TopicPartition, Optional[OffsetAndTimestamp]]:
        """Find the first record at or after a timestamp in each partition.

        Timestamps are milliseconds since the Unix epoch. A partition with no such record maps to None.
        """
        times, order = times_of(timestamps)
        limit_s = self._seconds(timeout_ms)
        found = self._run(lambda: self._core.offsets(times, limit_s), limit_s)
        return {tp: found[tp] if found[tp].offset >= 0 else None for tp in order}

    # Commits.

    def commit(
        self, offsets: Optional[CommitOffsets] = None, timeout_ms: Optional[float] = None
    ) -> None:
        """Commit offsets for the group and wait for the result.

        :param offsets: the next offset to read for each partition. Defaults to the current positions.
        :raises CommitFailedError: if the group has rebalanced, so another member may own the partitions.
        :raises GofkaError: if the commit times out or is rejected.
        """
        given = None if offsets is None else offsets_of(offsets)
        limit_s = self._seconds(timeout_ms)
        self._run(lambda: self._core.commit(given, limit_s), limit_s)

    def committed(
        self,
        partition: TopicPartition,
        metadata: bool = False,
        timeout_ms: Optional[float] = None,
    ) -> Union[None, int, OffsetAndMetadata]:
        """Return the group's committed offset for a partition, or None if it has none.

        :param metadata: return an OffsetAndMetadata instead of an int.
        """
        tp, limit_s = partition_of(partition), self._seconds(timeout_ms)
        found = self._run(lambda: self._core.commits.committed([tp], limit_s), limit_s)
        return committed_answer(tp, found, metadata)

    # Topics.

    def partitions_for_topic(self, topic: str) -> Optional[Set[int]]:
        """Return a topic's partition numbers, or None if the topic doesn't exist."""
        return self._run(lambda: self._core.partitions_for_topic(topic))

    def topics(self) -> Set[str]:
        """Return all topics that this client is allowed to see, except internal ones."""
        return set(self._run(self._core.topics))

    # Closing.

    def close(self, autocommit: bool = True, timeout_ms: Optional[float] = None) -> None:
        """Leave the group and close the consumer. Safe to call twice.

        :param autocommit: commit first if enable_auto_commit is set.
        :param timeout_ms: maximum time to spend committing and leaving. Default: 30,000.
        """
        if self._closed:
            return
        self._closed = True
        self._is_woken = True
        self._leftover.forget()
        if self._shell.forked:
            return
        try:
            self._leave(autocommit, 30.0 if timeout_ms is None else timeout_ms / 1000)
        except GofkaError as error:
            log.warning("error while closing the consumer: %s", error)
        finally:
            if not self._shell.closed:
                self._shell.post(self._core.close)
            self._shell.close()

    def _leave(self, autocommit: bool, limit_s: float) -> None:
        gate = self._run(lambda: self._core.begin_leaving(autocommit, limit_s / 2), limit_s)
        try:
            self._call_listener(gate)
        finally:
            self._listener = None
            self._run(lambda: self._core.leave(limit_s / 2), limit_s)

    def __enter__(self) -> Consumer:
        return self

    def __exit__(
        self,
        kind: Optional[Type[BaseException]],
        error: Optional[BaseException],
        trace: Optional[TracebackType],
    ) -> None:
        self.close()

    def __del__(self) -> None:
        leftover = getattr(self, "_leftover", None)
        if leftover is not None:
            leftover.drop()

    def _run(
        self, make: Callable[[], Coroutine[Any, Any, T]], limit_s: Optional[float] = None
    ) -> T:
        return self._shell.run(make, None if limit_s is None else limit_s + _GRACE_S)
