"""Looks up the earliest, latest or timestamp-based offsets from partition leaders (Kafka's ListOffsets)."""

from __future__ import annotations

from typing import Callable, Dict, List, Mapping, Optional, Set, Tuple

from .._errors import ClientTimeoutError, GofkaError
from .._protocol.list_offsets import ListOffsetsRequest, ListOffsetsResponse
from ..errors import for_code
from ..records import OffsetAndTimestamp, TopicPartition
from . import codes
from .client import Client
from .tasks import gather

#: Special timestamp values.
EARLIEST = -2
LATEST = -1
#: The record with the highest timestamp (KIP-734).
MAX_TIMESTAMP = -3

_VERSIONS = {MAX_TIMESTAMP: 7}


async def list_offsets(
    client: Client,
    times: Mapping[TopicPartition, int],
    timeout_s: float,
    read_committed: bool = False,
    found: Optional[Callable[[TopicPartition, OffsetAndTimestamp], None]] = None,
) -> Dict[TopicPartition, OffsetAndTimestamp]:
    """Return each partition's first offset at or after a timestamp in milliseconds, or -1 if none exists.

    :param found: called with each result as it arrives, even if other partitions time out.
    :raises GofkaError: the last error, if any partition has no result within the timeout.
    """
    asking = _OffsetLookup(client, times, client.engine.now + timeout_s, read_committed)
    asking.found = found
    return await asking.run()


class _OffsetLookup:
    def __init__(
        self, client: Client, times: Mapping[TopicPartition, int], until: float, committed: bool
    ) -> None:
        self._client = client
        self._engine = client.engine
        self._left = dict(times)
        self._until = until
        self._committed = committed
        self._found: Dict[TopicPartition, OffsetAndTimestamp] = {}
        self.found: Optional[Callable[[TopicPartition, OffsetAndTimestamp], None]] = None
        self._error: Optional[GofkaError] = None

    async def run(self) -> Dict[TopicPartition, OffsetAndTimestamp]:
        backoff = self._client.backoff()
        await self._learn({tp.topic for tp in self._left})
        while self._left:
            asked, unknown = self._by_leader()
            self._error = None
            await gather(self._engine, [self._ask(*each) for each in asked.items()])
            if not self._left:
                break
            pause_s = backoff.next()
            if self._engine.now + pause_s >= self._until:
                raise self._error or ClientTimeoutError(
                    f"no leader for {', '.join(f'{t}-{p}' for t, p in sorted(unknown)[:5])}"
                )
            await self._engine.sleep(pause_s)
            await self._refresh({tp.topic for tp in self._left})
        return self._found

    async def _learn(self, topics: Set[str]) -> None:
        for topic in sorted(topics):
            left = max(0.001, self._until - self._engine.now)
            await self._client.cluster.topic(topic, left)

    async def _refresh(self, topics: Set[str]) -> None:
        try:
            await self._client.cluster.refresh(topics)
        except GofkaError as error:
            if not codes.is_retriable(error, self._client):
                raise
            self._error = error

    def _by_leader(self) -> Tuple[Dict[int, List[TopicPartition]], List[TopicPartition]]:
        asked: Dict[int, List[TopicPartition]] = {}
        unknown = []
        for tp in self._left:
            leader = self._client.cluster.leader(*tp)
            if leader is None:
                unknown.append(tp)
                self._check(tp)
            else:
                asked.setdefault(leader, []).append(tp)
        return asked, unknown

    def _check(self, tp: TopicPartition) -> None:
        info = self._client.cluster.topics.get(tp.topic)
        if info is not None and info.partitions and tp.partition not in info.partitions:
            raise for_code(codes.UNKNOWN_TOPIC_OR_PARTITION, f"{tp.topic}-{tp.partition}")

    async def _ask(self, node_id: int, partitions: List[TopicPartition]) -> None:
        topics: Dict[str, List[ListOffsetsRequest.Topic.Partition]] = {}
        for tp in partitions:
            known = self._client.cluster.topics[tp.topic].partitions[tp.partition]
            each = ListOffsetsRequest.Topic.Partition(
                tp.partition, known.leader_epoch, self._left[tp]
            )
            topics.setdefault(tp.topic, []).append(each)
        left_s = max(0.001, self._until - self._engine.now)
        request = ListOffsetsRequest(
            replica_id=-1,
            isolation_level=1 if self._committed else 0,
            topics=[ListOffsetsRequest.Topic(*each) for each in topics.items()],
            timeout_ms=int(min(left_s, self._client.options.request_timeout_s) * 1000),
        )
        least = max(_VERSIONS.get(self._left[tp], 1) for tp in partitions)
        try:
            limit_s = min(left_s, self._client.options.request_timeout_s)
            answer = await self._client.ask(
                node_id, request, timeout_s=limit_s, min_version=least
            )
        except GofkaError as error:
            if not codes.is_retriable(error, self._client):
                raise
            self._error = error
            return
        for topic in answer.topics:
            for result in topic.partitions:
                self._take(TopicPartition(topic.name, result.partition_index), result)

    def _take(self, tp: TopicPartition, result: ListOffsetsResponse.Topic.Partition) -> None:
        code: int = result.error_code
        if code == codes.NONE:
            if self._left.pop(tp, None) is not None:
                self._found[tp] = OffsetAndTimestamp(
                    result.offset, result.timestamp, result.leader_epoch
                )
                if self.found is not None:
                    self.found(tp, self._found[tp])
            return
        error = for_code(code, f"offsets of {tp.topic}-{tp.partition}")
        if code not in codes.LEADER_MOVED and not error.retriable:
            raise error
        self._error = error
