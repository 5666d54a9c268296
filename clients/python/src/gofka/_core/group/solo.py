"""Membership for a consumer that subscribes without a group, like kafka-python with ``group_id=None``.

The consumer owns every partition of its topics, and there is no coordinator.
"""

from __future__ import annotations

from typing import List, Optional, Sequence

from ...records import TopicPartition
from ..client import Client
from ..tasks import Signal, Task
from .membership import NO_GENERATION, REVOKED, Identity, Owner, split


class SoloMembership:
    def __init__(self, client: Client, owner: Owner) -> None:
        self._engine = client.engine
        self._cluster = client.cluster
        self._owner = owner
        self.identity = Identity("", NO_GENERATION, None)
        self.watched_topics: Sequence[str] = ()
        self.is_settled = False
        self.is_over = False
        self.rebalances = 0
        self._owned: List[TopicPartition] = []
        self._changed = Signal(self._engine)
        self._main: Optional[Task[None]] = None

    def start(self) -> None:
        self._main = self._engine.daemon(self._run(), "subscription without a group")

    async def _run(self) -> None:
        while True:
            known = self._cluster.topics
            subscribed = self._owner.subscribed()
            wanted = [
                TopicPartition(topic, index)
                for topic in subscribed
                for index in (known[topic].all if topic in known else ())
            ]
            taken, added = split(self._owned, wanted)
            self._owned = wanted
            if taken:
                await self._owner.release(taken, REVOKED)
            if added:
                self.rebalances += 1
                await self._owner.grant(added)
            if not taken and not added:
                self.is_settled = True
                await self._changed.wait()

    def refreshed(self) -> None:
        self.is_settled = False
        self._changed.set()

    def commit_refused(self, code: int, by: Identity) -> None:
        """Do nothing: there are no commits without a group."""

    def suspend(self) -> None:
        """Do nothing: no other member is waiting for this consumer."""

    def resume(self) -> None:
        """Do nothing: the consumer is never suspended."""

    def expelled(self) -> bool:
        return False

    async def leave(self) -> None:
        if self._main is not None:
            self._main.cancel()
