"""Finds the position of new partitions, and resets positions that are out of range.

A partition starts at the group's committed offset, or else where ``auto_offset_reset`` says. The fetcher
skips it until it has a position.
"""

from __future__ import annotations

from typing import Callable, Dict, List, Optional

from .._errors import GofkaError, LogTruncationError, NoOffsetError
from .._log import get_logger
from ..errors import OffsetOutOfRangeError
from ..records import OffsetAndTimestamp, TopicPartition
from .client import Client
from .codes import REFUSED_AGAIN_S, is_retriable
from .group.offsets import GroupOffsets
from .list_offsets import list_offsets
from .offset_reset import ResetTo
from .partition import LATEST, AssignedPartition
from .tasks import Signal, Task

log = get_logger("gofka.consumer")

_ROUND_S = 30.0
#: Timeout for a lookup of leaderless partitions, so that it doesn't delay newly assigned ones.
_LEADER_WITHIN_S = 2.0


class Positions:
    """Calls ``found`` when partitions get a position, and ``failed`` for non-retriable errors."""

    def __init__(
        self,
        client: Client,
        partitions: Dict[TopicPartition, AssignedPartition],
        offsets: Optional[GroupOffsets],
        reset_to: Optional[ResetTo],
        read_committed: bool,
        found: Callable[[], None],
        failed: Callable[[GofkaError], None],
    ) -> None:
        self._client = client
        self._partitions = partitions
        self._offsets = offsets
        self._reset_to = reset_to
        self._read_committed = read_committed
        self._found = found
        self._failed = failed
        self._wanted = Signal(client.engine)
        self._main: Task[None] = client.engine.daemon(self._run(), "positions")

    def close(self) -> None:
        self._main.cancel()

    def want(self, partitions: List[AssignedPartition]) -> None:
        """Look up the starting position of each partition that doesn't have one."""
        for each in partitions:
            if each.position is None and each.reset is None:
                each.wants_committed = True
        self._wanted.set()

    def reset(self, partition: AssignedPartition) -> None:
        """Handle a position that is out of range."""
        at = partition.position
        if self._reset_to is None:
            partition.fetch_offset = None
            self._failed(
                OffsetOutOfRangeError(f"{partition.topic}-{partition.partition} at {at}")
            )
            return
        partition.seek(None, self._reset_to(self._client.ports.wall_ms()))
        self._wanted.set()

    def truncated(self, partition: AssignedPartition, end: int) -> None:
        """Handle a log that was truncated at `end`, before the position. -1 means that the offset is
        unknown.
        """
        about = f"{partition.topic}-{partition.partition} at {partition.position}"
        if self._reset_to is None:
            partition.fetch_offset = None
            self._failed(LogTruncationError(f"{about}, but the log was truncated to {end}"))
        elif end < 0:
            self.reset(partition)
        else:
            log.warning("%s: the log was truncated, resuming at offset %d", about, end)
            partition.seek(end)
            self._found()

    def wake(self) -> None:
        self._wanted.set()

    async def _run(self) -> None:
        backoff = self._client.backoff()
        while True:
            open_ones = [each for each in self._partitions.values() if self._is_open(each)]
            if not open_ones:
                await self._wanted.wait()
                continue
            try:
                await self._look_up(open_ones)
                backoff.reset()
            except GofkaError as error:
                if not is_retriable(error, self._client):
                    self._failed(error)
                    await self._wanted.wait(REFUSED_AGAIN_S)
                else:
                    await self._client.engine.sleep(backoff.next())

    @staticmethod
    def _is_open(partition: AssignedPartition) -> bool:
        return partition.position is None and (
            partition.wants_committed or partition.reset is not None
        )

    def _is_still(self, partition: AssignedPartition, version: int) -> bool:
        return partition.is_held and partition.version == version and partition.position is None

    async def _look_up(self, partitions: List[AssignedPartition]) -> None:
        versions = {each: each.version for each in partitions}
        with_group = [each for each in partitions if each.wants_committed]
        if with_group:
            committed = {}
            if self._offsets is not None:
                tps = [each.tp for each in with_group]
                committed = await self._offsets.committed(tps, _ROUND_S)
            for each in with_group:
                if not self._is_still(each, versions[each]):
                    continue
                each.wants_committed = False
                if each.tp in committed:
                    each.committed = committed[each.tp].offset
                    each.seek(each.committed)
                    each.epoch = each.fetch_epoch = committed[each.tp].leader_epoch
                elif self._reset_to is None:
                    about = f"{each.topic}-{each.partition}"
                    self._failed(NoOffsetError(f"{about} has no committed offset"))
                else:
                    each.reset = self._reset_to(self._client.ports.wall_ms())
        self._found()
        wanted = {
            each.tp: each
            for each in partitions
            if each.reset is not None and self._is_still(each, versions[each])
        }
        if wanted:
            await self._look_up_times(wanted, versions)

    async def _look_up_times(
        self,
        wanted: Dict[TopicPartition, AssignedPartition],
        versions: Dict[AssignedPartition, int],
    ) -> None:
        """Look up reset offsets. Leaderless partitions go last so that they don't delay the rest."""
        leader = self._client.cluster.leader
        led = [tp for tp in wanted if leader(*tp) is not None]
        times = {tp: each.reset for tp, each in wanted.items() if each.reset is not None and (not led or tp in led)}

        def found(tp: TopicPartition, result: OffsetAndTimestamp) -> None:
            each = wanted[tp]
            if self._is_still(each, versions[each]):
                if result.offset >= 0:
                    each.seek(result.offset)
                else:
                    # No record is that recent, so start at the end.
                    each.reset = LATEST
                self._found()

        limit_s = _ROUND_S if led else _LEADER_WITHIN_S
        await list_offsets(self._client, times, limit_s, self._read_committed, found)
