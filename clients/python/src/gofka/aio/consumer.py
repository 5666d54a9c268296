"""The asyncio consumer. Works like gofka.Consumer, but you await the methods that block.

    async with Consumer("topic", group_id="readers") as consumer:
        async for record in consumer:
            print(record.offset, record.value)

This module wraps _core/consumer.py. Everything runs on the event loop where the consumer is first used.
Only the asyncio-specific methods are handwritten; the rest are generated from gofka/consumer.py.
"""

from __future__ import annotations

import asyncio
import inspect
import time
from typing import TYPE_CHECKING, Any, AsyncIterator, Callable, Coroutine, Dict, List, Mapping
from typing import Optional, Sequence, Set, Type, TypeVar, Union

from .._core.arguments import CommitOffsets, offsets_of, partition_of, partitions_of, times_of
from .._core.arguments import topics_of
from .._core.consumer import ConsumerCore
from .._core.consumer_face import ConsumerFace, InUse, RebalanceListener
from .._core.consumer_face import committed_answer, listener_call
from .._core.consumer_options import ConsumerSettings
from .._core.gates import Gate
from .._core.partition import EARLIEST, LATEST, AssignedPartition
from .._core.shown_options import ShownOptions
from .._core.subscription import TopicPattern
from .._errors import ClientTimeoutError, GofkaError
from .._log import get_logger
from .._shell.loop import LoopShell
from ..records import ConsumerRecord, OffsetAndMetadata, OffsetAndTimestamp, TopicPartition

if TYPE_CHECKING:
    from types import TracebackType

    from typing_extensions import Unpack

    from .._core.consumer_options import ConsumerOptions

__all__ = ["Consumer", "RebalanceListener"]

log = get_logger("gofka.consumer")
T = TypeVar("T")
#: Maximum time that consecutive polls may run without yielding to the event loop.
_YIELD_EVERY_S = 0.005


class Consumer(ConsumerFace):
    """Reads records from Kafka, alone or as a member of a consumer group.

    Use it from one task at a time, except for :meth:`wakeup`. Parameters, results and exceptions are the
    same as for :class:`gofka.Consumer`. Listener methods may be ``async def``.
    """

    __signature__ = ShownOptions("consumer_options.ConsumerOptions", "topics")
    _shell: LoopShell

    def __init__(self, *topics: str, **options: Unpack[ConsumerOptions]) -> None:
        settings = ConsumerSettings(options)
        #: Topics to subscribe to on the first awaited call, when the event loop is known.
        self._wanted: List[str] = topics_of(topics)
        self._closed = False
        self._shell = LoopShell()
        self._core = ConsumerCore(self._shell, settings)
        self._core.attention = bool(self._wanted)
        self._listener: Optional[RebalanceListener] = None
        self._is_woken = False
        self._in_use = InUse()
        self._yielded_at = 0.0

    async def start(self) -> None:
        """Subscribe to the constructor's topics now. Optional: the first poll also does this."""
        self._check_open()
        if self._wanted:
            await self.subscribe(self._wanted)

    async def __aenter__(self) -> Consumer:
        await self.start()
        return self

    async def __aexit__(
        self,
        kind: Optional[Type[BaseException]],
        error: Optional[BaseException],
        trace: Optional[TracebackType],
    ) -> None:
        await self.close()

    def __aiter__(self) -> AsyncIterator[ConsumerRecord]:
        """Iterate over records. Runs forever unless consumer_timeout_ms is set and passes without a record."""
        self._check_open()
        return self._records()

    async def __anext__(self) -> ConsumerRecord:
        """Return the next record. ``async for`` is much faster."""
        self._check_open()
        partition = await self._next_partition()
        if partition is None:
            raise StopAsyncIteration
        self._core.client.count("records_consumed")
        return partition.take(1)[0]

    def _now(self) -> float:
        return self._shell.attach().time()

    async def _yield_to_loop(self) -> None:
        """Yield to the event loop so that heartbeats and other tasks run even if records are always ready."""
        if time.monotonic() - self._yielded_at < _YIELD_EVERY_S:
            return
        # The first iteration wakes the engine, and the second runs it.
        for _ in range(2):
            await asyncio.sleep(0)
        self._yielded_at = time.monotonic()

    async def _wait(self, deadline: float) -> bool:
        """Wait for records. Return False on timeout or after :meth:`wakeup`."""
        if self._is_woken:
            self._is_woken = False
            return False
        left = deadline - self._now()
        if left <= 0:
            # Without this, a tight loop of poll(0) would never let the fetcher run.
            await asyncio.sleep(0)
            return False
        await self._run(lambda: self._core.wait(left, lambda: self._is_woken))
        return True

    def _decoding(self, step: Callable[[], T]) -> T:
        try:
            return step()
        except BaseException:
            self._core.rewind()
            raise
        finally:
            if self._core.wants_wake:
                self._core.wake_fetcher()

    async def _call_listener(self, gate: Gate) -> None:
        answer = listener_call(self._listener, gate.kind, gate.partitions)
        if inspect.isawaitable(answer):
            await answer

    def _pass(self, gate: Gate) -> None:
        self._core.gate_passed(gate)

    def wakeup(self) -> None:
        """See :meth:`gofka.Consumer.wakeup`."""
        self._is_woken = True
        self._core.attend()

    async def close(self, autocommit: bool = True, timeout_ms: Optional[float] = None) -> None:
        """See :meth:`gofka.Consumer.close`."""
        if self._closed or self._shell.forked:
            return
        self._closed = True
        self._is_woken = True
        self._wanted = []
        try:
            await self._leave(autocommit, 30.0 if timeout_ms is None else timeout_ms / 1000)
        except GofkaError as error:
            log.warning("error while closing the consumer: %s", error)
        finally:
            self._core.close()
            await self._shell.close()

    async def stop(self) -> None:
        """Alias for :meth:`close`, as in aiokafka."""
        await self.close()

    async def _run(
        self, make: Callable[[], Coroutine[Any, Any, T]], limit_s: Optional[float] = None
    ) -> T:
        """Run a core coroutine. Raise ClientTimeoutError if it overruns its own timeout."""
        if self._wanted:
            await self.subscribe(self._wanted)
        engine = self._shell.engine
        if limit_s is None:
            return await self._shell.run(make)

        async def limited() -> T:
            task = engine.spawn(make(), "call")
            try:
                return await engine.within(limit_s + 1.0, task, "waiting for the consumer")
            except ClientTimeoutError:
                task.cancel()
                raise

        return await self._shell.run(limited)

    # Generated from gofka/consumer.py by tools/asyncio_methods.py. Do not edit below this line.

    async def subscribe(
        self,
        topics: Union[str, Sequence[str]] = (),
        pattern: TopicPattern = None,
        listener: Optional[RebalanceListener] = None,
    ) -> None:
        """See :meth:`gofka.Consumer.subscribe`."""
        self._check_open()
        names = topics_of(topics)
        if not names and pattern is None:
            return await self.unsubscribe()
        self._listener = listener
        self._wanted = []
        await self._run(lambda: self._core.subscribe(names, pattern))

    async def unsubscribe(self) -> None:
        """See :meth:`gofka.Consumer.unsubscribe`."""
        self._check_open()
        self._wanted = []
        await self._leave(True, self._seconds(None))

    async def assign(self, partitions: Sequence[TopicPartition]) -> None:
        """See :meth:`gofka.Consumer.assign`."""
        self._check_open()
        wanted = partitions_of(partitions)
        await self._run(lambda: self._core.assign(wanted))

    async def pause(self, *partitions: TopicPartition) -> None:
        """See :meth:`gofka.Consumer.pause`."""
        wanted = partitions_of(partitions)
        self._core.attention = True
        await self._run(lambda: self._core.pause(wanted, True))

    async def resume(self, *partitions: TopicPartition) -> None:
        """See :meth:`gofka.Consumer.resume`."""
        wanted = partitions_of(partitions)
        await self._run(lambda: self._core.pause(wanted, False))

    async def poll(
        self, timeout_ms: float = 0, max_records: Optional[int] = None
    ) -> Dict[TopicPartition, List[ConsumerRecord]]:
        """See :meth:`gofka.Consumer.poll`."""
        self._check_open()
        most = self._core.settings.max_poll_records if max_records is None else max_records
        if most < 1:
            raise ValueError("max_records must be at least 1")
        deadline = self._now() + max(0.0, timeout_ms) / 1000
        await self._yield_to_loop()
        with self._in_use:
            while True:
                if self._core.attention:
                    await self._attend()
                records = self._decoding(lambda: self._core.take(most))
                if records or not await self._wait(deadline):
                    self._core.polls += 1
                    return records

    async def _records(self) -> AsyncIterator[ConsumerRecord]:
        core = self._core
        while not self._closed:
            partition = await self._next_partition()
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

    async def _next_partition(self) -> Optional[AssignedPartition]:
        deadline = self._now() + self._core.settings.consumer_timeout_s
        await self._yield_to_loop()
        with self._in_use:
            while not self._closed:
                if self._is_woken:
                    self._is_woken = False
                    return None
                if self._core.attention:
                    await self._attend()
                self._core.polls += 1
                partition = self._decoding(self._core.next_ready)
                if partition is not None:
                    return partition
                if not await self._wait(deadline):
                    return None
        return None

    async def _attend(self) -> None:
        """Run the pending rebalance callbacks."""
        while True:
            gate = await self._run(self._core.next_gate)
            if gate is None:
                return
            try:
                await self._call_listener(gate)
            finally:
                self._pass(gate)

    async def seek(self, partition: TopicPartition, offset: int) -> None:
        """See :meth:`gofka.Consumer.seek`."""
        tp = partition_of(partition)
        if not isinstance(offset, int) or offset < 0:
            raise ValueError(f"{offset!r} is not a valid offset")
        await self._run(lambda: self._core.seek(tp, offset))

    async def seek_to_beginning(self, *partitions: TopicPartition) -> None:
        """See :meth:`gofka.Consumer.seek_to_beginning`."""
        wanted = partitions_of(partitions)
        await self._run(lambda: self._core.seek_to(wanted, EARLIEST))

    async def seek_to_end(self, *partitions: TopicPartition) -> None:
        """See :meth:`gofka.Consumer.seek_to_end`."""
        wanted = partitions_of(partitions)
        await self._run(lambda: self._core.seek_to(wanted, LATEST))

    async def position(self, partition: TopicPartition, timeout_ms: Optional[float] = None) -> int:
        """See :meth:`gofka.Consumer.position`."""
        tp, limit_s = partition_of(partition), self._seconds(timeout_ms)
        return await self._run(lambda: self._core.position(tp, limit_s), limit_s)

    async def beginning_offsets(
        self, partitions: Sequence[TopicPartition], timeout_ms: Optional[float] = None
    ) -> Dict[TopicPartition, int]:
        """See :meth:`gofka.Consumer.beginning_offsets`."""
        return await self._edges(partitions, EARLIEST, timeout_ms)

    async def end_offsets(
        self, partitions: Sequence[TopicPartition], timeout_ms: Optional[float] = None
    ) -> Dict[TopicPartition, int]:
        """See :meth:`gofka.Consumer.end_offsets`."""
        return await self._edges(partitions, LATEST, timeout_ms)

    async def _edges(
        self, partitions: Sequence[TopicPartition], where: int, timeout_ms: Optional[float]
    ) -> Dict[TopicPartition, int]:
        times = {tp: where for tp in partitions_of(partitions)}
        limit_s = self._seconds(timeout_ms)
        found = await self._run(lambda: self._core.offsets(times, limit_s), limit_s)
        return {tp: found[tp].offset for tp in times}

    async def offsets_for_times(
        self, timestamps: Mapping[TopicPartition, int], timeout_ms: Optional[float] = None
    ) -> Dict[TopicPartition, Optional[OffsetAndTimestamp]]:
        """See :meth:`gofka.Consumer.offsets_for_times`."""
        times, order = times_of(timestamps)
        limit_s = self._seconds(timeout_ms)
        found = await self._run(lambda: self._core.offsets(times, limit_s), limit_s)
        return {tp: found[tp] if found[tp].offset >= 0 else None for tp in order}

    async def commit(
        self, offsets: Optional[CommitOffsets] = None, timeout_ms: Optional[float] = None
    ) -> None:
        """See :meth:`gofka.Consumer.commit`."""
        given = None if offsets is None else offsets_of(offsets)
        limit_s = self._seconds(timeout_ms)
        await self._run(lambda: self._core.commit(given, limit_s), limit_s)

    async def committed(
        self,
        partition: TopicPartition,
        metadata: bool = False,
        timeout_ms: Optional[float] = None,
    ) -> Union[None, int, OffsetAndMetadata]:
        """See :meth:`gofka.Consumer.committed`."""
        tp, limit_s = partition_of(partition), self._seconds(timeout_ms)
        found = await self._run(lambda: self._core.commits.committed([tp], limit_s), limit_s)
        return committed_answer(tp, found, metadata)

    async def partitions_for_topic(self, topic: str) -> Optional[Set[int]]:
        """See :meth:`gofka.Consumer.partitions_for_topic`."""
        return await self._run(lambda: self._core.partitions_for_topic(topic))

    async def topics(self) -> Set[str]:
        """See :meth:`gofka.Consumer.topics`."""
        return set(await self._run(self._core.topics))

    async def _leave(self, autocommit: bool, limit_s: float) -> None:
        gate = await self._run(lambda: self._core.begin_leaving(autocommit, limit_s / 2), limit_s)
        try:
            await self._call_listener(gate)
        finally:
            self._listener = None
            await self._run(lambda: self._core.leave(limit_s / 2), limit_s)
