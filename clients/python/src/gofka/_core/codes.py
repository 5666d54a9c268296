"""Kafka error codes that the consumer and admin cores compare against. ``gofka.errors`` has the exceptions."""

from __future__ import annotations

from typing import TYPE_CHECKING

from .._errors import BrokerConnectionError, GofkaError

if TYPE_CHECKING:
    from .client import Client

NONE = 0
UNKNOWN_SERVER_ERROR = -1
OFFSET_OUT_OF_RANGE = 1
UNKNOWN_TOPIC_OR_PARTITION = 3
LEADER_NOT_AVAILABLE = 5
NOT_LEADER_OR_FOLLOWER = 6
REQUEST_TIMED_OUT = 7
COORDINATOR_LOAD_IN_PROGRESS = 14
COORDINATOR_NOT_AVAILABLE = 15
NOT_COORDINATOR = 16
ILLEGAL_GENERATION = 22
UNKNOWN_MEMBER_ID = 25
REBALANCE_IN_PROGRESS = 27
UNSUPPORTED_VERSION = 35
NOT_CONTROLLER = 41
KAFKA_STORAGE_ERROR = 56
GROUP_ID_NOT_FOUND = 69
FETCH_SESSION_ID_NOT_FOUND = 70
INVALID_FETCH_SESSION_EPOCH = 71
FENCED_LEADER_EPOCH = 74
UNKNOWN_LEADER_EPOCH = 75
OFFSET_NOT_AVAILABLE = 78
MEMBER_ID_REQUIRED = 79
FENCED_INSTANCE_ID = 82
UNSTABLE_OFFSET_COMMIT = 88
UNKNOWN_TOPIC_ID = 100
FENCED_MEMBER_EPOCH = 110
UNRELEASED_INSTANCE_ID = 111
STALE_MEMBER_EPOCH = 113

#: The coordinator has moved or is about to.
COORDINATOR_MOVED = frozenset((COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR))
#: Coordinator errors that are worth retrying.
COORDINATOR_BUSY = COORDINATOR_MOVED | {
    COORDINATOR_LOAD_IN_PROGRESS,
    REQUEST_TIMED_OUT,
    UNKNOWN_SERVER_ERROR,
}
#: The member was removed from the group, so its partitions may already be reassigned.
EXPELLED = frozenset(
    (UNKNOWN_MEMBER_ID, ILLEGAL_GENERATION, FENCED_MEMBER_EPOCH, GROUP_ID_NOT_FOUND)
)
#: The leader has moved, or the topic is still being created.
LEADER_MOVED = frozenset(
    (
        UNKNOWN_TOPIC_OR_PARTITION,
        LEADER_NOT_AVAILABLE,
        NOT_LEADER_OR_FOLLOWER,
        KAFKA_STORAGE_ERROR,
        FENCED_LEADER_EPOCH,
        UNKNOWN_LEADER_EPOCH,
        OFFSET_NOT_AVAILABLE,
        UNKNOWN_TOPIC_ID,
    )
)
#: Retry interval for errors that need an operator to fix them. Each attempt reports the error again.
REFUSED_AGAIN_S = 5.0


def is_retriable(error: GofkaError, client: Client) -> bool:
    """Return True if a retry may succeed.

    Once the brokers are known, an apparent protocol or TLS mismatch is just a broker shutting down.
    """
    if isinstance(error, BrokerConnectionError):
        return error.retriable or bool(client.cluster.brokers)
    return error.retriable
