"""The interface between a consumer and its group, independent of the group protocol.

classic.py, modern.py and solo.py implement Membership. The consumer's core is the Owner.
"""

from __future__ import annotations

from typing import Dict, Iterable, List, NamedTuple, Optional, Protocol, Sequence, Tuple

from ..._errors import ClientTimeoutError
from ..._log import get_logger
from ...records import TopicPartition
from ..tasks import Engine

log = get_logger("gofka.group")

_LEAVE_WITHIN_S = 5.0
#: Partitions are "revoked" in an orderly rebalance, and "lost" if they may already be reassigned.
REVOKED = "revoked"
LOST = "lost"
NO_GENERATION = -1


class Identity(NamedTuple):
    """A member's current identity. In the consumer protocol, ``generation_id`` is the member epoch."""

    member_id: str
    generation_id: int
    instance_id: Optional[str]


class GroupOptions(NamedTuple):
    """Settings for both group protocols. Times are in seconds."""

    group_id: str
    instance_id: Optional[str]
    session_timeout_s: float
    heartbeat_interval_s: float
    rebalance_timeout_s: float
    rack: Optional[str]
    #: Consumer protocol only. None lets the coordinator choose.
    remote_assignor: Optional[str]


class Owner(Protocol):
    """The consumer, as its membership sees it."""

    def subscribed(self) -> List[str]:
        """Return the subscribed topics, sorted."""

    @property
    def broker_pattern(self) -> Optional[str]:
        """Regular expression for the broker to match topics against, if any."""

    async def release(self, partitions: Sequence[TopicPartition], kind: str) -> None:
        """Give up partitions: commit, notify the application, and drop them."""

    async def grant(self, partitions: Sequence[TopicPartition]) -> None:
        """Take ownership of partitions. Also called with an empty list, to report the rebalance."""

    def group_failed(self, error: Exception) -> None:
        """Report the error that ended the membership."""


class Membership(Protocol):
    """A consumer's group membership. All methods run on the engine's thread."""

    identity: Identity
    @property
    def is_settled(self) -> bool:
        """True if the whole assignment has been applied and no rebalance is in progress."""

    #: True after a permanent failure or after leaving.
    is_over: bool
    rebalances: int
    @property
    def watched_topics(self) -> Sequence[str]:
        """All topics of the group, if this member is the leader."""


    def start(self) -> None:
        """Start joining the group."""

    def refreshed(self) -> None:
        """Handle a possible change to the subscription or its topics' metadata."""

    def commit_refused(self, code: int, by: Identity) -> None:
        """Handle the coordinator's rejection of a commit made as `by`."""

    def suspend(self) -> None:
        """Leave the group until the next poll, because max_poll_interval_ms has passed."""

    def resume(self) -> None:
        """Rejoin after :meth:`suspend`, because the application has polled again."""

    def expelled(self) -> bool:
        """Return True if the member has no generation, so its partitions may be reassigned."""

    async def leave(self) -> None:
        """Leave the group permanently. The partitions must already be released."""


async def leave_within(engine: Engine, membership: Membership, within_s: float) -> None:
    """Try to leave the group within the timeout. If that fails, the session expires instead."""
    leaving = engine.spawn(membership.leave(), "leave group")
    try:
        await engine.within(min(within_s, _LEAVE_WITHIN_S), leaving, "leaving the group")
    except ClientTimeoutError as error:
        log.info("%s", error)
    finally:
        leaving.cancel()


def by_topic(partitions: Iterable[TopicPartition]) -> Dict[str, List[int]]:
    """Group partition numbers by topic, preserving their order."""
    topics: Dict[str, List[int]] = {}
    for topic, partition in partitions:
        topics.setdefault(topic, []).append(partition)
    return topics


def split(
    owned: Iterable[TopicPartition], wanted: Sequence[TopicPartition]
) -> Tuple[List[TopicPartition], List[TopicPartition]]:
    """Return the partitions to give up and the partitions to add."""
    have, want = set(owned), set(wanted)
    return [each for each in owned if each not in want], [each for each in wanted if each not in have]
