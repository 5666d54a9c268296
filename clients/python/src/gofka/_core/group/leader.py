"""The work of a classic group's leader, between join and sync.

The leader reads all subscriptions, looks up their topics, and runs the group's assignor. It then watches
the partition counts, because no other member does.
"""

from __future__ import annotations

from typing import Dict, List, Optional, Sequence, Tuple

from ..._errors import IllegalStateError
from ..._protocol.join_group import JoinGroupResponse
from ...records import TopicPartition
from ..client import Client
from .assignors.assignor import Assignor, Racks
from .consumer_protocol import assignment_bytes, read_subscription


class GroupLeader:
    def __init__(self, client: Client, assignors: Sequence[Assignor]) -> None:
        self._cluster = client.cluster
        self._assignors = {assignor.name: assignor for assignor in assignors}
        #: Partition counts at the last assignment, or None if this member isn't the leader.
        self._counts: Optional[Dict[str, int]] = None
        self._racks: Racks = {}
        #: Topics that any member subscribes to.
        self.topics: List[str] = []

    def resign(self) -> None:
        self._counts = None
        self.topics = []

    def saw_change(self) -> bool:
        """Return True if partition counts or replica racks have changed since the last assignment."""
        return self._counts is not None and (self._counts, self._racks) != self._look()

    async def lead(self, answer: JoinGroupResponse) -> List[Tuple[str, bytes]]:
        """Compute the assignment and return (member id, encoded assignment) pairs.

        :raises GofkaError: retriable if the topic lookup failed, and permanent otherwise.
        """
        assignor = self._assignors.get(answer.protocol_name or "")
        if assignor is None:
            raise IllegalStateError(
                f"the group uses assignor {answer.protocol_name!r}, which this consumer does not have"
            )
        members = [
            read_subscription(each.member_id, each.group_instance_id, each.metadata)
            for each in answer.members
        ]
        self.topics = sorted({topic for member in members for topic in member.topics})
        self._cluster.watch(self.topics)
        await self._cluster.refresh(self.topics)
        counts, racks = self._counts, self._racks = self._look()
        # A static leader that has just restarted keeps the existing assignment (KIP-814).
        if answer.skip_assignment:
            return []
        assigned = assignor.assign_by_rack(members, counts, racks)
        return [(member_id, assignment_bytes(each)) for member_id, each in assigned.items()]

    def _look(self) -> Tuple[Dict[str, int], Racks]:
        known = [self._cluster.topics[topic] for topic in self.topics if topic in self._cluster.topics]
        racks = {}
        for topic in known:
            for index, info in topic.partitions.items():
                found = frozenset(filter(None, map(self._rack_of, info.replicas)))
                if found:
                    racks[TopicPartition(topic.name, index)] = found
        return {topic.name: len(topic.partitions) for topic in known}, racks

    def _rack_of(self, node_id: int) -> Optional[str]:
        broker = self._cluster.brokers.get(node_id)
        return None if broker is None else broker.rack
