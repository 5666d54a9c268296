"""Encodes the subscriptions and assignments that classic group members exchange (Kafka's ConsumerProtocol).

Each starts with a version. For a newer version, only the known fields are read.
"""

from __future__ import annotations

import struct
from typing import List, Optional, Sequence, Tuple, Type, TypeVar, Union

from ..._errors import ProtocolError
from ..._protocol.consumer_protocol_assignment import ConsumerProtocolAssignment
from ..._protocol.consumer_protocol_subscription import ConsumerProtocolSubscription
from ...records import TopicPartition
from ..message import Message
from .assignors.assignor import GroupMember
from .membership import by_topic

M = TypeVar("M", bound=Message)
CONSUMER = "consumer"
_VERSION = 3
_SHORT = struct.Struct(">h")
_PREFIX = _SHORT.pack(_VERSION)
_UNREADABLE = (struct.error, IndexError, ValueError, OverflowError)
Bytes = Union[bytes, bytearray, memoryview]


def subscription_bytes(
    topics: Sequence[str],
    owned: Sequence[TopicPartition],
    generation_id: int,
    user_data: Optional[bytes],
    rack: Optional[str],
) -> bytes:
    message = ConsumerProtocolSubscription(
        topics=list(topics),
        user_data=user_data,
        owned_partitions=[
            ConsumerProtocolSubscription.OwnedPartition(topic, partitions)
            for topic, partitions in by_topic(owned).items()
        ],
        generation_id=generation_id,
        rack_id=rack,
    )
    return _PREFIX + message.encode(_VERSION)


def read_subscription(member_id: str, instance_id: Optional[str], data: Bytes) -> GroupMember:
    """Decode a member's subscription. Raise ProtocolError if it's malformed."""
    body, version = _versioned(data)
    message = _read_subscription(body, version)
    return GroupMember(
        member_id,
        instance_id,
        list(message.topics),
        [TopicPartition(each.topic, p) for each in message.owned_partitions for p in each.partitions],
        message.generation_id,
        None if message.user_data is None else bytes(message.user_data),
        message.rack_id,
    )


def assignment_bytes(partitions: Sequence[TopicPartition]) -> bytes:
    message = ConsumerProtocolAssignment(
        assigned_partitions=[
            ConsumerProtocolAssignment.AssignedPartition(topic, indexes)
            for topic, indexes in by_topic(partitions).items()
        ]
    )
    return _PREFIX + message.encode(_VERSION)


def read_assignment(data: Bytes) -> List[TopicPartition]:
    """Decode an assignment. Empty data means that the leader assigned nothing to this member.

    :raises ProtocolError: if the data is malformed.
    """
    if not len(data):
        return []
    body, version = _versioned(data)
    message = _read(ConsumerProtocolAssignment, body, version)
    return [
        TopicPartition(each.topic, p) for each in message.assigned_partitions for p in each.partitions
    ]


def _versioned(data: Bytes) -> Tuple[memoryview, int]:
    view = memoryview(data)
    if len(view) < 2:
        raise ProtocolError("group member metadata is too short to contain a version")
    version = _SHORT.unpack_from(view)[0]
    if version < 0:
        raise ProtocolError(f"invalid consumer protocol version {version}")
    return view[2:], min(version, _VERSION)


def _read_subscription(body: memoryview, version: int) -> ConsumerProtocolSubscription:
    """Decode a subscription. Some clients (kafka-go, @platformatic/kafka) label version 0 data as version
    1.
    """
    try:
        return _read(ConsumerProtocolSubscription, body, version)
    except ProtocolError:
        for older in range(version - 1, -1, -1):
            try:
                message, end = ConsumerProtocolSubscription.read(body, 0, older)
            except _UNREADABLE:
                continue
            if end == len(body):
                return message
        raise


def _read(kind: Type[M], body: memoryview, version: int) -> M:
    """Decode a message, ignoring trailing fields from newer versions."""
    try:
        message, _ = kind.read(body, 0, version)
    except _UNREADABLE as error:
        raise ProtocolError(f"invalid {kind.__name__} v{version}: {error}") from error
    return message  # type: ignore[no-any-return]
