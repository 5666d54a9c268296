"""The future that the blocking producer returns for each record. The sender completes it through its batch."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, Callable, Optional

from .._core.accumulator import Delivery, PendingBatch
from .._errors import GofkaError
from ..records import RecordMetadata

if TYPE_CHECKING:
    from ..producer import Producer


class RecordFuture:
    """The pending result of :meth:`Producer.send`."""

    __slots__ = ("_batch", "_index", "_producer")

    def __init__(self, batch: PendingBatch, index: int, producer: Producer) -> None:
        self._batch = batch
        self._index = index
        self._producer = producer

    def __repr__(self) -> str:
        return self._batch.text_of(self._index)

    def get(self, timeout: Optional[float] = None) -> RecordMetadata:
        """Wait for the record to be delivered and return its metadata.

        :param timeout: maximum time to wait, in seconds. None waits as long as delivery_timeout_ms
            allows.
        :raises GofkaError: if delivery failed.
        :raises ClientTimeoutError: if the record is still pending after the timeout.
        """
        batch, index = self._batch.leaf(self._index)
        if not batch.done:
            batch, index = self._producer._await(self, timeout)
        if batch.error is not None:
            raise batch.error.with_traceback(None)
        return batch.metadata(index)

    result = get

    def done(self) -> bool:
        """Return True if the record has been delivered or has failed."""
        return self._batch.leaf(self._index)[0].done

    @property
    def is_done(self) -> bool:
        """The same as :meth:`done`, as a property like in kafka-python."""
        return self.done()

    def succeeded(self) -> bool:
        batch = self._batch.leaf(self._index)[0]
        return batch.done and batch.error is None

    def failed(self) -> bool:
        batch = self._batch.leaf(self._index)[0]
        return batch.done and batch.error is not None

    def exception(self, timeout: Optional[float] = None) -> Optional[GofkaError]:
        """Wait like :meth:`get`, but return the delivery error instead of raising it. None means success."""
        batch = self._batch.leaf(self._index)[0]
        if not batch.done:
            batch = self._producer._await(self, timeout)[0]
        return batch.error

    def add_done_callback(self, callback: Delivery) -> RecordFuture:
        """Call `callback(error, metadata)` when the record is done. One of the arguments is None.

        The callback runs on the producer's thread, or immediately if the record is already done.
        """
        with self._producer._accumulator.lock:
            batch, index = self._batch.leaf(self._index)
            if not batch.done:
                if batch.callbacks is None:
                    batch.callbacks = []
                batch.callbacks.append((index, callback))
                return self
        batch.run_callback(index, callback)
        return self

    def add_callback(self, callback: Callable[..., Any], *args: Any, **named: Any) -> RecordFuture:
        """Call `callback(*args, metadata, **named)` if the record is delivered, as in kafka-python."""

        def on_done(error: Optional[GofkaError], metadata: Optional[RecordMetadata]) -> None:
            if error is None:
                callback(*args, metadata, **named)

        return self.add_done_callback(on_done)

    def add_errback(self, callback: Callable[..., Any], *args: Any, **named: Any) -> RecordFuture:
        """Call `callback(*args, error, **named)` if the record fails, as in kafka-python."""

        def on_done(error: Optional[GofkaError], _: Optional[RecordMetadata]) -> None:
            if error is not None:
                callback(*args, error, **named)

        return self.add_done_callback(on_done)
