"""Partitioners choose a partition for each record that is sent without one.

The producer calls its partitioner after serializing the key and value. ``Producer(partitioner=...)``
accepts a name from :data:`PARTITIONERS`, an object with the methods of :class:`Partitioner`, or a
kafka-python style function: ``partitioner(key_bytes, all_partitions, available_partitions) ->
partition``.
"""

from __future__ import annotations

import random
import sys
import zlib
from typing import Any, Callable, Dict, List, Optional, Sequence, Union

__all__ = [
    "PARTITIONERS",
    "ConsistentPartitioner",
    "DefaultPartitioner",
    "Partitioner",
    "RoundRobinPartitioner",
    "StickyPartitioner",
    "make_partitioner",
    "murmur2",
]

_M = 0x5BD1E995
_MASK = 0xFFFFFFFF
_SEED = 0x9747B28C


class Partitioner:
    """Base class for partitioners. :meth:`partition` runs on the thread that calls ``send``."""

    def partition(
        self, topic: str, key: Optional[bytes], partitions: Sequence[int], available: Sequence[int]
    ) -> int:
        """Return one of ``partitions``, the topic's partition numbers. ``available`` lists those with a
        leader.
        """
        raise NotImplementedError

    def on_new_batch(self, topic: str) -> None:
        """Called when one of the topic's batches is closed. Sticky partitioners switch partitions here."""

    def __repr__(self) -> str:
        return f"<{type(self).__name__}>"


def murmur2(data: bytes) -> int:
    """Return the 32-bit MurmurHash2 of ``data`` with Kafka's seed.

    Matches ``org.apache.kafka.common.utils.Utils.murmur2``, except that the result is unsigned.
    """
    size = len(data)
    h = (_SEED ^ size) & _MASK
    whole = size & ~3
    if whole:
        words = memoryview(data)[:whole].cast("I") if _LITTLE else _words(data, whole)
        for word in words:
            word = word * _M & _MASK
            word = (word ^ word >> 24) * _M
            h = (h * _M ^ word) & _MASK
    if whole != size:
        h = (h ^ int.from_bytes(data[whole:], "little")) * _M & _MASK
    h = (h ^ h >> 13) * _M & _MASK
    return h ^ h >> 15


_LITTLE = sys.byteorder == "little"


def _words(data: bytes, whole: int) -> "List[int]":
    return [int.from_bytes(data[at : at + 4], "little") for at in range(0, whole, 4)]


class _Sticky:
    """Sticks to one partition per topic until its batch is closed, then picks again (KIP-480)."""

    def __init__(self) -> None:
        self._current: Dict[str, int] = {}

    def pick(self, topic: str, partitions: Sequence[int], available: Sequence[int]) -> int:
        current = self._current.get(topic)
        if current is not None and current < len(partitions):
            return current
        choices = available or partitions
        chosen = choices[int(random.random() * len(choices))]
        self._current[topic] = chosen
        return chosen

    def next(self, topic: str) -> None:
        self._current.pop(topic, None)


class DefaultPartitioner(Partitioner):
    """Matches the Java client: hashes keys with murmur2, and sends keyless records to one partition per
    batch.
    """

    def __init__(self) -> None:
        self._sticky = _Sticky()

    def partition(
        self, topic: str, key: Optional[bytes], partitions: Sequence[int], available: Sequence[int]
    ) -> int:
        if key is None:
            return self._sticky.pick(topic, partitions, available)
        return partitions[(murmur2(key) & 0x7FFFFFFF) % len(partitions)]

    def on_new_batch(self, topic: str) -> None:
        self._sticky.next(topic)


class StickyPartitioner(Partitioner):
    """Ignores keys and sends records to one partition until its batch is closed."""

    def __init__(self) -> None:
        self._sticky = _Sticky()

    def partition(
        self, topic: str, key: Optional[bytes], partitions: Sequence[int], available: Sequence[int]
    ) -> int:
        return self._sticky.pick(topic, partitions, available)

    def on_new_batch(self, topic: str) -> None:
        self._sticky.next(topic)


class RoundRobinPartitioner(Partitioner):
    """Ignores keys and sends each record to the next partition."""

    def __init__(self) -> None:
        self._next: Dict[str, int] = {}

    def partition(
        self, topic: str, key: Optional[bytes], partitions: Sequence[int], available: Sequence[int]
    ) -> int:
        choices = available or partitions
        number = self._next.get(topic, 0)
        self._next[topic] = number + 1
        return choices[number % len(choices)]


class ConsistentPartitioner(Partitioner):
    """Hashes keys with CRC-32, like librdkafka's ``consistent_random`` (its default) and ``consistent``.

    :param keyless: where records with a missing or empty key go: ``"random"`` for a random partition, or
        ``"hash"`` for the partition that an empty key hashes to.
    """

    def __init__(self, keyless: str = "random") -> None:
        if keyless not in ("random", "hash"):
            raise ValueError("keyless must be 'random' or 'hash'")
        self._random = keyless == "random"

    def partition(
        self, topic: str, key: Optional[bytes], partitions: Sequence[int], available: Sequence[int]
    ) -> int:
        if not key and self._random:
            choices = available or partitions
            return choices[int(random.random() * len(choices))]
        return partitions[zlib.crc32(key or b"") % len(partitions)]


PlainFunction = Callable[[Optional[bytes], List[int], List[int]], int]


class _Plain(Partitioner):
    def __init__(self, function: PlainFunction) -> None:
        self._function = function

    def partition(
        self, topic: str, key: Optional[bytes], partitions: Sequence[int], available: Sequence[int]
    ) -> int:
        return self._function(key, list(partitions), list(available))


#: Built-in partitioners by name. "murmur2" is an alias for "default".
PARTITIONERS: Dict[str, Callable[[], Partitioner]] = {
    "default": DefaultPartitioner,
    "murmur2": DefaultPartitioner,
    "sticky": StickyPartitioner,
    "round_robin": RoundRobinPartitioner,
    "consistent": lambda: ConsistentPartitioner("hash"),
    "consistent_random": ConsistentPartitioner,
}


def make_partitioner(given: Union[None, str, Partitioner, PlainFunction]) -> Partitioner:
    """Create the partitioner for a producer's ``partitioner`` option. None selects the default.

    :raises ValueError: if the name is unknown.
    :raises TypeError: if the value isn't a name, a function or a partitioner.
    """
    if given is None:
        return DefaultPartitioner()
    if isinstance(given, str):
        if given not in PARTITIONERS:
            raise ValueError(f"partitioner must be one of {', '.join(PARTITIONERS)}, not {given!r}")
        return PARTITIONERS[given]()
    if callable(getattr(given, "partition", None)):
        return given if isinstance(given, Partitioner) else _Foreign(given)
    if callable(given):
        return _Plain(given)
    raise TypeError("partitioner must be a name, a function, or an object with a partition method")


class _Foreign(Partitioner):
    """Adapts any object with a `partition` method and an optional `on_new_batch` method."""

    def __init__(self, given: Any) -> None:
        self._given = given

    def partition(
        self, topic: str, key: Optional[bytes], partitions: Sequence[int], available: Sequence[int]
    ) -> int:
        return int(self._given.partition(topic, key, partitions, available))

    def on_new_batch(self, topic: str) -> None:
        if hasattr(self._given, "on_new_batch"):
            self._given.on_new_batch(topic)
