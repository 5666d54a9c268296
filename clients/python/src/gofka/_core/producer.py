"""State and logic shared by the blocking and asyncio producers."""

from __future__ import annotations

from operator import index
from typing import Any, Callable, Iterable, List, Mapping, Optional, Sequence, Union

from .._errors import (
    ClientClosedError,
    ClientTimeoutError,
    GofkaError,
    IllegalStateError,
    RecordTooLargeError,
    SerializationError,
)
from .._log import get_logger
from ..records import Header
from .accumulator import Accumulator, record_bytes_max
from .client import Client
from .cluster import TopicInfo
from .producer_options import ProducerConfig, Serializer
from .sender import Sender
from .transactions import Transactions

log = get_logger("gofka")

#: Stop refreshing a topic's metadata after this long without a send (Java's metadata.max.idle.ms).
TOPIC_IDLE_S = 300.0
#: Timeout for the abort on close. If it fails, the coordinator aborts after transaction_timeout_ms.
_ABORT_WITHIN_S = 5.0
_STAMP_MAX = 1 << 62

Headers = Union[Sequence[Header], Mapping[str, Optional[bytes]], None]


class ProducerCore:
    """Owns a producer's client, accumulator, sender and transaction state."""

    def __init__(self, ports: Any, options: Mapping[str, Any], wake: Callable[[], None]) -> None:
        self.config = ProducerConfig(options)
        self.client = Client(ports, self.config.common)
        self.client.cluster.auto_create = self.config.auto_create
        self.client.cluster.idle_s = TOPIC_IDLE_S
        self.accumulator = Accumulator(self.config, wake)
        self.sender = Sender(self.client, self.config, self.accumulator)
        self.transactions: Optional[Transactions] = None
        if self.config.transactional_id is not None:
            self.transactions = Transactions(self.client, self.config, self.sender)
            self.sender.transactions = self.transactions

    def serialized(self, serializer: Optional[Serializer], what: str, given: Any) -> Optional[bytes]:
        if serializer is not None:
            try:
                given = serializer(given)
            except Exception as error:
                raise SerializationError(f"{what}_serializer raised {error!r}") from error
        if given is None or isinstance(given, bytes):
            return given
        if isinstance(given, (bytearray, memoryview)):
            return bytes(given)
        if isinstance(given, str) and serializer is None:
            try:
                return given.encode()
            except UnicodeEncodeError as error:
                raise SerializationError(f"the {what} cannot be encoded as UTF-8: {error}") from error
        kind = type(given).__name__
        raise SerializationError(f"the {what} must be bytes, not {kind}; set {what}_serializer")

    def headers_of(self, headers: Headers) -> Optional[List[Header]]:
        """Validate headers and return them as a list, or None if it's empty.

        :raises SerializationError: if a header is invalid.
        """
        if not isinstance(headers, (Mapping, Iterable)) or isinstance(headers, (str, bytes)):
            # Probably a positional argument: other clients order the arguments of `send` differently.
            raise SerializationError(
                f"headers must be pairs of name and bytes, not {headers!r}; try passing arguments by keyword"
            )
        pairs = list(headers.items() if isinstance(headers, Mapping) else headers)
        for pair in pairs:
            legal = isinstance(pair, tuple) and len(pair) == 2 and isinstance(pair[0], str)
            if not legal or not (pair[1] is None or isinstance(pair[1], (bytes, bytearray))):
                raise SerializationError(f"a header must be a pair of str and bytes or None, not {pair!r}")
            try:
                pair[0].encode()
            except UnicodeEncodeError as error:
                raise SerializationError(f"the header's name cannot be encoded as UTF-8: {error}") from error
        return pairs or None

    @staticmethod
    def stamp_of(given: Any) -> int:
        """Validate a timestamp up front, so that a bad one can't fail a whole batch."""
        try:
            stamp = index(given)
        except TypeError:
            stamp = _STAMP_MAX
        if abs(stamp) >= _STAMP_MAX:
            raise SerializationError(
                f"timestamp_ms must be an integer number of milliseconds since the Unix epoch, not {given!r}"
            )
        return stamp

    def check_size(
        self, key: Optional[bytes], value: Optional[bytes], headers: Optional[List[Header]]
    ) -> None:
        size = record_bytes_max(key, value, headers)
        limit = min(self.config.request_bytes_max, self.config.memory)
        if size > limit:
            raise RecordTooLargeError(f"the record is {size} bytes, but the limit is {limit}")

    def pick(self, info: TopicInfo, key: Optional[bytes], partition: Optional[int]) -> int:
        if partition is None:
            chosen = self.config.partitioner.partition(info.name, key, info.all, info.available)
        else:
            chosen = partition
        if chosen not in info.partitions:
            count = len(info.partitions)
            raise IllegalStateError(f"topic {info.name} has {count} partitions; partition {chosen!r} does not exist")
        return chosen

    async def close(self, timeout_s: Optional[float]) -> None:
        """Deliver queued records for up to `timeout_s`, then close."""
        self.sender.closing = True
        if self.transactions is not None and self.transactions.state != "ready":
            self.sender.drop_queued()
        try:
            if timeout_s is None or timeout_s > 0:
                flushing = self.client.engine.spawn(self._end(), "last flush")
                if timeout_s is None:
                    await flushing
                else:
                    await self.client.engine.within(timeout_s, flushing, "close")
        except ClientTimeoutError:
            pass
        finally:
            self.sender.fail_all(ClientClosedError("the producer was closed before delivery"))
            self.client.close()

    async def _end(self) -> None:
        if self.transactions is not None:
            # An open transaction would block read_committed consumers.
            aborting = self.client.engine.spawn(self.transactions.abort_if_open(), "last abort")
            try:
                await self.client.engine.within(_ABORT_WITHIN_S, aborting, "aborting the transaction")
            except GofkaError as error:
                log.warning("failed to abort the open transaction while closing the producer: %s", error)
            finally:
                aborting.cancel()
        await self.sender.flush()
