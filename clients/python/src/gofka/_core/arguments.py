"""Validates the partitions, topics and offsets that applications pass to consumers and producers."""

from __future__ import annotations

from typing import Any, Dict, Iterable, List, Mapping, Optional, Sequence, Tuple, Union

from .._errors import ConfigurationError
from ..records import ConsumerGroupMetadata, OffsetAndMetadata, TopicPartition

#: Each value is an offset, an (offset, metadata) pair, or an OffsetAndMetadata.
CommitOffsets = Mapping[TopicPartition, Union[int, Tuple[int, str], OffsetAndMetadata]]


def partition_of(given: Any) -> TopicPartition:
    """Convert a (topic, partition) pair, or raise ConfigurationError."""
    if isinstance(given, tuple) and len(given) == 2:
        topic, partition = given
        if isinstance(topic, str) and isinstance(partition, int) and partition >= 0:
            return TopicPartition(topic, partition)
    raise ConfigurationError(f"{given!r} is not a TopicPartition")


def partitions_of(given: Iterable[Any]) -> List[TopicPartition]:
    return list(dict.fromkeys(partition_of(each) for each in given))


def topics_of(given: Union[str, Sequence[str]]) -> List[str]:
    """Return a list of topic names. Raise ConfigurationError if one is empty or not a str."""
    topics = [given] if isinstance(given, str) else list(given)
    for topic in topics:
        if not isinstance(topic, str) or not topic:
            raise ConfigurationError(f"{topic!r} is not a valid topic name")
    return topics


def _is_offset(given: Any) -> bool:
    return isinstance(given, int) and not isinstance(given, bool) and given >= 0


def offset_of(given: Any) -> OffsetAndMetadata:
    """Convert an offset with optional metadata, or raise ConfigurationError."""
    fields = given if isinstance(given, tuple) else (given,)
    if not 1 <= len(fields) <= 3 or not _is_offset(fields[0]):
        raise ConfigurationError(f"{given!r} can't be committed; use an offset or an OffsetAndMetadata")
    offset, metadata, leader_epoch = (*fields, None, None)[:3]
    if not isinstance(metadata, (str, type(None))):
        raise ConfigurationError(f"offset metadata must be a str, not {metadata!r}")
    return OffsetAndMetadata(offset, metadata or "", -1 if leader_epoch is None else leader_epoch)


def offsets_of(given: CommitOffsets) -> Dict[TopicPartition, OffsetAndMetadata]:
    """Convert offsets to commit. Raise ConfigurationError for an invalid partition or offset."""
    if not isinstance(given, Mapping):
        raise ConfigurationError(f"offsets must be a mapping from TopicPartition to offset, not {given!r}")
    return {partition_of(partition): offset_of(offset) for partition, offset in given.items()}


def group_of(*given: Union[None, str, ConsumerGroupMetadata]) -> ConsumerGroupMetadata:
    """Return the one argument that is set, which is a group id or `consumer.group_metadata()`.

    :raises ConfigurationError: unless exactly one is set.
    """
    groups = [each for each in given if each is not None]
    if len(groups) != 1 or not isinstance(groups[0], (str, tuple)) or not groups[0]:
        raise ConfigurationError("pass exactly one consumer group id, or consumer.group_metadata()")
    [group] = groups
    return ConsumerGroupMetadata(group) if isinstance(group, str) else group


def times_of(given: Mapping[Any, int]) -> Tuple[Dict[TopicPartition, int], List[TopicPartition]]:
    times = {partition_of(each): time for each, time in given.items()}
    for time in times.values():
        if not isinstance(time, int) or time < 0:
            raise ConfigurationError(f"{time!r} is not a timestamp in milliseconds since the Unix epoch")
    return times, list(times)
