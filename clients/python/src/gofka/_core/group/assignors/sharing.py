"""The balancing algorithm behind the sticky assignors.

Members keep their partitions as far as balance allows, and free partitions go to the least loaded
members. With identical subscriptions, the result is as even as possible with the fewest moves.
Otherwise, no single move can make it more even.
"""

from __future__ import annotations

from typing import Dict, List, Mapping, NamedTuple, Sequence, Set, Tuple

from ....records import TopicPartition
from .assignor import Assignments, GroupMember, member_order, partitions_of, topics_to_assign


class Claim(NamedTuple):
    """Partitions that a member claims to own."""

    member: GroupMember
    owned: Sequence[TopicPartition]
    generation_id: int


class _Share:
    def __init__(self, member_id: str, topics: Set[str]) -> None:
        self.member_id = member_id
        self.topics = topics
        #: A dict used as an ordered set.
        self.partitions: Dict[TopicPartition, None] = {}


def share_out(claims: Sequence[Claim], counts: Mapping[str, int]) -> Assignments:
    members = sorted((claim.member for claim in claims), key=member_order)
    topics = topics_to_assign(members, counts)
    everything = partitions_of(topics, counts)
    wanted = set(topics)
    shares = [_Share(member.member_id, wanted & set(member.topics)) for member in members]
    by_id = {share.member_id: share for share in shares}
    owners = _owners(claims)
    for partition in everything:
        owner = by_id.get(owners.get(partition, ""))
        if owner is not None and partition.topic in owner.topics:
            owner.partitions[partition] = None
    if all(len(share.topics) == len(topics) for share in shares):
        _share_evenly(shares, everything)
    else:
        _share_as_possible(shares, everything)
    return {share.member_id: list(share.partitions) for share in shares}


def _owners(claims: Sequence[Claim]) -> Dict[TopicPartition, str]:
    """Resolve conflicting claims: the latest generation wins, and a tie leaves the partition unowned."""
    owners: Dict[TopicPartition, Tuple[int, str]] = {}
    for claim in claims:
        member_id = claim.member.member_id
        for partition in claim.owned:
            generation_id, other = owners.get(partition, (-2, ""))
            if generation_id < claim.generation_id:
                owners[partition] = claim.generation_id, member_id
            elif generation_id == claim.generation_id and other != member_id:
                owners[partition] = generation_id, ""
    return {partition: member_id for partition, (_, member_id) in owners.items()}


def _share_evenly(shares: List[_Share], everything: List[TopicPartition]) -> None:
    """Balance members with identical subscriptions, whose quotas can be computed up front."""
    if not shares:
        return
    least, extras = divmod(len(everything), len(shares))
    quotas = []
    # Give the extra slots to members that already fill them, which avoids moves.
    for share in shares:
        has_extra = extras > 0 and len(share.partitions) > least
        extras -= has_extra
        quotas.append(least + has_extra)
    for place, quota in enumerate(quotas):
        if extras > 0 and quota == least:
            quotas[place] += 1
            extras -= 1
    for share, quota in zip(shares, quotas):
        for partition in list(share.partitions)[quota:]:
            del share.partitions[partition]
    free = _free(shares, everything)
    free.reverse()
    for share, quota in zip(shares, quotas):
        while len(share.partitions) < quota:
            share.partitions[free.pop()] = None


def _free(shares: List[_Share], everything: List[TopicPartition]) -> List[TopicPartition]:
    taken = {partition for share in shares for partition in share.partitions}
    return [partition for partition in everything if partition not in taken]


def _share_as_possible(shares: List[_Share], everything: List[TopicPartition]) -> None:
    candidates: Dict[str, List[_Share]] = {}
    for topic, _ in everything:
        if topic not in candidates:
            candidates[topic] = [share for share in shares if topic in share.topics]
    # Assign the most constrained partitions first, so that the rest can even out the load.
    free = _free(shares, everything)
    free.sort(key=lambda partition: len(candidates[partition.topic]))
    for partition in free:
        _least_loaded(candidates[partition.topic]).partitions[partition] = None
    # This terminates because each move reduces the sum of the squared loads.
    while any(_give_away(share, candidates) for share in shares):
        pass


def _least_loaded(shares: List[_Share]) -> _Share:
    return min(shares, key=lambda share: len(share.partitions))


def _give_away(giver: _Share, candidates: Dict[str, List[_Share]]) -> bool:
    """Move one partition to a member that has at least two fewer."""
    for partition in giver.partitions:
        taker = _least_loaded(candidates[partition.topic])
        if len(taker.partitions) + 2 <= len(giver.partitions):
            del giver.partitions[partition]
            taker.partitions[partition] = None
            return True
    return False
