"""Named tuples for records, partitions and offsets."""

from __future__ import annotations

from typing import Any, NamedTuple, Optional, Sequence, Tuple

#: A header's name and value. The value may be None. Headers keep their order, and names may repeat.
Header = Tuple[str, Optional[bytes]]


class TopicPartition(NamedTuple):
    topic: str
    partition: int


class OffsetAndMetadata(NamedTuple):
    """A committed offset, which is the offset of the next record to read."""

    offset: int
    metadata: str = ""
    leader_epoch: int = -1


class OffsetAndTimestamp(NamedTuple):
    offset: int
    timestamp: int
    leader_epoch: int = -1


class RecordMetadata(NamedTuple):
    """The location of a delivered record.

    `offset` is -1 when acks=0. `timestamp` is in milliseconds since the Unix epoch.
    """

    topic: str
    partition: int
    offset: int
    timestamp: int

    @property
    def topic_partition(self) -> TopicPartition:
        return TopicPartition(self.topic, self.partition)


class ConsumerRecord(NamedTuple):
    """A record returned by a consumer.

    `timestamp` is in milliseconds since the Unix epoch. `timestamp_type` is 0 for create time and 1 for
    log append time.
    """

    topic: str
    partition: int
    offset: int
    timestamp: int
    timestamp_type: int
    key: Any
    value: Any
    headers: Sequence[Header]
    leader_epoch: int = -1


class SubscriptionPattern(NamedTuple):
    """An RE2 regular expression that the broker matches against whole topic names (KIP-848).

    Requires ``group_protocol="consumer"``.
    """

    pattern: str


class ConsumerGroupMetadata(NamedTuple):
    """A consumer's identity in its group. A producer needs it to commit offsets in a transaction."""

    group_id: str
    generation_id: int = -1
    member_id: str = ""
    group_instance_id: Optional[str] = None
