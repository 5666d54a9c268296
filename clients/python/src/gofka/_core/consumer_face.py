"""The rebalance listener, and the non-blocking methods that both consumers inherit."""

from __future__ import annotations

from threading import Lock
from typing import Any, Callable, Dict, List, Optional, Protocol, Set, Union

from .._errors import ClientClosedError, IllegalStateError
from ..records import ConsumerGroupMetadata, OffsetAndMetadata, TopicPartition
from .arguments import CommitOffsets, offsets_of, partition_of
from .commits import CommitCallback
from .consumer import ConsumerCore
from .readable import client_text


class RebalanceListener:
    """Callbacks for changes to a consumer's assignment. Subclass it and override the methods you need.

    The methods run inside `poll`, on the polling thread, and may use the consumer. Their exceptions
    propagate from that poll. With ``gofka.aio`` they may be ``async def``.
    """

    def on_partitions_assigned(self, assigned: List[TopicPartition]) -> Any:
        """Called with newly assigned partitions, before their positions are looked up. You can seek here."""

    def on_partitions_revoked(self, revoked: List[TopicPartition]) -> Any:
        """Called before partitions move to other members. This is your last chance to commit them."""

    def on_partitions_lost(self, lost: List[TopicPartition]) -> Any:
        """Called when other members may already own these partitions, so it's too late to commit.

        By default, calls :meth:`on_partitions_revoked`.
        """
        return self.on_partitions_revoked(lost)


def listener_call(listener: Optional[RebalanceListener], kind: str, partitions: List[TopicPartition]) -> Any:
    """Call the listener and return its result, which may be awaitable with asyncio."""
    if listener is None or (not partitions and kind != "assigned"):
        return None
    name = f"on_partitions_{kind}"
    method = getattr(listener, name, None)
    if method is None and kind == "lost":
        method = getattr(listener, "on_partitions_revoked", None)
    return None if method is None else method(list(partitions))


class InUse:
    """Rejects concurrent polls, which would split a partition's records between callers and break their
    order.
    """

    def __init__(self) -> None:
        self._lock = Lock()

    def __enter__(self) -> None:
        if not self._lock.acquire(blocking=False):
            raise IllegalStateError("another thread or task is polling this consumer")

    def __exit__(self, *_: object) -> None:
        self._lock.release()


class Shell(Protocol):
    """The part of the shell interface that both consumers use."""

    def post(self, callback: Callable[..., None], *args: Any) -> None: ...


class ConsumerFace:
    """Non-blocking methods shared by the blocking and asyncio consumers."""

    _core: ConsumerCore
    _shell: Shell
    _closed: bool

    def __repr__(self) -> str:
        settings = self._core.settings
        return client_text(
            self,
            settings.common,
            self._closed,
            group_id=settings.group_id,
            topics=self._core.subscribed() or None,
            partitions=len(self._core.order),
        )

    def _check_open(self) -> None:
        if self._closed:
            raise ClientClosedError("the consumer is closed")

    def _seconds(self, timeout_ms: Optional[float]) -> float:
        """Convert a timeout to seconds. None means default_api_timeout_ms."""
        if timeout_ms is None:
            return self._core.settings.common.api_timeout_s
        return max(0.0, timeout_ms / 1000)

    def assignment(self) -> Set[TopicPartition]:
        """Return the partitions currently assigned to this consumer."""
        return {each.tp for each in self._core.order}

    def subscription(self) -> Optional[Set[str]]:
        """Return the subscribed topics (for a pattern, the matching ones), or None if there aren't any."""
        return set(self._core.subscribed()) or None

    def paused(self) -> Set[TopicPartition]:
        """Return the paused partitions."""
        return {each.tp for each in self._core.order if each.is_paused}

    def highwater(self, partition: TopicPartition) -> Optional[int]:
        """Return a partition's high watermark as of the last fetch, or None before the first fetch."""
        return self._core.partition(partition_of(partition)).high_watermark

    def lag(self, partition: TopicPartition) -> Optional[int]:
        """Return how many offsets remain to be read as of the last fetch, or None before the first fetch.

        With ``isolation_level="read_committed"``, counts up to the last stable offset.
        """
        held = self._core.partition(partition_of(partition))
        return held.lag(self._core.settings.read_committed)

    def group_metadata(self) -> ConsumerGroupMetadata:
        """Return this consumer's group identity, for ``producer.send_offsets_to_transaction``.

        :raises IllegalStateError: if group_id isn't set.
        """
        return self._core.group_metadata()

    def commit_async(
        self, offsets: Optional[CommitOffsets] = None, callback: Optional[CommitCallback] = None
    ) -> None:
        """Commit like :meth:`commit`, but without waiting.

        :param callback: called as ``callback(offsets, error)`` on the client's thread.
        """
        self._check_open()
        # Capture the positions now, so that records returned later aren't part of this commit.
        given = self._core.uncommitted() if offsets is None else offsets_of(offsets)
        self._shell.post(self._core.commit_later, given, callback)

    def metrics(self) -> Dict[str, float]:
        """Return the consumer's metrics by name.

        They include records_consumed, bytes_fetched, fetches, requests, bytes_buffered, rebalances,
        commits, assigned_partitions, and lag.TOPIC-PARTITION for each partition.
        """
        return self._core.metrics()

    def bootstrap_connected(self) -> bool:
        """Return True once a broker has responded."""
        return bool(self._core.client.cluster.brokers)


def committed_answer(
    given: Any, found: Dict[TopicPartition, OffsetAndMetadata], metadata: bool
) -> Union[None, int, OffsetAndMetadata]:
    """Return the result of :meth:`committed` for one partition."""
    offset = found.get(given)
    return offset if metadata or offset is None else offset.offset
