"""The asyncio producer.

    async with Producer(bootstrap_servers="localhost:9092") as producer:
        future = await producer.send("topic", b"value", key=b"key")
        print(await future)

Only the asyncio-specific methods are handwritten; the rest are generated from gofka/producer.py.
"""

from __future__ import annotations

import asyncio
import time
from contextlib import asynccontextmanager
from typing import TYPE_CHECKING, Any, AsyncIterator, Dict, Generator, List, Optional, Union

from .._core.accumulator import Delivery, Part, PendingBatch
from .._core.arguments import CommitOffsets, group_of, offsets_of
from .._core.cluster import TopicInfo
from .._core.producer import Headers, ProducerCore
from .._core.readable import client_text
from .._core.shown_options import ShownOptions
from .._core.transactions import Transactions
from .._errors import (
    BufferFullError,
    ClientClosedError,
    ClientTimeoutError,
    GofkaError,
    IllegalStateError,
    SerializationError,
)
from .._shell.leftovers import note_asyncio
from .._shell.loop import LoopShell
from ..records import ConsumerGroupMetadata, Header, RecordMetadata

# Re-exported for programs that import these names from this module.
from ..records import OffsetAndMetadata as OffsetAndMetadata
from ..records import TopicPartition as TopicPartition

if TYPE_CHECKING:
    from typing_extensions import Unpack

    from .._core.producer_options import ProducerOptions

__all__ = ["Producer", "RecordFuture"]

#: `send` yields to the event loop after queuing this many bytes.
_YIELD_BYTES = 1 << 16


class RecordFuture:
    """The pending result of a send. Await it to get the RecordMetadata or raise the error."""

    __slots__ = ("_batch", "_index")

    def __init__(self, batch: PendingBatch, index: int) -> None:
        self._batch = batch
        self._index = index

    def __repr__(self) -> str:
        return self._batch.text_of(self._index)

    def __await__(self) -> Generator[Any, None, RecordMetadata]:
        batch, index = self._batch.leaf(self._index)
        if not batch.done:
            yield from self._wait().__await__()
            batch, index = self._batch.leaf(self._index)
        if batch.error is not None:
            raise batch.error.with_traceback(None)
        return batch.metadata(index)

    def done(self) -> bool:
        """Return True if the record has been delivered or has failed."""
        return self._batch.leaf(self._index)[0].done

    def exception(self) -> Optional[GofkaError]:
        """Return the error if the record has failed, and None otherwise."""
        return self._batch.leaf(self._index)[0].error

    def result(self) -> RecordMetadata:
        """Return the record's metadata, or raise its error, without waiting.

        :raises IllegalStateError: if the record is still pending.
        """
        batch, index = self._batch.leaf(self._index)
        if not batch.done:
            raise IllegalStateError("the record is still pending; await the future first")
        if batch.error is not None:
            raise batch.error.with_traceback(None)
        return batch.metadata(index)

    def add_done_callback(self, callback: Delivery) -> RecordFuture:
        """Call `callback(error, metadata)` when the record is done, or now if it is. One argument is None."""
        batch, index = self._batch.leaf(self._index)
        if not batch.done:
            if batch.callbacks is None:
                batch.callbacks = []
            batch.callbacks.append((index, callback))
        else:
            batch.run_callback(index, callback)
        return self

    async def _wait(self) -> None:
        future: "asyncio.Future[None]" = asyncio.get_running_loop().create_future()

        def on_done(_: object, __: object) -> None:
            if not future.done():
                future.set_result(None)

        self.add_done_callback(on_done)
        await future


class Producer:
    """Sends records to Kafka. Takes the same options as gofka.Producer.

    The producer is bound to the event loop where it's first used.
    """

    __signature__ = ShownOptions("producer_options.ProducerOptions")

    def __init__(self, **options: Unpack[ProducerOptions]) -> None:
        """Create a producer.

        :raises ConfigurationError: if an option is unknown or invalid.
        :raises MissingCodecError: if compression_type needs a package that isn't installed.
        """
        self._shell = LoopShell()
        self._core = ProducerCore(self._shell, options, self._wake)
        self._accumulator = self._core.accumulator
        self._config = self._core.config
        self._topics = self._core.client.cluster.topics
        self._parts = self._accumulator.parts
        self._sender = self._core.sender
        self._size_free = min(self._config.request_bytes_max, self._config.memory) // 2
        self._closed = False
        self._since_yield = 0
        self._accumulator.now = self._shell.time
        note_asyncio(self._core)

    async def send(
        self,
        topic: str,
        value: Any = None,
        key: Any = None,
        headers: Headers = None,
        partition: Optional[int] = None,
        timestamp_ms: Optional[int] = None,
        on_delivery: Optional[Delivery] = None,
    ) -> RecordFuture:
        """Queue a record and return a future for its delivery. See :meth:`gofka.Producer.send`.

        Waits for up to max_block_ms if the topic's metadata isn't known yet or the buffer is full.
        """
        config = self._config
        if key is not None and (config.key_serializer is not None or type(key) is not bytes):
            key = self._core.serialized(config.key_serializer, "key", key)
        if value is not None and (config.value_serializer is not None or type(value) is not bytes):
            value = self._core.serialized(config.value_serializer, "value", value)
        pairs = None if headers is None else self._core.headers_of(headers)
        self._shell.attach()
        info = self._topics.get(topic)
        if info is None or not info.all or self._closed:
            info = await self._learn(topic)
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
                await self._shell.run(lambda: self._core.client.cluster.refresh([topic]))
                info = await self._learn(topic)
            part = self._accumulator.part(topic, self._core.pick(info, key, number))
        if self._sender.fatal is not None:
            raise self._sender.fatal.with_traceback(None)
        stamp = int(time.time() * 1000) if timestamp_ms is None else self._core.stamp_of(timestamp_ms)
        if self._core.transactions is not None:
            self._core.transactions.check_sending()
        batch = self._accumulator.try_append(part, stamp, key, value, pairs)
        if batch is None:
            batch = await self._append_when_free(part, stamp, key, value, pairs)
        index = batch.count - 1
        if on_delivery is not None:
            if batch.callbacks is None:
                batch.callbacks = []
            batch.callbacks.append((index, on_delivery))
        self._since_yield += len(value) if value else 50
        if self._since_yield > _YIELD_BYTES:
            # The code above rarely suspends, so a send loop would starve other tasks.
            self._since_yield = 0
            await asyncio.sleep(0)
        return RecordFuture(batch, index)

    async def send_and_wait(
        self,
        topic: str,
        value: Any = None,
        key: Any = None,
        headers: Headers = None,
        partition: Optional[int] = None,
        timestamp_ms: Optional[int] = None,
        **how: Any,
    ) -> RecordMetadata:
        """Send a record and wait for its delivery. Takes the same arguments as :meth:`send`."""
        sent = await self.send(topic, value, key, headers, partition, timestamp_ms, **how)
        return await sent

    async def flush(self, timeout: Optional[float] = None) -> None:
        """Send all queued records and wait until each is delivered or has failed.

        :param timeout: maximum time to wait, in seconds.
        :raises ClientTimeoutError: if records are still pending after the timeout.
        """
        self._check_open()
        await self._within(self._shell.run(self._sender.flush), timeout)

    async def start(self) -> Producer:
        """Connect now instead of on the first send, as in aiokafka. Optional."""
        await self._shell.run(self._core.client.cluster.refresh)
        return self

    async def stop(self, timeout: Optional[float] = None) -> None:
        """Alias for :meth:`close`, as in aiokafka."""
        await self.close(timeout)

    async def close(self, timeout: Optional[float] = None) -> None:
        """Deliver queued records and close the producer. Aborts an open transaction. Safe to call twice.

        :param timeout: maximum time to wait, in seconds. Records still pending then fail with
            ClientClosedError. None waits as long as delivery_timeout_ms allows.
        """
        if self._closed or self._shell.forked:
            return
        self._closed = True
        try:
            await self._shell.run(lambda: self._core.close(timeout))
        finally:
            await self._shell.close()

    def __repr__(self) -> str:
        return client_text(
            self,
            self._config.common,
            self._closed,
            transactional_id=self._config.transactional_id,
            batches_waiting=len(self._accumulator.incomplete),
        )

    async def __aenter__(self) -> Producer:
        self._shell.attach()
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    def _check_open(self) -> None:
        if self._closed or self._shell.closed:
            raise ClientClosedError("the client is closed")
        self._shell.attach()

    def _wake(self) -> None:
        self._core.client.engine.call_soon(self._sender.wake)

    async def _append_when_free(
        self,
        part: Part,
        stamp: int,
        key: Optional[bytes],
        value: Optional[bytes],
        headers: Optional[List[Header]],
    ) -> PendingBatch:
        accumulator, progress = self._accumulator, self._sender.progress
        deadline = time.monotonic() + self._config.block_s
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
            accumulator.is_full = True
            self._wake()
            await self._shell.run(lambda: progress.wait(left))
            self._check_open()

    async def _within(self, work: Any, timeout: Optional[float]) -> None:
        try:
            await asyncio.wait_for(work, timeout)
        except asyncio.TimeoutError:
            raise ClientTimeoutError(f"timed out after {timeout:.3g} s") from None

    # Generated from gofka/producer.py by tools/asyncio_methods.py. Do not edit below this line.

    async def partitions_for(self, topic: str) -> List[int]:
        """Return a topic's partition numbers. Creates the topic if the broker allows it."""
        return list((await self._learn(topic)).all)

    def metrics(self) -> Dict[str, float]:
        """Return the producer's counters and its current buffer usage."""
        numbers = dict(self._core.client.metrics)
        numbers["buffer_bytes"] = self._accumulator.used
        numbers["batches_waiting"] = len(self._accumulator.incomplete)
        return numbers

    async def init_transactions(self) -> None:
        """Register the transactional_id and abort any transaction that its previous producer left open."""
        await self._shell.run(self._transactions.init)

    async def begin_transaction(self) -> None:
        """Start a transaction. Calls :meth:`init_transactions` first if needed."""
        self._check_open()
        if self._transactions.is_new:
            await self.init_transactions()
        self._transactions.begin()

    async def commit_transaction(self) -> None:
        """Deliver the transaction's records and offsets, then commit it."""
        await self._shell.run(self._transactions.commit)

    async def abort_transaction(self) -> None:
        """Abort the transaction. Unsent records fail, and read_committed consumers skip those already sent."""
        await self._shell.run(self._transactions.abort)

    async def send_offsets_to_transaction(
        self,
        offsets: CommitOffsets,
        group: Union[None, str, ConsumerGroupMetadata] = None,
        *,
        group_id: Optional[str] = None,
        group_metadata: Union[None, str, ConsumerGroupMetadata] = None,
    ) -> None:
        """Commit a consumer's offsets as part of the transaction."""
        given, metadata = offsets_of(offsets), group_of(group, group_id, group_metadata)
        transactions = self._transactions
        await self._shell.run(lambda: transactions.send_offsets(given, metadata))

    @asynccontextmanager
    async def transaction(self) -> AsyncIterator[Producer]:
        """Run a block in a transaction. Commits when the block ends, and aborts if it raises."""
        await self.begin_transaction()
        try:
            yield self
            await self.commit_transaction()
        except BaseException:
            if self._transactions.state in ("in", "abortable", "ending"):
                await self._shell.run(self._transactions.abort_if_open)
            raise

    @property
    def _transactions(self) -> Transactions:
        if self._core.transactions is None:
            raise IllegalStateError("transactions require the transactional_id option")
        return self._core.transactions

    async def _learn(self, topic: str) -> TopicInfo:
        self._check_open()
        if not isinstance(topic, str) or not topic:
            raise SerializationError(f"topic must be a non-empty str, not {topic!r}")
        info = self._topics.get(topic)
        if info is not None and info.all:
            return info
        limit_s = self._config.block_s
        return await self._shell.run(lambda: self._core.client.cluster.topic(topic, limit_s))
