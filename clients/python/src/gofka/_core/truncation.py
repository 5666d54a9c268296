"""Detects log truncation after a leader change (KIP-320).

After an unclean election, the new leader may have lost the end of the log and written other records at
the same offsets. Before fetching from it, the consumer asks where the epoch of its last record ends.
positions.py handles any truncation that is found.
"""

from __future__ import annotations

from typing import Callable, Dict, List, NamedTuple, Set

from .._errors import GofkaError
from .._log import get_logger
from .._protocol.offset_for_leader_epoch import (
    OffsetForLeaderEpochRequest,
    OffsetForLeaderEpochResponse,
)
from ..errors import UnsupportedVersionError, for_code
from ..records import TopicPartition
from . import codes
from .client import Client
from .partition import AssignedPartition

log = get_logger("gofka.fetch")

_CONSUMER = -1


class _EpochQuery(NamedTuple):
    """A partition's state at the time of the request."""

    partition: AssignedPartition
    version: int
    leader_epoch: int


class Truncation:
    """Calls ``truncated`` with the end offset (-1 if unknown) when a position is past the end of its epoch."""

    def __init__(
        self,
        client: Client,
        truncated: Callable[[AssignedPartition, int], None],
        block: Callable[[AssignedPartition], None],
        done: Callable[[], None],
    ) -> None:
        self._client = client
        self._truncated = truncated
        self._block = block
        self._done = done
        self._asking: Set[TopicPartition] = set()

    def is_due(self, partition: AssignedPartition, leader_epoch: int) -> bool:
        """Return True if the position hasn't been validated against the leader with this epoch."""
        return 0 <= partition.fetch_epoch and partition.leader_epoch < leader_epoch

    def ask(self, node_id: int, partitions: Dict[AssignedPartition, int]) -> None:
        """Validate partitions, given with their leader epochs. They must have no buffered records."""
        asked = [
            _EpochQuery(each, each.version, leader_epoch)
            for each, leader_epoch in partitions.items()
            if each.tp not in self._asking
        ]
        if asked:
            self._asking.update(each.partition.tp for each in asked)
            self._client.engine.daemon(self._ask(node_id, asked), "truncation")

    async def _ask(self, node_id: int, asked: List[_EpochQuery]) -> None:
        request = OffsetForLeaderEpochRequest(_CONSUMER, [])
        topics: Dict[str, List[OffsetForLeaderEpochRequest.Topic.Partition]] = {}
        for partition, _, leader_epoch in asked:
            topics.setdefault(partition.topic, []).append(
                OffsetForLeaderEpochRequest.Topic.Partition(
                    partition.partition, leader_epoch, partition.fetch_epoch
                )
            )
        request.topics = [OffsetForLeaderEpochRequest.Topic(*each) for each in topics.items()]
        try:
            answer = await self._client.ask(node_id, request, lane="fetch")
            results = {
                TopicPartition(topic.topic, each.partition): each
                for topic in answer.topics
                for each in topic.partitions
            }
            for each in asked:
                found = results.get(each.partition.tp)
                if found is None:
                    self._block(each.partition)
                else:
                    self._take(each, found)
        except UnsupportedVersionError:
            # The broker doesn't support this check, so trust the offsets.
            for partition, _, leader_epoch in asked:
                partition.leader_epoch = leader_epoch
        except GofkaError as error:
            log.info("failed to fetch epoch end offsets from node %d: %s", node_id, error)
            self._client.cluster.stale()
            for each in asked:
                self._block(each.partition)
        finally:
            self._asking.difference_update(each.partition.tp for each in asked)
        self._done()

    def _take(self, asked: _EpochQuery, result: OffsetForLeaderEpochResponse.Topic.Partition) -> None:
        partition, version, leader_epoch = asked
        if partition.version != version or not partition.is_held:
            return
        if result.error_code:
            about = f"{partition.topic}-{partition.partition}"
            log.info("failed to fetch the epoch end offset of %s: %s", about, for_code(result.error_code, about))
            if result.error_code in codes.LEADER_MOVED:
                self._client.cluster.stale()
            self._block(partition)
            return
        partition.leader_epoch = leader_epoch
        if result.leader_epoch < 0 or result.end_offset < (partition.position or 0):
            self._truncated(partition, result.end_offset if result.leader_epoch >= 0 else -1)
