"""The assignor interface and its helpers.

In the classic protocol, the group's leader assigns all partitions between JoinGroup and SyncGroup.
KIP-429 describes cooperative assignors.
"""

from __future__ import annotations

from typing import AbstractSet, Dict, List, Mapping, NamedTuple, Optional, Sequence, Tuple

from ....records import TopicPartition


class GroupMember(NamedTuple):
    """A group member, as described by its subscription."""

    member_id: str
    #: Set for static members (KIP-345).
    instance_id: Optional[str]
    topics: Sequence[str]
    #: Partitions that the member still owns, and the generation they were assigned in (-1 if unknown).
    owned: Sequence[TopicPartition] = ()
    generation_id: int = -1
    user_data: Optional[bytes] = None
    #: The member's client_rack, if set.
    rack: Optional[str] = None


class LastAssignment(NamedTuple):
    """A member's most recent assignment."""

    partitions: Sequence[TopicPartition]
    generation_id: int


#: Partitions by member id. Every member has an entry.
Assignments = Dict[str, List[TopicPartition]]


#: Racks that hold each partition's replicas. Partitions with unknown racks are omitted.
Racks = Mapping[TopicPartition, AbstractSet[str]]


class Assignor:
    """Base class for assignors. Applications may write their own."""

    #: Protocol name. Must match across all clients in the group.
    name = ""
    #: If True, members keep their partitions during a rebalance and give up only those that move.
    is_cooperative = False

    def user_data(self, last: Optional[LastAssignment]) -> Optional[bytes]:
        """Return the data that a member sends with its subscription for the next assignment."""
        return None

    def assign(self, members: Sequence[GroupMember], counts: Mapping[str, int]) -> Assignments:
        """Assign partitions to members. The result must be deterministic.

        :param counts: the partition count of each topic. Topics that don't exist are omitted.
        """
        raise NotImplementedError

    def assign_by_rack(
        self, members: Sequence[GroupMember], counts: Mapping[str, int], racks: Racks
    ) -> Assignments:
        """Like :meth:`assign`, but rack-aware if the assignor supports it (KIP-881)."""
        return self.assign(members, counts)

    def __repr__(self) -> str:
        return f"<{type(self).__name__}>"


def java_order(text: str) -> bytes:
    """Sort key that matches Java, which compares strings by UTF-16 code units."""
    return text.encode("utf-16-be", "surrogatepass")


def member_order(member: GroupMember) -> Tuple[bool, bytes]:
    """Sort key that puts static members first, by instance id, so a new member id doesn't move them."""
    if member.instance_id is not None:
        return False, java_order(member.instance_id)
    return True, java_order(member.member_id)


def topics_to_assign(members: Sequence[GroupMember], counts: Mapping[str, int]) -> List[str]:
    """Return the subscribed topics that exist, sorted."""
    topics = {topic for member in members for topic in member.topics}
    return sorted((topic for topic in topics if counts.get(topic, 0) > 0), key=java_order)


def partitions_of(topics: Sequence[str], counts: Mapping[str, int]) -> List[TopicPartition]:
    return [TopicPartition(topic, index) for topic in topics for index in range(counts[topic])]
