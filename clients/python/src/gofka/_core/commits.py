"""Decides which positions a consumer commits. group/offsets.py sends them to the coordinator."""

from __future__ import annotations

from typing import Callable, Dict, Iterable, Mapping, Optional, Sequence

from .._errors import CommitFailedError, GofkaError, IllegalStateError
from .._log import get_logger
from ..records import OffsetAndMetadata, TopicPartition
from .client import Client
from .group.membership import Membership
from .group.offsets import GroupOffsets
from .partition import AssignedPartition
from .tasks import call_out

log = get_logger("gofka.consumer")

CommitCallback = Callable[
    [Optional[Mapping[TopicPartition, OffsetAndMetadata]], Optional[Exception]], None
]
#: Maximum time that an automatic commit may delay a rebalance.
_AUTO_COMMIT_TIMEOUT_S = 5.0


class Commits:
    def __init__(
        self,
        client: Client,
        partitions: Dict[TopicPartition, AssignedPartition],
        offsets: Optional[GroupOffsets],
    ) -> None:
        self._client = client
        self._partitions = partitions
        self._offsets = offsets

    def open(self, partitions: Iterable[TopicPartition]) -> Dict[TopicPartition, OffsetAndMetadata]:
        """Return the uncommitted positions of these partitions."""
        held = [self._partitions[tp] for tp in partitions if tp in self._partitions]
        return {
            each.tp: OffsetAndMetadata(each.position, "", each.epoch)
            for each in held
            if each.position is not None and each.position != each.committed
        }

    async def auto_commit(
        self, offsets: Mapping[TopicPartition, OffsetAndMetadata], within_s: float = _AUTO_COMMIT_TIMEOUT_S
    ) -> None:
        """Commit with a short timeout, and log errors instead of raising them."""
        limit_s = min(within_s, _AUTO_COMMIT_TIMEOUT_S)
        engine = self._client.engine
        committing = engine.spawn(self._commit(offsets, limit_s), "automatic commit")
        try:
            # Also bounds the coordinator lookup, which has its own longer timeout.
            await engine.within(limit_s, committing, "waiting for the coordinator")
        except GofkaError as error:
            log.warning("automatic commit failed: %s", error)
        finally:
            committing.cancel()

    async def _commit(
        self, offsets: Mapping[TopicPartition, OffsetAndMetadata], timeout_s: float
    ) -> None:
        if self._offsets is None:
            raise IllegalStateError("committing offsets requires a group_id")
        await self._offsets.commit(offsets, timeout_s)
        self._client.count("commits")
        for tp, offset in offsets.items():
            if tp in self._partitions:
                self._partitions[tp].committed = offset.offset

    async def commit(
        self,
        offsets: Optional[Mapping[TopicPartition, OffsetAndMetadata]],
        membership: Optional[Membership],
        timeout_s: float,
    ) -> None:
        """Commit these offsets, or all uncommitted positions if ``offsets`` is None."""
        given = dict(self.open(self._partitions) if offsets is None else offsets)
        if given and membership is not None and membership.expelled():
            raise CommitFailedError("this consumer is not currently a member of its group")
        await self._commit(given, timeout_s)

    async def commit_with_callback(
        self,
        offsets: Dict[TopicPartition, OffsetAndMetadata],
        membership: Optional[Membership],
        callback: Optional[CommitCallback],
    ) -> None:
        failure: Optional[GofkaError] = None
        try:
            await self.commit(offsets, membership, self._client.options.api_timeout_s)
        except GofkaError as error:
            failure = error
            if callback is None:
                log.warning("commit failed: %s", error)
        if callback is not None:
            call_out("a commit_async callback", callback, offsets, failure)

    async def committed(
        self, partitions: Sequence[TopicPartition], timeout_s: float
    ) -> Dict[TopicPartition, OffsetAndMetadata]:
        """Return committed offsets. Partitions without one are omitted."""
        if self._offsets is None:
            raise IllegalStateError("reading committed offsets requires a group_id")
        await self._client.cluster.refresh({tp.topic for tp in partitions})
        return await self._offsets.committed(partitions, timeout_s)
